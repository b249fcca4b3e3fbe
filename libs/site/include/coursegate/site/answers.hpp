// Turns the outcome of a handler into a response: its answer, or a sentence that says why there is none.
#pragma once

#include "coursegate/http/server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/site/visitor.hpp"

#include <functional>

namespace coursegate::site {

using answer_maker = std::function<async::task<http::response>()>;

// For programs. `refused` gives a 4xx: {"error": slug, "message": …, "field": …}. While the database or
// another dependency is down the status is 503: nothing was changed, or, if the connection broke during
// COMMIT, the outcome is unknown and the client retries with its Idempotency-Key. Reads get an ETag, and a
// 304 if the client already has that version; all other responses are marked no-store.
async::task<http::response> answer_in_json(http::request& request, answer_maker make);

// For people, in a daemon whose pages web-gateway frames: the same outcomes as page parts, in the reader's
// language. The answer names the field of a refused form in refused_field_header.
async::task<http::response> answer_in_parts(
    http::request& request, const pages& p, const visitor& who, answer_maker make);

// The status and the page for a refusal.
struct told_refusal
{
    int status = 400;
    page_part page{};
};
told_refusal tell(const refused& no, const pages& p, const reader& who);
// The same. If a form of the admin area was refused for one field, the page asks for that field again and carries
// the form's other fields along.
told_refusal tell(const refused& no, const pages& p, const visitor& who, const http::request& request);

} // namespace coursegate::site
