// Detects a connection pooler, such as PgBouncer, between us and PostgreSQL.
#pragma once

#include "coursegate/db/pool.hpp"

namespace coursegate::db {

enum class pooling
{
    none,
    session,     // a client keeps its server connection
    transaction, // clients share server connections, which breaks prepared statements, SET and LISTEN
};

// Opens one connection, or two behind a pooler, and leaves no state in them. Throws db::unavailable.
pooling detect_pooling(const settings& configured);

} // namespace coursegate::db
