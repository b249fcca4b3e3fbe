#include "handlers/catalog/lesson_description_pages.hpp"

#include "domain/errors.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/lesson_descriptions.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

struct described_lesson
{
    web_gateway::course course;
    web_gateway::lesson lesson;
    std::string description;
};

described_lesson require_described_lesson(db::transaction& tx, const http::request& request)
{
    const auto id = path_id(request, "lesson_id");
    const auto course = require_course(tx, path_id(request, "course_id"), "course_id");
    for (const auto& l : courses::load_course_lessons(tx, course.id))
        if (l.id == id)
            return {course, l, load_lesson_description(tx, course.id, id)};
    throw request_error(error_kind::not_found, slug::lesson_not_found, "Lesson not found.", "lesson_id");
}

async::task<http::response> render_description_editor(
    gateway& app, const http::request& request, const visitor& viewer, std::string entered, std::string error)
{
    course_summary summary;
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        summary = load_course_summary(tx, path_id(request, "course_id"));
        return require_described_lesson(tx, request);
    });
    auto data = lesson_header_json(app, found.course, summary, found.lesson, viewer);
    data.update({{"form_error", error}, {"description", error.empty() ? found.description : entered},
        {"description_html", markdown_to_html(found.description, 3)}});
    if (request.query.get("done"))
        data["done"] = app.pages.text(viewer.language, msg("Saved."));
    co_return render_admin_page(app, viewer, "/admin/courses", "course_lesson_description", std::move(data),
        error.empty() ? 200 : 422);
}

} // namespace

async::task<http::response> lesson_description_page(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_can_view(viewer, path_id(request, "course_id"));
    co_return co_await render_description_editor(app, request, viewer, "", "");
}

async::task<http::response> lesson_description_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_can_edit(viewer, path_id(request, "course_id"));
    auto f = submitted_form(request, form::signed_in_limits);
    const auto entered = f.text("description");
    f.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            const auto found = require_described_lesson(tx, request);
            put_lesson_description(tx, by, found.course.id, found.lesson.id, entered);
        }));
    if (error.empty())
        co_return http::response::redirect(request.path + "?done=saved");
    co_return co_await render_description_editor(app, request, viewer, entered, error);
}

async::task<http::response> lesson_description_route(gateway& app, api_call& call)
{
    query_reader(call.request).reject_unread_fields();
    const auto found = co_await app.db.snapshot(
        [&](db::transaction& tx) { return require_described_lesson(tx, call.request); });
    co_return http::response::json(200, {{"description", found.description}});
}

async::task<http::response> put_description_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const auto entered = body.text("description");
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto found = require_described_lesson(tx, call.request);
        return json_response(200, {{"description", put_lesson_description(tx, call.by, found.course.id,
                                                       found.lesson.id, entered)}});
    });
}

} // namespace coursegate::web_gateway
