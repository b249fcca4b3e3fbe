// The forms with which a seller's staff change an order. Each form is one transaction, and takes effect once
// however often it is sent.
#include "domain/input_checks.hpp"
#include "handlers/seller_pages/order_details.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/payments.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/refunds/returned_item_refunds.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/site/money_input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>
#include <functional>
#include <limits>

namespace coursegate::billing {
namespace {

using texts::msg;
using order_change = std::function<void(db::transaction& tx, const order& order)>;

const refund_fields empty_refund_fields;

money parse_amount_field(const std::string& text, currency currency)
{
    return site::parse_money_input(text, currency, "amount").amount;
}

// Checks that the visitor may change the order, and runs `change` on it. Then shows the order's page, with
// the error if there was one.
async::task<http::response> apply_order_action(const context& ctx, http::request& request,
    const visitor& viewer, site::idempotent_call call, order_change change, refund_fields form_values)
{
    const auto id = site::path_uuid(request, "id");
    const std::function<void(db::transaction&)> work = [&](db::transaction& tx) {
        change(tx, load_managed_order(tx, viewer, id));
    };
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, apply_change_once(ctx, call, work));
    if (!error.empty())
        co_return co_await render_order_page(ctx, viewer, id, error, form_values);
    co_return http::response::redirect(path_of_order(id));
}

template <class T>
bool contains_id(const std::vector<T>& all, base::uuid T::* id, const base::uuid& wanted_id)
{
    return std::ranges::find(all, wanted_id, id) != all.end();
}

void require_belongs_to_order(bool belongs)
{
    if (!belongs)
        throw site::not_found("This record does not belong to this order.");
}

} // namespace

// With "returned", refunds one item instead of an amount. The field holds the number of items already refunded when
// the page was rendered, so two people who refund the same item refund it once.
async::task<http::response> handle_refund_order(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto amount = form.text_or("amount", "0");
    const bool revokes_access = form.text_or("revokes_access", "") == "on";
    const auto reason = form.text("reason");
    const auto returned = form.text_if_sent("returned");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        refund_decision decision;
        decision.order_id = order.order_id;
        decision.amount = parse_amount_field(amount, order.total.currency);
        decision.revokes_access = revokes_access;
        decision.reason = validate_form_line(reason, "reason", 500);
        if (!returned) {
            authorize_and_refund(tx, by, viewer, decision);
            return;
        }
        if (*returned != std::to_string(load_order_for_update(tx, order.order_id).returned))
            throw validation_error("returned",
                msg("Part of this order was refunded after you opened this page. Review the order again."));
        refund_items_as_staff(tx, by, order.order_id, 1, decision.reason);
    };
    const refund_fields form_values{amount, reason, returned ? order_form::item_refund : order_form::refund};
    co_return co_await apply_order_action(ctx, request, viewer, call, change, form_values);
}

// Approves or declines a refund request: "grant" has the amount shown on the button, in the currency's minor unit;
// otherwise "answer" has the reason for declining.
async::task<http::response> handle_refund_decision(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto grant = form.text_if_sent("grant");
    const auto answer = form.text_or("answer", "");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        if (!grant)
            return decline_refund(tx, by, order.order_id, answer);
        const auto parts =
            site::validate_number(*grant, "grant", 0, std::numeric_limits<std::int64_t>::max());
        approve_refund(tx, by, order.order_id, {parts, order.total.currency},
            ctx.pages.text(viewer.language, msg("requested by the buyer")));
    };
    co_return co_await apply_order_action(ctx, request, viewer, call, change, empty_refund_fields);
}

async::task<http::response> handle_cancel_order(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        if (const auto locked = load_order_for_update(tx, order.order_id);
            locked.state == order_state::open &&
            amount_due(tx, locked) != locked.total) // cancelling causes a refund
            require_shop_permission(viewer, find_seller(tx, order.seller_id).value(), right::refunds);
        cancel_order(tx, by, order.order_id);
    };
    co_return co_await apply_order_action(ctx, request, viewer, call, change, empty_refund_fields);
}

// A bank transfer has arrived. An empty "payment" means the remainder after a transfer that was too small.
async::task<http::response> handle_confirm_bank_transfer(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto payment_param = form.text_or("payment", "");
    const auto amount = form.text("amount");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        const auto payment_id = payment_param.empty() ? add_transfer_for_rest(tx, order.order_id)
                                                      : site::validate_uuid(payment_param, "payment");
        require_belongs_to_order(
            contains_id(list_order_payments(tx, order.order_id), &payment::payment_id, payment_id));
        // Only staff confirm that the money arrived.
        require_gift_permission(viewer, find_product(tx, order.product_id).value());
        confirm_bank_transfer(tx, by, payment_id, parse_amount_field(amount, order.total.currency));
    };
    co_return co_await apply_order_action(ctx, request, viewer, call, change, empty_refund_fields);
}

// Resolves a stuck refund: staff have sent the money manually, ask for a retry at the provider, or had recorded a
// transfer by mistake.
async::task<http::response> handle_resolve_stuck_refund(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto refund_id = site::validate_uuid(form.text("refund"), "refund");
    const auto action = form.text("intent");
    const auto proof = form.text_or("proof", "");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        require_belongs_to_order(
            contains_id(list_order_refunds(tx, order.order_id), &refund::refund_id, refund_id));
        if (action == "again")
            retry_refund(tx, by, refund_id);
        else if (action == never_arrived)
            mark_never_arrived(tx, by, refund_id);
        else
            mark_refunded_manually(tx, by, refund_id, validate_form_line(proof, "proof", 500));
    };
    co_return co_await apply_order_action(ctx, request, viewer, call, change, empty_refund_fields);
}

// Opens a dispute (a buyer's bank demands the money back), or records the bank's decision.
async::task<http::response> handle_dispute(const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto action = form.text("intent");
    const auto id = site::validate_uuid(form.text("id"), "id"); // to open: a payment; to close: a dispute
    const auto amount = form.text_or("amount", "");
    const auto note = form.text_or("note", "");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        if (action == "open") {
            require_belongs_to_order(
                contains_id(list_order_payments(tx, order.order_id), &payment::payment_id, id));
            open_dispute(tx, by, id, parse_amount_field(amount, order.total.currency),
                validate_form_line(note, "note", 500));
        }
        else {
            require_belongs_to_order(
                contains_id(list_order_disputes(tx, order.order_id), &dispute::dispute_id, id));
            close_dispute(tx, by, id, action == "won" ? dispute_outcome::won : dispute_outcome::lost);
        }
    };
    const refund_fields form_values{amount, note, action == "open" ? order_form::dispute : order_form::other};
    co_return co_await apply_order_action(ctx, request, viewer, call, change, form_values);
}

async::task<http::response> handle_cancel_subscription(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const order_change change = [&](db::transaction& tx, const order& order) {
        cancel_subscription_as_seller(tx, by, order.subscription_id.value_or(order.order_id));
    };
    co_return co_await apply_order_action(ctx, request, viewer, call, change, empty_refund_fields);
}

} // namespace coursegate::billing
