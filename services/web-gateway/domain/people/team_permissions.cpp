#include "domain/people/team_permissions.hpp"

#include "domain/errors.hpp"

#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

request_error invalid_permissions_error(std::string_view sentence)
{
    auto out = invalid("permissions", std::string(sentence));
    out.set_user_message({std::string(sentence), {}});
    return out;
}

} // namespace

bool is_seller_permission(right permission)
{
    return permission == right::sales || permission == right::refunds || permission == right::large_codes;
}

std::set<right> parse_permissions(const std::vector<std::string>& names)
{
    using texts::msg;
    std::set<right> out;
    for (const auto& name : names) {
        const auto permission = slices::parse_right(name);
        if (!permission || std::ranges::count(slices::grantable_rights, *permission) == 0)
            throw invalid("permissions", "Unknown permission.");
        out.insert(*permission);
    }
    if (out.empty())
        throw invalid_permissions_error(msg("Select at least one permission."));
    if (out.contains(right::sign_in_links) && !out.contains(right::students))
        throw invalid_permissions_error(msg("Sign-in links also require the “Students” permission."));
    if ((out.contains(right::refunds) || out.contains(right::large_codes)) && !out.contains(right::sales))
        throw invalid_permissions_error(
            msg("Refunds and large discounts also require the “Sales” permission."));
    if (out.contains(right::exports) && !out.contains(right::students) && !out.contains(right::sales))
        throw invalid_permissions_error(msg("Exports also require the “Students” or “Sales” permission."));
    return out;
}

std::vector<std::string> permission_names(const std::set<right>& rights)
{
    std::vector<std::string> out;
    for (const auto permission : rights)
        out.emplace_back(slices::to_string(permission));
    return out;
}

} // namespace coursegate::web_gateway
