// A bank transfer: the buyer reads the seller's bank details, and the seller's staff confirm what has
// arrived. No outside service is called.
#pragma once

#include "clients/provider.hpp"

namespace coursegate::billing {

class transfer final : public provider
{
public:
    std::string_view name() const override { return "transfer"; }
    bool takes(currency c) const override;
    std::chrono::minutes waits() const override { return std::chrono::hours(72); }

    async::task<account_mode> check(const provider_account& a) override;
    async::task<payment_answer> ask(const provider_account& a, const payment_request& p) override;
    async::task<payment_answer> read(const provider_account& a, const payment_request& p) override;
    async::task<refund_answer> refund(const provider_account& a, const refund_request& r) override;
    std::optional<notice> read_notice(const provider_account& a, const received_notice& n) const override;
    async::task<listed_page> list(
        const provider_account& a, base::time_point since, const std::string& from) override;
};

} // namespace coursegate::billing
