#include "handlers/operations/problem_students.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/operations/blocked_videos.hpp"
#include "storage/operations/problems.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr int problem_students_per_page = 200;

// The kinds of problem in the view catalog.problem_students.
constexpr std::string_view kinds_with_students[] = {"video_missing", "video_not_in_subscription",
    "video_processing", "video_not_checked", "lesson_without_video", "students_not_connected", "plan_limit",
    "videos_waiting", "revocations_failing", "boomstream", "stepik", "stepik_unavailable", "sweeps_late",
    stuck_on_tasks};

std::string_view blocked_reason_of(courses::task_state state)
{
    switch (state) {
    case courses::task_state::waiting_for_review:
        return texts::msg("Waiting for review on Stepik");
    case courses::task_state::no_attempts_left:
        return texts::msg("No attempts left");
    case courses::task_state::closed:
    case courses::task_state::not_open:
    case courses::task_state::unsolved:
        break;
    }
    return texts::msg("Closed on Stepik");
}

// The student's blocked lessons, each with the fields of a form that unlocks it.
nlohmann::json blocked_lessons_json(
    const site::page_translator& tr, const std::vector<blocked_video>& all, const base::uuid& user_id)
{
    auto out = nlohmann::json::array();
    for (const auto& video : all)
        if (video.user_id == user_id)
            out.push_back({{"student_id", base::to_string(user_id)}, {"lesson_id", video.lesson_id},
                {"lesson", video.lesson_title}, {"blocked_reason", tr.text(blocked_reason_of(video.state))},
                {"nonce", base::to_string(base::new_uuid())}});
    return out;
}

} // namespace

std::string students_path_of(std::int64_t course_id, std::string_view kind)
{
    return "/admin/problems/students?course=" + std::to_string(course_id) + "&kind=" + std::string(kind);
}

std::string problem_students_path(const faults::fault& problem)
{
    const bool has_list = std::ranges::count(kinds_with_students, problem.kind->name) > 0 &&
                          problem.people + problem.item_count > 0;
    return has_list ? students_path_of(problem.course_id.value_or(0), problem.kind->name) : std::string();
}

std::string problem_message_path(const faults::fault& problem, const visitor& viewer)
{
    if (problem.kind->name != "students_not_connected" ||
        !rights_of(viewer, right::students).can_edit(*problem.course_id))
        return {};
    return "/admin/new-message?audience=unconnected&course=" + std::to_string(*problem.course_id);
}

async::task<http::response> problem_students_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto course_id = query.required_id("course");
    const auto kind = query.required_text("kind");
    const auto cursor = query.text("cursor");
    query.reject_unread_fields();
    require_can_view(viewer, course_id);
    if (std::ranges::count(kinds_with_students, kind) == 0)
        throw invalid("kind", "This kind of problem has no list of students.");
    const auto after = cursor ? site::validate_uuid(*cursor, "cursor") : base::uuid();

    const bool is_about_tasks = kind == stuck_on_tasks;
    site::contact_links links;
    std::vector<blocked_video> blocked;
    const auto students = co_await app.db.snapshot([&](db::transaction& tx) {
        auto out = list_problem_students(tx, course_id, kind, after, problem_students_per_page);
        links = {tx, viewer, out, &problem_student::user_id};
        if (is_about_tasks) {
            std::vector<base::uuid> user_ids;
            for (const auto& student : out)
                user_ids.push_back(student.user_id);
            blocked = list_blocked_videos(tx, course_id, user_ids);
        }
        return out;
    });

    const site::page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["sentence"] =
        is_about_tasks
            ? tr.text(texts::msg(
                  "These students cannot finish a lesson on Stepik without help. You can unlock its video, but that does not count as a pass."))
            : tr.text(std::ranges::find(faults::kinds(), kind, &slices::fault_kind::name)->says.front());
    data["course_id"] = course_id;
    data["may_unlock"] = rights_of(viewer, right::students).can_edit(course_id);
    data["rows"] = nlohmann::json::array();
    for (const auto& student : students) {
        auto& row = data["rows"].emplace_back();
        links.add_with_email(row, student.user_id, student.email);
        row["lessons"] = blocked_lessons_json(tr, blocked, student.user_id);
    }
    if (std::ssize(students) == problem_students_per_page)
        data["next_path"] =
            students_path_of(course_id, kind) + "&cursor=" + base::to_string(students.back().user_id);
    co_return render_admin_page(app, viewer, health_path, "problem_students", std::move(data));
}

} // namespace coursegate::web_gateway
