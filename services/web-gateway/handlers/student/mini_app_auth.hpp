// The middleware of the Mini App: identifies its visitors and reports errors to them.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// As with_session_auth, for a page of the Mini App. The app sends its session token in a header (Authorization:
// Bearer), not in a cookie. Other sites can't send that header, so its forms need no csrf field. Sessions of the site
// and of the Mini App are not interchangeable. Returns 404 if there is no Mini App and 401 without a session. Other
// errors come as a fragment (app_message) for the app to show.
guarded_handler with_mini_app_auth(gateway& app, page_handler handler);

// Finds the Mini App user for whom a play link was created. The player's iframe cannot send an Authorization header, so
// the link's secret identifies the user instead; `link_hash` is its SHA-256. Nullopt if the link is unknown or belongs
// to a session of the site. Throws base::dependency_down.
async::task<std::optional<visitor>> find_app_viewer_of_link(gateway& app, std::string link_hash);

} // namespace coursegate::web_gateway
