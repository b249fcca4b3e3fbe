// The posters and covers that Boomstream and Stepik would have. Each is drawn from a seed, so they all differ
// and nothing has to be downloaded or stored.
#pragma once

#include "coursegate/http/server.hpp"

#include <cstdint>
#include <string>

namespace coursegate::sandbox {

// A window with lines of code on a coloured background, as JPEG.
std::string generate_placeholder_image(std::uint64_t seed, int width, int height);

// The URL of `path` on the server that received the request. The real services use https://cdn…/ instead.
std::string absolute_url(const http::request& request, const std::string& path);

} // namespace coursegate::sandbox
