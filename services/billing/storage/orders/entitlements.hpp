// billing.entitlements: what was bought, lesson by lesson. A bought module includes lessons that are added to
// it later.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::billing {

// Creates the entitlements of a paid order. Idempotent.
void create_order_entitlements(db::transaction& tx, const base::uuid& order_id);

// Call when the lessons in a course's modules have changed. Buyers of a module get its new lessons, and keep
// the lessons that have left the module.
void sync_module_entitlements(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::billing
