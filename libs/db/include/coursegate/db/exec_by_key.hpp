// Runs statements that reach all their rows by key, with plans that are made once and use indexes.
#pragma once

#include "coursegate/db/transaction.hpp"

#include <string_view>
#include <vector>

namespace coursegate::db {

// Returns and throws what transaction::exec_batch() does. Later statements are planned as usual. If the
// statements take more than 100 ms, the connection makes all its plans again.
//
// PostgreSQL assumes that an array parameter has ten elements. With one element, it therefore either plans the
// statement again on every call, or keeps a plan that scans tables of up to some thousand rows. Both cost several
// times as much as the lookup. Do not use this function for a join that has no index.
std::vector<pqxx::result> exec_by_key(transaction& tx, std::string_view name, std::vector<query> all);

} // namespace coursegate::db
