#include "domain/generated_settings.hpp"

#include "domain/instances.hpp"
#include "domain/shared_logins.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/url.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace coursegate::ctl {
namespace {

constexpr int first_admin_port = 9201;
constexpr int first_inner_port = 9301;
constexpr std::size_t password_bytes = 24;

// A port that no daemon has yet. A port once given stays with its daemon.
std::string next_unassigned_port(const setting_values& all, const std::string& name, int first)
{
    int port = first;
    for (const auto& [other, value] : all) {
        int used_port = 0;
        std::from_chars(value.data(), value.data() + value.size(), used_port);
        if (other.starts_with(name + "_"))
            port = std::max(port, used_port + 1);
    }
    return std::to_string(port);
}

// "postgresql://u:p@one:5432/school" → "one:5432"
std::string hosts_in(std::string_view url)
{
    const auto text = url_with_login(url, "", "");
    const auto begin = std::min(text.find('@'), text.size());
    return text.substr(begin, text.find_first_of("/?", begin) - begin);
}

} // namespace

std::string generate_password()
{
    return base::to_hex(base::random_bytes(password_bytes));
}

std::string url_with_login(std::string_view url, std::string_view user, std::string_view password)
{
    std::string out;
    while (!url.empty()) {
        const auto end = std::min(url.find(','), url.size());
        const auto address = url.substr(0, end);
        url.remove_prefix(std::min(end + 1, url.size()));
        const auto parts = base::split_connection_url(address);
        out += (out.empty() ? "" : ",");
        out += address.substr(0, parts.root.size() - parts.authority.size());
        out.append(user).append(":").append(password).append("@");
        out.append(parts.host_and_port).append(parts.rest);
    }
    return out;
}

void change_server_url(setting_values& all, const std::string& name, const std::string& url)
{
    const auto before = std::exchange(all[name], url);
    if (before.empty() || before == url)
        return;
    const std::string daemons = name == "AMQP_URL" ? "AMQP_URL_" : "DATABASE_URL_";
    for (auto& [other, value] : all) {
        if (!other.starts_with(daemons) || other.ends_with("_FILE") || hosts_in(value) != hosts_in(before))
            continue;
        const std::string_view first_url = std::string_view(value).substr(0, value.find(','));
        if (have_same_user(value, before))
            value = url;
        else if (const auto parts = base::split_connection_url(first_url); !parts.password.empty())
            value = url_with_login(url, parts.user, parts.password);
    }
}

bool is_generated_login(std::string_view url)
{
    const auto parts = base::split_connection_url(url.substr(0, url.find(',')));
    return parts.user.starts_with("coursegate_") && parts.password.size() == 2 * password_bytes;
}

bool is_loopback(std::string_view site)
{
    return site.starts_with("http://127.0.0.1") || site.starts_with("http://localhost");
}

std::string validate_site_url(std::string_view site)
{
    constexpr std::string_view secure = "https://";
    site = site.substr(0, site.find_last_not_of('/') + 1);
    if (std::ranges::any_of(site, [](unsigned char c) { return c > 0x7f; }))
        return "the site URL must have its domain in Punycode; `idn2 DOMAIN` prints it";
    const bool has_host = site.size() > secure.size() && site.find_first_of(" /", secure.size()) == site.npos;
    return is_loopback(site) || (site.starts_with(secure) && has_host)
               ? std::string()
               : "the site URL must look like https://learn.example.org: sign-in requires HTTPS";
}

std::vector<std::string> generate_missing_settings(setting_values& all,
    const std::map<std::string, std::vector<std::string>>& declared_by_daemon, const servers& server_urls)
{
    std::vector<std::string> generated;
    const auto add = [&](const std::string& name, const auto& make) {
        if (!all[name].empty() || !all[name + "_FILE"].empty())
            return;
        all[name] = make();
        generated.push_back(name);
    };
    add("SECRET_KEY", [] { return base::to_base64(base::random_bytes(32)); });
    add("MIGRATE_DATABASE_URL", [&] {
        return url_with_login(
            "postgresql://" + server_urls.database + "/coursegate", "coursegate", generate_password());
    });
    add("AMQP_URL", [&] {
        return url_with_login("amqp://" + server_urls.broker, "coursegate_admin", generate_password());
    });
    add("ADMIN_API_TOKEN", generate_password);
    add("GATEWAY_TOKEN", [&] { return all["ADMIN_API_TOKEN"]; });
    add("GATEWAY_URL", [&] { return "http://127.0.0.1:" + (all["PORT"].empty() ? "8080" : all["PORT"]); });
    for (const auto& [daemon, names] : declared_by_daemon) {
        auto role = "coursegate_" + daemon;
        std::replace(role.begin(), role.end(), '-', '_');
        const auto login_at = [&](const login_settings& server) {
            const auto owner = all[server.owner];
            return is_login_shared(all, server) ? owner : url_with_login(owner, role, generate_password());
        };
        for (const auto& name : names) {
            const auto daemon_setting = name + "_" + daemon_setting_suffix(daemon);
            if (name == "DATABASE_URL")
                add(daemon_setting, [&] { return login_at(database_logins); });
            else if (name == "AMQP_URL")
                add(daemon_setting, [&] { return login_at(broker_logins); });
            else if (name == "GATEWAY_TOKEN")
                add(daemon_setting, generate_password);
            else if (name == "MEDIA_TOKEN")
                add(name, generate_password);
            else if (name == "ADMIN_PORT")
                for (const auto& instance : instance_names(all, {daemon}))
                    add(name + "_" + daemon_setting_suffix(instance),
                        [&] { return next_unassigned_port(all, name, first_admin_port); });
            else if (name == "INTERNAL_PORT")
                add(daemon_setting, [&] { return next_unassigned_port(all, name, first_inner_port); });
        }
    }
    std::erase_if(all, [](const auto& setting) { return setting.second.empty(); });
    return generated;
}

} // namespace coursegate::ctl
