// Limits the statements that call accounts.search_matches().
#pragma once

#include "coursegate/db/pool.hpp"

namespace coursegate::web_gateway {

// Sets a statement timeout. A search without a match costs the most, and it must not hold up other searches.
void set_search_timeout(db::transaction& tx);

} // namespace coursegate::web_gateway
