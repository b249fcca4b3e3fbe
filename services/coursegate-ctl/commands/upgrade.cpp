// upgrade: takes an installation to the version of these programs, while the old daemons keep running. After a
// rollback, it only restarts the daemons. All checks come before the first change, and --check ends there.
//
// After an interruption it is safe to run again.
#include "commands/command.hpp"
#include "commands/migrate.hpp"
#include "commands/migration_rights.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_limits.hpp"
#include "commands/server_logins.hpp"

#include "clients/json_api_client.hpp"
#include "clients/settings_store.hpp"
#include "domain/generated_settings.hpp"
#include "domain/instances.hpp"
#include "storage/database_allowance.hpp"
#include "storage/database_diagnostics.hpp"
#include "storage/upgrade_state.hpp"

#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <map>
#include <stdexcept>
#include <thread>

namespace coursegate::ctl {
namespace {

void print_list(const std::string& heading, const std::vector<std::string>& list)
{
    if (!list.empty())
        fmt::print("{}:\n  {}\n", heading, fmt::join(list, "\n  "));
}

// Empty if the daemon does not run.
std::string running_version(const std::string& daemon)
{
    const auto url = admin_url(environment_settings(), daemon);
    if (url.empty())
        return {};
    try {
        const auto version =
            version_from_metrics(json_api{url, {}, {}, std::chrono::seconds(5)}.get_text("/metrics"));
        return version.empty() ? "unknown" : version;
    }
    catch (const call_failed&) {
        return {};
    }
}

void print_running_versions()
{
    std::map<std::string, std::vector<std::string>> by_version;
    for (const auto& daemon : enabled_daemon_names())
        by_version[running_version(daemon)].push_back(daemon);
    for (const auto& [version, daemons] : by_version)
        fmt::print("{}: {}\n", version.empty() ? "not running" : "running version " + version + "",
            fmt::join(daemons, ", "));
}

bool is_ready_with_this_version(const std::string& daemon)
{
    try {
        json_api{admin_url(environment_settings(), daemon), {}, {}, std::chrono::seconds(5)}.get_text(
            "/ready");
        return running_version(daemon) == COURSEGATE_VERSION;
    }
    catch (const call_failed&) {
        return false;
    }
}

void switch_daemons_to_this_version()
{
    auto waiting = are_daemons_started() ? instance_names(environment_settings(), enabled_daemon_names())
                                         : std::vector<std::string>{};
    if (!restart_daemons())
        return;
    if (waiting.empty()) {
        fmt::print("the daemons are stopped: systemctl start coursegate.target\n");
        return;
    }
    export_settings_to_env(); // a new daemon has just got its admin port
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    while (!waiting.empty()) {
        if (std::chrono::steady_clock::now() > deadline)
            throw std::runtime_error(
                fmt::format("not ready with version {} after two minutes: {}. Run "
                            "coursegate-ctl doctor, or roll back as in docs/operations/upgrading.md",
                    COURSEGATE_VERSION, fmt::join(waiting, ", ")));
        std::this_thread::sleep_for(std::chrono::seconds(1));
        std::erase_if(waiting, is_ready_with_this_version);
    }
    fmt::print("all daemons are ready with version {}\n", COURSEGATE_VERSION);
}

// The upgrade creates and repairs logins where it may. All others must work already.
void require_daemon_logins(const setting_values& all)
{
    const auto server_of = [&](const std::string& name) {
        return all.at(name).substr(all.at(name).rfind('@') + 1);
    };
    const bool can_create_roles = read_allowance(owner_settings(all)).can_create_roles;
    const auto require_empty = [](const std::string& name, const std::string& error) {
        if (!error.empty())
            throw std::runtime_error(fmt::format("nothing was changed:\n{}: {}", name, error));
    };
    for (const auto& daemon : enabled_daemon_names()) {
        const auto database = "DATABASE_URL_" + daemon_setting_suffix(daemon);
        if (!can_create_roles || server_of(database) != server_of("MIGRATE_DATABASE_URL"))
            require_empty(database, database_login_error({{"DATABASE_URL", all.at(database)}}, daemon));
        const auto broker = "AMQP_URL_" + daemon_setting_suffix(daemon);
        if (!is_broker_local(all) || server_of(broker) != server_of("AMQP_URL"))
            require_empty(broker, broker_login_error(all, broker, daemon));
    }
}

// A rollback keeps the new schema, so only a backup can undo a migration that has damaged data.
void check_upgrade_backup(db::session& owner, bool is_required)
{
    const auto problem = backup_problem(owner);
    if (!problem.empty() && is_required)
        throw std::runtime_error(
            problem + ". Nothing was changed. Make a backup as in docs/operations/backups.md, "
                      "or add --skip-backup-check if you have one from your provider or another tool");
    fmt::print("backup: {}\n", problem.empty() ? "recent, and new changes are archived" : problem);
}

void print_restore_time(db::session& owner)
{
    // The time is rounded down, but must not precede a backup that has just ended.
    std::this_thread::sleep_for(std::chrono::seconds(1));
    fmt::print("to undo the migrations, restore the database to {}\n", database_time(owner));
    std::fflush(stdout); // it matters most if this command is killed
}

void print_upgrade_plan(
    const migration_plan& plan, const std::vector<std::string>& new_settings, const amqp::settings& broker)
{
    const auto missing = amqp::topology_guard(broker, slices::full_topology()).find_missing();
    auto migrations = plan.pending; // one new column applies dozens of definition files again
    if (const auto files = std::erase_if(
            migrations, [](const std::string& path) { return path.find("/sql/") != path.npos; }))
        migrations.push_back(fmt::format("files with views and functions: {}", files));
    print_list("new settings (generated automatically)", new_settings);
    print_list("migrations (applied without downtime)", migrations);
    print_list("modules to remove (not in MODULES, no data)", plan.removed_modules);
    print_list("new broker objects", missing);
    if (new_settings.empty() && migrations.empty() && plan.removed_modules.empty() && missing.empty())
        fmt::print("database, broker and settings are up to date\n");
}

} // namespace

int run_upgrade(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--check", "--skip-backup-check"}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments except --check and --skip-backup-check");
    const bool is_preview = args.has("--check");
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    env.throw_if_errors();

    lock_settings_file();
    auto all = read_settings_file();
    const bool has_file = !all.empty(); // in containers the settings come from the environment
    enable_configured_modules(has_file ? all : environment_settings());
    require_own_sessions(owner);
    const auto plan = [&] {
        db::session session{owner}; // closed at once, because the server may allow few connections
        return plan_migration(session, broker);
    }();
    const bool is_rollback = !plan.newer_version.empty();
    const auto new_settings = has_file && !is_rollback ? generate_missing_settings(all, settings_by_daemon())
                                                       : std::vector<std::string>{};

    fmt::print("target version: {}\n", COURSEGATE_VERSION);
    print_running_versions();
    if (has_file)
        require_valid_settings(all);
    if (is_rollback)
        print_newer_version(plan);
    else {
        print_upgrade_plan(plan, new_settings, broker);
        if (has_file && is_preview)
            fit_to_servers(all); // apply_installation_settings() begins with it
        if (has_file)
            require_daemon_logins(all);
        auto logins = environment_of(has_file ? all : environment_settings());
        require_migration_rights(logins);
        db::session session{owner};
        if (const auto error = disk_space_error(session); !error.empty())
            throw std::runtime_error("database: writes fail: " + error);
        check_upgrade_backup(session, !plan.pending.empty() && !args.has("--skip-backup-check"));
        if (!is_preview && !plan.pending.empty())
            print_restore_time(session);
    }
    if (is_preview) {
        fmt::print("the checks passed, and nothing was changed\n");
        return 0;
    }
    if (!is_rollback && has_file)
        apply_installation_settings(all);
    else if (!is_rollback)
        run_migrate(env, {});
    switch_daemons_to_this_version();
    return 0;
}

} // namespace coursegate::ctl
