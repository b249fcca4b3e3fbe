#include "commands/migration_rights.hpp"

#include "clients/url_credentials.hpp"
#include "commands/server_logins.hpp"
#include "storage/database_allowance.hpp"

#include "coursegate/amqp/capacity.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::ctl {
namespace {

// AMQP cannot list permissions, so this declares and binds the smallest topology under another prefix. The next
// check deletes what a crash leaves.
void require_broker_rights(amqp::settings broker)
{
    const auto topology = slices::full_topology();
    const int needed = amqp::queue_count(topology);
    if (const int allowed = amqp::available_queues(broker, topology); allowed < needed)
        throw std::runtime_error(
            fmt::format("broker: {} queues are needed, and {} are allowed", needed, allowed));
    broker.prefix += ".dry-run";
    if (amqp::available_queues(broker, {}) < amqp::queue_count({}))
        return; // the broker's plan has no room for the trial
    try {
        amqp::declare_topology(broker, {});
    }
    catch (const std::exception&) {
        amqp::delete_topology(broker, {});
        throw;
    }
    amqp::delete_topology(broker, {});
}

} // namespace

void require_migration_rights(runtime::environment& env)
{
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    std::vector<std::string> schemas, roles;
    for (const auto& slice : slices::enabled_slices()) {
        schemas.insert(schemas.end(), slice.schemas.begin(), slice.schemas.end());
        const auto variable = "DATABASE_URL_" + slice.url_variable();
        const auto url = env.secret(variable, "login role of " + slice.service, false);
        if (const auto login = parse_login(url); login.has_value())
            roles.push_back(login->user);
        else if (!url.empty())
            env.add_error(variable + ": " + login.error().detail);
    }
    env.throw_if_errors();
    require_own_sessions(owner);
    require_database_rights(owner, schemas, roles);
    require_broker_rights(broker);
}

} // namespace coursegate::ctl
