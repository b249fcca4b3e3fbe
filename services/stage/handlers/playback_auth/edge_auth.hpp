// GET /may-watch on MEDIA_CALLBACK_PORT: an edge asks whether a token may watch (media/edge.conf).
//
// The status is an edge_auth_status, and Cache-Control says how long the edge keeps it. While PostgreSQL is down or
// slow, the edge repeats its last response. A crash loses the requests in progress: the edge repeats its last
// response, too, and the next request counts the time in between.
#pragma once

#include "handlers/wiring.hpp"

namespace coursegate::stage {

void wire_edge_auth(wiring& wiring);

} // namespace coursegate::stage
