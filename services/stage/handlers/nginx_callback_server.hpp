// The listener on MEDIA_CALLBACK_PORT, which only the origin and the edges call (media/origin.conf, media/edge.conf).
#pragma once

#include "handlers/context.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <memory>
#include <vector>

namespace coursegate::stage {

// A request without the right X-Media-Token gets 401 and reaches no route. There is no access log, because the
// requests hold viewers' tokens and authors' keys.
std::unique_ptr<http::server> make_media_server(
    runtime::slice_daemon& daemon, const stage_settings& settings, std::vector<http::route> routes);

} // namespace coursegate::stage
