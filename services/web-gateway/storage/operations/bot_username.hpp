// The username of the school's bot, which telegram-bot learns from Telegram.
#pragma once

#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::web_gateway {

// Empty until telegram-bot has reached Telegram once.
std::string load_bot_username(db::transaction& tx);

} // namespace coursegate::web_gateway
