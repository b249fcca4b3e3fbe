// The Markdown text below a lesson's video.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <string>

namespace coursegate::web_gateway {

// Empty if the lesson has none.
std::string load_lesson_description(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id);

// Writes the text and its audit row in the caller's transaction, so a crash leaves both or neither. Returns the text
// as it is stored. Throws `request_error` naming "description".
std::string put_lesson_description(db::transaction& tx, const site::actor& by, std::int64_t course_id,
    std::int64_t lesson_id, const std::string& entered);

} // namespace coursegate::web_gateway
