// The student dashboard: each lesson as unlocked, unlocking or locked, with the reason and the next step.
#include "handlers/student/dashboard.hpp"

#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/student_services.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/student/dashboard_html.hpp"
#include "handlers/student/lesson_lookup.hpp"
#include "handlers/student/progress_refresh.hpp"

#include "coursegate/courses/home_view.hpp"
#include "coursegate/site/etag.hpp"
#include "coursegate/site/json_writer.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

template <class T>
void write_json_array(json_writer& out, std::string_view name, const std::vector<T>& all,
    void (*write_one)(json_writer&, const T&))
{
    out.name(name);
    out.begin_list();
    for (const auto& item : all)
        write_one(out, item);
    out.end_list();
}

void write_json(json_writer& out, const progress_view& progress)
{
    out.member("progress", progress.label);
    out.member("passed", progress.passed);
    out.member("passable", progress.passable);
    out.member("open", progress.open);
}

void write_json(json_writer& out, const lesson_view& lesson)
{
    out.begin_object();
    out.member("course_id", lesson.course_id);
    out.member("lesson_id", lesson.lesson_id);
    out.member("title", lesson.title);
    out.member("path", lesson.path);
    out.member("state", base::api_name_of(lesson.state));
    out.member("state_label", lesson.state_label);
    out.member("sentence", lesson.sentence);
    out.member("action", lesson.action);
    out.member("link", lesson.link.empty() ? std::nullopt : std::optional(lesson.link));
    out.member("unlock_not_before",
        lesson.not_before ? std::optional(base::to_iso8601(*lesson.not_before)) : std::nullopt);
    out.end_object();
}

void write_json(json_writer& out, const module_view& section)
{
    out.begin_object();
    out.member("module_id", section.module_id);
    out.member("title", section.title);
    write_json(out, section.progress);
    write_json_array(out, "lessons", section.lessons, write_json);
    out.end_object();
}

void write_json(json_writer& out, const course_view& course)
{
    out.begin_object();
    out.member("course_id", course.course_id);
    out.member("title", course.title);
    out.member("last_read_at",
        course.last_read_at ? std::optional(base::to_iso8601(*course.last_read_at)) : std::nullopt);
    out.member("last_synced_label", course.last_synced_text);
    out.member("can_refresh_progress", course.can_refresh_progress);
    out.member("check", course.check);
    out.member("access_expiry_label", course.end);
    if (course.certificate) {
        out.name("certificate");
        out.begin_object();
        out.member("state", base::api_name_of(course.certificate->state));
        out.member("sentence", course.certificate->sentence);
        out.member("action", course.certificate->action);
        out.member("path", course.certificate->path);
        out.end_object();
    }
    write_json(out, course.progress);
    write_json_array(out, "modules", course.modules, write_json);
    out.end_object();
}

std::string dashboard_json(const dashboard_view& all, const std::string& language)
{
    json_writer out;
    out.begin_object();
    out.member("language", language);
    out.member("updating", all.in_progress);
    out.name("next");
    if (all.next)
        write_json(out, *all.next);
    else
        out.value(std::nullopt);
    out.member("sentence", all.sentence);
    out.member("action", all.action);
    out.member("link", all.link.empty() ? std::nullopt : std::optional(all.link));
    write_json_array(out, "courses", all.courses, write_json);
    out.end_object();
    return out.text();
}

// Staff may have no Stepik account and no course to learn in, so point them to the admin area.
dashboard_view with_staff_hint(const gateway& app, const visitor& viewer, dashboard_view out)
{
    if (out.courses.empty() && rights_of(viewer, right::member).is_staff()) {
        out.sentence = app.pages.text(viewer.language, msg("You are not enrolled in any courses yet."));
        out.action = app.pages.text(viewer.language, msg("Manage"));
        out.link = app.urls.site + "/admin";
    }
    return out;
}

} // namespace

async::task<dashboard_view> load_dashboard(gateway& app, const base::uuid& user_id, const reader& page_reader)
{
    const auto view = co_await app.students.course_reads.load(user_id);
    co_return make_dashboard_view(
        localizer(app.pages.translations(), page_reader, view.now), view, app.urls.link_stepik_url());
}

async::task<dashboard_view> load_home(gateway& app, const http::request& request, const visitor& viewer)
{
    auto view = co_await app.students.home_reads.load(viewer.user_id);
    const auto page_reader = reader_of(viewer);
    const localizer tr(app.pages.translations(), page_reader, view.now);
    auto out = make_dashboard_view(tr, view, app.urls.link_stepik_url());
    select_course(out, course_id_of(request));
    arrange_home(tr, std::move(view.home_items), out);
    co_return out;
}

async::task<http::response> me_page(gateway&, http::request&, const visitor&)
{
    co_return http::response::redirect("/dashboard");
}

async::task<http::response> dashboard_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    const auto dashboard = with_staff_hint(app, viewer, co_await load_home(app, request, viewer));
    co_return gzip_if_accepted(request, render_courses(app.pages, dashboard, page_reader));
}

async::task<http::response> courses_fragment(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    const auto dashboard = with_staff_hint(app, viewer, co_await load_home(app, request, viewer));
    auto part = http::response::html(200, courses_html(app.pages, "courses", dashboard, page_reader));
    co_return gzip_if_accepted(request, with_etag(request, std::move(part)));
}

async::task<http::response> own_dashboard_route(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader(request).reject_unread_fields();
    const auto page_reader = reader_of(viewer);
    const auto dashboard =
        with_staff_hint(app, viewer, co_await load_dashboard(app, viewer.user_id, page_reader));
    auto text = dashboard_json(dashboard, page_reader.language);
    co_return http::response::text(200, std::move(text), "application/json; charset=utf-8");
}

// A crash before COMMIT stores nothing, and the student asks again. After COMMIT the request is stored, and
// the page shows it.
async::task<http::response> refresh_progress_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto f = submitted_form(request);
    const auto course_id = f.text_if_sent("course") ? std::optional(f.id("course")) : std::nullopt;
    f.reject_unread_fields();

    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        refresh_progress(tx, by, viewer, course_id);
        return true;
    });
    co_return http::response::redirect(
        course_id ? "/dashboard?course=" + std::to_string(*course_id) : "/dashboard");
}

} // namespace coursegate::web_gateway
