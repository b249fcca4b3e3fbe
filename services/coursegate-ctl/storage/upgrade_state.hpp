// What `upgrade` reads before it migrates. These statements run on the schema of every earlier release.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

// Why the database could not be restored to its present state; empty if it could.
std::string backup_problem(db::session& owner);

// The daemons that are connected to the database, apart from those that wait for `migrate`.
std::vector<std::string> connected_daemons(db::session& owner);

// By the database's clock, in whole seconds, as `restore --to` accepts it.
std::string database_time(db::session& owner);

// Whether an older version has completed the last migration.
bool is_upgrade_pending(db::session& owner);

} // namespace coursegate::ctl
