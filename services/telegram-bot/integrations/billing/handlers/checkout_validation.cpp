#include "integrations/billing/handlers/checkout_validation.hpp"

#include "integrations/billing/storage/star_invoices_and_refunds.hpp"

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

// Empty: the order may be paid.
std::string_view checkout_rejection_reason(const payable_order& order, const payment& payment)
{
    if (!order.state)
        return msg("Order not found. You have not been charged.");
    if (!order.belongs_to_payer)
        return msg(
            "This order belongs to someone else. Place your own order to get access. You have not been "
            "charged.");
    switch (*order.state) {
    case payable_state::paid:
        return msg("This order is already paid. You do not need to pay again.");
    case payable_state::over:
        return msg("This order has expired. Please order again. You have not been charged.");
    case payable_state::open:
        break;
    }
    if (payment.currency != "XTR" || payment.amount != order.stars)
        return msg("The price has changed. Please order again. You have not been charged.");
    return {};
}

} // namespace

checkout_decision decide_checkout(db::transaction& tx, const update& update)
{
    const auto payment_id = base::parse_uuid(update.payment.payload);
    const auto order = payment_id ? find_payable_order(tx, *payment_id, update.from.id) : payable_order();
    return {checkout_rejection_reason(order, update.payment), order.language};
}

} // namespace coursegate::telegram_bot
