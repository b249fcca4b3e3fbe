// Student actions at Stepik: passing lessons and steps, or only viewing the course.
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

http::response simulate_pass(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto user = f.required_integer("user", 1, any_id);
    const auto lesson_id = f.integer("lesson", 1, any_id);
    const auto step_id = f.integer("step", 1, any_id);
    const auto tries = static_cast<int>(f.integer("attempt_count", 1, 100).value_or(1));
    f.reject_unknown();
    if (lesson_id.has_value() == step_id.has_value())
        throw bad_field("lesson", "either lesson or step is required");
    const auto at = w.now();
    const auto done =
        lesson_id ? w.pass_lesson(c, user, *lesson_id, tries) : w.pass_step(c, user, *step_id, tries);
    if (!done)
        throw_field_error(done.error().code == grade_errc::unknown_student ? "user"
                          : lesson_id                                      ? "lesson"
                                                                           : "step",
            done.error());
    return control_response(
        json{{"steps", done->steps}, {"lessons", done->lessons}, {"at", base::to_iso8601(at)}});
}

// {passes: [{user, lesson}…]} or every one of `users` × every one of `lessons`.
http::response simulate_many_passes(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto users = f.integers("users");
    const auto lessons = f.integers("lessons");
    auto passes = f.objects("passes");
    f.reject_unknown();
    if (passes.empty() == (users.empty() || lessons.empty()))
        throw bad_field("passes", "either passes, or users and lessons are required");
    std::vector<std::pair<std::int64_t, std::int64_t>> asked;
    for (auto& one : passes) {
        const auto user = one.required_integer("user", 1, any_id);
        asked.emplace_back(user, one.required_integer("lesson", 1, any_id));
        one.reject_unknown();
    }
    for (const auto user : users)
        for (const auto lesson_id : lessons)
            asked.emplace_back(user, lesson_id);
    // Check all passes first, so that none is applied if one is invalid.
    for (const auto& [user, lesson_id] : asked) {
        if (const auto* const e = c.grades.find_enrollment(user); e == nullptr || e->has_left)
            throw not_found_error("user", "not enrolled in this course: user " + std::to_string(user));
        const auto* const l = c.course.find_lesson(lesson_id);
        if (l == nullptr)
            throw not_found_error(
                "lesson", "no such lesson in the course: lesson " + std::to_string(lesson_id));
        if (l->slots() == 0)
            throw conflict_error("lesson", "no gradable step in lesson " + std::to_string(lesson_id));
    }
    const auto at = w.now();
    std::int64_t steps = 0, whole = 0;
    for (const auto& [user, lesson_id] : asked) {
        const auto done = w.pass_lesson(c, user, lesson_id, 1);
        if (done) {
            steps += done->steps;
            whole += static_cast<std::int64_t>(done->lessons.size());
        }
    }
    return control_response(json{{"steps", steps}, {"lessons", whole}, {"at", base::to_iso8601(at)}});
}

http::response simulate_course_view(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto user = f.required_integer("user", 1, any_id);
    const auto failed_step = f.integer("failed_step", 1, any_id);
    f.reject_unknown();
    const auto done =
        failed_step ? c.grades.fail_step(user, *failed_step, w.now()) : c.grades.record_view(user, w.now());
    if (!done)
        throw_field_error(
            done.error().code == grade_errc::unknown_student ? "user" : "failed_step", done.error());
    return control_response(json{{"at", base::to_iso8601(w.now())}});
}

http::response send_for_review(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto user = f.required_integer("user", 1, any_id);
    const auto step_id = f.required_integer("step", 1, any_id);
    f.reject_unknown();
    if (const auto done = c.grades.send_for_review(user, step_id, w.now()); !done)
        throw_field_error(done.error().code == grade_errc::unknown_student ? "user" : "step", done.error());
    return control_response(json{{"at", base::to_iso8601(w.now())}});
}

http::response list_passes(world& w, const http::request& r)
{
    const auto only = query_number(r, "course");
    const auto user = query_number(r, "user");
    if (only)
        require_classroom(w, only);
    auto out = json::array();
    for (const auto& c : w.classrooms()) {
        if (only && c->course.id != *only)
            continue;
        for (const auto& p : c->grades.passes()) {
            if (user && p.user != *user)
                continue;
            auto line = json_of(p);
            line["course"] = c->course.id;
            out.push_back(std::move(line));
        }
    }
    return control_response(json{{"passes", out}});
}

// Every completed lesson of every student, however it was passed.
http::response list_progress(world& w, const http::request& r)
{
    const auto& c = require_classroom(w, r);
    auto out = json::array();
    for (const auto& e : c.grades.enrollments()) {
        if (e.is_teacher)
            continue;
        auto lessons = json::array();
        for (const auto& s : c.course.sections())
            for (const auto& l : s.lessons) {
                const auto p = c.grades.lesson_progress(e, l);
                if (p.total > 0 && p.passed == p.total)
                    lessons.push_back(l.id);
            }
        out.push_back(json{{"user", e.person->id}, {"lessons", lessons}});
    }
    return control_response(json{{"course", c.course.id}, {"students", out}});
}

} // namespace

std::vector<http::route> pass_routes(world& w)
{
    static const std::vector<control_route> all{
        {"POST", "pass", simulate_pass},
        {"POST", "pass-many", simulate_many_passes},
        {"POST", "view", simulate_course_view},
        {"POST", "send-for-review", send_for_review},
        {"GET", "passes", list_passes},
        {"GET", "progress", list_progress},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
