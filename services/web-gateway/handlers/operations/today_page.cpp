#include "handlers/operations/today_page.hpp"

#include "domain/user.hpp"
#include "handlers/catalog/setup_checklist.hpp"
#include "handlers/event_log/feed_stream.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/today_agenda.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/event_log/feed.hpp"
#include "storage/operations/daily_activity.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/faults/readiness.hpp"
#include "coursegate/http/sse.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/report_period.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr int days_shown = 30;
constexpr int passes_shown = 8;
// A pass this recent is highlighted.
constexpr std::chrono::seconds highlight_period{8};

struct today_view
{
    std::vector<course> courses; // those that the reader sees
    std::map<std::int64_t, course_health> sync_health;
    web_gateway::agenda agenda;
    std::vector<latest_pass> passes;
    std::vector<setup_checklist> steps;
    std::vector<faults::course_readiness> readiness;
};

today_view load_today_view(db::transaction& tx, const visitor& who, const page_translator& tr,
    const std::vector<base::time_point>& days)
{
    today_view out;
    out.courses = list_visible_courses(tx, rights_of(who, right::member));
    out.sync_health = health_of_courses(tx);
    out.agenda = read_agenda(tx, who, tr, days);
    out.passes = latest_passes(tx, out.agenda.courses, passes_shown);
    std::vector<std::int64_t> courses;
    for (const auto& c : out.courses)
        courses.push_back(c.id);
    out.steps = load_setup_checklists(tx, courses, who.user_id);
    out.readiness = faults::load_readiness(tx, courses);
    return out;
}

std::string_view video_state_label(const std::string& state)
{
    if (state == "confirmed")
        return say("video unlocked");
    if (state == "failed")
        return say("video failed to unlock");
    return state == "pending" || state == "requested" ? say("unlocking video") : std::string_view();
}

// Splits the sentence around the name that it links.
nlohmann::json linked_line_json(const agenda_line& line)
{
    auto out = agenda_line_json(line);
    const auto& [name, path] = line.contact;
    if (const auto at = line.sentence.find(name); !name.empty() && at != std::string::npos)
        out.update({{"sentence", line.sentence.substr(0, at)}, {"contact_name", name}, {"contact_path", path},
            {"after_name", line.sentence.substr(at + name.size())}});
    return out;
}

nlohmann::json recent_passes_json(const page_translator& tr, const today_view& m)
{
    auto out = nlohmann::json::array();
    for (const auto& p : m.passes) {
        nlohmann::json one;
        one["event_id"] = base::to_string(p.event_id);
        one["student"] =
            p.user_id ? name_or_email(p.name, p.email)
                      : tr.text(say("Stepik student {id}"), {{"id", std::to_string(p.stepik_user_id)}});
        one["path"] = p.user_id ? student_page_path(*p.user_id)
                                : "https://stepik.org/users/" + std::to_string(p.stepik_user_id);
        one["lesson"] = p.lessons == 1 ? p.lesson_title
                                       : tr.plural(say("{n} lesson, most recent: {lesson}"),
                                             say("{n} lessons, most recent: {lesson}"), p.lessons,
                                             {{"lesson", p.lesson_title}});
        one["when"] = tr.time_ago(p.at);
        one["when_exactly"] = base::to_iso8601(p.at);
        one["is_fresh"] = tr.now() - p.at < highlight_period;
        one["look"] = p.video == "confirmed" ? "open" : p.video == "failed" ? "failed" : "moving";
        if (const auto word = video_state_label(p.video); !word.empty())
            one["video"] = tr.text(word);
        out.push_back(std::move(one));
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
        tr, period, "passes", tr.text(say("Lessons passed in the last 30 days")), site::count_scale(tr));
    chart.series = {
        {tr.text(say("Lessons passed")), site::chart_style::bars, {passes.begin(), passes.end()}}};
    return site::chart_json(chart);
}

// Sends only that something has changed: the page then fetches its content again, with all the checks of a
// page. The stream ends if the reader signs out.
class refresh_formatter final : public feed_formatter
{
public:
    refresh_formatter(gateway& g, std::string token_hash) : g_(g), token_hash_(std::move(token_hash)) {}

    async::task<std::optional<std::string>> format_events(const std::vector<item_with_cursor>&) override
    {
        auto body = [&](db::transaction& tx) { return find_session(tx, token_hash_).has_value(); };
        const bool is_there = co_await g_.db.transact(body);
        if (!is_there)
            co_return std::nullopt;
        http::sse_event e;
        e.event = "moved";
        e.data = "1";
        co_return http::format_sse(e);
    }

private:
    gateway& g_;
    std::string token_hash_;
};

} // namespace

async::task<http::response> today_page(gateway& g, http::request& request, const visitor& who)
{
    query_reader(request).reject_unread_fields();
    const page_translator tr(g.pages, who);
    const site::report_period period(days_shown, tr.now(), tr.seen_by);
    auto body = [&](db::transaction& tx) { return load_today_view(tx, who, tr, period.bounds); };
    const auto m = co_await g.db.snapshot(body);

    nlohmann::json data;
    data["headline"] = m.courses.empty() ? tr.text(say("Connect a course")) : m.agenda.headline;
    const auto may = rights_of(who, right::owner);
    auto waiting = may.own; // an author's that are not connected yet
    for (const auto& c : m.courses)
        waiting.erase(c.id);
    data["waiting"] = nlohmann::json::array();
    for (const auto id : waiting)
        data["waiting"].push_back({{"course_id", id}});
    for (const auto& course : m.readiness)
        data["readiness"].push_back(
            {{"course_title", course.course_title}, {"sentence", translate(tr, course.sentences())}});
    data["runs"] = !m.courses.empty();
    data["starts"] = m.courses.empty() && waiting.empty();
    for (const auto& s : m.steps) {
        const auto c = std::find_if(
            m.courses.begin(), m.courses.end(), [&](const course& one) { return one.id == s.course_id; });
        const auto reading = m.sync_health.find(s.course_id);
        if (!may.can_edit(s.course_id))
            continue;
        data["first_steps"] = setup_checklist_json(
            tr, g, *c, s, reading == m.sync_health.end() ? std::nullopt : std::optional(reading->second));
        if (!data["first_steps"].is_null()) {
            data["first_steps"]["is_named"] = true;
            break; // show one course's checklist at a time
        }
    }
    for (const auto& line : m.agenda.lines)
        data[line.is_news ? "news" : "needs"].push_back(linked_line_json(line));
    data["has_news"] = data.contains("news");
    data["nothing_needed"] = !data.contains("needs");
    data["sees_students"] = !m.agenda.courses.empty();
    data["passes"] = recent_passes_json(tr, m);
    data["no_passes"] = m.passes.empty();
    data["chart"] = daily_passes_chart_json(tr, m.agenda.today.passes, period);
    co_return render_admin_page(g, who, "/admin", "today", std::move(data));
}

async::task<http::response> staff_updates_stream(gateway& g, http::request& request, const visitor& who)
{
    constexpr std::int64_t oldest = 1000;                   // seconds; a page polls more often anyway
    constexpr std::chrono::milliseconds batch_window{3000}; // the first event is sent at once
    query_reader query(request);
    const std::chrono::seconds age{std::min(query.id("age").value_or(1), oldest)};
    query.reject_unread_fields();
    feed_filter filter;
    filter.visible_courses = rights_of(who).viewable_courses();
    auto body = [&](db::transaction& tx) { return feed_cursor_since(tx, base::now() - age); };
    const auto from = co_await g.db.transact(body);

    auto out = sse_response();
    out.stream = [&g, filter, from, batch_window,
                     token_hash = base::sha256(session_token_of(request).value_or("")),
                     log = request.log](http::stream_writer& to) -> async::task<void> {
        refresh_formatter formatter(g, token_hash);
        co_await follow_feed(g, to, filter, from, formatter, batch_window, log);
    };
    co_return out;
}

} // namespace coursegate::web_gateway
