#include "storage/exams/stepik_question_import.hpp"

#include "storage/exams/authoring.hpp"
#include "storage/exams/exam_queries.hpp"
#include "storage/exams/stepik_step_parser.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/questions_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(step_location, (), (lesson_id, lesson_title, position))
BOOST_DESCRIBE_STRUCT(importable_steps, (), (state, read_at))

namespace {

constexpr db::statement select_step_request{"rewards.select_step_request", R"(
    select coalesce(r.outcome, case when q.requested_at > now() - interval '2 minutes' then 'waiting' else 'failed' end)
      as state, r.read_at
    from rewards.step_requests q left join learning.v_step_readings r using (course_id, request_id)
    where q.course_id = $1)"};

constexpr db::statement select_step_sources{"rewards.select_step_sources", R"(
    select step_id, block, lesson_id, lesson_title, position from learning.v_step_sources where course_id = $1
    order by module_position, lesson_position, position)"};

// Replaces the last request only if it has timed out (two minutes), or was answered and is five seconds old.
constexpr db::statement upsert_step_request{"rewards.upsert_step_request", R"(
    insert into rewards.step_requests as q (course_id, request_id) values ($1, $2)
    on conflict (course_id) do update set request_id = $2, requested_at = now()
    where q.requested_at <= now() - interval '2 minutes' or q.requested_at <= now() - interval '5 seconds'
      and exists (select from learning.v_step_readings r where r.course_id = $1 and r.request_id = q.request_id))"};

importable_steps load_fetched_steps(db::transaction& tx, std::int64_t course_id)
{
    auto out = db::read_first<importable_steps>(tx.exec(select_step_request, course_id))
                   .value_or(importable_steps());
    if (out.state == step_import_state::read)
        for (const auto& row : tx.exec(select_step_sources, course_id)) {
            out.drafts.push_back(step_to_question_draft(
                db::get<std::int64_t>(row, "step_id"), db::get<std::string>(row, "block")));
            out.locations.push_back(db::read<step_location>(row));
            out.drafts.back().parsed.lesson_id = out.locations.back().lesson_id;
        }
    return out;
}

} // namespace

importable_steps load_importable_steps(db::transaction& tx, const exam& exam)
{
    auto out = load_fetched_steps(tx, exam.course_id);
    mark_duplicates(out.drafts, list_questions(tx, exam.exam_id));
    return out;
}

void request_stepik_steps(db::transaction& tx, const site::actor& by, const exam& exam)
{
    events::questions_requested request;
    request.course_id = exam.course_id;
    request.request_id = base::new_uuid();
    if (tx.exec(upsert_step_request, exam.course_id, request.request_id).affected_rows() == 0)
        return;
    outbox::add(tx, "rewards", request, site::cause_of(by));
    audit_exam(tx, by, "exam.request_questions", exam, nullptr, nlohmann::json::object());
}

int import_steps(db::transaction& tx, const site::actor& by, const exam& exam,
    const std::optional<std::set<std::int64_t>>& step_ids)
{
    auto drafts = load_fetched_steps(tx, exam.course_id).drafts;
    std::erase_if(drafts,
        [&](const question_draft& draft) { return step_ids && !step_ids->contains(*draft.parsed.step_id); });
    return import_question_drafts(tx, by, exam, drafts);
}

} // namespace coursegate::rewards
