// Staff restore a user's access, or end their sessions. A person who has lost every sign-in method gets a link from
// their author or from support, which signs them in once, within a day. Only an admin signs a person out.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/students/{id}/sign-in-link
async::task<http::response> restore_access_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/sign-out
async::task<http::response> sign_out_user_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
