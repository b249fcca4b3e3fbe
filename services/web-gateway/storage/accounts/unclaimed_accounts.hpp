// Unclaimed accounts: staff created them, nobody has signed in to them, and they have no role.
//
// An author who enters an address gets such an account whether or not somebody whom the author does not see has the
// address, so no response tells the two cases apart. In the second case the row is an invitation and no more: it has
// the author, the address and the author's courses, and it leads into nobody's account. It takes effect when the owner
// first verifies the address, or comes into that author's course (decision 58).
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The most accounts that one verification claims. By phone, each author's first account goes before anybody's second.
inline constexpr int max_unclaimed_accounts = 10;

// Locks the account until the transaction ends.
bool is_unclaimed_account(db::transaction& tx, const base::uuid& user_id);

// The unclaimed accounts with this phone number (digits); the one that should stay comes first.
std::vector<base::uuid> unclaimed_accounts_by_phone(db::transaction& tx, const std::string& phone);

// Merges the unclaimed accounts that authors made for these addresses into `user_id`, whose owner has just verified
// the addresses. Lessons, gifts and guest access are transferred. Nothing is transferred that would let an author in,
// or make the owner an author's student.
void claim_invited_accounts(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::vector<std::string>& emails);

// Merges the unclaimed account `source` into `target`. A transferred address is disabled for sign-in.
void merge_unclaimed_account(
    db::transaction& tx, actor by, const base::uuid& target, const base::uuid& source);

} // namespace coursegate::web_gateway
