// container-setup: the first step of deploy/container/start. It checks the settings, migrates, and creates a
// service directory for each process that the supervisor must run.
//
// Invalid settings change nothing. A crash leaves whole steps of `migrate` done, and the next start continues.
#include "commands/container_setup.hpp"

#include "clients/settings_store.hpp"
#include "commands/command.hpp"
#include "commands/provisioning.hpp"
#include "commands/server_limits.hpp"
#include "commands/server_logins.hpp"
#include "domain/container_settings.hpp"
#include "storage/database_allowance.hpp"
#include "storage/lost_secrets.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr int containers_in_a_redeploy = 2; // the old one runs until the new one responds

// s6 ignores names that begin with a dot.
constexpr auto setting_names_file = ".setting-names.json";

// Asking the daemons starts each of them, so container-setup saves their answers for later commands.
// deploy/container/start empties the directory first, so the file is never another version's.
std::map<std::string, std::vector<std::string>> saved_settings_by_daemon()
{
    std::ifstream file(std::filesystem::path("/run/coursegate") / setting_names_file);
    const auto saved = nlohmann::json::parse(file, nullptr, false);
    std::map<std::string, std::vector<std::string>> out;
    for (const auto& daemon : enabled_daemon_names()) {
        if (!saved.contains(daemon)) // also if the file is missing or incomplete
            return settings_by_daemon();
        saved.at(daemon).get_to(out[daemon]);
    }
    return out;
}

void require_room_for_redeploy(setting_values all)
{
    // fit_to_servers() would shrink the pools instead, but there is no file to save their size in.
    if (const auto report = check_database_limits(all, containers_in_a_redeploy); !report.shortage.empty())
        throw std::runtime_error(
            fmt::format("database: during a redeploy, {}; {}", report.shortage, report.fix));
    fit_to_servers(all, containers_in_a_redeploy);
}

// Tests the logins first, so that an error names a setting that the operator entered, and not a derived one.
void require_working_logins(const setting_values& all)
{
    try {
        require_own_sessions(owner_settings(all), "DATABASE_URL");
    }
    catch (const db::unavailable& e) {
        throw std::runtime_error(fmt::format("DATABASE_URL: {}", e.what()));
    }
    if (read_allowance(owner_settings(all)).is_superuser)
        throw std::runtime_error("DATABASE_URL: the daemons must not run as a superuser; create an ordinary "
                                 "login, and a database that it owns");
    if (const auto error = broker_login_error(all, "AMQP_URL", "coursegate-ctl"); !error.empty())
        throw std::runtime_error("AMQP_URL: " + error);
}

} // namespace

bool is_one_container()
{
    auto environment = environment_settings();
    return !environment["TOKEN_SECRET"].empty() || !environment["TOKEN_SECRET_FILE"].empty();
}

void export_container_settings()
{
    auto environment = environment_settings();
    auto files = environment_of(environment);
    // Other settings are derived from these secrets, or compared with them.
    for (const std::string name :
        {"DATABASE_URL", "AMQP_URL", "SECRET_KEY", "TOKEN_SECRET", "ADMIN_API_TOKEN"})
    {
        environment[name] = files.secret(name, "secret of the container", false).expose();
        environment.erase(name + "_FILE");
        ::unsetenv((name + "_FILE").c_str());
    }
    files.throw_if_errors();
    const slices::scoped_modules restored{slices::enabled_modules()}; // each command chooses its own
    enable_configured_modules(environment);
    for (const auto& [name, value] : derive_container_settings(environment, saved_settings_by_daemon()))
        ::setenv(name.c_str(), value.c_str(), 1);
}

int run_container_setup(runtime::environment&, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {}};
    if (args.positional().size() != 1)
        throw usage_error("expected the supervisor's directory");
    export_container_settings(); // main() skips this without TOKEN_SECRET, and the defaults would be missing
    const auto all = environment_settings();
    enable_configured_modules(all);
    auto services = enabled_daemon_names();
    if (const auto errors = container_setting_errors(all, services); !errors.empty())
        throw std::runtime_error(fmt::format("nothing was changed:\n{}", fmt::join(errors, "\n")));
    require_valid_settings(all);
    require_working_logins(all);
    {
        db::session owner{owner_settings(all)};
        require_matching_key(owner, all.at("SECRET_KEY"));
    }
    require_room_for_redeploy(all);
    prepare_servers(all);

    services.emplace_back("keep-queues");
    const std::filesystem::path directory = args.positional()[0];
    for (const auto& name : services)
        std::filesystem::create_directories(directory / name);
    std::ofstream names(directory / setting_names_file);
    names << nlohmann::json(settings_by_daemon()).dump();
    return 0;
}

} // namespace coursegate::ctl
