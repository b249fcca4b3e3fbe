// The daemon's own settings from the environment, in addition to those common to all daemons.
#pragma once

#include "coursegate/runtime/environment.hpp"

#include <chrono>
#include <string>

namespace coursegate::stepik_sync {

struct config
{
    std::string stepik_url;
    double requests_per_second = 2;
    int concurrency = 2;
    std::chrono::seconds sweep_every{300};
};

// Asks `env` for each setting; faults are collected there (environment::finish throws them).
config read_config(runtime::environment& env);

} // namespace coursegate::stepik_sync
