// Students: who is enrolled, what they have passed and what they can watch.
#include "domain/boomstream/moscow_time.hpp"
#include "domain/string_helpers.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <cmath>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

constexpr std::int64_t max_students = 200'000;

int count_passable_lessons(const course& outline)
{
    int out = 0;
    for (const auto& s : outline.sections())
        for (const auto& l : s.lessons)
            out += l.slots() > 0 ? 1 : 0;
    return out;
}

world::student_request parse_student_request(fields& body, const course& course)
{
    world::student_request out;
    out.class_id = body.integer("klass", 1, any_id).value_or(0);
    out.is_teacher = body.flag("is_teacher").value_or(false);
    out.viewed = body.flag("viewed").value_or(false);
    const auto all = count_passable_lessons(course);
    if (const auto lessons = body.integer("passed_lessons", 0, all))
        out.passed_lessons = static_cast<int>(*lessons);
    if (const auto share = body.number("passed_share", 0, 1))
        out.passed_lessons = static_cast<int>(std::lround(*share * all));
    out.joined_at = read_timestamp(body, "date_joined");
    out.viewed_at = read_timestamp(body, "last_viewed");
    return out;
}

http::response add_students(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto count = body.integer("count", 1, max_students);
    const auto for_all = parse_student_request(body, classroom.course);
    auto list = body.objects("list");
    body.reject_unknown();
    if (count.has_value() == !list.empty())
        throw bad_field("count", "either count or list is required");
    std::vector<world::student_request> student_requests;
    for (auto& item : list) {
        auto student_request = parse_student_request(item, classroom.course);
        if (!item.has("klass"))
            student_request.class_id = for_all.class_id;
        if (!item.has("passed_lessons") && !item.has("passed_share"))
            student_request.passed_lessons = for_all.passed_lessons;
        student_request.viewed = student_request.viewed || for_all.viewed;
        student_request.user = item.integer("user", 1, any_id);
        student_request.first_name = item.text("first_name").value_or("");
        student_request.last_name = item.text("last_name").value_or("");
        student_request.email = item.text("email").value_or("");
        item.reject_unknown();
        student_requests.push_back(std::move(student_request));
    }
    for (std::int64_t i = 0; i < count.value_or(0); ++i)
        student_requests.push_back(for_all);
    auto students = json::array();
    for (const auto& student_request : student_requests) {
        const auto& e = state.add_student(classroom, student_request);
        students.push_back(json{{"user", e.person->id}, {"email", e.person->email},
            {"first_name", e.person->first_name}, {"last_name", e.person->last_name}});
    }
    return control_response(json{{"course", classroom.course.id}, {"students", students}}, 201);
}

http::response list_students(world& state, const http::request& request)
{
    const auto& classroom = require_classroom(state, request);
    const auto limit = static_cast<std::size_t>(query_number(request, "limit").value_or(100));
    const auto offset = static_cast<std::size_t>(query_number(request, "offset").value_or(0));
    grade_query query;
    query.search = request.query.get("q").value_or("");
    query.is_teacher = false;
    query.include_unlisted = true;
    query.page_size = static_cast<int>(classroom.grades.enrollments().size()) + 1;
    const auto rows = classroom.grades.select_page(query).rows;
    auto out = json::array();
    for (auto i = offset; i < rows.size() && i - offset < limit; ++i) {
        const auto& student = classroom.grades.enrollments()[rows[i]];
        int passed = 0;
        for (const auto& s : classroom.course.sections())
            for (const auto& l : s.lessons) {
                const auto p = classroom.grades.lesson_progress(student, l);
                passed += p.total > 0 && p.passed == p.total ? 1 : 0;
            }
        out.push_back(json{{"user", student.person->id},
            {"name", student.person->first_name + " " + student.person->last_name},
            {"email", student.person->email}, {"passed_lessons", passed},
            {"last_viewed", time_or_null(student.viewed_at)}});
    }
    return control_response(json{{"course", classroom.course.id}, {"total", rows.size()}, {"students", out}});
}

// What the codes of this student's buyers (found by email, or by the code given) open right now.
json playable_videos_json(
    const world& state, const classroom& classroom, const std::string& email, const std::string& code)
{
    auto& project = project_of(state, classroom);
    auto out = json::array();
    for (const auto& subscription : project.subscriptions()) {
        for (const auto& buyer : subscription.buyers) {
            if (!buyer.live ||
                (buyer.email != email && (code.empty() || buyer.hash != without_hyphens(code))))
                continue;
            auto videos = json::array();
            for (const auto& media : subscription.media) {
                const auto* const video = project.find_media(media);
                if (video != nullptr &&
                    project.check_playback(media, buyer.hash, "", state.now(), /*spend=*/false) ==
                        playback_result::plays &&
                    (subscription.kind == subscription_kind::group || buyer.media == media))
                    videos.push_back(
                        json{{"media", media}, {"lesson", video->lesson}, {"title", video->title}});
            }
            out.push_back(json{{"subscription", subscription.code}, {"name", subscription.name},
                {"kind", subscription.kind == subscription_kind::group ? "group" : "single"},
                {"hash", buyer.hash}, {"end", format_moscow_time(buyer.expires_at)},
                {"recovery", buyer.recovery}, {"videos", videos}});
        }
    }
    return out;
}

http::response show_student(world& state, const http::request& request)
{
    const auto& classroom = require_classroom(state, request);
    const auto* const student =
        classroom.grades.find_enrollment(to_integer(request.path_parameters.at("user")).value_or(0));
    if (student == nullptr)
        throw not_found_error("user", "not enrolled in this course");
    auto lessons = json::array();
    for (const auto& s : classroom.course.sections())
        for (const auto& lesson : s.lessons) {
            const auto progress = classroom.grades.lesson_progress(*student, lesson);
            auto steps = json::array();
            for (const auto& step : lesson.steps)
                if (step.slot >= 0 && student->passed.test(step.slot))
                    steps.push_back(step.id);
            lessons.push_back(json{{"lesson", lesson.id}, {"passed", progress.passed},
                {"total", progress.total}, {"passed_steps", steps}});
        }
    return control_response(json{{"user", student->person->id},
        {"name", student->person->first_name + " " + student->person->last_name},
        {"email", student->person->email}, {"enrolled", !student->has_left},
        {"is_teacher", student->is_teacher}, {"on_pages", student->on_pages},
        {"date_joined", base::to_iso8601(student->joined_at)},
        {"last_viewed", time_or_null(student->viewed_at)}, {"lessons", lessons},
        {"access", playable_videos_json(
                       state, classroom, student->person->email, request.query.get("code").value_or(""))}});
}

http::response update_student(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    gradebook::row_change change;
    change.enrolled = body.flag("enrolled");
    change.is_teacher = body.flag("is_teacher");
    change.on_pages = body.flag("on_pages");
    body.reject_unknown();
    const auto user = to_integer(request.path_parameters.at("user")).value_or(0);
    const auto result = classroom.grades.update_enrollment(user, change, state.now());
    if (!result)
        throw_field_error("user", result.error());
    const auto& e = *classroom.grades.find_enrollment(user);
    return control_response(json{{"user", user}, {"enrolled", !e.has_left}, {"is_teacher", e.is_teacher},
        {"on_pages", e.on_pages}, {"date_joined", base::to_iso8601(e.joined_at)}});
}

} // namespace

std::vector<http::route> student_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "students", list_students},
        {"POST", "students", add_students},
        {"GET", "students/{user}", show_student},
        {"PUT", "students/{user}", update_student},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
