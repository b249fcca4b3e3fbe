// modules: lists, enables and disables modules.
//
// A change starts from the modules that MODULES names or the database has. So it never removes a module that
// the operator has not named, and running it again completes it after a crash at any point. While MODULES and
// the database differ, running daemons keep working and no daemon starts.
#include "commands/modules.hpp"

#include "commands/command.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_logins.hpp"

#include "clients/settings_store.hpp"
#include "domain/generated_settings.hpp"

#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/slices/installed_modules.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <sstream>
#include <stdexcept>

namespace coursegate::ctl {
namespace {

slices::module_set current_modules(setting_values all)
{
    auto out = db::session{owner_settings(all)}.transact(slices::installed_modules);
    try {
        out.merge(parse_module_names(all["MODULES"]));
    }
    catch (const usage_error& e) {
        fmt::print(stderr, "MODULES is ignored: {}\n", e.what());
    }
    return out;
}

void require_no_dependants(const slices::module_set& remaining, const slices::module_set& removed)
{
    for (const auto& name : removed) {
        auto dependants = remaining;
        std::erase_if(dependants,
            [&](const std::string& other) { return !slices::with_required({other}).contains(name); });
        if (!dependants.empty())
            throw std::runtime_error(
                fmt::format("{} cannot be disabled: it is required by {}. Nothing was changed.", name,
                    fmt::join(dependants, ", ")));
    }
}

int change_modules(const slices::module_set& added, const slices::module_set& removed)
{
    const bool has_file = !read_settings_file().empty();
    lock_settings_file();
    auto all = has_file ? read_settings_file() : environment_settings();
    auto new_modules = current_modules(all);
    new_modules.insert(added.begin(), added.end());
    std::erase_if(new_modules, [&](const std::string& name) { return removed.contains(name); });
    require_no_dependants(new_modules, removed);
    const auto setting = all["MODULES"] == "all" && removed.empty() ? "all" : modules_setting(new_modules);
    all["MODULES"] = setting;
    enable_configured_modules(all);
    require_migratable(all);
    if (!has_file)
        throw std::runtime_error(fmt::format(
            "The settings come from the environment, which this command cannot change. Set MODULES={} there, run "
            "coursegate-ctl migrate, and restart all daemons: see docs/operations/modules.md.",
            setting));

    // `repair` skips this check, because it also ends the restore of an older version's backup.
    if (!added.empty() || !removed.empty())
        require_upgraded(all);
    generate_missing_settings(all, settings_by_daemon());
    require_valid_settings(all);
    apply_installation_settings(all);
    restart_daemons();
    for (const auto& name : removed)
        remove_logins(name);
    if (removed.contains("stage"))
        fmt::print(
            "run on the media server hosts: systemctl disable --now coursegate@origin coursegate@edge\n");
    fmt::print("enabled modules: {}\n", setting.empty() ? "none" : setting);
    return 0;
}

} // namespace

slices::module_set parse_module_names(std::string text)
{
    const auto available = slices::all_modules();
    std::ranges::replace(text, ',', ' ');
    std::istringstream names(text);
    slices::module_set out;
    for (std::string name; names >> name;) {
        if (name == "all")
            out = available;
        else if (available.contains(name))
            out.insert(name);
        else
            throw usage_error(
                fmt::format("'{}' is not a module; the modules are {}", name, fmt::join(available, ", ")));
    }
    return out;
}

std::string modules_setting(const slices::module_set& modules)
{
    return fmt::to_string(fmt::join(slices::with_required(modules), ","));
}

std::string use_installed_modules(db::session& owner)
{
    const auto installed = owner.transact(slices::installed_modules);
    std::string error;
    try {
        enable_configured_modules(environment_settings());
        error = runtime::modules_mismatch(installed);
    }
    catch (const base::bad_configuration& e) {
        error = e.what();
    }
    slices::set_enabled(installed);
    return error;
}

void print_modules(const slices::module_set& enabled)
{
    for (const auto& name : slices::all_modules()) {
        const auto& slice = slices::find(name);
        fmt::print("{:<15} {:<9} {}", name, enabled.contains(name) ? "enabled" : "disabled", slice.summary);
        if (!slice.required_modules.empty())
            fmt::print(" Requires {}.", fmt::join(slice.required_modules, ", "));
        fmt::print("\n");
    }
}

int run_modules(runtime::environment&, const std::vector<std::string>& argv)
{
    if (argv.empty()) {
        print_modules(
            db::session{owner_settings(environment_settings())}.transact(slices::installed_modules));
        return 0;
    }
    const auto& verb = argv.front();
    const auto named = parse_module_names(fmt::to_string(fmt::join(argv.begin() + 1, argv.end(), " ")));
    if (verb == "enable" && !named.empty())
        return change_modules(named, /*removed=*/{});
    if (verb == "disable" && !named.empty())
        return change_modules(/*added=*/{}, named);
    if (verb == "repair" && named.empty())
        return change_modules({}, {});
    throw usage_error("expected enable NAME, disable NAME or repair");
}

} // namespace coursegate::ctl
