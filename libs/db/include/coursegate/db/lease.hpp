// Leader election by a row lease with a fencing term and the database's clock. (Not an advisory lock:
// advisory locks stack, and the holder's belief that it has one can differ from the server's state.)
//
// Table, one per slice:  leases(name text primary key, holder text, term bigint, held_until timestamptz)
// (libs/slices creates it in every slice.)
#pragma once

#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::db {

struct lease
{
    std::string name;
    std::string holder;
    std::int64_t term = 0; // grows by one with each change of holder
};

// Inside a transaction: takes or renews `name` for `holder` until now() + ttl; nullopt when another holder
// has the lease.
std::optional<lease> acquire_lease(
    transaction& tx, const std::string& name, const std::string& holder, std::chrono::milliseconds ttl);

// Fencing: true when `held_lease` is still the current term. Locks the row until the transaction ends, so that a write
// in the same transaction can't be overtaken by a new leader.
bool is_still_leader(transaction& tx, const lease& held_lease);

// Releases the lease at once (clean stop).
void release_lease(transaction& tx, const lease& held_lease);

} // namespace coursegate::db
