#include "handlers/middleware/heartbeat_batcher.hpp"

#include <vector>

namespace coursegate::web_gateway {

heartbeat_batcher::heartbeat_batcher(async::executor ex, db::pool& db, const base::keyring& keys)
    : batcher_(std::move(ex), /* reports per batch */ 200,
          [&db, &keys](std::vector<std::shared_ptr<heartbeat_report>> batch) -> async::task<void> {
              std::vector<heartbeat_report*> reports;
              for (const auto& report : batch)
                  reports.push_back(report.get());
              co_await db.transact([&](db::transaction& tx) { record_heartbeats(tx, keys, reports); });
          })
{}

async::task<void> heartbeat_batcher::record(std::shared_ptr<heartbeat_report> report)
{
    co_await batcher_.add(std::move(report));
}

} // namespace coursegate::web_gateway
