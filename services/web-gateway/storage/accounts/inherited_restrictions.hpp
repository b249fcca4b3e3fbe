// Keeps a student from escaping restrictions with a new account. Lessons passed on Stepik unlock videos for any account
// that links the Stepik ID, and an invitation finds any account with its address. So the lessons that staff have locked
// for a student, the student's access expiry and closed courses follow the person to the next account.
//
// Each function runs in the transaction that changes the account: a crash leaves both changes or neither.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::web_gateway {

// Call it before the account is anonymized.
void retain_restrictions(db::transaction& tx, const base::uuid& user_id);

// Call it before a student removes or replaces the account's Stepik ID. If staff had entered that ID, its next owner
// inherits the restrictions in the courses where it applied. Staff who correct a typo do not call it.
void remember_unverified_stepik_id(db::transaction& tx, const base::uuid& user_id);

// Copies the restrictions of the accounts that had one of this account's identities before. It does so once, so that
// staff can lift them, and what they have lifted in one account does not return in the next. Call it whenever
// the account gets a Stepik ID, or proves a mailbox, a Telegram ID or a Google ID.
void inherit_restrictions(db::transaction& tx, const base::uuid& user_id);

// Each deletes up to `limit` rows that are a year old, and returns their number.
int purge_former_identities(db::transaction& tx, int limit);
int purge_retained_restrictions(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
