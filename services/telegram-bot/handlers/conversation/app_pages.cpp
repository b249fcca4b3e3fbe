#include "handlers/conversation/app_pages.hpp"

#include "coursegate/slices/modules.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

bool sells_or_gives(const slices::slice& s)
{
    const auto shop = slices::page_with(slices::page_role::shop);
    return s.extends("access.v_entitlements") || std::ranges::count(s.required_modules, shop.service) > 0;
}

} // namespace

std::vector<std::string> pages_in_app()
{
    std::vector<std::string> out{"/help/questions/{id}"}; // web-gateway's own
    for (const auto& s : slices::enabled())
        for (const auto& r : s.routes)
            if (r.app && r.method == "GET")
                out.push_back(r.path);
    return out;
}

std::vector<place> places_in_app()
{
    using slices::audience;
    std::vector<place> out;
    for (const auto& s : slices::enabled())
        for (const auto& one : s.navigation) {
            const auto has_app = [&](const slices::route& r) { return r.app && r.path == one.path; };
            if (one.open_to == audience::students && std::ranges::any_of(s.routes, has_app))
                out.push_back({s.service, one.path, one.title, !sells_or_gives(s), !one.only_for.empty()});
        }
    return out;
}

} // namespace coursegate::telegram_bot
