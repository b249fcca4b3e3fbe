// Reads Telegram's formatted messages, which have `rich_message` or `checklist` instead of `text`, as plain text.
#pragma once

#include <simdjson.h>

#include <string>

namespace coursegate::telegram_bot {

struct plain_content
{
    std::string text;            // a line for each paragraph, list item or table row
    bool has_attachment = false; // such as a photo or a map, which the text leaves out
};

// Empty for any other message. A part of an unknown type gives the text that it has.
plain_content read_formatted_content(const simdjson::dom::element& message);

} // namespace coursegate::telegram_bot
