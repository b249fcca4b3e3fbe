// What `migrate` checks before it changes anything.
#pragma once

#include "coursegate/amqp/settings.hpp"
#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

struct migration_plan
{
    std::vector<std::string> pending;         // "learning/0002_progress.sql"
    std::vector<std::string> removed_modules; // installed, but not enabled
    std::string newer_version; // if a newer version has migrated the database: then nothing may be changed
};

// Compares the servers with the enabled modules, and changes nothing. Throws std::runtime_error with the
// reason if applied migrations differ from the files, or if a module that is not enabled holds data or work.
migration_plan plan_migration(db::session& owner, const amqp::settings& broker);

// Throws std::runtime_error if a newer version has migrated the database.
void require_current_version(const migration_plan& plan);

// Tells the operator that the servers stay as the newer version has left them.
void print_newer_version(const migration_plan& plan);

} // namespace coursegate::ctl
