// Database server checks that `doctor` runs in addition to those of `status`.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

struct server_state
{
    int version = 0; // 150010 is 15.10
    int connections = 0;
    int max_connections = 0;
    double clock_ahead = 0;         // seconds by which the server's clock is ahead of this host's
    std::vector<std::string> locks; // "psql (PID 4711) is blocking 3 other sessions"
};

// Throws db::unavailable.
server_state read_server_state(db::session& owner);

// The error of a test write, usually a full disk; empty on success.
std::string disk_space_error(db::session& owner);

// Whether daemons work, but none of them has heard from keep-queues lately.
bool is_queue_keeper_silent(db::session& owner);

// Whether a backup was ever tried.
bool has_backups(db::session& owner);

// Whether the last backup went to the file system of the database.
bool are_backups_on_database_disk(db::session& owner);

// The username of the main bot; empty unless telegram-bot has reached Telegram with this token.
std::string registered_bot_username(db::session& owner, const std::string& token);

} // namespace coursegate::ctl
