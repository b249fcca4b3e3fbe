// billing.promo_code_attempts: how many wrong promo codes a user has entered within an hour. Each function is one statement, so
// db::pool::autocommit is enough.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Counts an attempt before the code is checked, so that concurrent requests can't exceed the limit. False: the user
// has entered too many wrong codes.
bool record_promo_attempt(db::transaction& tx, const base::uuid& user_id);
// Takes the attempt back, because the code exists.
void undo_promo_attempt(db::transaction& tx, const base::uuid& user_id);

// Deletes the counters whose hour has passed.
void purge_promo_attempts(db::transaction& tx);

} // namespace coursegate::billing
