// Extracts ids and codes from the addresses that people copy from their browser.
#pragma once

#include "coursegate/input/sentence.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace coursegate::input {

enum class stepik_thing
{
    course,
    lesson,
    user,
};

// True if the text looks like a Stepik address, whatever page it leads to.
bool is_stepik_address(std::string_view text);

// The number itself, or an address that has it: https://stepik.org/lesson/some-title-1855603/step/1?unit=5.
understood<std::int64_t> stepik_id_in(std::string_view text, stepik_thing what);

// A video's code: HOP3CJoH, https://play.boomstream.com/HOP3CJoH, or the player's <iframe>.
understood<std::string> media_code_in(std::string_view text);

} // namespace coursegate::input
