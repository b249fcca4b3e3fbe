#include "domain/renewal_decision.hpp"

#include "domain/payment_limits.hpp"

#include "coursegate/base/enum_names.hpp"

#include <algorithm>
#include <array>

namespace coursegate::billing {
namespace {

constexpr std::int64_t max_star_subscription_price = 10'000;
constexpr std::chrono::minutes access_margin{30};
constexpr std::chrono::minutes recheck_interval{15};

constexpr base::enum_names<cancel_reason, 9> cancel_reasons{{{{cancel_reason::buyer, "buyer"},
    {cancel_reason::seller, "seller"}, {cancel_reason::refund, "refund"}, {cancel_reason::dispute, "dispute"},
    {cancel_reason::erasure, "erasure"}, {cancel_reason::goods_ended, "goods_ended"},
    {cancel_reason::replaced, "replaced"}, {cancel_reason::payment_failed, "payment_failed"},
    {cancel_reason::method_revoked, "method_revoked"}}}};

// Card networks fine merchants who repeat other declines, so an unknown reason is not retried. The sources are
// docs.stripe.com/declines/codes and yookassa.ru/developers/payments/declined-payments.
constexpr auto temporary_declines = std::to_array<std::string_view>({"insufficient_funds", "general_decline",
    "generic_decline", "do_not_honor", "issuer_unavailable", "issuer_not_available", "internal_timeout",
    "processing_error", "reenter_transaction", "try_again_later", "approve_with_id", "card_velocity_exceeded",
    "withdrawal_count_limit_exceeded", "payment_method_limit_exceeded"});

renewal_step wait_until(base::time_point t)
{
    return {renewal_action::wait, t};
}

renewal_step cancel_for(cancel_reason why)
{
    return {renewal_action::cancel, {}, why};
}

renewal_step decide_past_due(const renewal_state& s)
{
    if (s.grace_days_left == 0)
        return cancel_for(cancel_reason::payment_failed);
    if (s.now < s.retry_at)
        return wait_until(s.retry_at);
    const bool may_retry = s.charge == charge_status::declined && !s.is_paused;
    return {may_retry ? renewal_action::retry_charge : renewal_action::use_grace_day};
}

// We cannot delay Telegram's charge, so goods that are paused just before it end the subscription.
renewal_step decide_provider_charge(const renewal_state& s)
{
    const auto last_check = s.renews_at - charge_lead_time;
    if (s.now < last_check)
        return wait_until(last_check);
    return s.is_paused ? cancel_for(cancel_reason::goods_ended) : wait_until(s.now + recheck_interval);
}

renewal_step decide_own_charge(const renewal_state& s)
{
    if (s.now < s.renews_at)
        return wait_until(s.renews_at);
    if (!s.is_paused)
        return {renewal_action::charge};
    return s.now > s.renews_at + std::chrono::days(grace_days) ? cancel_for(cancel_reason::goods_ended)
                                                               : wait_until(s.now + recheck_interval);
}

renewal_step decide_payment(const renewal_state& s)
{
    // Visa and Mastercard ask for a week's notice of a charge that comes less often than every six months.
    const auto remind_at = s.renews_at - std::chrono::days(s.is_yearly ? 7 : 3);
    if (s.lost_cancellation)
        return cancel_for(*s.lost_cancellation);
    if (s.is_replaced)
        return cancel_for(cancel_reason::replaced);
    if (!s.is_renewal_reminder_sent && !s.is_past_due &&
        s.now < remind_at) // until then a seller may withdraw a product for a while
        return wait_until(remind_at);
    if (s.have_goods_ended || s.is_order_cancelled)
        return cancel_for(cancel_reason::goods_ended);
    if (s.is_order_expired)
        return cancel_for(cancel_reason::payment_failed);
    if (s.charge == charge_status::revoked)
        return cancel_for(cancel_reason::method_revoked);
    if (s.charge == charge_status::pending)
        return wait_until(s.now + recheck_interval);
    if (s.is_past_due)
        return decide_past_due(s);
    if (s.charge != charge_status::none)
        return {renewal_action::begin_grace};
    if (!s.is_renewal_reminder_sent && !(s.is_charged_by_provider && s.now >= s.renews_at))
        return {renewal_action::remind};
    return s.is_charged_by_provider ? decide_provider_charge(s) : decide_own_charge(s);
}

} // namespace

bool provider_can_renew(std::string_view provider)
{
    return provider == "yookassa" || provider == "stripe" || provider == "stars";
}

bool can_renew(
    std::string_view provider, std::string_view term, const money& regular_price, const money& first_price)
{
    if (!provider_can_renew(provider) || first_price.parts <= 0 || !is_within_limits(provider, regular_price))
        return false;
    if (provider == "stars")
        return term == "month" && first_price == regular_price &&
               regular_price.parts <= max_star_subscription_price;
    return term == "month" || term == "year";
}

std::string_view to_string(cancel_reason r)
{
    return cancel_reasons.name_of(r);
}

cancel_reason parse_cancel_reason(std::string_view word)
{
    return cancel_reasons.find(word).value();
}

charge_status classify_decline(std::string_view detail)
{
    if (detail == "permission_revoked")
        return charge_status::revoked;
    return std::ranges::count(temporary_declines, detail) > 0 ? charge_status::declined
                                                              : charge_status::declined_for_good;
}

renewal_step decide_renewal(const renewal_state& s)
{
    const auto step = decide_payment(s);
    if (step.action != renewal_action::wait)
        return step;
    const auto extend_at = s.access_until - access_margin;
    if (s.now >= extend_at)
        return {renewal_action::extend_access};
    return wait_until(std::min(step.wait_until, extend_at));
}

} // namespace coursegate::billing
