// Courses: their content, and an author's changes to them. Also the reset of the whole sandbox.
#include "domain/string_helpers.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

json course_summary_json(const world& state, const classroom& classroom)
{
    int lessons = 0;
    for (const auto& s : classroom.course.sections())
        lessons += static_cast<int>(s.lessons.size());
    json clients = json::array();
    for (const auto& [id, a] : state.applications())
        if (a.account == classroom.course.owner)
            clients.push_back(id);
    const auto& author = *state.find_person(classroom.course.owner);
    return json{{"course", classroom.course.id}, {"title", classroom.course.title}, {"clients", clients},
        {"author", {{"user", author.id}, {"first_name", author.first_name}, {"last_name", author.last_name},
                       {"email", author.email}}},
        {"group_subscription", state.group_subscription_code(project_of(state, classroom))},
        {"lessons", lessons}, {"enrolled", classroom.grades.enrolled_count()}};
}

http::response list_courses(world& state, const http::request&)
{
    auto out = json::array();
    for (const auto& c : state.classrooms())
        out.push_back(course_summary_json(state, *c));
    return control_response(json{{"courses", out}});
}

http::response add_course(world& state, const http::request& request)
{
    fields body(request.body);
    world::course_request new_course;
    new_course.id = body.required_integer("course", 1, any_id);
    new_course.copy_of = body.integer("copy_of", 1, any_id).value_or(0);
    if (state.find_course(new_course.copy_of) == nullptr) {
        new_course.client_id = body.required_text("client_id");
        new_course.client_secret = body.required_text("client_secret");
    }
    new_course.project_key = body.text("boomstream_api_key").value_or("");
    new_course.title = body.text("title").value_or("");
    new_course.same_lessons = body.flag("same_lessons").value_or(false);
    const bool is_free = body.flag("free").value_or(false);
    body.reject_unknown();
    const auto created = state.add_course(new_course);
    if (!created)
        throw_field_error(
            created.error().detail.starts_with("course") ? "course" : "client_id", created.error());
    (*created)->course.is_free = is_free;
    return control_response(course_summary_json(state, **created), 201);
}

http::response show_course(world& state, const http::request& request)
{
    const auto& classroom =
        require_classroom(state, to_integer(request.path_parameters.at("course")).value_or(0));
    const auto& project = project_of(state, classroom);
    auto modules = json::array();
    for (const auto& section : classroom.course.sections()) {
        auto lessons = json::array();
        for (const auto& lesson : section.lessons) {
            auto steps = json::array();
            for (const auto& step : lesson.steps)
                steps.push_back(json{{"step", step.id}, {"position", step.position}, {"block", step.block},
                    {"gradable", step.slot >= 0}, {"review", step.review}});
            lessons.push_back(json{{"lesson", lesson.id}, {"unit", lesson.unit}, {"title", lesson.title},
                {"gradable", lesson.slots()}, {"media", state.media_code(project, lesson.id)},
                {"subscription", state.lesson_subscription_code(project, lesson.id)}, {"steps", steps}});
        }
        modules.push_back(json{{"module", section.id}, {"title", section.title}, {"lessons", lessons}});
    }
    auto out = course_summary_json(state, classroom);
    out["modules"] = modules;
    return control_response(out);
}

http::response insert_step(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto lesson_id = body.required_integer("lesson", 1, any_id);
    const auto position = body.integer("position", 1, 1000);
    const auto block = body.text("block").value_or("choice");
    const auto in_grades = body.flag("in_grades").value_or(true);
    body.reject_unknown();
    const auto* const lesson = classroom.course.find_lesson(lesson_id);
    if (lesson == nullptr)
        throw not_found_error("lesson", "no such lesson in the course");
    const auto created = classroom.course.insert_step(state.ids, lesson_id,
        static_cast<int>(position.value_or(static_cast<std::int64_t>(lesson->steps.size()) + 1)), block,
        in_grades);
    if (!created)
        throw_field_error("position", created.error());
    return control_response(json{{"step", *created}}, 201);
}

http::response add_lesson(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto section = body.required_integer("section", 1, any_id);
    const auto position = body.integer("position", 1, 1000).value_or(1);
    const auto title = body.text("title").value_or("Новый урок");
    const auto steps = body.integer("steps", 0, 1000).value_or(1);
    body.reject_unknown();
    const auto created = classroom.course.add_lesson(
        state.ids, section, static_cast<int>(position), title, static_cast<int>(steps));
    if (!created)
        throw_field_error(
            created.error().code == course_errc::unknown_section ? "section" : "position", created.error());
    state.ensure_lesson_videos(classroom);
    return control_response(
        json{{"lesson", *created}, {"media", state.media_code(project_of(state, classroom), *created)},
            {"subscription", state.lesson_subscription_code(project_of(state, classroom), *created)}},
        201);
}

http::response move_lesson(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto lesson_id = body.required_integer("lesson", 1, any_id);
    const auto section = body.required_integer("section", 1, any_id);
    const auto position = body.integer("position", 1, 1000).value_or(1);
    body.reject_unknown();
    const auto result = classroom.course.move_lesson(lesson_id, section, static_cast<int>(position));
    if (!result)
        throw_field_error(result.error().code == course_errc::unknown_section  ? "section"
                          : result.error().code == course_errc::unknown_lesson ? "lesson"
                                                                               : "position",
            result.error());
    return control_response(json{{"moved", lesson_id}});
}

http::response remove_step(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto step_id = body.required_integer("step", 1, any_id);
    const auto stays_in_grades = body.flag("stays_in_grades").value_or(false);
    body.reject_unknown();
    const auto result = classroom.course.remove_step(step_id, stays_in_grades);
    if (!result)
        throw_field_error("step", result.error());
    return control_response(json{{"removed", step_id}});
}

http::response enable_step(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto step_id = body.required_integer("step", 1, any_id);
    const bool is_enabled = body.flag("enabled").value_or(true);
    body.reject_unknown();
    if (const auto result = classroom.course.enable_step(step_id, is_enabled); !result)
        throw_field_error("step", result.error());
    return control_response(json{{"enabled", is_enabled}});
}

http::response configure_step(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto step_id = body.required_integer("step", 1, any_id);
    const auto review = body.flag("review");
    std::optional<int> max_submissions;
    if (const auto limit = body.integer("max_submissions", 0, 1000))
        max_submissions = static_cast<int>(*limit);
    body.reject_unknown();
    if (const auto result = classroom.course.configure_step(step_id, review, max_submissions); !result)
        throw_field_error("step", result.error());
    return control_response(json{{"step", step_id}});
}

http::response schedule_section(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto section_id = body.required_integer("section", 1, any_id);
    const section_dates dates{.begin_date = read_timestamp(body, "begin_date"),
        .end_date = read_timestamp(body, "end_date"),
        .soft_deadline = read_timestamp(body, "soft_deadline"),
        .hard_deadline = read_timestamp(body, "hard_deadline")};
    body.reject_unknown();
    if (const auto result = classroom.course.schedule_section(section_id, dates); !result)
        throw_field_error("section", result.error());
    return control_response(json{{"section", section_id}});
}

http::response remove_lesson(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const auto lesson_id = body.required_integer("lesson", 1, any_id);
    const auto stays_in_grades = body.flag("stays_in_grades").value_or(false);
    body.reject_unknown();
    const auto result = classroom.course.remove_lesson(lesson_id, stays_in_grades);
    if (!result)
        throw_field_error("lesson", result.error());
    return control_response(json{{"removed", lesson_id}});
}

http::response put_application(world& state, const http::request& request)
{
    fields body(request.body);
    const application client{body.required_text("client_id"), body.required_text("client_secret"),
        require_classroom(state, body).course.owner};
    body.reject_unknown();
    state.put_application(client);
    return control_response(json{{"client_id", client.client_id}});
}

http::response set_plan(world& state, const http::request& request)
{
    fields body(request.body);
    auto& classroom = require_classroom(state, body);
    const bool is_free = body.flag("free").value_or(true);
    body.reject_unknown();
    classroom.course.is_free = is_free;
    return control_response(json{{"free", is_free}});
}

http::response revoke_tokens(world& state, const http::request& request)
{
    fields body(request.body);
    const auto user = body.required_integer("user", 1, any_id);
    body.reject_unknown();
    state.revoke_tokens(user);
    return control_response(json{{"tokens", 0}});
}

http::response expire_tokens(world& state, const http::request&)
{
    state.expire_tokens();
    return control_response(json{{"tokens", 0}});
}

http::response reset_sandbox(world& state, const http::request& request)
{
    fields body(request.body);
    const auto seed = body.integer("seed", 0, any_id);
    body.reject_unknown();
    state.reset();
    if (seed) {
        state.faults.reseed(static_cast<std::uint64_t>(*seed));
        state.random = seeded_random(static_cast<std::uint64_t>(*seed));
    }
    return list_courses(state, request);
}

} // namespace

std::vector<http::route> course_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "courses", list_courses},
        {"POST", "courses", add_course},
        {"GET", "courses/{course}", show_course},
        {"POST", "course/application", put_application},
        {"POST", "course/insert-step", insert_step},
        {"POST", "course/add-lesson", add_lesson},
        {"POST", "course/move-lesson", move_lesson},
        {"POST", "course/remove-step", remove_step},
        {"POST", "course/enable-step", enable_step},
        {"POST", "course/configure-step", configure_step},
        {"POST", "course/schedule", schedule_section},
        {"POST", "course/remove-lesson", remove_lesson},
        {"POST", "course/plan", set_plan},
        {"POST", "expire-tokens", expire_tokens},
        {"POST", "revoke-tokens", revoke_tokens},
        {"POST", "reset", reset_sandbox},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
