#include "storage/payment_method_change.hpp"

#include "storage/renewal_state.hpp"
#include "storage/renewals.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::billing {
namespace {

constexpr db::statement select_saving_providers{"billing.select_saving_providers", R"(
    select provider from billing.provider_accounts where seller_id = $1 and (renewal = 'on' or renewal = 'off' and account_id = (
      select p.account_id from billing.subscriptions s join billing.payments p using (payment_id) where s.subscription_id = $2)))"};

constexpr db::statement select_early_period{"billing.select_early_period", R"(
    select period + 1 as period from billing.subscriptions
    where subscription_id = $1 and state = 'active' and renews_at > now() and hold_reason is null and pending_cancel_reason is null)"};

// A provider's page stays open for an hour at most. Payments that begin after the due time do not count, or a buyer
// could put the charge off for ever.
constexpr db::statement select_open_change{"billing.select_open_change", R"(
    select from billing.subscriptions s
    join billing.payments p on p.order_id = billing.renewal_order_id(s.subscription_id, s.period + 1)
    where s.subscription_id = $1 and p.charged_method_token is null and p.state in ('pending', 'requested', 'open')
      and p.created_at <= s.renews_at and least(coalesce(p.reselected_at, p.created_at), s.renews_at) > now() - interval '1 hour')"};

} // namespace

std::vector<provider_kind> list_saving_providers(db::transaction& tx, const order& order)
{
    if (!order.has_renewal_consent)
        return {};
    return db::column<provider_kind>(
        tx.exec(select_saving_providers, order.seller_id, order.subscription_id), "provider");
}

method_change_offer load_method_change_offer(db::transaction& tx, const subscription& subscription)
{
    const auto next = tx.exec(select_early_period, subscription.subscription_id);
    if (next.empty() ||
        subscription.amount.currency == currency::stars) // Telegram charges the buyer's balance
        return {};
    if (reason_to_postpone(
            load_renewal_state(tx, subscription.subscription_id))) // the money would be refunded
        return {};
    method_change_offer out{db::get<int>(next[0], "period"),
        list_payment_methods(tx, subscription.seller_id, subscription.user_id, subscription.amount)};
    const auto saving_providers =
        list_saving_providers(tx, find_order(tx, subscription.subscription_id).value());
    std::erase_if(out.providers,
        [&](const auto& provider) { return std::ranges::count(saving_providers, provider) == 0; });
    return out;
}

std::optional<payment> begin_method_change(
    db::transaction& tx, const base::uuid& subscription_id, int period, std::optional<provider_kind> provider)
{
    const auto offer = load_method_change_offer(tx, load_subscription_for_update(tx, subscription_id));
    if (offer.period != period || !provider || std::ranges::count(offer.providers, *provider) == 0)
        return std::nullopt;
    return find_or_create_payment(tx, open_next_period(tx, subscription_id), provider);
}

bool is_method_change_under_way(db::transaction& tx, const base::uuid& subscription_id)
{
    return !tx.exec(select_open_change, subscription_id).empty();
}

} // namespace coursegate::billing
