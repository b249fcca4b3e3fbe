#include "handlers/operations/today_page.hpp"

#include "domain/initials.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/setup_checklist.hpp"
#include "handlers/event_log/feed_stream.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/today_agenda.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/event_log/feed.hpp"
#include "storage/operations/daily_activity.hpp"
#include "storage/operations/live_grants.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/faults/readiness.hpp"
#include "coursegate/http/sse.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/report_period.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

namespace coursegate::web_gateway {
namespace {

constexpr int days_shown = 30;
constexpr int unlocks_shown = 8;
constexpr std::int64_t max_unlocks_measured = 4000; // few, because the page refreshes itself
// An unlock this recent is highlighted.
constexpr std::chrono::seconds highlight_period{8};
// This line of the agenda is a key figure on the page.
constexpr std::string_view revenue_line_kind = "sales";

struct today_view
{
    std::vector<course> courses; // those that the reader sees
    std::map<std::int64_t, course_health> sync_health;
    std::vector<setup_checklist> steps;
    std::vector<faults::course_readiness> readiness;
    web_gateway::agenda agenda;
    // The rest covers only the courses whose students the reader sees.
    enrollment_count enrolled;
    std::vector<latency_percentiles> latency;
    std::vector<recent_unlock> unlocks;
    site::contact_links contacts;
};

today_view load_today_view(db::transaction& tx, const visitor& viewer, const page_translator& tr,
    const std::vector<base::time_point>& days)
{
    today_view out;
    out.courses = list_visible_courses(tx, rights_of(viewer, right::member));
    std::vector<std::int64_t> courses;
    for (const auto& c : out.courses)
        courses.push_back(c.id);
    out.steps = load_setup_checklists(tx, courses, viewer.user_id);
    if (!out.steps.empty())
        out.sync_health = health_of_courses(tx);
    out.readiness = faults::load_readiness(tx, courses);
    out.agenda = read_agenda(tx, viewer, tr, out.courses, days);
    out.enrolled = count_enrolled(tx, out.agenda.courses);
    out.latency =
        load_unlock_latency(tx, {out.agenda.courses}, {days.end() - 2, days.end()}, max_unlocks_measured);
    out.unlocks = list_recent_unlocks(tx, out.agenda.courses, unlocks_shown);
    out.contacts = {tx, viewer, out.unlocks, &recent_unlock::user_id};
    return out;
}

nlohmann::json readiness_json(const page_translator& tr, const std::vector<faults::course_readiness>& courses)
{
    std::int64_t earned = 0, ready = 0;
    for (const auto& course : courses) {
        earned += course.earned;
        ready += course.ready;
    }
    return {{"ready", tr.number(ready)}, {"total", tr.number(earned)}, {"value", ready}, {"max", earned},
        {"has_earned", earned > 0}, {"shortfall", ready < earned ? tr.number(earned - ready) : ""},
        {"is_checked", std::ranges::all_of(courses, &faults::course_readiness::is_ready)}};
}

nlohmann::json activity_json(const pages& renderer, const page_translator& tr, const today_view& view)
{
    const auto& today = view.agenda.today;
    // Stepik may report a pass before the visit.
    nlohmann::json out{{"active", tr.number(std::max(today.studied, today.passed))},
        {"enrolled", (view.enrolled.is_exact ? "" : "≈") + tr.number(view.enrolled.people)},
        {"passed", tr.number(today.passes.back())}, {"yesterday", tr.number(today.passes.at(days_shown - 2))},
        {"in_month", tr.number(std::reduce(today.passes.begin(), today.passes.end()))}};
    if (!view.latency.empty()) {
        const auto text =
            format_duration(std::chrono::milliseconds(std::llround(view.latency.front().p50 * 1000)),
                renderer, tr.page_reader);
        const auto unit = text.find_last_of("0123456789") + 1;
        out["median"] = {{"number", text.substr(0, unit)}, {"unit", text.substr(unit)},
            {"is_sample", view.latency.front().is_sample}};
    }
    return out;
}

// null: no module sells. A team member's zero could hide sales of other courses, so only owners see a zero.
nlohmann::json revenue_figure_json(
    const page_translator& tr, const visitor& viewer, const std::vector<agenda_line>& lines)
{
    if (const auto sales = std::ranges::find(lines, revenue_line_kind, &agenda_line::kind);
        sales != lines.end())
        return {{"total", sales->total}, {"path", sales->actions.front().page},
            {"orders", tr.plural(msg("{n} order today"), msg("{n} orders today"), sales->count)}};
    const bool sells = std::ranges::any_of(slices::enabled_slices(), [](const slices::slice& slice) {
        return std::ranges::count(slice.today_lines, revenue_line_kind, &slices::today_line::kind) > 0;
    });
    if (!sells || !rights_of(viewer, right::owner).can_edit_any())
        return nullptr;
    return {{"total", "0"}, {"path", ""}};
}

constexpr std::pair<std::string_view, std::string_view> icons_by_kind[] = {{"problem", "warning"},
    {"questions", "chat"}, {"away", "people"}, {"former", "people"}, {"no_account", "people"},
    {"team_applicants", "people"}};

std::string_view icon_of(const agenda_line& line)
{
    if (line.is_news)
        return "check";
    for (const auto& [kind, icon] : icons_by_kind)
        if (kind == line.kind)
            return icon;
    return line.kind.starts_with("stuck") ? "people" : "clock";
}

// Splits the sentence around the name that it links.
nlohmann::json linked_line_json(const agenda_line& line)
{
    auto out = agenda_line_json(line);
    out["icon"] = icon_of(line);
    out["actions"][0]["is_first"] = true;
    const auto& [name, path] = line.contact;
    if (const auto position = line.sentence.find(name); !name.empty() && position != std::string::npos)
        out.update({{"sentence", line.sentence.substr(0, position)}, {"contact_name", name},
            {"contact_path", path}, {"after_name", line.sentence.substr(position + name.size())}});
    return out;
}

// Critical problems are alerts above the cards. Warnings come first in the card "Needs attention".
void add_agenda(nlohmann::json& data, const std::vector<agenda_line>& lines)
{
    std::vector<site::alert> critical, warnings;
    for (const auto& line : lines) {
        if (line.alert)
            (line.alert->is_critical ? critical : warnings).push_back(*line.alert);
        else if (line.kind != revenue_line_kind)
            data[line.is_news ? "news" : "needs"].push_back(linked_line_json(line));
    }
    data["has_news"] = data.contains("news");
    data["has_alerts"] = !critical.empty();
    data["nothing_needed"] = !data.contains("needs") && warnings.empty();
    data["alerts"] = site::alerts_json(std::move(critical));
    data["warnings"] = site::alerts_json(std::move(warnings));
}

nlohmann::json recent_unlocks_json(const page_translator& tr, const today_view& view)
{
    auto out = nlohmann::json::array();
    for (const auto& unlock : view.unlocks) {
        const auto path = view.contacts.path(unlock.user_id);
        const auto name = name_or_email(view.contacts.name(unlock.user_id), unlock.email);
        out.push_back({{"grant_id", base::to_string(unlock.grant_id)}, {"student", name},
            {"initials", initials_of(name)}, {"path", path}, {"lesson", unlock.lesson_title},
            {"when", tr.time_ago(unlock.at)}, {"when_exactly", base::to_iso8601(unlock.at)},
            {"is_fresh", tr.now() - unlock.at < highlight_period},
            {"is_unlocked", unlock.state == grant_state::confirmed},
            {"has_failed", unlock.state == grant_state::failed}});
    }
    return out;
}

// null: nobody has passed a lesson. The event log keeps 30 days, so there is no previous period.
nlohmann::json daily_passes_chart_json(
    const page_translator& tr, const std::vector<int>& passes, const site::report_period& period)
{
    if (std::ranges::max(passes) == 0)
        return nullptr;
    auto chart = site::period_chart(
        tr, period, "passes", tr.text(msg("Lessons passed per day")), site::count_scale(tr));
    chart.series = {
        {tr.text(msg("Lessons passed")), site::chart_style::bars, {passes.begin(), passes.end()}}};
    chart.points.back().label = tr.text(msg("Today"));
    chart.highlights_last = true;
    return site::chart_json(chart);
}

// Sends only that something has changed: the page then fetches its content again, with all the checks of a
// page. The stream ends if the reader signs out.
class refresh_formatter final : public feed_formatter
{
public:
    refresh_formatter(gateway& app, std::string token_hash) : app_(app), token_hash_(std::move(token_hash)) {}

    async::task<std::optional<std::string>> format_events(const std::vector<item_with_cursor>&) override
    {
        const bool is_session_valid = co_await app_.db.transact(
            [&](db::transaction& tx) { return find_session(tx, token_hash_).has_value(); });
        if (!is_session_valid)
            co_return std::nullopt;
        http::sse_event event;
        event.event = "changed";
        event.data = "1";
        co_return http::format_sse(event);
    }

private:
    gateway& app_;
    std::string token_hash_;
};

} // namespace

async::task<http::response> today_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader(request).reject_unread_fields();
    const page_translator tr(app.pages, viewer);
    const site::report_period period(days_shown, tr.now(), tr.page_reader);
    const auto view = co_await app.db.snapshot(
        [&](db::transaction& tx) { return load_today_view(tx, viewer, tr, period.bounds); });

    nlohmann::json data;
    data["date"] = tr.format_day(tr.now());
    const auto rights = rights_of(viewer, right::owner);
    auto waiting = rights.own_courses; // an author's that are not connected yet
    for (const auto& c : view.courses)
        waiting.erase(c.id);
    data["waiting"] = nlohmann::json::array();
    for (const auto id : waiting)
        data["waiting"].push_back({{"course_id", id}});
    data["readiness"] = readiness_json(tr, view.readiness);
    data["has_courses"] = !view.courses.empty();
    data["has_no_course_yet"] = view.courses.empty() && waiting.empty();
    for (const auto& step : view.steps) {
        const auto step_course = std::find_if(view.courses.begin(), view.courses.end(),
            [&](const course& candidate) { return candidate.id == step.course_id; });
        const auto course_sync = view.sync_health.find(step.course_id);
        if (!rights.can_edit(step.course_id))
            continue;
        data["first_steps"] = setup_checklist_json(tr, app, *step_course, step,
            course_sync == view.sync_health.end() ? std::nullopt : std::optional(course_sync->second));
        if (!data["first_steps"].is_null()) {
            data["first_steps"]["is_named"] = true;
            // Once videos unlock, the figures matter more than the remaining steps.
            data["first_steps"]["is_on_top"] =
                view.unlocks.empty() || data["first_steps"]["has_critical_step"] == true;
            break; // show one course's checklist at a time
        }
    }
    data["revenue"] = revenue_figure_json(tr, viewer, view.agenda.lines);
    add_agenda(data, view.agenda.lines);
    if (!view.agenda.courses.empty())
        data["activity"] = activity_json(app.pages, tr, view);
    data["unlocks"] = recent_unlocks_json(tr, view);
    data["chart"] = daily_passes_chart_json(tr, view.agenda.today.passes, period);
    co_return render_admin_page(app, viewer, "/admin", "today", std::move(data));
}

async::task<http::response> staff_updates_stream(gateway& app, http::request& request, const visitor& viewer)
{
    constexpr std::int64_t max_page_age_seconds = 1000;     // seconds; a page polls more often anyway
    constexpr std::chrono::milliseconds batch_window{3000}; // the first event is sent at once
    query_reader query(request);
    const std::chrono::seconds age{std::min(query.id("age").value_or(1), max_page_age_seconds)};
    query.reject_unread_fields();
    feed_filter filter;
    filter.visible_courses = rights_of(viewer).viewable_courses();
    const auto from = co_await app.db.transact(
        [&](db::transaction& tx) { return feed_cursor_since(tx, base::now() - age); });

    auto out = sse_response();
    out.stream = [&app, filter, from, batch_window,
                     token_hash = base::sha256(session_token_of(request).value_or("")),
                     log = request.log](http::stream_writer& output) -> async::task<void> {
        refresh_formatter formatter(app, token_hash);
        co_await follow_feed(app, output, filter, from, formatter, batch_window, log);
    };
    co_return out;
}

} // namespace coursegate::web_gateway
