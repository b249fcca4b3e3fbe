// Helpers that build message texts. Texts from the catalogue and the database have no markup, so they are
// escaped completely; the tags are added here.
#pragma once

#include "domain/message.hpp"

#include "coursegate/texts/localizer.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace coursegate::telegram_bot {

// Fits any title on Stepik. A longer title would not fit on a phone anyway.
inline constexpr std::size_t max_title_length = 100;

inline std::string translate_html(
    const texts::localizer& localizer, std::string_view msgid, texts::values values = {})
{
    for (auto& [placeholder, value] : values)
        value = prevent_autolinks(value);
    return escape_keeping_links(localizer.text(msgid, values));
}

// Escapes text from people or the database, cut to at most `limit` characters.
inline std::string escape_truncated(std::string_view text, std::size_t limit = 200)
{
    return escape_html(truncate_text(text, limit));
}

inline std::string title_html(std::string_view text)
{
    return escape_truncated(text, max_title_length);
}

inline std::string bold_title_html(std::string_view text)
{
    return "<b>" + title_html(text) + "</b>";
}

// Counts characters as Telegram does, but including tags, so the result is an upper bound.
inline std::size_t count_characters(std::string_view utf8)
{
    return static_cast<std::size_t>(
        std::count_if(utf8.begin(), utf8.end(), [](char c) { return (c & 0xC0) != 0x80; }));
}

inline button callback_button(std::string_view text, std::string data)
{
    return {truncate_text(text, 60), button::kind::callback, std::move(data)};
}

// The send queue keeps the URL encrypted, and only until the message is sent.
inline button sign_in_button(std::string text, std::string address)
{
    return {std::move(text), button::kind::secret, std::move(address)};
}

inline button url_button(std::string text, std::string address)
{
    return {std::move(text), button::kind::link, std::move(address)};
}

} // namespace coursegate::telegram_bot
