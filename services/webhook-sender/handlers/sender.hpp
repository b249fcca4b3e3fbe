// Notifies authors' applications: turns the event log into deliveries, and sends the deliveries that are due.
#pragma once

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/client.hpp"

#include <chrono>
#include <memory>

namespace coursegate::webhook_sender {

struct due_delivery;
struct due_webhook;

// Any number of instances may run at once. After a crash between a request and storing its response, the event is sent
// again under the same id; see storage/deliveries.hpp. stop() starts no new attempts and waits for the running
// attempts, at most for the timeout of one attempt.
class sender final : public async::component
{
public:
    // `allow_private`: WEBHOOK_PRIVATE_ADDRESSES.
    sender(async::executor ex, db::pool& db, const base::keyring& keys, bool allow_private);
    ~sender() override;

    void wake() { loop_.wake(); } // an event may be new, or a delivery due (NOTIFY)

    std::string_view name() const override { return "webhooks"; }
    async::task<void> start() override { return loop_.start(); }
    async::task<void> stop() override;
    async::health check() const override { return loop_.check(); }

private:
    async::task<std::chrono::microseconds> run_once();
    async::task<void> delete_orphaned_webhooks();
    async::task<bool> enqueue_new_events(); // true: more events wait for an older transaction to end
    async::task<void> send_due_deliveries();
    async::task<void> update_metrics();
    async::task<void> deliver(std::shared_ptr<const due_webhook> webhook, const due_delivery& delivery);

    db::pool& db_;
    const base::keyring& keys_;
    http::client web_;
    async::task_group attempts_;
    std::chrono::steady_clock::time_point measured_at_{}, orphans_deleted_at_{};
    bool has_backlog_ = false; // as last measured
    async::loop loop_;
};

} // namespace coursegate::webhook_sender
