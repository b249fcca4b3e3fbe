// Which daemons are not running. A running daemon always holds a database connection under its own name.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The enabled daemons without a connection, by name. telegram-bot counts only once a bot has been set up.
std::vector<std::string> list_offline_daemons(db::transaction& tx);

// Whether the daemon that sends notifications has reported that it has no mail server.
bool is_mail_server_missing(db::transaction& tx);

} // namespace coursegate::web_gateway
