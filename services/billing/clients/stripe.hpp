// Stripe Checkout: cards and wallets outside Russia, on Stripe's own page.
//
// A payment's id is that of its Checkout Session ("cs_…") until it is paid, and then that of its PaymentIntent
// ("pi_…"): refunds, disputes and Stripe's dashboard know only the latter.
//
// Calls are idempotent by Idempotency-Key for 24 hours. Stripe also repeats a stored 500 for that long, so
// after a second 500, and after the key has expired, we search Stripe's list. Stripe signs its notices with
// the webhook's own secret.
#pragma once

#include "clients/provider.hpp"
#include "clients/reply.hpp"

#include "coursegate/http/client.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

inline constexpr std::string_view stripe_url = "https://api.stripe.com/v1";

class stripe final : public provider
{
public:
    stripe(http::client& web, std::string url); // STRIPE_URL

    std::string_view name() const override { return "stripe"; }
    bool takes(currency c) const override;
    std::chrono::minutes waits() const override { return std::chrono::minutes(60); }

    async::task<account_mode> check(const provider_account& a) override;
    async::task<payment_answer> ask(const provider_account& a, const payment_request& p) override;
    async::task<payment_answer> read(const provider_account& a, const payment_request& p) override;
    async::task<refund_answer> refund(const provider_account& a, const refund_request& r) override;
    async::task<listed_page> reversals(const provider_account& a, const payment_request& p) override;
    std::optional<notice> read_notice(const provider_account& a, const received_notice& n) const override;
    async::task<listed_page> list(
        const provider_account& a, base::time_point since, const std::string& from) override;

private:
    async::task<provider_reply> get(const provider_account& a, std::string path);
    async::task<provider_reply> post(
        const provider_account& a, std::string path, std::string body, base::uuid key);
    async::task<provider_reply> send(const provider_account& a, http::client_request request);
    // Reads all pages of a list; `path` has a query. On success the reply's body is the array of objects.
    async::task<provider_reply> get_all(const provider_account& a, std::string path);
    // Both answer `refused` with the detail `why` if Stripe's list does not have the object.
    async::task<payment_answer> find(const provider_account& a, const payment_request& p, std::string why);
    async::task<refund_answer> find(const provider_account& a, const refund_request& r, std::string why);

    http::client& web_;
    const std::string url_;
};

// Whether the header Stripe-Signature ("t=1700000000,v1=<hex>") signs `body` with `secret` ("whsec_…"), at
// most five minutes before `now`.
bool is_signed_by_stripe(
    std::string_view header, std::string_view body, const base::secret& secret, base::time_point now);

} // namespace coursegate::billing
