#include "integrations/billing/handlers/payable.hpp"

#include "integrations/billing/storage/stars.hpp"

namespace coursegate::telegram_bot {
namespace {

using texts::say;

// Empty: the order may be paid.
std::string_view objection_to(const payable& order, const payment& p)
{
    if (order.state.empty())
        return say("There is nothing to buy here. Nothing was paid.");
    if (!order.is_theirs)
        return say(
            "This is somebody else's order. Order it yourself, and it opens for you. Nothing was paid.");
    if (order.state == "paid")
        return say("This is paid already: you need not pay again.");
    if (order.state != "open")
        return say("The time to pay for this order is over. Please order again. Nothing was paid.");
    if (p.currency != "XTR" || p.amount != order.stars)
        return say("It costs something else by now. Please order again. Nothing was paid.");
    return {};
}

} // namespace

checkout_decision decide_checkout(db::transaction& tx, const update& u)
{
    const auto payment_id = base::parse_uuid(u.payment.payload);
    const auto order = payment_id ? find_payable(tx, *payment_id, u.from.id) : payable();
    return {objection_to(order, u.payment), order.language};
}

} // namespace coursegate::telegram_bot
