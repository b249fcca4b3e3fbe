// The Mini App's pages, as the enabled slices declare them.
#pragma once

#include "handlers/conversation/turn.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

std::vector<std::string> pages_in_app(); // for tools::app_pages
std::vector<place> places_in_app();      // for tools::places

} // namespace coursegate::telegram_bot
