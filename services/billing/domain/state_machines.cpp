#include "domain/state_machines.hpp"

namespace coursegate::billing {
namespace {

template <class State, class Trigger>
state_transition build_transition(Trigger trigger)
{
    state_transition out;
    for (const auto& [state, word] : base::enumerators<State>)
        if (const auto next = next_state(state, trigger)) {
            out.from.emplace_back(word);
            out.to = base::name_of(*next);
        }
    return out;
}

} // namespace

std::optional<order_state> next_state(order_state s, order_trigger n)
{
    using enum order_state;
    switch (n) {
    case order_trigger::fully_paid:
        if (s == open || s == expired)
            return paid;
        break;
    case order_trigger::timed_out:
        if (s == open)
            return expired;
        break;
    case order_trigger::reopened:
        if (s == open || s == expired)
            return open;
        break;
    case order_trigger::cancelled:
        if (s == open || s == expired)
            return cancelled;
        break;
    case order_trigger::reversed:
        if (s == paid)
            return refunded;
        break;
    }
    return std::nullopt;
}

std::optional<payment_state> next_state(payment_state s, payment_trigger n)
{
    using enum payment_state;
    const bool is_pending = s == pending || s == requested || s == open;
    switch (n) {
    case payment_trigger::requesting:
        if (s == pending)
            return requested;
        break;
    case payment_trigger::accepted:
        if (s == pending || s == requested)
            return open;
        break;
    case payment_trigger::refused:
        if (s == pending || s == requested)
            return failed;
        break;
    case payment_trigger::succeeded:
        if (s != succeeded)
            return succeeded;
        break;
    case payment_trigger::cancelled:
        if (is_pending)
            return cancelled;
        break;
    }
    return std::nullopt;
}

std::optional<refund_state> next_state(refund_state s, refund_trigger n)
{
    using enum refund_state;
    switch (n) {
    case refund_trigger::requesting:
        if (s == decided)
            return sent;
        break;
    case refund_trigger::returned:
        if (s != returned)
            return returned;
        break;
    case refund_trigger::refused:
        if (s == decided || s == sent)
            return stuck;
        break;
    case refund_trigger::retry:
        if (s == stuck)
            return decided;
        break;
    }
    return std::nullopt;
}

std::optional<dispute_state> next_state(dispute_state s, dispute_outcome n)
{
    if (s != dispute_state::opened)
        return std::nullopt;
    return n == dispute_outcome::won ? dispute_state::won : dispute_state::lost;
}

state_transition transition_for(order_trigger n)
{
    return build_transition<order_state>(n);
}
state_transition transition_for(payment_trigger n)
{
    return build_transition<payment_state>(n);
}
state_transition transition_for(refund_trigger n)
{
    return build_transition<refund_state>(n);
}
state_transition transition_for(dispute_outcome n)
{
    return build_transition<dispute_state>(n);
}

} // namespace coursegate::billing
