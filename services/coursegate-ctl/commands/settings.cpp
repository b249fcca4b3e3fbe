// settings: the one settings file of an installation, for the package and for the scripts write-env.
#include "commands/command.hpp"
#include "commands/provisioning.hpp"

#include "clients/settings_store.hpp"
#include "clients/url_credentials.hpp"
#include "domain/generated_settings.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::ctl {
namespace {

// Compose substitutes only variables of earlier lines, so this one comes last, and its `$` is not escaped.
constexpr std::string_view compose_profiles = R"(
# What Compose starts beside the core. Keep this line below COURSEGATE_PROXY and MODULES.
COMPOSE_PROFILES=${COURSEGATE_PROXY:-caddy},${MODULES:-}
)";

// Unless `all` names other servers, they are the containers `postgres` and `rabbitmq`.
void add_container_settings(setting_values& all)
{
    if (const auto error = validate_site_url(all["APP_URL"]); !error.empty())
        throw std::runtime_error("APP_URL: " + error);
    // Only the proxy in the containers' network can reach web-gateway, whatever address it has there.
    all.try_emplace("TRUSTED_PROXIES", "10.0.0.0/8,172.16.0.0/12,192.168.0.0/16");
    generate_missing_settings(all, settings_by_daemon(), {"postgres", "rabbitmq"});
    const auto owner = parse_login(base::secret{all["MIGRATE_DATABASE_URL"]});
    if (!owner.has_value())
        throw std::runtime_error("MIGRATE_DATABASE_URL: " + owner.error().detail);
    all["POSTGRES_PASSWORD"] = owner->password.expose();
    std::erase_if(all, [](const auto& setting) { // the deployment's files set these
        return setting.first.starts_with("ADMIN_PORT_") || setting.first.starts_with("INTERNAL_PORT_") ||
               setting.first == "GATEWAY_URL" || setting.first == "GATEWAY_TOKEN";
    });
}

// The lines that the environment lacks for deploy/kubernetes/.env. kustomize would keep quotes, so they have none.
std::string render_missing_kubernetes_env()
{
    const auto environment = environment_settings();
    auto all = environment;
    add_container_settings(all);
    if (environment.contains("MIGRATE_DATABASE_URL"))
        all.erase("POSTGRES_PASSWORD"); // it only serves to create the database
    std::string out;
    for (const auto& [name, value] : all)
        if (!environment.contains(name))
            out += fmt::format("{}={}\n", name, value);
    return out;
}

// The .env for deploy/production/compose.yaml. Values that the settings file already has are kept.
std::string render_compose_env()
{
    auto all = read_settings_file();
    all.try_emplace("APP_URL", "https://example.org");
    add_container_settings(all);
    all.erase("COMPOSE_PROFILES");
    auto text = render_settings_file(
        all, {{"Other images than coursegate and coursegate-media.",
                  {"COURSEGATE_IMAGE", "COURSEGATE_IMAGE_MEDIA"}},
                 {"caddy, or none if you have your own proxy.", {"COURSEGATE_PROXY"}},
                 {"Ports of this machine, and memory limits of the containers.",
                     {"HTTP_PORT", "HTTPS_PORT", "RTMP_PORT", "PROGRAM_MEMORY", "SERVER_MEMORY"}}});
    return text.append(compose_profiles);
}

} // namespace

int run_settings(runtime::environment&, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--compose", "--kubernetes"}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments except --compose or --kubernetes");
    if (args.has("--kubernetes"))
        fmt::print("{}", render_missing_kubernetes_env());
    else if (args.has("--compose"))
        fmt::print("{}", render_compose_env());
    else
        fmt::print("{}", render_settings_file(read_settings_file()));
    return 0;
}

} // namespace coursegate::ctl
