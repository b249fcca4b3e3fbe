#include "domain/connection_budget.hpp"

#include "domain/instances.hpp"

namespace coursegate::ctl {
namespace {

const std::string pool_setting = "DATABASE_CONNECTIONS";
constexpr int default_pool_size = 4; // as in runtime::read_database_settings()
constexpr int max_pool_size = 64;
constexpr int command_database_connections = 2; // the owner's session, and the test of a login
constexpr int broker_connections_per_process = 2;
// Three for a command, and two for daemons that inspect queues.
constexpr int short_lived_broker_connections = 5;

int pool_size(const setting_values& all, const std::string& name, int fallback)
{
    return count_setting(all, name, fallback, max_pool_size);
}

} // namespace

int database_connections_needed(
    const setting_values& all, const std::vector<database_client>& daemons, int instances)
{
    const int common = pool_size(all, pool_setting, default_pool_size);
    int per_deployment = 0;
    for (const auto& client : daemons) {
        const int size = pool_size(all, pool_setting + "_" + daemon_setting_suffix(client.daemon), common);
        per_deployment += instance_count(all, client.daemon) * (size + client.extra_connections(size));
    }
    return instances * per_deployment + command_database_connections;
}

std::optional<int> largest_fitting_pool(
    setting_values all, const std::vector<database_client>& daemons, int instances, int limit)
{
    for (int size = pool_size(all, pool_setting, default_pool_size); size > 0; --size) {
        all[pool_setting] = std::to_string(size);
        if (database_connections_needed(all, daemons, instances) <= limit)
            return size;
    }
    return std::nullopt;
}

int broker_connections_held(int daemons)
{
    return daemons == 0 ? 0 : (daemons + 1) * broker_connections_per_process;
}

int broker_connections_needed(int daemons, int instances)
{
    return instances * broker_connections_held(daemons) + short_lived_broker_connections;
}

bool is_connection_limit_error(std::string_view message)
{
    for (const auto* const words : {"too many connections", "too many clients", "connection slots",
             "no more connections", "connection limit"})
        if (message.find(words) != message.npos)
            return true;
    return false;
}

} // namespace coursegate::ctl
