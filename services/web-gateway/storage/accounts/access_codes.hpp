// The access code of a new account: 9 digits, typed with the email. It is never sent to Boomstream, and it ends when
// its owner has another sign-in method. Codes from before this rule, and codes from authors' tables, may be known to
// others, so they also have an expiry date.
//
// Staff, and anybody who can read Boomstream, know codes. So a code alone does not open an account with a role, or
// with courses of several authors. Such an account also needs an emailed link or a proof by Stepik.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::days imported_code_ttl{180};

// The value for users.initial_code_hmac. The same code gives different values for two users.
std::string access_code_hmac(const base::keyring& keys, const base::uuid& user_id, const base::secret& code);

// `stored_hmac`: the stored HMAC; empty if there is none. Takes the same time whatever the result.
bool verify_access_code(const base::keyring& keys, const base::uuid& user_id, const base::secret& entered,
    const std::string& stored_hmac);

// Which of the accounts with this email has the code. Does the same work for an unknown email.
std::optional<base::uuid> find_user_by_access_code(
    db::transaction& tx, const base::keyring& keys, const std::string& email, const base::secret& entered);

// True if the user has a code that has not ended.
bool has_access_code(db::transaction& tx, const base::uuid& user_id);

// True if `stored_hmac` is still the user's code. Locks the row until the transaction ends: a concurrent end of the
// code either is visible here, or finds and ends the session that this transaction starts.
bool lock_access_code_if_current(
    db::transaction& tx, const base::uuid& user_id, const std::string& stored_hmac);

// True if somebody who knows the code would see more than they may: the user has a role, has courses of
// several authors, or has courses that do not belong to the author who created the account.
bool needs_extra_verification(db::transaction& tx, const base::uuid& user_id);

// For a user who has another sign-in method, or was never given a code.
void revoke_access_code(db::transaction& tx, const base::uuid& user_id);

// Whether the user has set or verified a sign-in method other than the access code.
bool has_permanent_sign_in_method(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::web_gateway
