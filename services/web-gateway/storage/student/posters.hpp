// Images that other daemons fetched from Boomstream and Stepik, by our own ids.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct stored_image
{
    std::int64_t course_id = 0;
    std::string jpeg;
};
std::optional<stored_image> find_poster(db::transaction& tx, const base::uuid& poster_id);
// Stepik's cover, or the one poster that stands in for it.
std::optional<stored_image> find_cover(db::transaction& tx, const base::uuid& cover_id);

} // namespace coursegate::web_gateway
