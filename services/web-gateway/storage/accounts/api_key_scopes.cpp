#include "storage/accounts/api_key_scopes.hpp"

#include "domain/middleware/api_scope.hpp"

#include "coursegate/slices/enabled_modules.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

bool is_scope_usable_by_team(std::string_view scope, const team_rights& teams)
{
    const auto holds = [&](right required_right) {
        return rights_of({}, {}, teams, required_right).is_staff();
    };
    // web-gateway's own routes are in routes.cpp, not in its slice.json.
    if ((scope == api_scope::read && holds(right::member)) ||
        (scope == api_scope::grants && holds(right::students)) ||
        (scope == api_scope::courses && holds(right::course)))
        return true;
    return std::ranges::any_of(slices::enabled_slices(), [&](const slices::slice& slice) {
        return std::ranges::any_of(slice.routes,
            [&](const slices::route& route) { return route.scope == scope && holds(route.needs); });
    });
}

} // namespace

std::vector<slices::api_scope> all_api_scopes()
{
    auto out = slices::find("web-gateway").scopes;
    for (const auto& s : slices::enabled_slices())
        if (s.service != "web-gateway")
            out.insert(out.end(), s.scopes.begin(), s.scopes.end());
    return out;
}

std::vector<slices::api_scope> allowed_api_scopes(bool has_staff_role, const team_rights& teams)
{
    auto out = all_api_scopes();
    if (!has_staff_role)
        std::erase_if(out, [&](const slices::api_scope& s) {
            return s.open_to == slices::audience::staff && !is_scope_usable_by_team(s.name, teams);
        });
    return out;
}

} // namespace coursegate::web_gateway
