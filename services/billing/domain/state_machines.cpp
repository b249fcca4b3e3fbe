#include "domain/state_machines.hpp"

#include "coursegate/base/enum_names.hpp"

#include <stdexcept>
#include <string>

namespace coursegate::billing {
namespace {

constexpr base::enum_names<order_state, 5> order_states{
    {{{order_state::open, "open"}, {order_state::paid, "paid"}, {order_state::expired, "expired"},
        {order_state::cancelled, "cancelled"}, {order_state::refunded, "refunded"}}}};
constexpr base::enum_names<payment_state, 6> payment_states{
    {{{payment_state::pending, "pending"}, {payment_state::requested, "requested"},
        {payment_state::open, "open"}, {payment_state::succeeded, "succeeded"},
        {payment_state::cancelled, "cancelled"}, {payment_state::failed, "failed"}}}};
constexpr base::enum_names<refund_state, 4> refund_states{{{{refund_state::decided, "decided"},
    {refund_state::sent, "sent"}, {refund_state::returned, "returned"}, {refund_state::stuck, "stuck"}}}};
constexpr base::enum_names<dispute_state, 3> dispute_states{
    {{{dispute_state::opened, "opened"}, {dispute_state::won, "won"}, {dispute_state::lost, "lost"}}}};

template <class Words>
auto parse_state(const Words& names, std::string_view word)
{
    if (const auto state = names.find(word))
        return *state;
    throw std::logic_error("billing: '" + std::string(word) + "' is not a valid state");
}

template <class Words, class News>
state_transition build_transition(const Words& names, News n)
{
    state_transition out;
    for (const auto& [state, word] : names.all)
        if (const auto next = next_state(state, n)) {
            out.from.emplace_back(word);
            out.to = names.name_of(*next);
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
    return build_transition(order_states, n);
}
state_transition transition_for(payment_trigger n)
{
    return build_transition(payment_states, n);
}
state_transition transition_for(refund_trigger n)
{
    return build_transition(refund_states, n);
}
state_transition transition_for(dispute_outcome n)
{
    return build_transition(dispute_states, n);
}

std::string_view to_string(order_state s)
{
    return order_states.name_of(s);
}
std::string_view to_string(payment_state s)
{
    return payment_states.name_of(s);
}
std::string_view to_string(refund_state s)
{
    return refund_states.name_of(s);
}
std::string_view to_string(dispute_state s)
{
    return dispute_states.name_of(s);
}
order_state parse_order_state(std::string_view word)
{
    return parse_state(order_states, word);
}
payment_state parse_payment_state(std::string_view word)
{
    return parse_state(payment_states, word);
}
refund_state parse_refund_state(std::string_view word)
{
    return parse_state(refund_states, word);
}
dispute_state parse_dispute_state(std::string_view word)
{
    return parse_state(dispute_states, word);
}

} // namespace coursegate::billing
