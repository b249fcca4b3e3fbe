#include "coursegate/site/request_reader.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/input/url_ids.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <limits>

namespace coursegate::site {
namespace {

request_error missing_field_error(std::string field)
{
    return request_error(
        error_kind::invalid, slug::missing_field, "This field is required.", std::move(field));
}

request_error wrong_type_error(std::string field, const char* expected_type, const nlohmann::json& actual)
{
    return request_error(error_kind::invalid, slug::wrong_type,
        std::string("Must be ") + expected_type + ", not " + actual.type_name() + ".", std::move(field));
}

request_error too_many_items_error(std::string field, std::size_t limit)
{
    return invalid(std::move(field), "At most " + std::to_string(limit) + " items are allowed per request.");
}

request_error unknown_field_error(const std::string& field)
{
    // The name comes from outside and goes into a response and perhaps a log line.
    const auto printable_name = is_utf8(field) && utf8_length(field) <= 100 ? field : std::string("?");
    return request_error(error_kind::invalid, slug::unknown_field, "Unknown field.", printable_name);
}

constexpr int max_nesting_depth = 32; // none of our bodies has more than four levels

// Checked before parsing, because each nesting level costs the parser far more than its one byte.
bool is_too_deep(std::string_view json)
{
    int depth = 0;
    bool is_text = false;
    for (std::size_t i = 0; i < json.size(); ++i) {
        const char c = json[i];
        if (is_text && c == '\\')
            ++i;
        else if (c == '"')
            is_text = !is_text;
        else if (!is_text && (c == '[' || c == '{') && ++depth > max_nesting_depth)
            return true;
        else if (!is_text && (c == ']' || c == '}'))
            --depth;
    }
    return false;
}

} // namespace

body_reader::body_reader(const http::request& request)
{
    if (request.body.find_first_not_of(" \t\r\n") == request.body.npos) {
        object_ = nlohmann::json::object();
        return;
    }
    if (is_too_deep(request.body))
        throw request_error(error_kind::invalid, slug::invalid_json,
            "The body is nested too deeply: at most " + std::to_string(max_nesting_depth) +
                " levels are allowed.");
    // The parser's own message quotes the input, which may be a key, so report only the position.
    try {
        object_ = nlohmann::json::parse(request.body);
    }
    catch (const nlohmann::json::parse_error& e) {
        throw request_error(error_kind::invalid, slug::invalid_json,
            "The body is not valid JSON (at byte " + std::to_string(e.byte) + ").");
    }
    catch (const nlohmann::json::exception&) {
        throw request_error(
            error_kind::invalid, slug::invalid_json, "The body has a number that is too large.");
    }
    if (!object_.is_object())
        throw request_error(error_kind::invalid, slug::invalid_json,
            std::string("The body must be a JSON object, not ") + object_.type_name() + ".");
}

const nlohmann::json* body_reader::find(const char* name)
{
    read_names_.insert(name);
    const auto found = object_.find(name);
    return found == object_.end() ? nullptr : &*found;
}

std::string body_reader::as_text(const nlohmann::json& value, const char* name) const
{
    if (!value.is_string())
        throw wrong_type_error(field_path(name), "text", value);
    return value.get<std::string>();
}

std::int64_t body_reader::as_integer(const nlohmann::json& value, const char* name) const
{
    if (value.is_string())
        if (const auto& text = value.get_ref<const std::string&>(); input::is_stepik_url(text))
            return validate_stepik_id(text, field_path(name));
    if (!value.is_number_integer())
        throw wrong_type_error(field_path(name), "an integer", value);
    constexpr auto limit = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
    if (value.is_number_unsigned() && value.get<std::uint64_t>() > limit)
        throw invalid(field_path(name), "This number is too large.");
    return value.get<std::int64_t>();
}

std::string body_reader::text(const char* name)
{
    auto value = optional_text(name);
    if (!value)
        throw missing_field_error(field_path(name));
    return std::move(*value);
}

std::optional<std::string> body_reader::optional_text(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        return std::nullopt;
    return as_text(*value, name);
}

std::optional<std::optional<std::string>> body_reader::nullable_text(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr)
        return std::nullopt;
    std::optional<std::string> inner;
    if (!value->is_null())
        inner = as_text(*value, name);
    return inner;
}

std::int64_t body_reader::integer(const char* name)
{
    const auto value = optional_integer(name);
    if (!value)
        throw missing_field_error(field_path(name));
    return *value;
}

std::optional<std::int64_t> body_reader::optional_integer(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        return std::nullopt;
    return as_integer(*value, name);
}

std::optional<int> body_reader::optional_integer(const char* name, int min_value, int max_value)
{
    const auto value = optional_integer(name);
    return value ? std::optional<int>(validate_range(*value, field_path(name), min_value, max_value))
                 : std::nullopt;
}

std::optional<std::optional<std::int64_t>> body_reader::nullable_integer(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr)
        return std::nullopt;
    std::optional<std::int64_t> inner;
    if (!value->is_null())
        inner = as_integer(*value, name);
    return inner;
}

bool body_reader::flag(const char* name)
{
    const auto value = optional_flag(name);
    if (!value)
        throw missing_field_error(field_path(name));
    return *value;
}

std::optional<bool> body_reader::optional_flag(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        return std::nullopt;
    if (!value->is_boolean())
        throw wrong_type_error(field_path(name), "true or false", *value);
    return value->get<bool>();
}

std::optional<body_reader> body_reader::optional_object(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        return std::nullopt;
    if (!value->is_object())
        throw wrong_type_error(field_path(name), "an object", *value);
    return body_reader(*value, field_path(name) + ".");
}

std::vector<std::int64_t> body_reader::optional_integers(const char* name, std::size_t limit)
{
    std::vector<std::int64_t> out;
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        return out;
    if (!value->is_array())
        throw wrong_type_error(field_path(name), "an array", *value);
    if (value->size() > limit)
        throw too_many_items_error(field_path(name), limit);
    for (const auto& element : *value)
        out.push_back(as_integer(element, name));
    return out;
}

std::optional<std::vector<std::string>> body_reader::optional_texts(const char* name)
{
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        return std::nullopt;
    if (!value->is_array())
        throw wrong_type_error(field_path(name), "an array", *value);
    std::vector<std::string> out;
    for (const auto& item : *value)
        out.push_back(as_text(item, name));
    return out;
}

std::vector<body_reader> body_reader::objects(const char* name, std::size_t limit)
{
    const auto* value = find(name);
    if (value == nullptr || value->is_null())
        throw missing_field_error(field_path(name));
    if (!value->is_array())
        throw wrong_type_error(field_path(name), "an array", *value);
    if (value->size() > limit)
        throw too_many_items_error(field_path(name), limit);
    std::vector<body_reader> out;
    for (std::size_t i = 0; i < value->size(); ++i) {
        const auto& item = (*value)[i];
        const auto position = field_path(name) + "[" + std::to_string(i) + "]";
        if (!item.is_object())
            throw wrong_type_error(position, "an object", item);
        out.push_back(body_reader(item, position + "."));
    }
    return out;
}

std::string body_reader::reason()
{
    return validate_line(text("reason"), "reason", 500, /*min_length=*/1);
}

std::optional<std::string> body_reader::optional_reason()
{
    const auto reason_text = optional_text("reason");
    return reason_text ? std::optional(validate_line(*reason_text, "reason", 500, /*min_length=*/1))
                       : std::nullopt;
}

std::optional<std::string> body_reader::note_for_student()
{
    auto text = validate_line(optional_text("message_to_student").value_or(""), "message_to_student", 500);
    return text.empty() ? std::nullopt : std::optional(std::move(text));
}

void body_reader::reject_unread_fields() const
{
    for (const auto& item : object_.items())
        if (!read_names_.contains(item.key()))
            throw unknown_field_error(prefix_ + item.key());
}

std::optional<std::string> query_reader::text(const char* name)
{
    read_names_.insert(name);
    auto value = query_.get(name);
    if (!value || value->empty())
        return std::nullopt;
    return validate_line(*value, name, 300);
}

std::string query_reader::required_text(const char* name)
{
    auto value = text(name);
    if (!value)
        throw missing_field_error(name);
    return std::move(*value);
}

std::optional<std::int64_t> query_reader::number(const char* name)
{
    constexpr auto limit = std::numeric_limits<std::int64_t>::max();
    const auto value = text(name);
    return value ? std::optional(validate_number(*value, name, 1, limit)) : std::nullopt;
}

std::optional<std::int64_t> query_reader::id(const char* name)
{
    return text(name, validate_stepik_id);
}

std::int64_t query_reader::required_id(const char* name)
{
    const auto value = id(name);
    if (!value)
        throw missing_field_error(name);
    return *value;
}

int query_reader::limit(int fallback, int max_value)
{
    const auto value = text("limit");
    return value ? static_cast<int>(validate_number(*value, "limit", 1, max_value)) : fallback;
}

std::optional<base::uuid> query_reader::cursor()
{
    const auto value = text("cursor");
    if (!value)
        return std::nullopt;
    const auto bytes = base::from_base64(*value);
    base::uuid out;
    if (!bytes.has_value() || bytes->size() != out.bytes.size())
        throw invalid_cursor_error();
    std::copy(bytes->begin(), bytes->end(), out.bytes.begin());
    return out;
}

int query_reader::offset()
{
    const auto value = text("cursor");
    return value ? static_cast<int>(validate_number(*value, "cursor", 1, 1'000'000)) : 0;
}

std::optional<std::string> query_reader::language()
{
    return text("lang", validate_locale);
}

void query_reader::reject_unread_fields() const
{
    for (const auto& [name, value] : query_.all())
        if (!read_names_.contains(name))
            throw unknown_field_error(name);
}

request_error invalid_cursor_error()
{
    return invalid("cursor", "Invalid cursor. Use next_cursor from the previous page.");
}

std::string response_language(
    const http::request& request, const std::optional<std::string>& requested, const std::string& fallback)
{
    if (requested)
        return *requested;
    const auto preferred = texts::preferred_language(request.headers.get("Accept-Language").value_or(""));
    return preferred ? *preferred : fallback.empty() ? "ru" : fallback;
}

std::string cursor_after(const base::uuid& last)
{
    return base::to_base64url(std::string(last.bytes.begin(), last.bytes.end()));
}

std::int64_t path_id(const http::request& request, const char* name)
{
    return validate_stepik_id(request.path_parameters.at(name), name);
}

base::uuid path_uuid(const http::request& request, const char* name)
{
    return validate_uuid(request.path_parameters.at(name), name);
}

} // namespace coursegate::site
