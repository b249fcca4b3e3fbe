// The accounts at Google, Telegram and Stepik that are linked to our users. A user has at most one per
// provider, and each belongs to one user. Every change writes its audit row in the caller's transaction, and
// also `account_linked` for a Stepik account or a new Telegram account.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "domain/site_namespace.hpp"
#include "storage/accounts/ownership_verification.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

// The user that `identity` is linked to. Takes a lock: no other transaction links or signs in as `identity` until this one ends.
// A Telegram ID that staff only entered has no owner until the person links it. An unverified Stepik ID has an owner,
// but does not sign anybody in.
std::optional<base::uuid> find_identity_owner(db::transaction& tx, const identity& identity);

enum class link_result
{
    linked,
    already_linked,       // was this user's already
    linked_to_other_user, // belongs to another user: nothing changed
    has_another,          // the user has another account at this provider: nothing changed
};
// If any account has the ID unverified, it is removed there in favour of the person who verified the ID. A provisional
// account gives its Telegram ID up, and ends (provisional_accounts.hpp). Linking is a proof, so it calls
// apply_ownership_proof: `proof` says where it was shown, and gets its method and emails from `identity`. With `replaces`,
// the new account also replaces the user's other account at this provider, and the sessions begun with that account
// end, except the session of `proof`.
link_result link_identity(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const identity& identity, ownership_proof proof = {}, bool replaces = false);

// For an account that this transaction has created, and an ID that the operator declares verified. Unlike a proof, it
// revokes nothing and notifies nobody. Does nothing if another user has verified the ID.
void link_imported_identity(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const identity& identity);

// Removes an unverified Stepik ID from the account where it was entered, unless that account is `kept_user_id`.
void clear_unverified_stepik_id(db::transaction& tx, const actor& by, std::int64_t stepik_user_id,
    const std::optional<base::uuid>& kept_user_id = {});

// Publishes `account_linked`: grants may be waiting for the link. `merged_into`: the account that this one was
// merged into.
// With a Stepik ID, the account first inherits the restrictions of the person's earlier accounts.
void publish_account_linked(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::optional<std::int64_t>& stepik_user_id, const std::optional<base::uuid>& merged_into = {});

enum class unlink_result
{
    unlinked,
    not_linked,
    last_method, // it is the user's only sign-in method: nothing changed
};
// The sign-in methods that are set up here and not disabled; others don't count as sign-in methods.
struct enabled_sign_in_methods
{
    std::set<identity_provider> providers;
    bool password = false;
    bool email = false; // counts if the user has verified the address
};
// Sessions begun through this provider end, except `kept_session_id`.
unlink_result unlink_identity(db::transaction& tx, const actor& by, const base::uuid& user_id,
    identity_provider provider, const enabled_sign_in_methods& enabled, const base::uuid& kept_session_id);

// Whether the user could sign in without a password, by a provider or an email.
bool has_passwordless_method(
    db::transaction& tx, const base::uuid& user_id, const enabled_sign_in_methods& enabled);

// The linked accounts, each with a text to show. A Stepik ID that was only entered is included, because results count
// by it.
std::map<identity_provider, std::string> list_identities(db::transaction& tx, const base::uuid& user_id);

// Only the linked accounts that the person has verified, and so can sign in with.
std::map<identity_provider, std::string> list_verified_identities(
    db::transaction& tx, const base::uuid& user_id);
// Unlinks without checking that another sign-in method remains. A Stepik ID stays as an unverified ID, so its results
// still count.
void force_unlink_identity(
    db::transaction& tx, const actor& by, const base::uuid& user_id, identity_provider provider);

std::optional<base::uuid> find_user_by_telegram_id(db::transaction& tx, std::int64_t telegram_id);

} // namespace coursegate::web_gateway
