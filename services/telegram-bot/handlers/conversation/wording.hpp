// Helpers that build message texts. Texts from the catalogue and the database have no markup, so they are
// escaped completely; the tags are added here.
#pragma once

#include "domain/message.hpp"

#include "coursegate/texts/voice.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace coursegate::telegram_bot {

// Fits any title on Stepik. A longer title would not fit on a phone anyway.
inline constexpr std::size_t longest_title = 100;

inline std::string html(const texts::voice& v, std::string_view msgid, texts::values with = {})
{
    for (auto& [place, value] : with)
        value = without_links(value);
    return escaped_with_links(v.text(msgid, with));
}

// Escapes text from people or the database, cut to at most `most` characters.
inline std::string shown(std::string_view text, std::size_t most = 200)
{
    return escaped(shortened(text, most));
}

inline std::string title(std::string_view text)
{
    return shown(text, longest_title);
}

inline std::string bold(std::string_view text)
{
    return "<b>" + title(text) + "</b>";
}

// Counts characters as Telegram does, but including tags, so the result is an upper bound.
inline std::size_t characters(std::string_view utf8)
{
    return static_cast<std::size_t>(
        std::count_if(utf8.begin(), utf8.end(), [](char c) { return (c & 0xC0) != 0x80; }));
}

inline button press(std::string_view text, std::string data)
{
    return {shortened(text, 60), button::kind::press, std::move(data)};
}

// The ledger keeps the address sealed, and only until the message is sent.
inline button secret_link_to(std::string text, std::string address)
{
    return {std::move(text), button::kind::secret, std::move(address)};
}

inline button link_to(std::string text, std::string address)
{
    return {std::move(text), button::kind::link, std::move(address)};
}

} // namespace coursegate::telegram_bot
