#include "coursegate/site/validation.hpp"

#include "coursegate/input/access_code.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/input/phone.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/url_ids.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <limits>

namespace coursegate::site {
namespace {

bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

bool is_alnum(char c)
{
    return is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// Decodes the code point at `pos` into `point`. Returns its length in bytes, or 0 if it is invalid.
std::size_t decode_utf8_at(std::string_view text, std::size_t pos, char32_t& point)
{
    const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
    const unsigned char lead = byte(pos);
    std::size_t size = 1;
    if (lead < 0x80)
        point = lead;
    else if (lead >= 0xC2 && lead <= 0xDF)
        size = 2, point = lead & 0x1F;
    else if (lead >= 0xE0 && lead <= 0xEF)
        size = 3, point = lead & 0x0F;
    else if (lead >= 0xF0 && lead <= 0xF4)
        size = 4, point = lead & 0x07;
    else
        return 0;
    if (pos + size > text.size())
        return 0;
    for (std::size_t i = 1; i < size; ++i) {
        if ((byte(pos + i) & 0xC0) != 0x80)
            return 0;
        point = (point << 6) | (byte(pos + i) & 0x3F);
    }
    const bool overlong = (size == 3 && point < 0x800) || (size == 4 && point < 0x10000);
    const bool surrogate = point >= 0xD800 && point <= 0xDFFF;
    return overlong || surrogate || point > 0x10FFFF ? 0 : size;
}

template <class T>
T value_or_throw(input::parse_result<T> found, const std::string& field)
{
    if (!found.value)
        throw invalid(field, std::move(found.error));
    return std::move(*found.value);
}

} // namespace

bool has_control_chars(std::string_view text)
{
    return std::any_of(text.begin(), text.end(), [](char c) { return (c >= 0 && c < 0x20) || c == 0x7F; });
}

bool is_utf8(std::string_view text)
{
    char32_t point = 0;
    for (std::size_t pos = 0; pos < text.size();) {
        const auto size = decode_utf8_at(text, pos, point);
        if (size == 0)
            return false;
        pos += size;
    }
    return true;
}

std::size_t utf8_length(std::string_view text)
{
    return static_cast<std::size_t>(std::count_if(
        text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; }));
}

std::string validate_email(std::string_view text, const std::string& field)
{
    return value_or_throw(input::parse_email(text), field);
}

std::string validate_boom_code(std::string_view text, const std::string& field)
{
    return value_or_throw(input::parse_access_code(text), field);
}

std::string validate_phone(
    std::string_view text, const std::string& field, const std::vector<std::string>& countries)
{
    return value_or_throw(input::parse_phone(text, countries), field);
}

std::string validate_media_code(std::string_view text, const std::string& field)
{
    return value_or_throw(input::parse_media_code(text), field);
}

std::string validate_subscription_code(std::string_view text, const std::string& field)
{
    auto code = input::normalize_ascii(text);
    const auto is_allowed = [](char c) { return is_alnum(c) || c == '_' || c == '-'; };
    if (code.empty() || code.size() > 64 || !std::all_of(code.begin(), code.end(), is_allowed))
        throw invalid(field, "A Boomstream subscription code must have 1 to 64 letters, digits, '-' or '_'.");
    return code;
}

std::string validate_line(
    std::string_view text, const std::string& field, std::size_t limit, std::size_t min_length)
{
    if (!is_utf8(text))
        throw invalid(field, "Must be valid UTF-8 text.");
    auto line = input::clean_text(text);
    const auto length = utf8_length(line);
    if (length < min_length)
        throw validation_error(field, texts::msg("This field is required."));
    if (length > limit)
        throw validation_error(field, texts::msg("This text is too long. The limit is {max} characters."),
            {{"max", std::to_string(limit)}});
    return line;
}

std::string validate_key(std::string_view text, const std::string& field, std::size_t limit)
{
    auto key = input::normalize_ascii(text);
    if (key.empty() || key.size() > limit ||
        !std::all_of(key.begin(), key.end(), [](char c) { return c > 0x20 && c < 0x7F; }))
        throw invalid(field,
            "The key must have 1 to " + std::to_string(limit) + " printable characters without spaces.");
    return key;
}

std::string validate_locale(std::string_view text, const std::string& field)
{
    return validate_one_of(text, field, {"ru", "uk", "en"});
}

std::int64_t validate_id(std::int64_t value, const std::string& field)
{
    if (value <= 0)
        throw invalid(field, "The ID must be a positive integer.");
    return value;
}

std::int64_t validate_range(
    std::int64_t value, const std::string& field, std::int64_t min_value, std::int64_t max_value)
{
    if (value < min_value && max_value >= std::numeric_limits<std::int32_t>::max()) // only the type's limit
        throw validation_error(field, texts::msg("Enter a number that is at least {least}."),
            {{"least", std::to_string(min_value)}});
    if (value < min_value || value > max_value)
        throw validation_error(field, texts::msg("Enter a number between {least} and {max}."),
            {{"least", std::to_string(min_value)}, {"max", std::to_string(max_value)}});
    return value;
}

base::uuid validate_uuid(std::string_view text, const std::string& field)
{
    const auto id = base::parse_uuid(text);
    if (!id.has_value())
        throw invalid(field, "Must be a UUID, such as 018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f.");
    return *id;
}

base::time_point validate_time(std::string_view text, const std::string& field)
{
    const auto time = base::parse_iso8601(text);
    if (!time.has_value())
        throw invalid(field, "Must be a timestamp, such as 2026-01-02T03:04:05Z.");
    return *time;
}

std::int64_t validate_number(
    std::string_view text, const std::string& field, std::int64_t min_value, std::int64_t max_value)
{
    return validate_range(value_or_throw(input::parse_integer(text), field), field, min_value, max_value);
}

std::int64_t validate_stepik_id(std::string_view text, const std::string& field)
{
    if (field == "telegram_id")
        return validate_number(text, field, 1, std::numeric_limits<std::int64_t>::max());
    // "parts[1].lesson_id"
    const auto name = std::string_view(field).substr(field.rfind('.') + 1);
    const bool is_lesson =
        name.starts_with("lesson") || (name == "scope_id" && text.find("/lesson") != text.npos);
    const bool is_course = name.starts_with("course") || name == "scope_id";
    const auto entity = is_lesson   ? input::stepik_entity::lesson
                        : is_course ? input::stepik_entity::course
                                    : input::stepik_entity::user;
    return validate_id(value_or_throw(input::parse_stepik_id(text, entity), field), field);
}

} // namespace coursegate::site
