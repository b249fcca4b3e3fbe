// Returns a database to the state in which it was copied, which costs less than another copy.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::testkit {

class initial_state
{
public:
    // `owner` is a superuser's session on a database that nobody has used yet.
    explicit initial_state(db::session& owner);

    // Ends all other sessions, and restores the rows and sequences. Returns false if the database must be
    // dropped instead: its definitions, privileges, statistics or settings have changed, or it has grown large.
    // Throws what db::session does.
    bool restore(db::session& owner);

private:
    std::string describe_catalog(db::session& owner) const;

    std::string catalog_query_;
    std::string catalog_;
    std::string restore_rows_sql_;
    std::string clean_at_; // a transaction ID; any newer row in the catalog is a test's
};

} // namespace coursegate::testkit
