// YooKassa: cards, SBP and wallets, for roubles, with a receipt by 54-FZ if the shop has a cash register.
//
// Calls are idempotent by Idempotence-Key for 24 hours. Status 500 means that the outcome is unknown: we then
// retry with the same body and key. After the key has expired we search YooKassa's list for the payment. Its
// notices are not signed, so they are only hints.
#pragma once

#include "clients/provider.hpp"
#include "clients/reply.hpp"

#include "coursegate/http/client.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

inline constexpr std::string_view yookassa_url = "https://api.yookassa.ru/v3";

class yookassa final : public provider
{
public:
    yookassa(http::client& web, std::string url); // YOOKASSA_URL

    std::string_view name() const override { return "yookassa"; }
    bool takes(currency c) const override { return c == currency::rub; }
    std::chrono::minutes waits() const override { return std::chrono::minutes(30); }

    async::task<account_mode> check(const provider_account& a) override;
    async::task<payment_answer> ask(const provider_account& a, const payment_request& p) override;
    async::task<payment_answer> read(const provider_account& a, const payment_request& p) override;
    async::task<refund_answer> refund(const provider_account& a, const refund_request& r) override;
    async::task<listed_page> reversals(const provider_account& a, const payment_request& p) override;
    async::task<receipt_answer> second_receipt(const provider_account& a, const payment_request& p) override;
    async::task<receipt_status> read_receipt(
        const provider_account& a, std::string object_id, bool is_refund) override;
    std::optional<notice> read_notice(const provider_account& a, const received_notice& n) const override;
    async::task<listed_page> list(
        const provider_account& a, base::time_point since, const std::string& from) override;

private:
    async::task<provider_reply> get(const provider_account& a, std::string path);
    async::task<provider_reply> post(
        const provider_account& a, std::string path, std::string body, base::uuid key);
    async::task<provider_reply> send(const provider_account& a, http::client_request request);
    async::task<payment_answer> find(const provider_account& a, const payment_request& p);
    async::task<refund_answer> find(const provider_account& a, const refund_request& r);
    async::task<refund_answer> refused(const provider_account& a, const refund_request& r, std::string why);

    http::client& web_;
    const std::string url_;
};

} // namespace coursegate::billing
