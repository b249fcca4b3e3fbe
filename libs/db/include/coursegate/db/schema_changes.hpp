// Changes tables and views of a live database without blocking its readers for long.
#pragma once

#include "coursegate/db/transaction.hpp"

#include <functional>
#include <string>

namespace coursegate::db {

// A statement that waits for a table lock blocks all later readers, and a dump may hold the lock for long. So
// a change to tables or views waits only half a second, lets the readers go first, and then retries.
void set_short_lock_timeout(transaction& tx);

// Runs `change` in a transaction, and retries every second while the lock times out; the last of `max_attempts`
// throws. `name` is for the log. A crash at any point before the commit changes nothing.
void run_schema_change(session& owner, const std::string& name, int max_attempts,
    const std::function<void(transaction&)>& change);

} // namespace coursegate::db
