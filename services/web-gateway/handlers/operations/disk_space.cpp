#include "handlers/operations/disk_space.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/db/lease.hpp"
#include "coursegate/faults/low_disks.hpp"

namespace coursegate::web_gateway {

bool is_database_on_this_machine(std::string_view url)
{
    const auto host = base::split_connection_url(url).host;
    return host.empty() || host == "postgres" || base::has_loopback_host(host);
}

async::task<void> check_disk_space(db::pool& db)
{
    for (const auto& disk : faults::find_low_disks()) {
        const auto& folder = disk.first;
        co_await db.transact([&](db::transaction& tx) {
            // This lease excludes nobody. It records the problem `disk_low` (sql/catalog/010_courses.sql), which ends
            // by itself when the checks stop renewing it.
            db::acquire_lease(tx, "low-disk" + folder, folder, 2 * disk_check_interval);
        });
    }
}

} // namespace coursegate::web_gateway
