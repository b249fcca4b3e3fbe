#include "domain/state_machines.hpp"

namespace coursegate::billing {
namespace {

template <class State, class Trigger>
state_transition build_transition(Trigger trigger)
{
    state_transition out;
    for (const auto& [state, name] : base::enumerators<State>)
        if (const auto next = next_state(state, trigger)) {
            out.from.emplace_back(name);
            out.to = base::name_of(*next);
        }
    return out;
}

} // namespace

std::optional<order_state> next_state(order_state state, order_trigger trigger)
{
    using enum order_state;
    switch (trigger) {
    case order_trigger::fully_paid:
        if (state == open || state == expired)
            return paid;
        break;
    case order_trigger::timed_out:
        if (state == open)
            return expired;
        break;
    case order_trigger::reopened:
        if (state == open || state == expired)
            return open;
        break;
    case order_trigger::cancelled:
        if (state == open || state == expired)
            return cancelled;
        break;
    case order_trigger::reversed:
        if (state == paid)
            return refunded;
        break;
    }
    return std::nullopt;
}

std::optional<payment_state> next_state(payment_state state, payment_trigger trigger)
{
    using enum payment_state;
    const bool is_pending = state == pending || state == requested || state == open;
    switch (trigger) {
    case payment_trigger::requesting:
        if (state == pending)
            return requested;
        break;
    case payment_trigger::accepted:
        if (state == pending || state == requested)
            return open;
        break;
    case payment_trigger::refused:
        if (state == pending || state == requested)
            return failed;
        break;
    case payment_trigger::succeeded:
        if (state != succeeded)
            return succeeded;
        break;
    case payment_trigger::cancelled:
        if (is_pending)
            return cancelled;
        break;
    }
    return std::nullopt;
}

std::optional<refund_state> next_state(refund_state state, refund_trigger trigger)
{
    using enum refund_state;
    switch (trigger) {
    case refund_trigger::requesting:
        if (state == decided)
            return sent;
        break;
    case refund_trigger::returned:
        if (state != returned)
            return returned;
        break;
    case refund_trigger::refused:
        if (state == decided || state == sent)
            return stuck;
        break;
    case refund_trigger::retry:
        if (state == stuck)
            return decided;
        break;
    }
    return std::nullopt;
}

std::optional<dispute_state> next_state(dispute_state state, dispute_outcome outcome)
{
    if (state != dispute_state::opened)
        return std::nullopt;
    return outcome == dispute_outcome::won ? dispute_state::won : dispute_state::lost;
}

state_transition transition_for(order_trigger trigger)
{
    return build_transition<order_state>(trigger);
}
state_transition transition_for(payment_trigger trigger)
{
    return build_transition<payment_state>(trigger);
}
state_transition transition_for(refund_trigger trigger)
{
    return build_transition<refund_state>(trigger);
}
state_transition transition_for(dispute_outcome outcome)
{
    return build_transition<dispute_state>(outcome);
}

} // namespace coursegate::billing
