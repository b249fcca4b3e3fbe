// Asks providers: makes payments and refunds that are wanted, reads again what may have changed, and compares their lists with ours.
#pragma once

#include "clients/provider.hpp"
#include "storage/differences.hpp"
#include "storage/payments.hpp"
#include "storage/provider_accounts.hpp"
#include "storage/refunds.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/async/gate.hpp"
#include "coursegate/async/loop.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

namespace coursegate::billing {

// Any number of instances may do it at once. A crash between a call and what is written down of its answer has the provider asked
// again, with the same key.
class payment_worker final : public async::component
{
public:
    // `site_url`: where buyers come back to.
    payment_worker(
        async::executor ex, db::pool& db, const base::keyring& keys, providers all, std::string site_url);
    ~payment_worker() override;

    // Asks for it at once, for somebody who waits for the page to pay at; at most for a few seconds. What is not known by then follows by itself.
    async::task<void> ask_now(const base::uuid& payment_id);

    // Tries a seller's account at the provider, and keeps it if it is good. Throws `refused` naming what is wrong, base::dependency_down
    // where the provider is away.
    async::task<void> save(site::actor by, account_wish w);

    const provider* find(std::string_view name) const;
    const providers& all() const { return all_; }

    std::string_view name() const override { return "payments"; }
    async::task<void> start() override { return loops_.start(); }
    async::task<void> stop() override; // takes no more, and waits for what is under way
    async::health check() const override { return loops_.check(); }

private:
    using payment_ptr = std::shared_ptr<const due_payment>;
    using refund_ptr = std::shared_ptr<const due_refund>;

    async::task<std::chrono::microseconds> pay();
    async::task<std::chrono::microseconds> return_money();
    async::task<std::chrono::microseconds> compare_lists();

    payment_ptr with_way_back(due_payment p) const;
    async::task<void> look(payment_ptr p);
    async::task<void> look_and_tell(payment_ptr p, std::shared_ptr<async::signal> done);
    async::task<void> send_back(refund_ptr r);
    provider* partner(std::string_view name) const;

    async::executor executor_;
    db::pool& db_;
    const base::keyring& keys_;
    const providers all_;
    const std::string site_url_;
    async::gate calls_;
    async::loops loops_;
};

} // namespace coursegate::billing
