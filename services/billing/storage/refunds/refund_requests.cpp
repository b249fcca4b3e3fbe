#include "storage/refunds/refund_requests.hpp"
#include "storage/sellers/sale_notifications.hpp"

#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/seller_terms.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(refund_request_status, (), (state, reason, answer))
BOOST_DESCRIBE_STRUCT(pending_refund_request, (), (order_id, number, reason))

namespace {

using texts::msg;

constexpr db::statement select_request{"billing.select_request",
    "select state, reason, answer, requested_at from billing.refund_requests where order_id = $1"};

// An order counts as used only if it has nothing but goods, such as exam attempts, and the buyer has used one.
constexpr db::statement select_is_used{"billing.select_is_used", R"(
    select from billing.orders o where order_id = $1
      and not exists (select from jsonb_to_recordset(o.contents) as c(item_id uuid) where c.item_id is null)
      and exists (select from billing.v_used_goods u where u.order_id = o.order_id))"};

// The listing of a cancelled event keeps its price and its end of sale, but has no start time.
constexpr db::statement select_is_cancelled{"billing.select_is_cancelled", R"(
    select from billing.v_listings
    where item_id = $1 and amount is not null and sells_until is not null and event_starts_at is null)"};

constexpr db::statement select_consequences{"billing.select_consequences", R"(
    select distinct t.on_refund from billing.v_bought_goods b join billing.v_goods_terms t using (item_id)
    where b.order_id = $1 and not exists (select from billing.v_used_goods u
      where u.order_id = b.order_id and u.item_id = b.item_id) order by 1)"};

constexpr db::statement insert_request{
    "billing.insert_request", "insert into billing.refund_requests (order_id, reason) values ($1, $2)"};

constexpr db::statement update_request{"billing.update_request",
    "update billing.refund_requests set state = $2, answer = $3 where order_id = $1"};

constexpr db::statement select_waiting_requests{"billing.select_waiting_requests", R"(
    select order_id, o.number, r.reason from billing.refund_requests r join billing.orders o using (order_id)
    where o.seller_id = $1 and r.state = 'requested' and o.state = 'paid' order by r.requested_at)"};

constexpr db::statement blank_requests{"billing.blank_requests",
    "update billing.refund_requests set reason = '', answer = '' where order_id = any ($1)"};

} // namespace

bool is_event_cancelled(db::transaction& tx, const base::uuid& product_id)
{
    return !tx.exec(select_is_cancelled, product_id).empty();
}

refund_request_status load_refund_request(db::transaction& tx, const order& order)
{
    const auto found = tx.exec(select_request, order.order_id);
    auto out = db::read_first<refund_request_status>(found).value_or(refund_request_status{});
    if (order.state != order_state::paid || !order.paid_at)
        return out;
    out.left = order.total;
    out.left.parts -= order.withheld_amount;
    const auto requested_at =
        found.empty() ? base::now() : db::get<base::time_point>(found[0], "requested_at");
    bool has_refund_since = false;
    for (const auto& refund : list_order_refunds(tx, order.order_id))
        if (!refund.is_automatic && refund.amount.currency == order.total.currency) {
            out.left.parts -= refund.amount.parts;
            has_refund_since = has_refund_since || refund.decided_at >= requested_at;
        }
    out.left.parts = std::min(out.left.parts, refundable_amount(tx, order).parts); // the rest may be disputed
    out.is_used = !tx.exec(select_is_used, order.order_id).empty();
    out.consequences = db::column<std::string>(tx.exec(select_consequences, order.order_id), "on_refund");
    const bool is_used_up = (order.ends_at && *order.ends_at <= base::now()) || out.is_used;
    out.can_request = found.empty() && !order.is_complimentary && out.left.parts > 0 && !is_used_up;
    const auto terms = find_seller_terms(tx, order.seller_id, order.created_at);
    if (auto percent = terms ? terms->refund_percent(requested_at - *order.paid_at) : std::nullopt) {
        if (*percent > 0 && order.total.currency == currency::stars) // Telegram returns all Stars or none
            percent = 100;
        // The refund schedule is for a buyer who changes their mind, and does not cut the price of what the seller has
        // cancelled.
        if (*percent < 100 && is_event_cancelled(tx, order.product_id))
            percent = 100;
        const auto retained_parts =
            prorate_amount(order.total, order.quantity - order.returned, order.quantity).parts *
            (100 - *percent) / 100;
        out.due = money{std::max<std::int64_t>(0, out.left.parts - retained_parts), order.total.currency};
        // A refund by any means settles the request once it covers what is due.
        if (out.state == refund_request_state::requested && has_refund_since && *percent > 0 &&
            out.due->parts == 0)
            out.state = refund_request_state::granted;
    }
    out.is_pending = out.state == refund_request_state::requested;
    return out;
}

void request_refund(db::transaction& tx, const base::uuid& order_id, const std::string& reason)
{
    const auto order = load_order_for_update(tx, order_id);
    const auto status = load_refund_request(tx, order);
    if (status.state)
        return;
    if (!status.can_request)
        throw validation_error("reason", msg("This order has no refundable amount. Contact the seller."));
    const auto explanation = validate_form_line(reason, "reason", 500);
    if (explanation.empty())
        throw validation_error("reason", msg("Enter a short reason for the seller."));
    add_refund_request(tx, order, explanation);
}

void add_refund_request(db::transaction& tx, const order& order, const std::string& reason)
{
    tx.exec(insert_request, order.order_id, reason);
    const auto id = base::to_string(order.order_id);
    for (const auto& user_id : list_staff_to_notify(tx, order.seller_id, "refunds")) {
        events::notification_requested notification(events::sender::school(), user_id,
            "sale/" + id + "/refund-asked", msg("A buyer requested a refund"),
            msg("“{title}”, order {number}"),
            {{"title", order.title}, {"number", std::to_string(order.number)}});
        notification.set_link("/admin/sales/orders/" + id, msg("View order"));
        outbox::add(tx, "billing", notification);
    }
}

void approve_refund(db::transaction& tx, const site::actor& by, const base::uuid& order_id,
    const money& amount, const std::string& reason)
{
    const auto status = load_refund_request(tx, load_order_for_update(tx, order_id));
    if (!status.is_pending)
        return;
    const auto offered = status.due && status.due->parts > 0 ? *status.due : status.left;
    if (amount.parts != offered.parts)
        throw validation_error(
            "grant", msg("The amount has changed since you opened this page. Review it and try again."));
    tx.exec(update_request, order_id, refund_request_state::granted, std::string());
    issue_refund(tx, by, {.order_id = order_id, .amount = amount, .revokes_access = true, .reason = reason});
}

void decline_refund(
    db::transaction& tx, const site::actor& by, const base::uuid& order_id, const std::string& answer)
{
    const auto order = load_order_for_update(tx, order_id);
    if (!load_refund_request(tx, order).is_pending)
        return;
    const auto reason = validate_form_line(answer, "answer", 500);
    if (reason.empty())
        throw validation_error("answer", msg("Enter a short reason for the buyer."));
    tx.exec(update_request, order_id, refund_request_state::declined, reason);
    const auto id = base::to_string(order_id);
    events::notification_requested notification(events::sender::reply(), order.user_id,
        "order/" + id + "/refund-declined", msg("The seller declined the refund request"),
        msg("“{title}”, order {number}"), {{"title", order.title}, {"number", std::to_string(order.number)}});
    notification.topic = events::topics::purchases;
    notification.set_link("/purchases/" + id, msg("View order"));
    if (!is_buyer_deleted(tx, order.user_id))
        outbox::add(tx, "billing", notification, site::cause_of(by));
    site::write_audit(tx, "billing", by, "order.decline_refund",
        seller_audit_target(tx, order.seller_id, "order/" + std::to_string(order.number)), nullptr, nullptr);
}

std::vector<pending_refund_request> pending_refund_requests(db::transaction& tx, const base::uuid& seller_id)
{
    auto out = db::read_all<pending_refund_request>(tx.exec(select_waiting_requests, seller_id));
    std::erase_if(out, [&](const pending_refund_request& request) {
        return !list_order_refunds(tx, request.order_id).empty() &&
               !load_refund_request(tx, find_order(tx, request.order_id).value()).is_pending;
    });
    return out;
}

void anonymize_refund_requests(db::transaction& tx, const std::vector<base::uuid>& orders)
{
    tx.exec(blank_requests, orders);
}

} // namespace coursegate::billing
