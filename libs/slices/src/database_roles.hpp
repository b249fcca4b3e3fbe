// The part of apply_roles() that the removal of a module needs.
#pragma once

#include "coursegate/db/pool.hpp"

#include <set>
#include <string>

namespace coursegate::slices {

// Waits for other transactions that change rights in this database, and keeps them out until this one ends.
void lock_roles(db::transaction& tx);

// The roles of the installed daemons, whatever the operator has named them.
std::set<std::string> daemon_roles(db::transaction& tx);

// Revokes all of the role's rights in this database. The role itself stays, because it may serve another database.
void revoke_role(db::transaction& tx, const std::string& role);

} // namespace coursegate::slices
