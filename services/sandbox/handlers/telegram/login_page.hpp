// Telegram's legacy login widget: the script that sites embed, and the page where people agree.
#pragma once

#include "domain/simulation/world.hpp"

#include "coursegate/http/server.hpp"

#include <vector>

namespace coursegate::sandbox {

std::vector<http::route> login_widget_routes(world& state);

} // namespace coursegate::sandbox
