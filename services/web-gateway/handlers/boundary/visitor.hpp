// Somebody in front of a browser: who they are, which pages are for them, and what their forms must carry.
// The counterpart of boundary.hpp, which is for tools with a token.
#pragma once

#include "handlers/boundary/gateway.hpp"
#include "handlers/boundary/route_use.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// One page, or one form sent from a page. Throws `refused` as uses of the API do; the boundary shows a page.
using page_use = route_use<gateway&, http::request&, const visitor&>;

// Strangers are sent to /login and come back to where they wanted (302 with `next`; a form they sent is lost:
// 303 without). A form without the session's csrf field is refused (403 page). 503 page while the database is
// away. Pages are never stored by caches. Using a page keeps the session: its expiry moves at most once an
// hour, and the browser's cookie with it. The visitor lives as long as the use: a stream takes a copy.
http::handler for_visitor(gateway& g, page_use u);

// The same for people who have one of `roles`; 403 page for others. Who lacks a second factor for it
// (domain/sign_in/proof) is led there and back.
http::handler for_roles(gateway& g, std::vector<std::string_view> roles, page_use u);

// For strangers, too, who are a visitor without an id. So is whoever sends a form without the csrf field of their session.
http::handler for_anybody(gateway& g, page_use u);

// Also for who has not shown the second factor yet: the page that asks for it, and the way out.
http::handler for_halfway_visitor(gateway& g, page_use u);

// The signed-in visitor of a request, or nothing (for pages open to anybody; also while the database is
// away, and before a second factor was shown). Keeps nothing alive: that is for_visitor's.
async::task<std::optional<visitor>> find_visitor(gateway& g, http::request& request);

// The token a request came with, where it looks like one. It opens a session: it goes nowhere but into its
// hash.
std::optional<std::string> token_of(const http::request& request);

} // namespace coursegate::web_gateway
