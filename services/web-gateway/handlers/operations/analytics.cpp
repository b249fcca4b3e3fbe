#include "handlers/operations/analytics.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/drop_off_chart.hpp"
#include "handlers/operations/unlock_latency.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/analytics.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/audience.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/export_permission.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/report_period.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view analytics_path = "/admin/analytics";
constexpr int analytics_rows_per_page = 100;
constexpr int analytics_rows_per_chunk = 1000; // of a CSV export

async::task<void> audit_csv_export(
    gateway& app, const actor& by, std::int64_t course_id, const std::string& table)
{
    co_await app.db.transact([&](db::transaction& tx) {
        audit_download(tx, by, "course.download", "course/" + std::to_string(course_id), {{"table", table}});
    });
}

struct analytics_builder : page_translator
{
    using page_translator::page_translator;

    std::string format_time_or_empty(const std::optional<base::time_point>& time) const
    {
        return time ? page_translator::format_time(*time) : std::string();
    }

    nlohmann::json page_json(const course& course, const course_stats& stats) const
    {
        const auto id = std::to_string(course.id);
        nlohmann::json out;
        out["course_id"] = course.id;
        out["course_title"] = course.name();
        out["student_count"] = number(stats.students);
        out["enrolled"] = number(stats.enrolled);
        out["active"] = number(stats.active);
        out["lessons"] = nlohmann::json::array();
        int untouched = 0;
        for (const auto& l : stats.lessons)
            if (l.passed + l.opened + l.watched > 0)
                out["lessons"].push_back(lesson_json(id, l));
            else
                ++untouched;
        if (untouched > 0)
            out["untouched"] = plural(msg("{n} more lesson that no one has reached yet"),
                msg("{n} more lessons that no one has reached yet"), untouched);
        out["no_lessons"] = stats.lessons.empty();
        out["any_lessons"] = !out["lessons"].empty();
        add_video_stats(out, stats);
        return out;
    }

    // null: nothing was unlocked in either period.
    nlohmann::json unlocks_chart_json(std::int64_t course_id, const site::report_period& period,
        const std::vector<int>& unlocks, const std::vector<int>& previous) const
    {
        if (std::ranges::max(unlocks) == 0 && std::ranges::max(previous) == 0)
            return nullptr;
        auto chart = site::period_chart(
            *this, period, "unlocks", text(msg("Videos unlocked")), site::count_scale(*this));
        if (std::ssize(unlocks) == period.days) // the list has no filter by hour or week
            for (std::size_t i = 0; i < unlocks.size(); ++i)
                chart.points[i].path = "/admin/grants?course=" + std::to_string(course_id) +
                                       "&day=" + format_iso_date(period.bounds[i], page_reader);
        chart.series = {{text(msg("This period")), site::chart_style::bars, {unlocks.begin(), unlocks.end()}},
            {text(msg("Previous period")), site::chart_style::comparison,
                {previous.begin(), previous.end()}}};
        return site::chart_json(chart);
    }

    std::string unwatched_text(const lesson_stats& stats) const
    {
        return plural(
            msg("unlocked for {n} person, no views"), msg("unlocked for {n} people, no views"), stats.opened);
    }

private:
    static constexpr int max_titles_listed = 3;

    nlohmann::json lesson_json(const std::string& course, const lesson_stats& stats) const
    {
        nlohmann::json out;
        out["lesson_id"] = stats.lesson_id;
        out["lesson_title"] = stats.name();
        out["module_title"] = stats.module_title;
        out["passable"] = stats.passable;
        out["passed"] = number(stats.passed);
        out["opened"] = number(stats.opened);
        out["watched"] = number(stats.watched);
        out["finished"] = number(stats.finished);
        out["has_video"] = stats.has_video;
        out["is_unwatched"] = stats.is_unwatched();
        out["unwatched_text"] = stats.is_unwatched() ? unwatched_text(stats) : std::string();
        out["passed_path"] = std::string(analytics_path) + "/students?course=" + course +
                             "&show=passed&lesson=" + std::to_string(stats.lesson_id);
        out["opened_path"] = "/admin/grants?course=" + course + "&lesson=" + std::to_string(stats.lesson_id) +
                             "&state=confirmed";
        return out;
    }

    // The funnel of all lessons together: videos unlocked, started, and watched to the end.
    void add_video_stats(nlohmann::json& out, const course_stats& stats) const
    {
        int watched_count = 0;
        int finished = 0;
        std::string unwatched;
        int unwatched_lessons = 0;
        for (const auto& lesson : stats.lessons) {
            watched_count += lesson.watched;
            finished += lesson.finished;
            if (lesson.is_unwatched() && ++unwatched_lessons <= max_titles_listed)
                unwatched += (unwatched.empty() ? "" : ", ") + lesson.name();
        }
        const auto unlocked = stats.opened();
        if (unlocked == 0)
            return;
        auto& videos = out["videos"];
        // Access can be revoked after watching, and such a video was unlocked, too.
        const auto started = std::max(watched_count, finished);
        videos["chart"] = site::funnel_json(*this,
            {text(msg("Video engagement")),
                {{text(msg("Videos unlocked")), std::max(unlocked, started)},
                    {text(msg("Video starts")), started}, {text(msg("Watched to the end")), finished}}});
        if (unwatched_lessons > max_titles_listed)
            unwatched +=
                " " + text(msg("and {n} more"), {{"n", number(unwatched_lessons - max_titles_listed)}});
        videos["unwatched"] = unwatched;
    }
};

struct analytics_view
{
    std::vector<course> courses; // those that the reader sees
    std::optional<web_gateway::course> chosen{};
    course_stats stats;
    std::vector<last_passed> furthest;
    std::vector<int> unlocks, previous_unlocks;
    std::vector<latency_percentiles> latency, previous_latency;
};

analytics_view load_analytics_view(db::transaction& tx, const staff_rights& rights,
    const std::optional<std::int64_t>& course_id, const site::report_period& period)
{
    analytics_view out;
    out.courses = list_visible_courses(tx, rights);
    if (course_id)
        out.chosen = require_course(tx, *course_id, "course");
    else if (!out.courses.empty())
        out.chosen = out.courses.front();
    if (!out.chosen)
        return out;
    const auto id = out.chosen->id;
    out.stats = load_course_stats(tx, id);
    out.furthest = count_by_furthest_lesson(tx, id, period.previous_bounds.front(), period.bounds.front());
    out.unlocks = count_unlocks(tx, id, period.bounds);
    out.previous_unlocks = count_unlocks(tx, id, period.previous_bounds);
    if (!rights.sees_all) // percentiles are for those who run the site
        return out;
    const live_filter of_course{.course_id = id};
    out.latency = load_unlock_latency(tx, of_course, period.bounds);
    out.previous_latency = load_unlock_latency(tx, of_course, period.previous_bounds);
    return out;
}

struct segment_params
{
    std::int64_t course_id = 0;
    student_segment segment = student_segment::enrolled;
    std::string show;
    std::optional<std::int64_t> lesson_id{};
    std::optional<std::int64_t> after{};
};

segment_params parse_segment_params(const http::request& request, const visitor& viewer)
{
    query_reader query(request);
    segment_params out;
    out.course_id = query.required_id("course");
    out.show = query.required_text("show");
    out.segment = site::validate_choice<student_segment>(out.show, "show");
    if (out.segment == student_segment::passed)
        out.lesson_id = query.required_id("lesson");
    out.after = query.id("after");
    query.reject_unread_fields();
    require_can_view(viewer, out.course_id);
    return out;
}

std::string segment_query_string(const segment_params& params)
{
    auto out = "?course=" + std::to_string(params.course_id) + "&show=" + params.show;
    if (params.lesson_id)
        out += "&lesson=" + std::to_string(*params.lesson_id);
    return out;
}

std::string segment_heading(
    const analytics_builder& builder, const segment_params& params, const std::vector<lesson>& lessons)
{
    if (params.segment == student_segment::enrolled)
        return builder.text(msg("Enrolled"));
    if (params.segment == student_segment::active)
        return builder.text(msg("Active in the last 7 days"));
    const auto found = std::ranges::find(lessons, *params.lesson_id, &lesson::id);
    return builder.text(msg("Passed “{lesson}”"),
        {{"lesson", found == lessons.end() ? std::to_string(*params.lesson_id) : found->name()}});
}

// The audience term that selects the segment's students who have an account. Empty if there is no such term.
std::string segment_audience(const segment_params& params)
{
    if (params.segment == student_segment::passed)
        return "passed:" + std::to_string(params.lesson_id.value());
    return params.segment == student_segment::enrolled ? "enrolled"
           : params.segment == student_segment::active ? "active"
                                                       : "";
}

std::string format_optional_time(const std::optional<base::time_point>& time, const reader& viewer)
{
    return time ? format_date_time(*time, viewer) : std::string();
}

} // namespace

async::task<http::response> analytics_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto course_id = query.id("course");
    const auto days = site::read_period_days(query);
    query.reject_unread_fields();
    if (course_id)
        require_can_view(viewer, *course_id);
    const analytics_builder builder(app.pages, viewer);
    const site::report_period period(days, builder.now(), builder.page_reader);
    const auto rights = rights_of(viewer);
    const auto found = co_await app.db.snapshot(
        [&](db::transaction& tx) { return load_analytics_view(tx, rights, course_id, period); });
    auto data = nlohmann::json::object();
    if (found.chosen) {
        const auto id = found.chosen->id;
        data = builder.page_json(*found.chosen, found.stats);
        data["periods"] = site::period_options_json(
            builder, days, std::string(analytics_path) + "?course=" + std::to_string(id));
        data["drop_off"] = drop_off_json(builder, id, found.stats.lessons, found.furthest);
        if (rights.sees_all)
            data["latency"] =
                unlock_latency_json(app.pages, builder, period, found.latency, found.previous_latency);
        data["unlocks"] = builder.unlocks_chart_json(id, period, found.unlocks, found.previous_unlocks);
        data["may_message"] = rights.can_edit(id);
    }
    data["chosen_course"] = found.chosen.has_value();
    data["days"] = days;
    data["courses"] =
        course_filter_options(found.courses, found.chosen ? std::optional(found.chosen->id) : std::nullopt);
    data["has_several_courses"] = found.courses.size() > 1;
    co_return render_admin_page(app, viewer, analytics_path, "analytics", std::move(data));
}

async::task<http::response> analytics_csv(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto course_id = query.required_id("course");
    const auto table = site::validate_one_of(query.required_text("table"), "table", {"lessons", "days"});
    const auto day_count = site::read_period_days(query);
    query.reject_unread_fields();
    require_can_view(viewer, course_id);
    const analytics_builder builder(app.pages, viewer);
    const auto days = recent_day_starts(base::now(), day_count, builder.page_reader);
    course_stats stats;
    std::vector<int> unlocks;
    co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, course_id, "course");
        if (table == "days")
            unlocks = count_unlocks(tx, course_id, days);
        else
            stats = load_course_stats(tx, course_id);
    });
    const csv_writer csv(builder.page_reader.language);
    std::string out;
    if (table == "days") {
        out += csv.format_row({builder.text(msg("Day")), builder.text(msg("Access grants"))});
        for (std::size_t i = 0; i < unlocks.size(); ++i)
            out +=
                csv.format_row({format_iso_date(days[i], builder.page_reader), std::to_string(unlocks[i])});
    }
    else {
        out += csv.format_row({builder.text(msg("Module")), builder.text(msg("Lesson")),
            builder.text(msg("Passed")), builder.text(msg("Have video access")), builder.text(msg("Watched")),
            builder.text(msg("Notes"))});
        for (const auto& lesson : stats.lessons)
            out += csv.format_row({lesson.module_title, lesson.name(),
                lesson.passable ? std::to_string(lesson.passed) : "", std::to_string(lesson.opened),
                std::to_string(lesson.watched), lesson.is_unwatched() ? builder.unwatched_text(lesson) : ""});
    }
    const auto by = viewer.as_actor(request);
    co_await audit_csv_export(app, by, course_id, table);
    co_return csv_response("course-" + std::to_string(course_id) + "-" + table + ".csv", std::move(out));
}

async::task<http::response> segment_students_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto params = parse_segment_params(request, viewer);
    const analytics_builder builder(app.pages, viewer);
    std::vector<lesson> lessons;
    course course;
    nlohmann::json actions;
    auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        if (const auto terms = segment_audience(params); !terms.empty())
            actions = site::audience_actions(tx, viewer, terms, params.course_id);
        course = require_course(tx, params.course_id, "course");
        lessons = load_course_lessons(tx, params.course_id);
        return list_segment_students(tx, params.course_id, params.segment, params.lesson_id, params.after,
            analytics_rows_per_page + 1);
    });
    const bool has_more = drop_extra_row(found, analytics_rows_per_page);
    nlohmann::json data;
    data["heading"] = segment_heading(builder, params, lessons);
    data["course_id"] = params.course_id;
    data["course_title"] = course.name();
    if (rights_of(viewer, right::exports).can_view(params.course_id))
        data["csv"] = std::string(analytics_path) + "/students/csv" + segment_query_string(params);
    if (!actions.is_null())
        actions["can_download"] = false; // the page's own file has the people without an account, too
    data["audience_actions"] = actions;
    data["of_lesson"] = params.segment == student_segment::passed;
    data["rows"] = nlohmann::json::array();
    for (const auto& student : found) {
        data["rows"].push_back({{"stepik_user_id", student.stepik_user_id},
            {"user_id", student.user_id ? base::to_string(*student.user_id) : std::string()},
            {"student", name_or_email(student.name, student.email)},
            {"email", student.name.empty() ? std::string() : display_email(student.email)},
            {"joined", builder.format_time_or_empty(student.date_joined)},
            {"viewed", builder.format_time_or_empty(student.last_viewed)},
            {"passed", builder.format_time_or_empty(student.latest_passed_at)},
            {"of_lesson", params.segment == student_segment::passed}});
    }
    data["none"] = found.empty();
    if (has_more)
        data["next_page_path"] = std::string(analytics_path) + "/students" + segment_query_string(params) +
                                 "&after=" + std::to_string(found.back().stepik_user_id);
    co_return render_admin_page(app, viewer, analytics_path, "analytics_students", std::move(data));
}

async::task<http::response> segment_students_csv(gateway& app, http::request& request, const visitor& viewer)
{
    const auto params = parse_segment_params(request, viewer);
    site::require_can_export(viewer, right::students, {params.course_id});
    const analytics_builder builder(app.pages, viewer);
    const bool of_lesson = params.segment == student_segment::passed;
    const csv_writer csv(builder.page_reader.language);
    std::vector<std::string> head{builder.text(msg("Stepik ID")), builder.text(msg("Email")),
        builder.text(msg("Name")), builder.text(msg("Joined")), builder.text(msg("Last seen on Stepik"))};
    if (of_lesson)
        head.push_back(builder.text(msg("Date passed (at the latest)")));

    auto cursor = std::make_shared<segment_params>(params);
    auto next_chunk = [&app, cursor, csv, of_lesson,
                          page_reader = builder.page_reader]() -> async::task<csv_chunk> {
        const auto rows = co_await app.db.transact([&](db::transaction& tx) {
            return list_segment_students(tx, cursor->course_id, cursor->segment, cursor->lesson_id,
                cursor->after, analytics_rows_per_chunk);
        });
        csv_chunk out;
        for (const auto& student : rows) {
            std::vector<std::string> cells{std::to_string(student.stepik_user_id),
                display_email(student.email), student.name,
                format_optional_time(student.date_joined, page_reader),
                format_optional_time(student.last_viewed, page_reader)};
            if (of_lesson)
                cells.push_back(format_optional_time(student.latest_passed_at, page_reader));
            out.rows += csv.format_row(cells);
        }
        out.is_last = rows.size() < static_cast<std::size_t>(analytics_rows_per_chunk);
        if (!rows.empty())
            cursor->after = rows.back().stepik_user_id;
        co_return out;
    };
    const auto by = viewer.as_actor(request);
    co_await audit_csv_export(app, by, params.course_id, params.show);
    co_return csv_stream("course-" + std::to_string(params.course_id) + "-" + params.show + ".csv",
        csv.format_row(head), next_chunk);
}

async::task<http::response> analytics_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader query(call.request);
    query.reject_unread_fields();
    const reader in_utc;
    const auto days = recent_day_starts(base::now(), site::default_period_days, in_utc);
    std::vector<int> unlocks;
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        unlocks = count_unlocks(tx, course_id, days);
        return load_course_stats(tx, course_id);
    });
    nlohmann::json out;
    out["course_id"] = course_id;
    out["students"] = found.students;
    out["enrolled"] = found.enrolled;
    out["active"] = found.active;
    out["lessons"] = nlohmann::json::array();
    for (const auto& lesson : found.lessons) {
        out["lessons"].push_back(
            {{"lesson_id", lesson.lesson_id}, {"title", lesson.title}, {"module_title", lesson.module_title},
                {"passable", lesson.passable}, {"has_video", lesson.has_video}, {"passed", lesson.passed},
                {"opened", lesson.opened}, {"watched", lesson.watched}});
    }
    out["days"] = nlohmann::json::array();
    for (std::size_t i = 0; i < unlocks.size(); ++i) {
        nlohmann::json item;
        item["day"] = format_iso_date(days[i], in_utc);
        item["grants"] = unlocks[i];
        out["days"].push_back(std::move(item));
    }
    co_return http::response::json(200, out);
}

async::task<http::response> segment_students_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader query(call.request);
    const auto segment =
        site::validate_choice<student_segment>(query.text("show").value_or("enrolled"), "show");
    const auto lesson_id =
        segment == student_segment::passed ? std::optional(query.required_id("lesson")) : std::nullopt;
    const auto after = query.id("cursor"); // the last Stepik id
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, course_id, "course_id");
        return list_segment_students(tx, course_id, segment, lesson_id, after, limit + 1);
    });
    const std::string table = segment == student_segment::passed ? "passed" : "students";
    co_await audit_csv_export(app, call.by, course_id, table);
    co_return http::response::json(
        200, list_response("students", found, limit, &segment_student::stepik_user_id));
}

} // namespace coursegate::web_gateway
