#include "handlers/lost_event_detector.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/slices/slices.hpp"

#include <algorithm>

namespace coursegate::monitor {
namespace {

// During a leader election, RabbitMQ reports a queue as empty and without consumers.
constexpr int max_leaderless_checks = 3; // two seconds apart
// A check costs seven requests to the broker per queue.
constexpr std::chrono::seconds healthy_check_interval{30};

std::vector<queue_status> read_queue_depths(amqp::inspector& inspector, const std::string& prefix)
{
    const auto messages = [&](const std::string& name) {
        return static_cast<std::int64_t>(inspector.queue_depth(name).value_or(0));
    };
    std::vector<queue_status> out;
    for (const auto& queue : slices::full_topology().queues) {
        const auto full = prefix + "." + queue.name;
        queue_status status;
        status.name = queue.name;
        status.is_counted = is_loss_tracked(queue);
        const auto found = inspector.inspect_queue(full);
        const auto state = found.value_or(amqp::queue_state{});
        status.empty_checks = found && state.ready == 0 && state.consumers == 0 ? 1 : 0;
        status.ready = static_cast<std::int64_t>(state.ready);
        status.max_unacked = static_cast<std::int64_t>(state.consumers) * queue.prefetch;
        status.dead = messages(full + ".dead");
        for (const auto& waiting : amqp::retry_queues(full))
            status.retrying += messages(waiting);
        out.push_back(std::move(status));
    }
    return out;
}

void update_depth_metrics(const queue_status& queue)
{
    const auto set = [&](const char* state, std::int64_t messages) {
        metrics::get_gauge("coursegate_broker_queue_messages",
            "Queue depth as reported by the broker, even while the consumer is down",
            {{"queue", queue.name}, {"state", state}})
            .set(static_cast<double>(messages));
    };
    set("ready", queue.ready);
    set("retrying", queue.retrying);
    set("dead", queue.dead);
    if (queue.is_counted)
        metrics::get_gauge("coursegate_remainder",
            "Events that entered a queue and disappeared without being processed", {{"queue", queue.name}})
            .set(static_cast<double>(queue.lost));
}

// While messages wait in the queue, the consumers hold their full prefetch of other messages, which no queue shows.
std::int64_t count_missing_events(const queue_status& queue)
{
    const auto max_in_flight = queue.ready > 0 ? queue.max_unacked : 0;
    return std::max<std::int64_t>(0, queue.count.unsettled - queue.ready - queue.retrying - max_in_flight);
}

} // namespace

queue_monitor::queue_monitor(db::pool& db, async::thread_pool& threads, amqp::settings broker)
    : db_(db), threads_(threads), broker_(std::move(broker))
{}

async::task<void> queue_monitor::check_queues()
{
    if (std::chrono::steady_clock::now() < idle_until_)
        co_return;
    // One connection per check: no heartbeats are sent while idle, so the broker would close a persistent one.
    const auto work = [broker = broker_] {
        amqp::inspector inspector(broker);
        return read_queue_depths(inspector, broker.prefix);
    };
    auto found = co_await threads_.run(work);
    std::map<std::string, std::int64_t> dead;
    for (const auto& q : found)
        if (q.is_counted)
            dead[q.name] = q.dead;
    auto counts = co_await db_.transact([&](db::transaction& tx) {
        settle_pending_events(tx, dead);
        return count_queue_events(tx);
    });
    for (auto& queue : found) {
        queue.count = counts[queue.name];
        queue.missing = count_missing_events(queue);
        const auto before = std::find_if(
            statuses_.begin(), statuses_.end(), [&](const queue_status& b) { return b.name == queue.name; });
        if (before != statuses_.end()) {
            queue.lost = std::min(queue.missing, before->missing);
            queue.empty_checks += queue.empty_checks > 0 ? before->empty_checks : 0;
        }
        if (queue.empty_checks > 0 && queue.empty_checks < max_leaderless_checks)
            queue.lost = 0;
        if (queue.lost > 0 && before->lost == 0)
            log::error("events lost: they entered a queue and disappeared without being processed",
                {{"queue", queue.name}, {"events", queue.lost}});
        update_depth_metrics(queue);
    }
    statuses_ = std::move(found);
    if (std::all_of(
            statuses_.begin(), statuses_.end(), [](const queue_status& queue) { return queue.missing == 0; }))
        idle_until_ = std::chrono::steady_clock::now() + healthy_check_interval;
    if (std::any_of(
            statuses_.begin(), statuses_.end(), [](const queue_status& queue) { return queue.lost > 0; }))
        co_await db_.transact(recover_lost_passes);
}

} // namespace coursegate::monitor
