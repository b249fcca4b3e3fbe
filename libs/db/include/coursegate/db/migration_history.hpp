// The migrations that a database has applied, for a database that we cannot connect to, such as a backup.
#pragma once

#include "coursegate/db/migrations.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::db {

struct migration_history
{
    std::map<std::string, std::string> hashes; // by "schema/name"
    std::string newest_version;

    // Takes one row of a table schema_migrations.
    void add(const std::string& path, const std::string& sha256, const std::string& version);
};

migration_state compare_migrations(migration_history history, const std::vector<migration>& all);

} // namespace coursegate::db
