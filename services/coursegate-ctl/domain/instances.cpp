#include "domain/instances.hpp"

#include <algorithm>

namespace coursegate::ctl {
namespace {

constexpr int max_instances = 32;

bool is_scalable(const std::string& daemon)
{
    return std::ranges::count(scalable_daemons, daemon) > 0;
}

} // namespace

std::string instances_setting(const std::string& daemon)
{
    return "INSTANCES_" + daemon_setting_suffix(daemon);
}

int instance_count(const setting_values& all, const std::string& daemon)
{
    return is_scalable(daemon) ? count_setting(all, instances_setting(daemon), 1, max_instances) : 1;
}

std::vector<std::string> instance_names(const setting_values& all, const std::vector<std::string>& daemons)
{
    std::vector<std::string> out;
    for (const auto& daemon : daemons) {
        out.push_back(daemon);
        for (int number = 2; number <= instance_count(all, daemon); ++number)
            out.push_back(daemon + "-" + std::to_string(number));
    }
    return out;
}

std::string daemon_of_instance(const std::string& name)
{
    const auto dash = name.find_last_not_of("0123456789");
    const bool has_number = dash != name.npos && dash + 1 < name.size() && name[dash] == '-';
    return has_number && is_scalable(name.substr(0, dash)) ? name.substr(0, dash) : name;
}

} // namespace coursegate::ctl
