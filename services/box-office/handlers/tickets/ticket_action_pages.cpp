// The pages for transferring a ticket, accepting a transfer, setting the attendee name and returning a ticket.
#include "domain/link_secret.hpp"
#include "domain/tickets/transfer_rules.hpp"
#include "handlers/tickets/routes.hpp"
#include "handlers/wallet/wallet_routes.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/tickets/returns.hpp"
#include "storage/tickets/transfers.hpp"
#include "storage/wallet/user_tickets_and_calendar.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <limits>

namespace coursegate::box_office {
namespace {

using texts::msg;

// What the partial `ticket_summary` shows.
nlohmann::json ticket_summary_data(
    db::transaction& tx, const context& ctx, const visitor& viewer, const ticket& ticket)
{
    const auto show = find_show(tx, ticket.show_id).value();
    return {{"path", "/tickets/" + base::to_string(ticket.ticket_id)}, {"show_path", show.path()},
        {"show_title", ticket.show_title}, {"ticket_type_title", ticket.ticket_type_title},
        {"number", std::to_string(ticket.number)},
        {"when", site::page_translator(ctx.pages, viewer).format_event_time(show.starts_at, show.zone())},
        {"venue", show.venue}};
}

// What a page adds to its data after a form.
struct action_outcome
{
    std::string error{};
    std::string secret{}; // of the transfer link that was just created
};

// `page` is the template: ticket_transfer, ticket_name or ticket_return.
async::task<http::response> render_action_page(
    const context& ctx, http::request& request, const visitor& viewer, std::string page, action_outcome after)
{
    const auto ticket_id = site::path_uuid(request, "id");
    const site::page_translator tr(ctx.pages, viewer);
    auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto ticket = load_own_ticket(tx, ticket_id, viewer.user_id);
        auto out = ticket_summary_data(tx, ctx, viewer, ticket);
        out.update({{"name", ticket.holder_name}, {"has_pending_transfer", ticket.has_pending_transfer},
            {"is_buyer", ticket.buyer_id == ticket.holder_id},
            {"order_id", base::to_string(ticket.order_id)}});
        auto denial_reason = transfer_denial_reason(ticket, base::now());
        if (page == "ticket_return") {
            const auto terms = load_refund_terms(tx, ticket);
            denial_reason = terms.denial_reason;
            out.update(
                {{"needs_approval", terms.needs_approval}, {"parts", std::to_string(terms.amount.parts)},
                    {"money", terms.amount.parts > 0 ? base::format_money(terms.amount, tr.language()) : ""},
                    {"percent", terms.percent < 100 ? std::to_string(terms.percent) : ""},
                    {"can_transfer", ticket.can_transfer}});
        }
        out["blocked_reason"] = denial_reason.empty() ? "" : tr.text(denial_reason);
        out["error"] = denial_reason.empty() ? after.error : "";
        return out;
    });
    if (!after.secret.empty()) {
        const auto link = ctx.site_url + transfer_link_path(after.secret);
        const auto headline = tr.text(msg("A ticket for you: “{title}”"), {{"title", data["show_title"]}});
        data["offer"] = {
            {"link", link}, {"telegram", "https://t.me/share/url?url=" + base::percent_encode(link) +
                                             "&text=" + base::percent_encode(headline)}};
    }
    co_return site::to_response(
        ctx.pages.render_content(page, data, tr.page_reader), after.error.empty() ? 200 : 422);
}

site::route_handler action_page_handler(const context& ctx, const char* page)
{
    return [&ctx, page](http::request& request, const visitor& viewer) {
        return render_action_page(ctx, request, viewer, page, {});
    };
}

// The response is the page itself, because the link's secret exists only now.
async::task<http::response> handle_create_transfer(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::submitted_form(request).reject_unread_fields();
    const auto ticket_id = site::path_uuid(request, "id");
    action_outcome after;
    after.error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            after.secret = create_transfer_link(tx, lock_own_ticket(tx, ticket_id, viewer.user_id));
        }));
    co_return co_await render_action_page(ctx, request, viewer, "ticket_transfer", after);
}

async::task<http::response> handle_cancel_transfer(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::submitted_form(request).reject_unread_fields();
    const auto ticket_id = site::path_uuid(request, "id");
    co_await ctx.db.transact(
        [&](db::transaction& tx) { cancel_transfer(tx, lock_own_ticket(tx, ticket_id, viewer.user_id)); });
    co_return http::response::redirect("/tickets");
}

async::task<http::response> handle_set_attendee_name(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto name = form.text_if_sent("name").value_or("");
    form.reject_unread_fields();
    const auto ticket_id = site::path_uuid(request, "id");
    auto change = [&](db::transaction& tx) {
        set_attendee_name(tx, lock_own_ticket(tx, ticket_id, viewer.user_id), name);
    };
    action_outcome after;
    after.error = co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact(change));
    if (after.error.empty())
        co_return http::response::redirect("/tickets");
    co_return co_await render_action_page(ctx, request, viewer, "ticket_name", after);
}

async::task<http::response> handle_return_ticket(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto parts =
        site::validate_number(form.text("parts"), "parts", 0, std::numeric_limits<std::int64_t>::max());
    const bool is_request = form.text_if_sent("ask").has_value();
    form.reject_unread_fields();
    const auto ticket_id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    auto change = [&](db::transaction& tx) {
        return_ticket(tx, ctx.keys, by, ticket_id, viewer.user_id, parts, is_request);
    };
    action_outcome after;
    after.error = co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact(change));
    if (after.error.empty())
        co_return http::response::redirect("/tickets/" + base::to_string(ticket_id) + "/return");
    co_return co_await render_action_page(ctx, request, viewer, "ticket_return", after);
}

// Opening the page changes nothing, because messengers open links for their previews. The page names no person.
async::task<http::response> accept_transfer_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto& secret = request.path_parameters.at("secret_offer");
    const auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"is_open", false}, {"is_authenticated", viewer.is_authenticated()}};
        if (const auto offered = find_pending_transfer(tx, secret)) {
            out.update(ticket_summary_data(tx, ctx, viewer, *offered));
            out.update({{"is_open", true}, {"is_own", offered->holder_id == viewer.user_id},
                {"accept_path", transfer_link_path(secret)},
                {"sign_in", "/login?next=" + base::percent_encode(transfer_link_path(secret))}});
        }
        return out;
    });
    auto part = ctx.pages.render_content("ticket_accept_transfer", data, site::reader_of(viewer));
    part.is_unlisted = true;
    co_return site::to_response(part, data["is_open"] == true ? 200 : 404);
}

async::task<http::response> handle_accept_transfer(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::submitted_form(request).reject_unread_fields();
    const auto& secret = request.path_parameters.at("secret_offer");
    const auto by = viewer.as_actor(request);
    bool is_delegated_session = false;
    bool is_accepted = false;
    co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
        const auto offered = find_pending_transfer(tx, secret);
        is_delegated_session = offered && is_author_issued_session(tx, viewer.session_id, offered->course_id);
        is_accepted = !is_delegated_session && accept_transfer(tx, by, secret, viewer.user_id).has_value();
    })); // the error text is dropped, because accept_transfer_page() explains each failure itself
    // Holding another author's ticket ends an author-issued session, which may be the person's only way to sign in.
    if (is_delegated_session)
        co_return redirect_to_sign_in_setup(transfer_link_path(secret));
    if (is_accepted)
        co_return http::response::redirect("/tickets");
    co_return co_await accept_transfer_page(ctx, request, viewer);
}

} // namespace

std::vector<site::inner_route> ticket_action_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/tickets/{id}/transfer", action_page_handler(ctx, "ticket_transfer")},
        {"POST", "/tickets/{id}/transfer", by(handle_create_transfer)},
        {"POST", "/tickets/{id}/keep", by(handle_cancel_transfer)},
        {"GET", "/tickets/{id}/name", action_page_handler(ctx, "ticket_name")},
        {"POST", "/tickets/{id}/name", by(handle_set_attendee_name)},
        {"GET", "/tickets/{id}/return", action_page_handler(ctx, "ticket_return")},
        {"POST", "/tickets/{id}/return", by(handle_return_ticket)},
        {"GET", "/accept-ticket/{secret_offer}", by(accept_transfer_page)},
        {"POST", "/accept-ticket/{secret_offer}", by(handle_accept_transfer)},
    };
}

} // namespace coursegate::box_office
