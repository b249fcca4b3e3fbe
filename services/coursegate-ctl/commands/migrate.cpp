// migrate: schemas, tables, roles and broker topology of the core and of the modules in MODULES. It removes
// other modules. A crash anywhere leaves whole steps done, and the next run continues.
//
// The order of the steps protects data. A module's queues are deleted only after the transaction that found
// its tables empty. Its role gets its rights last, so its daemon cannot work before its queues exist and the
// core sees its views.
#include "commands/migrate.hpp"

#include "commands/command.hpp"
#include "commands/migration_rights.hpp"
#include "commands/module_queues.hpp"
#include "commands/server_logins.hpp"

#include "clients/url_credentials.hpp"
#include "storage/database_allowance.hpp"
#include "storage/upgrade_state.hpp"

#include "coursegate/amqp/capacity.hpp"
#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/amqp/topology.hpp"
#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/completed_migration.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/extension_views.hpp"
#include "coursegate/slices/installed_modules.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <thread>
#include <utility>

namespace coursegate::ctl {
namespace {

// A quorum queue killed with its broker within about a second of its declaration loses confirmed messages.
constexpr auto delay_after_declaration = std::chrono::seconds(3);

// An existing installation gets migration 0008 only while its daemons are stopped: an older daemon would go on granting
// lessons without recording their unlocks, and this version would revoke those grants.
void require_stopped_daemons(db::session& owner, const migration_plan& plan)
{
    const auto is_pending = [&](const char* name) { return std::ranges::count(plan.pending, name) > 0; };
    if (!is_pending("catalog/0008_recorded_unlocks.sql") || is_pending("access/0001_grants.sql"))
        return;
    if (const auto running = connected_daemons(owner); !running.empty())
        throw std::runtime_error(fmt::format(
            "this upgrade needs all daemons stopped, but these are connected to the database: {}. Nothing was changed",
            fmt::join(running, ", ")));
}

bool is_declared(const amqp::settings& broker, const amqp::topology& topology)
{
    amqp::inspector inspector{broker};
    return std::all_of(topology.queues.begin(), topology.queues.end(), [&](const amqp::queue& q) {
        return inspector.queue_depth(broker.prefix + "." + q.name).has_value();
    });
}

// A daemon that shares the owner's login needs no role. A superuser can create roles, so it has no reason to
// share, and apply_roles() refuses that.
void skip_shared_logins(std::vector<slices::role_setting>& roles, const db::settings& owner)
{
    const auto owner_login = parse_login(owner.url);
    const auto is_shared = [&](const slices::role_setting& r) {
        return owner_login.has_value() && r.role == owner_login->user;
    };
    if (std::ranges::any_of(roles, is_shared) && !read_allowance(owner).is_superuser)
        std::erase_if(roles, is_shared);
}

void wait_for_servers(const db::settings& owner, const amqp::settings& broker)
{
    std::signal(SIGTERM, [](int) { ::_exit(1); }); // process 1 of a container would ignore it
    for (std::string reported;; std::this_thread::sleep_for(std::chrono::seconds(2)))
        try {
            const db::session database{owner};
            const amqp::inspector queues{broker};
            return;
        }
        catch (const base::dependency_down& e) {
            if (std::exchange(reported, e.what()) != e.what())
                fmt::print(stderr, "waiting: {}\n", reported);
        }
}

int print_migration_plan(const migration_plan& plan, const amqp::settings& broker, bool as_json)
{
    const auto missing = amqp::topology_guard(broker, slices::full_topology()).find_missing();
    if (as_json) {
        fmt::print("{}\n", nlohmann::json{{"dry_run", true}, {"migrations", plan.pending},
                               {"removed_modules", plan.removed_modules}, {"declares", missing}}
                               .dump(2));
        return 0;
    }
    for (const auto& module_name : plan.removed_modules)
        fmt::print("would remove the module {}, which holds no data\n", module_name);
    for (const auto& migration : plan.pending)
        fmt::print("would apply {}\n", migration);
    for (const auto& name : missing)
        fmt::print("would declare {}\n", name);
    fmt::print("nothing was changed\n");
    return 0;
}

} // namespace

migration_plan plan_migration(db::session& owner, const amqp::settings& broker)
{
    const auto state = db::compare_migrations(owner, slices::migrations());
    state.require_no_conflicts();
    owner.transact(slices::require_removable);
    require_no_leftover_work(broker);
    migration_plan out{state.pending, {}, state.newer_version};
    require_stopped_daemons(owner, out);
    for (const auto& name : owner.transact(slices::installed_modules))
        if (!slices::is_enabled(name))
            out.removed_modules.push_back(name);
    if (!out.removed_modules.empty())
        require_current_version(out);
    return out;
}

void require_current_version(const migration_plan& plan)
{
    if (!plan.newer_version.empty())
        throw std::runtime_error(fmt::format(
            "version {} has migrated this database, so only that version or a later one can make this change. Nothing was changed",
            plan.newer_version));
}

void print_newer_version(const migration_plan& plan)
{
    fmt::print("version {} has migrated this database; its schema, privileges and queues stay as they are\n",
        plan.newer_version);
}

int run_migrate(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--dry-run", "--json", "--wait"}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments except --dry-run, --json and --wait");
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    owner.statement_timeout = std::chrono::minutes(10);
    auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    broker.connect_timeout = std::chrono::minutes(1); // it may still be importing the daemons' users
    runtime::read_modules(env);
    std::vector<slices::role_setting> roles;
    for (const auto& slice : slices::enabled_slices()) {
        const auto variable = "DATABASE_URL_" + slice.url_variable();
        const auto url = env.secret(variable, "login role of " + slice.service, false);
        if (url.empty())
            continue;
        const auto login = parse_login(url);
        if (!login.has_value())
            env.add_error(variable + ": " + login.error().detail);
        else
            roles.push_back({slice.service, login->user, login->password.expose()});
    }
    env.throw_if_errors();

    if (args.has("--wait"))
        wait_for_servers(owner, broker);
    require_own_sessions(owner);
    skip_shared_logins(roles, owner);
    db::session session{owner};
    const auto plan = plan_migration(session, broker); // refuses without locking a table
    if (!plan.newer_version.empty()) {
        if (args.has("--json"))
            fmt::print("{}\n",
                nlohmann::json{{"migrations", plan.pending}, {"newer_version", plan.newer_version}}.dump(2));
        else
            print_newer_version(plan);
        return 0;
    }
    if (args.has("--dry-run")) {
        require_migration_rights(env);
        return print_migration_plan(plan, broker, args.has("--json"));
    }
    const auto removed = slices::remove_disabled_modules(session);

    const auto topology = slices::full_topology();
    const bool was_declared = is_declared(broker, topology);
    apply_topology(broker);
    const auto declared_at = std::chrono::steady_clock::now();

    const auto all = db::migrate(session, slices::migrations());
    std::vector<std::string> newly_applied;
    for (const auto& migration : all)
        if (!migration.already_applied)
            newly_applied.push_back(migration.schema + "/" + migration.name);

    slices::rebuild_extension_views(session);
    slices::apply_roles(session, roles);

    if (!was_declared)
        std::this_thread::sleep_until(declared_at + delay_after_declaration);
    session.transact(slices::record_completed_migration);
    if (args.has("--json")) {
        fmt::print("{}\n", nlohmann::json{{"dry_run", false}, {"migrations", newly_applied},
                               {"removed_modules", removed}, {"roles", roles.size()},
                               {"queues", amqp::queue_count(topology)}, {"queues_were_there", was_declared}}
                               .dump(2));
        return 0;
    }
    for (const auto& module_name : removed)
        fmt::print("removed the module {}, which held no data\n", module_name);
    if (newly_applied.size() < all.size()) // a new database gets all of them, and nobody reads that list
        for (const auto& migration : newly_applied)
            fmt::print("applied {}\n", migration);
    fmt::print(
        "database: {} migration{} applied\n", newly_applied.size(), newly_applied.size() == 1 ? "" : "s");
    fmt::print("roles: {} set up\n", roles.size());
    fmt::print(
        "broker: {} queues {}\n", amqp::queue_count(topology), was_declared ? "already exist" : "declared");
    return 0;
}

} // namespace coursegate::ctl
