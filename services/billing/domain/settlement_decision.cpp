#include "domain/settlement_decision.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <stdexcept>

namespace coursegate::billing {

using texts::msg;

settlement decide_settlement(const settlement_input& input)
{
    const auto refund_all = [&](auto_refund_reason reason) {
        return settlement{.refund_amount = input.available, .refund_reason = reason};
    };
    if (!next_state(input.state, order_trigger::fully_paid))
        return refund_all(input.state == order_state::cancelled ? auto_refund_reason::cancelled
                                                                : auto_refund_reason::paid_twice);
    if (input.available < input.total && input.state == order_state::open)
        return {};
    if (input.available < input.total) // the end of a sale closes its orders before their deadline
        return refund_all(input.is_off_sale ? auto_refund_reason::cancelled : auto_refund_reason::underpaid);
    if (input.total == 0 && input.state != order_state::open) // a free waitlist offer that nobody has taken
        return refund_all(auto_refund_reason::underpaid);
    if (input.is_owned)
        return refund_all(auto_refund_reason::owned);
    if (input.has_ended)
        return refund_all(auto_refund_reason::ended);
    if (input.is_off_sale)
        return refund_all(auto_refund_reason::off_sale);
    if (input.has_closed_course)
        return refund_all(auto_refund_reason::course_closed);
    if (input.is_unusable)
        return refund_all(auto_refund_reason::unusable);
    if (!input.has_seats)
        return refund_all(auto_refund_reason::sold_out);
    if (!input.holds_code_use)
        return refund_all(auto_refund_reason::code_exhausted);
    return {.pays_order = true,
        .refund_amount = input.available - input.total,
        .refund_reason = auto_refund_reason::overpaid};
}

std::string_view refund_reason_label(auto_refund_reason reason)
{
    switch (reason) {
    case auto_refund_reason::overpaid:
        return msg("Overpayment");
    case auto_refund_reason::paid_twice:
        return msg("Duplicate payment");
    case auto_refund_reason::underpaid:
        return msg("Not paid in full by the deadline");
    case auto_refund_reason::owned:
        return msg("The buyer already owned the product");
    case auto_refund_reason::sold_out:
        return msg("No seats were left");
    case auto_refund_reason::code_exhausted:
        return msg("The promo code reached its usage limit");
    case auto_refund_reason::ended:
        return msg("The access period had already ended");
    case auto_refund_reason::off_sale:
        return msg("The product was no longer on sale");
    case auto_refund_reason::cancelled:
        return msg("The order was cancelled");
    case auto_refund_reason::unusable:
        return msg("The subscription was on hold");
    case auto_refund_reason::course_closed:
        return msg("The course was closed for the buyer");
    }
    throw std::logic_error("billing: unknown refund reason");
}

std::string_view refund_explanation(auto_refund_reason reason)
{
    switch (reason) {
    case auto_refund_reason::overpaid:
        return msg("You overpaid for “{title}” by {amount}. The difference will be refunded to your original "
                   "payment method.");
    case auto_refund_reason::paid_twice:
        return msg("You paid for “{title}” twice. The second payment of {amount} will be refunded to your "
                   "original payment method.");
    case auto_refund_reason::underpaid:
        return msg(
            "We received only {amount} for “{title}” by the deadline, which is less than the price. It "
            "will be refunded to your original payment method. You can order again.");
    case auto_refund_reason::owned:
        return msg("You already own “{title}”, so your second payment of {amount} will be refunded to your "
                   "original payment method.");
    case auto_refund_reason::sold_out:
        return msg("Your payment of {amount} for “{title}” arrived after the deadline, when no seats were "
                   "left. It will be refunded to your original payment method.");
    case auto_refund_reason::code_exhausted:
        return msg("Your payment of {amount} for “{title}” arrived after the deadline, when the promo code "
                   "had reached its usage limit. It will be refunded to your original payment method.");
    case auto_refund_reason::ended:
        return msg("Your payment of {amount} for “{title}” arrived after the access period ended. It will be "
                   "refunded to your original payment method.");
    case auto_refund_reason::off_sale:
        return msg("Your payment of {amount} for “{title}” arrived after sales ended. It will be refunded to "
                   "your original payment method.");
    case auto_refund_reason::unusable:
        return msg(
            "Renewal of “{title}” is on hold, so {amount} will be refunded to your original payment method.");
    case auto_refund_reason::course_closed:
        return msg(
            "The school has restricted your access to “{title}”, so {amount} will be refunded to your original payment method.");
    case auto_refund_reason::cancelled:
        return msg("Your order for “{title}” was cancelled, so {amount} will be refunded to your original "
                   "payment method.");
    }
    throw std::logic_error("billing: unknown refund reason");
}

} // namespace coursegate::billing
