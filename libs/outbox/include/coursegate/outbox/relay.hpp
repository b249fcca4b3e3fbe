// The relay carries outbox rows to the broker.
//
// Rows that outbox::add commits in the same process arrive in memory, already claimed. The relay publishes them at
// once, with their confirms in flight together, and deletes them in a second short transaction. It claims all other
// rows first: up to `batch` rows with FOR UPDATE SKIP LOCKED (claimed_until = database now() + 30 s). A query of the
// table every `poll` finds whatever the wake-ups miss. Several relays (workers here, processes elsewhere) may run.
// After a crash following the claim, the claim expires or a relay that starts on the same host finds its owner dead,
// and the rows are sent. After a crash between the confirm and the delete, the rows are sent again under the same
// message_id; the consumer's inbox drops the duplicates.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/publisher.hpp"

#include <chrono>
#include <memory>
#include <string>

namespace coursegate::outbox {

struct relay_settings
{
    std::string claimed_by;               // host:pid:random, unique among all relays; generated when empty
    int batch = 500;                      // rows per claim
    int workers = 2;                      // batches in flight
    std::chrono::milliseconds poll{5000}; // the interval of polls for rows that another process left
    std::chrono::milliseconds refused_pause{5000}; // before a row that the broker refused is sent again
    std::chrono::seconds claim{30};                // the publisher's confirm deadline must be shorter
};

// Metrics: coursegate_outbox_waiting (rows, counted up to 10,001), coursegate_outbox_oldest_seconds,
// coursegate_outbox_sent_total, coursegate_outbox_unsent_total{outcome}, coursegate_outbox_batches_total.
// Once an hour it removes inbox rows older than 30 days.
//
// Lives on `ex`; `pool` and `out` must outlive the relay. Call stop() before destroying it.
class relay final : public async::component
{
public:
    relay(async::executor ex, db::pool& pool, events::publisher& out, relay_settings options = {});
    ~relay() override;

    std::string_view name() const override { return "outbox"; }
    async::task<void> start() override;
    async::task<void> stop() override;    // finishes the batches in flight
    async::health check() const override; // not ok when the oldest unsent row is older than 60 s

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::outbox
