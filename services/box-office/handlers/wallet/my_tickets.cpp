// The "My tickets" page and its API.
#include "domain/shows/admission_text.hpp"
#include "domain/shows/time_and_place.hpp"
#include "domain/tickets/ticket_code.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/wallet/user_tickets_and_calendar.hpp"

#include "coursegate/images/qr_code.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <exception>

namespace coursegate::box_office {
namespace {

// A buyer may open the page before billing's event arrives, so missing tickets are issued here. If that fails, the
// periodic sweep issues them.
async::task<wallet> reconcile_and_load_wallet(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto read = [&](db::transaction& tx) { return load_wallet(tx, ctx.keys, viewer.user_id); };
    auto found = co_await ctx.db.snapshot(read);
    if (found.awaited.empty())
        co_return found;
    auto reconcile = [&](db::transaction& tx) {
        reconcile_tickets(tx, ctx.keys, viewer.user_id);
        return read(tx);
    };
    try {
        found = co_await ctx.db.transact(reconcile);
    }
    catch (const std::exception& error) {
        if (async::is_cancellation(error))
            throw;
        request.log.warning("could not issue a paid ticket on demand", {{"error", error.what()}});
    }
    co_return found;
}

nlohmann::json ticket_card_data(
    const context& ctx, const texts::localizer& tr, const own_ticket& own, const show& show)
{
    const auto& ticket = own.details;
    nlohmann::json out{{"ticket_id", base::to_string(ticket.ticket_id)}, {"ticket_number", ticket.number},
        {"ticket_type_title", ticket.ticket_type_title}, {"is", {{base::name_of(own.status), true}}},
        {"code", own.code}};
    if (own.status == own_ticket_status::transferred)
        return out;
    out.update({{"attendee_name", ticket.holder_name}, {"is_used", ticket.is_used()},
        {"admission_text",
            show.is_live ? describe_admission(tr, ticket.has_entrance, ticket.recording_days) : ""},
        {"has_pending_transfer", ticket.has_pending_transfer}, {"can_transfer", ticket.can_transfer},
        {"can_return", ticket.can_return}});
    if (ticket.state == ticket_state::valid)
        out["request"][std::string(base::name_of(ticket.request))] = true;
    if (!own.code.empty() && ticket.has_entrance)
        out["qr"] = ticket_qr_data(ctx, own.code);
    return out;
}

void keep_tickets_of_order(wallet& all, const std::string& order_id, const std::string& ticket_type_id)
{
    for (auto& s : all.shows)
        std::erase_if(s.tickets, [&](const own_ticket& own) {
            return base::to_string(own.details.order_id) != order_id ||
                   base::to_string(own.details.ticket_type_id) != ticket_type_id;
        });
}

// The next show that the reader attends is on top. Recordings and cancelled shows follow the coming ones, and all
// others are collapsed. With ?order= and ?item=: the fragment for the confirmation page, or 204 without a valid ticket.
async::task<http::response> own_tickets_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto found = co_await reconcile_and_load_wallet(ctx, request, viewer);
    const auto item = request.query.get("item");
    if (item)
        keep_tickets_of_order(found, request.query.get("order").value_or(""), *item);
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"pending_events", nlohmann::json::array()}, {"waits", !found.awaited.empty()},
        {"has_calendar_link", found.has_calendar_link}, {"earlier", nlohmann::json::array()},
        {"as_of", tr.with_full_dates().format_event_time(tr.now())}};
    for (const auto& title : found.awaited)
        data["pending_events"].push_back({{"show_title", title}});
    bool has_next = false;
    for (const auto& [show, channels, tickets] : found.shows) {
        auto show_data = ticket_show_data(ctx, show, viewer);
        const auto valid = std::ranges::find(tickets, own_ticket_status::valid, &own_ticket::status);
        const bool is_valid = valid != tickets.end();
        for (const auto& own : tickets) {
            auto line = ticket_card_data(ctx, tr, own, show);
            line["is_open"] = is_valid && !has_next && own.details.has_entrance && &own == &*valid;
            show_data[own.status == own_ticket_status::valid ? "valid" : "others"].push_back(std::move(line));
        }
        show_data["has_others"] = show_data.contains("others");
        const bool watches = std::ranges::any_of(tickets,
            [&](const auto& t) { return t.details.may_watch && t.details.holder_id == viewer.user_id; });
        if (watches)
            show_data["watch"] = {
                {"live_path", show.live_path()}, {"is_secondary_button", has_next || !is_valid}};
        if (is_valid)
            show_data["admits"] = {{"join_url", show.is_online ? show.join_url : ""},
                {"is_secondary_button", has_next}, {"channels", channels}, {"first_code", valid->code},
                {"google", site::google_calendar_url(calendar_event_of(ctx, show, tr))}};
        has_next = has_next || is_valid;
        const bool shows_cancellation =
            show.is_cancelled() && !show.is_over(tr.now()) && std::ranges::any_of(tickets, [](const auto& t) {
                return t.status != own_ticket_status::transferred;
            });
        if (is_valid || shows_cancellation || watches)
            data[is_valid  ? "ahead"
                 : watches ? "recorded"
                           : "cancelled_tickets"]
                .push_back(std::move(show_data));
        else
            data["earlier"].insert(data["earlier"].begin(), std::move(show_data));
    }
    if (item) {
        data["item"] = *item;
        co_return has_next
            ? site::to_response(ctx.pages.render_content("order_tickets", data, tr.page_reader))
            : http::response::text(204, "");
    }
    data["has_earlier"] = !data["earlier"].empty();
    data["has_none_ahead"] = !data.contains("ahead") && !data.contains("recorded") && found.awaited.empty();
    auto part = ctx.pages.render_content("tickets", data, tr.page_reader);
    part.scripts = {ctx.pages.asset_path("offline.js")};
    co_return site::to_response(part);
}

async::task<http::response> list_own_tickets(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await reconcile_and_load_wallet(ctx, request, viewer);
    const auto text_if = [](bool condition, const std::string& text) {
        return condition ? nlohmann::json(text) : nlohmann::json();
    };
    nlohmann::json out{{"tickets", nlohmann::json::array()}, {"pending_events", found.awaited}};
    for (const auto& [show, channels, tickets] : found.shows)
        for (const auto& [ticket, status, code] : tickets) {
            const bool is_held = status != own_ticket_status::transferred;
            const auto link = is_held && ticket.may_watch                  ? ctx.site_url + show.live_path()
                              : code.empty()                               ? ""
                              : show.join_url.empty() && !channels.empty() ? ctx.site_url + "/channels"
                                                                           : show.join_url;
            out["tickets"].push_back({{"ticket_id", site::json_of(ticket.ticket_id)},
                {"number", ticket.number}, {"show_id", site::json_of(show.show_id)}, {"title", show.title},
                {"starts_at", site::json_of(show.starts_at)}, {"ends_at", site::json_of(show.ends_at)},
                {"venue", show.venue}, {"kind", ticket.ticket_type_title}, {"status", site::json_of(status)},
                {"attendee_name", text_if(is_held && !ticket.holder_name.empty(), ticket.holder_name)},
                {"is_used", is_held && ticket.is_used()}, {"can_transfer", is_held && ticket.can_transfer},
                {"can_return", is_held && ticket.can_return},
                {"address", text_if(!code.empty(), ticket_code_url(ctx.site_url, code))},
                {"join_url", text_if(!link.empty(), link)}});
        }
    co_return http::response::json(200, out);
}

} // namespace

nlohmann::json ticket_show_data(const context& ctx, const show& show, const visitor& viewer)
{
    const auto tr = site::page_translator(ctx.pages, viewer).with_full_dates(); // tickets are kept offline
    return {{"show_title", show.title}, {"show_path", show.path()},
        {"when", tr.format_event_time(show.starts_at, show.zone())},
        {"stream_when", format_stream_start(tr, show)}, {"map_url", map_url(show)}, {"venue", show.venue},
        {"is_online", show.is_online}, {"is_live", show.is_live}, {"has_ended", show.is_over(tr.now())},
        {"is_cancelled", show.is_cancelled()}};
}

nlohmann::json ticket_qr_data(const context& ctx, const std::string& code)
{
    const auto qr = images::make_qr_code(ticket_code_url(ctx.site_url, code));
    return {{"qr_side", qr.side}, {"qr_path", images::svg_path_of(qr)}};
}

std::vector<site::inner_route> own_ticket_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/tickets", by(own_tickets_page)}, {"GET", "/v1/me/tickets", by(list_own_tickets)}};
}

} // namespace coursegate::box_office
