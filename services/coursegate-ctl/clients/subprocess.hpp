// Runs other programs: the daemons, which are installed beside this program, and the machine's own.
#pragma once

#include "clients/settings_store.hpp"
#include "domain/settings_file.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::ctl {

// The daemon's file, in the folder where this program really is (/usr/bin has only a link to it).
std::string daemon_path(const std::string& daemon);

// The program and arguments that start the daemon. If we are root and the package has made the daemon's user,
// they switch to that user first.
std::vector<std::string> daemon_command_line(const std::string& daemon);

// The settings that a daemon reads, from its --help. The list may depend on `settings` (TELEGRAM_BOTS). Throws
// runtime_error if the daemon can't be started.
std::vector<std::string> declared_settings_of(
    const std::string& daemon, const setting_values& settings = environment_settings());

// The daemon's validation errors for these settings, one per line; empty: it would start with them.
std::string daemon_config_errors(const std::string& daemon, const setting_values& settings);

struct process_result
{
    int code = 0;
    std::string output; // stdout and stderr, interleaved
};
// Runs a program of the machine (found by PATH) to its end. `input` is its standard input, which it can also open
// as the file /dev/stdin. After `timeout` the program and its children are stopped, the code is 124, and the output
// says so. Throws runtime_error if there is no such program.
process_result run_program(const std::vector<std::string>& argv, const std::string& input = {},
    std::chrono::seconds timeout = std::chrono::minutes(2));
bool has_program(const std::string& name);

// Runs a daemon temporarily with these settings, by daemon_command_line(). The destructor tells
// the daemon to stop, and kills it after a minute.
class temporary_daemon
{
public:
    temporary_daemon(const std::string& daemon, const setting_values& settings);
    ~temporary_daemon();

    bool is_running();

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::ctl
