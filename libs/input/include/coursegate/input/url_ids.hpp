// Extracts ids and codes from the URLs that people copy from their browser.
#pragma once

#include "coursegate/input/error_message.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::input {

enum class stepik_entity
{
    course,
    lesson,
    user,
};

// True if the text looks like a Stepik URL, whatever page it leads to.
bool is_stepik_url(std::string_view text);

// The number itself, or a URL that has it: https://stepik.org/lesson/some-title-1855603/step/1?unit=5.
parse_result<std::int64_t> parse_stepik_id(std::string_view text, stepik_entity entity);

// A video's code: HOP3CJoH, https://play.boomstream.com/HOP3CJoH, or the player's <iframe>.
parse_result<std::string> parse_media_code(std::string_view text);

} // namespace coursegate::input
