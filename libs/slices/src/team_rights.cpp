#include "coursegate/slices/team_rights.hpp"

#include <algorithm>
#include <cstddef>

namespace coursegate::slices {
namespace {

// In the order of the enumerators.
constexpr std::array<std::string_view, 11> right_names{"member", "students", "homework", "course", "sales",
    "sign_in_links", "exports", "refunds", "large_codes", "free_access", "owner"};
static_assert(right_names.size() == static_cast<std::size_t>(right::owner) + 1);

} // namespace

std::string_view to_string(right value)
{
    return right_names.at(static_cast<std::size_t>(value));
}

std::optional<right> parse_right(std::string_view name)
{
    const auto found = std::ranges::find(right_names, name);
    if (found == right_names.end())
        return std::nullopt;
    return static_cast<right>(found - right_names.begin());
}

} // namespace coursegate::slices
