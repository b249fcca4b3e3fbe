// YooKassa: cards, SBP and wallets, for rubles, with a receipt by 54-FZ if the shop has a cash register.
//
// Calls are idempotent by Idempotence-Key for 24 hours. Status 500 means that the outcome is unknown: we then retry
// with the same body and key. After the key has expired we search YooKassa's list for the payment. Its webhooks are
// not signed, so they are only hints.
//
// A saved method cannot be revoked through the API: a shop ends a subscription by forgetting the method's ID.
#pragma once

#include "clients/payment_provider.hpp"
#include "clients/provider_reply.hpp"

#include "coursegate/http/client.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

inline constexpr std::string_view yookassa_url = "https://api.yookassa.ru/v3";

class yookassa final : public provider
{
public:
    yookassa(http::client& web, std::string url); // YOOKASSA_URL

    provider_kind kind() const override { return provider_kind::yookassa; }
    bool supports_currency(currency currency) const override { return currency == currency::rub; }
    std::chrono::minutes payment_window() const override { return std::chrono::minutes(30); }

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
    async::task<transaction_page> list_reversals(
        const provider_account& account, const payment_request& request) override;
    async::task<receipt_response> issue_final_receipt(
        const provider_account& account, const payment_request& request) override;
    async::task<receipt_status> fetch_receipt_status(
        const provider_account& account, std::string provider_object_id, bool is_refund) override;
    std::optional<webhook_event> parse_webhook(
        const provider_account& account, const webhook_request& request) const override;
    async::task<transaction_page> list_transactions(
        const provider_account& account, base::time_point since, const std::string& from) override;

private:
    async::task<provider_reply> get(const provider_account& account, std::string path);
    async::task<provider_reply> post(
        const provider_account& account, std::string path, std::string body, base::uuid key);
    async::task<provider_reply> send(const provider_account& account, http::client_request request);
    // A known response without a transition: the list has no such payment from `since` on.
    async::task<payment_response> search_payments(
        const provider_account& account, const payment_request& request, base::time_point since);
    async::task<payment_response> find_in_yookassa_list(
        const provider_account& account, const payment_request& request);
    async::task<refund_response> find_in_yookassa_list(
        const provider_account& account, const refund_request& request);
    async::task<refund_response> handle_refund_rejection(
        const provider_account& account, const refund_request& request, std::string reason);

    http::client& web_;
    const std::string url_;
};

} // namespace coursegate::billing
