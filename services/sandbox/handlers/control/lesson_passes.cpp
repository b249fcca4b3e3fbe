// Student actions at Stepik: passing lessons and steps, or only viewing the course.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

http::response simulate_pass(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto user = body.required_integer("user", 1, any_id);
    const auto lesson_id = body.integer("lesson", 1, any_id);
    const auto step_id = body.integer("step", 1, any_id);
    const auto tries = static_cast<int>(body.integer("attempt_count", 1, 100).value_or(1));
    body.reject_unknown();
    if (lesson_id.has_value() == step_id.has_value())
        throw bad_field("lesson", "either lesson or step is required");
    const auto at = state.now();
    const auto result = lesson_id ? state.pass_lesson(classroom, user, *lesson_id, tries)
                                  : state.pass_step(classroom, user, *step_id, tries);
    if (!result)
        throw_field_error(result.error().code == grade_errc::unknown_student ? "user"
                          : lesson_id                                        ? "lesson"
                                                                             : "step",
            result.error());
    return control_response(
        json{{"steps", result->steps}, {"lessons", result->lessons}, {"at", base::to_iso8601(at)}});
}

// {passes: [{user, lesson}…]} or every one of `users` × every one of `lessons`.
http::response simulate_many_passes(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto users = body.integers("users");
    const auto lessons = body.integers("lessons");
    auto passes = body.objects("passes");
    body.reject_unknown();
    if (passes.empty() == (users.empty() || lessons.empty()))
        throw bad_field("passes", "either passes, or users and lessons are required");
    std::vector<std::pair<std::int64_t, std::int64_t>> requested_passes;
    for (auto& item : passes) {
        const auto user = item.required_integer("user", 1, any_id);
        requested_passes.emplace_back(user, item.required_integer("lesson", 1, any_id));
        item.reject_unknown();
    }
    for (const auto user : users)
        for (const auto lesson_id : lessons)
            requested_passes.emplace_back(user, lesson_id);
    // Check all passes first, so that none is applied if one is invalid.
    for (const auto& [user, lesson_id] : requested_passes) {
        if (const auto* const e = classroom.grades.find_enrollment(user); e == nullptr || e->has_left)
            throw not_found_error("user", "not enrolled in this course: user " + std::to_string(user));
        const auto* const lesson = classroom.course.find_lesson(lesson_id);
        if (lesson == nullptr)
            throw not_found_error(
                "lesson", "no such lesson in the course: lesson " + std::to_string(lesson_id));
        if (lesson->slots() == 0)
            throw conflict_error("lesson", "no gradable step in lesson " + std::to_string(lesson_id));
    }
    const auto at = state.now();
    std::int64_t steps = 0, completed_lessons = 0;
    for (const auto& [user, lesson_id] : requested_passes) {
        const auto result = state.pass_lesson(classroom, user, lesson_id, 1);
        if (result) {
            steps += result->steps;
            completed_lessons += static_cast<std::int64_t>(result->lessons.size());
        }
    }
    return control_response(
        json{{"steps", steps}, {"lessons", completed_lessons}, {"at", base::to_iso8601(at)}});
}

http::response simulate_course_view(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto user = body.required_integer("user", 1, any_id);
    const auto failed_step = body.integer("failed_step", 1, any_id);
    body.reject_unknown();
    const auto result = failed_step ? classroom.grades.fail_step(user, *failed_step, state.now())
                                    : classroom.grades.record_view(user, state.now());
    if (!result)
        throw_field_error(
            result.error().code == grade_errc::unknown_student ? "user" : "failed_step", result.error());
    return control_response(json{{"at", base::to_iso8601(state.now())}});
}

http::response send_for_review(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto user = body.required_integer("user", 1, any_id);
    const auto step_id = body.required_integer("step", 1, any_id);
    body.reject_unknown();
    if (const auto result = classroom.grades.send_for_review(user, step_id, state.now()); !result)
        throw_field_error(
            result.error().code == grade_errc::unknown_student ? "user" : "step", result.error());
    return control_response(json{{"at", base::to_iso8601(state.now())}});
}

http::response list_passes(world& state, const http::request& request)
{
    const auto course_filter = query_number(request, "course");
    const auto user = query_number(request, "user");
    if (course_filter)
        require_classroom(state, course_filter);
    auto out = json::array();
    for (const auto& classroom : state.classrooms()) {
        if (course_filter && classroom->course.id != *course_filter)
            continue;
        for (const auto& pass : classroom->grades.passes()) {
            if (user && pass.user != *user)
                continue;
            auto line = json_of(pass);
            line["course"] = classroom->course.id;
            out.push_back(std::move(line));
        }
    }
    return control_response(json{{"passes", out}});
}

// Every completed lesson of every student, however it was passed.
http::response list_progress(world& state, const http::request& request)
{
    const auto& classroom = require_classroom(state, request);
    auto out = json::array();
    for (const auto& student : classroom.grades.enrollments()) {
        if (student.is_teacher)
            continue;
        auto lessons = json::array();
        for (const auto& s : classroom.course.sections())
            for (const auto& lesson : s.lessons) {
                const auto p = classroom.grades.lesson_progress(student, lesson);
                if (p.total > 0 && p.passed == p.total)
                    lessons.push_back(lesson.id);
            }
        out.push_back(json{{"user", student.person->id}, {"lessons", lessons}});
    }
    return control_response(json{{"course", classroom.course.id}, {"students", out}});
}

} // namespace

std::vector<http::route> pass_routes(world& state)
{
    static const std::vector<control_route> all{
        {"POST", "pass", simulate_pass},
        {"POST", "pass-many", simulate_many_passes},
        {"POST", "view", simulate_course_view},
        {"POST", "send-for-review", send_for_review},
        {"GET", "passes", list_passes},
        {"GET", "progress", list_progress},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
