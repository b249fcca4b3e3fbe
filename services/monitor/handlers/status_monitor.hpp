// Evaluates what works for students and how fast videos unlock, for /status and the metrics.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/http/client.hpp"
#include "storage/component_status.hpp"

#include <chrono>
#include <optional>
#include <set>
#include <string>

namespace coursegate::monitor {

// Lives on one executor.
class status_monitor
{
public:
    status_monitor(db::pool& db, http::client& web, std::string gateway_url, std::chrono::seconds target);

    // A component counts as broken after two failed checks in a row. Throws base::dependency_down if the database is
    // down.
    async::task<void> check_components();
    // Reads the new events in the event log. An event that can't be counted is skipped.
    async::task<void> process_new_events();
    async::task<void> update_latency_metrics();

private:
    async::task<bool> is_site_up();

    db::pool& db_;
    http::client& web_;
    const std::string gateway_url_;
    const std::chrono::seconds target_;
    // Five minutes after our start an upgrade is over, so all daemons write inbox rows (see process_log_batch()).
    const base::time_point inbox_expected_from_ = base::now() + std::chrono::minutes(5);
    std::set<status_component> suspected_; // broken at the last check
    std::set<std::int64_t> measured_;      // the courses that have latency metrics
    std::optional<base::time_point> db_down_since_;
};

} // namespace coursegate::monitor
