#include "storage/affected_subscriptions.hpp"
#include "domain/input_checks.hpp"

#include "storage/orders/order_sql_helpers.hpp"
#include "storage/payments.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(subscribed_product, (), (product_id, title, subscriptions))
BOOST_DESCRIBE_STRUCT(subscriber_card, (), (user_id, email, title, token, provider_object_id))

namespace {

constexpr db::statement select_subscribed_products{"billing.select_subscribed_products", R"(
    select p.product_id, p.title, count(*) as subscriptions
    from billing.subscriptions s join billing.orders o on o.order_id = s.subscription_id join billing.products p using (product_id)
    where o.seller_id = $1 and s.state <> 'cancelled' and s.pending_cancel_reason is null group by 1, 2 order by 2, 1)"};

constexpr db::statement request_seller_cancellations{"billing.request_seller_cancellations", R"(
    update billing.subscriptions s set pending_cancel_reason = 'seller', due_at = now() from billing.orders o
    where o.order_id = s.subscription_id and o.product_id = $1 and s.state <> 'cancelled' and s.pending_cancel_reason is null)"};

constexpr db::statement select_subscriber_cards{"billing.select_subscriber_cards", R"(
    select o.user_id, billing.receipt_email(o) as email, o.title, m.token, p.provider_object_id
    from billing.subscriptions s join billing.saved_methods m using (payment_id) join billing.payments p using (payment_id)
    join billing.orders o using (order_id)
    where p.account_id = $1 and s.state <> 'cancelled' and not p.is_test order by p.succeeded_at)"};

} // namespace

std::vector<subscribed_product> list_subscribed_products(db::transaction& tx, const base::uuid& seller_id)
{
    return db::read_all<subscribed_product>(tx.exec(select_subscribed_products, seller_id));
}

void end_product_subscriptions(
    db::transaction& tx, const site::actor& by, const product& product, std::int64_t confirmed)
{
    const std::int64_t ending = tx.exec(request_seller_cancellations, product.product_id).affected_rows();
    if (ending > confirmed)
        throw validation_error("subscriptions_ending",
            texts::msg("Nothing was cancelled. Check the number of subscriptions, and confirm it."));
    if (ending == 0)
        return;
    tx.wake_after_commit(std::string(subscriptions_topic));
    site::write_audit(tx, service, by, "product.end_subscriptions",
        seller_audit_target(tx, product.seller_id, "product/" + base::to_string(product.product_id)), nullptr,
        {{"title", product.title}, {"subscriptions", ending}});
}

std::vector<subscriber_card> list_subscriber_cards(db::transaction& tx, const base::uuid& account_id)
{
    return db::read_all<subscriber_card>(tx.exec(select_subscriber_cards, account_id));
}

} // namespace coursegate::billing
