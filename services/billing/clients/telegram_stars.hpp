// Telegram Stars. The seller's own bot takes and refunds them. Only telegram-bot talks to Telegram, so we
// send it our requests as events and read the outcomes from its views (storage/stars/star_charges.hpp).
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// A crash before the event is committed: nothing was requested, and the payment worker asks again. A crash
// after the commit: the bot carries out the request, once.
class stars final : public provider
{
public:
    explicit stars(db::pool& db) : db_(db) {}

    provider_kind kind() const override { return provider_kind::stars; }
    bool supports_currency(currency currency) const override { return currency == currency::stars; }
    std::chrono::minutes payment_window() const override { return std::chrono::minutes(30); }

    async::task<account_mode> verify_account(const provider_account& account) override;
    async::task<payment_response> create_payment(
        const provider_account& account, const payment_request& request) override;
    async::task<payment_response> fetch_payment(
        const provider_account& account, const payment_request& request) override;
    async::task<refund_response> refund(
        const provider_account& account, const refund_request& request) override;
    async::task<bool> release_saved_method(const provider_account& account, std::string token) override;
    async::task<transaction_page> list_reversals(
        const provider_account& account, const payment_request& request) override;
    std::optional<webhook_event> parse_webhook(
        const provider_account& account, const webhook_request& request) const override;
    async::task<transaction_page> list_transactions(
        const provider_account& account, base::time_point since, const std::string& from) override;

private:
    db::pool& db_;
};

} // namespace coursegate::billing
