// Lenient readers for providers' JSON: a field that is missing or has another type reads as empty.
#pragma once

#include "domain/money.hpp"

#include "coursegate/input/safe_link.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::billing::fields {

inline const nlohmann::json& json_member(const nlohmann::json& object, const char* name)
{
    static const nlohmann::json null_json;
    const auto found = object.find(name);
    return found == object.end() ? null_json : *found;
}

// Also reads an integer: 42 gives "42". A string with a NUL character reads as empty, because the database
// can't store it.
inline std::string json_text(const nlohmann::json& object, const char* name)
{
    const auto& found = json_member(object, name);
    if (found.is_string()) {
        auto out = found.get<std::string>();
        return out.find('\0') == out.npos ? out : std::string();
    }
    return found.is_number_integer() ? found.dump() : std::string();
}

// Nothing for an unsupported currency, or for an amount with a fraction of the smallest unit (a kopeck).
inline std::optional<money> parse_amount(const std::string& number, const std::string& code)
{
    const auto c = parse_currency(code);
    return c ? parse_money(number, *c) : std::nullopt;
}

// A URL that a page may link to: an http or https link that is not deceptive. Anything else reads as empty.
inline std::string json_safe_url(const nlohmann::json& object, const char* name)
{
    auto out = json_text(object, name);
    return input::is_safe_link(out) ? out : std::string();
}

// The first `max_length` characters of UTF-8 text.
inline std::string truncate_utf8(std::string_view text, std::size_t max_length)
{
    return std::string(input::grapheme_prefix(text, max_length));
}

// Serializes JSON. Invalid UTF-8 in a title is replaced, so that the buyer's payment does not fail on it.
inline std::string serialize_json(const nlohmann::json& document)
{
    return document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

} // namespace coursegate::billing::fields
