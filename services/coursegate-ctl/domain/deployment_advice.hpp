// Advice is written as commands of the Debian package. This translates it for the other forms of deployment.
#pragma once

#include "domain/settings_file.hpp"

#include <string>

namespace coursegate::ctl {

enum class deployment_form
{
    package,
    compose,
    one_container,
    kubernetes
};

// `all` is the environment of coursegate-ctl.
deployment_form deployment_form_of(const setting_values& all);

// Whether PostgreSQL is the one that the package or Compose has installed. `backup` needs its files.
bool has_own_database(const setting_values& all);

// Rewrites a command of the package for this deployment. Any other advice is returned unchanged.
std::string advice_for_deployment(const setting_values& all, const std::string& advice);

} // namespace coursegate::ctl
