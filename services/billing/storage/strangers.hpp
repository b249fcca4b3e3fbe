// What keeps a seller and the people of other authors apart (decision 58): a seller learns little of who is
// here, and no other author gets what a person buys from this one.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>

namespace coursegate::billing {

inline constexpr int gift_lookups_a_day = 10;

// Call it before `give`, in a transaction of its own, because a refused gift is an answer, too. An address that
// is none of the giver's students or buyers is counted and gets an audit row, whether or not somebody has it.
// False: the giver has had enough of these in 24 hours. A crash between the two transactions costs one of them.
// Throws `refused` as seller_to_run does. A product that does not exist is left to the caller.
bool may_address_gift(db::transaction& tx, const site::actor& by, const site::visitor& who,
    const base::uuid& product_id, const std::string& email);
site::refused too_many_strangers(); // names "email"

void purge_gift_lookups(db::transaction& tx);

// Whether an author has a way into the session's account, and the product has a course that is not this author's.
bool is_lent_by_another(db::transaction& tx, const base::uuid& session_id, const base::uuid& product_id);

} // namespace coursegate::billing
