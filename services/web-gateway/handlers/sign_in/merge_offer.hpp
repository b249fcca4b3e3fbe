// Keeps the proof of a person's second account in an encrypted cookie, until profile/self_merge.hpp merges the two.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/accounts/identities.hpp"

namespace coursegate::web_gateway {

inline constexpr std::string_view merge_cookie = "__Host-join";

// The account that the person has proved besides the one that they are signed in to.
struct other_account
{
    base::uuid user_id{};
    std::int64_t at = 0; // of the proof: microseconds since 1970, by the database's clock
    bool is_by_telegram = false;
    bool is_offered = false;  // we have proposed the merge, on the person's way to somewhere else
    std::string session_id{}; // in which it was proved; empty if it was the browser's previous sign-in
};

std::int64_t to_microseconds(base::time_point time);

void remember_other_account(const gateway& app, const other_account& other, http::response& out);
// Nullopt unless the proof is fresh.
std::optional<other_account> read_other_account(
    const gateway& app, const http::request& request, const visitor& viewer);

// False if the session began with a code or a link from staff.
bool is_owners_session(db::transaction& tx, const visitor& viewer);

// For a signed-in person who has just proved an identity of another account: counts that as a sign-in to it, and
// redirects to the merge confirmation, and from there to `next`. Nullopt if these accounts cannot be merged this way.
async::task<std::optional<http::response>> offer_merge(gateway& app, const http::request& request,
    const visitor& viewer, const identity& proved, const std::string& next);

// False if the session began with a code or a link from staff, or with a link that anybody could have sent.
bool can_offer_merge(db::transaction& tx, const visitor& viewer);

} // namespace coursegate::web_gateway
