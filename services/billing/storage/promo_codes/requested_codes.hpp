// Promo codes that other slices ask for through the extension point billing.v_requested_codes.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::billing {

// The requests that have no code yet, and whose end has not passed.
std::vector<base::uuid> pending_code_requests(db::transaction& tx);

// Does nothing if the request is no longer pending, so a code that the seller has changed stays as it is. Throws
// `request_error` as save_promo_code() does.
void create_requested_code(db::transaction& tx, const base::uuid& code_id);

} // namespace coursegate::billing
