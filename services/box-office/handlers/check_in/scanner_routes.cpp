// The routes behind a scanner link. The secret in the URL is the only credential. storage/check_in/scanner_sync.hpp
// explains what happens after a crash.
#include "domain/check_in/scanned_code_parser.hpp"
#include "handlers/check_in/routes.hpp"
#include "storage/check_in/scanner_sync.hpp"
#include "storage/shows/show_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/files.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace coursegate::box_office {
namespace {

site::request_error inactive_link_error()
{
    return site::not_found("This scanner link is not active.");
}

entrance load_entrance_by_link(db::transaction& tx, const http::request& request)
{
    auto found = find_entrance(tx, request.path_parameters.at("secret_entrance"));
    if (!found)
        throw inactive_link_error();
    return std::move(*found);
}

bool accepts_scans(const entrance& entrance)
{
    return entrance.state == entrance_state::open || entrance.state == entrance_state::over;
}

// What the page sends without JavaScript: a scan, a manual check-in, its undoing, or a name or number to look up.
struct scanner_form
{
    std::optional<scan> submitted_scan{};
    std::string search{};
};

// The scan's id is a hash of the form's nonce and the ticket. So a resubmitted form gets the same verdict, while
// another ticket that is sent with the same nonce is a new scan.
scanner_form parse_scanner_form(const http::request& request)
{
    auto form = site::submitted_form(request);
    const auto nonce = site::validate_uuid(form.text("nonce"), "nonce");
    const auto code_text = form.text_or("code", "");
    const auto number = form.text_if_sent("number");
    scan out{.scan_id = nonce, .code = extract_ticket_code(code_text), .scanned_at = base::now()};
    out.is_undone = number && form.text_if_sent("undo");
    form.reject_unread_fields();
    if (number)
        out.number = site::validate_number(*number, "number", 1, INT32_MAX);
    else if (is_attendee_search(code_text))
        return {.search = site::validate_line(code_text, "code", 100)};
    if (!out.is_undone) { // in the undo form, the nonce already is the id of the scan to undo
        const auto hash = base::sha256(base::to_string(nonce) + number.value_or(out.code));
        std::copy_n(hash.begin(), out.scan_id.bytes.size(), out.scan_id.bytes.begin());
    }
    return {out};
}

// GET, and the POST of the form that works without JavaScript.
async::task<http::response> scanner_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto form = request.method == "POST" ? parse_scanner_form(request) : scanner_form();
    const auto data = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto entrance = load_entrance_by_link(tx, request);
        const auto show = find_show(tx, entrance.show_id).value();
        const texts::localizer tr(ctx.pages.translations(), {viewer.language, show.time_zone});
        nlohmann::json out{{"entrance", entrance.title},
            {"shows_attendee_names", entrance.shows_attendee_names}, {"event", show.title},
            {"link", request.path}, {"state", {{base::name_of(entrance.state), true}}}, {"in", 0}, {"all", 0},
            {"opens", tr.format_event_time(entrance.opens_at)}, {"nonce", base::to_string(base::new_uuid())}};
        if (entrance.state != entrance_state::open)
            return out;
        if (!form.search.empty()) {
            out["matches"] = site::json_of(search_tickets_at_entrance(tx, entrance, form.search));
            out["has_no_match"] = out["matches"].empty();
        }
        if (form.submitted_scan && form.submitted_scan->is_undone)
            record_scans(tx, entrance, {*form.submitted_scan});
        else if (form.submitted_scan) {
            const auto result = record_scans(tx, entrance, {*form.submitted_scan}).front();
            if (form.submitted_scan->number && result.verdict == scan_verdict::in)
                out["undo"] = {
                    {"scan_id", base::to_string(result.scan_id)}, {"number", *form.submitted_scan->number}};
            out.update(
                {{"verdict", base::name_of(result.verdict)}, {"is", {{base::name_of(result.verdict), true}}},
                    {"holder", result.name}, {"kind", result.kind}});
            if (result.first_at)
                out["first"] = tr.format_time(*result.first_at) + " · " + result.first_entrance.value_or("");
        }
        const auto today = count_todays_check_ins(tx, entrance.show_id);
        out.update({{"in", today.checked_in}, {"all", today.tickets}});
        return out;
    });
    auto part = ctx.pages.render_content("scanner", data, reader_of(viewer));
    part.is_unlisted = true;
    part.scripts = {ctx.pages.asset_path("scanner.js"), ctx.pages.asset_path("offline.js")};
    // A closed entrance's page keeps its script, which sends the rest of the queue and deletes the names.
    const bool is_link_expired = data["state"].contains(base::name_of(entrance_state::ended)) ||
                                 data["state"].contains(base::name_of(entrance_state::over));
    auto out = to_response(part, is_link_expired ? 410 : 200);
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

// A web worker gets the content security policy of its script's response, and /assets/ allows no WebAssembly.
async::task<http::response> qr_worker_script(const context&, http::request&, const visitor&)
{
    co_return http::response::text(200, std::string(site::built_in_files().at("scanner_qr_worker.js")),
        "text/javascript; charset=utf-8");
}

async::task<http::response> offline_ticket_list_route(
    const context& ctx, http::request& request, const visitor&)
{
    auto list = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto entrance = load_entrance_by_link(tx, request);
        if (entrance.state != entrance_state::open)
            throw inactive_link_error();
        return offline_ticket_list_json(tx, entrance);
    });
    co_return http::response::text(200, std::move(list), "application/json");
}

async::task<http::response> upload_scans_route(const context& ctx, http::request& request, const visitor&)
{
    site::body_reader body(request);
    std::vector<scan> scans;
    for (auto& item : body.objects("scans", max_scans_per_batch)) {
        const auto number = item.optional_integer("number", 1, INT32_MAX);
        scans.push_back({site::validate_uuid(item.text("scan_id"), item.field_path("scan_id")),
            number ? "" : item.text("code"), item.flag("is_admitted"),
            site::validate_time(item.text("scanned_at"), item.field_path("scanned_at")), number,
            number && item.optional_flag("is_undone").value_or(false)});
        item.reject_unread_fields();
    }
    body.reject_unread_fields();
    const auto verdicts = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto entrance = load_entrance_by_link(tx, request);
        if (!accepts_scans(entrance))
            throw inactive_link_error();
        return record_scans(tx, entrance, scans);
    });
    co_return http::response::json(200, {{"scans", site::json_of(verdicts)}});
}

async::task<bool> is_valid_scanner_link(const context& ctx, http::request& request)
{
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return find_entrance(tx, request.path_parameters.at("secret_entrance"));
    });
    co_return found.has_value() && accepts_scans(*found);
}

} // namespace

std::vector<site::inner_route> scanner_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/entrance/{secret_entrance}", by(scanner_page)},
        {"POST", "/entrance/{secret_entrance}", by(scanner_page)},
        {"GET", "/entrance/{secret_entrance}/reader.js", by(qr_worker_script)},
        {"GET", "/entrance/{secret_entrance}/list", by(offline_ticket_list_route)},
        {"POST", "/entrance/{secret_entrance}/scans", by(upload_scans_route),
            [&ctx](http::request& request) { return is_valid_scanner_link(ctx, request); }},
    };
}

} // namespace coursegate::box_office
