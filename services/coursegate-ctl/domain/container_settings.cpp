#include "domain/container_settings.hpp"

#include "domain/generated_settings.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <sstream>

namespace coursegate::ctl {
namespace {

constexpr int first_internal_port = 9201;
constexpr std::size_t min_token_secret_size = 32;

bool is_given(setting_values& all, const std::string& name)
{
    return !all[name].empty() || !all[name + "_FILE"].empty();
}

// The commands for Compose run in deploy/production.
std::string tool_advice_for_compose(const std::string& advice)
{
    if (advice.starts_with("coursegate-ctl setup"))
        return "correct .env, then run docker compose up -d; after a change of broker logins, also docker compose restart rabbitmq";
    const std::pair<std::string, std::string> prefixes[] = {{"coursegate-ctl backup", "./backup"},
        {"coursegate-ctl restore", "./backup restore"}, {"coursegate-ctl scale", "./scale"},
        {"coursegate-ctl ", "docker compose run --rm ctl "},
        {"rabbitmq", "docker compose exec rabbitmq rabbitmq"},
        {"runuser -u postgres -- psql", "docker compose exec postgres psql -U coursegate"}};
    for (const auto& [package, compose] : prefixes)
        if (advice.starts_with(package))
            return compose + advice.substr(package.size());
    return advice;
}

std::string tool_advice_for_platform(const std::string& advice)
{
    if (advice.starts_with("coursegate-ctl backup") || advice.starts_with("coursegate-ctl restore"))
        return "use the backups of your database provider, and keep a copy of SECRET_KEY";
    if (advice.starts_with("coursegate-ctl scale"))
        return "change the number of containers on your platform";
    if (advice.starts_with("coursegate-ctl setup"))
        return "correct the environment variables, and redeploy";
    return advice;
}

} // namespace

setting_values derive_container_settings(
    setting_values given, const std::map<std::string, std::vector<std::string>>& asked)
{
    const auto add = [&](const std::string& name, const std::string& value) {
        if (!is_given(given, name))
            given[name] = value;
    };
    const auto add_token = [&](const std::string& name) {
        add(name, base::to_hex(base::hmac_sha256(given["TOKEN_SECRET"], name)));
    };
    add("APP_URL", given["RENDER_EXTERNAL_URL"]); // nobody knows it before Render has created the service
    add("PORT", "8080");
    add("HOST_WEB_GATEWAY", given["HOST"].empty() ? "0.0.0.0" : given["HOST"]);
    given["HOST"] = "127.0.0.1";
    add("TELEGRAM_WEBHOOK_PORT", "0"); // its default may be PORT
    add("DATABASE_CONNECTIONS", "2");  // during a redeploy, two containers share the database's limit
    add("MAX_CONNECTIONS", "2000");    // all daemons share 512 MB
    add("MIGRATE_DATABASE_URL", given["DATABASE_URL"]);
    add_token("ADMIN_API_TOKEN");
    add("GATEWAY_TOKEN", given["ADMIN_API_TOKEN"]);
    add("GATEWAY_URL", "http://127.0.0.1:" + given["PORT"]);

    int port = first_internal_port;
    for (const auto& [daemon, names] : asked)
        for (const auto& name : names) {
            const auto own = name + "_" + daemon_setting_suffix(daemon);
            if (name == "DATABASE_URL" || name == "AMQP_URL")
                add(own, given[name]);
            else if (name == "GATEWAY_TOKEN")
                add_token(own);
            else if (name == "ADMIN_PORT" || name == "INTERNAL_PORT") {
                if (std::to_string(port) == given["PORT"])
                    ++port;
                add(own, std::to_string(port++));
            }
        }
    std::erase_if(given, [](const auto& one) { return one.second.empty(); });
    return given;
}

std::vector<std::string> container_setting_errors(setting_values all, const std::vector<std::string>& daemons)
{
    std::vector<std::string> out;
    for (const std::string name : {"DATABASE_URL", "AMQP_URL", "APP_URL"})
        if (!is_given(all, name))
            out.push_back(name + " is missing");
    for (const std::string name : {"SECRET_KEY", "TOKEN_SECRET"})
        if (!is_given(all, name))
            out.push_back(name + " is missing: generate it once with `openssl rand -base64 32`");
    if (const auto& secret = all["TOKEN_SECRET"]; !secret.empty()) {
        if (secret.size() < min_token_secret_size)
            out.emplace_back("TOKEN_SECRET must have at least 32 characters");
        else if (all["SECRET_KEY"].find(secret) != std::string::npos)
            out.emplace_back("TOKEN_SECRET must differ from SECRET_KEY, which every daemon knows");
    }
    if (const auto& site = all["APP_URL"]; !site.empty()) {
        if (const auto error = validate_site_url(site); !error.empty())
            out.push_back("APP_URL: " + error);
        else if (!is_loopback(site) && all["TRUSTED_PROXIES"].empty())
            out.emplace_back(
                "TRUSTED_PROXIES is missing: all visitors would share the limits of one address");
    }
    if (std::find(daemons.begin(), daemons.end(), "stage") != daemons.end())
        out.emplace_back("MODULES includes stage, but one container offers no live streams");
    for (const auto& [name, value] : all)
        if (name.starts_with("TELEGRAM_BOT_") && name.ends_with("_WEBHOOK_URL") && !value.empty())
            out.push_back(
                name + " must be empty: the site has the only public port, so bots use long polling");
    return out;
}

std::string advice_for_deployment(setting_values all, const std::string& advice)
{
    std::string program, verb, unit;
    std::istringstream words(advice);
    words >> program >> verb >> unit;
    const bool is_single = is_given(all, "TOKEN_SECRET");
    const bool is_image =
        is_single || is_given(all, "ADMIN_PORT"); // On a host, each daemon has its own port.
    if (!is_image)
        return advice;
    if (program != "systemctl" && program != "journalctl")
        return is_single || is_given(all, "KUBERNETES_SERVICE_HOST") ? tool_advice_for_platform(advice)
                                                                     : tool_advice_for_compose(advice);

    // The servers and the proxy may be a provider's, so no command is right for all.
    if (unit == "postgresql")
        return "check that PostgreSQL is running and reachable";
    if (unit == "rabbitmq-server")
        return "check that RabbitMQ is running and reachable";
    if (unit == "caddy")
        return "check the proxy that serves APP_URL";
    if (unit == "coursegate.target")
        return is_single ? "restart the container" : "restart the daemons' containers";
    if (!unit.starts_with("coursegate@"))
        return advice;

    const auto daemon = unit.substr(unit.find('@') + 1);
    const bool is_restart = verb == "restart";
    if (is_single)
        return (is_restart ? "s6-svc -r /run/coursegate/" : "search the container's log for ") + daemon;
    if (is_given(all, "KUBERNETES_SERVICE_HOST"))
        return std::string("kubectl -n coursegate ") + (is_restart ? "rollout restart" : "logs --tail 30") +
               " deploy/" + (daemon == "keep-queues" ? "ctl" : daemon);
    // `docker compose restart` would keep the old image and settings.
    return (is_restart ? "docker compose up -d --force-recreate " : "docker compose logs --tail 30 ") +
           daemon;
}

} // namespace coursegate::ctl
