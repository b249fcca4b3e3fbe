// Serves /status for everybody, /status/indicator for external uptime checks, and /admin/health, a section of the
// staff's Health page.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"
#include "handlers/lost_event_detector.hpp"

#include <chrono>
#include <vector>

namespace coursegate::monitor {

// Everything referenced here must outlive the routes.
struct context
{
    db::pool& db;
    const site::pages& pages;
    const queue_monitor& queues;
    std::chrono::seconds target; // how long a video may take to unlock
    bool has_canary = false;
};
std::vector<site::inner_route> monitor_pages(const context& ctx);

} // namespace coursegate::monitor
