#include "handlers/catalog/course_pages.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "handlers/catalog/connection_test_pages.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/rule_pages.hpp"
#include "handlers/catalog/setup_checklist.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/people/former_students.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

nlohmann::json course_list_item(const page_translator& tr, const course& c,
    const std::optional<course_health>& reading, const std::optional<provider_health>& provider)
{
    nlohmann::json out;
    out["path"] = path_of_course(c.id);
    out["course_title"] = c.name();
    out["students"] = tr.plural(say("{n} student"), say("{n} students"), reading ? reading->students : 0);
    if (!reading || !reading->last_good_sweep_at)
        out["fresh"] = tr.text(say("not synced yet"));
    else
        out["fresh"] = tr.text(
            say("progress synced {read_at}"), {{"read_at", tr.time_ago(*reading->last_good_sweep_at)}});
    const bool is_well = reading && reading->ok && (!provider || provider->ok);
    const bool is_paused = c.state == "paused";
    const bool is_starting = reading && !reading->ok && reading->problems.empty();
    out["look"] = is_starting ? "locked" : !is_well ? "failed" : is_paused ? "locked" : "open";
    out["state"] = tr.text(is_starting ? say("syncing")
                           : !is_well  ? say("needs attention")
                           : is_paused ? say("paused")
                                       : say("operational"));
    return out;
}

// Everything that the page of one course shows, as one snapshot saw it.
struct course_page_data
{
    web_gateway::course course;
    media_catalog media;
    std::vector<access_rule> rules;
    std::optional<course_health> sync_health{};
    std::optional<provider_health> provider{};
    int unenrolled = 0;                 // with videos open
    std::vector<setup_checklist> steps; // of this course, while they are shown
    subscription_status subscription{};
    probe_status last_probe{};
};

nlohmann::json sync_status_json(const page_translator& tr, const pages& site, const course_page_data& v)
{
    nlohmann::json out;
    if (v.sync_health) {
        out["students"] = tr.plural(say("{n} student"), say("{n} students"), v.sync_health->students);
        out["sweep"] = tr.text(
            say("Syncing: page {done} of {all}"), {{"done", tr.number(v.sync_health->pages_done)},
                                                      {"all", tr.number(v.sync_health->pages_expected)}});
        if (v.sync_health->structure_synced_at)
            out["structure_at"] = tr.time_ago(*v.sync_health->structure_synced_at);
        if (v.sync_health->last_good_sweep_at)
            out["read_at"] = tr.time_ago(*v.sync_health->last_good_sweep_at);
    }
    out["pace"] = v.course.sweep_interval_seconds
                      ? tr.plural(say("syncs every {n} second"), say("syncs every {n} seconds"),
                            *v.course.sweep_interval_seconds)
                      : tr.text(say("syncs at the default interval"));
    if (v.provider) {
        out["budget"] = tr.plural(say("up to {n} Boomstream request per second"),
            say("up to {n} Boomstream requests per second"),
            static_cast<std::int64_t>(v.provider->rate_per_second));
        out["waiting"] = tr.text(say("Queued: {fresh} new, {old} older"),
            {{"fresh", tr.number(v.provider->pending_new_grants)},
                {"old", tr.number(v.provider->pending_backfill_grants)}});
        if (const auto n = v.provider->pending_expiry_updates; n > 0) {
            // The estimate puts this work behind the waiting backfill, so the promised time holds.
            const auto calls = static_cast<double>(n + v.provider->pending_backfill_grants);
            const std::chrono::duration<double> left(calls / std::max(1.0, v.provider->rate_per_second));
            out["ends_in"] = format_duration(std::chrono::ceil<std::chrono::seconds>(left), site, tr.seen_by);
            out["ends"] =
                tr.text(say("until the new expiry date is fully synced to Boomstream; {left} remaining"),
                    {{"left", tr.number(n)}});
        }
        if (v.provider->circuit != "closed")
            out["circuit"] = tr.text(
                say("Requests are paused after repeated failures. A test request is sent periodically."));
    }
    return out;
}

nlohmann::json course_problems_json(const page_translator& tr, const course_page_data& v)
{
    auto out = nlohmann::json::array();
    if (v.sync_health)
        for (const auto& p : v.sync_health->problems)
            out.push_back("Stepik: " + translate(tr, p));
    if (v.provider && !v.provider->ok)
        out.push_back("Boomstream: " + translate(tr, v.provider->problems));
    return out;
}

// How many lessons have a video.
struct video_coverage
{
    int lessons = 0;
    int with_video = 0;

    std::string video_coverage_text(const page_translator& tr) const
    {
        return with_video == lessons
                   ? tr.plural(say("{n} lesson, with video"), say("{n} lessons, all with video"), lessons)
                   : tr.plural(say("{n} lesson, {videos} with video"),
                         say("{n} lessons, {videos} with video"), lessons,
                         {{"videos", tr.number(with_video)}});
    }
};

void add_course_structure(nlohmann::json& data, const page_translator& tr, const course_page_data& v)
{
    std::map<std::int64_t, int> videos;
    for (const auto& m : v.media.existing)
        ++videos[m.lesson_id];
    auto& modules = data["modules"] = nlohmann::json::array();
    std::int64_t open_module = 0;
    video_coverage all, module_has;
    for (const auto& l : v.media.structure) {
        if (modules.empty() || open_module != l.module_id) {
            nlohmann::json module;
            module["module_id"] = l.module_id;
            module["module_title"] = l.module_title;
            module["lessons"] = nlohmann::json::array();
            modules.push_back(std::move(module));
            open_module = l.module_id;
            module_has = {};
        }
        nlohmann::json one;
        one["lesson_title"] = l.title.empty() ? std::to_string(l.id) : l.title;
        one["is_removed"] = l.is_removed;
        one["tasks"] = tr.number(l.gradable_steps);
        const auto n = videos.find(l.id);
        one["videos"] = tr.number(n == videos.end() ? 0 : n->second);
        one["no_video"] = n == videos.end() && !l.is_removed;
        const auto rule = rule_for(l, v.rules);
        one["rule"] = rule_label(tr, rule.rule, rule.days);
        modules.back()["lessons"].push_back(std::move(one));
        if (l.is_removed)
            continue;
        for (auto* count : {&all, &module_has}) {
            ++count->lessons;
            count->with_video += n == videos.end() ? 0 : 1;
        }
        modules.back()["videos"] = module_has.video_coverage_text(tr);
    }
    data["summary"] = all.video_coverage_text(tr);
    data["no_structure"] = modules.empty();
}

// The day in the form that the page shows and sends back.
std::string last_access_day(const course& c, const visitor& who)
{
    return c.access_until
               ? site::format_iso_date(texts::within_last_day(*c.access_until), site::reader_of(who))
               : std::string();
}

} // namespace

std::string path_of_course(std::int64_t course_id)
{
    return std::string(courses_path) + "/" + std::to_string(course_id);
}

std::string unenrolled_page_path(std::int64_t course_id)
{
    return path_of_course(course_id) + "/former-students";
}

std::string unenrolled_summary(const page_translator& tr, int people)
{
    return tr.plural(say("{n} student left the course on Stepik and still has access to its videos."),
        say("{n} students left the course on Stepik and still have access to its videos."), people);
}

nlohmann::json course_header_json(
    const gateway& g, const course& c, std::string_view here, const visitor& who)
{
    nlohmann::json out;
    out["course_id"] = c.id;
    out["course_title"] = c.name();
    out["course_path"] = path_of_course(c.id);
    out["is_paused"] = c.state == "paused";
    // On a page for the whole team, what can be changed is the course itself.
    const auto needed = who.route_needs == right::member ? right::course : who.route_needs;
    out["may_change"] = rights_of(who, needed).can_edit(c.id);
    out["sees_course"] = rights_of(who, right::course).can_view(c.id);
    out["more_tabs"] = course_tabs(g, who, c.id);
    out["is_owner"] = rights_of(who, right::owner).can_edit(c.id);
    out["here_" + std::string(here)] = true;
    return out;
}

async::task<http::response> admin_courses_page(gateway& g, http::request& request, const visitor& who)
{
    query_reader query(request);
    const bool is_connecting = query.text("connect").has_value();
    query.reject_unread_fields();
    const auto may = rights_of(who);
    const auto as_owner = rights_of(who, right::owner);
    std::vector<course> courses;
    std::map<std::int64_t, course_health> reading;
    std::map<std::int64_t, provider_health> provider;
    auto body = [&](db::transaction& tx) {
        courses = list_courses(tx);
        reading = health_of_courses(tx);
        provider = provider_health_of_courses(tx);
    };
    co_await g.db.snapshot(body);
    const page_translator tr(g.pages, who);
    nlohmann::json data;
    data["courses"] = nlohmann::json::array();
    std::set<std::int64_t> waiting = as_owner.own; // the author's courses that are not connected yet
    for (const auto& c : courses) {
        waiting.erase(c.id);
        if (!may.can_view(c.id))
            continue;
        const auto r = reading.find(c.id);
        const auto p = provider.find(c.id);
        data["courses"].push_back(
            course_list_item(tr, c, r == reading.end() ? std::nullopt : std::optional(r->second),
                p == provider.end() ? std::nullopt : std::optional(p->second)));
    }
    data["none"] = data["courses"].empty();
    data["waiting"] = nlohmann::json::array();
    for (const auto id : waiting) {
        nlohmann::json one;
        one["course_id"] = id;
        data["waiting"].push_back(std::move(one));
    }
    data["connects_any"] = as_owner.can_edit_any();
    data["is_connecting"] = is_connecting || (data["courses"].empty() && waiting.empty());
    co_return render_admin_page(g, who, courses_path, "admin_courses", std::move(data));
}

namespace {

// `wrong`: why the form of the settings was rejected; may be empty.
async::task<http::response> render_course(
    gateway& g, http::request& request, const visitor& who, std::string wrong)
{
    const auto id = path_id(request, "course_id");
    require_can_view(who, id);
    auto body = [&](db::transaction& tx) {
        course_page_data v;
        v.course = require_course(tx, id, "course");
        v.media = load_media_catalog(tx, v.course);
        v.rules = load_access_rules(tx, id);
        v.sync_health = health_of_course(tx, id);
        v.provider = provider_health_of(tx, id);
        v.unenrolled = count_former_students(tx, std::vector{id})[id];
        v.last_probe = probe_status_of(tx, id);
        v.steps = load_setup_checklists(tx, {id}, who.user_id);
        v.subscription = subscription_status_of(tx, id);
        return v;
    };
    const auto v = co_await g.db.snapshot(body);
    const page_translator tr(g.pages, who);
    auto data = course_header_json(g, v.course, "course", who);
    if (const auto done = request.query.get("done")) {
        data["done"] = tr.text(*done == "settings" ? say("Saved.")
                               : *done == "videos" ? say("Videos saved.")
                                                   : say("API keys verified and saved."));
        if (*done == "connected_noted")
            data["note"] = tr.text(problem_message(credential_problem::learners_not_visible));
    }
    if (v.unenrolled > 0 && rights_of(who, right::students).can_view(id))
        data["left"] = {
            {"sentence", unenrolled_summary(tr, v.unenrolled)}, {"path", unenrolled_page_path(id)}};
    data["problems"] = course_problems_json(tr, v);
    if (v.sync_health && v.sync_health->grade_book_plan)
        data["student_tokens"] = {{"plan", *v.sync_health->grade_book_plan}, {"address", g.urls.site},
            {"has_sign_in", g.urls.has_stepik_sign_in}};
    data["fresh"] = sync_status_json(tr, g.pages, v);
    add_course_structure(data, tr, v);
    if (!v.steps.empty() && rights_of(who, right::owner).can_edit(id))
        data["first_steps"] = setup_checklist_json(tr, g, v.course, v.steps.front(), v.sync_health);
    else if (v.subscription.needs_attention() &&
             rights_of(who, right::course).can_view(id)) // hiding the checklist does not hide this
        data["exposed"] = subscription_summary(tr, v.subscription);
    if (data["first_steps"].is_null() && rights_of(who, right::owner).can_view(id))
        data["probe"] = {
            {"sentence", probe_status_text(tr, v.last_probe)}, {"is_bad", !v.last_probe.summary.is_good()}};
    data["own_title"] = v.course.title;
    data["contact"] = v.course.contact;
    data["sweep_interval_seconds"] =
        v.course.sweep_interval_seconds ? std::to_string(*v.course.sweep_interval_seconds) : std::string();
    data["access_until"] = last_access_day(v.course, who);
    data["wrong"] = wrong;
    co_return render_admin_page(
        g, who, courses_path, "admin_course", std::move(data), wrong.empty() ? 200 : 422);
}

} // namespace

async::task<http::response> admin_course_page(gateway& g, http::request& request, const visitor& who)
{
    return render_course(g, request, who, "");
}

namespace {

// One transaction: a crash before COMMIT changes nothing. Sending the form a second time changes nothing.
async::task<http::response> change_settings(gateway& g, http::request& request, const visitor& who)
{
    course_settings desired;
    desired.id = path_id(request, "course_id");
    require_can_edit(who, desired.id);
    auto f = submitted_form(request);
    desired.title = validate_line(f.text("title"), "title", 200);
    const auto seconds = f.text("sweep_interval_seconds");
    desired.sweep_interval_seconds.emplace();
    if (!seconds.empty())
        *desired.sweep_interval_seconds =
            static_cast<int>(validate_number(seconds, "sweep_interval_seconds", 10, 86400));
    const auto until = f.text("access_until"); // a day, as browsers send it; access lasts to its end
    std::optional<base::time_point> end_of_day;
    if (!until.empty())
        end_of_day = validate_time(until + "T23:59:59Z", "access_until"); // rejects an invalid date
    if (const auto day = site::parse_day_range(until, site::reader_of(who)))
        end_of_day = texts::within_last_day(day->to); // in the author's calendar
    desired.state = f.text_or("paused", "") == "on" ? "paused" : "connected";
    desired.students_losing_access =
        validate_number(f.text_or("students_losing_access", "0"), "students_losing_access", 0, INT32_MAX);
    f.reject_unread_fields();
    const auto source = credentials_source(desired, g.environment_course);
    const auto by = who.as_actor(request);
    course there;
    int concerned = 0; // people who lose access earlier, if more than the author was told
    auto body = [&](db::transaction& tx) {
        there = require_course(tx, desired.id, "course");
        // An unchanged day keeps the stored time: access may have ended at noon.
        desired.access_until = until == last_access_day(there, who) ? there.access_until : end_of_day;
        concerned = put_course(tx, g.keys, by, desired, source, true).students_losing_access;
        if (concerned > desired.students_losing_access)
            return;
        concerned = 0;
        put_course(tx, g.keys, by, desired, source);
    };
    co_await g.db.transact(body);
    if (concerned == 0)
        co_return http::response::redirect(path_of_course(desired.id) + "?done=settings");

    const page_translator tr(g.pages, who);
    auto data = course_header_json(g, there, "course", who);
    data["people"] = tr.plural(
        say("{n} person has unlocked videos in this course. Their access will expire earlier, on {day}."),
        say("{n} people have unlocked videos in this course. Their access will expire earlier, on "
            "{day}."),
        concerned, {{"day", tr.format_day(**desired.access_until)}});
    data["fields"] = nlohmann::json::array({{{"name", "title"}, {"value", *desired.title}},
        {{"name", "sweep_interval_seconds"}, {"value", seconds}},
        {{"name", "access_until"}, {"value", until}},
        {{"name", "paused"}, {"value", desired.state == "paused" ? "on" : ""}},
        {{"name", "students_losing_access"}, {"value", std::to_string(concerned)}}});
    co_return render_admin_page(g, who, courses_path, "confirm_earlier_expiry", std::move(data));
}

} // namespace

async::task<http::response> course_settings_form(gateway& g, http::request& request, const visitor& who)
{
    std::string wrong;
    try {
        co_return co_await change_settings(g, request, who);
    }
    catch (const request_error& error) {
        if (error.kind() != error_kind::invalid)
            throw;
        wrong = record_form_error(g.pages, who, error).sentence;
    }
    co_return co_await render_course(g, request, who, std::move(wrong));
}

} // namespace coursegate::web_gateway
