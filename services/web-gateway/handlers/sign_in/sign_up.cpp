#include "handlers/sign_in/sign_up.hpp"

#include "handlers/middleware/site_urls.hpp"

#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/page_roles.hpp"
#include "coursegate/slices/routes.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

bool is_invitation_page(std::string_view path)
{
    return path.starts_with("/team-invitations/") ||
           slices::role_of_page(path) == slices::page_role::invitations;
}

bool allows_self_sign_up(const std::string& next)
{
    const auto path = next.substr(0, next.find_first_of("?#"));
    const auto fits = [&](const slices::route& route) {
        return route.method == "GET" && route.open_to == slices::audience::anybody &&
               slices::patterns_overlap(route.path, path);
    };
    return is_invitation_page(path) || path == "/help/ask" ||
           std::ranges::any_of(slices::enabled_slices(),
               [&](const slices::slice& slice) { return std::ranges::any_of(slice.routes, fits); });
}

} // namespace coursegate::web_gateway
