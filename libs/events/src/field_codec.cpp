#include "coursegate/events/field_codec.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <limits>
#include <stdexcept>

namespace coursegate::events {

namespace {

[[noreturn]] void throw_invalid_field(const char* name, const std::string& problem)
{
    throw std::invalid_argument(std::string(name) + ": " + problem);
}

// The member, or nullptr when it is missing.
const nlohmann::json* find_member(const nlohmann::json& object, const char* name)
{
    if (!object.is_object())
        throw std::invalid_argument("data: must be an object");
    const auto found = object.find(name);
    return found == object.end() ? nullptr : &*found;
}

const nlohmann::json& require_member(const nlohmann::json& object, const char* name)
{
    const auto* value = find_member(object, name);
    if (value == nullptr)
        throw_invalid_field(name, "is missing");
    return *value;
}

std::int64_t read_integer(
    const nlohmann::json& field, const char* name, std::int64_t min_value, std::int64_t max_value)
{
    // An unsigned value above the signed range would come out negative.
    const bool too_big = field.is_number_unsigned() &&
                         field.get<std::uint64_t>() > std::uint64_t(std::numeric_limits<std::int64_t>::max());
    if (!field.is_number_integer() || too_big)
        throw_invalid_field(name, "must be an integer");
    const auto number = field.get<std::int64_t>();
    if (number < min_value || number > max_value)
        throw_invalid_field(
            name, "must be between " + std::to_string(min_value) + " and " + std::to_string(max_value));
    return number;
}

constexpr auto largest = std::numeric_limits<std::int64_t>::max();

const std::string& read_text(const nlohmann::json& field, const char* name)
{
    if (!field.is_string())
        throw_invalid_field(name, "must be a string");
    const auto& text = field.get_ref<const std::string&>();
    if (text.empty())
        throw_invalid_field(name, "must not be empty");
    return text;
}

std::string read_slug(const nlohmann::json& field, const char* name)
{
    const auto& text = read_text(field, name);
    const auto is_lower = [](char c) { return c >= 'a' && c <= 'z'; };
    const bool ok = is_lower(text.front()) && std::all_of(text.begin(), text.end(), [&](char c) {
        return is_lower(c) || (c >= '0' && c <= '9') || c == '_';
    });
    if (!ok)
        throw_invalid_field(name, "must be lower-case letters, digits and underscores");
    return text;
}

bool read_flag(const nlohmann::json& field, const char* name)
{
    if (!field.is_boolean())
        throw_invalid_field(name, "must be true or false");
    return field.get<bool>();
}

base::uuid read_uuid(const nlohmann::json& field, const char* name)
{
    const auto parsed = base::parse_uuid(read_text(field, name));
    if (!parsed.has_value())
        throw_invalid_field(name, "must be a UUID");
    return *parsed;
}

std::int64_t read_id(const nlohmann::json& field, const char* name)
{
    return read_integer(field, name, 1, largest);
}

base::time_point read_time(const nlohmann::json& field, const char* name)
{
    const auto parsed = base::parse_iso8601(read_text(field, name));
    if (!parsed.has_value())
        throw_invalid_field(name, "must be a time such as 2026-01-02T03:04:05.678901Z");
    return *parsed;
}

std::string read_path(const nlohmann::json& field, const char* name)
{
    const auto& text = read_text(field, name);
    const bool is_ours =
        text.front() == '/' && !text.starts_with("//") &&
        std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~' && c != '\\'; });
    if (!is_ours)
        throw_invalid_field(name, "must be a site path, such as /dashboard");
    return text;
}

// Converts a member to the form in which it is written.
template <class T>
const T& to_wire_value(const T& value)
{
    return value;
}

std::string to_wire_value(const base::uuid& value)
{
    return base::to_string(value);
}

std::string to_wire_value(base::time_point value)
{
    return base::to_iso8601(value);
}

constexpr auto largest_int = std::numeric_limits<int>::max();

} // namespace

template <class T, class Read>
void field_codec::process_field(const char* name, T& value, Read read)
{
    if (out_ != nullptr)
        (*out_)[name] = to_wire_value(value);
    else
        value = read(require_member(*in_, name), name);
}

template <class T, class Read>
void field_codec::process_field(const char* name, std::optional<T>& value, Read read)
{
    if (out_ != nullptr) {
        if (value)
            (*out_)[name] = to_wire_value(*value);
        return;
    }
    value.reset();
    if (const auto* member = find_member(*in_, name))
        value = read(*member, name);
}

template <class T, class Read>
void field_codec::process_map(const char* name, std::map<std::string, T>& values, Read read)
{
    if (out_ != nullptr) {
        for (const auto& [key, value] : values)
            (*out_)[name][key] = to_wire_value(value);
        return;
    }
    values.clear();
    const auto* const all = find_member(*in_, name);
    if (all == nullptr)
        return;
    if (!all->is_object())
        throw_invalid_field(name, "must be an object");
    for (const auto& [key, value] : all->items())
        values[key] = read(value, (std::string(name) + "." + key).c_str());
}

void field_codec::id(const char* name, std::int64_t& value)
{
    process_field(name, value, events::read_id);
}

void field_codec::id(const char* name, std::optional<std::int64_t>& value)
{
    process_field(name, value, events::read_id);
}

void field_codec::ids(const char* name, std::vector<std::int64_t>& value)
{
    process_field(name, value, [](const nlohmann::json& field, const char* path) {
        if (!field.is_array())
            throw_invalid_field(path, "must be an array of IDs");
        std::vector<std::int64_t> out;
        out.reserve(field.size());
        for (const auto& item : field)
            out.push_back(events::read_id(item, path));
        return out;
    });
}

void field_codec::number(const char* name, std::int64_t& value)
{
    process_field(name, value,
        [](const nlohmann::json& field, const char* path) { return read_integer(field, path, 0, largest); });
}

void field_codec::count(const char* name, int& value)
{
    process_field(name, value, [](const nlohmann::json& field, const char* path) {
        return static_cast<int>(read_integer(field, path, 0, largest_int));
    });
}

void field_codec::page(const char* name, int& value)
{
    process_field(name, value, [](const nlohmann::json& field, const char* path) {
        return static_cast<int>(read_integer(field, path, 1, largest_int));
    });
}

void field_codec::flag(const char* name, bool& value)
{
    process_field(name, value, events::read_flag);
}

void field_codec::flag(const char* name, std::optional<bool>& value)
{
    process_field(name, value, events::read_flag);
}

void field_codec::text(const char* name, std::string& value)
{
    process_field(name, value, events::read_text);
}

void field_codec::text(const char* name, std::optional<std::string>& value)
{
    process_field(name, value, events::read_text);
}

void field_codec::process_slug(const char* name, std::string& word)
{
    process_field(name, word, events::read_slug);
}

void field_codec::process_word(
    const char* name, std::string& word, const std::vector<std::string_view>& allowed)
{
    process_field(name, word, [&](const nlohmann::json& field, const char* path) {
        const auto& text = events::read_text(field, path);
        if (std::find(allowed.begin(), allowed.end(), text) == allowed.end()) {
            std::string list;
            for (const auto known : allowed)
                list += (list.empty() ? "" : ", ") + std::string(known);
            throw_invalid_field(path, "must be one of " + list);
        }
        return text;
    });
}

void field_codec::uuid(const char* name, base::uuid& value)
{
    process_field(name, value, events::read_uuid);
}

void field_codec::uuid(const char* name, std::optional<base::uuid>& value)
{
    process_field(name, value, events::read_uuid);
}

void field_codec::json(const char* name, std::optional<std::string>& value)
{
    if (out_ != nullptr) {
        if (value)
            (*out_)[name] = nlohmann::json::parse(*value);
        return;
    }
    const auto* const found = find_member(*in_, name);
    value = found == nullptr ? std::nullopt : std::optional(found->dump());
}

void field_codec::time(const char* name, base::time_point& value)
{
    process_field(name, value, events::read_time);
}

void field_codec::time(const char* name, std::optional<base::time_point>& value)
{
    process_field(name, value, events::read_time);
}

void field_codec::texts(const char* name, std::map<std::string, std::string>& values)
{
    process_map(name, values, events::read_text);
}

void field_codec::times(const char* name, std::map<std::string, base::time_point>& values)
{
    process_map(name, values, events::read_time);
}

void field_codec::path(const char* name, std::optional<std::string>& value)
{
    process_field(name, value, events::read_path);
}

std::string subject_of_course(std::int64_t course_id)
{
    return "course/" + std::to_string(course_id);
}

std::string subject_of_student(std::int64_t course_id, std::int64_t stepik_user_id)
{
    return subject_of_course(course_id) + "/student/" + std::to_string(stepik_user_id);
}

std::string subject_of_user(const base::uuid& user_id)
{
    return "user/" + base::to_string(user_id);
}

} // namespace coursegate::events
