// Batches the progress reports of video players. Reports that arrive while one transaction runs go into the
// next.
#pragma once

#include "storage/student/watch_progress.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/db/pool.hpp"

#include <memory>

namespace coursegate::web_gateway {

// Runs on `ex` and outlives every request.
class heartbeat_batcher
{
public:
    heartbeat_batcher(async::executor ex, db::pool& db, const base::keyring& keys);

    // Stores the report and fills in the results of record_heartbeats. After a crash before COMMIT, the next report
    // repeats the progress. If a crash follows COMMIT, that repetition adds nothing.
    async::task<void> record(std::shared_ptr<heartbeat_report> report);

private:
    // Without batches, 2 cores store 2,000 reports a second instead of 6,000 to 11,000.
    async::batcher<std::shared_ptr<heartbeat_report>> batcher_;
};

} // namespace coursegate::web_gateway
