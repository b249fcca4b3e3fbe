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

renewal_step wait_until(base::time_point time)
{
    return {renewal_action::wait, time};
}

renewal_step cancel_for(cancel_reason reason)
{
    return {.action = renewal_action::cancel, .reason = reason};
}

renewal_step decide_past_due(const renewal_state& state)
{
    if (state.grace_days_left == 0)
        return cancel_for(cancel_reason::payment_failed);
    if (state.now < state.retry_at)
        return wait_until(state.retry_at);
    const bool may_retry = state.charge == charge_status::declined;
    return {may_retry ? renewal_action::retry_charge : renewal_action::use_grace_day};
}

// Visa and Mastercard ask for a week's notice of a charge that comes less often than every six months.
std::chrono::days reminder_notice(const renewal_state& state)
{
    return std::chrono::days(state.is_yearly ? 7 : 3);
}

bool is_provider_charge_awaited(const renewal_state& state)
{
    return state.is_charged_by_provider && state.charge == charge_status::none;
}

// The last moment at which we can prevent the charge.
base::time_point last_check_time(const renewal_state& state)
{
    return state.is_charged_by_provider ? state.renews_at - charge_lead_time : state.renews_at;
}

renewal_step decide_hold(const renewal_state& state, hold_reason reason)
{
    const bool ends_subscription = reason == hold_reason::archived;
    if (ends_subscription && state.now >= last_check_time(state))
        return cancel_for(cancel_reason::goods_ended);
    if (state.hold != reason)
        return {.action = renewal_action::hold, .hold = reason};
    const base::time_point next = state.now + hold_recheck_interval;
    return wait_until(ends_subscription ? std::min(next, last_check_time(state)) : next);
}

// Nobody pays for the time of a hold, nor for the day of notice after it.
base::time_point next_period_start(const renewal_state& state)
{
    if (is_provider_charge_awaited(state))
        return state.next_period_at;
    const auto start = std::max(state.next_period_at, state.period.usable_from);
    return state.hold ? std::max<base::time_point>(start, state.now + min_notice + charge_lead_time) : start;
}

renewal_step decide_charge(const renewal_state& state)
{
    if (state.is_past_due)
        return decide_past_due(state);
    if (state.charge != charge_status::none)
        return {renewal_action::begin_grace};
    if (!state.is_renewal_reminder_sent && !(state.is_charged_by_provider && state.now >= state.renews_at))
        return {renewal_action::remind};
    if (state.now < last_check_time(state))
        return wait_until(last_check_time(state));
    return state.is_charged_by_provider || state.is_buyer_paying ? wait_until(state.now + recheck_interval)
                                                                 : renewal_step{renewal_action::charge};
}

renewal_step decide_payment(const renewal_state& state)
{
    if (state.lost_cancellation)
        return cancel_for(*state.lost_cancellation);
    if (state.period.is_replaced || state.is_order_cancelled)
        return cancel_for(cancel_reason::replaced);
    if (state.charge == charge_status::revoked)
        return cancel_for(cancel_reason::method_revoked);
    if (state.charge == charge_status::pending)
        return wait_until(state.now + recheck_interval);
    // Before the reminder is due, only a ban starts a hold, because any other reason may be gone by then.
    const auto remind_at = state.renews_at - reminder_notice(state);
    const bool is_early = state.now < remind_at && !state.is_renewal_reminder_sent && !state.is_past_due;
    const auto reason = reason_to_postpone(state);
    if (is_early && !state.hold && reason != hold_reason::blocked)
        return wait_until(remind_at);
    if (reason)
        return decide_hold(state, *reason);
    if (const auto start = next_period_start(state); state.hold || start > state.next_period_at)
        return {renewal_action::reschedule, start};
    return decide_charge(state);
}

} // namespace

bool provider_can_renew(provider_kind provider)
{
    switch (provider) {
    case provider_kind::yookassa:
    case provider_kind::stripe:
    case provider_kind::stars:
        return true;
    case provider_kind::crypto_pay:
    case provider_kind::transfer:
    case provider_kind::unknown:
        break;
    }
    return false;
}

bool can_renew(
    provider_kind provider, billing::term term, const money& regular_price, const money& first_price)
{
    if (!provider_can_renew(provider) || first_price.parts <= 0 || !is_within_limits(provider, regular_price))
        return false;
    if (provider == provider_kind::stars)
        return term == term::month && first_price == regular_price &&
               regular_price.parts <= max_star_subscription_price;
    return is_renewable_term(term);
}

charge_status classify_decline(std::string_view detail)
{
    if (detail == "permission_revoked") // provider's word
        return charge_status::revoked;
    return std::ranges::count(temporary_declines, detail) > 0 ? charge_status::declined
                                                              : charge_status::declined_permanently;
}

std::optional<hold_reason> reason_to_postpone(const renewal_state& state)
{
    if (state.period.hold)
        return state.period.hold;
    if (state.has_keys_of_other_mode)
        return hold_reason::payment_setup;
    // We cannot postpone Telegram's charge. If the buyer's other access is short, we keep the charge for the time after
    // it. Refunding it would turn a one-day pass into a free month.
    const auto covered_until = std::max(state.next_period_at, state.period.usable_from);
    const auto coverage_limit =
        is_provider_charge_awaited(state)
            ? std::max(state.now, state.renews_at) + star_period - grace
            : std::max(state.now + reminder_notice(state), state.renews_at) + charge_lead_time;
    return covered_until > coverage_limit ? std::optional(hold_reason::covered) : std::nullopt;
}

bool is_charge_still_due(const renewal_state& state)
{
    return !state.lost_cancellation && !reason_to_postpone(state) &&
           state.period.usable_from <= state.next_period_at;
}

bool is_payment_unwanted(const renewal_state& state)
{
    // If the buyer has other access for now, Telegram's charge is kept for the time after it. A manual payment is
    // refunded, because its order's dates are fixed.
    return state.period.hold ||
           (!state.is_charged_by_provider && reason_to_postpone(state) == hold_reason::covered);
}

base::time_point start_after_outage(const renewal_state& state)
{
    // A hold is free anyway. After a decline, only an outage that is longer than the grace counts.
    const bool was_locked_out = !state.hold && state.now > state.access_until &&
                                (!state.is_past_due || state.now > state.retry_at + grace);
    return was_locked_out ? std::max<base::time_point>(state.next_period_at, state.now - grace)
                          : state.next_period_at;
}

renewal_step decide_renewal(const renewal_state& state)
{
    const auto step = decide_payment(state);
    if (const auto start = start_after_outage(state);
        step.action != renewal_action::cancel && start > state.next_period_at)
        return {renewal_action::compensate_outage, start};
    // Access is not extended during a `course_ending` hold, which may last most of a year.
    if (step.action != renewal_action::wait || state.hold == hold_reason::course_ending)
        return step;
    // Access is extended ahead of need, so that it does not depend on billing running at the last moment.
    if (state.access_until < state.next_period_at + grace)
        return {renewal_action::extend_access, state.next_period_at + grace};
    const bool is_overdue = !state.is_past_due && state.now > state.next_period_at + min_notice;
    const std::chrono::minutes margin = is_overdue ? grace : access_margin;
    if (state.now >= state.access_until - margin)
        return {renewal_action::extend_access, state.now + (is_overdue ? 2 * grace : grace)};
    return wait_until(std::min(step.at, state.access_until - margin));
}

} // namespace coursegate::billing
