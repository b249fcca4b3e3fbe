// Crypto Pay of @CryptoBot: USDT and TON, paid in Telegram.
//
// The API has no idempotency key for invoices. So after a call with an unknown outcome we search the invoices for ours
// before we create another. A refund is a transfer to the buyer's linked Telegram account, and is idempotent by
// spend_id. Crypto Pay signs its webhooks.
#pragma once

#include "clients/payment_provider.hpp"
#include "clients/provider_reply.hpp"

#include "coursegate/http/client.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

inline constexpr std::string_view crypto_pay_url = "https://pay.crypt.bot/api";

class crypto_pay final : public provider
{
public:
    crypto_pay(http::client& web, std::string url); // CRYPTO_PAY_URL

    provider_kind kind() const override { return provider_kind::crypto_pay; }
    bool supports_currency(currency currency) const override
    {
        return currency == currency::usdt || currency == currency::ton;
    }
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

private:
    // On success the reply's body is the "result" member of the response.
    async::task<provider_reply> call_api(
        const provider_account& account, std::string method, nlohmann::json parameters);
    // Looks for the refund's transfer. A response without `transition` means that there is no such transfer.
    async::task<refund_response> find_refund(const provider_account& account, const refund_request& request);

    http::client& web_;
    const std::string url_;
};

} // namespace coursegate::billing
