#include "domain/settings_file.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <set>
#include <stdexcept>
#include <utility>

namespace coursegate::ctl {
namespace {

constexpr std::string_view file_header =
    R"(# Coursegate settings. Each daemon receives only the settings it reads. Changes take effect when it restarts.
# Under systemd only: NAME_FILE is the path of a file that contains the secret NAME, and NAME_<DAEMON> (LOG_LEVEL_STEPIK_SYNC) applies to one
# daemon. `coursegate-ctl setup` regenerates this file and keeps every value.
)";

bool needs_no_quoting(char c)
{
    constexpr std::string_view others = "_-+.,:/@%=";
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.find(c) != others.npos;
}

bool is_valid_name(std::string_view text)
{
    const auto fits = [](unsigned char c) {
        return std::isupper(c) != 0 || std::isdigit(c) != 0 || c == '_';
    };
    return !text.empty() && std::all_of(text.begin(), text.end(), fits);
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

std::string render_settings_file(const std::vector<described_setting>& known, const setting_values& values)
{
    std::string out(file_header);
    std::set<std::string> documented;
    const auto add = [&](const std::string& name) {
        const auto value = setting_or_empty(values, name);
        if (!value.empty())
            out += name + "=" + quote_value(name, value) + "\n";
        return !value.empty();
    };
    for (const auto& setting : known) {
        out += "\n# " + (setting.readers.empty() ? std::string() : setting.readers + ": ") +
               setting.description + "\n";
        for (const auto& name : setting.names) {
            if (!documented.insert(name).second) // two daemons read it and describe it differently
                continue;
            const bool has_file = add(name + "_FILE");
            documented.insert(name + "_FILE");
            if (!add(name) && !has_file)
                out += "#" + name + "=\n";
        }
    }
    bool is_first = true;
    for (const auto& [name, value] : values) {
        if (value.empty() || documented.contains(name))
            continue;
        if (std::exchange(is_first, false))
            out += "\n# per-daemon overrides and unrecognized settings\n";
        add(name);
    }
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
    std::string_view daemon, const std::vector<std::string>& asked, const setting_values& all)
{
    const auto suffix = "_" + daemon_setting_suffix(daemon);
    setting_values out;
    for (const auto& name : asked) {
        const auto take = [&](const std::string& from) {
            for (const auto* const ending : {"", "_FILE"})
                if (auto value = setting_or_empty(all, from + ending); !value.empty())
                    out.insert_or_assign(name + ending, std::move(value));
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
