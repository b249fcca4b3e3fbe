// The settings of the image that runs all daemons in one container (docs/operations/container-platforms.md).
// Nothing is random and nothing is stored, so containers with the same environment have the same settings.
#pragma once

#include "domain/settings_file.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::ctl {

// `values` with each daemon's logins, token and ports, and with the settings of coursegate-ctl. Tokens are
// derived from TOKEN_SECRET. Given values stay, but HOST applies to web-gateway only. `declared_by_daemon`: the
// names that each enabled daemon reads.
setting_values derive_container_settings(
    setting_values values, const std::map<std::string, std::vector<std::string>>& declared_by_daemon);

// Why one container cannot run `daemons` with these settings, beyond what the daemons check themselves. Each
// error begins with the name of a setting.
std::vector<std::string> container_setting_errors(
    setting_values all, const std::vector<std::string>& daemons);

} // namespace coursegate::ctl
