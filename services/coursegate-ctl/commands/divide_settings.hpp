// Divides the settings of an installation: each daemon gets its part, and nothing of another daemon's.
#pragma once

#include "domain/settings_file.hpp"

#include <string>

namespace coursegate::ctl {

// The environment that `instance` starts with, out of `all` settings. `instance` may be "keep-queues", too. A
// secret that NAME_FILE names is read here and returned as NAME, so the daemon's user needs no right to the
// file. Throws base::bad_configuration if such a file can't be read, or if NAME is set as well; runtime_error
// if the daemon's --help fails.
setting_values settings_for(const std::string& instance, setting_values all);

} // namespace coursegate::ctl
