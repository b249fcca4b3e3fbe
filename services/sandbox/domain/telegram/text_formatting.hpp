// A message's text with its formatting: parse mode HTML with Telegram's error messages, and the entities that
// Telegram detects itself. Entity lengths and offsets count UTF-16 units; limits count code points.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::sandbox::telegram {

struct entity
{
    std::string type; // "bold", "text_link" …: the Bot API's names
    int offset = 0, length = 0;
    std::string argument; // url, language, custom_emoji_id, user or unix_time, by type
    std::string format;   // of date_time
    bool operator==(const entity&) const = default;
};

struct text
{
    std::string plain;
    std::vector<entity> entities;
    bool operator==(const text&) const = default;
};

struct text_size
{
    int code_points = 0, units = 0;
};
std::optional<text_size> measure_text(std::string_view utf8); // nullopt: not UTF-8

// Throws api_error: can't parse entities. `html` is UTF-8.
text parse_html(std::string_view html);

// Trims the text and adds the commands, mentions, hashtags, addresses and links that Telegram detects. Throws
// api_error if an entity lies outside the text.
text normalize_text(text formatted);

// The text as Telegram stores it. Throws api_error if it is empty or too long.
text prepare_message_text(text formatted, bool is_caption);

} // namespace coursegate::sandbox::telegram
