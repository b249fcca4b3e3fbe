// The one settings file of an installation: lines NAME=value, which systemd (EnvironmentFile=) and shells
// read, too. All daemons and coursegate-ctl share it; each daemon is started with its own part.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::ctl {

using setting_values = std::map<std::string, std::string>;

// A setting as its readers describe it. It has several names if each daemon has its own value.
struct described_setting
{
    std::vector<std::string> names;
    std::string readers; // "stepik-sync, web-gateway"; empty: all daemons
    std::string description;
};

// "STEPIK_SYNC": the suffix of settings, such as NAME_STEPIK_SYNC, that are for that daemon alone.
std::string daemon_setting_suffix(std::string_view daemon);

// Whether each daemon needs its own value of this setting: a login, a token, a port. The name without a
// suffix then belongs to coursegate-ctl.
bool is_per_daemon(std::string_view name);

setting_values parse_settings(std::string_view text);

// Writes each of `known` below its description, commented out if it has no value, and then the rest of `values`.
// Throws invalid_argument for a value of several lines.
std::string render_settings_file(const std::vector<described_setting>& known, const setting_values& values);

// The file with changed values, each in its old place or else at the end. An empty value removes its line.
std::string update_settings_text(std::string_view text, setting_values changes);

// The settings that `daemon` is started with: only those that it asks for, and its own value in preference to
// the common one.
setting_values select_daemon_settings(
    std::string_view daemon, const std::vector<std::string>& asked, const setting_values& all);

// Builds DAEMON_TOKENS and DAEMON_URLS, which web-gateway reads, from the daemons' own tokens and ports. A
// value that is already set stays.
void build_daemon_lists(setting_values& all, const std::vector<std::string>& daemons);

std::string setting_or_empty(const setting_values& all, const std::string& name);
// Throws std::runtime_error unless the setting is empty or a number from 1 to `max`.
int count_setting(const setting_values& all, const std::string& name, int fallback, int max);

} // namespace coursegate::ctl
