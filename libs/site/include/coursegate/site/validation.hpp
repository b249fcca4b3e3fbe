// Input validation. Each function returns the value in the form we keep it in and throws `request_error` (slug
// invalid_value) naming `field` and saying what would be right.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

// ---- Parsed by libs/input, with a sentence that names what is wrong ----

std::string validate_email(std::string_view text, const std::string& field);
std::string validate_boom_code(std::string_view text, const std::string& field); // as 9 digits
std::string validate_phone(
    std::string_view text, const std::string& field, const std::vector<std::string>& countries = {});
std::string validate_media_code(std::string_view text, const std::string& field);
// A whole number.
std::int64_t validate_number(
    std::string_view text, const std::string& field, std::int64_t min_value, std::int64_t max_value);
// The Stepik id of a course, a lesson or a person, or the URL of its page. The name of `field` decides which of the
// three is expected.
std::int64_t validate_stepik_id(std::string_view text, const std::string& field);

// ---- Others ----

// A Boomstream subscription code: 1–64 characters [A-Za-z0-9_-].
std::string validate_subscription_code(std::string_view text, const std::string& field);

// One line of at most `limit` characters, cleaned; it must have at least `min_length`.
std::string validate_line(
    std::string_view text, const std::string& field, std::size_t limit, std::size_t min_length = 0);

// A key or secret of another system: 1–`limit` printable ASCII characters without blanks. The error message
// never quotes the key.
std::string validate_key(std::string_view text, const std::string& field, std::size_t limit = 512);

std::string validate_locale(std::string_view text, const std::string& field); // ru, uk, en
std::int64_t validate_id(std::int64_t value, const std::string& field);       // > 0
std::int64_t validate_range(
    std::int64_t value, const std::string& field, std::int64_t min_value, std::int64_t max_value);
base::uuid validate_uuid(std::string_view text, const std::string& field);
base::time_point validate_time(std::string_view text, const std::string& field); // ISO 8601 with a zone

// Telegram signs fields one per line: with a line break in it, one value could be read as two fields.
bool has_control_chars(std::string_view text);

// UTF-8 that is well-formed (no overlong forms, no surrogates).
bool is_utf8(std::string_view text);
// Characters, not bytes; `text` must be UTF-8.
std::size_t utf8_length(std::string_view text);

} // namespace coursegate::site
