// Uploaded images, for every route that takes one. The work runs on one thread of low priority, where users take
// turns, so nobody waits for more than one image of another user. Nothing is stored here, so a crash changes nothing.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/images/image_reencoding.hpp"
#include "coursegate/site/request_reader.hpp"

#include <optional>
#include <string>

namespace coursegate::site {

inline constexpr std::size_t max_image_file_bytes = 25'000'000;
// The `body_limit` of these routes. It holds such a file in Base64, and the reverse proxies allow as much.
inline constexpr std::size_t image_body_limit = 32 << 20;

struct image_field
{
    const char* name;
    images::limits limits;
    decltype(&images::encode_jpeg) encode = images::encode_jpeg; // encode_png keeps transparency
};

// Returns a small file with nothing but the pixels. Throws async::busy, or `request_error` with the field and the
// reason.
async::task<std::string> reencode_image(base::uuid user_id, image_field field, std::string file);

struct image_body
{
    body_reader fields;
    std::optional<std::string> file{}; // nullopt: the field is absent; empty: it is null or ""
};

// Parses a JSON body whose `field` has a file in Base64. Throws async::busy or `request_error`.
async::task<image_body> read_image_body(base::uuid user_id, const http::request& request, const char* field);

} // namespace coursegate::site
