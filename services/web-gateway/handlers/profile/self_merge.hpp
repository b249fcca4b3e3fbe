// A person merges two accounts of their own, after signing in to both within ten minutes. A code or a link from staff
// does not count: staff could use it, too. An encrypted cookie keeps the first sign-in while the second one replaces
// the browser's session.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET: how it works or, after both sign-ins, what would happen.
async::task<http::response> self_merge_page(gateway& app, http::request& request, const visitor& viewer);
// POST /profile/merge/begin: keeps this sign-in, and leads to the second one.
async::task<http::response> begin_self_merge_form(
    gateway& app, http::request& request, const visitor& viewer);
// POST: merges the accounts. The person is signed in to the one that stays.
async::task<http::response> self_merge_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
