// The bot's part of stage: the command /watch.
#pragma once

#include "handlers/conversation/integration_hooks.hpp"

namespace coursegate::telegram_bot {

void add_stage_hooks(integration_hooks& hooks);

} // namespace coursegate::telegram_bot
