#include "redactor.hpp"

#include "coursegate/base/encoding.hpp"
#include "json_escape.hpp"

#include <algorithm>
#include <cstring>

namespace coursegate::log {

namespace {

std::uint32_t first_four_bytes(const char* bytes)
{
    std::uint32_t out = 0;
    std::memcpy(&out, bytes, sizeof out);
    return out;
}

std::size_t hash_slot(std::uint32_t four)
{
    // Knuth's multiplicative hash; the top 12 bits select one of 4,096 slots.
    return (four * 2654435761U) >> 20;
}

std::string replace_char(std::string text, char from, std::string_view replacement)
{
    std::string out;
    for (const char c : text) {
        if (c == from)
            out += replacement;
        else
            out += c;
    }
    return out;
}

std::string lower(std::string text)
{
    for (char& c : text) {
        if (c >= 'A' && c <= 'Z')
            c = static_cast<char>(c - 'A' + 'a');
    }
    return text;
}

std::string upper(std::string text)
{
    for (char& c : text) {
        if (c >= 'a' && c <= 'z')
            c = static_cast<char>(c - 'a' + 'A');
    }
    return text;
}

std::string lower_escapes(std::string text) // %2B as %2b, the rest as it is
{
    for (std::size_t i = 0; i + 2 < text.size(); ++i) {
        if (text[i] == '%') {
            text[i + 1] = lower(std::string(1, text[i + 1])).front();
            text[i + 2] = lower(std::string(1, text[i + 2])).front();
        }
    }
    return text;
}

std::string to_base64url_alphabet(std::string text)
{
    std::replace(text.begin(), text.end(), '+', '-');
    std::replace(text.begin(), text.end(), '/', '_');
    return text;
}

} // namespace

void redactor::add_pattern(std::string pattern)
{
    if (pattern.size() < head)
        return;
    const auto four = first_four_bytes(pattern.data());
    auto& same = patterns_[four];
    if (std::find(same.begin(), same.end(), pattern) != same.end())
        return;
    heads_.set(hash_slot(four));
    same.push_back(std::move(pattern));
    std::sort(same.begin(), same.end(), [](const auto& a, const auto& b) { return a.size() > b.size(); });
}

bool redactor::add(const std::string& secret)
{
    if (secret.size() < head || std::find(secrets_.begin(), secrets_.end(), secret) != secrets_.end())
        return false;
    secrets_.push_back(secret);
    add_pattern(secret);

    std::string escaped;
    append_escaped(escaped, secret);
    add_pattern(escaped);
    add_pattern(replace_char(escaped, '/', "\\/")); // PHP escapes slashes

    const auto percent = base::percent_encode(secret);
    add_pattern(percent);
    add_pattern(lower_escapes(percent));
    if (secret.contains(' ')) // application/x-www-form-urlencoded writes it as +
    {
        std::string with_plus;
        for (std::string_view rest{percent}; !rest.empty();) {
            const bool space = rest.starts_with("%20");
            with_plus += space ? '+' : rest.front();
            rest.remove_prefix(space ? 3 : 1);
        }
        add_pattern(std::move(with_plus));
    }

    const auto hex = base::to_hex(secret);
    add_pattern(hex);
    add_pattern(upper(hex));

    // For the secret encoded alone: the whole base64 text without its padding. For the secret inside longer
    // data: the digits that depend only on the secret, for each of its three possible alignments. Short
    // secrets leave too few digits to match.
    auto alone = base::to_base64(secret);
    alone.resize(alone.find_last_not_of('=') + 1);
    add_pattern(alone);
    add_pattern(to_base64url_alphabet(alone));
    for (const std::size_t before : {0U, 1U, 2U}) {
        std::string shifted(before, 'x');
        shifted += secret;
        const auto text = base::to_base64(shifted);
        const auto first = (before * 8 + 5) / 6;
        const auto last = (before + secret.size()) * 8 / 6;
        if (last < first + 8)
            continue;
        const auto inside = text.substr(first, last - first);
        add_pattern(inside);
        add_pattern(to_base64url_alphabet(inside));
    }
    return true;
}

std::size_t redactor::match_length_at(std::string_view text, std::size_t offset) const
{
    const auto four = first_four_bytes(text.data() + offset);
    if (!heads_.test(hash_slot(four)))
        return 0;
    const auto found = patterns_.find(four);
    if (found == patterns_.end())
        return 0;
    for (const auto& pattern : found->second) {
        if (text.substr(offset, pattern.size()) == pattern)
            return pattern.size();
    }
    return 0;
}

bool redactor::contains_secret(std::string_view text) const
{
    for (std::size_t at = 0; at + head <= text.size(); ++at) {
        if (match_length_at(text, at) != 0)
            return true;
    }
    return false;
}

std::string redactor::redact(std::string_view text) const
{
    std::string out;
    out.reserve(text.size());
    std::size_t at = 0;
    while (at < text.size()) {
        const auto length = at + head <= text.size() ? match_length_at(text, at) : 0;
        if (length == 0) {
            out += text[at++];
            continue;
        }
        out += "***";
        at += length;
    }
    return out;
}

} // namespace coursegate::log
