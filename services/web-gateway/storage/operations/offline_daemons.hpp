// Which daemons are not running. A running daemon always holds a database connection under its own name.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The enabled daemons without a connection, by name. telegram-bot counts once it has a bot or a mail server.
std::vector<std::string> list_offline_daemons(db::transaction& tx);

// The daemons, and keep-queues, that have a current heartbeat. A process that hangs keeps its connection, but stops its
// heartbeat.
std::vector<std::string> list_working_processes(db::transaction& tx);

// Whether a message about a problem would reach an admin or ops, by Telegram or by email.
bool can_alert_an_operator(db::transaction& tx);

// Whether the daemon that sends notifications has reported that it has no mail server.
bool is_mail_server_missing(db::transaction& tx);

} // namespace coursegate::web_gateway
