#include "handlers/operations/disk_space.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/db/lease.hpp"

#include <filesystem>
#include <set>

namespace coursegate::web_gateway {

bool is_database_on_this_machine(std::string_view url)
{
    const auto host = base::split_connection_url(url).host;
    return host.empty() || host == "postgres" || base::has_loopback_host(host);
}

async::task<void> check_disk_space(db::pool& db)
{
    std::set<std::uintmax_t> reported_capacities; // folders often share a disk
    // In a container, "/" lies on the disk that has Docker's volumes too.
    for (const std::string folder : {"/", "/var/lib/postgresql", "/var/lib/rabbitmq"}) {
        std::error_code missing;
        const auto disk = std::filesystem::space(folder, missing);
        if (missing || disk.available >= disk.capacity / 10 ||
            !reported_capacities.insert(disk.capacity).second)
            continue;
        co_await db.transact([&](db::transaction& tx) {
            db::acquire_lease(tx, "low-disk" + folder, folder, 2 * disk_check_interval);
        });
    }
}

} // namespace coursegate::web_gateway
