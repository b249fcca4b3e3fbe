// billing.entitlements: what was bought, lesson by lesson. A bought module includes lessons that are added to
// it later.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::billing {

// Creates the entitlements of a paid order. Idempotent.
void open_what_was_bought(db::transaction& tx, const base::uuid& order_id);

// Call when the lessons in a course's modules have changed. Buyers of a module get its new lessons, and keep
// the lessons that have left the module.
void follow_structure(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::billing
