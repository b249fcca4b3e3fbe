// An installation on this machine, as `settings`, `run`, `setup` and `upgrade` see it.
#pragma once

#include "domain/settings_file.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/runtime/environment.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::ctl {

// Enables the modules of MODULES in this process; until then all are enabled. Throws base::bad_configuration.
void enable_configured_modules(const setting_values& all);

std::vector<std::string> enabled_daemon_names();                      // the core and the enabled modules
std::vector<std::string> all_daemon_names();                          // disabled modules, too
std::map<std::string, std::vector<std::string>> settings_by_daemon(); // by daemon, from its --help
// Whether coursegate-ctl or any daemon, even a disabled one, reads this setting.
bool is_known_setting(const std::string& name);

// The daemons' validation errors for these settings, without duplicates. `all` must include what
// generate_missing_settings() adds.
std::vector<std::string> validate_settings(const setting_values& all);
void require_valid_settings(const setting_values& all); // throws runtime_error with these errors

// The text of targets.json: every instance of the enabled daemons, and the site.
std::string prometheus_targets(const setting_values& all);

// Writes the settings file and targets.json, and calls prepare_servers(). New logins are saved before the servers
// learn them. A changed MODULES is saved only afterwards, so that the daemons can still start if the migration is
// rejected. After an interruption it is safe to run again.
// It begins with fit_to_servers(), which may change `all`.
void apply_installation_settings(setting_values& all);

// Deletes a disabled module's broker user, if the broker is on this machine, and then its logins and ports in
// the settings file.
void remove_logins(const std::string& daemon);

// An environment as if the program had been started with these settings.
runtime::environment environment_of(const setting_values& all);

// Why a daemon can't log in; empty if it can.
std::string database_login_error(const setting_values& values, const std::string& service);
// `name`: AMQP_URL, or AMQP_URL_BILLING.
std::string broker_login_error(
    const setting_values& all, const std::string& name, const std::string& service);

// Whether we can create the broker's users ourselves.
bool is_broker_local(const setting_values& all);

// How to connect as the database's owner. Throws base::bad_configuration.
db::settings owner_settings(const setting_values& all);

// Throws as plan_migration() and require_current_version() do, for the servers of these settings.
void require_migratable(const setting_values& all);

// Creates the database, its owner and the broker's users, if the servers are on this machine and don't let us
// in yet. Gives the broker's users the rights that this version needs. Then migrates, and tests every
// daemon's login. If a login fails, throws runtime_error saying what to do. Each step checks the current
// state first, so after an interruption it is safe to run again.
void prepare_servers(const setting_values& all);

// Whether systemd manages this machine, and whether it manages our daemons.
bool has_systemd();
bool has_systemd_units();

// Whether the daemons are meant to run now.
bool are_daemons_started();

// Restarts the running daemons, stops disabled ones, and then starts new ones. If they are not systemd units,
// it prints that the operator must restart them, and returns false.
bool restart_daemons();

// The URL of the daemon's admin port: http://127.0.0.1:9201. Empty if the settings have none.
std::string admin_url(const setting_values& all, const std::string& daemon);
// The version of a daemon, from its /metrics. Empty while the daemon starts.
std::string version_from_metrics(const std::string& metrics);

} // namespace coursegate::ctl
