#include "storage/catalog/setup_checklist.hpp"

#include "storage/audit_log.hpp"
#include "storage/operations/branding.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(setup_checklist, (),
    (course_id, lessons, with_video, students, with_account, has_telegram, has_used_link))

namespace {

constexpr db::statement select_setup_checklists{"catalog.select_setup_checklists", R"(
    select c.course_id, l.lessons, l.with_video, e.students, e.with_account, c.lesson_link_used_at is not null as has_used_link,
      exists (select from accounts.users u where u.id = $2 and u.telegram_verified_at is not null) as has_telegram
    from catalog.courses c
    cross join lateral (select count(*)::int as lessons,
        (count(*) filter (where exists (select from catalog.lesson_media m where m.course_id = s.course_id
          and m.lesson_id = s.lesson_id)))::int as with_video
      from learning.v_structure s where s.course_id = c.course_id and not s.is_removed) l
    cross join lateral (select count(*)::int as students, count(u.id)::int as with_account
      from (select course_id, stepik_user_id from accounts.v_counted_enrollments where course_id = c.course_id limit $3) e
      left join accounts.users u on u.stepik_user_id = e.stepik_user_id
        and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids))) e
    where c.checklist_dismissed_at is null and c.archived_at is null and c.course_id = any ($1::bigint[]) order by c.connected_at desc)"};

constexpr db::statement mark_checklist_dismissed{"catalog.mark_checklist_dismissed",
    "update catalog.courses set checklist_dismissed_at = now() where course_id = $1 and checklist_dismissed_at is null"};

// SKIP LOCKED keeps a student's request from waiting while an author edits the course. The next click is recorded
// instead.
constexpr db::statement mark_lesson_link_used{"catalog.mark_lesson_link_used", R"(
    update catalog.courses set lesson_link_used_at = now() where course_id = (select course_id from catalog.courses
      where course_id = $1 and lesson_link_used_at is null for no key update skip locked))"};

} // namespace

std::vector<setup_checklist> load_setup_checklists(
    db::transaction& tx, const std::vector<std::int64_t>& courses, const base::uuid& viewer_id)
{
    auto out = db::read_all<setup_checklist>(
        tx.exec(select_setup_checklists, courses, viewer_id, max_students_counted));
    const bool lacks_name = !out.empty() && load_branding(tx).name.empty() && may_brand_school(tx, viewer_id);
    for (auto& steps : out) {
        steps.lacks_school_name = lacks_name;
        steps.subscription = subscription_status_of(tx, steps.course_id);
        steps.last_probe = probe_status_of(tx, steps.course_id);
    }
    return out;
}

void record_lesson_link_use(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(mark_lesson_link_used, course_id);
}

void dismiss_setup_checklist(db::transaction& tx, const actor& by, std::int64_t course_id)
{
    if (tx.exec(mark_checklist_dismissed, course_id).affected_rows() == 1)
        write_audit(tx, by, "course.dismiss_checklist", "course/" + std::to_string(course_id), nullptr,
            {{"shown", false}});
}

} // namespace coursegate::web_gateway
