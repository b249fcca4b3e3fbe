// Stripe Checkout: cards and wallets outside Russia, on Stripe's own page.
//
// A payment's id is that of its Checkout Session ("cs_…") until it is paid, and then that of its PaymentIntent
// ("pi_…"): refunds, disputes and Stripe's dashboard know only the latter. A renewal is a PaymentIntent without a
// session, and the token of a saved card is "<customer>/<payment method>".
//
// Calls are idempotent by Idempotency-Key for 24 hours. Stripe also repeats a stored 500 for that long, so after a
// second 500, and after the key has expired, we search Stripe's list. Stripe signs its webhooks with the webhook's own
// secret.
#pragma once

#include "clients/payment_provider.hpp"
#include "clients/provider_reply.hpp"

#include "coursegate/http/client.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

inline constexpr std::string_view stripe_url = "https://api.stripe.com/v1";

class stripe final : public provider
{
public:
    stripe(http::client& web, std::string url); // STRIPE_URL

    provider_kind kind() const override { return provider_kind::stripe; }
    bool supports_currency(currency currency) const override;
    std::chrono::minutes payment_window() const override { return std::chrono::minutes(60); }

    async::task<account_mode> verify_account(const provider_account& account) override;
    async::task<payment_response> create_payment(
        const provider_account& account, const payment_request& request) override;
    async::task<payment_response> fetch_payment(
        const provider_account& account, const payment_request& request) override;
    async::task<refund_response> refund(
        const provider_account& account, const refund_request& request) override;
    async::task<payment_response> find_charge(
        const provider_account& account, const payment_request& request) override;
    async::task<bool> knows_saved_method(
        const provider_account& account, std::string token, std::string payment) override;
    async::task<payment_response> charge_saved_method(
        const provider_account& account, const payment_request& request) override;
    async::task<bool> release_saved_method(const provider_account& account, std::string token) override;
    async::task<transaction_page> list_reversals(
        const provider_account& account, const payment_request& request) override;
    std::optional<webhook_event> parse_webhook(
        const provider_account& account, const webhook_request& request) const override;
    async::task<transaction_page> list_transactions(
        const provider_account& account, base::time_point since, const std::string& from) override;

private:
    async::task<payment_response> fetch_intent(const provider_account& account, std::string id);
    async::task<provider_reply> get(const provider_account& account, std::string path);
    async::task<provider_reply> post(
        const provider_account& account, std::string path, std::string body, base::uuid key);
    async::task<provider_reply> send(const provider_account& account, http::client_request request);
    // Reads all pages of a list; `path` has a query. On success the reply's body is the array of objects.
    async::task<provider_reply> get_all_pages(const provider_account& account, std::string path);
    // Both return the trigger `refused` with the detail `reason` if Stripe's list does not have the object.
    async::task<payment_response> find_in_stripe_list(
        const provider_account& account, const payment_request& request, std::string reason);
    async::task<refund_response> find_in_stripe_list(
        const provider_account& account, const refund_request& request, std::string reason);

    http::client& web_;
    const std::string url_;
};

// Whether the header Stripe-Signature ("t=1700000000,v1=<hex>") signs `body` with `secret` ("whsec_…"), at
// most five minutes before `now`.
bool is_signed_by_stripe(
    std::string_view header, std::string_view body, const base::secret& secret, base::time_point now);

} // namespace coursegate::billing
