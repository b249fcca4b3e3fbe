// The Mini App's pages, as the enabled slices declare them.
#pragma once

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

std::vector<std::string> mini_app_paths(); // for bot_context::app_pages

} // namespace coursegate::telegram_bot
