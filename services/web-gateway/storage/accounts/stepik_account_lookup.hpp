// Finds the account of a person who signs in through Stepik. Stepik verifies an ID and an email. That proof claims the
// account that was created for the person, if nobody has ever signed in to it and it has no role. If somebody has, the
// person must sign in to it once by a method that they know, in the same browser. Otherwise the person gets a new
// account, if a connected course lists them or if they need no course (buyers and guests, also those whose verified
// address waits on a guest list).
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "domain/sign_in/stepik_account.hpp"
#include "domain/site_namespace.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes stepik_proof_ttl{30};

enum class stepik_match_status
{
    can_sign_in,
    has_account,  // somebody has signed in to it before, by another method
    not_enrolled, // no course here lists the person
    would_be_new, // only with `confirm_first`: nothing was made
};

struct stepik_account_match
{
    stepik_match_status status = stepik_match_status::not_enrolled;
    base::uuid user_id{};  // the account to sign in to
    std::string email;     // of the existing account; empty if Stepik did not confirm that address
    bool is_owner = false; // matched by that email, or by an ID that no author entered
};

struct stepik_sign_up_options
{
    std::string language;
    std::string mail_domain;          // of the address that Boomstream gets in place of an email
    bool creates_new_account = false; // create a new account; the existing one loses only the Stepik ID
    bool needs_no_course = false;     // comes to buy, or was invited
    bool confirm_first = false;       // make no account: the person may have one already
};

identity identity_of(const stepik_account& stepik_user);

// Requests a sync of those of `identity.stepik_courses` that are new to us, or are read with the person's own token.
void request_enrollment_syncs(
    db::transaction& tx, const actor& by, const identity& identity, const base::uuid& user_id);

// Whether this Stepik ID is already verified for an account.
bool is_verified_stepik_account(db::transaction& tx, std::int64_t stepik_user_id);

// Claims or creates the account as needed. Two concurrent calls get the same account.
stepik_account_match find_or_create_by_stepik(db::transaction& tx, const base::keyring& keys, const actor& by,
    const stepik_account& stepik_user, const stepik_sign_up_options& options);

// The same without changing anything.
stepik_account_match match_account_by_stepik(db::transaction& tx, const stepik_account& stepik_user);

// ---- Proofs of people who could not sign in yet, stored for half an hour ----

struct stepik_proof
{
    stepik_account account;
    std::string next; // where they wanted to go
};
// `cookie_hash`: 32 raw bytes, the hash of a cookie that only that browser has.
void save_stepik_proof(db::transaction& tx, const std::string& cookie_hash, const stepik_proof& proof);
std::optional<stepik_proof> find_stepik_proof(db::transaction& tx, const std::string& cookie_hash);

// Whether Stepik has verified, in that browser, that the person owns `user_id`: by the account's own email, or by an
// ID that no author entered.
bool is_verified_owner(db::transaction& tx, const base::uuid& user_id, const std::string& cookie_hash);

// Called when somebody signs in as `user_id` in that browser. Links the Stepik account only if the proof
// matches this account, so another person at the same computer gets nothing.
void link_verified_stepik(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const base::uuid& session_id, const std::string& cookie_hash);

// Whether a course here lists this Stepik ID among its students.
bool is_enrolled_in_any_course(db::transaction& tx, std::int64_t stepik_user_id);

int purge_pending_stepik_links(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
