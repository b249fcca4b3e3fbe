#include "handlers/operations/audit_log_pages.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/operations/audit_labels.hpp"
#include "handlers/operations/audit_sentences.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/operations/audit_search.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view audit_log_path = "/admin/audit-log";
constexpr int audit_rows_per_page = 50;
constexpr int audit_rows_per_chunk = 1000; // of a CSV export

// What the reader asked to see.
struct audit_log_params
{
    audit_filter filter;
    std::optional<std::string> from{}; // days
    std::optional<std::string> to{};
    std::optional<std::int64_t> before{};

    std::string query_string() const
    {
        std::string out;
        const auto add = [&](std::string_view name, const std::optional<std::string>& value) {
            if (value)
                out += "&" + std::string(name) + "=" + base::percent_encode(*value);
        };
        add("person", filter.person);
        add("action", filter.action);
        add("target", filter.target);
        if (filter.course_id)
            out += "&course=" + std::to_string(*filter.course_id);
        add("from", from);
        add("to", to);
        return out;
    }
};

time_range parse_day(const std::string& date, const char* field, const reader& page_reader)
{
    const auto day = parse_day_range(date, page_reader);
    if (!day)
        throw invalid(field, "Invalid date. Use the format 2026-11-26.");
    return *day;
}

audit_log_params parse_audit_log_params(const http::request& request, const visitor& viewer)
{
    query_reader query(request);
    audit_log_params out;
    out.filter.visible_courses = rights_of(viewer).viewable_courses();
    out.filter.own = audit_user_name(viewer.user_id);
    out.filter.person = query.text("person");
    out.filter.action = query.text("action");
    out.filter.target = query.text("target");
    out.filter.course_id = query.id("course");
    out.from = query.text("from");
    out.to = query.text("to");
    out.before = query.id("before");
    query.reject_unread_fields();
    if (out.filter.course_id)
        require_can_view(viewer, *out.filter.course_id);
    if (out.from)
        out.filter.from = parse_day(*out.from, "from", reader_of(viewer)).from;
    if (out.to)
        out.filter.to = parse_day(*out.to, "to", reader_of(viewer)).to;
    return out;
}

// An email says more than an id. The page passes a `name`; the CSV file keeps the identifier.
std::string actor_label(const audit_row& row, const std::string& name = {})
{
    auto out = name_or_email(name, row.actor_email.empty() ? row.actor : row.actor_email);
    if (row.on_behalf_of)
        out += " (" + *row.on_behalf_of + ")";
    if (row.api_key_id)
        out += " (API)";
    if (row.via_daemon)
        out += *row.via_daemon == "telegram-bot" ? " (Telegram)" : " (" + *row.via_daemon + ")";
    return out;
}

std::string target_with_email(const audit_row& row)
{
    if (row.target_email.empty())
        return row.target;
    const auto after_id = row.target.find('/', std::string_view("user/").size());
    return name_or_email("", row.target_email) +
           (after_id == std::string::npos ? std::string() : row.target.substr(after_id));
}

std::vector<std::int64_t> audited_course_ids(const std::vector<course>& courses)
{
    std::vector<std::int64_t> out;
    for (const auto& c : courses)
        out.push_back(c.id);
    return out;
}

std::string audited_course_name(const audit_row& row, const std::vector<course>& courses)
{
    const auto found = std::ranges::find(courses, row.course_id.value_or(0), &course::id);
    return found == courses.end() ? std::string() : found->name();
}

// Fills in a missing reason or target user from the row's stored values, where other daemons put them. The page names
// that user only if they are the reader's own contact.
void read_stored_values(audit_row& row)
{
    const auto stored =
        nlohmann::json::parse(row.after.value_or(row.before.value_or("null")), nullptr, false);
    if (!row.reason && row.action == "order.refund" && stored.contains("reason") &&
        stored["reason"].is_string())
        row.reason = stored["reason"].get<std::string>();
    for (const auto* key : {"user_id", "to"})
        if (!row.target_id && stored.contains(key) && stored[key].is_string()) {
            const auto name = stored[key].get<std::string>(); // "<id>" or "user/<id>"
            if (const auto id = base::parse_uuid(name.substr(name.find('/') + 1)); id.has_value())
                row.target_id = *id;
        }
}

std::string pretty_json(const std::optional<std::string>& text)
{
    if (!text)
        return {};
    const auto parsed = nlohmann::json::parse(*text, nullptr, false);
    return parsed.is_discarded() ? *text
                                 : parsed.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
}

nlohmann::json row_json(const audit_row& row)
{
    const auto value = [](const std::optional<std::string>& text) {
        return text ? nlohmann::json::parse(*text, nullptr, false) : nlohmann::json();
    };
    auto out = json_of(row);
    out.update({{"before", value(row.before)}, {"after", value(row.after)}});
    return out;
}

} // namespace

async::task<http::response> audit_log_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto params = parse_audit_log_params(request, viewer);
    const page_translator tr(app.pages, viewer);
    const auto may = rights_of(viewer);
    std::vector<course> courses;
    site::contact_links actors, targets;
    audit_titles titles;
    auto body = [&](db::transaction& tx) {
        courses = list_visible_courses(tx, may);
        auto out = find_audit_rows(tx, params.filter, params.before, audit_rows_per_page + 1);
        std::ranges::for_each(out, read_stored_values);
        titles = load_audit_titles(tx, out, audited_course_ids(courses));
        actors = {tx, viewer, out, &audit_row::actor_id};
        targets = {tx, viewer, out, &audit_row::target_id};
        return out;
    };
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(base::to_string(viewer.user_id));
    auto rows = co_await app.db.snapshot(body);
    const bool has_more = drop_extra_row(rows, audit_rows_per_page);
    nlohmann::json data;
    data["courses"] = course_filter_options(courses, params.filter.course_id);
    data["person_filter"] = params.filter.person.value_or("");
    data["action_options"] = audit_action_options(tr, params.filter.action.value_or(""));
    data["target_filter"] = params.filter.target.value_or("");
    data["from_filter"] = params.from.value_or("");
    data["to_filter"] = params.to.value_or("");
    data["rows"] = nlohmann::json::array();
    for (const auto& row : rows) {
        data["rows"].push_back({{"when", tr.format_time(row.at)}, {"when_exactly", base::to_iso8601(row.at)},
            {"action", audit_sentence(tr, row, titles)}, {"course_name", audited_course_name(row, courses)},
            {"exact_actor", actor_label(row)}, {"reason", audit_reason_text(tr, row.reason.value_or(""))},
            {"action_name", row.action}, {"exact_target", target_with_email(row)},
            {"address", row.address.value_or("")}, {"request_id", row.request_id},
            {"before", pretty_json(row.before)}, {"after", pretty_json(row.after)},
            {"daemon", row.daemon.value_or("")},
            {"received", row.received_at ? tr.format_time(*row.received_at) : ""}});
        actors.add_to(data["rows"].back()["actor"], row.actor_id,
            actor_label(row, row.actor_id ? actors.name(*row.actor_id) : audit_actor_label(tr, row.actor)));
        if (row.target_id)
            targets.add_to(data["rows"].back()["target"], row.target_id,
                name_or_email(targets.name(*row.target_id), row.target_email));
    }
    data["none"] = rows.empty();
    data["has_reasons"] =
        std::ranges::any_of(rows, [](const audit_row& row) { return !row.reason.value_or("").empty(); });
    data["is_limited_to_own_courses"] = params.filter.visible_courses.has_value();
    const auto query = params.query_string();
    data["filtered"] = !query.empty();
    data["csv"] = std::string(audit_log_path) + "/csv" + (query.empty() ? "" : "?" + query.substr(1));
    if (has_more)
        data["older_page_path"] =
            std::string(audit_log_path) + "?before=" + std::to_string(rows.back().id) + query;
    co_return render_admin_page(app, viewer, audit_log_path, "audit_log", std::move(data));
}

async::task<http::response> audit_log_csv(gateway& app, http::request& request, const visitor& viewer)
{
    const auto params = parse_audit_log_params(request, viewer);
    const auto by = viewer.as_actor(request);
    std::vector<std::int64_t> course_ids;
    co_await app.db.transact([&](db::transaction& tx) {
        course_ids = audited_course_ids(list_visible_courses(tx, rights_of(viewer)));
        audit_download(tx, by, "audit_log.download", "audit_log", {{"asked", params.query_string()}});
    });
    const auto page_reader = reader_of(viewer);
    const auto text = [&](std::string_view msgid) { return app.pages.text(page_reader.language, msgid); };
    const csv_writer csv(page_reader.language);
    const auto header_row = csv.format_row(
        {text(msg("Date and time")), text(msg("Who")), text(msg("Description")), text(msg("Action")),
            text(msg("Target")), text(msg("Reason")), text(msg("IP address")), text(msg("Old value")),
            text(msg("New value")), text(msg("Request ID")), text(msg("Recorded by"))});

    auto cursor = std::make_shared<audit_log_params>(params);
    auto next_chunk = [&app, cursor, csv, page_reader, course_ids]() -> async::task<csv_chunk> {
        audit_titles titles;
        const auto rows = co_await app.db.transact([&](db::transaction& tx) {
            auto found = find_audit_rows(tx, cursor->filter, cursor->before, audit_rows_per_chunk);
            titles = load_audit_titles(tx, found, course_ids);
            return found;
        });
        const page_translator tr(app.pages, page_reader);
        csv_chunk out;
        for (const auto& row : rows)
            out.rows += csv.format_row({format_date_time(row.at, page_reader), actor_label(row),
                audit_sentence(tr, row, titles), row.action, target_with_email(row), row.reason.value_or(""),
                row.address.value_or(""), row.before.value_or(""), row.after.value_or(""), row.request_id,
                row.daemon.value_or("")});
        out.is_last = rows.size() < static_cast<std::size_t>(audit_rows_per_chunk);
        if (!rows.empty())
            cursor->before = rows.back().id;
        co_return out;
    };
    co_return csv_stream("audit-log.csv", header_row, next_chunk);
}

async::task<http::response> audit_log_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    audit_filter filter;
    filter.person = query.text("person");
    filter.action = query.text("action");
    filter.target = query.text("target");
    filter.course_id = query.id("course");
    filter.daemon = query.text("daemon");
    filter.from = query.text("from", validate_time);
    filter.to = query.text("to", validate_time);
    const auto before = query.id("cursor"); // the ID of the previous page's last row
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    filter.visible_courses = call.staff.rights.viewable_courses();
    filter.own = call.staff.name;

    auto body = [&](db::transaction& tx) {
        if (filter.course_id) {
            require_can_view(call.staff.rights, *filter.course_id);
            require_course(tx, *filter.course_id, "course");
        }
        return find_audit_rows(tx, filter, before, limit + 1);
    };
    const auto heavy_slot = co_await app.user_limits.acquire_heavy_slot(caller_limit_key(call));
    const auto rows = co_await app.db.snapshot(body);
    co_await app.db.transact([&](db::transaction& tx) {
        audit_download(tx, call.by, "audit_log.download", "audit_log", {{"asked", "by the API"}});
    });
    const auto cursor = [](const audit_row& row) { return std::to_string(row.id); };
    co_return http::response::json(200, list_response("rows", rows, limit, row_json, cursor));
}

} // namespace coursegate::web_gateway
