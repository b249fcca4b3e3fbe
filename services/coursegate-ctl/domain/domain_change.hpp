// What an operator must update outside Coursegate when the site's address changes.
#pragma once

#include "domain/settings_file.hpp"

#include <string>

namespace coursegate::ctl {

// `all` has the new APP_URL. Empty if the address is the same, or if the site had none.
std::string domain_change_checklist(std::string old_url, const setting_values& all);

} // namespace coursegate::ctl
