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
#include "storage/operations/problems.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr int problem_students_per_page = 200;

// Those of the view catalog.problem_students.
constexpr std::string_view kinds_with_students[] = {"video_missing", "video_not_in_subscription",
    "video_processing", "video_not_checked", "lesson_without_video", "students_not_connected",
    "grants_failing", "revocations_failing", "calls_late", "boomstream", "stepik", "stepik_unavailable",
    "sweeps_late"};

std::string students_path_of(std::int64_t course_id, const std::string& kind)
{
    return "/admin/problems/students?course=" + std::to_string(course_id) + "&kind=" + kind;
}

} // namespace

std::string problem_students_path(const faults::fault& problem)
{
    const bool has_list =
        std::ranges::count(kinds_with_students, problem.kind->name) > 0 && problem.people + problem.n > 0;
    return has_list ? students_path_of(problem.course_id.value_or(0), problem.kind->name) : std::string();
}

std::string problem_message_path(const faults::fault& problem, const visitor& who)
{
    if (problem.kind->name != "students_not_connected" ||
        !rights_of(who, right::students).can_edit(*problem.course_id))
        return {};
    return "/admin/new-message?audience=unconnected&course=" + std::to_string(*problem.course_id);
}

async::task<http::response> problem_students_page(gateway& g, http::request& request, const visitor& who)
{
    query_reader query(request);
    const auto course_id = query.required_id("course");
    const auto kind = query.required_text("kind");
    const auto cursor = query.text("cursor");
    query.reject_unread_fields();
    require_can_view(who, course_id);
    if (std::ranges::count(kinds_with_students, kind) == 0)
        throw invalid("kind", "This kind of problem has no list of students.");
    const auto after = cursor ? site::validate_uuid(*cursor, "cursor") : base::uuid();

    site::contact_links links;
    const auto students = co_await g.db.snapshot([&](db::transaction& tx) {
        auto out = list_problem_students(tx, course_id, kind, after, problem_students_per_page);
        links = {tx, who, out, &problem_student::user_id};
        return out;
    });

    nlohmann::json data;
    data["sentence"] = g.pages.text(
        who.language, std::ranges::find(faults::kinds(), kind, &slices::fault_kind::name)->says.front());
    data["rows"] = nlohmann::json::array();
    for (const auto& student : students)
        links.add_with_email(data["rows"].emplace_back(), student.user_id, student.email);
    if (std::ssize(students) == problem_students_per_page)
        data["next_path"] =
            students_path_of(course_id, kind) + "&cursor=" + base::to_string(students.back().user_id);
    co_return render_admin_page(g, who, health_path, "problem_students", std::move(data));
}

} // namespace coursegate::web_gateway
