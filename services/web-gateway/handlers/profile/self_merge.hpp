// A person merges two accounts of their own, after signing in to both within ten minutes. A code or a link from staff
// does not count: staff could use it, too. An encrypted cookie keeps the first sign-in while the second one replaces
// the browser's session.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/accounts/identities.hpp"

namespace coursegate::web_gateway {

// GET: how it works or, after both sign-ins, what would happen.
async::task<http::response> self_merge_page(gateway& g, http::request& request, const visitor& who);
// POST /profile/merge/begin: keeps this sign-in, and leads to the second one.
async::task<http::response> begin_self_merge_form(gateway& g, http::request& request, const visitor& who);
// POST: merges the accounts. The person is signed in to the one that stays.
async::task<http::response> self_merge_form(gateway& g, http::request& request, const visitor& who);

// For a signed-in person who has just proved an identity of another account: counts that as a sign-in to it, and leads
// to the question, and from there to `next`. Nullopt if these accounts cannot be merged this way.
async::task<std::optional<http::response>> offer_merge(gateway& g, const http::request& request,
    const visitor& who, const identity& proved, const std::string& next);

// False if the session began with a code or a link from staff, or with a link that anybody could have sent.
bool can_offer_merge(db::transaction& tx, const visitor& who);

} // namespace coursegate::web_gateway
