// The API for ticket actions (transfer, attendee name, return) and for signing key rotation.
#include "domain/link_secret.hpp"
#include "handlers/tickets/routes.hpp"
#include "storage/tickets/returns.hpp"
#include "storage/tickets/transfers.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <functional>

namespace coursegate::box_office {
namespace {

site::stored_response ticket_response(const ticket& ticket)
{
    return site::json_response(200,
        {{"ticket_id", site::json_of(ticket.ticket_id)}, {"show_id", site::json_of(ticket.show_id)},
            {"number", ticket.number}, {"name", ticket.holder_name}, {"state", site::json_of(ticket.state)},
            {"has_pending_transfer", ticket.has_pending_transfer},
            {"request", site::json_of(ticket.request)}});
}

// Runs `action` on the caller's ticket of the path, and responds with its result.
async::task<http::response> run_ticket_action(const context& ctx, http::request& request,
    const visitor& viewer, std::function<site::stored_response(db::transaction&, const ticket&)> action)
{
    const auto ticket_id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by,
        [&](db::transaction& tx) { return action(tx, lock_own_ticket(tx, ticket_id, viewer.user_id)); });
}

async::task<http::response> create_transfer_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader(request).reject_unread_fields();
    return run_ticket_action(ctx, request, viewer, [&ctx](db::transaction& tx, const ticket& ticket) {
        const auto secret = create_transfer_link(tx, ticket);
        return site::json_response(
            201, {{"secret", secret}, {"url", ctx.site_url + transfer_link_path(secret)}});
    });
}

async::task<http::response> cancel_transfer_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return run_ticket_action(ctx, request, viewer, [](db::transaction& tx, const ticket& ticket) {
        cancel_transfer(tx, ticket);
        return site::stored_response{204, ""};
    });
}

async::task<http::response> set_attendee_name_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto name = body.text("name");
    body.reject_unread_fields();
    return run_ticket_action(ctx, request, viewer, [name](db::transaction& tx, const ticket& ticket) {
        set_attendee_name(tx, ticket, name);
        return ticket_response(find_ticket(tx, ticket.ticket_id).value());
    });
}

async::task<http::response> accept_transfer_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto secret = body.text("secret");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto accepted = accept_transfer(tx, by, secret, viewer.user_id);
        if (!accepted)
            throw site::not_found("This transfer link is no longer valid.", "secret");
        return ticket_response(*accepted);
    });
}

async::task<http::response> get_refund_terms_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto ticket_id = site::path_uuid(request, "id");
    const auto terms = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return load_refund_terms(tx, load_own_ticket(tx, ticket_id, viewer.user_id));
    });
    nlohmann::json out{{"is_possible", terms.denial_reason.empty()}};
    if (terms.denial_reason.empty())
        out.update({{"needs_approval", terms.needs_approval}, {"percent", terms.percent},
            {"currency", base::to_string(terms.amount.currency)},
            {"amount", base::to_decimal_string(terms.amount)}});
    else
        out["blocked_reason"] = terms.denial_reason;
    co_return http::response::json(200, out);
}

async::task<http::response> return_ticket_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto currency = base::parse_currency(body.text("currency"));
    if (!currency)
        throw site::invalid(
            "currency", "The currency must match the refund terms of the ticket, such as RUB.");
    const auto amount = base::parse_money(body.text("amount"), *currency);
    if (!amount)
        throw site::invalid("amount", "The amount must be a decimal number, such as 500.00.");
    const bool needs_approval = body.flag("needs_approval");
    body.reject_unread_fields();
    const auto ticket_id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return ticket_response(
            return_ticket(tx, ctx.keys, by, ticket_id, viewer.user_id, amount->parts, needs_approval));
    });
}

async::task<http::response> rotate_signing_key_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    if (!rights_of(viewer).changes_all)
        throw site::request_error(
            site::error_kind::forbidden, site::slug::forbidden, "Only an admin can rotate the signing key.");
    site::body_reader body(request);
    const bool is_compromised = body.flag("is_compromised");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(201, {{"number", rotate_signing_key(tx, ctx.keys, by, is_compromised)}});
    });
}

} // namespace

std::vector<site::inner_route> ticket_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"POST", "/v1/me/tickets/{id}/transfer", by(create_transfer_route)},
        {"DELETE", "/v1/me/tickets/{id}/transfer", by(cancel_transfer_route)},
        {"PUT", "/v1/me/tickets/{id}/name", by(set_attendee_name_route)},
        {"GET", "/v1/me/tickets/{id}/return", by(get_refund_terms_route)},
        {"POST", "/v1/me/tickets/{id}/return", by(return_ticket_route)},
        {"POST", "/v1/me/accepted-tickets", by(accept_transfer_route)},
        {"POST", "/v1/ticket-keys", by(rotate_signing_key_route)},
    };
}

} // namespace coursegate::box_office
