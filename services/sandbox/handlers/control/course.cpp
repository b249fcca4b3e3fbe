// Courses: their content, and an author's changes to them. Also the reset of the whole sandbox.
#include "domain/string_helpers.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

json course_summary_json(const world& w, const classroom& c)
{
    int lessons = 0;
    for (const auto& s : c.course.sections())
        lessons += static_cast<int>(s.lessons.size());
    json clients = json::array();
    for (const auto& [id, a] : w.applications())
        if (a.account == c.course.owner)
            clients.push_back(id);
    const auto& author = *w.find_person(c.course.owner);
    return json{{"course", c.course.id}, {"title", c.course.title}, {"clients", clients},
        {"author", {{"user", author.id}, {"first_name", author.first_name}, {"last_name", author.last_name},
                       {"email", author.email}}},
        {"group_subscription", w.group_subscription_code(project_of(w, c))}, {"lessons", lessons},
        {"enrolled", c.grades.enrolled_count()}};
}

http::response list_courses(world& w, const http::request&)
{
    auto out = json::array();
    for (const auto& c : w.classrooms())
        out.push_back(course_summary_json(w, *c));
    return control_response(json{{"courses", out}});
}

http::response add_course(world& w, const http::request& r)
{
    fields f(r.body);
    world::course_request asked;
    asked.id = f.required_integer("course", 1, any_id);
    asked.copy_of = f.integer("copy_of", 1, any_id).value_or(0);
    if (w.find_course(asked.copy_of) == nullptr) {
        asked.client_id = f.required_text("client_id");
        asked.client_secret = f.required_text("client_secret");
    }
    asked.project_key = f.text("boomstream_api_key").value_or("");
    asked.title = f.text("title").value_or("");
    asked.same_lessons = f.flag("same_lessons").value_or(false);
    const bool is_free = f.flag("free").value_or(false);
    f.reject_unknown();
    const auto made = w.add_course(asked);
    if (!made)
        throw_field_error(made.error().detail.starts_with("course") ? "course" : "client_id", made.error());
    (*made)->course.is_free = is_free;
    return control_response(course_summary_json(w, **made), 201);
}

http::response show_course(world& w, const http::request& r)
{
    const auto& c = require_classroom(w, to_integer(r.path_parameters.at("course")).value_or(0));
    const auto& p = project_of(w, c);
    auto modules = json::array();
    for (const auto& s : c.course.sections()) {
        auto lessons = json::array();
        for (const auto& l : s.lessons) {
            auto steps = json::array();
            for (const auto& st : l.steps)
                steps.push_back(json{{"step", st.id}, {"position", st.position}, {"block", st.block},
                    {"gradable", st.slot >= 0}, {"review", st.review}});
            lessons.push_back(json{{"lesson", l.id}, {"unit", l.unit}, {"title", l.title},
                {"gradable", l.slots()}, {"media", w.media_code(p, l.id)},
                {"subscription", w.lesson_subscription_code(p, l.id)}, {"steps", steps}});
        }
        modules.push_back(json{{"module", s.id}, {"title", s.title}, {"lessons", lessons}});
    }
    auto out = course_summary_json(w, c);
    out["modules"] = modules;
    return control_response(out);
}

http::response insert_step(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto lesson_id = f.required_integer("lesson", 1, any_id);
    const auto position = f.integer("position", 1, 1000);
    const auto block = f.text("block").value_or("choice");
    const auto in_grades = f.flag("in_grades").value_or(true);
    f.reject_unknown();
    const auto* const l = c.course.find_lesson(lesson_id);
    if (l == nullptr)
        throw not_found_error("lesson", "no such lesson in the course");
    const auto made = c.course.insert_step(w.ids, lesson_id,
        static_cast<int>(position.value_or(static_cast<std::int64_t>(l->steps.size()) + 1)), block,
        in_grades);
    if (!made)
        throw_field_error("position", made.error());
    return control_response(json{{"step", *made}}, 201);
}

http::response add_lesson(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto section = f.required_integer("section", 1, any_id);
    const auto position = f.integer("position", 1, 1000).value_or(1);
    const auto title = f.text("title").value_or("Новый урок");
    const auto steps = f.integer("steps", 0, 1000).value_or(1);
    f.reject_unknown();
    const auto made =
        c.course.add_lesson(w.ids, section, static_cast<int>(position), title, static_cast<int>(steps));
    if (!made)
        throw_field_error(
            made.error().code == course_errc::unknown_section ? "section" : "position", made.error());
    w.ensure_lesson_videos(c);
    return control_response(json{{"lesson", *made}, {"media", w.media_code(project_of(w, c), *made)},
                                {"subscription", w.lesson_subscription_code(project_of(w, c), *made)}},
        201);
}

http::response move_lesson(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto lesson_id = f.required_integer("lesson", 1, any_id);
    const auto section = f.required_integer("section", 1, any_id);
    const auto position = f.integer("position", 1, 1000).value_or(1);
    f.reject_unknown();
    const auto done = c.course.move_lesson(lesson_id, section, static_cast<int>(position));
    if (!done)
        throw_field_error(done.error().code == course_errc::unknown_section  ? "section"
                          : done.error().code == course_errc::unknown_lesson ? "lesson"
                                                                             : "position",
            done.error());
    return control_response(json{{"moved", lesson_id}});
}

http::response remove_step(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto step_id = f.required_integer("step", 1, any_id);
    const auto stays_in_grades = f.flag("stays_in_grades").value_or(false);
    f.reject_unknown();
    const auto done = c.course.remove_step(step_id, stays_in_grades);
    if (!done)
        throw_field_error("step", done.error());
    return control_response(json{{"removed", step_id}});
}

http::response enable_step(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto step_id = f.required_integer("step", 1, any_id);
    const bool is_enabled = f.flag("enabled").value_or(true);
    f.reject_unknown();
    if (const auto done = c.course.enable_step(step_id, is_enabled); !done)
        throw_field_error("step", done.error());
    return control_response(json{{"enabled", is_enabled}});
}

http::response configure_step(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto step_id = f.required_integer("step", 1, any_id);
    const auto review = f.flag("review");
    std::optional<int> max_submissions;
    if (const auto limit = f.integer("max_submissions", 0, 1000))
        max_submissions = static_cast<int>(*limit);
    f.reject_unknown();
    if (const auto done = c.course.configure_step(step_id, review, max_submissions); !done)
        throw_field_error("step", done.error());
    return control_response(json{{"step", step_id}});
}

http::response schedule_section(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto section_id = f.required_integer("section", 1, any_id);
    const section_dates dates{.begin_date = read_timestamp(f, "begin_date"),
        .end_date = read_timestamp(f, "end_date"),
        .soft_deadline = read_timestamp(f, "soft_deadline"),
        .hard_deadline = read_timestamp(f, "hard_deadline")};
    f.reject_unknown();
    if (const auto done = c.course.schedule_section(section_id, dates); !done)
        throw_field_error("section", done.error());
    return control_response(json{{"section", section_id}});
}

http::response remove_lesson(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto lesson_id = f.required_integer("lesson", 1, any_id);
    const auto stays_in_grades = f.flag("stays_in_grades").value_or(false);
    f.reject_unknown();
    const auto done = c.course.remove_lesson(lesson_id, stays_in_grades);
    if (!done)
        throw_field_error("lesson", done.error());
    return control_response(json{{"removed", lesson_id}});
}

http::response put_application(world& w, const http::request& r)
{
    fields f(r.body);
    const application a{
        f.required_text("client_id"), f.required_text("client_secret"), require_classroom(w, f).course.owner};
    f.reject_unknown();
    w.put_application(a);
    return control_response(json{{"client_id", a.client_id}});
}

http::response set_plan(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const bool is_free = f.flag("free").value_or(true);
    f.reject_unknown();
    c.course.is_free = is_free;
    return control_response(json{{"free", is_free}});
}

http::response revoke_tokens(world& w, const http::request& r)
{
    fields f(r.body);
    const auto user = f.required_integer("user", 1, any_id);
    f.reject_unknown();
    w.revoke_tokens(user);
    return control_response(json{{"tokens", 0}});
}

http::response expire_tokens(world& w, const http::request&)
{
    w.expire_tokens();
    return control_response(json{{"tokens", 0}});
}

http::response reset_sandbox(world& w, const http::request& r)
{
    fields f(r.body);
    const auto seed = f.integer("seed", 0, any_id);
    f.reject_unknown();
    w.reset();
    if (seed) {
        w.faults.reseed(static_cast<std::uint64_t>(*seed));
        w.random = seeded_random(static_cast<std::uint64_t>(*seed));
    }
    return list_courses(w, r);
}

} // namespace

std::vector<http::route> course_routes(world& w)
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
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
