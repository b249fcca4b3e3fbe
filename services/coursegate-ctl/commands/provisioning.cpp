#include "commands/provisioning.hpp"

#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "clients/url_credentials.hpp"
#include "commands/broker_definitions.hpp"
#include "commands/command.hpp"
#include "commands/migrate.hpp"
#include "commands/server_limits.hpp"
#include "commands/server_logins.hpp"
#include "domain/generated_settings.hpp"
#include "domain/instances.hpp"
#include "domain/shared_logins.hpp"

#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <utility>

namespace coursegate::ctl {
namespace {

// What coursegate-ctl itself reads.
const std::vector<std::string> operators_settings{"MIGRATE_DATABASE_URL", "AMQP_URL", "GATEWAY_URL",
    "GATEWAY_TOKEN", "INSTANCES_STEPIK_SYNC", "INSTANCES_BOOMSTREAM_GRANT"};

// Cached, because reading a daemon's list of settings runs it with --help.
const std::vector<std::string>& cached_declared_settings(const std::string& daemon)
{
    static std::map<std::string, std::vector<std::string>> lists;
    if (!lists.contains(daemon))
        lists.emplace(daemon, declared_settings_of(daemon));
    return lists.at(daemon);
}

std::string sql_literal(std::string_view text)
{
    std::string out = "'";
    for (const char c : text)
        out.append(c == '\'' ? 2 : 1, c);
    return out + "'";
}

login login_from_setting(const setting_values& all, const std::string& name)
{
    const auto found = parse_login(base::secret{all.at(name)});
    if (!found.has_value())
        throw std::runtime_error(name + ": " + found.error().detail);
    return *found;
}

// Runs a program that changes a server of this machine. Throws with the program's output if it fails.
void run_or_throw(const std::vector<std::string>& argv, const std::string& input)
{
    if (const auto result = run_program(argv, input); result.code != 0)
        throw std::runtime_error(fmt::format("{} failed: {}", fmt::join(argv, " "), result.output));
}

bool is_local_url(const std::string& url)
{
    return url.find("@127.0.0.1") != url.npos || url.find("@localhost") != url.npos;
}

// The role that owns the database makes the daemons' roles, and is no superuser.
void create_database_owner(const setting_values& all)
{
    const auto& url = all.at("MIGRATE_DATABASE_URL");
    const auto error = database_login_error({{"DATABASE_URL", url}}, "coursegate-ctl");
    if (error.empty())
        return;
    if (!is_local_url(url) || !has_program("psql"))
        throw std::runtime_error("MIGRATE_DATABASE_URL: " + error);
    const auto owner = login_from_setting(all, "MIGRATE_DATABASE_URL");
    const auto name = url.substr(url.rfind('/') + 1);
    const auto database = name.substr(0, name.find('?'));
    run_or_throw({"runuser", "-u", "postgres", "--", "psql", "-qAtX", "-v", "ON_ERROR_STOP=1"},
        fmt::format(R"(
select format('create role %I', {0}) where not exists (select from pg_roles where rolname = {0}) \gexec
select format('alter role %I login createrole password %L', {0}, {1}) \gexec
select format('create database %I owner %I template template0 encoding ''UTF8'' locale ''C.UTF-8''', {2}, {0})
  where not exists (select from pg_database where datname = {2}) \gexec
)",
            sql_literal(owner.user), sql_literal(owner.password.expose()), sql_literal(database)));
    fmt::print("database: '{}' created\n", database);
}

void create_broker_users(const setting_values& all)
{
    std::map<std::string, login> daemons;
    std::string error = broker_login_error(all, "AMQP_URL", "coursegate-ctl");
    for (const auto& daemon : all_daemon_names()) {
        const auto name = "AMQP_URL_" + daemon_setting_suffix(daemon);
        const bool is_enabled = slices::is_enabled(daemon);
        if (is_enabled || all.contains(name)) // rotate-logins replaces a leftover login, too
            daemons.emplace(daemon, login_from_setting(all, name));
        if (is_enabled && error.empty())
            error = broker_login_error(all, name, daemon);
    }
    if (!is_broker_local(all)) {
        if (error.empty())
            return;
        if (const auto login_error = broker_login_error(all, "AMQP_URL", "coursegate-ctl");
            !login_error.empty())
            throw std::runtime_error("AMQP_URL: " + login_error);
        throw std::runtime_error(fmt::format(
            "{}\n"
            "The broker users must be created first. Save the output of `coursegate-ctl definitions` to "
            "FILE, then run on the broker host: rabbitmqctl import_definitions FILE",
            error));
    }
    const auto prefix = all.contains("AMQP_PREFIX") ? all.at("AMQP_PREFIX") : "coursegate";
    const auto vhost = amqp::parse_addresses(base::secret{all.at("AMQP_URL")}).front().vhost;
    const auto definitions =
        broker_definitions(prefix, login_from_setting(all, "AMQP_URL"), daemons, vhost).dump();
    if (error.empty()) { // the users exist, but a new version may need rights for new events
        if (const auto result =
                run_program({"rabbitmqctl", "-q", "import_definitions", "/dev/stdin"}, definitions);
            result.code != 0)
            fmt::print("broker: could not update user permissions: {}\n", result.output);
        return;
    }
    run_or_throw({"rabbitmqctl", "-q", "await_startup", "--timeout", "60"}, {});
    run_or_throw({"rabbitmqctl", "-q", "import_definitions", "/dev/stdin"}, definitions);
    fmt::print("broker: {} users created\n", daemons.size() + 1);
}

} // namespace

std::string prometheus_targets(const setting_values& all)
{
    auto targets = nlohmann::json::array();
    for (const auto& name : instance_names(all, enabled_daemon_names()))
        if (const auto port = all.find("ADMIN_PORT_" + daemon_setting_suffix(name)); port != all.end())
            targets.push_back({{"targets", nlohmann::json::array({"127.0.0.1:" + port->second})},
                {"labels", {{"daemon", daemon_of_instance(name)}}}});
    if (const auto site = all.find("APP_URL"); site != all.end()) {
        // The blackbox exporter requests it as a browser does.
        const auto page = site->second + "/login";
        targets.push_back({{"targets", nlohmann::json::array({"127.0.0.1:9115"})},
            {"labels", {{"job", "site"}, {"instance", page}, {"__metrics_path__", "/probe"},
                           {"__param_target", page}}}});
    }
    return targets.dump(1) + "\n";
}

std::string database_login_error(const setting_values& values, const std::string& service)
{
    auto env = environment_of(values);
    try {
        const db::session test_connection{runtime::read_database_settings(env, service)};
        return {};
    }
    catch (const std::exception& error) {
        return error.what();
    }
}

std::string broker_login_error(const setting_values& all, const std::string& name, const std::string& service)
{
    setting_values values{{"AMQP_URL", all.at(name)}};
    if (const auto authority = all.find("AMQP_CA_FILE"); authority != all.end())
        values.insert(*authority);
    auto env = environment_of(values);
    try {
        const amqp::inspector test_connection{runtime::read_broker_settings(env, service)};
        return {};
    }
    catch (const std::exception& error) {
        return error.what();
    }
}

bool is_broker_local(const setting_values& all)
{
    return is_local_url(all.at("AMQP_URL")) && has_program("rabbitmqctl") &&
           !is_login_shared(all, broker_logins);
}

void enable_configured_modules(const setting_values& all)
{
    auto env = environment_of(all);
    runtime::read_modules(env);
    env.throw_if_errors();
}

std::vector<std::string> enabled_daemon_names()
{
    auto out = all_daemon_names();
    std::erase_if(out, [](const std::string& name) { return !slices::is_enabled(name); });
    return out;
}

std::vector<std::string> all_daemon_names()
{
    std::vector<std::string> out;
    for (const auto& slice : slices::all())
        out.push_back(slice.service);
    return out;
}

std::map<std::string, std::vector<std::string>> settings_by_daemon()
{
    std::map<std::string, std::vector<std::string>> out;
    for (const auto& daemon : enabled_daemon_names())
        out.emplace(daemon, cached_declared_settings(daemon));
    return out;
}

bool is_known_setting(const std::string& name)
{
    const auto is = [&](const std::string& setting) { return name == setting || name == setting + "_FILE"; };
    if (std::ranges::any_of(operators_settings, is))
        return true;
    for (const auto& daemon : scalable_daemons) // further instances keep their ports after scaling down
        if (name.starts_with("ADMIN_PORT_" + daemon_setting_suffix(daemon) + "_"))
            return true;
    auto programs = all_daemon_names();
    programs.insert(programs.end(), {"origin", "edge"}); // of the package coursegate-media
    std::erase_if(
        programs, [](const auto& program) { return !std::filesystem::exists(daemon_path(program)); });
    for (const auto& daemon : programs)
        for (const auto& setting : cached_declared_settings(daemon))
            if (is(setting) || is(setting + "_" + daemon_setting_suffix(daemon)))
                return true;
    return false;
}

std::vector<std::string> validate_settings(const setting_values& all)
{
    auto joined = all;
    build_daemon_lists(joined, enabled_daemon_names());
    std::vector<std::string> out;
    for (const auto& [daemon, declared_names] : settings_by_daemon()) {
        std::istringstream errors(
            daemon_config_errors(daemon, select_daemon_settings(daemon, declared_names, joined)));
        for (std::string line; std::getline(errors, line);)
            if (std::find(out.begin(), out.end(), line) == out.end())
                out.push_back(line);
    }
    return out;
}

void require_valid_settings(const setting_values& all)
{
    if (const auto errors = validate_settings(all); !errors.empty())
        throw std::runtime_error(fmt::format("nothing was changed:\n{}", fmt::join(errors, "\n")));
}

void apply_installation_settings(setting_values& all)
{
    const bool is_new = is_local_url(all.at("MIGRATE_DATABASE_URL")) && !is_database_reachable(all);
    if (!is_new) {
        fit_to_servers(all);
        // An older version would give the broker's users its own, older permissions.
        db::session owner{owner_settings(all)};
        require_current_version({.pending = {},
            .removed_modules = {},
            .newer_version = db::compare_migrations(owner, slices::migrations()).newer_version});
    }
    auto interim = all;
    if (auto before = read_settings_file(); before.contains("MIGRATE_DATABASE_URL"))
        interim["MODULES"] = before["MODULES"];
    save_settings_file(render_settings_file(interim));
    if (is_new) {
        create_database_owner(all);
        fit_to_servers(all);
    }
    prepare_servers(all);
    save_settings_file(render_settings_file(all));
    save_prometheus_targets(prometheus_targets(all));
}

void remove_logins(const std::string& daemon)
{
    const auto all = read_settings_file();
    const auto suffix = "_" + daemon_setting_suffix(daemon);
    if (const auto name = "AMQP_URL" + suffix; all.contains(name) &&
                                               !have_same_user(all.at(name), all.at("AMQP_URL")) &&
                                               broker_login_error(all, name, daemon).empty())
    {
        const auto user = login_from_setting(all, name).user;
        // A user that the operator has named may serve other programs, too.
        if (is_broker_local(all) && user == slices::find(daemon).role())
            run_or_throw({"rabbitmqctl", "-q", "delete_user", user}, {});
        else
            fmt::print("broker: {} no longer needs the user {}\n", daemon, user);
    }
    setting_values removed;
    for (const auto& [name, value] : all)
        if (name.ends_with(suffix) && is_per_daemon(name.substr(0, name.size() - suffix.size())))
            removed[name] = "";
    update_settings_file(removed);
}

runtime::environment environment_of(const setting_values& all)
{
    return runtime::environment{std::vector<std::pair<std::string, std::string>>(all.begin(), all.end())};
}

db::settings owner_settings(const setting_values& all)
{
    auto env = environment_of(all);
    db::settings out;
    out.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    out.application_name = "coursegate-ctl";
    env.throw_if_errors();
    return out;
}

void require_migratable(const setting_values& all)
{
    auto env = environment_of(all);
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl");
    env.throw_if_errors();
    db::session owner{owner_settings(all)};
    require_current_version(plan_migration(owner, broker));
}

void prepare_servers(const setting_values& all)
{
    create_database_owner(all);
    create_broker_users(all);
    auto env = environment_of(all);
    run_migrate(env, {});
    for (const auto& daemon : enabled_daemon_names()) {
        const auto name = "DATABASE_URL_" + daemon_setting_suffix(daemon);
        if (const auto error = database_login_error({{"DATABASE_URL", all.at(name)}}, daemon); !error.empty())
            throw std::runtime_error(name + ": " + error);
    }
    fmt::print("database and broker credentials verified for all daemons\n");
}

bool has_systemd()
{
    return std::filesystem::is_directory("/run/systemd/system");
}

bool has_systemd_units()
{
    return has_systemd() && settings_path() == "/etc/coursegate/coursegate.env";
}

bool are_daemons_started()
{
    return has_systemd_units() && run_program({"systemctl", "is-active", "coursegate.target"}).code == 0;
}

bool restart_daemons()
{
    if (!has_systemd_units()) {
        fmt::print("now restart every daemon, web-gateway first\n");
        return false;
    }
    const std::vector<std::string> gateway{"systemctl", "try-restart", "coursegate@web-gateway.service"};
    std::vector<std::string> command_line{"systemctl", "try-restart", "coursegate@keep-queues.service"};
    for (const auto& daemon : all_daemon_names()) // a disabled module's unit stops, and skips its start
        if (daemon != "web-gateway")
            command_line.push_back("coursegate@" + daemon + ".service");
    for (const auto& daemon : scalable_daemons)
        command_line.push_back("coursegate@" + daemon + "-*.service");
    run_program({"systemctl", "daemon-reload"});       // the number of instances may have changed
    constexpr std::chrono::minutes restart_timeout{5}; // a unit has two minutes to stop
    // The gateway goes first, because the other daemons' pages rely on what it sends.
    run_program(gateway, {}, restart_timeout);
    run_program(command_line, {}, restart_timeout);
    if (are_daemons_started())
        run_program({"systemctl", "start", "coursegate.target"}); // starts daemons that are new in the target
    return true;
}

std::string admin_url(const setting_values& all, const std::string& daemon)
{
    if (daemon != daemon_of_instance(daemon) && !all.contains("ADMIN_PORT_" + daemon_setting_suffix(daemon)))
        return {}; // containers of one daemon share its host name
    for (const auto& [name, host] :
        {std::pair<std::string, std::string>{"ADMIN_PORT_" + daemon_setting_suffix(daemon), "127.0.0.1"},
            {"ADMIN_PORT", daemon}}) // the second is for containers, which each have their own address
        if (const auto port = all.find(name); port != all.end() && !port->second.empty())
            return "http://" + host + ":" + port->second;
    return {};
}

std::string version_from_metrics(const std::string& metrics)
{
    constexpr std::string_view before = "coursegate_build_info{version=\"";
    const auto found = metrics.find(before);
    if (found == metrics.npos)
        return {};
    const auto version = found + before.size();
    return metrics.substr(version, metrics.find('"', version) - version);
}

} // namespace coursegate::ctl
