#include "commands/server_limits.hpp"

#include "commands/provisioning.hpp"
#include "commands/server_logins.hpp"
#include "domain/connection_budget.hpp"
#include "domain/instances.hpp"
#include "domain/shared_logins.hpp"
#include "storage/database_allowance.hpp"

#include "coursegate/amqp/capacity.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr auto raise_limit_advice = "raise the limit, or enable fewer modules";

std::vector<database_client> database_clients()
{
    std::vector<database_client> out;
    for (const auto& daemon : enabled_daemon_names())
        out.push_back(
            {daemon, [daemon](int size) { return slices::find(daemon).extra_connections_beside(size); }});
    return out;
}

int database_limit(const setting_values& all)
{
    const auto allowed = read_allowance(owner_settings(all));
    return is_login_shared(all, database_logins) ? allowed.own_connections : allowed.connections;
}

// If nothing fits, pools of one make the report name the smallest possible need.
void shrink_pools(setting_values& all, int instances)
{
    const int limit = database_limit(all);
    if (database_connections_needed(all, database_clients(), instances) <= limit)
        return;
    const auto size = largest_fitting_pool(all, database_clients(), instances, limit);
    all["DATABASE_CONNECTIONS"] = std::to_string(size.value_or(1));
    if (size)
        fmt::print("database: DATABASE_CONNECTIONS is lowered to {} to fit the limit\n", *size);
}

// Each process consumes its daemon's first queue once, wherever it runs. Daemons without a queue are
// taken to run when any other does.
int running_daemons(const amqp::settings& broker)
{
    amqp::topology first_queues;
    for (const auto& slice : slices::enabled_slices())
        if (!slice.queues.empty())
            first_queues.queues.push_back(slice.queues.front());
    const int consumers = amqp::consumer_count(broker, first_queues);
    const auto without_queue = static_cast<int>(enabled_daemon_names().size() - first_queues.queues.size());
    return consumers == 0 ? 0 : consumers + without_queue;
}

} // namespace

void print_or_throw(const std::string& server, const limits_report& report)
{
    if (!report.shortage.empty())
        throw std::runtime_error(fmt::format("{}: {}; {}", server, report.shortage, report.fix));
    for (const auto& note : report.notes)
        fmt::print("{}: {}\n", server, note);
}

limits_report check_database_limits(const setting_values& all, int instances)
{
    const bool is_pooled = require_own_sessions(owner_settings(all));
    const int limit = database_limit(all);
    const int needed = database_connections_needed(all, database_clients(), instances);
    const auto comparison = fmt::format("up to {} connections are needed, and {} are allowed", needed, limit);
    limits_report out;
    if (needed <= limit)
        out.notes.push_back(comparison);
    else {
        const auto size = largest_fitting_pool(all, database_clients(), instances, limit);
        out.shortage = comparison;
        out.fix = size ? fmt::format("set DATABASE_CONNECTIONS={}, and restart the daemons", *size)
                       : raise_limit_advice;
    }
    if (is_pooled)
        out.notes.push_back(
            fmt::format("a session pooler is in use; check that its pool size is at least {}", needed));
    if (is_login_shared(all, database_logins))
        out.notes.emplace_back("the daemons share the owner's login, so they are not isolated: a compromised "
                               "daemon could read, change or drop any table, including the audit log");
    return out;
}

limits_report check_broker_limits(const setting_values& all, connection_probe probe, int instances)
{
    auto env = environment_of(all);
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    env.throw_if_errors();
    const auto topology = slices::full_topology();
    const auto daemons = static_cast<int>(instance_names(all, enabled_daemon_names()).size());
    const int queues = amqp::queue_count(topology);
    const int connections = broker_connections_needed(daemons, instances);

    limits_report out;
    out.fix = raise_limit_advice;
    out.notes.push_back(fmt::format("{} queues and up to {} connections are needed", queues, connections));
    if (is_login_shared(all, broker_logins))
        out.notes.emplace_back("the daemons share one user, so they are not isolated: a compromised daemon "
                               "could read or delete any queue, and forge any event");
    if (const int allowed = amqp::available_queues(broker, topology); allowed < queues) {
        out.shortage = fmt::format("{} queues are needed, and {} are allowed", queues, allowed);
        return out;
    }
    const int held_connections = broker_connections_held(running_daemons(broker));
    if (held_connections > 0 && probe == connection_probe::unless_daemons_run) {
        out.notes.emplace_back("the connection limit is not tested while daemons are connected");
        return out;
    }
    if (const int allowed =
            held_connections + amqp::available_connections(broker, connections - held_connections);
        allowed < connections)
        out.shortage =
            fmt::format("up to {} connections are needed, and {} are allowed", connections, allowed);
    return out;
}

void fit_to_servers(setting_values& all, int instances)
{
    require_own_sessions(owner_settings(all));
    require_usable_daemon_urls(all);
    shrink_pools(all, instances);
    print_or_throw("database", check_database_limits(all, instances));
    // prepare_servers() creates a missing user, or says how to.
    if (broker_login_error(all, broker_logins.owner, "coursegate-ctl").empty())
        print_or_throw("broker", check_broker_limits(all, connection_probe::always, instances));
}

} // namespace coursegate::ctl
