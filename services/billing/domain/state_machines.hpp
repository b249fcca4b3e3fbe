// The state machines of orders, payments, refunds and disputes. Each next_state() returns the new state, or nothing if
// the trigger changes nothing because it came twice, too late or out of order.
#pragma once

#include "coursegate/base/enums.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// Column: billing.orders.state. API: OrderState.
enum class order_state
{
    open, // waits for money
    paid,
    expired,   // nobody paid in time
    cancelled, // by the buyer or the seller, before it was paid
    refunded,  // was paid; the buyer has lost access
};
BOOST_DESCRIBE_ENUM(order_state, open, paid, expired, cancelled, refunded)
enum class order_trigger
{
    fully_paid, // the full amount has arrived, in time or late
    timed_out,
    reopened, // a subscription's period that was postponed is due again
    cancelled,
    reversed, // a full refund, or a lost dispute
};
std::optional<order_state> next_state(order_state state, order_trigger trigger);

// Column: billing.payments.state. API: Payment.state.
enum class payment_state
{
    pending,   // the row exists; we have not called the provider yet
    requested, // we have called the provider, and the outcome is unknown
    open,      // the provider has created the payment and waits for the buyer
    succeeded,
    cancelled, // the provider accepts no more money for this payment
    failed,    // the provider never created the payment
};
BOOST_DESCRIBE_ENUM(payment_state, pending, requested, open, succeeded, cancelled, failed)
enum class payment_trigger
{
    requesting,
    accepted,
    refused, // the provider did not create the payment
    succeeded,
    cancelled,
};
// A cancelled payment may still succeed: the provider's latest response overrides its earlier responses.
std::optional<payment_state> next_state(payment_state state, payment_trigger trigger);

// Column: billing.refunds.state. API: Refund.state.
enum class refund_state
{
    decided, // we owe the buyer the money, and have not called the provider yet
    sent,    // the provider was asked
    returned,
    stuck, // the provider will not refund automatically: staff must act
};
BOOST_DESCRIBE_ENUM(refund_state, decided, sent, returned, stuck)

// The API names a refund's states like those of a payment.
constexpr std::string_view api_name(refund_state state)
{
    switch (state) {
    case refund_state::decided:
        return "pending";
    case refund_state::sent:
        return "requested";
    case refund_state::returned:
        return "succeeded";
    case refund_state::stuck:
        break;
    }
    return "failed";
}

enum class refund_trigger
{
    requesting,
    returned, // by the provider, or manually; "already refunded", too
    refused,
    retry, // staff asked for a retry
};
std::optional<refund_state> next_state(refund_state state, refund_trigger trigger);

// Column: billing.disputes.state.
enum class dispute_state
{
    opened,
    won,
    lost, // the money is gone
};
BOOST_DESCRIBE_ENUM(dispute_state, opened, won, lost)
enum class dispute_outcome
{
    won,
    lost,
};
std::optional<dispute_state> next_state(dispute_state state, dispute_outcome outcome);

// next_state() as data, for SQL statements that update many rows: the states that the trigger changes, and the
// resulting state.
struct state_transition
{
    std::vector<std::string> from;
    std::string to;
};
state_transition transition_for(order_trigger trigger);
state_transition transition_for(payment_trigger trigger);
state_transition transition_for(refund_trigger trigger);
state_transition transition_for(dispute_outcome outcome);

} // namespace coursegate::billing
