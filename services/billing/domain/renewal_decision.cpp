#include "domain/renewal_decision.hpp"

#include "domain/payment_limits.hpp"

#include <algorithm>
#include <array>

namespace coursegate::billing {
namespace {

constexpr std::int64_t max_star_subscription_price = 10'000;
constexpr std::chrono::minutes access_margin{30};
constexpr std::chrono::minutes recheck_interval{15};
constexpr std::chrono::hours hold_recheck_interval{1};
constexpr std::chrono::days grace{grace_days};

// Card networks fine merchants who repeat other declines, so an unknown reason is not retried. The sources are
// docs.stripe.com/declines/codes and yookassa.ru/developers/payments/declined-payments. "unknown_method" is ours: it never
// reached a bank, and the seller may enter the right keys again.
constexpr auto temporary_declines = std::to_array<std::string_view>({"insufficient_funds", "general_decline",
    "generic_decline", "do_not_honor", "issuer_unavailable", "issuer_not_available", "internal_timeout",
    "processing_error", "reenter_transaction", "try_again_later", "approve_with_id", "card_velocity_exceeded",
    "withdrawal_count_limit_exceeded", "payment_method_limit_exceeded", "unknown_method"});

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
    const bool may_retry = s.charge == charge_status::declined;
    return {may_retry ? renewal_action::retry_charge : renewal_action::use_grace_day};
}

// Visa and Mastercard ask for a week's notice of a charge that comes less often than every six months.
std::chrono::days reminder_notice(const renewal_state& s)
{
    return std::chrono::days(s.is_yearly ? 7 : 3);
}

bool is_provider_charge_awaited(const renewal_state& s)
{
    return s.is_charged_by_provider && s.charge == charge_status::none;
}

// The last moment at which we can prevent the charge.
base::time_point last_check_time(const renewal_state& s)
{
    return s.is_charged_by_provider ? s.renews_at - charge_lead_time : s.renews_at;
}

renewal_step decide_hold(const renewal_state& s, hold_reason why)
{
    const bool ends = why == hold_reason::archived;
    if (ends && s.now >= last_check_time(s))
        return cancel_for(cancel_reason::goods_ended);
    if (s.hold != why)
        return {.action = renewal_action::hold, .hold = why};
    const base::time_point next = s.now + hold_recheck_interval;
    return wait_until(ends ? std::min(next, last_check_time(s)) : next);
}

// Nobody pays for the time of a hold, nor for the day of notice after it.
base::time_point next_period_start(const renewal_state& s)
{
    if (is_provider_charge_awaited(s))
        return s.next_period_at;
    const auto start = std::max(s.next_period_at, s.period.usable_from);
    return s.hold ? std::max<base::time_point>(start, s.now + min_notice + charge_lead_time) : start;
}

renewal_step decide_charge(const renewal_state& s)
{
    if (s.is_past_due)
        return decide_past_due(s);
    if (s.charge != charge_status::none)
        return {renewal_action::begin_grace};
    if (!s.is_renewal_reminder_sent && !(s.is_charged_by_provider && s.now >= s.renews_at))
        return {renewal_action::remind};
    if (s.now < last_check_time(s))
        return wait_until(last_check_time(s));
    return s.is_charged_by_provider || s.is_buyer_paying ? wait_until(s.now + recheck_interval)
                                                         : renewal_step{renewal_action::charge};
}

renewal_step decide_payment(const renewal_state& s)
{
    if (s.lost_cancellation)
        return cancel_for(*s.lost_cancellation);
    if (s.period.is_replaced || s.is_order_cancelled)
        return cancel_for(cancel_reason::replaced);
    if (s.charge == charge_status::revoked)
        return cancel_for(cancel_reason::method_revoked);
    if (s.charge == charge_status::pending)
        return wait_until(s.now + recheck_interval);
    // A pause that is over before the reminder concerns no buyer. A ban does at once.
    const auto remind_at = s.renews_at - reminder_notice(s);
    const bool is_early = s.now < remind_at && !s.is_renewal_reminder_sent && !s.is_past_due;
    const auto why = reason_to_postpone(s);
    if (is_early && !s.hold && why != hold_reason::blocked)
        return wait_until(remind_at);
    if (why)
        return decide_hold(s, *why);
    if (const auto start = next_period_start(s); s.hold || start > s.next_period_at)
        return {renewal_action::reschedule, start};
    return decide_charge(s);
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

charge_status classify_decline(std::string_view detail)
{
    if (detail == "permission_revoked")
        return charge_status::revoked;
    return std::ranges::count(temporary_declines, detail) > 0 ? charge_status::declined
                                                              : charge_status::declined_for_good;
}

std::optional<hold_reason> reason_to_postpone(const renewal_state& s)
{
    if (s.period.hold)
        return s.period.hold;
    if (s.has_keys_of_other_mode)
        return hold_reason::payment_setup;
    // We cannot move Telegram's charge. After a short cover it pays for the time that follows, or a pass for a day
    // would earn a free month.
    const auto covered_until = std::max(s.next_period_at, s.period.usable_from);
    const auto tolerated = is_provider_charge_awaited(s)
                               ? std::max(s.now, s.renews_at) + star_period - grace
                               : std::max(s.now + reminder_notice(s), s.renews_at) + charge_lead_time;
    return covered_until > tolerated ? std::optional(hold_reason::covered) : std::nullopt;
}

bool is_charge_still_due(const renewal_state& s)
{
    return !s.lost_cancellation && !reason_to_postpone(s) && s.period.usable_from <= s.next_period_at;
}

bool is_payment_unwanted(const renewal_state& s)
{
    // Telegram's charge may pay for the time after a cover. A payment by hand has the dates of its order.
    return s.period.hold || (!s.is_charged_by_provider && reason_to_postpone(s) == hold_reason::covered);
}

base::time_point start_after_outage(const renewal_state& s)
{
    // A hold is free anyway. After a decline, only an outage that is longer than the grace counts.
    const bool was_locked_out =
        !s.hold && s.now > s.access_until && (!s.is_past_due || s.now > s.retry_at + grace);
    return was_locked_out ? std::max<base::time_point>(s.next_period_at, s.now - grace) : s.next_period_at;
}

renewal_step decide_renewal(const renewal_state& s)
{
    const auto step = decide_payment(s);
    if (const auto start = start_after_outage(s);
        step.action != renewal_action::cancel && start > s.next_period_at)
        return {renewal_action::make_up_outage, start};
    // The end of a course may be most of a year away, and that is too long to give for free.
    if (step.action != renewal_action::wait || s.hold == hold_reason::course_ending)
        return step;
    // Access is extended ahead of need, so that it does not depend on billing running at the last moment.
    if (s.access_until < s.next_period_at + grace)
        return {renewal_action::extend_access, s.next_period_at + grace};
    const bool is_overdue = !s.is_past_due && s.now > s.next_period_at + min_notice;
    const std::chrono::minutes margin = is_overdue ? grace : access_margin;
    if (s.now >= s.access_until - margin)
        return {renewal_action::extend_access, s.now + (is_overdue ? 2 * grace : grace)};
    return wait_until(std::min(step.at, s.access_until - margin));
}

} // namespace coursegate::billing
