#include "coursegate/runtime/settings.hpp"

#include "log_levels.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/db/url_validation.hpp"
#include "coursegate/http/setting_validation.hpp"
#include "coursegate/log/log.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <string_view>

namespace coursegate::runtime {

namespace {

std::string new_instance_name()
{
    std::array<char, 256> host{};
    if (::gethostname(host.data(), host.size() - 1) != 0)
        host = {'?'};
    return fmt::format("{}:{}:{}", host.data(), ::getpid(), base::to_hex(base::random_bytes(4)));
}

// The password of scheme://user:password@host/…, as written. Libraries quote it in their error messages without the
// rest of the URL.
std::string_view password_of(std::string_view url)
{
    return base::split_connection_url(url).password;
}

bool is_broker_name(std::string_view text)
{
    return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
               c == '_' || c == '-';
    });
}

void register_password_secret(std::string_view url)
{
    const auto written = password_of(url);
    log::register_secret(base::secret{std::string(written)});
    if (auto decoded = base::percent_decode(written))
        log::register_secret(base::secret{std::move(*decoded)});
}

std::optional<http::outbound_proxy> read_proxy(
    environment& env, const std::string& name, const std::string& description)
{
    const auto url = env.secret(name, description, /*required=*/false);
    if (url.empty())
        return std::nullopt;
    register_password_secret(url.expose());
    auto proxy = http::parse_outbound_proxy(url.expose());
    if (!proxy) {
        env.add_error(name + " is not a valid HTTP proxy URL: " + proxy.error().detail);
        return std::nullopt;
    }
    log::register_secret(proxy->credentials);
    return std::move(*proxy);
}

std::vector<std::string> read_proxy_bypass(environment& env)
{
    auto list = base::to_lower(env.text("OUTBOUND_PROXY_BYPASS",
        "hosts that bypass OUTBOUND_PROXY_URL, comma separated; subdomains are included", ""));
    std::ranges::replace(list, ',', ' ');
    std::istringstream names(list);
    std::vector<std::string> out;
    for (std::string name; names >> name;) {
        const bool has_port = std::ranges::count(name, ':') == 1; // an IPv6 address has more colons
        if (has_port || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_:") != name.npos)
            env.add_error(
                "OUTBOUND_PROXY_BYPASS may contain only host names and IP addresses, without ports or patterns");
        out.push_back(name.starts_with('.') ? name.substr(1) : name);
    }
    return out;
}

} // namespace

settings read_settings(environment& env, const std::string& service)
{
    settings out;
    out.service = service;
    out.admin_host = env.text("HOST", "address to listen on", "127.0.0.1");
    out.admin_port = static_cast<int>(env.integer("ADMIN_PORT",
        "port for /live, /ready, /metrics and /log-level; 0: any free port, logged at startup", 0, 65535, 0));
    out.log_level = env.text("LOG_LEVEL", list_log_levels(), "info");
    log::level parsed{};
    if (!log::parse_level(out.log_level, parsed))
        env.add_error("LOG_LEVEL is \"" + out.log_level + "\", but must be " + list_log_levels());
    out.instance = new_instance_name();
    return out;
}

db::settings read_database_settings(environment& env, const std::string& service)
{
    db::settings out;
    out.url = env.secret("DATABASE_URL", "PostgreSQL: postgresql://role:password@host/coursegate");
    const auto& url = out.url.expose();
    register_password_secret(url);
    if (!url.empty())
        if (auto wrong = db::validate_database_url(out.url); !wrong.empty())
            env.add_error(std::move(wrong));
    out.connections = static_cast<int>(
        env.integer("DATABASE_CONNECTIONS", "number of PostgreSQL connections (and threads)", 1, 64, 4));
    out.application_name = service;
    return out;
}

amqp::settings read_broker_settings(environment& env, const std::string& service)
{
    amqp::settings out;
    const auto urls =
        env.secret("AMQP_URL", "RabbitMQ: one or more amqp(s)://user:password@host, comma separated");
    if (!urls.empty()) {
        try {
            out.addresses = amqp::parse_addresses(urls);
            for (const auto& address : out.addresses)
                log::register_secret(address.password);
        }
        catch (const base::bad_configuration& wrong) {
            env.add_error(wrong.what());
        }
        std::string_view rest = urls.expose();
        for (bool more = true; more;) {
            const auto comma = rest.find(',');
            more = comma != std::string_view::npos;
            register_password_secret(rest.substr(0, comma));
            rest.remove_prefix(more ? comma + 1 : rest.size());
        }
    }
    out.prefix = env.text("AMQP_PREFIX", "prefix for exchange and queue names", "coursegate");
    if (!is_broker_name(out.prefix))
        env.add_error(
            "AMQP_PREFIX is \"" + out.prefix + "\", but may contain only letters, digits, '.', '_' and '-'");
    out.ca_file = env.text("AMQP_CA_FILE", "CA certificates for amqps; empty: system defaults", "");
    if (!out.ca_file.empty())
        if (const auto wrong = http::validate_ca_file(out.ca_file); !wrong.empty())
            env.add_error("AMQP_CA_FILE " + wrong);
    out.connection_name = service;
    return out;
}

base::secret read_secret_key(environment& env)
{
    auto out = env.secret("SECRET_KEY",
        "master secret: at least 32 random bytes in base64; to rotate, list several keys (the first "
        "encrypts)");
    if (out.empty())
        return out;
    try {
        const base::keyring checked{out};
    }
    catch (const base::bad_configuration& wrong) {
        env.add_error(wrong.what());
    }
    // Each key of the list is a secret of its own.
    std::string_view rest = out.expose();
    while (!rest.empty()) {
        const auto end = rest.find_first_of(", \t\r\n");
        log::register_secret(base::secret{std::string(rest.substr(0, end))});
        rest.remove_prefix(end == std::string_view::npos ? rest.size() : end + 1);
    }
    return out;
}

http::outbound_proxies read_outbound_proxies(environment& env)
{
    return {read_proxy(env, "OUTBOUND_PROXY_URL",
                "HTTP proxy for all external services: http://user:password@host:port; empty: none"),
        read_proxy(env, "TELEGRAM_PROXY_URL", "HTTP proxy for Telegram only; empty: OUTBOUND_PROXY_URL"),
        read_proxy_bypass(env)};
}

slice_settings read_slice_settings(environment& env, const std::string& service)
{
    slice_settings out{read_settings(env, service), read_database_settings(env, service),
        read_broker_settings(env, service), read_secret_key(env)};
    out.proxies = read_outbound_proxies(env);
    return out;
}

} // namespace coursegate::runtime
