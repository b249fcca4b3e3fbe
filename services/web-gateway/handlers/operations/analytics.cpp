#include "handlers/operations/analytics.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/funnel.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/analytics.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/audience.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view section = "/admin/numbers";
constexpr int days_shown = 30;
constexpr int rows_per_page = 100;
constexpr int rows_per_chunk = 1000; // of a file

async::task<void> audit_csv_export(
    gateway& g, const actor& by, std::int64_t course_id, const std::string& table)
{
    auto note = [&](db::transaction& tx) {
        audit_download(tx, by, "course.download", "course/" + std::to_string(course_id), {{"table", table}});
    };
    co_await g.db.transact(note);
}

struct analytics_builder : page_translator
{
    using page_translator::page_translator;

    std::string format_time_or_empty(const std::optional<base::time_point>& t) const
    {
        return t ? page_translator::format_time(*t) : std::string();
    }

    nlohmann::json page_json(
        const course& c, const course_stats& n, const std::vector<base::time_point>& days) const
    {
        const auto id = std::to_string(c.id);
        nlohmann::json out;
        out["course_id"] = c.id;
        out["course_title"] = c.name();
        out["student_count"] = number(n.students);
        out["enrolled"] = number(n.enrolled);
        out["active"] = number(n.active);
        out["lessons"] = nlohmann::json::array();
        int untouched = 0;
        for (const auto& l : n.lessons)
            if (l.passed + l.opened + l.watched > 0)
                out["lessons"].push_back(lesson_json(id, n, l));
            else
                ++untouched;
        if (untouched > 0)
            out["untouched"] = plural(say("{n} more lesson that no one has reached yet"),
                say("{n} more lessons that no one has reached yet"), untouched);
        out["no_lessons"] = n.lessons.empty();
        out["any_lessons"] = !out["lessons"].empty();
        add_video_stats(out, n);
        add_daily_stats(out, id, n, days);
        return out;
    }

    std::string title_of(const lesson_stats& l) const
    {
        return l.title.empty() ? std::to_string(l.lesson_id) : l.title;
    }

    std::string unwatched_text(const lesson_stats& l) const
    {
        return plural(
            say("unlocked for {n} person, no views"), say("unlocked for {n} people, no views"), l.opened);
    }

private:
    static constexpr int max_titles_listed = 3;
    static constexpr int bar_width = 10;
    static constexpr int chart_height = 60;

    nlohmann::json lesson_json(const std::string& course, const course_stats& n, const lesson_stats& l) const
    {
        nlohmann::json out;
        out["lesson_id"] = l.lesson_id;
        out["lesson_title"] = title_of(l);
        out["module_title"] = l.module_title;
        out["passable"] = l.passable;
        out["passed"] = number(l.passed);
        out["bar"] = l.passed;
        out["whole"] = std::max({1, n.enrolled, l.passed});
        out["opened"] = number(l.opened);
        out["watched"] = number(l.watched);
        out["finished"] = number(l.finished);
        out["has_video"] = l.has_video;
        out["is_stuck"] = l.is_unwatched();
        out["stuck_words"] = l.is_unwatched() ? unwatched_text(l) : std::string();
        out["passed_path"] = std::string(section) + "/students?course=" + course +
                             "&show=passed&lesson=" + std::to_string(l.lesson_id);
        out["opened_path"] =
            "/admin/grants?course=" + course + "&lesson=" + std::to_string(l.lesson_id) + "&state=confirmed";
        return out;
    }

    // Opened, begun, watched to the end: of all lessons together.
    void add_video_stats(nlohmann::json& out, const course_stats& n) const
    {
        int begun = 0;
        int finished = 0;
        std::string unwatched;
        int unwatched_lessons = 0;
        for (const auto& l : n.lessons) {
            begun += l.watched;
            finished += l.finished;
            if (l.is_unwatched() && ++unwatched_lessons <= max_titles_listed)
                unwatched += (unwatched.empty() ? "" : ", ") + title_of(l);
        }
        const auto whole = n.opened();
        if (whole == 0)
            return;
        auto& videos = out["videos"];
        const auto add = [&](std::string_view what, int count) {
            nlohmann::json one;
            one["what"] = text(what);
            one["count"] = number(count);
            one["width"] = static_cast<int>(std::int64_t{std::min(count, whole)} * 1000 / whole);
            videos["rows"].push_back(std::move(one));
        };
        add(say("Videos unlocked"), whole);
        add(say("Video starts"), begun);
        add(say("Watched to the end"), finished);
        if (unwatched_lessons > max_titles_listed)
            unwatched +=
                " " + text(say("and {n} more"), {{"n", number(unwatched_lessons - max_titles_listed)}});
        videos["unwatched"] = unwatched;
    }

    void add_daily_stats(nlohmann::json& out, const std::string& course, const course_stats& n,
        const std::vector<base::time_point>& days) const
    {
        const auto limit = std::max(1, *std::max_element(n.days.begin(), n.days.end()));
        out["chart_width"] = n.days.size() * bar_width;
        out["days"] = nlohmann::json::array();
        out["any_days"] = std::any_of(n.days.begin(), n.days.end(), [](int grants) { return grants > 0; });
        for (std::size_t i = n.days.size(); i-- > 0;) {
            nlohmann::json one;
            one["day"] = format_day(days[i]);
            one["grants"] = number(n.days[i]);
            one["any"] = n.days[i] > 0;
            one["path"] = "/admin/grants?course=" + course + "&day=" + format_iso_date(days[i], seen_by);
            const auto height =
                n.days[i] == 0
                    ? 0
                    : std::max(1, static_cast<int>(std::int64_t{n.days[i]} * chart_height / limit));
            one["x"] = i * bar_width + 1;
            one["top"] = chart_height - height;
            one["height"] = height;
            out["days"].push_back(std::move(one));
        }
    }
};

struct analytics_view
{
    std::vector<course> courses; // those that the reader sees
    std::optional<web_gateway::course> chosen{};
    course_stats stats;
    std::vector<lesson> structure;
    std::vector<last_passed> furthest;
};

analytics_view load_analytics_view(db::transaction& tx, const staff_rights& may,
    const std::optional<std::int64_t>& course_id, const std::vector<base::time_point>& days)
{
    analytics_view out;
    out.courses = list_visible_courses(tx, may);
    if (course_id)
        out.chosen = require_course(tx, *course_id, "course");
    else if (!out.courses.empty())
        out.chosen = out.courses.front();
    if (out.chosen)
        out.stats = load_course_stats(tx, out.chosen->id, days);
    return out;
}

struct segment_params
{
    std::int64_t course_id = 0;
    student_segment segment = student_segment::enrolled;
    std::string show;
    std::optional<std::int64_t> lesson_id{};
    std::optional<std::int64_t> module_id{}; // of `inactive`, where it names no lesson
    std::optional<std::int64_t> after{};

    std::vector<std::int64_t> segment_lesson_ids(const std::vector<lesson>& structure) const
    {
        if (segment == student_segment::inactive)
            return lessons_before_drop_off(structure, lesson_id, module_id);
        return lesson_id ? std::vector{*lesson_id} : std::vector<std::int64_t>();
    }
};

student_segment parse_segment(const std::string& show)
{
    if (show != "enrolled" && show != "active" && show != "passed")
        throw invalid("show", "The value must be enrolled, active or passed.");
    return show == "enrolled" ? student_segment::enrolled
           : show == "active" ? student_segment::active
                              : student_segment::passed;
}

segment_params parse_segment_params(const http::request& request, const visitor& who)
{
    query_reader query(request);
    segment_params out;
    out.course_id = query.required_id("course");
    out.show = query.required_text("show");
    out.segment = out.show == "gone" ? student_segment::inactive : parse_segment(out.show);
    if (out.segment == student_segment::passed)
        out.lesson_id = query.required_id("lesson");
    if (out.segment == student_segment::inactive) {
        out.lesson_id = query.id("lesson");
        out.module_id = query.id("module");
    }
    out.after = query.id("after");
    query.reject_unread_fields();
    require_can_view(who, out.course_id);
    return out;
}

std::string segment_query_string(const segment_params& w)
{
    auto out = "?course=" + std::to_string(w.course_id) + "&show=" + w.show;
    if (w.lesson_id)
        out += "&lesson=" + std::to_string(*w.lesson_id);
    if (w.module_id)
        out += "&module=" + std::to_string(*w.module_id);
    return out;
}

std::string segment_heading(
    const analytics_builder& builder, const segment_params& w, const std::vector<lesson>& lessons)
{
    if (w.segment == student_segment::enrolled)
        return builder.text(say("Enrolled"));
    if (w.segment == student_segment::active)
        return builder.text(say("Active in the last 7 days"));
    if (!w.lesson_id && !w.module_id)
        return builder.text(say("Enrolled but not started"));
    const auto found = std::find_if(lessons.begin(), lessons.end(),
        [&](const lesson& l) { return w.lesson_id ? l.id == *w.lesson_id : l.module_id == *w.module_id; });
    const auto title = found == lessons.end() ? std::to_string(w.lesson_id ? *w.lesson_id : *w.module_id)
                       : w.lesson_id          ? found->name()
                                              : found->module_title;
    return builder.text(
        w.segment == student_segment::passed ? say("Passed “{lesson}”") : say("Dropped off at “{lesson}”"),
        {{"lesson", title}});
}

// Those of the segment who have an account. Empty: no audience matches it.
std::string segment_audience(const segment_params& w)
{
    if (w.segment == student_segment::passed)
        return "passed:" + std::to_string(w.lesson_id.value());
    return w.segment == student_segment::enrolled ? "enrolled"
           : w.segment == student_segment::active ? "active"
                                                  : "";
}

std::string format_optional_time(const std::optional<base::time_point>& t, const reader& who)
{
    return t ? format_date_time(*t, who) : std::string();
}

} // namespace

async::task<http::response> analytics_page(gateway& g, http::request& request, const visitor& who)
{
    query_reader query(request);
    const auto course_id = query.id("course");
    query.reject_unread_fields();
    if (course_id)
        require_can_view(who, *course_id);
    const analytics_builder builder(g.pages, who);
    const auto days = recent_day_starts(base::now(), days_shown, builder.seen_by);
    const auto may = rights_of(who);
    auto body = [&](db::transaction& tx) {
        auto out = load_analytics_view(tx, may, course_id, days);
        if (out.chosen) {
            out.structure = load_course_lessons(tx, out.chosen->id);
            out.furthest = count_by_furthest_lesson(tx, out.chosen->id);
        }
        return out;
    };
    const auto found = co_await g.db.snapshot(body);
    auto data = found.chosen ? builder.page_json(*found.chosen, found.stats, days) : nlohmann::json::object();
    data["chosen_course"] = found.chosen.has_value();
    if (found.chosen && !found.structure.empty())
        data["funnel"] = funnel_json(builder, found.chosen->id, found.structure, found.furthest);
    data["courses"] =
        course_filter_options(found.courses, found.chosen ? std::optional(found.chosen->id) : std::nullopt);
    data["several"] = found.courses.size() > 1;
    co_return render_admin_page(g, who, section, "analytics", std::move(data));
}

async::task<http::response> analytics_csv(gateway& g, http::request& request, const visitor& who)
{
    query_reader query(request);
    const auto course_id = query.required_id("course");
    const auto table = query.required_text("table");
    if (table != "lessons" && table != "days")
        throw invalid("table", "The value must be lessons or days.");
    query.reject_unread_fields();
    require_can_view(who, course_id);
    const analytics_builder builder(g.pages, who);
    const auto days = recent_day_starts(base::now(), days_shown, builder.seen_by);
    const auto may = rights_of(who);
    const std::optional<std::int64_t> chosen = course_id;
    auto body = [&](db::transaction& tx) { return load_analytics_view(tx, may, chosen, days); };
    const auto found = co_await g.db.snapshot(body);
    const csv_writer csv(builder.seen_by.language);
    std::string out;
    if (table == "days") {
        out += csv.format_row({builder.text(say("Day")), builder.text(say("Access grants"))});
        for (std::size_t i = 0; i < found.stats.days.size(); ++i)
            out += csv.format_row(
                {format_iso_date(days[i], builder.seen_by), std::to_string(found.stats.days[i])});
    }
    else {
        out += csv.format_row({builder.text(say("Module")), builder.text(say("Lesson")),
            builder.text(say("Passed")), builder.text(say("Have video access")), builder.text(say("Watched")),
            builder.text(say("Notes"))});
        for (const auto& l : found.stats.lessons)
            out += csv.format_row({l.module_title, builder.title_of(l),
                l.passable ? std::to_string(l.passed) : "", std::to_string(l.opened),
                std::to_string(l.watched), l.is_unwatched() ? builder.unwatched_text(l) : ""});
    }
    const auto by = who.as_actor(request);
    co_await audit_csv_export(g, by, course_id, table);
    co_return csv_response("course-" + std::to_string(course_id) + "-" + table + ".csv", std::move(out));
}

async::task<http::response> segment_students_page(gateway& g, http::request& request, const visitor& who)
{
    const auto params = parse_segment_params(request, who);
    const analytics_builder builder(g.pages, who);
    std::vector<lesson> lessons;
    course of;
    nlohmann::json actions;
    auto body = [&](db::transaction& tx) {
        if (const auto terms = segment_audience(params); !terms.empty())
            actions = site::audience_actions(tx, who, terms, params.course_id);
        of = require_course(tx, params.course_id, "course");
        lessons = load_course_lessons(tx, params.course_id);
        return list_segment_students(tx, params.course_id, params.segment, params.segment_lesson_ids(lessons),
            params.after, rows_per_page + 1);
    };
    auto found = co_await g.db.snapshot(body);
    const bool more = drop_extra_row(found, rows_per_page);
    nlohmann::json data;
    data["heading"] = segment_heading(builder, params, lessons);
    data["course_id"] = params.course_id;
    data["course_title"] = of.name();
    if (rights_of(who, right::exports).can_view(params.course_id))
        data["csv"] = std::string(section) + "/students/csv" + segment_query_string(params);
    if (!actions.is_null())
        actions["can_download"] = false; // the page's own file has the people without an account, too
    data["audience_actions"] = actions;
    data["of_lesson"] = params.segment == student_segment::passed;
    data["rows"] = nlohmann::json::array();
    for (const auto& s : found) {
        data["rows"].push_back({{"stepik_user_id", s.stepik_user_id},
            {"user_id", s.user_id ? base::to_string(*s.user_id) : std::string()},
            {"student", name_or_email(s.name, s.email)},
            {"email", s.name.empty() ? std::string() : display_email(s.email)},
            {"joined", builder.format_time_or_empty(s.date_joined)},
            {"viewed", builder.format_time_or_empty(s.last_viewed)},
            {"passed", builder.format_time_or_empty(s.passed_before)},
            {"of_lesson", params.segment == student_segment::passed}});
    }
    data["none"] = found.empty();
    if (more)
        data["further"] = std::string(section) + "/students" + segment_query_string(params) +
                          "&after=" + std::to_string(found.back().stepik_user_id);
    co_return render_admin_page(g, who, section, "analytics_students", std::move(data));
}

async::task<http::response> segment_students_csv(gateway& g, http::request& request, const visitor& who)
{
    const auto params = parse_segment_params(request, who);
    const analytics_builder builder(g.pages, who);
    const bool of_lesson = params.segment == student_segment::passed;
    const csv_writer csv(builder.seen_by.language);
    std::vector<std::string> head{builder.text(say("Stepik ID")), builder.text(say("Email")),
        builder.text(say("Name")), builder.text(say("Joined")), builder.text(say("Last seen on Stepik"))};
    if (of_lesson)
        head.push_back(builder.text(say("Date passed (at the latest)")));

    auto at = std::make_shared<segment_params>(params);
    auto more = [&g, at, csv, of_lesson, seen_by = builder.seen_by]() -> async::task<csv_chunk> {
        auto body = [&](db::transaction& tx) {
            return list_segment_students(tx, at->course_id, at->segment,
                at->segment_lesson_ids(load_course_lessons(tx, at->course_id)), at->after, rows_per_chunk);
        };
        const auto rows = co_await g.db.transact(body);
        csv_chunk out;
        for (const auto& s : rows) {
            std::vector<std::string> cells{std::to_string(s.stepik_user_id), display_email(s.email), s.name,
                format_optional_time(s.date_joined, seen_by), format_optional_time(s.last_viewed, seen_by)};
            if (of_lesson)
                cells.push_back(format_optional_time(s.passed_before, seen_by));
            out.rows += csv.format_row(cells);
        }
        out.is_last = rows.size() < static_cast<std::size_t>(rows_per_chunk);
        if (!rows.empty())
            at->after = rows.back().stepik_user_id;
        co_return out;
    };
    const auto by = who.as_actor(request);
    co_await audit_csv_export(g, by, params.course_id, params.show);
    co_return csv_stream("course-" + std::to_string(params.course_id) + "-" + params.show + ".csv",
        csv.format_row(head), more);
}

async::task<http::response> analytics_route(gateway& g, api_call& c)
{
    const auto course_id = path_id(c.request, "course_id");
    query_reader query(c.request);
    query.reject_unread_fields();
    const reader in_utc;
    const auto days = recent_day_starts(base::now(), days_shown, in_utc);
    auto body = [&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        return load_course_stats(tx, course_id, days);
    };
    const auto found = co_await g.db.snapshot(body);
    nlohmann::json out;
    out["course_id"] = course_id;
    out["students"] = found.students;
    out["enrolled"] = found.enrolled;
    out["active"] = found.active;
    out["lessons"] = nlohmann::json::array();
    for (const auto& l : found.lessons) {
        out["lessons"].push_back({{"lesson_id", l.lesson_id}, {"title", l.title},
            {"module_title", l.module_title}, {"passable", l.passable}, {"has_video", l.has_video},
            {"passed", l.passed}, {"opened", l.opened}, {"watched", l.watched}});
    }
    out["days"] = nlohmann::json::array();
    for (std::size_t i = 0; i < found.days.size(); ++i) {
        nlohmann::json one;
        one["day"] = format_iso_date(days[i], in_utc);
        one["grants"] = found.days[i];
        out["days"].push_back(std::move(one));
    }
    co_return http::response::json(200, out);
}

async::task<http::response> segment_students_route(gateway& g, api_call& c)
{
    const auto course_id = path_id(c.request, "course_id");
    query_reader query(c.request);
    const auto which = parse_segment(query.text("show").value_or("enrolled"));
    std::vector<std::int64_t> lessons;
    if (which == student_segment::passed)
        lessons.push_back(query.required_id("lesson"));
    const auto after = query.id("cursor"); // the last Stepik id
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    auto body = [&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        return list_segment_students(tx, course_id, which, lessons, after, limit + 1);
    };
    const auto found = co_await g.db.snapshot(body);
    const std::string table = which == student_segment::passed ? "passed" : "students";
    co_await audit_csv_export(g, c.by, course_id, table);
    co_return http::response::json(
        200, list_response("students", found, limit, &segment_student::stepik_user_id));
}

} // namespace coursegate::web_gateway
