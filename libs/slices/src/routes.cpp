#include "object_reader.hpp"
#include "route_formats.hpp"

#include <array>

namespace coursegate::slices {

namespace {

constexpr std::array<std::string_view, 7> audiences{
    "anybody", "students", "staff", "authors", "admins", "tools", "providers"}; // in the order of the enum

bool is_parameter(std::string_view segment)
{
    return segment.size() > 2 && segment.front() == '{' && segment.back() == '}';
}

// Takes the first segment off a path: "/a/b" gives "a" and leaves "/b".
std::string_view next_segment(std::string_view& path)
{
    path.remove_prefix(1);
    const auto out = path.substr(0, path.find('/'));
    path.remove_prefix(out.size());
    return out;
}

} // namespace

std::string_view to_string(audience value)
{
    return audiences.at(static_cast<std::size_t>(value));
}

std::optional<audience> parse_audience(std::string_view name)
{
    for (std::size_t i = 0; i < audiences.size(); ++i)
        if (audiences[i] == name)
            return static_cast<audience>(i);
    return std::nullopt;
}

bool is_path(std::string_view text)
{
    if (!text.starts_with('/'))
        return false;
    while (!text.empty()) {
        const auto segment = next_segment(text);
        if (segment.size() == 1 && segment[0] >= 'A' && segment[0] <= 'Z')
            continue;
        if (is_parameter(segment) ? !is_snake_case_name(segment.substr(1, segment.size() - 2))
                                  : !consists_of(segment, "abcdefghijklmnopqrstuvwxyz0123456789_.-") ||
                                        segment.starts_with('.'))
            return false;
    }
    return true;
}

bool patterns_overlap(std::string_view left_path, std::string_view right_path)
{
    while (!left_path.empty() && !right_path.empty()) {
        const auto left = next_segment(left_path), right = next_segment(right_path);
        if (left != right && !is_parameter(left) && !is_parameter(right))
            return false;
    }
    return left_path.empty() && right_path.empty();
}

} // namespace coursegate::slices
