#include "heartbeat.hpp"

#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/db/lease.hpp"
#include "coursegate/log/log.hpp"

#include <algorithm>

namespace coursegate::runtime {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds heartbeat_interval{20};
// A failing job makes its daemon unready after 210 s, and the outside check must fail within five minutes.
constexpr std::chrono::seconds heartbeat_lifetime{80};
constexpr auto max_guard_silence = 3 * amqp::topology_guard::check_interval;

void renew_heartbeat(db::transaction& tx, const std::string& process)
{
    // All instances are one holder, because one that works is enough.
    db::acquire_lease(tx, "heartbeat/" + process, process, heartbeat_lifetime);
}

} // namespace

metrics::gauge& readiness_gauge()
{
    return metrics::get_gauge("coursegate_ready", "1 while the daemon is ready");
}

async::task<void> send_heartbeats(db::pool& database, std::string service, const amqp::consumer* consumer)
{
    const auto& readiness = readiness_gauge();
    auto ready_since = steady_clock::now(); // before that, keep-queues may have had no way to reach us
    for (;;) {
        if (readiness.value() == 0) {
            co_await async::sleep_for(std::chrono::milliseconds(250));
            ready_since = steady_clock::now();
            continue;
        }
        const bool has_guard =
            consumer != nullptr &&
            steady_clock::now() - std::max(ready_since, consumer->last_guard_probe()) < max_guard_silence;
        try {
            co_await database.transact([&](db::transaction& tx) {
                renew_heartbeat(tx, service);
                if (has_guard)
                    renew_heartbeat(tx, "keep-queues");
            });
        }
        catch (const std::exception& error) {
            if (async::is_cancellation(error))
                throw;
            log::warning("could not record the heartbeat", {{"error", error.what()}});
        }
        co_await async::sleep_for(heartbeat_interval);
    }
}

} // namespace coursegate::runtime
