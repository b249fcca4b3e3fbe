// A page holds the event log's cursor from the moment it was read, and its stream continues from there, so nothing is
// lost between the two. Events only say which grants to look at. Each row is read from the database and rendered by
// the page's template, with the reader's current permissions. So sending a row twice is harmless, and a broken stream
// resumes by Last-Event-ID.
#include "handlers/operations/live_grants.hpp"
#include "handlers/middleware/admin_menu.hpp"

#include "domain/errors.hpp"
#include "domain/initials.hpp"
#include "domain/user.hpp"
#include "handlers/event_log/feed_stream.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/operations/unlock_latency.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/event_log/feed.hpp"
#include "storage/operations/live_grants.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/rule_kind.hpp"
#include "coursegate/courses/staff_explanation.hpp"
#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/http/sse.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <set>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view grants_path = "/admin/grants";
constexpr int grants_per_page = 50;
// With this batching, 200 events a second cost seven database reads.
constexpr std::chrono::milliseconds batch_window{150};
// How often a stream sends today's access times.
constexpr std::chrono::seconds latency_update_interval{10};

struct labeled_value
{
    std::string_view name;
    std::string_view text;
};

struct badge
{
    std::string_view text;
    std::string_view style;
};

constexpr badge badge_of(grant_state state)
{
    switch (state) {
    case grant_state::pending:
        return {msg("pending"), "warning"};
    case grant_state::requested:
        return {msg("requested"), "warning"};
    case grant_state::confirmed:
        return {msg("unlocked"), "open"};
    case grant_state::failed:
        return {msg("failed"), "bad"};
    case grant_state::revoked:
        break;
    }
    return {msg("locked"), "locked"};
}

constexpr auto grant_state_labels = [] {
    std::array<labeled_value, base::enumerators<grant_state>.size()> labels;
    std::ranges::transform(base::enumerators<grant_state>, labels.begin(),
        [](const auto& known) { return labeled_value{known.name, badge_of(known.value).text}; });
    return labels;
}();

constexpr auto grant_cause_labels = std::to_array<labeled_value>({
    {"on_pass", msg("lesson passed")},
    {"always", msg("available to everyone")},
    {"on_enrollment", msg("enrolled")},
    {"with_previous", msg("with the previous lesson")},
    {"on_review", msg("sent for review")},
    {"after_days", msg("on a drip schedule")},
    {"manual", msg("manually")},
    {"entitled", msg("bought or given")},
    {"backfill", msg("for earlier progress")},
});
// Three causes are not access rules: on_review, entitled and backfill.
static_assert(grant_cause_labels.size() == courses::rule_kinds.size() + 3, "each access rule is a cause");
static_assert(
    grant_cause_labels.size() == base::enumerators<events::grant_cause>.size() - 1, "`unknown` has no label");

template <std::size_t N>
const labeled_value* find_label(const std::array<labeled_value, N>& labels, std::string_view name)
{
    const auto found =
        std::find_if(labels.begin(), labels.end(), [&](const labeled_value& w) { return w.name == name; });
    return found == labels.end() ? nullptr : &*found;
}

// What the reader asked to see.
struct grant_list_params
{
    live_filter filter;
    std::optional<std::string> day{};
    std::optional<base::uuid> before{};
    std::optional<std::string> from{}; // an event log cursor

    // The filter as parameters for a link's query string.
    std::string query_string() const
    {
        std::string out;
        const auto add = [&](std::string_view name, const std::optional<std::string>& value) {
            if (value)
                out += "&" + std::string(name) + "=" + base::percent_encode(*value);
        };
        const auto number = [&](std::string_view name, const std::optional<std::int64_t>& value) {
            if (value)
                out += "&" + std::string(name) + "=" + std::to_string(*value);
        };
        number("course", filter.course_id);
        number("lesson", filter.lesson_id);
        add("student", filter.student);
        if (filter.state)
            add("state", std::string(base::name_of(*filter.state)));
        if (filter.cause)
            add("cause", std::string(base::name_of(*filter.cause)));
        add("day", day);
        return out;
    }
};

grant_list_params parse_grant_list_params(const http::request& request, const visitor& viewer)
{
    query_reader query(request);
    grant_list_params out;
    out.filter.visible_courses = rights_of(viewer).viewable_courses();
    out.filter.course_id = query.id("course");
    out.filter.lesson_id = query.id("lesson");
    out.filter.student = query.text("student");
    out.filter.state = query.choice<grant_state>("state");
    if (const auto cause = query.text("cause")) {
        out.filter.cause = base::find_enum<events::grant_cause>(*cause);
        if (!out.filter.cause)
            throw invalid("cause", "Invalid grant cause.");
    }
    out.day = query.text("day");
    if (out.day) {
        const auto day = parse_day_range(*out.day, reader_of(viewer));
        if (!day)
            throw invalid("day", "Invalid date. Use the format 2026-11-26.");
        out.filter.from = day->from;
        out.filter.to = day->to;
    }
    out.before = query.cursor();
    out.from = query.text("from");
    query.reject_unread_fields();
    if (out.filter.course_id)
        require_can_view(viewer, *out.filter.course_id);
    return out;
}

class grant_table_builder : public page_translator
{
public:
    grant_table_builder(const pages& renderer, const visitor& viewer)
        : page_translator(renderer, viewer), pages_(renderer), shows_stages_(rights_of(viewer).sees_all)
    {}

    nlohmann::json rows_json(
        const std::vector<live_grant>& grants, const site::contact_links& links, base::time_point now) const
    {
        auto out = nlohmann::json::array();
        for (const auto& g : grants)
            out.push_back(row_json(g, links, now));
        return out;
    }

private:
    // The time between two timestamps; empty if either is missing.
    std::string elapsed_text(
        const std::optional<base::time_point>& start, const std::optional<base::time_point>& end) const
    {
        return start && end ? format_duration(*end - *start, pages_, page_reader) : std::string();
    }

    nlohmann::json row_json(
        const live_grant& grant, const site::contact_links& links, base::time_point now) const
    {
        nlohmann::json out;
        out["grant_id"] = base::to_string(grant.grant_id);
        const auto changed = grant.updated_at     ? grant.updated_at
                             : grant.confirmed_at ? grant.confirmed_at
                                                  : grant.queued_at;
        out["when"] = changed ? pages_.format_time(*changed, now, page_reader) : std::string();
        out["when_exactly"] = changed ? base::to_iso8601(*changed) : std::string();
        links.add_with_email(out, grant.user_id, grant.email);
        out["initials"] = initials_of(name_or_email(links.name(grant.user_id), grant.email));
        out["lesson"] = grant.lesson_title.empty() ? std::to_string(grant.lesson_id) : grant.lesson_title;
        out["course"] = grant.course_title.empty() ? std::to_string(grant.course_id) : grant.course_title;
        out["state"] = badge_of(grant.state).style;
        out["state_label"] = text(badge_of(grant.state).text);
        out["note"] =
            grant.state == grant_state::failed
                ? translate(*this, faults::describe_boomstream_error(grant.provider_reason.value_or("")))
            : grant.state == grant_state::revoked
                ? courses::describe_stored_reason(*this, grant.revoke_reason.value_or(""))
                : std::string();
        if (grant.state == grant_state::confirmed && grant.is_video_broken)
            out.update({{"state", "bad"}, {"state_label", text(msg("Cannot watch"))}});
        const auto* cause =
            grant.cause ? find_label(grant_cause_labels, base::name_of(*grant.cause)) : nullptr;
        out["cause"] = cause != nullptr ? text(cause->text) : std::string();
        out["shows_timings"] = shows_stages_;
        // Stepik gives no time for a pass. We only know that the previous read did not have it.
        out["time_to_detect"] = elapsed_text(grant.earliest_passed_at, grant.seen_at);
        const auto known = grant.seen_at ? grant.seen_at : grant.queued_at;
        out["time_to_request"] = elapsed_text(known, grant.requested_at);
        out["time_to_confirm"] =
            elapsed_text(grant.requested_at ? grant.requested_at : known, grant.confirmed_at);
        const bool is_fresh = grant.priority == events::call_priority::fresh;
        // A reopened lesson gets no new notification, so an earlier notified_at belongs to the first opening.
        const bool is_notified = is_fresh && grant.notified_at >= grant.confirmed_at;
        out["time_to_notify"] =
            is_notified ? elapsed_text(grant.confirmed_at, grant.notified_at) : std::string();
        out["total_time"] =
            is_fresh ? elapsed_text(grant.earliest_passed_at, grant.confirmed_at) : std::string();
        return out;
    }

    const pages& pages_;
    bool shows_stages_;
};

template <std::size_t N>
nlohmann::json filter_options(
    const grant_table_builder& builder, const std::array<labeled_value, N>& all, std::string_view selected)
{
    auto out = nlohmann::json::array();
    for (const auto& w : all) {
        out.push_back({{"value", w.name}, {"text", builder.text(w.text)}, {"chosen", selected == w.name}});
    }
    return out;
}

struct grants_view
{
    std::vector<course> courses; // those that the reader sees
    std::vector<live_grant> grants;
    site::contact_links links;
    std::vector<latency_percentiles> times;
    std::string cursor; // the event log's cursor at the same moment
};

grants_view load_grants_view(db::transaction& tx, const visitor& viewer, const grant_list_params& params,
    const std::vector<base::time_point>& hours)
{
    grants_view out;
    out.cursor = to_string(feed_end_cursor(tx));
    out.courses = list_visible_courses(tx, rights_of(viewer));
    out.grants = find_grants(tx, params.filter, params.before, grants_per_page + 1);
    out.links = {tx, viewer, out.grants, &live_grant::user_id};
    if (rights_of(viewer).sees_all)
        out.times = load_unlock_latency(tx, params.filter, hours);
    return out;
}

// The grants that the events are about. A pass names no grant, but its grant may exist already.
affected_grants grants_affected_by(const std::vector<item_with_cursor>& items)
{
    affected_grants out;
    std::set<std::string> seen_ids;
    for (const auto& record : items) {
        const auto data = nlohmann::json::parse(record.item->data, nullptr, false);
        if (record.item->type == "lesson_passed") {
            affected_grants::pass pass;
            pass.course_id = record.item->course_id.value_or(0);
            pass.stepik_user_id = record.item->stepik_user_id.value_or(0);
            const auto lesson = data.find("lesson_id");
            pass.lesson_id =
                lesson != data.end() && lesson->is_number_integer() ? lesson->get<std::int64_t>() : 0;
            out.passes.push_back(pass);
            continue;
        }
        if (record.item->type == "notification_sent") {
            const auto user = base::parse_uuid(data.value("user_id", ""));
            for (const auto& lesson : data.value("lesson_ids", nlohmann::json::array()))
                if (user.has_value() && lesson.is_number_integer())
                    out.notifications.push_back(
                        {*user, record.item->course_id.value_or(0), lesson.get<std::int64_t>()});
            continue;
        }
        const auto id = data.value("grant_id", "");
        const auto parsed = base::parse_uuid(id);
        if (parsed.has_value() && seen_ids.insert(id).second)
            out.ids.push_back(*parsed);
    }
    return out;
}

// Sends table rows instead of events. The stream ends if the reader signs out or loses the required role.
class grant_row_formatter final : public feed_formatter
{
public:
    grant_row_formatter(gateway& app, std::string token_hash, grant_list_params params, const visitor& viewer)
        : app_(app), token_hash_(std::move(token_hash)), params_(std::move(params)), viewer_(viewer),
          builder_(app.pages, viewer)
    {}

    async::task<std::optional<std::string>> format_events(const std::vector<item_with_cursor>& items) override
    {
        const auto affected = grants_affected_by(items);
        const auto now = base::now();
        const auto clock = std::chrono::steady_clock::now();
        const bool with_times =
            rights_of(viewer_).sees_all && clock - latency_sent_at_ >= latency_update_interval;
        const auto hours = hours_of_today(now, builder_.page_reader);
        std::vector<live_grant> grants;
        site::contact_links links;
        std::vector<latency_percentiles> times;
        const bool may_see = co_await app_.db.snapshot([&](db::transaction& tx) {
            const auto session = find_session(tx, token_hash_);
            if (!session)
                return false;
            const auto rights = session->permissions(right::students);
            auto filter = params_.filter;
            filter.visible_courses = rights.viewable_courses();
            if (!rights.is_staff() || (filter.course_id && !rights.can_view(*filter.course_id)))
                return false;
            grants = find_affected_grants(tx, filter, affected);
            links = {tx, viewer_, grants, &live_grant::user_id};
            times = with_times ? load_unlock_latency(tx, filter, hours) : std::vector<latency_percentiles>();
            return true;
        });
        if (!may_see)
            co_return std::nullopt;
        std::string out;
        const auto id = to_string(items.back().cursor);
        if (with_times) {
            latency_sent_at_ = clock;
            out += format_event({}, "times",
                app_.pages.render_partial("unlock_latency",
                    todays_unlock_latency_json(app_.pages, builder_, times), builder_.page_reader));
        }
        if (!grants.empty() || !affected.ids.empty())
            out += format_event(id, "grants", changed_rows_payload(affected, grants, links, now));
        co_return out;
    }

private:
    static std::string format_event(const std::string& id, const std::string& type, std::string data)
    {
        http::sse_event event;
        event.id = id;
        event.event = type;
        event.data = std::move(data);
        return http::format_sse(event);
    }

    // The rows as HTML, and the ids of the grants that no longer match the filter.
    std::string changed_rows_payload(const affected_grants& affected, const std::vector<live_grant>& grants,
        const site::contact_links& links, base::time_point now) const
    {
        nlohmann::json data;
        data["rows"] = builder_.rows_json(grants, links, now);
        nlohmann::json out;
        out["html"] = app_.pages.render_partial("grant_rows", data, builder_.page_reader);
        out["gone"] = nlohmann::json::array();
        for (const auto& id : affected.ids)
            if (std::none_of(
                    grants.begin(), grants.end(), [&](const live_grant& g) { return g.grant_id == id; }))
                out["gone"].push_back(base::to_string(id));
        return out.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    }

    gateway& app_;
    std::string token_hash_;
    grant_list_params params_;
    visitor viewer_; // as when the stream began
    grant_table_builder builder_;
    std::chrono::steady_clock::time_point latency_sent_at_ = std::chrono::steady_clock::now();
};

} // namespace

async::task<http::response> live_grants_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto params = parse_grant_list_params(request, viewer);
    const auto now = base::now();
    const grant_table_builder builder(app.pages, viewer);
    const auto hours = hours_of_today(now, builder.page_reader);
    const auto rights = rights_of(viewer);
    auto body = [&](db::transaction& tx) { return load_grants_view(tx, viewer, params, hours); };
    const auto searcher = params.filter.student ? base::to_string(viewer.user_id) : std::string();
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(searcher);
    auto found = co_await app.db.snapshot(body);
    const bool has_more = found.grants.size() > static_cast<std::size_t>(grants_per_page);
    if (has_more)
        found.grants.pop_back();

    auto data = todays_unlock_latency_json(app.pages, builder, found.times);
    data["rows"] = builder.rows_json(found.grants, found.links, now);
    data["none"] = found.grants.empty();
    data["shows_timings"] = rights.sees_all; // percentiles and stages are for those who run the site
    data["courses"] = course_filter_options(found.courses, params.filter.course_id);
    data["states"] = filter_options(
        builder, grant_state_labels, params.filter.state ? base::name_of(*params.filter.state) : "");
    data["causes"] = filter_options(
        builder, grant_cause_labels, params.filter.cause ? base::name_of(*params.filter.cause) : "");
    data["student_filter"] = params.filter.student.value_or("");
    data["lesson_filter"] =
        params.filter.lesson_id ? std::to_string(*params.filter.lesson_id) : std::string();
    data["day_filter"] = params.day.value_or("");
    const auto query = params.query_string();
    data["filtered"] = !query.empty();
    if (has_more)
        data["older_page_path"] =
            std::string(grants_path) + "?cursor=" + cursor_after(found.grants.back().grant_id) + query;
    // Only the first page is live.
    if (!params.before) {
        data["stream"] = std::string(grants_path) + "/stream?from=" + found.cursor + query;
        const values keep_placeholder{{"n", "{n}"}}; // the script fills in the count
        data["new_rows_text"] = builder.text(msg("Show new rows: {n}"), keep_placeholder);
        data["announcement_text"] = builder.text(msg("New rows: {n}"), keep_placeholder);
        data["live_text"] = builder.text(msg("Live updates"));
        data["reconnecting_text"] =
            builder.text(msg("Connection lost. Reconnecting automatically; no updates will be missed."));
        data["stopped_text"] = builder.text(msg("Live updates have stopped. Reload the page."));
    }
    co_return render_admin_page(app, viewer, grants_path, "grants", std::move(data));
}

async::task<http::response> live_grants_stream(gateway& app, http::request& request, const visitor& viewer)
{
    const auto params = parse_grant_list_params(request, viewer);
    auto from = last_event_cursor(request);
    if (!from && params.from) {
        const auto cursor = parse_feed_cursor(*params.from);
        if (!cursor.has_value())
            throw invalid("from", "An event log position must have the format xid.seq.");
        from = *cursor;
    }
    if (!from) {
        from = co_await app.db.transact([](db::transaction& tx) { return feed_end_cursor(tx); });
    }
    feed_filter filter;
    filter.visible_courses = params.filter.visible_courses;
    filter.course_id = params.filter.course_id;
    filter.types = {"lesson_passed", "grant_issued", "grant_failed", "grant_revoked", "notification_sent"};

    auto out = sse_response();
    const auto token = session_token_of(request);
    out.stream = [&app, params, filter, from = *from, viewer, token_hash = base::sha256(token.value_or("")),
                     log = request.log](http::stream_writer& output) -> async::task<void> {
        grant_row_formatter formatter(app, token_hash, params, viewer);
        co_await follow_feed(app, output, filter, from, formatter, batch_window, log);
    };
    co_return out;
}

} // namespace coursegate::web_gateway
