// Puts the facts into the slots of a post's text, such as {{price}}. Pure functions, for any thread.
//
// A text is plain, with **bold** and _italic_ inside a line. A line with a slot that has no value is left out.
// A value is never read as a slot or as markup.
#pragma once

#include "domain/facts/facts.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

// In code points, after filling, without tags.
inline constexpr std::size_t longest_message = 4096; // Telegram's limit
inline constexpr std::size_t longest_ad_mark = 200;
inline constexpr std::size_t longest_note = 200;
inline constexpr std::size_t longest_text = 3500; // leaves room for both, and for a title that grows

struct slot
{
    std::string name;  // "price"
    std::string value; // "1 500 ₽ a month"; empty: the subject has none now
    bool is_required = false;
};
// The slots that a text about this subject may use. `locale`: "en", "ru" or "uk".
std::vector<slot> slots_of(const facts& f, std::string_view locale, std::string_view link);

struct filled_text
{
    std::string html;  // Telegram's HTML: <b>, <i> and line breaks, all else escaped; safe in a page, too
    std::string plain; // without tags, to be copied
    std::size_t length = 0; // of `plain`; never above longest_message
    bool is_cut = false;    // lines are left out for their length
};
// `link` is the value of {{link}}. `note` becomes the first line and `ad_mark` the last; both are plain text and
// are cut at their limits. If facts have grown so much that the message is too long, its last lines are left out.
filled_text fill(std::string_view text, const facts& f, std::string_view locale, std::string_view link,
    std::string_view ad_mark = {}, std::string_view note = {});

} // namespace coursegate::publisher
