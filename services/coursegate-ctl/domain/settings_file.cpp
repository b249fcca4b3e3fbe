#include "domain/settings_file.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <initializer_list>
#include <stdexcept>
#include <utility>

namespace coursegate::ctl {
namespace {

constexpr std::string_view file_header =
    R"(# Coursegate settings. To set one, remove its # and add the value. Most schools need only the first seven.
# docs/reference/settings.md lists the others; the package has it in /usr/share/doc/coursegate.
# Apply a change with `coursegate-ctl setup`, or with `docker compose up --wait`.
)";

const std::vector<setting_group> first_settings{{"The public URL of the site.", {"APP_URL"}},
    {"The token of your bot, from @BotFather. Give it the site's domain there with /setdomain.",
        {"TELEGRAM_BOT_TOKEN"}},
    {"Email: the server as smtps://user:password@host, and the sender's address.", {"SMTP_URL", "MAIL_FROM"}},
    {"Sign-in with Stepik: an application of the grant type \"authorization code\".",
        {"STEPIK_LOGIN_CLIENT_ID", "STEPIK_LOGIN_CLIENT_SECRET"}},
    {"Optional modules, comma separated, or all. `coursegate-ctl modules` lists them.", {"MODULES"}}};

// Whether `name` is one of `settings`, perhaps with a daemon's suffix or _FILE.
bool is_form_of(std::string_view name, std::initializer_list<std::string_view> settings)
{
    return std::ranges::any_of(settings, [&](std::string_view setting) {
        return name == setting || (name.starts_with(setting) && name[setting.size()] == '_');
    });
}

bool is_generated(std::string_view name)
{
    return is_form_of(name,
        {"SECRET_KEY", "MIGRATE_DATABASE_URL", "POSTGRES_PASSWORD", "DATABASE_URL", "AMQP_URL",
            "ADMIN_API_TOKEN", "GATEWAY_URL", "GATEWAY_TOKEN", "MEDIA_TOKEN", "ADMIN_PORT", "INTERNAL_PORT"});
}

bool needs_no_quoting(char c)
{
    constexpr std::string_view punctuation = "_-+.,:/@%=";
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || punctuation.find(c) != punctuation.npos;
}

bool is_valid_name(std::string_view text)
{
    const auto is_allowed = [](unsigned char c) {
        return std::isupper(c) != 0 || std::isdigit(c) != 0 || c == '_';
    };
    return !text.empty() && std::all_of(text.begin(), text.end(), is_allowed);
}

// systemd and shells agree on double quotes with a backslash before these.
constexpr std::string_view special = "\"\\$`";

std::string quote_value(const std::string& name, const std::string& value)
{
    if (value.find_first_of("\r\n") != value.npos)
        throw std::invalid_argument(name + " must be a single line");
    if (std::all_of(value.begin(), value.end(), needs_no_quoting))
        return value;
    std::string out = "\"";
    for (const char c : value) {
        if (special.find(c) != special.npos)
            out += '\\';
        out += c;
    }
    return out + "\"";
}

std::string unquote_value(std::string_view text)
{
    if (text.size() < 2 || text.front() != text.back() || (text.front() != '"' && text.front() != '\''))
        return std::string(text);
    const bool has_escapes = text.front() == '"';
    text = text.substr(1, text.size() - 2);
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (has_escapes && text[i] == '\\' && i + 1 < text.size() &&
            special.find(text[i + 1]) != special.npos)
            ++i;
        out += text[i];
    }
    return out;
}

} // namespace

std::string setting_or_empty(const setting_values& all, const std::string& name)
{
    const auto found = all.find(name);
    return found == all.end() ? std::string() : found->second;
}

int count_setting(const setting_values& all, const std::string& name, int fallback, int max)
{
    const auto text = setting_or_empty(all, name);
    if (text.empty())
        return fallback;
    int out = 0;
    const auto* const end = text.data() + text.size();
    if (std::from_chars(text.data(), end, out).ptr != end || out < 1 || out > max)
        throw std::runtime_error(name + " must be a number from 1 to " + std::to_string(max));
    return out;
}

std::string daemon_setting_suffix(std::string_view daemon)
{
    std::string out(daemon);
    for (char& c : out)
        c = c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    return out;
}

bool is_per_daemon(std::string_view name)
{
    constexpr std::array<std::string_view, 5> own{
        "DATABASE_URL", "AMQP_URL", "GATEWAY_TOKEN", "INTERNAL_PORT", "ADMIN_PORT"};
    return std::find(own.begin(), own.end(), name) != own.end();
}

setting_values parse_settings(std::string_view text)
{
    setting_values out;
    while (!text.empty()) {
        const auto end = std::min(text.find('\n'), text.size());
        const auto line = base::trimmed(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
        const auto equals = std::min(line.find('='), line.size());
        const auto name = base::trimmed(line.substr(0, equals));
        if (equals < line.size() && is_valid_name(name))
            out.insert_or_assign(std::string(name), unquote_value(base::trimmed(line.substr(equals + 1))));
    }
    return out;
}

std::string render_settings_file(const setting_values& values, const std::vector<setting_group>& more)
{
    auto rest = values;
    std::erase_if(rest, [](const auto& setting) { return setting.second.empty(); });
    const auto take_line = [&](const std::string& name) {
        const auto setting = rest.extract(name);
        return setting ? name + "=" + quote_value(name, setting.mapped()) + "\n" : std::string();
    };
    std::string out(file_header);
    for (const auto& groups : {first_settings, more})
        for (const auto& group : groups) {
            out += "\n# " + group.comment + "\n";
            for (const auto& name : group.names) {
                const auto lines = take_line(name) + take_line(name + "_FILE");
                out += lines.empty() ? "#" + name + "=\n" : lines;
            }
        }
    std::string other_settings;
    std::string generated;
    for (const auto& [name, value] : values)
        (is_generated(name) ? generated : other_settings) += take_line(name);
    out += "\n# Your other settings.\n" + other_settings;
    if (!generated.empty())
        out +=
            "\n# Generated logins, tokens and ports. Keep a copy of SECRET_KEY: it decrypts the stored API keys.\n" +
            generated;
    return out;
}

std::string update_settings_text(std::string_view text, setting_values changes)
{
    std::string out;
    const auto put = [&](const std::string& name, const std::string& value) {
        out += value.empty() ? "" : name + "=" + quote_value(name, value) + "\n";
    };
    while (!text.empty()) {
        const auto end = std::min(text.find('\n'), text.size());
        const auto line = text.substr(0, end);
        text.remove_prefix(std::min(end + 1, text.size()));
        const auto name = std::string(base::trimmed(line.substr(0, line.find('='))));
        if (const auto found = changes.find(name); found != changes.end()) {
            put(name, found->second);
            changes.erase(found);
        }
        else
            out.append(line).append("\n");
    }
    for (const auto& [name, value] : changes)
        put(name, value);
    return out;
}

setting_values select_daemon_settings(
    std::string_view daemon, const std::vector<std::string>& declared_names, const setting_values& all)
{
    const auto suffix = "_" + daemon_setting_suffix(daemon);
    setting_values out;
    for (const auto& name : declared_names) {
        const auto take = [&](const std::string& from) {
            for (const auto* const file_suffix : {"", "_FILE"})
                if (auto value = setting_or_empty(all, from + file_suffix); !value.empty())
                    out.insert_or_assign(name + file_suffix, std::move(value));
        };
        const auto before = out.size();
        take(name + suffix);
        if (out.size() == before && !is_per_daemon(name))
            take(name);
    }
    return out;
}

void build_daemon_lists(setting_values& all, const std::vector<std::string>& daemons)
{
    std::string tokens;
    std::string urls;
    const auto add = [](std::string& list, const std::string& entry) {
        list += (list.empty() ? "" : ",") + entry;
    };
    for (const auto& daemon : daemons) {
        if (const auto token = setting_or_empty(all, "GATEWAY_TOKEN_" + daemon_setting_suffix(daemon));
            !token.empty())
            add(tokens, daemon + ":" + token);
        if (const auto port = setting_or_empty(all, "INTERNAL_PORT_" + daemon_setting_suffix(daemon));
            !port.empty())
            add(urls, daemon + "=http://127.0.0.1:" + port);
    }
    for (auto& [name, list] :
        {std::pair<std::string, std::string&>{"DAEMON_TOKENS", tokens}, {"DAEMON_URLS", urls}})
        if (setting_or_empty(all, name).empty() && setting_or_empty(all, name + "_FILE").empty())
            all.insert_or_assign(name, list);
}

} // namespace coursegate::ctl
