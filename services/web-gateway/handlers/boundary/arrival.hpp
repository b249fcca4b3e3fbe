// Somebody comes with a session's token: what pages, the Mini App and answers for a person's own programs share.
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
    bool is_news = false; // to be written down: the session is seen for the first time in a while
};

// A token that scripts can read (the Mini App's) opens nothing that wants a cookie.
enum class brought_by
{
    cookie,
    header,
};

// Nothing without a living session. Throws base::dependency_down.
async::task<std::optional<arrival>> find_arrival(
    gateway& g, std::optional<std::string> token, brought_by how = brought_by::cookie);

visitor visitor_of(known_person p);
arrival arrival_of(const gateway& g, live_session s, const std::string& token);

bool only_looks(const http::request& request); // GET, HEAD

// What `u` answers; keeps the session, and the browser's cookie with it.
async::task<http::response> page_for(
    gateway& g, http::request& request, const page_use& u, const arrival& came);

} // namespace coursegate::web_gateway
