// The rules of automatic renewal: which purchases can renew, and what a subscription needs next.
//
// After a failed charge the buyer has three days of grace. They are counted down one by one, so an outage, which is not
// the buyer's fault, uses none of them. An unreachable provider and a seller's invalid key count as outages. Any other
// rejection on the seller's side is repeated for a day, and then counts as a decline. A period that is all but over by
// then is skipped, and the next begins at the charge. If billing was down for longer than the grace, the next period
// counts from three days before its return.
#pragma once

#include "domain/money.hpp"
#include "domain/period_usability.hpp"
#include "domain/provider_kind.hpp"
#include "domain/term.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"

#include <chrono>
#include <optional>
#include <string_view>

namespace coursegate::billing {

inline constexpr int grace_days = 3;
// Billing charges this long before the paid period ends, so that a successful renewal leaves no gap.
inline constexpr std::chrono::hours charge_lead_time{1};
// A reminder that an outage has delayed also delays its charge, by this much.
inline constexpr std::chrono::hours min_notice{24};
// A charge that the provider rejects for the seller's settings is repeated this long. Then the buyer is asked to pay.
inline constexpr std::chrono::hours max_rejection_time{24};
inline constexpr std::chrono::days star_period{30}; // the only subscription period that the Bot API accepts

bool provider_can_renew(provider_kind provider);

// Whether a purchase for `term` can renew at `regular_price` after a first payment of `first_price`.
// Telegram repeats the first amount every 30 days, up to 10,000 Stars.
bool can_renew(
    provider_kind provider, billing::term term, const money& regular_price, const money& first_price);

// Column: billing.subscriptions.cancel_reason.
enum class cancel_reason
{
    buyer,
    seller,
    refund,
    dispute,
    erasure,        // the buyer's account was deleted
    goods_ended,    // the seller has archived its courses
    replaced,       // the buyer has the same for life, or in another subscription
    payment_failed, // the grace period has passed
    method_revoked, // the payer no longer lets us charge the saved method
};
BOOST_DESCRIBE_ENUM(cancel_reason, buyer, seller, refund, dispute, erasure, goods_ended, replaced,
    payment_failed, method_revoked)

// The latest attempt to pay the next period.
enum class charge_status
{
    none,
    pending,  // the outcome is not known yet
    declined, // may succeed another day
    declined_permanently,
    revoked,
};
// `detail`: the provider's reason for declining a charge of a saved method.
charge_status classify_decline(std::string_view detail);

struct renewal_state
{
    base::time_point now{};
    base::time_point renews_at{};
    // The end of the paid term, or the date to which the renewal is postponed.
    base::time_point next_period_at{};
    base::time_point access_until{}; // including the grace
    bool is_yearly = false;
    bool is_charged_by_provider = false; // Stars
    bool is_renewal_reminder_sent = false;
    charge_status charge = charge_status::none;
    bool is_buyer_paying = false; // the buyer is paying the next period early, to change the payment method
    bool is_past_due = false;
    int grace_days_left = 0;     // while it is past due
    base::time_point retry_at{}; // while it is past due
    period_usability period{};
    std::optional<hold_reason> hold{};   // the current hold, of which the buyer was notified
    bool has_keys_of_other_mode = false; // test keys for a live subscription, or the reverse
    bool is_order_cancelled = false; // billing has refunded the next period's payment, and closed its order
    std::optional<cancel_reason> lost_cancellation{}; // a cancellation that is still to be carried out
};

enum class renewal_action
{
    wait,
    extend_access, // to `at`
    hold,
    reschedule,        // ends a hold; the next period counts from `at`
    compensate_outage, // the next period counts from `at`
    remind,
    charge,
    begin_grace,
    use_grace_day,
    retry_charge, // also uses a day of grace
    cancel,
};

struct renewal_step
{
    renewal_action action = renewal_action::wait;
    base::time_point at{};                       // of `wait`: when to ask again
    cancel_reason reason = cancel_reason::buyer; // of `cancel`
    hold_reason hold = hold_reason::unavailable; // of `hold`
};

// The rule before each charge: why the next period must not be charged for now. Nothing: it may be, when it is due.
std::optional<hold_reason> reason_to_postpone(const renewal_state& state);

// Whether a charge that was planned earlier may still go to the provider.
bool is_charge_still_due(const renewal_state& state);

// Whether a payment for the next period that billing did not start itself must be refunded.
bool is_payment_unwanted(const renewal_state& state);

// From when the next period counts. If access has lapsed because billing was down, the buyer pays only for the grace.
base::time_point start_after_outage(const renewal_state& state);

// Carry the step out, and ask again until the answer is `wait` or `cancel`.
renewal_step decide_renewal(const renewal_state& state);

} // namespace coursegate::billing
