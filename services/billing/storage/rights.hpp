// billing.entitlements: what was bought, lesson by lesson. Modules are bought with what comes to them later.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::billing {

// Of a paid order. Doing it again changes nothing.
void open_what_was_bought(db::transaction& tx, const base::uuid& order_id);

// A course has other lessons in its modules: who bought a module has its new ones, too. What has left the module stays theirs.
void follow_structure(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::billing
