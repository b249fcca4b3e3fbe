#include "object_reader.hpp"

#include <fmt/format.h>

#include <limits>
#include <stdexcept>

namespace coursegate::slices {

void throw_invalid(const std::string& location, const std::string& problem)
{
    throw std::logic_error(location + ": " + problem);
}

// Written by hand: every daemon checks more than a hundred names at start-up, and compiling regular
// expressions took a fifth of the start-up time.
bool consists_of(std::string_view text, std::string_view allowed)
{
    return !text.empty() && text.find_first_not_of(allowed) == std::string_view::npos;
}

bool is_snake_case_name(std::string_view text)
{
    return consists_of(text, "abcdefghijklmnopqrstuvwxyz0123456789_") && text.front() >= 'a';
}

void require_format(const std::string& location, const std::string& member, const std::string& text,
    const text_format& format)
{
    if (!format.matches(text))
        throw_invalid(
            location, fmt::format("{} '{}' must have the same format as '{}'", member, text, format.example));
}

object_reader::object_reader(std::string file, std::string json_path, const nlohmann::json& object)
    : file_(std::move(file)), at_(std::move(json_path)), object_(object)
{
    if (!object.is_object())
        slices::throw_invalid(file_, (at_.empty() ? "it" : at_) + " must be an object");
}

std::string object_reader::path_of(const char* name) const
{
    return at_.empty() ? name : at_ + "." + name;
}

void object_reader::throw_invalid(const char* name, const std::string& problem) const
{
    slices::throw_invalid(file_, path_of(name) + " " + problem);
}

void object_reader::reject_unknown(const std::set<std::string_view>& known_keys) const
{
    for (const auto& [name, unused] : object_.items())
        if (!known_keys.contains(name))
            throw_invalid(name.c_str(), "is not a known field");
}

const nlohmann::json* object_reader::find(const char* name) const
{
    const auto found = object_.find(name);
    return found == object_.end() ? nullptr : &*found;
}

bool object_reader::has(const char* name) const
{
    return find(name) != nullptr;
}

std::string object_reader::text(const char* name, const text_format& format) const
{
    const auto* const found = find(name);
    if (!found)
        throw_invalid(name, "is missing");
    if (!found->is_string())
        throw_invalid(name, "must be a string");
    auto out = found->get<std::string>();
    require_format(file_, path_of(name), out, format);
    return out;
}

std::vector<std::string> object_reader::texts(const char* name, const text_format& format) const
{
    std::vector<std::string> out;
    const auto* const found = find(name);
    if (!found)
        return out;
    if (!found->is_array())
        throw_invalid(name, "must be a list of strings");
    std::set<std::string> seen;
    for (const auto& element : *found) {
        if (!element.is_string())
            throw_invalid(name, "must be a list of strings");
        out.push_back(element.get<std::string>());
        require_format(file_, path_of(name), out.back(), format);
        if (!seen.insert(out.back()).second)
            throw_invalid(name, "names '" + out.back() + "' twice");
    }
    return out;
}

int object_reader::number(const char* name, int fallback) const
{
    const auto* const found = find(name);
    if (!found)
        return fallback;
    if (!found->is_number_integer() || *found < 1 || *found > std::numeric_limits<int>::max())
        throw_invalid(name, "must be a positive integer");
    return found->get<int>();
}

bool object_reader::flag(const char* name) const
{
    const auto* const found = find(name);
    if (found && !found->is_boolean())
        throw_invalid(name, "must be true or false");
    return found && found->get<bool>();
}

void object_reader::for_each_object(
    const char* name, const std::function<void(const object_reader&)>& read) const
{
    const auto* const found = find(name);
    if (!found)
        return;
    if (!found->is_array())
        throw_invalid(name, "must be a list");
    for (std::size_t i = 0; i < found->size(); ++i)
        read(object_reader(file_, fmt::format("{}[{}]", path_of(name), i), (*found)[i]));
}

void object_reader::for_each_key(const char* name, const text_format& format,
    const std::function<void(const object_reader&, const char*)>& read) const
{
    if (!has(name))
        return;
    const auto inner = object(name);
    for (const auto& item : inner.object_.items()) {
        require_format(file_, path_of(name), item.key(), format);
        read(inner, item.key().c_str());
    }
}

object_reader object_reader::object(const char* name) const
{
    if (!has(name))
        throw_invalid(name, "is missing");
    return {file_, path_of(name), *find(name)};
}

} // namespace coursegate::slices
