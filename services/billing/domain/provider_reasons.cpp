#include "domain/provider_reasons.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <initializer_list>
#include <utility>

namespace coursegate::billing {
namespace {

using texts::msg;

std::string_view sentence_for_code(std::string_view code, std::string_view otherwise,
    std::initializer_list<std::pair<std::string_view, std::string_view>> sentences)
{
    for (const auto& [known_code, sentence] : sentences)
        if (known_code == code)
            return sentence;
    return otherwise;
}

} // namespace

std::string_view payment_failure_text(std::string_view code)
{
    return sentence_for_code(code, msg("The bank or payment provider declined the payment."),
        {
            {"insufficient_funds", msg("The card has insufficient funds.")},
            {"card_expired", msg("The card has expired.")},
            {"3d_secure_failed", msg("The payment was not confirmed with your bank.")},
            {"invalid_csc", msg("The card security code is incorrect.")},
            {"invalid_card_number", msg("The card number is incorrect.")},
            {"payment_method_limit_exceeded", msg("The card has reached its daily limit.")},
            {"expired_on_confirmation", msg("The payment session expired.")},
            {"expired_card", msg("The card has expired.")},
            {"authentication_required", msg("The payment was not confirmed with your bank.")},
            {"renewal_unavailable",
                msg("This payment method cannot renew automatically. You can pay for one period.")},
            {"expired", msg("The payment session expired.")},
        });
}

std::string_view refund_failure_text(std::string_view code)
{
    return sentence_for_code(code, msg("The provider did not complete the refund."),
        {
            {"insufficient_funds", msg("Your balance with the provider is too low.")},
            {"balance_insufficient", msg("Your balance with the provider is too low.")},
            {"INSUFFICIENT_FUNDS", msg("Your balance with the provider is too low.")},
            {"expired_or_canceled_card", msg("The buyer’s card or wallet is closed.")},
            {"lost_or_stolen_card", msg("The buyer’s card or wallet is closed.")},
            {"yoo_money_account_closed", msg("The buyer’s card or wallet is closed.")},
            {"rejected_by_payee", msg("The buyer’s bank declined the refund.")},
            {"charge_disputed", msg("The buyer is disputing this payment.")},
            {"charge_for_pending_refund_disputed", msg("The buyer is disputing this payment.")},
            {"not_found", msg("The provider has no record of this operation.")},
            {"resource_missing", msg("The provider has no record of this operation.")},
        });
}

std::string_view dispute_reason_text(std::string_view code)
{
    return sentence_for_code(code, msg("Your payment provider has the reason."),
        {
            {"fraudulent", msg("They say that they did not make this payment.")},
            {"unrecognized", msg("They say that they did not make this payment.")},
            {"duplicate", msg("They say that they were charged twice.")},
            {"product_not_received", msg("They say that they did not get what they paid for.")},
            {"product_unacceptable", msg("They say that they did not get what they paid for.")},
            {"subscription_canceled", msg("They say that they had cancelled the subscription.")},
            {"credit_not_processed", msg("They say that a promised refund did not arrive.")},
        });
}

} // namespace coursegate::billing
