#include "storage/catalog/rule_impact.hpp"

#include "domain/catalog/rule_impact.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/entitlements.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/courses/unlock_history.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <optional>
#include <unordered_map>

namespace coursegate::web_gateway {
namespace {

constexpr int people_batch_size = 2000;

constexpr db::statement select_people_for_preview{"gains.select_people_for_preview", R"(
    with page as (select id, email,
        case when stepik_id_scope_course_ids is null or $1 = any (stepik_id_scope_course_ids) then stepik_user_id end as stepik_user_id
      from accounts.users
      where deleted_at is null and ($2::uuid is null or id > $2) order by id limit $3)
    select p.*, e.stepik_user_id is not null and not e.is_teacher as enrolled, e.left_at is not null as has_left,
      coalesce(e.is_teacher, false) as teaches, coalesce(e.date_joined, e.first_seen_at, now()) as joined_at,
      (select array_agg(l.lesson_id) from learning.v_lesson_state l where l.course_id = $1
        and l.stepik_user_id = p.stepik_user_id and l.passed) as passed,
      (select array_agg(l.lesson_id) from learning.v_lesson_state l where l.course_id = $1
        and l.stepik_user_id = p.stepik_user_id and l.in_review_since is not null) as in_review,
      (select json_agg(entry) from accounts.v_unlock_history where user_id = p.id and course_id = $1) as history,
      (select json_agg(json_build_array(lesson_id, least(greatest(since, 'epoch'), '9999-12-31'),
          nullif(least(until, '9999-12-31'), '9999-12-31'), slice, source, cause, coalesce(follows_unlock_rules, false)))
        from access.v_entitlements
        where user_id = p.id and course_id = $1 and (until is null or until > now())) as entitlements,
      (select access_until from accounts.student_expiries where user_id = p.id and course_id = $1) as own_end,
      exists (select from accounts.course_closures where user_id = p.id and course_id = $1) as is_closed
    from page p left join learning.v_enrollments e on e.course_id = $1 and e.stepik_user_id = p.stepik_user_id
    order by p.id)"};

constexpr db::statement select_rule_times{"gains.select_rule_times",
    "select scope, scope_id, set_at from catalog.access_rules where course_id = $1"};

rule_times load_rule_times(db::transaction& tx, std::int64_t course_id)
{
    rule_times out;
    for (const auto& r : tx.exec(select_rule_times, course_id))
        out[{db::get<rule_scope>(r, "scope"), db::get<std::int64_t>(r, "scope_id")}] =
            db::get<base::time_point>(r, "set_at");
    return out;
}

student_status read_student_status(const pqxx::row& row,
    const std::unordered_map<std::int64_t, std::size_t>& positions,
    const std::vector<courses::video_move>& moves)
{
    student_status out;
    out.stepik_user_id = db::get_optional<std::int64_t>(row, "stepik_user_id");
    out.has_left = db::get<bool>(row, "has_left");
    out.teaches = db::get<bool>(row, "teaches");
    if (db::get<bool>(row, "enrolled"))
        out.joined_at = db::get<base::time_point>(row, "joined_at");
    out.own_end = db::get_optional<base::time_point>(row, "own_end");
    out.is_closed = db::get<bool>(row, "is_closed");
    out.lessons.resize(positions.size());
    const auto for_lessons_in = [&](const char* column, const auto& update) {
        for (const auto id :
            db::get_optional<std::vector<std::int64_t>>(row, column).value_or(std::vector<std::int64_t>()))
            if (const auto position = positions.find(id); position != positions.end())
                update(out.lessons[position->second]);
    };
    for_lessons_in("passed", [](lesson_status& l) { l.passed = true; });
    for_lessons_in("in_review", [](lesson_status& l) { l.in_review = true; });
    if (const auto history = db::get_optional<std::string>(row, "history")) {
        const auto held = courses::replay_unlocks(courses::parse_unlock_history(*history), moves);
        for (const auto& [lesson_id, position] : positions)
            courses::apply_history(held, lesson_id, out.lessons[position]);
    }
    if (const auto all = db::get_optional<std::string>(row, "entitlements"))
        out.entitlements = courses::parse_entitlements(*all);
    return out;
}

} // namespace

rule_impact compute_rule_impact(db::transaction& tx, const course& course, const media_catalog& media,
    const std::vector<access_rule>& before, const std::vector<access_rule>& after, bool sees_everybody,
    std::size_t limit, const std::vector<lesson>* redated)
{
    const auto now = base::now();
    courses::course with_reservation = course;
    with_reservation.reserved = courses::load_reservation(tx, course.id);
    const auto old_conditions = unlock_conditions_of(media.structure, before, media.existing);
    const auto new_conditions =
        unlock_conditions_of(redated ? *redated : media.structure, after, media.existing);
    std::unordered_map<std::int64_t, std::size_t> positions;
    for (std::size_t i = 0; i < old_conditions.size(); ++i)
        positions.emplace(old_conditions[i].lesson_id, i);
    const auto moves = courses::load_video_moves(tx, course.id);
    const rule_change change{old_conditions, new_conditions,
        former_rule_times(media.structure, before, after, load_rule_times(tx, course.id))};
    rule_impact out;
    std::optional<base::uuid> last;
    for (;;) {
        const auto rows = tx.exec(select_people_for_preview, course.id, last, people_batch_size);
        for (const auto& row : rows) {
            const auto student = read_student_status(row, positions, moves);
            const auto user_id = db::get<base::uuid>(row, "id");
            for (const auto lesson_id : lessons_unlocked_only_by(with_reservation, change, student, now))
                if (out.lockable.size() <= max_lockable)
                    out.lockable.push_back({user_id, lesson_id});
            auto gained =
                newly_unlocked_lessons(with_reservation, old_conditions, new_conditions, student, now);
            const bool outside = is_outside_course(student);
            if (gained.empty() || (outside && !sees_everybody))
                continue;
            ++out.people_count;
            for (const auto id : gained)
                ++out.per_lesson[id];
            if (outside)
                ++out.unenrolled_count;
            if (out.people.size() == limit)
                continue;
            affected_person person;
            person.email = db::get<std::string>(row, "email");
            person.user_id = user_id;
            person.lessons = std::move(gained);
            out.people.push_back(std::move(person));
        }
        if (rows.size() < people_batch_size)
            return out;
        last = db::get<base::uuid>(rows[people_batch_size - 1], "id");
    }
}

} // namespace coursegate::web_gateway
