// Several instances of a daemon on one machine. INSTANCES_STEPIK_SYNC=3 stands for stepik-sync, stepik-sync-2 and
// stepik-sync-3, which share all settings except the admin port. deploy/package/instances-generator adds their units.
#pragma once

#include "domain/settings_file.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

// These daemons get their work only from queues, so their instances need no load balancer.
inline const std::vector<std::string> scalable_daemons{"stepik-sync", "boomstream-grant"};

std::string instances_setting(const std::string& daemon);

// These throw std::runtime_error for an invalid count.
int instance_count(const setting_values& all, const std::string& daemon);
std::vector<std::string> instance_names(const setting_values& all, const std::vector<std::string>& daemons);

// "stepik-sync-2" → "stepik-sync". Any other name is returned as it is.
std::string daemon_of_instance(const std::string& name);

} // namespace coursegate::ctl
