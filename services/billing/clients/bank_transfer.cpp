#include "clients/bank_transfer.hpp"

#include "clients/lenient_json_readers.hpp"
#include "clients/receipt_issuer_validation.hpp"
#include "domain/input_checks.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

bool bank_transfer::supports_currency(currency currency) const
{
    return currency == currency::rub || currency == currency::uah || currency == currency::usd ||
           currency == currency::eur;
}

async::task<account_mode> bank_transfer::verify_account(const provider_account& account)
{
    using texts::msg;
    if (fields::json_text(account.settings, "details").empty())
        throw validation_error("details", msg("Enter the bank details for transfers."));
    validate_receipt_issuer(account);
    co_return account_mode{};
}

async::task<payment_response> bank_transfer::create_payment(
    const provider_account& account, const payment_request&)
{
    payment_response out;
    out.transition = payment_trigger::accepted;
    out.payment_instructions = fields::json_text(account.settings, "details");
    out.next_poll_at = base::time_point::max();
    co_return out;
}

async::task<payment_response> bank_transfer::fetch_payment(const provider_account&, const payment_request&)
{
    payment_response out;
    out.next_poll_at = base::time_point::max();
    co_return out;
}

async::task<refund_response> bank_transfer::refund(const provider_account&, const refund_request&)
{
    refund_response out;
    out.transition = refund_trigger::refused;
    out.detail = manual_refund_detail;
    co_return out;
}

std::optional<webhook_event> bank_transfer::parse_webhook(
    const provider_account&, const webhook_request&) const
{
    return std::nullopt;
}

async::task<transaction_page> bank_transfer::list_transactions(
    const provider_account&, base::time_point, const std::string&)
{
    transaction_page out;
    out.is_supported = false;
    co_return out;
}

} // namespace coursegate::billing
