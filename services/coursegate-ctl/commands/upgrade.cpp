// upgrade: takes an installation to the version of these programs, while the old daemons keep running. Like
// migrate, it refuses a database whose applied migrations differ from the files, before it changes anything.
//
// After an interruption it is safe to run again.
#include "commands/command.hpp"
#include "commands/migrate.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_logins.hpp"

#include "clients/json_api_client.hpp"
#include "clients/settings_store.hpp"
#include "domain/generated_settings.hpp"

#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <map>

namespace coursegate::ctl {
namespace {

void print_list(const std::string& what, const std::vector<std::string>& list)
{
    if (!list.empty())
        fmt::print("{}:\n  {}\n", what, fmt::join(list, "\n  "));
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

} // namespace

int run_upgrade(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--check"}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments except --check");
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    env.throw_if_errors();

    if (!args.has("--check"))
        lock_settings_file();
    auto all = read_settings_file();
    const bool has_file = !all.empty(); // in containers the settings come from the environment
    enable_configured_modules(has_file ? all : environment_settings());
    require_own_sessions(owner);
    const auto plan = [&] {
        db::session session{owner}; // closed before the migration needs its place
        return plan_migration(session, broker);
    }();
    if (!plan.newer_version.empty()) {
        print_newer_version(plan);
        if (args.has("--check"))
            print_running_versions();
        else
            restart_daemons();
        return 0;
    }
    const auto missing = amqp::topology_guard(broker, slices::full_topology()).find_missing();
    const auto made =
        has_file ? generate_missing_settings(all, settings_by_daemon()) : std::vector<std::string>{};

    fmt::print("target version: {}\n", COURSEGATE_VERSION);
    print_list("new settings (generated automatically)", made);
    print_list("migrations (applied without downtime)", plan.pending);
    print_list("modules to remove (not in MODULES, no data)", plan.removed_modules);
    print_list("new broker objects", missing);
    if (made.empty() && plan.pending.empty() && plan.removed_modules.empty() && missing.empty())
        fmt::print("database, broker and settings are up to date\n");
    if (args.has("--check")) {
        print_running_versions();
        fmt::print("the daemons will restart at the end, web-gateway first\n");
        return 0;
    }
    if (has_file)
        apply_installation_settings(all);
    else
        run_migrate(env, {});
    restart_daemons();
    fmt::print("upgraded to version {}\n", COURSEGATE_VERSION);
    return 0;
}

} // namespace coursegate::ctl
