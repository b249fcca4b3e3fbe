// GET /dashboard/updates, GET /v1/me/stream: notifies an open page, or an API client, that something about its user has
// changed.
//
// A reconnecting page sends its age (?age=), and reloads only if the event log has changed since. An API
// key's stream ends after ten minutes.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

async::task<http::response> change_stream(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
