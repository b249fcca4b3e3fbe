// Who is whose: the accounts at Google, Telegram and Stepik that belong to our users, one of each per user
// and each to one user. Every change here is one change with its audit row (and `account_linked`, where it is
// Stepik's or a new one at Telegram), in the caller's transaction.
#pragma once

#include "domain/names.hpp"
#include "domain/sign_in/identity_provider.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace coursegate::web_gateway {

// Nobody else links or signs in as `who` until the end of the transaction. A Telegram number that somebody wrote down is
// nobody's until its owner has linked it; a Stepik number is, and lets nobody in.
std::optional<base::uuid> owner_of(db::transaction& tx, const identity& who);

enum class linking
{
    linked,
    known,          // was this user's already
    somebody_elses, // belongs to another user: nothing changed
    has_another,    // the user has another account of this way: nothing changed
};
// A number that somebody only wrote down, wherever that was, gives way to who has proved it. With
// `replaces_but_keeps` another account of the way gives way, too, and the sessions that it began, but for this
// one.
linking link_identity(db::transaction& tx, const actor& by, const base::uuid& user_id, const identity& who,
    const std::optional<base::uuid>& replaces_but_keeps = {});

// Takes a number that nobody has proved from the account where it was written down, but from `keeps`.
void forget_stepik_note(db::transaction& tx, const actor& by, std::int64_t stepik_user_id,
    const std::optional<base::uuid>& keeps = {});

// Grants may have waited for it. `joined_to`: the account that has what was this one's.
void tell_linked(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const std::optional<std::int64_t>& stepik_user_id, const std::optional<base::uuid>& joined_to = {});

enum class unlinking
{
    unlinked,
    not_there,
    last_way_in, // nothing else would let the user in: nothing changed
};
// `on` are the ways that are set up here: others let nobody in. Sessions that began by this way end, but for
// `keeps`.
unlinking unlink_identity(db::transaction& tx, const actor& by, const base::uuid& user_id,
    identity_provider w, const std::set<identity_provider>& on, const base::uuid& keeps);

// Whether the user could sign in without an own password, by one of the ways that are `on`.
bool has_way_in(db::transaction& tx, const base::uuid& user_id, const std::set<identity_provider>& on);

// What is linked, each with what to show of it. A Stepik number that somebody wrote down is, as results count by it.
std::map<identity_provider, std::string> identities_of(db::transaction& tx, const base::uuid& user_id);

// Of these, those that open the account: the person has shown that they are theirs.
std::map<identity_provider, std::string> proved_identities_of(db::transaction& tx, const base::uuid& user_id);
// For whom it is decided, whatever else lets them in. A Stepik number stays, as one that somebody wrote down: its results
// go on counting.
void drop_identity(db::transaction& tx, const actor& by, const base::uuid& user_id, identity_provider w);

std::optional<base::uuid> user_of_telegram(db::transaction& tx, std::int64_t telegram_id);

} // namespace coursegate::web_gateway
