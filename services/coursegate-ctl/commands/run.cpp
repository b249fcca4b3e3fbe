// run: starts a daemon with its part of the one settings file. The daemon does not get the logins and keys of
// the others, and it replaces this process (execve).
#include "commands/command.hpp"
#include "commands/installation.hpp"

#include "clients/programs.hpp"
#include "clients/settings_store.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>

namespace coursegate::ctl {

int run_run(runtime::environment&, const std::vector<std::string>& words)
{
    const arguments args{words, {}, {}};
    const auto daemons = daemon_names();
    if (args.positional().size() != 1 ||
        std::find(daemons.begin(), daemons.end(), args.positional()[0]) == daemons.end())
        throw usage_error(fmt::format("say which daemon: {}", fmt::join(daemons, ", ")));
    const auto& daemon = args.positional()[0];

    auto all = environment_settings();
    join_daemons(all, daemons);
    auto asked = names_of(settings_of(daemon));
    // every program reads these
    for (const auto* const name : {"PATH", "TZ", "ASAN_OPTIONS", "UBSAN_OPTIONS"})
        asked.emplace_back(name);
    std::vector<std::string> lines;
    for (const auto& [name, value] : part_of(daemon, asked, all))
        lines.push_back(name + "=" + value);
    std::vector<char*> environment;
    for (auto& line : lines)
        environment.push_back(line.data());
    environment.push_back(nullptr);

    auto path = path_of(daemon);
    char* const argv[] = {path.data(), nullptr};
    ::execve(path.c_str(), argv, environment.data());
    throw std::runtime_error(fmt::format("{} can't be started: {}", path, std::strerror(errno)));
}

} // namespace coursegate::ctl
