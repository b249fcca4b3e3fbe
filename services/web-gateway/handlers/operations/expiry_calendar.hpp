// The access expiry calendar: a page, an ICS file, and a secret URL that calendar apps subscribe to. The file has
// counts and no names, because it goes to third-party servers.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/calendar; `from` is the first day
async::task<http::response> calendar_page(gateway& g, http::request& request, const visitor& who);
// POST /admin/calendar: makes a new secret URL and shows it once, or disables it
async::task<http::response> calendar_link_form(gateway& g, http::request& request, const visitor& who);
// GET /admin/calendar/ics
async::task<http::response> calendar_file(gateway& g, http::request& request, const visitor& who);
// GET /calendar/{secret_token}/expiries.ics: 404 for an unknown URL, and once its owner sees no students
async::task<http::response> subscribed_calendar_route(gateway& g, http::request& request);

} // namespace coursegate::web_gateway
