// Puts the facts into the placeholders of a post's text, such as {{price}}. Pure functions, for any thread.
//
// A text is Markdown. A line with a placeholder that has no value is left out.
// A value is never read as a placeholder or as markup.
#pragma once

#include "domain/facts/post_facts.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::publisher {

// In code points, after filling, without tags.
inline constexpr std::size_t max_message_length = 4096; // Telegram's limit
inline constexpr std::size_t max_ad_label_length = 200;
inline constexpr std::size_t max_note_length = 200;
inline constexpr std::size_t max_text_length = 3500; // leaves room for both, and for a title that grows

// Of the Markdown. What follows is not parsed, because cmark needs quadratic time for some texts.
inline constexpr std::size_t max_source_length = 2 * max_message_length;

struct placeholder
{
    std::string name;         // "price"
    std::string value;        // "1 500 ₽ a month"; empty: the subject has none now
    bool is_required = false; // in a model's draft
};
// The placeholders that a text about this subject may use. `locale`: "en", "ru" or "uk".
std::vector<placeholder> placeholders_of(
    const post_facts& facts, std::string_view locale, std::string_view link);

struct rendered_text
{
    std::string html;          // Telegram's HTML; safe in a page, too
    std::string plain;         // without tags, to be copied
    std::size_t length = 0;    // as Telegram counts it; never above max_message_length
    bool is_truncated = false; // lines are left out for their length
};
// `link` is the value of {{link}}. `note` becomes the first line and `ad_label` the last; both are plain text and
// are cut at their limits. If facts have grown so much that the message is too long, its last lines are left out.
rendered_text render_post_text(std::string_view text, const post_facts& facts, std::string_view locale,
    std::string_view link, std::string_view ad_label = {}, std::string_view note = {});

} // namespace coursegate::publisher
