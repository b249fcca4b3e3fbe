#include "domain/message.hpp"

#include "coursegate/base/bidi_controls.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

constexpr std::string_view ellipsis = "…";
// Invisible, and it ends a URL, name or command.
constexpr std::string_view word_joiner = "\u2060";

bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

bool is_username_char(char c)
{
    return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

bool is_email(std::string_view text)
{
    constexpr std::string_view email_symbols = ".-+%";
    const auto is_email_char = [&](char c) {
        return is_username_char(c) || email_symbols.find(c) != email_symbols.npos;
    };
    const auto at_sign = text.find('@');
    return at_sign != text.npos && at_sign > 0 && at_sign + 1 < text.size() &&
           std::all_of(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(at_sign), is_email_char) &&
           std::all_of(text.begin() + static_cast<std::ptrdiff_t>(at_sign) + 1, text.end(), is_email_char);
}

// The end of the character that begins at `position`. An invalid byte counts as one character.
std::size_t next_char_offset(std::string_view text, std::size_t position)
{
    ++position;
    while (position < text.size() && (static_cast<unsigned char>(text[position]) & 0xC0U) == 0x80U)
        ++position;
    return position;
}

// "<b>" → "b", "</b>" → "/b", "<a href=…>" → "a"
std::string_view tag_name(std::string_view tag)
{
    tag.remove_prefix(1);
    return tag.substr(0, tag.find_first_of(" >"));
}

} // namespace

std::string escape_html(std::string_view text)
{
    return escape_keeping_links(prevent_autolinks(text));
}

std::string escape_keeping_links(std::string_view text)
{
    std::string out;
    out.reserve(text.size());
    for (std::size_t position = 0; position < text.size(); ++position) {
        if (const auto mark = base::bidi_control_length(text, position)) {
            position += mark - 1;
            continue;
        }
        switch (const char c = text[position]) {
        case '&':
            out += "&amp;";
            break;
        case '<':
            out += "&lt;";
            break;
        case '>':
            out += "&gt;";
            break;
        default:
            out += c;
        }
    }
    return out;
}

// Telegram detects domains by their dots, and names and commands by a leading @ or /. It drops some
// characters first, so only a space counts as the end of a word.
std::string prevent_autolinks(std::string_view text)
{
    if (is_email(text))
        return std::string(text); // staff copy the address or write to it
    std::string out;
    out.reserve(text.size() + 16);
    // Whether there was a dot since the last space: "1.5" stays a number that can be copied, but "1.2.3.4" is
    // an address.
    bool had_dot = false;
    for (std::size_t position = 0; position < text.size(); ++position) {
        const char c = text[position];
        const char previous = position > 0 ? text[position - 1] : ' ';
        const char after = position + 1 < text.size() ? text[position + 1] : ' ';
        const bool is_followed_by_text = after != ' ' && after != '\n';
        if (c == '.' && is_followed_by_text && (had_dot || !is_digit(previous) || !is_digit(after)))
            out += word_joiner;
        out += c;
        if ((c == '@' || c == '/') && is_followed_by_text && !is_username_char(previous))
            out += word_joiner;
        had_dot = c == '.' || (had_dot && c != ' ' && c != '\n');
    }
    return out;
}

std::string truncate_text(std::string_view text, std::size_t limit)
{
    return input::shorten(text, limit);
}

std::string truncate_html(std::string html, std::size_t limit)
{
    if (html.size() <= limit)
        return html;
    std::vector<std::string_view> open_tags, open_at_cut;
    std::size_t count = 0, cut = 0;
    const std::string_view text = html;
    for (std::size_t position = 0; position < text.size();) {
        if (text[position] == '<') {
            const auto end = std::min(text.find('>', position), text.size() - 1) + 1;
            const auto name = tag_name(text.substr(position, end - position));
            if (!name.starts_with('/'))
                open_tags.push_back(name);
            else if (!open_tags.empty())
                open_tags.pop_back();
            position = end;
            continue;
        }
        if (++count == limit) {
            cut = position;
            open_at_cut = open_tags;
        }
        if (count > limit) {
            // The cut may move back to keep an emoji whole, but not into a tag or an entity.
            const auto run = text.substr(0, cut).find_last_of(">;") + 1;
            std::string out(text.substr(0, run));
            out += input::grapheme_prefix(text.substr(run), site::utf8_length(text.substr(run, cut - run)));
            out += ellipsis;
            for (auto tag = open_at_cut.rbegin(); tag != open_at_cut.rend(); ++tag)
                out += "</" + std::string(*tag) + ">";
            return out;
        }
        const auto entity_end = text[position] == '&' ? text.find(';', position) : std::string_view::npos;
        position = entity_end == std::string_view::npos ? next_char_offset(text, position) : entity_end + 1;
    }
    return html;
}

bool has_same_text(std::string_view html, std::string_view text)
{
    std::string visible;
    for (bool is_in_tag = false; const char c : html)
        if (c == '<' || c == '>')
            is_in_tag = c == '<';
        else if (!is_in_tag)
            visible += c;
    return input::fold_for_comparison(visible) == input::fold_for_comparison(escape_keeping_links(text));
}

} // namespace coursegate::telegram_bot
