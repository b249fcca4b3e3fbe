// split-settings: writes one daemon's part of the settings to a file. systemd runs this as root before each start of
// the daemon, and then starts the daemon under its own user with that file as its environment (decision 42).
//
// A crash leaves the old file or the new one, and systemd starts no daemon after a failure here.
//
// should-start: tells systemd to skip the daemon of a disabled module.
#include "commands/divide_settings.hpp"

#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "commands/command.hpp"
#include "commands/provisioning.hpp"
#include "domain/instances.hpp"

#include "coursegate/slices/enabled_modules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace coursegate::ctl {
namespace {

const std::string queue_keeper = "keep-queues";

} // namespace

setting_values settings_for(const std::string& instance, setting_values all)
{
    const auto daemon = daemon_of_instance(instance);
    all["ADMIN_PORT_" + daemon_setting_suffix(daemon)] =
        setting_or_empty(all, "ADMIN_PORT_" + daemon_setting_suffix(instance));
    std::vector<std::string> declared_names;
    if (daemon == queue_keeper) {
        declared_names = {"AMQP_URL", "AMQP_PREFIX", "AMQP_CA_FILE", "MODULES"};
        for (const std::string suffix : {"", "_FILE"}) // its own login is the administrator's
            all["AMQP_URL_" + daemon_setting_suffix(daemon) + suffix] = all["AMQP_URL" + suffix];
    }
    else {
        declared_names = declared_settings_of(daemon, all);
        build_daemon_lists(all, enabled_daemon_names());
    }
    // every program reads these
    for (const auto* const name : {"PATH", "TZ", "ASAN_OPTIONS", "UBSAN_OPTIONS"})
        declared_names.emplace_back(name);

    auto daemon_settings = select_daemon_settings(daemon, declared_names, all);
    auto files = environment_of(daemon_settings);
    for (const auto& name : declared_names)
        if (daemon_settings.erase(name + "_FILE") > 0)
            daemon_settings[name] = files.secret(name, "secret read from a file").expose();
    files.throw_if_errors();
    return daemon_settings;
}

int run_divide_settings(runtime::environment&, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {}};
    auto daemons = all_daemon_names();
    // The origin and the edge of live streams support --help as daemons do.
    daemons.insert(daemons.end(), {queue_keeper, "origin", "edge"});
    if (args.positional().size() != 2 ||
        std::find(daemons.begin(), daemons.end(), daemon_of_instance(args.positional()[0])) == daemons.end())
        throw usage_error(
            fmt::format("expected DAEMON FILE, where DAEMON is one of: {}", fmt::join(daemons, ", ")));

    // Only the file counts. systemd puts the part from the daemon's last start into our environment.
    auto all = read_settings_file();
    if (all.empty())
        throw std::runtime_error(
            fmt::format("{} has no settings or is readable only by root; coursegate-ctl setup creates it",
                settings_path()));
    save_daemon_settings(args.positional()[1], settings_for(args.positional()[0], std::move(all)));
    return 0;
}

int run_should_start(runtime::environment&, const std::vector<std::string>& argv)
{
    if (argv.size() != 1)
        throw usage_error("expected a daemon name");
    const auto& daemon = argv.front();
    try {
        enable_configured_modules(read_settings_file());
    }
    catch (const base::bad_configuration&) {
        return 0; // the daemon reports it, and systemd retries until MODULES is corrected
    }
    if (!slices::all_modules().contains(daemon) || slices::is_enabled(daemon))
        return 0;
    fmt::print("{0} is disabled: coursegate-ctl modules enable {0}\n", daemon);
    return 1;
}

} // namespace coursegate::ctl
