// /profile/way-in: a person who signed in with the first code chooses a permanent sign-in method.
#pragma once

#include "handlers/boundary/visitor.hpp"

#include <string>

namespace coursegate::web_gateway {

// The path of that page, which then leads on to `next`.
std::string path_to_lasting_way(const std::string& next);

async::task<http::response> lasting_way_page(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
