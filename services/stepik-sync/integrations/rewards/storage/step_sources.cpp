#include "integrations/rewards/storage/step_sources.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/course_row_parsing.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stepik_sync {
namespace {

constexpr db::statement select_course_for_sources{"learning.select_course_for_sources", R"(
    select v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext, v.sweep_interval_seconds,
      v.updated_at
    from (select) as one
    left join catalog.v_courses v on v.course_id = $1
    where not exists (
      select from step_readings
      where course_id = $1 and request_id >= $2))"};

constexpr db::statement select_question_steps{"learning.select_question_steps", R"(
    select s.step_id
    from stepik_steps s
    join v_structure l using (course_id, lesson_id)
    where course_id = $1
      and s.block in ('choice', 'string', 'number')
      and s.removed_at is null
      and not l.is_removed
    order by l.module_position, l.lesson_position, s.position
    limit 1000)"};

constexpr db::statement upsert_step_reading{"learning.upsert_step_reading", R"(
    insert into step_readings as r (course_id, request_id, outcome)
    values ($1, $2, $3)
    on conflict (course_id) do update
    set request_id = $2,
        outcome = $3,
        read_at = now()
    where r.request_id < $2)"};

constexpr db::statement delete_step_sources{
    "learning.delete_step_sources", "delete from step_sources where course_id = $1"};

constexpr db::statement insert_step_sources{"learning.insert_step_sources", R"(
    insert into step_sources (course_id, step_id, block)
    select $1, key::bigint, value
    from jsonb_each_text($2::jsonb))"};

} // namespace

std::optional<steps_to_read> find_steps_to_read(
    db::transaction& tx, std::int64_t course_id, const base::uuid& request_id)
{
    const auto course = tx.exec(select_course_for_sources, course_id, request_id);
    if (course.empty())
        return std::nullopt;
    return steps_to_read{read_course(course[0], course_id),
        db::column<std::int64_t>(tx.exec(select_question_steps, course_id), "step_id")};
}

void save_step_sources(db::transaction& tx, std::int64_t course_id, const base::uuid& request_id,
    step_reading_outcome outcome, const std::map<std::int64_t, std::string>& blocks)
{
    if (tx.exec(upsert_step_reading, course_id, request_id, outcome).affected_rows() == 0)
        return;
    auto by_step = nlohmann::json::object();
    for (const auto& [step_id, block] : blocks)
        by_step[std::to_string(step_id)] = block;
    tx.exec(delete_step_sources, course_id);
    tx.exec(insert_step_sources, course_id, by_step.dump());
}

} // namespace coursegate::stepik_sync
