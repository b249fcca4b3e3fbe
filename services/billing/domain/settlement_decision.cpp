#include "domain/settlement_decision.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <stdexcept>

namespace coursegate::billing {

using texts::say;

settlement decide_settlement(const settlement_input& o)
{
    const auto back = [&](auto_refund_reason why) { return settlement{false, o.at_hand, why}; };
    if (!next_state(o.state, order_trigger::fully_paid))
        return back(o.state == order_state::cancelled ? auto_refund_reason::cancelled
                                                      : auto_refund_reason::paid_twice);
    if (o.at_hand < o.total && o.state == order_state::open)
        return {};
    if (o.at_hand < o.total) // the end of a sale closes its orders before their deadline
        return back(o.is_off_sale ? auto_refund_reason::cancelled : auto_refund_reason::underpaid);
    if (o.total == 0 && o.state != order_state::open) // a free waitlist offer that nobody has taken
        return back(auto_refund_reason::underpaid);
    if (o.is_owned)
        return back(auto_refund_reason::owned);
    if (o.has_ended)
        return back(auto_refund_reason::ended);
    if (o.is_off_sale)
        return back(auto_refund_reason::off_sale);
    if (o.has_closed_course)
        return back(auto_refund_reason::course_closed);
    if (o.is_unusable)
        return back(auto_refund_reason::unusable);
    if (!o.has_seats)
        return back(auto_refund_reason::sold_out);
    if (!o.holds_code_use)
        return back(auto_refund_reason::code_exhausted);
    return {true, o.at_hand - o.total, auto_refund_reason::overpaid};
}

std::string_view refund_reason_label(auto_refund_reason s)
{
    switch (s) {
    case auto_refund_reason::overpaid:
        return say("Overpayment");
    case auto_refund_reason::paid_twice:
        return say("Duplicate payment");
    case auto_refund_reason::underpaid:
        return say("Not paid in full by the deadline");
    case auto_refund_reason::owned:
        return say("The buyer already owned the product");
    case auto_refund_reason::sold_out:
        return say("No seats were left");
    case auto_refund_reason::code_exhausted:
        return say("The promo code reached its usage limit");
    case auto_refund_reason::ended:
        return say("The access period had already ended");
    case auto_refund_reason::off_sale:
        return say("The product was no longer on sale");
    case auto_refund_reason::cancelled:
        return say("The order was cancelled");
    case auto_refund_reason::unusable:
        return say("The subscription was on hold");
    case auto_refund_reason::course_closed:
        return say("The course was closed for the buyer");
    }
    throw std::logic_error("billing: unknown refund reason");
}

std::string_view refund_explanation(auto_refund_reason s)
{
    switch (s) {
    case auto_refund_reason::overpaid:
        return say("You overpaid for “{title}” by {amount}. The difference will be refunded to your original "
                   "payment method.");
    case auto_refund_reason::paid_twice:
        return say("You paid for “{title}” twice. The second payment of {amount} will be refunded to your "
                   "original payment method.");
    case auto_refund_reason::underpaid:
        return say(
            "We received only {amount} for “{title}” by the deadline, which is less than the price. It "
            "will be refunded to your original payment method. You can order again.");
    case auto_refund_reason::owned:
        return say("You already own “{title}”, so your second payment of {amount} will be refunded to your "
                   "original payment method.");
    case auto_refund_reason::sold_out:
        return say("Your payment of {amount} for “{title}” arrived after the deadline, when no seats were "
                   "left. It will be refunded to your original payment method.");
    case auto_refund_reason::code_exhausted:
        return say("Your payment of {amount} for “{title}” arrived after the deadline, when the promo code "
                   "had reached its usage limit. It will be refunded to your original payment method.");
    case auto_refund_reason::ended:
        return say("Your payment of {amount} for “{title}” arrived after the access period ended. It will be "
                   "refunded to your original payment method.");
    case auto_refund_reason::off_sale:
        return say("Your payment of {amount} for “{title}” arrived after sales ended. It will be refunded to "
                   "your original payment method.");
    case auto_refund_reason::unusable:
        return say(
            "Renewal of “{title}” is on hold, so {amount} will be refunded to your original payment method.");
    case auto_refund_reason::course_closed:
        return say(
            "The school has restricted your access to “{title}”, so {amount} will be refunded to your original payment method.");
    case auto_refund_reason::cancelled:
        return say("Your order for “{title}” was cancelled, so {amount} will be refunded to your original "
                   "payment method.");
    }
    throw std::logic_error("billing: unknown refund reason");
}

} // namespace coursegate::billing
