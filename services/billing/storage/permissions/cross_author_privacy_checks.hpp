// Isolates sellers from other authors' users (decision 58): limits account enumeration by a seller, and keeps other
// authors from getting what a person buys.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>

namespace coursegate::billing {

inline constexpr int max_gift_lookups_per_day = 10;

// Call before gift_product(), in a separate transaction, because a rejected gift reveals information too. An address
// that is not one of the giver's students or buyers is counted and audited, whether or not it has an account. False:
// the giver has reached the 24-hour limit. A crash between the two transactions uses up one lookup. Throws
// `request_error` as load_managed_seller does. A product that does not exist is left to the caller.
bool allow_gift_recipient_lookup(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const base::uuid& product_id, const std::string& email);
site::request_error gift_lookup_limit_error(); // names "email"

void purge_gift_lookups(db::transaction& tx);

// Whether an author can sign in to the session's account, and the product has a course that is not this author's.
bool other_author_can_sign_in(
    db::transaction& tx, const base::uuid& session_id, const base::uuid& product_id);

} // namespace coursegate::billing
