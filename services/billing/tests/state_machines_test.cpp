#include "domain/state_machines.hpp"

#include <catch2/catch.hpp>

#include <initializer_list>

using namespace coursegate::billing;

namespace {

// For each trigger, the states that SQL changes from and to must be those of next_state().
template <class State, class Trigger>
void check_transitions(std::initializer_list<State> states, std::initializer_list<Trigger> triggers)
{
    for (const auto trigger : triggers) {
        const auto change = transition_for(trigger);
        std::vector<std::string> from;
        for (const auto s : states)
            if (const auto next = next_state(s, trigger)) {
                from.emplace_back(coursegate::base::name_of(s));
                CHECK(coursegate::base::name_of(*next) == change.to);
            }
        CHECK(change.from == from);
        CHECK_FALSE(from.empty());
    }
}

} // namespace

TEST_CASE("the transitions used in SQL match the state machine functions")
{
    using o = order_state;
    using p = payment_state;
    using r = refund_state;
    using d = dispute_state;
    check_transitions({o::open, o::paid, o::expired, o::cancelled, o::refunded},
        {order_trigger::fully_paid, order_trigger::timed_out, order_trigger::cancelled,
            order_trigger::reversed});
    check_transitions({p::pending, p::requested, p::open, p::succeeded, p::cancelled, p::failed},
        {payment_trigger::requesting, payment_trigger::accepted, payment_trigger::refused,
            payment_trigger::succeeded, payment_trigger::cancelled});
    check_transitions(
        {r::decided, r::sent, r::returned, r::stuck}, {refund_trigger::requesting, refund_trigger::returned,
                                                          refund_trigger::refused, refund_trigger::retry});
    check_transitions({d::opened, d::won, d::lost}, {dispute_outcome::won, dispute_outcome::lost});
}
