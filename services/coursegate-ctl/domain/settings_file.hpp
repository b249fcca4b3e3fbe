// The one settings file of an installation: lines NAME=value, which systemd (EnvironmentFile=) and shells
// read, too. All daemons and coursegate-ctl share it; each daemon is started with its own part.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::ctl {

using setting_values = std::map<std::string, std::string>;

// Settings that the file offers below one comment, even while they have no value.
struct setting_group
{
    std::string comment;
    std::vector<std::string> names;
};

// "STEPIK_SYNC": the suffix of settings, such as NAME_STEPIK_SYNC, that are for that daemon alone.
std::string daemon_setting_suffix(std::string_view daemon);

// Whether each daemon needs its own value of this setting: a login, a token, a port. The name without a
// suffix then belongs to coursegate-ctl.
bool is_per_daemon(std::string_view name);

setting_values parse_settings(std::string_view text);

// Writes the few settings that most schools set, then `more`, then the school's other values, and last the generated
// ones. Throws invalid_argument for a value of several lines.
std::string render_settings_file(const setting_values& values, const std::vector<setting_group>& more = {});

// The file with changed values, each in its old place or else at the end. An empty value removes its line.
std::string update_settings_text(std::string_view text, setting_values changes);

// The settings that `daemon` is started with: only those that it asks for, and its own value in preference to
// the common one.
setting_values select_daemon_settings(
    std::string_view daemon, const std::vector<std::string>& declared_names, const setting_values& all);

// Builds DAEMON_TOKENS and DAEMON_URLS, which web-gateway reads, from the daemons' own tokens and ports. A
// value that is already set stays.
void build_daemon_lists(setting_values& all, const std::vector<std::string>& daemons);

std::string setting_or_empty(const setting_values& all, const std::string& name);
// Throws std::runtime_error unless the setting is empty or a number from 1 to `max`.
int count_setting(const setting_values& all, const std::string& name, int fallback, int max);

} // namespace coursegate::ctl
