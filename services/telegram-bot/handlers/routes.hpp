// Maps commands, buttons and questions to their handlers.
#pragma once

#include "handlers/conversation/turn.hpp"

namespace coursegate::telegram_bot {

// nullptr: the update is not for this bot. Fills in turn::argument.
turn_handler handler_for(turn& t);

} // namespace coursegate::telegram_bot
