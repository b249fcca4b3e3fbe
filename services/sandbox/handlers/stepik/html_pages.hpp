// Stepik's pages for people: the sign-in page, and the page from which an author copies keys.
#pragma once

#include "domain/simulation/world.hpp"

#include "coursegate/http/server.hpp"

namespace coursegate::sandbox {

// Real people are signed in at Stepik; here they choose who they are. `query` holds the application's
// authorization request.
http::response sign_in_page(const world& state, const http::query& query);

// /oauth2/applications/: each course's application with its secret, and the API key of its Boomstream project.
std::vector<http::route> stepik_page_routes(const world& state);

} // namespace coursegate::sandbox
