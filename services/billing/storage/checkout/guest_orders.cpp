#include "storage/checkout/guest_orders.hpp"

#include "storage/orders/order_sql_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/products.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

constexpr db::statement select_guest_order{"billing.select_guest_order", R"(
    select from billing.orders where order_id = $1
      or user_id = $2 and product_id = $3 and state = 'paid' and granted_free_by is not null and quantity > returned)"};

} // namespace

void create_guest_order(db::transaction& tx, const events::free_order_requested& event)
{
    lock_buyer_and_orders(tx, event.user_id);
    if (!tx.exec(select_guest_order, event.order_id, event.user_id, event.product_id).empty())
        return;
    site::actor by;
    by.principal = "user/" + base::to_string(event.staff_id);
    order_input gift;
    gift.order_id = event.order_id;
    gift.product_id = event.product_id;
    gift.user_id = event.user_id;
    gift_product(tx, by, gift);
}

void notify_guest_order_failed(db::transaction& tx, const events::free_order_requested& event)
{
    using texts::msg;
    const auto product = find_product(tx, event.product_id);
    events::notification_requested notification(events::sender::school(), event.staff_id,
        "order/" + base::to_string(event.order_id) + "/not-given", msg("A guest did not get a ticket"),
        msg("“{title}” could not be given to your guest. Check that seats are left, and add the guest again."),
        {{"title", product ? product->title : base::to_string(event.product_id)}});
    outbox::add(tx, service, notification);
}

} // namespace coursegate::billing
