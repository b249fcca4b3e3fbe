#include "integrations/billing/storage/subscriptions.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(buyer_subscription, (),
    (subscription_id, title, renews_at, paid_until, unpaid_order_id, grace_ends_at, is_on_hold, is_blocked))

namespace {

constexpr db::statement select_buyer_subscriptions{"telegram.select_buyer_subscriptions", R"(
    select subscription_id, title, amount, currency, renews_at, paid_until, unpaid_order_id, grace_ends_at,
      hold_reason is not null as is_on_hold, is_blocked
    from billing.v_subscriptions where user_id = $1 and state <> 'cancelled' order by renews_at, subscription_id)"};

} // namespace

std::vector<buyer_subscription> read_buyer_subscriptions(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<buyer_subscription> out;
    for (const auto& r : tx.exec(select_buyer_subscriptions, user_id))
        out.emplace_back(db::read<buyer_subscription>(r)).amount = {db::get<std::int64_t>(r, "amount"),
            base::parse_currency(db::get<std::string>(r, "currency")).value()};
    return out;
}

} // namespace coursegate::telegram_bot
