// Argument handling and fatal error reporting for a daemon's main().
#include "coursegate/runtime/daemon.hpp"

#include "coursegate/log/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace coursegate::runtime {

int report_fatal(const std::exception& error)
{
    log::flush();
    const auto sentence = log::redact(error.what());
    fmt::print(stderr, "{}\n", sentence);
    return 1;
}

namespace {

void print_help(const std::string& service, const std::string& description, const environment& env)
{
    fmt::print(
        "{} - {}\n\nUsage: {} [--check | --help | --version]\n\nSettings, read from the environment:\n",
        service, description, service);
    std::size_t widest = 0;
    for (const auto& s : env.declared_settings())
        widest = std::max(widest, s.name.size());
    for (const auto& setting : env.declared_settings()) {
        std::string note;
        if (setting.default_value == "required")
            note = " (required)";
        else if (!setting.default_value.empty())
            note = " (default: " + setting.default_value + ")";
        fmt::print("  {:<{}}  {}{}{}\n", setting.name, widest, setting.description, note,
            setting.is_secret ? " [secret]" : "");
    }
    fmt::print("\nFor each [secret] NAME, you can set NAME_FILE instead to read the value from a file.\n");
}

} // namespace

void configure(int argc, char** argv, const std::string& service, const std::string& description,
    const std::function<void(environment&)>& read)
{
    if (argc <= 1) {
        environment env;
        read(env);
        env.throw_if_errors();
        return;
    }
    const std::string_view argument{argv[1]};
    if (argc == 2 && (argument == "--help" || argument == "-h")) {
        environment env; // the real environment: each name in TELEGRAM_BOTS adds settings
        try {
            read(env);
        }
        catch (const std::exception&) {
            // Missing settings don't matter here: --help only lists the settings that were asked for.
        }
        print_help(service, description, env);
        std::exit(0);
    }
    if (argc == 2 && argument == "--check") {
        environment env;
        read(env);
        env.throw_if_errors();
        std::exit(0);
    }
    if (argc == 2 && argument == "--version") {
        fmt::print("{} {}\n", service, COURSEGATE_VERSION);
        std::exit(0);
    }
    fmt::print(stderr, "{}: unknown argument {}; settings come from the environment, see {} --help\n",
        service, argument, service);
    std::exit(2);
}

} // namespace coursegate::runtime
