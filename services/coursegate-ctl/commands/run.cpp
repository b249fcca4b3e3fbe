// run: starts a daemon manually with its part of the one settings file, and as its own user if we are root. The daemon
// replaces this process (execve). Until then this process has all settings, so never run it as a user that other
// daemons run as; systemd uses `split-settings`.
#include "commands/command.hpp"
#include "commands/divide_settings.hpp"
#include "commands/provisioning.hpp"

#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "domain/instances.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace coursegate::ctl {

int run_start_daemon(runtime::environment&, const std::vector<std::string>& tokens)
{
    const arguments args{tokens, {}, {}};
    auto daemons = all_daemon_names();
    daemons.emplace_back("keep-queues");
    if (args.positional().size() != 1 ||
        std::find(daemons.begin(), daemons.end(), daemon_of_instance(args.positional()[0])) == daemons.end())
        throw usage_error(fmt::format("expected a daemon name: {}", fmt::join(daemons, ", ")));
    const auto& daemon = args.positional()[0];

    std::vector<std::string> lines;
    for (const auto& [name, value] : settings_for(daemon, environment_settings()))
        lines.push_back(name + "=" + value);
    std::vector<char*> environment;
    for (auto& line : lines)
        environment.push_back(line.data());
    environment.push_back(nullptr);

    auto command_line = daemon_command_line(daemon_of_instance(daemon));
    std::vector<char*> argv;
    for (auto& word : command_line)
        argv.push_back(word.data());
    argv.push_back(nullptr);
    ::execve(argv.front(), argv.data(), environment.data());
    throw std::runtime_error(fmt::format("could not start {}: {}", argv.front(), std::strerror(errno)));
}

} // namespace coursegate::ctl
