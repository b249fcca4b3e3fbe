// What the database knows about one attempt to sign in by email and code: whether another attempt is allowed, and what
// the code should be. The same statements run whether the email is known here or not.
#pragma once

#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/identity_provider.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

struct attempt_keys
{
    std::string account;   // HMAC of the account that an attempt is aimed at
    bool is_known = false; // the browser has signed in to this account before, so it has its own count
    std::string source{};  // of a request for an email: whose share of the mail budget it uses
};

struct sign_in_state
{
    base::time_point now{}; // the database's clock
    web_gateway::recent_failures failures;
    std::optional<base::uuid> user_id{}; // nullopt: no such email
    std::string access_code; // as storage/accounts/access_codes keeps it; empty: no such email, or no code
    std::set<identity_provider> linked{}; // only verified accounts
};

// Locks the account's attempts until the transaction ends, so a hundred concurrent guesses count like a hundred in a
// row. `email` is case-insensitive and may be empty (no user). `user_id` says which of the accounts with this email is
// meant; nullopt: the one that holds the address.
sign_in_state load_sign_in_state(db::transaction& tx, const attempt_keys& keys, const std::string& email,
    const std::optional<base::uuid>& user_id = {});

void record_sign_in_failure(db::transaction& tx, const attempt_keys& keys);

// Deletes up to `limit` failures that no longer count; returns how many.
int purge_sign_in_failures(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
