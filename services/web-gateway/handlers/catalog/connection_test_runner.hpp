// Runs the automatic part of the connection test for the courses whose authors consented to it, one at a time.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/probe/probe.hpp"

namespace coursegate::web_gateway {

// After a crash at any point, the lease expires and the run starts again, which deletes what the first one left at
// Boomstream. At shutdown the run cleans up, and releases its lease, so that another instance repeats it.
class probe_runner
{
public:
    probe_runner(async::executor ex, gateway& app, std::string stepik_url, std::string boomstream_url,
        std::string player_url);

    async::component& component() { return loop_; }

private:
    async::task<std::chrono::microseconds> run_next_probe();

    gateway& app_;
    probe::settings common_;
    async::loop loop_;
};

} // namespace coursegate::web_gateway
