// /profile/way-in: whoever came in by the code that the account was handed out with chooses how to sign in from then on.
#pragma once

#include "handlers/boundary/visitor.hpp"

#include <string>

namespace coursegate::web_gateway {

// From there they go on to where they wanted.
std::string path_to_lasting_way(const std::string& next);

async::task<http::response> lasting_way_page(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
