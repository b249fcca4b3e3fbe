// scale: sets how many instances of a daemon run on this machine. The remaining ones are not restarted. The count
// is saved first, so after an interruption the same command, an upgrade or a reboot completes the change.
#include "commands/command.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_limits.hpp"

#include "clients/json_api_client.hpp"
#include "clients/settings_store.hpp"
#include "clients/subprocess.hpp"
#include "domain/deployment_advice.hpp"
#include "domain/generated_settings.hpp"
#include "domain/instances.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>
#include <stdexcept>
#include <thread>

namespace coursegate::ctl {
namespace {

using namespace std::chrono_literals;

void require_connections(const setting_values& all)
{
    print_or_throw("database", check_database_limits(all));
    print_or_throw("broker", check_broker_limits(all, connection_probe::always));
}

std::string systemctl(std::vector<std::string> words)
{
    words.insert(words.begin(), "systemctl");
    const auto result = run_program(words, {}, 5min); // a unit has two minutes to stop
    if (result.code != 0)
        throw std::runtime_error(fmt::format("{} failed: {}", fmt::join(words, " "), result.output));
    return result.output;
}

void stop_surplus_units(const std::string& daemon, const std::vector<std::string>& units_to_keep)
{
    std::istringstream units(systemctl({"show", "--property=Id", "--value", "coursegate@" + daemon + "-*"}));
    for (std::string unit; units >> unit;)
        if (std::ranges::none_of(
                units_to_keep, [&](const auto& name) { return unit == "coursegate@" + name + ".service"; }))
            systemctl({"stop", unit});
}

void start_instance(const setting_values& all, const std::string& name)
{
    systemctl({"start", "coursegate@" + name});
    const auto deadline = std::chrono::steady_clock::now() + 1min;
    while (std::chrono::steady_clock::now() < deadline) {
        try {
            json_api{admin_url(all, name), {}, {}, 5s}.get("/ready");
            fmt::print("coursegate@{} is ready\n", name);
            return;
        }
        catch (const call_failed&) {
            std::this_thread::sleep_for(250ms);
        }
    }
    throw std::runtime_error(fmt::format("{0} is not ready: see journalctl -u coursegate@{0} -n 30", name));
}

void apply_count(const setting_values& all, const std::string& daemon)
{
    const auto names = instance_names(all, {daemon});
    if (!has_systemd_units()) {
        fmt::print("now run exactly these with coursegate-ctl run: {}\n", fmt::join(names, ", "));
        return;
    }
    stop_surplus_units(daemon, names);
    systemctl({"daemon-reload"});
    if (!are_daemons_started()) {
        fmt::print("Next step: systemctl start coursegate.target\n");
        return;
    }
    for (const auto& name : names)
        start_instance(all, name);
}

} // namespace

int run_scale(runtime::environment&, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--dry-run"}};
    const auto& words = args.positional();
    if (words.size() != 2 || words[1].empty() || std::ranges::count(scalable_daemons, words[0]) == 0)
        throw usage_error(
            fmt::format("expected {}, and a count; for other daemons, see docs/operations/scaling.md",
                fmt::join(scalable_daemons, " or ")));
    const auto& daemon = words[0];
    const bool has_file = !read_settings_file().empty();
    if (has_file) {
        lock_settings_file();
        require_writable_settings();
    }
    else if (!args.has("--dry-run")) {
        throw std::runtime_error(
            fmt::format("{} is missing, or readable only by root. Fix: {}", settings_path(),
                advice_for_deployment(
                    environment_settings(), "coursegate-ctl scale " + daemon + " " + words[1])));
    }
    auto all = has_file ? read_settings_file() : environment_settings();
    enable_configured_modules(all);
    const int before = instance_count(all, daemon);
    all[instances_setting(daemon)] = words[1];
    if (instance_count(all, daemon) > before) // scaling down is allowed even during a shortage
        require_connections(all);
    if (args.has("--dry-run")) {
        fmt::print("the number of {} instances can be set to {}\n", daemon, words[1]);
        return 0;
    }
    auto completed = all;
    generate_missing_settings(completed, {{daemon, {"ADMIN_PORT"}}});
    setting_values changes{{instances_setting(daemon), words[1]}};
    for (const auto& name : instance_names(all, {daemon})) {
        const auto port = "ADMIN_PORT_" + daemon_setting_suffix(name);
        changes[port] = all[port] = completed.at(port);
    }
    update_settings_file(changes);
    save_prometheus_targets(prometheus_targets(all));
    apply_count(all, daemon);
    return 0;
}

} // namespace coursegate::ctl
