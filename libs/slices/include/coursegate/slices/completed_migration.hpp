// Tells a daemon whether `coursegate-ctl migrate` has run to its end for this build. The daemon's own schema_migrations
// cannot show that, because the views that it reads and its privileges are created later. The record is a comment on
// the schema `accounts`, which every role may read.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::slices {

// The last step of a migration. After a crash before it, new daemons wait for the next run.
void record_completed_migration(db::transaction& owner);

// What the last completed migration lacks for this build and its modules: "version 1.1.0" or "access/0007_notes.sql".
// Empty if it lacks nothing, or if a newer version has run it.
std::string missing_migration(db::transaction& tx);

} // namespace coursegate::slices
