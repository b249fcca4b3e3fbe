// The daemon's own settings from the environment, in addition to those common to all daemons.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/runtime/environment.hpp"
#include "handlers/workers/worker_context.hpp"

namespace coursegate::boomstream_grant {

struct config
{
    boomstream_settings boomstream;
    http::client_settings web;
    worker_settings workers;
};

// Errors are collected in `env`; the caller ends with env.throw_if_errors(), which throws one base::bad_configuration that
// lists them all.
config read_config(runtime::environment& env);

} // namespace coursegate::boomstream_grant
