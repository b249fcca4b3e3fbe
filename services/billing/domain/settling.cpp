#include "domain/settling.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <stdexcept>

namespace coursegate::billing {

using texts::say;

settlement settled(const order_standing& o)
{
    const auto back = [&](surplus why) { return settlement{false, o.at_hand, why}; };
    if (!after(o.state, order_news::covered))
        return back(o.state == order_state::cancelled ? surplus::cancelled : surplus::twice);
    if (o.at_hand < o.total)
        return o.state == order_state::open ? settlement{} : back(surplus::too_late);
    if (o.total == 0 &&
        o.state != order_state::open) // a free offer of the waiting list that nobody has taken
        return back(surplus::too_late);
    if (o.is_owned)
        return back(surplus::owned);
    if (o.has_ended)
        return back(surplus::ended);
    if (o.is_off_sale)
        return back(surplus::off_sale);
    if (!o.has_places)
        return back(surplus::sold_out);
    if (!o.has_use)
        return back(surplus::code_gone);
    return {true, o.at_hand - o.total, surplus::too_much};
}

std::string_view in_short(surplus s)
{
    switch (s) {
    case surplus::too_much:
        return say("Paid too much");
    case surplus::twice:
        return say("Paid twice");
    case surplus::too_late:
        return say("Not all was paid in time");
    case surplus::owned:
        return say("The buyer had it already");
    case surplus::sold_out:
        return say("No place was left");
    case surplus::code_gone:
        return say("The promo code was used up");
    case surplus::ended:
        return say("Its time was over");
    case surplus::off_sale:
        return say("It was no longer on sale");
    case surplus::cancelled:
        return say("The order was cancelled");
    }
    throw std::logic_error("billing: money goes back for no reason");
}

std::string_view told(surplus s)
{
    switch (s) {
    case surplus::too_much:
        return say("You paid {amount} more than “{title}” costs. That goes back to where it came from.");
    case surplus::twice:
        return say(
            "“{title}” was paid twice. The second payment, {amount}, goes back to where it came from.");
    case surplus::too_late:
        return say(
            "Only {amount} came for “{title}” in time, less than it costs. That goes back to where it came from; "
            "you can order again.");
    case surplus::owned:
        return say(
            "You have “{title}” already, so {amount}, paid once more, goes back to where it came from.");
    case surplus::sold_out:
        return say(
            "{amount} for “{title}” came after the time to pay, and by then all places were taken. The money "
            "goes back to where it came from.");
    case surplus::code_gone:
        return say(
            "{amount} for “{title}” came after the time to pay, and by then the promo code was used up. The money "
            "goes back to where it came from.");
    case surplus::ended:
        return say(
            "{amount} for “{title}” came when its time was over already. The money goes back to where it came from.");
    case surplus::off_sale:
        return say(
            "{amount} for “{title}” came when it was no longer on sale. The money goes back to where it came from.");
    case surplus::cancelled:
        return say("The order of “{title}” was cancelled, so {amount} goes back to where it came from.");
    }
    throw std::logic_error("billing: money goes back for no reason");
}

} // namespace coursegate::billing
