// Goods, products and stocks of all slices share one namespace of IDs, and callers choose many of them. An author who
// took another's ID could sell, pause or block the other's item. A slice that uses this reads catalog.v_item_ids.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::site {

// Locks the ID in all slices until the transaction ends, even if no row has it yet. Call it before looking the item
// up, so that the second of two identical requests finds the item of the first.
void lock_item_id(db::transaction& tx, const base::uuid& id);

// Locks the ID of a new item. Throws `request_error` naming `field` if it is nil or in use. Only the caller's own row
// keeps the ID, so a crash before the commit leaves it free.
void claim_item_id(db::transaction& tx, const base::uuid& id, const std::string& field);

} // namespace coursegate::site
