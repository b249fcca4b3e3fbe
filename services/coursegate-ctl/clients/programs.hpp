// Runs other programs: the daemons, which are installed beside this program, and the machine's own.
#pragma once

#include "clients/settings_store.hpp"
#include "domain/settings_file.hpp"

#include <memory>
#include <string>
#include <vector>

namespace coursegate::ctl {

// The daemon's file, in the folder where this program really is (/usr/bin has only a link to it).
std::string path_of(const std::string& daemon);

// The program and arguments that start the daemon. If we are root and the package has made the daemon's user,
// they switch to that user first.
std::vector<std::string> command_line_of(const std::string& daemon);

struct asked_setting
{
    std::string name;    // "STEPIK_URL"
    std::string meaning; // as --help has it, with the default
};
// The settings that a daemon reads, from its --help. The list may depend on `settings` (TELEGRAM_BOTS). Throws
// runtime_error if the daemon can't be started.
std::vector<asked_setting> settings_of(
    const std::string& daemon, const setting_values& settings = environment_settings());
std::vector<std::string> names_of(const std::vector<asked_setting>& asked);

// The daemon's objections to these settings, one per line; empty: it would start with them.
std::string faults_of(const std::string& daemon, const setting_values& settings);

struct ended
{
    int code = 0;
    std::string output; // stdout and stderr, interleaved
};
// Runs a program of the machine (found by PATH) to its end. `input` is its standard input, at most some ten
// thousand bytes. Throws runtime_error if there is no such program.
ended run_program(const std::vector<std::string>& words, const std::string& input = {});
bool has_program(const std::string& name);

// Runs a daemon temporarily with these settings, by command_line_of(). The destructor tells
// the daemon to stop and waits for it.
class short_daemon
{
public:
    short_daemon(const std::string& daemon, const setting_values& settings);
    ~short_daemon();

    bool runs();

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::ctl
