// What `upgrade --check` compares: the migrations of this version with those that the database has applied.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

struct migration_state
{
    std::vector<std::string> to_come; // "learning/0007_add_covers.sql"
    std::vector<std::string> unknown; // of a later version than this one
};

// Throws db::unavailable.
migration_state compare_migrations(db::session& owner);

} // namespace coursegate::ctl
