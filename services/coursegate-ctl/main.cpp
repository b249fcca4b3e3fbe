// coursegate-ctl: the operator's and developer's command line.
#include "clients/settings_store.hpp"
#include "commands/command.hpp"
#include "commands/container_setup.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/runtime/daemon.hpp"

#include <fmt/format.h>

#include <cstdio>

namespace {

using namespace coursegate;

void print_usage(std::FILE* out, bool shows_internal)
{
    fmt::print(out, "usage: coursegate-ctl COMMAND …\n\n");
    for (const auto& command : shows_internal ? ctl::all_commands() : ctl::commands_for_people())
        fmt::print(out, "  {}\n      {}\n", command.usage, command.description);
    fmt::print(out,
        "\n"
        "Settings (from the environment, then {}; NAME_FILE reads a secret from a file):\n"
        "  MODULES                   optional modules, comma separated, or all; empty: none\n"
        "  MIGRATE_DATABASE_URL      database owner (migrate, status, doctor, dump, load)\n"
        "  DATABASE_URL_<DAEMON>     login role of a daemon, created by migrate "
        "(DATABASE_URL_STEPIK_SYNC …)\n"
        "  AMQP_URL, AMQP_PREFIX     broker administrator (migrate, status, doctor); "
        "AMQP_CA_FILE for amqps\n"
        "  AMQP_URL_<DAEMON>         broker user of a daemon, written by definitions\n"
        "  GATEWAY_URL, GATEWAY_TOKEN  gateway API (commands for users, courses and grants)\n"
        "  OUTBOUND_PROXY_URL, OUTBOUND_PROXY_BYPASS, TELEGRAM_PROXY_URL  (setup, doctor, probe)\n"
        "  TOKEN_SECRET              one-container image only: the source of all internal tokens\n",
        ctl::settings_path());
    if (shows_internal)
        fmt::print(out, "  ADMIN_PORT                admin port of the daemon on this host (ready)\n"
                        "  SANDBOX_URL               sandbox URL (demo)\n");
}

int run_command(const ctl::command& command, const std::vector<std::string>& arguments)
try {
    if (arguments == std::vector<std::string>{"--help"}) {
        fmt::print("usage: coursegate-ctl {}\n    {}\n", command.usage, command.description);
        return 0;
    }
    if (ctl::is_one_container())
        ctl::export_container_settings();
    runtime::environment environment;
    return command.run(environment, arguments);
}
catch (const ctl::usage_error& error) {
    fmt::print(stderr, "coursegate-ctl {}: {}\nusage: coursegate-ctl {}\n", command.name, error.what(),
        command.usage);
    return 2;
}

} // namespace

int main(int argc, char** argv)
try {
    log::set_service("coursegate-ctl");
    log::set_level(log::level::warning);
    std::vector<std::string> tokens(argv + 1, argv + argc);
    if (tokens.empty() || tokens[0] == "--help" || tokens[0] == "help") {
        print_usage(tokens.empty() ? stderr : stdout, tokens.size() == 2 && tokens[1] == "--all");
        return tokens.empty() ? 2 : 0;
    }
    if (tokens[0] == "--version") {
        fmt::print("coursegate-ctl {}\n", COURSEGATE_VERSION);
        return 0;
    }
    ctl::export_settings_to_env();
    if (const auto* const command = ctl::match_command(tokens))
        return run_command(*command, tokens);
    fmt::print(stderr, "coursegate-ctl: unknown command '{}'; see coursegate-ctl --help\n", tokens[0]);
    return 2;
}
catch (const std::exception& error) {
    std::fflush(stdout); // so earlier output precedes the error, also in a pipe
    return coursegate::runtime::report_fatal(error);
}
