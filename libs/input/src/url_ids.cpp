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

using texts::say;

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
    for (std::size_t at = 0; at < path.size();) {
        const auto end = std::min(path.find_first_of("/?&=#", at), path.size());
        out.push_back(path.substr(at, end - at));
        at = end + 1;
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

bool is_entity_segment(std::string_view part, stepik_entity what)
{
    constexpr std::array<std::array<std::string_view, 4>, 3> names{{
        {"course", "courses", "edit-course", "a"},
        {"lesson", "lessons", "edit-lesson", "lesson"},
        {"users", "user", "profile", "users"},
    }};
    const auto& own = names[static_cast<std::size_t>(what)];
    return std::find(own.begin(), own.end(), part) != own.end();
}

std::string_view expected_url_message(stepik_entity what)
{
    switch (what) {
    case stepik_entity::course:
        return say("Enter a Stepik course URL, such as https://stepik.org/course/247644.");
    case stepik_entity::lesson:
        return say("Enter a Stepik lesson URL, such as https://stepik.org/lesson/1855603.");
    case stepik_entity::user:
        break;
    }
    return say("Enter a Stepik profile URL, such as https://stepik.org/users/900000101.");
}

} // namespace

bool is_stepik_url(std::string_view text)
{
    return base::to_lower(text).find(site) != text.npos;
}

parse_result<std::int64_t> parse_stepik_id(std::string_view text, stepik_entity what)
{
    const auto written = base::to_lower(normalize_ascii(text)); // phones begin with a capital letter
    const auto at = written.find(site);
    if (at == written.npos)
        return parse_integer(written);
    parse_result<std::int64_t> out;
    const auto parts = split_path_and_query(std::string_view(written).substr(at + site.size()));
    for (std::size_t i = 0; i + 1 < parts.size() && !out.value; ++i)
        if (is_entity_segment(parts[i], what))
            out.value = number_at_end(parts[i + 1]);
    if (!out.value)
        out.error.text = expected_url_message(what);
    return out;
}

parse_result<std::string> parse_media_code(std::string_view text)
{
    const auto written = normalize_ascii(text);
    parse_result<std::string> out;
    // The URL may be inside an <iframe>, so a quote ends it.
    const auto scheme = written.find("//");
    const auto host = scheme != written.npos ? scheme + 2 : written.find("boomstream.");
    if (host != written.npos) {
        const auto address =
            std::string_view(written).substr(host, written.find_first_of(" \"'<>", host) - host);
        const auto parts = split_path_and_query(address.substr(std::min(address.find('/'), address.size())));
        const auto found = std::find_if(parts.begin(), parts.end(), is_media_code);
        if (found != parts.end())
            out.value = std::string(*found);
    }
    else if (is_media_code(written))
        out.value = written;
    if (!out.value)
        out.error.text =
            say("Enter a video code of 8 Latin letters and digits, such as HOP3CJoH, or a Boomstream "
                "player URL: https://play.boomstream.com/HOP3CJoH.");
    return out;
}

} // namespace coursegate::input
