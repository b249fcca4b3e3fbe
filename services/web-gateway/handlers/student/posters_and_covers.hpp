// Posters of videos and covers of courses, served from our own URL under our own names, because Boomstream's names may
// hold the video's code. An image never changes under its name, so browsers cache it.
#pragma once

#include "handlers/middleware/page_auth.hpp"

#include <string>

namespace coursegate::web_gateway {

// GET /posters/{poster_id}: 404 unless the lesson is unlocked to the visitor, or the visitor is staff of the course.
async::task<http::response> poster_route(gateway& app, http::request& request);
// GET /covers/{cover_id}: for anybody, as on Stepik.
async::task<http::response> cover_route(gateway& app, http::request& request);

// GET /app/posters/{poster_id}/{user_id}/{secret_proof}: for the Mini App, whose image requests carry no session.
// sign_poster_urls rewrites the poster URLs in a fragment to include the proof.
async::task<http::response> app_poster_route(gateway& app, http::request& request);
std::string sign_poster_urls(const gateway& app, const base::uuid& user_id, std::string html);

} // namespace coursegate::web_gateway
