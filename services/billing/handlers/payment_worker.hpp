// The payment worker calls the providers: it creates and polls payments and refunds, fetches refunds and disputes that
// began at a provider, issues final receipts, renews subscriptions, and reconciles payments.
#pragma once

#include "clients/payment_provider.hpp"
#include "storage/payments.hpp"
#include "storage/receipts/missing_receipts.hpp"
#include "storage/receipts/prepayment_final_receipts.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/provider_refunds_and_disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/saved_methods.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// Any number of instances may run at once. After a crash between a call and storing its response, the call is retried
// with the same key.
class payment_worker final : public async::component
{
public:
    // `site_url`: the site to which buyers return from a provider.
    payment_worker(
        async::executor ex, db::pool& db, const base::keyring& keys, providers all, std::string site_url);
    ~payment_worker() override;

    // Calls the provider about this payment now, because a buyer is waiting for the payment page. Waits a few seconds
    // at most; a later response is stored in the background. False: the provider was asked a moment ago, or is being
    // asked, and we have only waited for that response briefly.
    async::task<bool> poll_payment_now(const base::uuid& payment_id);

    // Tests a seller's account at the provider, and saves the account if it works. Throws `request_error` naming the
    // wrong field, or base::dependency_down if the provider is unreachable.
    async::task<void> verify_and_save_account(site::actor by, account_input input);

    void wake() const; // looks for all kinds of due work now

    const provider* find_provider(provider_kind kind) const;
    const providers& all_providers() const { return all_; }

    std::string_view name() const override { return "payments"; }
    async::task<void> start() override { return loops_.start(); }
    async::task<void> stop() override; // starts no new calls, and waits for the running calls
    async::health check() const override { return loops_.check(); }

private:
    using payment_ptr = std::shared_ptr<const due_payment>;
    using refund_ptr = std::shared_ptr<const due_refund>;

    async::task<std::chrono::microseconds> process_due_payments();
    async::task<std::chrono::microseconds> process_due_refunds();
    async::task<std::chrono::microseconds> process_due_reversals();
    async::task<std::chrono::microseconds> process_due_receipts();
    async::task<std::chrono::microseconds> process_due_subscriptions();
    async::task<std::chrono::microseconds> reconcile_payments();

    payment_ptr with_return_url(due_payment due) const;
    async::task<void> poll_payment(payment_ptr due);
    async::task<void> poll_payment_and_signal(payment_ptr due, std::shared_ptr<async::signal> finished);
    async::task<void> check_subscriber_cards(
        provider& client, const provider_account& account, std::int64_t confirmed_count);
    async::task<payment_response> charge_once(provider& client, payment_ptr due);
    async::task<void> release_method(std::shared_ptr<const due_release> due);
    async::task<void> send_refund(refund_ptr due);
    async::task<void> fetch_reversals(std::shared_ptr<const due_reversals> due);
    async::task<void> send_final_receipt(std::shared_ptr<const due_receipt> due);
    async::task<void> poll_receipt_status(std::shared_ptr<const receipt_check> due);
    async::task<void> refresh_account_mode(provider& client, const provider_account& account);
    provider* provider_of(provider_kind kind) const;

    async::executor executor_;
    db::pool& db_;
    const base::keyring& keys_;
    const providers all_;
    const std::string site_url_;
    async::task_group calls_;
    async::loops loops_;
    std::vector<const async::loop*> all_loops_;
};

} // namespace coursegate::billing
