// What a signed-in person sees when a request is rejected: the page keeps its layout, a form comes back as it was
// sent, and a missing or forbidden page says who can help.
#pragma once

#include "domain/errors.hpp"
#include "handlers/middleware/page_auth.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// The data for the layout around an error: the admin area's layout for staff below /admin, else none.
nlohmann::json error_layout_data(const gateway& app, const http::request& request, const visitor& viewer);

// The page for an error that the handler has not shown itself.
http::response render_error_page(
    const gateway& app, const http::request& request, const visitor& viewer, const request_error& error);

// Takes a handler's `response`. Below /admin, the error page for 403 and 404 becomes a page that names who can help.
// Any other 4xx page in answer to a form gets the form refilled (site/form_refill.hpp). Other responses pass
// unchanged.
async::task<http::response> enrich_error_page(
    gateway& app, const http::request& request, const visitor& viewer, http::response response);

// For a 404 that was made before anybody looked at the session: an unknown path, or a page that is open to all.
// Replaces `response` for a signed-in browser. Throws nothing.
async::task<void> personalize_not_found_page(gateway& app, http::request& request, http::response& response);

// The authors of `courses` to contact for access, or the admins if `courses` is empty, as template data.
nlohmann::json access_contacts_json(db::transaction& tx, const std::vector<std::int64_t>& courses);

} // namespace coursegate::web_gateway
