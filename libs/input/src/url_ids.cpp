#include "coursegate/input/url_ids.hpp"

#include "digits.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace coursegate::input {
namespace {

using texts::msg;

constexpr std::string_view site = "stepik.org/";
constexpr std::size_t length_of_media_code = 8;

bool is_ascii_letter(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_media_code(std::string_view text)
{
    return text.size() == length_of_media_code &&
           std::all_of(text.begin(), text.end(), [](char c) { return is_digit(c) || is_ascii_letter(c); });
}

// Splits a path into its segments and its query's names and values.
std::vector<std::string_view> split_path_and_query(std::string_view path)
{
    std::vector<std::string_view> out;
    for (std::size_t pos = 0; pos < path.size();) {
        const auto end = std::min(path.find_first_of("/?&=#", pos), path.size());
        out.push_back(path.substr(pos, end - pos));
        pos = end + 1;
    }
    return out;
}

// "1855603" and "some-title-1855603"
std::optional<std::int64_t> number_at_end(std::string_view part)
{
    const auto digits = part.substr(part.find_last_not_of("0123456789") + 1);
    const bool is_whole = digits.size() == part.size() || part[part.size() - digits.size() - 1] == '-';
    return digits.empty() || !is_whole ? std::nullopt : parse_integer(digits).value;
}

bool is_entity_segment(std::string_view part, stepik_entity entity)
{
    constexpr std::array<std::array<std::string_view, 4>, 3> names{{
        {"course", "courses", "edit-course", "a"},
        {"lesson", "lessons", "edit-lesson", "lesson"},
        {"users", "user", "profile", "users"},
    }};
    const auto& entity_names = names[static_cast<std::size_t>(entity)];
    return std::find(entity_names.begin(), entity_names.end(), part) != entity_names.end();
}

std::string_view expected_url_message(stepik_entity entity)
{
    switch (entity) {
    case stepik_entity::course:
        return msg("Enter a Stepik course URL, such as https://stepik.org/course/247644.");
    case stepik_entity::lesson:
        return msg("Enter a Stepik lesson URL, such as https://stepik.org/lesson/1855603.");
    case stepik_entity::user:
        break;
    }
    return msg("Enter a Stepik profile URL, such as https://stepik.org/users/900000101.");
}

} // namespace

bool is_stepik_url(std::string_view text)
{
    return base::to_lower(text).find(site) != text.npos;
}

parse_result<std::int64_t> parse_stepik_id(std::string_view text, stepik_entity entity)
{
    const auto normalized = base::to_lower(normalize_ascii(text)); // phones begin with a capital letter
    const auto pos = normalized.find(site);
    if (pos == normalized.npos)
        return parse_integer(normalized);
    parse_result<std::int64_t> out;
    const auto parts = split_path_and_query(std::string_view(normalized).substr(pos + site.size()));
    for (std::size_t i = 0; i + 1 < parts.size() && !out.value; ++i)
        if (is_entity_segment(parts[i], entity))
            out.value = number_at_end(parts[i + 1]);
    if (!out.value)
        out.error.text = expected_url_message(entity);
    return out;
}

parse_result<std::string> parse_media_code(std::string_view text)
{
    const auto normalized = normalize_ascii(text);
    parse_result<std::string> out;
    // The URL may be inside an <iframe>, so a quote ends it.
    const auto scheme = normalized.find("//");
    const auto host = scheme != normalized.npos ? scheme + 2 : normalized.find("boomstream.");
    if (host != normalized.npos) {
        const auto address =
            std::string_view(normalized).substr(host, normalized.find_first_of(" \"'<>", host) - host);
        const auto parts = split_path_and_query(address.substr(std::min(address.find('/'), address.size())));
        const auto found = std::find_if(parts.begin(), parts.end(), is_media_code);
        if (found != parts.end())
            out.value = std::string(*found);
    }
    else if (is_media_code(normalized))
        out.value = normalized;
    if (!out.value)
        out.error.text =
            msg("Enter a video code of 8 Latin letters and digits, such as HOP3CJoH, or a Boomstream "
                "player URL: https://play.boomstream.com/HOP3CJoH.");
    return out;
}

} // namespace coursegate::input
