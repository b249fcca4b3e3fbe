// An installation on this machine, as `settings`, `run`, `setup` and `upgrade` see it.
#pragma once

#include "domain/settings_file.hpp"

#include "coursegate/runtime/environment.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::ctl {

std::vector<std::string> daemon_names();
std::map<std::string, std::vector<std::string>> asked_settings(); // by daemon, from its --help

// The daemons' objections to these settings, each fault once. `all` must include what add_missing() adds.
std::vector<std::string> faults_of_settings(const setting_values& all);

// The text of the settings file, with every setting explained and with these values. `first`: settings of
// programs other than the daemons.
std::string explained_settings(const setting_values& all, std::vector<described_setting> first = {});

// Writes settings file and targets.json.
void save_installation(const setting_values& all);

// An environment as if the program had been started with these settings.
runtime::environment environment_of(const setting_values& all);

// Why a daemon can't log in; empty if it can.
std::string fault_of_database(const setting_values& own, const std::string& service);
// `name`: AMQP_URL, or AMQP_URL_BILLING.
std::string fault_of_broker(const setting_values& all, const std::string& name, const std::string& service);

// Whether we can create the broker's users ourselves.
bool is_broker_here(const setting_values& all);

// Creates the database, its owner and the broker's users, if the servers are on this machine and don't let us
// in yet. Gives the broker's users the rights that this version needs. Then migrates, and tests every
// daemon's login. If a login fails, throws runtime_error saying what to do. Each step checks the current
// state first, so after an interruption it is safe to run again.
void prepare_servers(const setting_values& all);

// Whether systemd manages this machine, and whether it manages our daemons.
bool has_systemd();
bool has_units();

// Whether the daemons are meant to run now.
bool are_daemons_started();

// Restarts the running daemons, and starts new ones. If they are not systemd units, it prints that the
// operator must restart them, and returns false.
bool restart_daemons();

// The address of the daemon's admin port: http://127.0.0.1:9201. Empty if the settings have none.
std::string admin_url(const setting_values& all, const std::string& daemon);
// The version of a daemon, from its /metrics. Empty while the daemon starts.
std::string version_in(const std::string& metrics);

} // namespace coursegate::ctl
