#include "handlers/operations/backup_age.hpp"

#include "storage/operations/backups.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::web_gateway {

async::task<void> update_backup_metrics(db::pool& db)
{
    const auto all = co_await db.read_once(load_backup_status);
    for (const auto& backup : all) {
        const std::string kind(base::name_of(backup.kind));
        metrics::get_gauge("coursegate_backup_age_seconds",
            "Time since the last successful backup or restore test", {{"kind", kind}})
            .set(backup.age_seconds);
        metrics::get_gauge("coursegate_backup_failed", "1 if the last attempt failed", {{"kind", kind}})
            .set(backup.has_failed ? 1 : 0);
    }
}

} // namespace coursegate::web_gateway
