// accounts.backups: what `coursegate-ctl backup` has noted.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::web_gateway {

// Column: accounts.backups.kind.
BOOST_DEFINE_ENUM_CLASS(backup_kind, backup, proof, archive)

struct backup_state
{
    backup_kind kind{};
    // The time since the last success, or 1e9 if there was none. For `archive`: how long WAL archiving has been
    // failing.
    double age_seconds = 0;
    bool has_failed = false;
};
// Empty if no backups were set up.
std::vector<backup_state> load_backup_status(db::transaction& tx);

} // namespace coursegate::web_gateway
