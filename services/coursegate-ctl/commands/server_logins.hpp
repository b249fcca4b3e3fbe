// Which logins the database and the broker let the daemons have. Nothing here changes a server.
#pragma once

#include "domain/settings_file.hpp"

#include "coursegate/db/pool.hpp"

#include <stdexcept>
#include <string>

namespace coursegate::ctl {

struct transaction_pooler_error : std::runtime_error
{
    using std::runtime_error::runtime_error;
};

// Returns whether a session pooler is in between. Throws db::unavailable, or transaction_pooler_error naming
// `setting`. Call it before opening a session, whose settings would stay behind for the pooler's other clients.
bool require_own_sessions(const db::settings& database, const std::string& setting = "MIGRATE_DATABASE_URL");

// Whether the owner can log in. Throws transaction_pooler_error.
bool is_database_reachable(const setting_values& all);

// Replaces the daemons' generated logins by the owner's, at each server where we cannot create them and none of
// them works. Logins that the operator has chosen stay.
void share_logins_where_needed(setting_values& all);

// Throws std::runtime_error naming the DATABASE_URL_<DAEMON> whose role is missing and cannot be created, or
// that leads to a transaction pooler.
void require_usable_daemon_urls(const setting_values& all);

// For commands that migrate along the way, because only `upgrade` checks for a backup first. Throws runtime_error if
// an older version has migrated the database. An unreachable database is left to the caller.
void require_upgraded(const setting_values& all);

} // namespace coursegate::ctl
