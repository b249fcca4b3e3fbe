// Forward-only migrations, applied in order, each in its own transaction. A versioned migration changes tables, and
// runs once. A repeatable one defines views, functions and triggers, and runs again after a change
// (docs/development/decisions/0108-database-migrations.md).
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::db {

struct migration
{
    std::string schema; // "learning": search_path while it runs; its schema_migrations table remembers it
    std::string name;   // "0001_courses.sql", or "sql/010_courses.sql" for a repeatable one
    std::string sql;

    static constexpr std::string_view repeatable_prefix = "sql/";
    bool is_repeatable() const { return name.starts_with(repeatable_prefix); }
};

struct applied
{
    std::string schema;
    std::string name;
    bool already_applied; // false: applied now
};

// How a database differs from the migration files.
struct migration_state
{
    std::vector<std::string> pending; // "learning/0002_progress.sql"
    // Applied, but "learning/0001_courses.sql was edited" or "… no longer exists".
    std::vector<std::string> conflicts;
    // The version that has migrated the database, if it is newer than ours: "1.1.0".
    std::string newer_version;

    // Throws std::runtime_error that names the conflicts and says what the operator can do.
    void require_no_conflicts() const;
};

// Reads only the schemas that occur in `all`.
migration_state compare_migrations(session& owner, const std::vector<migration>& all);

// Creates missing schemas and <schema>.schema_migrations(name, sha256, version, applied_at), applies what is missing.
// Each file is looked up and applied in one transaction under a database-wide advisory lock that ends with
// it: several runs at once take turns file by file, and none applies a file twice. (A session-level lock
// would be lost unnoticed with its connection.) A crash between two files leaves the earlier ones applied;
// the next run continues from there. Throws std::runtime_error naming the file whose SQL failed. A database
// with conflicts is refused before anything is changed, and one of a newer version is left as it is.
//
// `all` lists the versioned migrations first. A repeatable one runs again when it, an earlier repeatable one, or the
// versioned migrations of one of their schemas have changed: a view is fixed by what it reads when it is created.
std::vector<applied> migrate(session& owner, const std::vector<migration>& all);

// The same inside the caller's transaction, whose search_path it changes. For code that brings its own
// schema.
void migrate(transaction& owner, const std::vector<migration>& all);

} // namespace coursegate::db
