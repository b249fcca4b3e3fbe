// The command table and argument parser of coursegate-ctl. A command has a name, a usage line and a function.
#pragma once

#include "coursegate/runtime/environment.hpp"

#include <cstdint>
#include <functional>
#include <limits>
#include <stdexcept>
#include <string>
#include <vector>

namespace coursegate::ctl {

// Invalid arguments: main prints what() and the usage, and exits 2.
class usage_error : public std::runtime_error
{
public:
    using std::runtime_error::runtime_error;
};

// The arguments after the command's name. Flags are `--name value` or, for those listed in `switches`, `--name`.
class arguments
{
public:
    arguments(std::vector<std::string> argv, std::vector<std::string> value_options,
        std::vector<std::string> switches);

    const std::vector<std::string>& positional() const { return positional_; }
    std::string value(const std::string& flag, const std::string& fallback = {}) const;
    // usage_error when not a whole number, or below `min_value`.
    std::int64_t number(const std::string& flag, std::int64_t fallback,
        std::int64_t min_value = std::numeric_limits<std::int64_t>::min()) const;
    // All values of a flag that may be given several times.
    std::vector<std::string> values(const std::string& flag) const;
    bool has(const std::string& flag) const;

private:
    std::vector<std::string> positional_;
    std::vector<std::pair<std::string, std::string>> flags_;
};

struct command
{
    std::string name;        // "dead-letters", or of several words: "users add"
    std::string usage;       // "dead-letters list|show|redrive QUEUE [--id ID] …"
    std::string description; // one sentence
    // Returns the exit code. Throws usage_error, base::bad_configuration, or what its dependencies throw.
    std::function<int(runtime::environment& env, const std::vector<std::string>& argv)> run;
};

// The commands that --help shows, in its order. The others are run by our units, images and scripts.
const std::vector<command>& commands_for_people();
const std::vector<command>& all_commands();

// The command that `argv` begins with, preferring the longest name. Removes its name from `argv`. nullptr if none
// matches.
const command* match_command(std::vector<std::string>& argv);

int run_setup(runtime::environment& env, const std::vector<std::string>& argv);
int run_modules(runtime::environment& env, const std::vector<std::string>& argv);
int run_upgrade(runtime::environment& env, const std::vector<std::string>& argv);
int run_settings(runtime::environment& env, const std::vector<std::string>& argv);
int run_divide_settings(runtime::environment& env, const std::vector<std::string>& argv);
int run_should_start(runtime::environment& env, const std::vector<std::string>& argv);
int run_start_daemon(runtime::environment& env, const std::vector<std::string>& tokens);
int run_container_setup(runtime::environment& env, const std::vector<std::string>& argv);
int run_migrate(runtime::environment& env, const std::vector<std::string>& argv);
int run_dump(runtime::environment& env, const std::vector<std::string>& argv);
int run_load(runtime::environment& env, const std::vector<std::string>& argv);
int run_scale(runtime::environment& env, const std::vector<std::string>& argv);
int run_backup(runtime::environment& env, const std::vector<std::string>& argv);
int run_restore(runtime::environment& env, const std::vector<std::string>& argv);
int run_legacy_import(runtime::environment& env, const std::vector<std::string>& argv);
int run_rotate_keys(runtime::environment& env, const std::vector<std::string>& argv);
int run_rotate_logins(runtime::environment& env, const std::vector<std::string>& argv);
int run_discard_secrets(runtime::environment& env, const std::vector<std::string>& argv);
int run_keep_queues(runtime::environment& env, const std::vector<std::string>& argv);
int run_definitions(runtime::environment& env, const std::vector<std::string>& argv);
int run_ready(runtime::environment& env, const std::vector<std::string>& argv);
int run_doctor(runtime::environment& env, const std::vector<std::string>& argv);
int run_probe(runtime::environment& env, const std::vector<std::string>& argv);
int run_status(runtime::environment& env, const std::vector<std::string>& argv);
int run_admin(runtime::environment& env, const std::vector<std::string>& argv);
int run_sign_in_link(runtime::environment& env, const std::vector<std::string>& argv);
int run_explain_access(runtime::environment& env, const std::vector<std::string>& argv);
int run_trace(runtime::environment& env, const std::vector<std::string>& argv);
int run_dead_letters(runtime::environment& env, const std::vector<std::string>& argv);
int run_watch(runtime::environment& env, const std::vector<std::string>& argv);
int run_demo(runtime::environment& env, const std::vector<std::string>& argv);

} // namespace coursegate::ctl
