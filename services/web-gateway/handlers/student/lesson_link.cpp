#include "handlers/student/lesson_link.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/student/lesson_lookup.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/catalog/setup_checklist.hpp"
#include "storage/lifecycle/course_copies.hpp"
#include "storage/stepik_progress.hpp"
#include "storage/student/limited_refreshes.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/courses/entitlements.hpp"
#include "coursegate/courses/video_view.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

struct link_target
{
    std::string redirect; // empty: show how to join the course
    nlohmann::json how_to_join{};
};

// Empty if the visitor does not have the course.
std::optional<found_lesson> linked_lesson(
    db::transaction& tx, const student_snapshot& view, std::int64_t course_id, std::int64_t lesson_id)
{
    for (const auto& c : view.courses)
        if (c.course.id == course_id)
            return require_lesson_matches(view, lesson_id, course_id).front();
    if (std::ranges::count(courses_with_lesson(tx, lesson_id), course_id) == 0)
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "You do not have access to this lesson.", "lesson_id");
    return std::nullopt;
}

bool has_course_ended(const found_lesson& lesson)
{
    return lesson.trail.course.archived_at || lesson.current_stage == stage::access_ended ||
           lesson.current_stage == stage::course_closed;
}

// A student who repeats the course works in their newest cohort, unless they have passed the lesson in the old one.
bool is_newer_cohort(const lesson_copy& copy, const found_lesson& in_copy, const found_lesson& own_lesson)
{
    return copy.is_newer && !has_course_ended(in_copy) && in_copy.current_stage != stage::not_enrolled &&
           in_copy.current_stage != stage::not_in_course && own_lesson.state == display_state::locked &&
           !(own_lesson.trail.progress && own_lesson.trail.progress->passed);
}

// A copy on Stepik keeps the links of the original. Returns the copy of the lesson that suits the student better than
// `own_lesson`: one that is unlocked, or else one in their newest course where it still can be.
std::optional<lesson_copy> find_preferred_copy(const student_snapshot& view,
    const std::optional<found_lesson>& own_lesson, const std::vector<lesson_copy>& copies)
{
    std::optional<lesson_copy> out;
    for (const auto& copy : copies)
        for (const auto& c : view.courses) {
            const auto found =
                c.course.id == copy.course_id ? find_lesson(view, c, copy.lesson_id) : std::nullopt;
            if (found && found->state == display_state::open)
                return copy;
            if (found && !out &&
                (!own_lesson || (copy.is_running && (has_course_ended(*own_lesson) ||
                                                        is_newer_cohort(copy, *found, *own_lesson)))))
                out = copy;
        }
    return out;
}

// "#part-2": the part at which the student resumes. Empty for the first part, where the page begins anyway.
std::string anchor_of_next_part(const found_lesson& lesson)
{
    const int part = courses::make_video_view(lesson.trail, /*is_open=*/false).part;
    return part > 1 ? "#part-" + std::to_string(part) : "";
}

// The data of join_course.html. It has no titles, because the course may be private.
nlohmann::json join_course_data(db::transaction& tx, const gateway& app, const student_snapshot& view,
    std::int64_t course_id, std::int64_t lesson_id)
{
    const auto stepik_user_id = view.student.stepik_user_id;
    const auto reserved = courses::load_reservation(tx, course_id);
    nlohmann::json out;
    out["course_id"] = course_id;
    out["lesson_id"] = lesson_id;
    out["lesson_link"] = lesson_link_path(course_id, lesson_id);
    out["has_stepik"] = stepik_user_id.has_value();
    // Enrollments are not synced while a course is paused, so the student may have joined it without our knowing.
    const auto linked = require_course(tx, course_id, "course_id");
    const bool is_paused = linked.state == course_state::paused;
    out["is_paused"] = is_paused;
    out["is_archived"] = linked.archived_at.has_value();
    out["is_checking"] =
        !is_paused && read_student_snapshot(tx, *view.student.user_id).student.is_unchecked(course_id);
    out["connect_stepik"] = with_return_to_lesson(
        stepik_user_id && app.urls.has_stepik_sign_in ? "/profile/identities" : app.urls.link_stepik_url(),
        course_id, lesson_id);
    out["on_stepik"] = courses::stepik_course_link(course_id);
    out["is_free"] = !free_videos_of(tx, course_id, lesson_id).empty();
    if (reserved && std::ranges::count(reserved->free_lessons, lesson_id) == 0)
        out["for_buyers"]["offer"] = reserved->path;
    return out;
}

} // namespace

std::string with_return_to_lesson(const std::string& page, std::int64_t course_id, std::int64_t lesson_id)
{
    return page.empty() ? page : with_next_param(page, lesson_link_path(course_id, lesson_id));
}

// A crash before COMMIT requests nothing, and a reload or regular polling reads the student. After COMMIT the
// request is in the outbox. A repeated request only syncs the student again.
async::task<http::response> lesson_link_page(gateway& app, http::request& request, const visitor& viewer)
{
    const lesson_copy linked{path_id(request, "course_id"), path_id(request, "lesson_id")};
    const bool is_click = request.method == "GET" && !request.query.get("update");
    const bool is_staff = rights_of(viewer, right::member).can_view(linked.course_id);
    const auto by = viewer.as_actor(request);
    const auto target = co_await app.db.transact([&](db::transaction& tx) -> link_target {
        const auto view = read_student_snapshot(tx, viewer.user_id);
        auto course_id = linked.course_id;
        auto lesson_id = linked.lesson_id;
        auto own_lesson = linked_lesson(tx, view, course_id, lesson_id);
        if (!is_staff && (!own_lesson || own_lesson->state != display_state::open)) {
            const auto copies = list_lesson_copies(tx, course_id, lesson_id);
            const auto newest = std::ranges::find(copies, true, &lesson_copy::is_running);
            auto copy = find_preferred_copy(view, own_lesson, copies);
            if (!copy && newest != copies.end()) {
                if (!own_lesson && newest->replaces_archived)
                    copy = *newest;
                else if (is_click && !view.student.must_connect_for(newest->course_id))
                    request_limited_refresh(
                        tx, by, view.student, newest->course_id); // they may have just joined it
            }
            if (copy) {
                // Sync the original course, too: the student may have just passed the lesson there.
                if (is_click && own_lesson && !has_course_ended(*own_lesson) &&
                    !view.student.must_connect_for(course_id))
                    request_limited_refresh(tx, by, view.student, course_id);
                course_id = copy->course_id;
                lesson_id = copy->lesson_id;
                own_lesson = linked_lesson(tx, view, course_id, lesson_id);
            }
        }
        const bool must_connect = view.student.must_connect_for(course_id);
        if (is_click && !must_connect && (!own_lesson || own_lesson->state != display_state::open))
            request_limited_refresh(tx, by, view.student, course_id);
        if (is_click && own_lesson && !is_staff)
            record_lesson_link_use(tx, course_id);
        if (own_lesson)
            return {
                path_of_lesson(own_lesson->trail.lesson.id, course_id) + anchor_of_next_part(*own_lesson)};
        if (is_staff)
            return {path_of_lesson(lesson_id, course_id)};
        if (must_connect)
            return {with_return_to_lesson(std::string(courses::connect_stepik_path), course_id, lesson_id)};
        return {"", join_course_data(tx, app, view, course_id, lesson_id)};
    });
    if (!target.redirect.empty())
        co_return http::response::redirect(target.redirect);
    co_return app.pages.render("join_course", target.how_to_join, reader_of(viewer));
}

} // namespace coursegate::web_gateway
