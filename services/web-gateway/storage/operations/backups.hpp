// accounts.backups: what `coursegate-ctl backup` has noted.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct backup_state
{
    std::string kind; // "backup", "proof", "archive"
    double age_seconds =
        0; // of the last success; 1e9: there was none. Of the archive: how long it has been stuck
    bool has_failed = false;
};
// Empty if no backups were set up.
std::vector<backup_state> load_backup_status(db::transaction& tx);

} // namespace coursegate::web_gateway
