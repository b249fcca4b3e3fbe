// The bot's part of box-office: the command /events.
#pragma once

#include "handlers/conversation/integration_hooks.hpp"

namespace coursegate::telegram_bot {

void add_box_office_hooks(integration_hooks& hooks);

} // namespace coursegate::telegram_bot
