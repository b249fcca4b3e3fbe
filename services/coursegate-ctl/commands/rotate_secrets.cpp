// rotate-keys and rotate-logins: rotate secrets while the system is running.
//
// A daemon that encrypts with a key that other daemons don't know yet would lock them out. So every daemon first
// learns the new key, and encrypts with it only when all know it. Then the daemons re-encrypt what the old key
// encrypted, and the old key is removed. After an interruption it is safe to run the command again: the settings file
// records the progress.
#include "commands/command.hpp"
#include "commands/migration_rights.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_logins.hpp"

#include "clients/progress_line.hpp"
#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "clients/url_credentials.hpp"
#include "domain/generated_settings.hpp"
#include "domain/shared_logins.hpp"
#include "storage/database_allowance.hpp"
#include "storage/encryption_key_usage.hpp"
#include "storage/lost_secrets.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/pool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <memory>
#include <stdexcept>
#include <thread>

namespace coursegate::ctl {
namespace {

constexpr auto new_key_setting = "NEW_SECRET_KEY"; // set while the rotation runs
constexpr std::chrono::minutes stall_timeout{2};

setting_values require_file_setting(const char* secret)
{
    lock_settings_file();
    auto all = read_settings_file();
    if (all[secret].empty())
        throw std::runtime_error(
            fmt::format("{} is not set in {}; see docs/operations/rotating-secrets.md for manual rotation",
                secret, settings_path()));
    require_writable_settings();
    return all;
}

// `name` is DATABASE_URL or AMQP_URL.
void require_daemon_logins(const setting_values& all, const std::string& name)
{
    for (const auto& daemon : enabled_daemon_names()) {
        const auto daemon_setting = name + "_" + daemon_setting_suffix(daemon);
        if (!all.contains(daemon_setting))
            continue;
        const auto error = name == "AMQP_URL"
                               ? broker_login_error(all, daemon_setting, daemon)
                               : database_login_error({{name, all.at(daemon_setting)}}, daemon);
        if (!error.empty())
            throw std::runtime_error(daemon_setting + ": " + error);
    }
}

// The daemons re-encrypt the secrets, so they must come back after each restart.
void require_restartable_daemons(const setting_values& all)
{
    if (has_systemd_units() && !are_daemons_started())
        throw std::runtime_error("the daemons are stopped; run systemctl start coursegate.target first");
    if (!all.contains("MIGRATE_DATABASE_URL"))
        return; // their other settings are kept elsewhere
    enable_configured_modules(all);
    require_valid_settings(all);
    require_daemon_logins(all, "DATABASE_URL");
    require_daemon_logins(all, "AMQP_URL");
}

// Runs all checks up front: a failure halfway would leave the servers with new passwords that were never saved.
void require_rotatable_logins(const setting_values& all, bool makes_roles, bool makes_broker_users)
{
    require_migratable(all);
    require_valid_settings(all);
    auto env = environment_of(all);
    require_migration_rights(env);
    if (!makes_roles)
        require_daemon_logins(all, "DATABASE_URL");
    if (!makes_broker_users)
        require_daemon_logins(all, "AMQP_URL");
    else if (const auto result = run_program({"rabbitmqctl", "-q", "await_startup"}); result.code != 0)
        throw std::runtime_error("rabbitmqctl cannot manage the broker: " + result.output);
}

void wait_for_reencryption(db::session& owner, const std::string& list)
{
    progress line;
    auto before = count_encrypted_secrets(owner, list);
    auto progressed_at = std::chrono::steady_clock::now();
    while (before.with_old_key > 0) {
        line.show("secrets re-encrypted", before.all - before.with_old_key, before.all);
        std::this_thread::sleep_for(std::chrono::milliseconds(500));
        const auto counts = count_encrypted_secrets(owner, list);
        if (counts.with_old_key != before.with_old_key)
            progressed_at = std::chrono::steady_clock::now();
        else if (std::chrono::steady_clock::now() - progressed_at > stall_timeout)
            throw std::runtime_error(fmt::format(
                "{} secrets are still encrypted with an old key; check that all daemons are running with these "
                "settings, then run this command again",
                counts.with_old_key));
        before = counts;
    }
}

// Re-encrypted secrets reach the WAL archive within a minute, but the settings are saved only with a backup.
void back_up_new_key(bool is_dry_run)
{
    const auto script = daemon_path("backup");
    if (::access(script.c_str(), F_OK) != 0)
        return;
    const auto result = run_program(
        {script, is_dry_run ? "--check-if-configured" : "--if-configured"}, {}, std::chrono::hours(12));
    if (result.code != 0)
        throw std::runtime_error(fmt::format(
            "{}the new key could not be backed up, so it is not in use yet; repair the backups, then run this command again",
            result.output));
}

// Restarts the daemons if they are systemd units. Otherwise it tells the operator to restart them, and
// returns false.
bool try_restart_daemons(const arguments& args, bool is_done)
{
    const bool restarted = has_systemd_units() && restart_daemons();
    if (args.has("--json")) {
        if (!restarted || is_done)
            fmt::print("{}\n", nlohmann::json{{"done", is_done}, {"restart_daemons", !restarted}}.dump());
    }
    else if (!restarted)
        fmt::print("now restart every daemon{}\n", is_done ? "" : ", then run this command again");
    return restarted;
}

// Redirects standard output to standard error while it lives, so that the JSON response stands alone.
class stdout_redirect
{
public:
    stdout_redirect() : out_(::dup(STDOUT_FILENO))
    {
        std::fflush(stdout);
        ::dup2(STDERR_FILENO, STDOUT_FILENO);
    }
    ~stdout_redirect()
    {
        std::fflush(stdout);
        ::dup2(out_, STDOUT_FILENO);
        ::close(out_);
    }
    stdout_redirect(const stdout_redirect&) = delete;

private:
    const int out_;
};

} // namespace

int run_rotate_keys(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--dry-run", "--json"}};
    db::settings owner;
    owner.url = env.secret("MIGRATE_DATABASE_URL", "PostgreSQL URL of the database owner");
    owner.application_name = "coursegate-ctl";
    env.throw_if_errors();
    db::session session{owner};
    const auto settings = require_file_setting("SECRET_KEY");
    auto list = settings.at("SECRET_KEY");
    auto new_key = settings.contains(new_key_setting) ? settings.at(new_key_setting) : std::string();
    require_matching_key(session, list);
    require_database_rights(owner, /*schemas=*/{}, /*roles=*/{});
    require_restartable_daemons(settings);
    if (args.has("--dry-run")) {
        back_up_new_key(/*is_dry_run=*/true);
        const auto all = count_encrypted_secrets(session, list).all;
        if (args.has("--json"))
            fmt::print("{}\n", nlohmann::json{{"dry_run", true}, {"secrets", all}}.dump());
        else
            fmt::print(
                "secrets that would be re-encrypted: {}. The daemons restart three times: to load the new key, "
                "to encrypt with it, and to drop the old one\n",
                all);
        return 0;
    }

    if (new_key.empty()) {
        new_key = base::to_base64(base::random_bytes(32));
        list += "," + new_key;
        update_settings_file({{"SECRET_KEY", list}, {new_key_setting, new_key}});
        if (!try_restart_daemons(args, /*is_done=*/false))
            return 0;
    }
    else if (has_systemd_units()) { // the last run may have stopped just before the restart
        restart_daemons();
    }
    if (!list.starts_with(new_key)) {
        back_up_new_key(/*is_dry_run=*/false);
        auto other_keys = "," + list + ","; // a restore may have added another key meanwhile
        other_keys.erase(other_keys.find("," + new_key + ","), new_key.size() + 1);
        list = new_key + other_keys.substr(0, other_keys.size() - 1);
        update_settings_file({{"SECRET_KEY", list}});
        if (!try_restart_daemons(args, /*is_done=*/false))
            return 0;
    }
    wait_for_reencryption(session, list);
    update_settings_file({{"SECRET_KEY", new_key}, {new_key_setting, ""}});
    if (!args.has("--json"))
        fmt::print("the old key is no longer in use and was removed from {}\n", settings_path());
    try_restart_daemons(args, /*is_done=*/true);
    return 0;
}

// The servers get the new logins first, then the file. After an interruption in between, a daemon that
// restarts can't log in until this command is run again.
int run_rotate_logins(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--dry-run", "--json"}};
    env.throw_if_errors();
    auto all = require_file_setting("ADMIN_API_TOKEN");
    enable_configured_modules(all);
    setting_values new_settings;
    const bool makes_broker_users = is_broker_local(all);
    if (!makes_broker_users)
        fmt::print(stderr,
            "the broker is managed elsewhere, so its passwords are unchanged; see docs/operations/rotating-secrets.md to rotate "
            "them\n");
    const bool makes_roles =
        !is_login_shared(all, database_logins) && read_allowance(owner_settings(all)).can_create_roles;
    if (!makes_roles)
        fmt::print(stderr, "the database logins are managed elsewhere, so their passwords are unchanged\n");
    require_rotatable_logins(all, makes_roles, makes_broker_users);
    const auto token = generate_password();
    for (const auto& [name, value] : all) {
        if (value.empty() || name.ends_with("_FILE"))
            continue;
        if (name.starts_with("DATABASE_URL_") && !makes_roles)
            continue;
        if (name.starts_with("AMQP_URL_") && !makes_broker_users)
            continue;
        if (name.starts_with("DATABASE_URL_") || name.starts_with("AMQP_URL_")) {
            if (const auto current = parse_login(base::secret{value}); current.has_value())
                new_settings[name] = url_with_login(value, current->user, generate_password());
        }
        else if (name.starts_with("GATEWAY_TOKEN_"))
            new_settings[name] = generate_password();
        else if (value == all.at("ADMIN_API_TOKEN")) // coursegate-ctl's own GATEWAY_TOKEN, too
            new_settings[name] = token;
    }
    if (args.has("--dry-run")) {
        auto names = nlohmann::json::array();
        for (const auto& [name, value] : new_settings)
            names.push_back(name);
        if (args.has("--json"))
            fmt::print("{}\n", nlohmann::json{{"dry_run", true}, {"settings", names}}.dump(2));
        else
            fmt::print("{}\nwould be rotated, and the daemons restarted\n",
                fmt::join(names.get<std::vector<std::string>>(), "\n"));
        return 0;
    }
    require_upgraded(all);
    for (const auto& [name, value] : new_settings)
        all[name] = value;
    {
        const auto quiet = args.has("--json") ? std::make_unique<stdout_redirect>() : nullptr;
        prepare_servers(all);
    }
    update_settings_file(new_settings);
    if (!args.has("--json"))
        fmt::print(
            "{} logins and tokens rotated; update your API clients with the new ADMIN_API_TOKEN from {}\n",
            new_settings.size(), settings_path());
    try_restart_daemons(args, /*is_done=*/true);
    return 0;
}

} // namespace coursegate::ctl
