// The consumer's thread: consumes the queues, passes messages to the executor, and acks or requeues them on
// request. It never runs a handler.
#pragma once

#include "ack_tracker.hpp"
#include "connection_thread.hpp"

#include "coursegate/amqp/topology.hpp"
#include "coursegate/base/clock.hpp"

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace coursegate::amqp {

// A consumed queue.
struct consumed_queue
{
    consumed_queue(queue definition, const std::string& prefix);

    const queue spec;
    const std::string full; // with prefix
    const std::string tag;  // consumer tag
    metrics::gauge& ready;
    metrics::gauge& dead_lettered; // ready in the dead queue
    metrics::counter& redelivered;

    // Any thread.
    void record_activity();                        // a message came
    void mark_verified();                          // a message or a fresh probe came through and was acked
    bool is_verified() const { return verified_; } // on this connection, with the topology complete
    std::chrono::steady_clock::duration idle_time() const;

private:
    friend class consumer_thread;
    std::atomic<std::chrono::steady_clock::rep> seen_{0};
    std::atomic<bool> verified_{false};

    // Used only by the thread:
    bool consuming_ = false;
    base::backoff search_;
    std::chrono::steady_clock::time_point try_again_{};
};

// One message between its delivery and its settlement. A delivery tag is valid only on the connection that
// issued it; `generation` identifies that connection.
struct item
{
    consumed_queue* from = nullptr;
    std::uint64_t generation = 0;
    message content{};
};
using item_ptr = std::shared_ptr<const item>;

class consumer_thread final : public worker, broker_listener
{
public:
    // `deliver`, `begun` (consuming has started or resumed) and `lost` are called on the thread. Throws
    // logic_error when a queue of `names` is not in the topology or has no dead-letter route.
    consumer_thread(async::executor ex, settings options, topology topology,
        const std::vector<std::string>& names, std::function<void(std::vector<item_ptr>)> deliver,
        std::function<void()> begun, std::function<void()> lost);

    // Any thread --------------------------------------------------------------------------------------

    const std::vector<std::unique_ptr<consumed_queue>>& consumed_queues() const { return sources_; }

    void settle(const item& delivery, bool requeue); // false: ack
    bool is_current(const item& delivery) const
    {
        return delivery.generation == generation_;
    } // false: will be redelivered
    std::optional<base::time_point> last_work() const;
    std::chrono::steady_clock::time_point last_guard_probe() const { return last_guard_probe_; }
    // A missing exchange or queue that this daemon needs; "" when none is missing.
    std::string missing_resource() const;

    // Call on the executor. No new messages arrive after this returns.
    async::task<void> cancel_consumers();

private:
    struct settlement
    {
        std::uint64_t generation;
        std::uint64_t tag;
        bool requeue;
    };

    void serve(connection& broker) override;
    void on_disconnected(bool at_the_end) override;
    void on_delivery(message received) override;
    void on_cancel(const std::string& consumer_tag) override;
    void on_blocked(bool blocked, const std::string& reason) override { set_blocked(blocked, reason); }

    void start_consuming(connection& broker, consumed_queue& source);
    void restart_consumers(connection& broker);
    void check_queues(connection& broker);
    void schedule_full_check();
    void record_presence(const std::string& resource, bool is_present);
    void report_missing();
    void handle_probe(consumed_queue& source, const message& received);
    void dispatch_deliveries();
    void settle_all(connection& broker, std::uint64_t own_generation);
    void cancel_all(connection& broker, std::uint64_t own_generation);
    bool has_pending_acks() const;
    bool can_delay_acks() const; // mutex_ held
    std::chrono::milliseconds poll_timeout(const connection& broker) const;

    const topology topology_;
    std::vector<std::unique_ptr<consumed_queue>> sources_;
    const std::function<void(std::vector<item_ptr>)> deliver_;
    const std::function<void()> begun_;
    const std::function<void()> lost_;
    std::atomic<std::uint64_t> generation_{0}; // incremented on each connect and each disconnect
    std::atomic<bool> cancel_wanted_{false};
    async::signal cancelled_;
    metrics::gauge& unrouted_;

    mutable std::mutex mutex_; // settlements_, settled_at_, max_batched_acks_, missing_, last_work_
    std::vector<settlement> settlements_;
    std::chrono::steady_clock::time_point settled_at_; // when the oldest of settlements_ was added
    std::size_t max_batched_acks_ = 0;                 // how many settlements may wait in a batch
    std::string missing_;
    std::optional<base::time_point> last_work_;
    std::atomic<std::chrono::steady_clock::time_point> last_guard_probe_{};

    // Used only by the thread:
    ack_tracker open_;
    std::vector<item_ptr> delivered_; // read by the current read_pending_frames(), about to be handed over
    std::chrono::steady_clock::time_point next_check_{};
    struct watched_queue
    {
        std::string name;
        metrics::gauge* ready;
    };
    std::vector<watched_queue> watched_; // all queues that this daemon needs
    std::size_t checks_ = 0;
    std::set<std::string> gone_;
};

} // namespace coursegate::amqp
