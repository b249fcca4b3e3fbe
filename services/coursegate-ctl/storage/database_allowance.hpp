// What the database server allows the owner's login.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

struct database_allowance
{
    bool is_superuser = false;
    bool can_create_roles = false;
    int connections = 0;            // of all logins: the lower of the server's and the database's limit
    int own_connections = 0;        // of this login; never more than `connections`
    std::vector<std::string> roles; // that exist
};

// Opens a session of its own. Throws db::unavailable.
database_allowance read_allowance(const db::settings& owner);

// Throws std::runtime_error unless the database is writable, and the owner may set up these schemas and roles.
void require_database_rights(const db::settings& owner, const std::vector<std::string>& schemas,
    const std::vector<std::string>& roles);

} // namespace coursegate::ctl
