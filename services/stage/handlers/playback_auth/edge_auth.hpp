// GET /may-watch on MEDIA_CALLBACK_PORT: an edge asks whether a token may watch (media/edge.conf).
//
// The status is an edge_auth_status, and Cache-Control says how long the edge keeps it. While PostgreSQL is down or
// slow, the edge repeats its last response. A crash loses the requests in progress: the edge repeats its last
// response, too, and the next request counts the time in between.
//
// The token's MD5 checksum, the only kind that nginx's `secure_link` has, filters out forged tokens but grants no
// access.
//
// Measured cost: with authorization an edge serves 83% as many viewers over HTTPS, which viewers use (the goal is 80%),
// and 69% over plain HTTP on loopback. Caching longer would let a returned ticket play longer, and Lua is not worth it
// while one core fills 2.5 Gbit/s.
#pragma once

#include "handlers/wiring.hpp"

namespace coursegate::stage {

void wire_edge_auth(wiring& wiring);

} // namespace coursegate::stage
