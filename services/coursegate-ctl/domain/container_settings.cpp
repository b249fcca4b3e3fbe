#include "domain/container_settings.hpp"

#include "domain/generated_settings.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>

namespace coursegate::ctl {
namespace {

constexpr int first_internal_port = 9201;
constexpr std::size_t min_token_secret_size = 32;

bool has_value_for(setting_values& all, const std::string& name)
{
    return !all[name].empty() || !all[name + "_FILE"].empty();
}

} // namespace

setting_values derive_container_settings(
    setting_values values, const std::map<std::string, std::vector<std::string>>& declared_by_daemon)
{
    const auto add = [&](const std::string& name, const std::string& value) {
        if (!has_value_for(values, name))
            values[name] = value;
    };
    const auto add_token = [&](const std::string& name) {
        add(name, base::to_hex(base::hmac_sha256(values["TOKEN_SECRET"], name)));
    };
    add("APP_URL", values["RENDER_EXTERNAL_URL"]); // nobody knows it before Render has created the service
    add("PORT", "8080");
    add("HOST_WEB_GATEWAY", values["HOST"].empty() ? "0.0.0.0" : values["HOST"]);
    values["HOST"] = "127.0.0.1";
    add("TELEGRAM_WEBHOOK_PORT", "0"); // its default may be PORT
    add("DATABASE_CONNECTIONS", "2");  // during a redeploy, two containers share the database's limit
    add("MAX_CONNECTIONS", "2000");    // all daemons share 512 MB
    add("MIGRATE_DATABASE_URL", values["DATABASE_URL"]);
    add_token("ADMIN_API_TOKEN");
    add("GATEWAY_TOKEN", values["ADMIN_API_TOKEN"]);
    add("GATEWAY_URL", "http://127.0.0.1:" + values["PORT"]);

    int port = first_internal_port;
    for (const auto& [daemon, names] : declared_by_daemon)
        for (const auto& name : names) {
            const auto daemon_setting = name + "_" + daemon_setting_suffix(daemon);
            if (name == "DATABASE_URL" || name == "AMQP_URL")
                add(daemon_setting, values[name]);
            else if (name == "GATEWAY_TOKEN")
                add_token(daemon_setting);
            else if (name == "ADMIN_PORT" || name == "INTERNAL_PORT") {
                if (std::to_string(port) == values["PORT"])
                    ++port;
                add(daemon_setting, std::to_string(port++));
            }
        }
    std::erase_if(values, [](const auto& setting) { return setting.second.empty(); });
    return values;
}

std::vector<std::string> container_setting_errors(setting_values all, const std::vector<std::string>& daemons)
{
    std::vector<std::string> out;
    for (const std::string name : {"DATABASE_URL", "AMQP_URL", "APP_URL"})
        if (!has_value_for(all, name))
            out.push_back(name + " is missing");
    for (const std::string name : {"SECRET_KEY", "TOKEN_SECRET"})
        if (!has_value_for(all, name))
            out.push_back(name + " is missing: generate it once with `openssl rand -base64 32`");
    if (const auto& secret = all["TOKEN_SECRET"]; !secret.empty()) {
        if (secret.size() < min_token_secret_size)
            out.emplace_back("TOKEN_SECRET must have at least 32 characters");
        else if (all["SECRET_KEY"].contains(secret))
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

} // namespace coursegate::ctl
