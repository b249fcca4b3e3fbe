// Telegram Stars. The seller's own bot takes and refunds them. Only telegram-bot talks to Telegram, so we
// send it our requests as events and read the outcomes from its views (storage/star_charges.hpp).
#pragma once

#include "clients/provider.hpp"

#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// A crash before the event is committed: nothing was requested, and the payment worker asks again. A crash
// after the commit: the bot carries out the request, once.
class stars final : public provider
{
public:
    explicit stars(db::pool& db) : db_(db) {}

    std::string_view name() const override { return "stars"; }
    bool takes(currency c) const override { return c == currency::stars; }
    std::chrono::minutes waits() const override { return std::chrono::minutes(30); }

    async::task<account_mode> check(const provider_account& a) override;
    async::task<payment_answer> ask(const provider_account& a, const payment_request& p) override;
    async::task<payment_answer> read(const provider_account& a, const payment_request& p) override;
    async::task<refund_answer> refund(const provider_account& a, const refund_request& r) override;
    async::task<listed_page> reversals(const provider_account& a, const payment_request& p) override;
    std::optional<notice> read_notice(const provider_account& a, const received_notice& n) const override;
    async::task<listed_page> list(
        const provider_account& a, base::time_point since, const std::string& from) override;

private:
    db::pool& db_;
};

} // namespace coursegate::billing
