// A request that carries a session token. Pages, the Mini App and a person's own JSON API share this code.
#pragma once

#include "handlers/boundary/visitor.hpp"
#include "storage/accounts/sessions.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct arrival
{
    visitor who;
    std::string token;
    bool is_news = false; // the session is seen for the first time in a while, so this use must be stored
};

// A token that scripts can read (the Mini App's) is not accepted where a cookie is required.
enum class brought_by
{
    cookie,
    header,
};

// Returns nothing without a live session. Throws base::dependency_down.
async::task<std::optional<arrival>> find_arrival(
    gateway& g, std::optional<std::string> token, brought_by how = brought_by::cookie);

visitor visitor_of(known_person p);
arrival arrival_of(const gateway& g, live_session s, const std::string& token);

bool only_looks(const http::request& request); // GET, HEAD

// Runs `u` and returns its response. Extends the session and the browser's cookie.
async::task<http::response> page_for(
    gateway& g, http::request& request, const page_use& u, const arrival& came);

} // namespace coursegate::web_gateway
