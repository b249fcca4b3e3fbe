// Schedules web-gateway's periodic background jobs.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/runtime/slice_daemon.hpp"

namespace coursegate::web_gateway {

// `app` must live as long as the daemon runs.
void schedule_jobs(runtime::slice_daemon& daemon, gateway& app);

} // namespace coursegate::web_gateway
