#include "storage/refunds/returned_item_refunds.hpp"

#include "domain/input_checks.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

constexpr db::statement count_returned{"billing.count_returned", R"(
    update billing.orders set returned = returned + $2 where order_id = $1
    returning array(select distinct course_id from billing.order_goods where order_id = $1) as courses)"};

constexpr db::statement select_due_orders{
    "billing.select_due_orders", "select order_id from billing.due_returns order by order_id"};

constexpr db::statement select_due_return{"billing.select_due_return", R"(
    select unit_count, requested_by, case when unit_count = 0 then
        (select left(string_agg(title, ', '), 500) from billing.v_goods where item_id = any (items)) end as titles
    from billing.due_returns where order_id = $1)"};

// The items $2 to $3, as one row for each percentage.
constexpr db::statement select_due_percents{"billing.select_due_percents", R"(
    select count(*) as unit_count, percent from generate_series($2::int, $3::int) n cross join lateral (
      select greatest(0, least(100, min(percents[n]))) as percent from billing.v_returned_goods where order_id = $1) r
    group by percent order by min(n))"};

} // namespace

void refund_items(db::transaction& tx, const site::actor& by, const base::uuid& order_id, int quantity,
    const std::string& reason, int percent)
{
    const auto order = load_order_for_update(tx, order_id);
    const int left = order.state == order_state::paid ? order.quantity - order.returned : 0;
    if (quantity < 1 || quantity > left)
        throw validation_error("unit_count", texts::msg("Items that can still be refunded: {n}."),
            {{"n", std::to_string(left)}});
    const auto cause = site::cause_of(by);
    const auto amount = refund_prorated_share(tx, by, order, quantity, percent, reason);
    const auto updated = tx.exec(count_returned, order_id, quantity);
    if (quantity == left)
        revoke_order_access(tx, order_id, cause);
    else {
        std::vector<events::envelope> envelopes;
        for (const auto course_id : db::get<std::vector<std::int64_t>>(updated[0], "courses"))
            envelopes.push_back(entitlement_changed_event(order.user_id, course_id, cause));
        outbox::add_envelopes(tx, envelopes);
    }
    site::write_audit(tx, service, by, "order.return",
        seller_audit_target(tx, order.seller_id, "order/" + std::to_string(order.number)), nullptr,
        {{"unit_count", quantity}, {"amount", to_decimal_string(amount)},
            {"currency", to_string(amount.currency)}, {"reason", reason}});
}

void refund_items_as_staff(db::transaction& tx, const site::actor& by, const base::uuid& order_id,
    int quantity, const std::string& reason)
{
    const auto locked = load_order_for_update(tx, order_id);
    if (locked.total.currency == currency::stars && locked.total.parts > 0 &&
        quantity < locked.quantity - locked.returned)
        throw validation_error("unit_count", texts::msg("Telegram refunds a payment in Stars only in full."));
    refund_items(tx, by, order_id, quantity, reason);
}

std::vector<base::uuid> orders_with_due_returns(db::transaction& tx)
{
    return read_order_ids(tx.exec(select_due_orders));
}

void refund_returned_items(db::transaction& tx, const base::uuid& order_id)
{
    const auto order = load_order_for_update(tx, order_id);
    for (const auto& row : tx.exec(select_due_return, order_id)) {
        site::actor by;
        by.principal = db::get<std::string>(row, "requested_by");
        if (const auto quantity = db::get<int>(row, "unit_count"); quantity > 0)
            for (const auto& tier : tx.exec(select_due_percents, order_id, order.returned + 1, quantity))
                refund_items(
                    tx, by, order_id, db::get<int>(tier, "unit_count"), "", db::get<int>(tier, "percent"));
        else
            add_refund_request(tx, order, db::get_optional<std::string>(row, "titles").value_or(order.title));
    }
}

} // namespace coursegate::billing
