// The state machines of orders, payments, refunds and disputes. Each next_state() returns the new state, or nothing if
// the trigger changes nothing because it came twice, too late or out of order.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

enum class order_state
{
    open, // waits for money
    paid,
    expired,   // nobody paid in time
    cancelled, // by the buyer or the seller, before it was paid
    refunded,  // was paid; the buyer has lost access
};
enum class order_trigger
{
    fully_paid, // the full amount has arrived, in time or late
    timed_out,
    reopened, // a subscription's period that was postponed is due again
    cancelled,
    reversed, // a full refund, or a lost dispute
};
std::optional<order_state> next_state(order_state s, order_trigger n);

enum class payment_state
{
    pending,   // the row exists; we have not called the provider yet
    requested, // we have called the provider, and the outcome is unknown
    open,      // the provider has created the payment and waits for the buyer
    succeeded,
    cancelled, // the provider accepts no more money for this payment
    failed,    // the provider never created the payment
};
enum class payment_trigger
{
    requesting,
    accepted,
    refused, // the provider did not create the payment
    succeeded,
    cancelled,
};
// A cancelled payment may still succeed: the provider's latest response overrides its earlier responses.
std::optional<payment_state> next_state(payment_state s, payment_trigger n);

enum class refund_state
{
    decided, // we owe the buyer the money, and have not called the provider yet
    sent,    // the provider was asked
    returned,
    stuck, // the provider will not refund automatically: staff must act
};
enum class refund_trigger
{
    requesting,
    returned, // by the provider, or manually; "already refunded", too
    refused,
    retry, // staff asked for a retry
};
std::optional<refund_state> next_state(refund_state s, refund_trigger n);

enum class dispute_state
{
    opened,
    won,
    lost, // the money is gone
};
enum class dispute_outcome
{
    won,
    lost,
};
std::optional<dispute_state> next_state(dispute_state s, dispute_outcome n);

// next_state() as data, for SQL statements that update many rows: the states that the trigger changes, and the
// resulting state.
struct state_transition
{
    std::vector<std::string> from;
    std::string to;
};
state_transition transition_for(order_trigger n);
state_transition transition_for(payment_trigger n);
state_transition transition_for(refund_trigger n);
state_transition transition_for(dispute_outcome n);

// As the database and the API have them: "open", "succeeded".
std::string_view to_string(order_state s);
std::string_view to_string(payment_state s);
std::string_view to_string(refund_state s);
std::string_view to_string(dispute_state s);
order_state parse_order_state(std::string_view word); // all four throw std::logic_error for an unknown word
payment_state parse_payment_state(std::string_view word);
refund_state parse_refund_state(std::string_view word);
dispute_state parse_dispute_state(std::string_view word);

} // namespace coursegate::billing
