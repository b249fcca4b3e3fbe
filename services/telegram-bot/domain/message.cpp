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
    constexpr std::string_view others = ".-+%";
    const auto may_be_there = [&](char c) { return is_username_char(c) || others.find(c) != others.npos; };
    const auto at = text.find('@');
    return at != text.npos && at > 0 && at + 1 < text.size() &&
           std::all_of(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(at), may_be_there) &&
           std::all_of(text.begin() + static_cast<std::ptrdiff_t>(at) + 1, text.end(), may_be_there);
}

// The end of the character that begins at `at`. An invalid byte counts as one character.
std::size_t next_char_offset(std::string_view text, std::size_t at)
{
    ++at;
    while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80U)
        ++at;
    return at;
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
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (const auto mark = base::bidi_control_length(text, at)) {
            at += mark - 1;
            continue;
        }
        switch (const char c = text[at]) {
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
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        const char before = at > 0 ? text[at - 1] : ' ';
        const char after = at + 1 < text.size() ? text[at + 1] : ' ';
        const bool goes_on = after != ' ' && after != '\n';
        if (c == '.' && goes_on && (had_dot || !is_digit(before) || !is_digit(after)))
            out += word_joiner;
        out += c;
        if ((c == '@' || c == '/') && goes_on && !is_username_char(before))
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
    std::vector<std::string_view> open, open_at_cut;
    std::size_t count = 0, cut = 0;
    const std::string_view text = html;
    for (std::size_t at = 0; at < text.size();) {
        if (text[at] == '<') {
            const auto end = std::min(text.find('>', at), text.size() - 1) + 1;
            const auto name = tag_name(text.substr(at, end - at));
            if (!name.starts_with('/'))
                open.push_back(name);
            else if (!open.empty())
                open.pop_back();
            at = end;
            continue;
        }
        if (++count == limit) {
            cut = at;
            open_at_cut = open;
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
        const auto entity_end = text[at] == '&' ? text.find(';', at) : std::string_view::npos;
        at = entity_end == std::string_view::npos ? next_char_offset(text, at) : entity_end + 1;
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
