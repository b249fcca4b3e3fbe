// A bank transfer: the buyer reads the seller's bank details, and the seller's staff confirm what has
// arrived. No outside service is called.
#pragma once

#include "clients/payment_provider.hpp"

namespace coursegate::billing {

class bank_transfer final : public provider
{
public:
    provider_kind kind() const override { return provider_kind::transfer; }
    bool supports_currency(currency currency) const override;
    std::chrono::minutes payment_window() const override { return std::chrono::hours(72); }

    async::task<account_mode> verify_account(const provider_account& account) override;
    async::task<payment_response> create_payment(
        const provider_account& account, const payment_request& request) override;
    async::task<payment_response> fetch_payment(
        const provider_account& account, const payment_request& request) override;
    async::task<refund_response> refund(
        const provider_account& account, const refund_request& request) override;
    std::optional<webhook_event> parse_webhook(
        const provider_account& account, const webhook_request& request) const override;
    async::task<transaction_page> list_transactions(
        const provider_account& account, base::time_point since, const std::string& from) override;
};

} // namespace coursegate::billing
