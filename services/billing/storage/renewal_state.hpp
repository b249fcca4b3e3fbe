// Reads the facts by which domain/renewal_decision.hpp decides.
#pragma once

#include "domain/renewal_decision.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

period_usability evaluate_next_period(db::transaction& tx, const base::uuid& subscription_id);
renewal_state load_renewal_state(db::transaction& tx, const base::uuid& subscription_id);

} // namespace coursegate::billing
