// The daemon's own settings from the environment, in addition to those common to all daemons.
#pragma once

#include "coursegate/base/secret.hpp"
#include "coursegate/runtime/environment.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::stepik_sync {

struct config
{
    std::string stepik_url;
    std::string sign_in_client_id; // of the Stepik application that students' tokens belong to; empty: none
    base::secret sign_in_client_secret;
    double requests_per_second = 2;
    int concurrency = 2;
    std::optional<int> sweep_interval_seconds; // STEPIK_SWEEP_SECONDS; empty: the polling policy decides
    std::chrono::seconds sweep_every{300}; // the longest interval; backoffs and health checks scale with it
};

// Asks `env` for each setting; errors are collected there (environment::throw_if_errors throws them).
config read_config(runtime::environment& env);

} // namespace coursegate::stepik_sync
