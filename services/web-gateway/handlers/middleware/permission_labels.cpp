#include "handlers/middleware/permission_labels.hpp"

#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

struct permission_label
{
    right name;
    std::string_view title;
    std::string_view help;
    std::string_view help_without_shop{}; // empty: the same as `help`
};

constexpr auto permission_labels = std::to_array<permission_label>({
    {right::students, msg("Students"), msg("View and message students, unlock and lock lessons.")},
    {right::homework, msg("Homework"), msg("Review student submissions.")},
    {right::course, msg("Course"), msg("Edit videos, access rules, and content.")},
    {right::sales, msg("Sales"),
        msg("Manage products, promo codes, and orders for all courses by this author."),
        msg("Manage Telegram channels for all courses by this author.")},
    {right::sign_in_links, msg("Sign-in links"), msg("Create sign-in links for student accounts.")},
    {right::exports, msg("Exports"), msg("Export student and order lists."), msg("Export student lists.")},
    {right::refunds, msg("Refunds"), msg("Issue refunds to buyers.")},
    {right::large_codes, msg("Large discounts"), msg("Create promo codes for more than 50% off.")},
    {right::free_access, msg("Free access"), msg("Invite guests, give away products, and make lessons free."),
        msg("Grant free access to lessons.")},
});
static_assert(permission_labels.size() == slices::grantable_rights.size());

bool has_shop_page()
{
    return !slices::find_page_by_role(slices::page_role::shop).path.empty();
}

// False for a permission that opens nothing with the enabled modules.
bool is_permission_in_use(right permission)
{
    if (permission == right::refunds || permission == right::large_codes)
        return has_shop_page();
    if (permission != right::homework && permission != right::sales)
        return true; // web-gateway's own pages need it
    return std::ranges::any_of(slices::enabled_slices(), [&](const slices::slice& slice) {
        return std::ranges::count(slice.routes, permission, &slices::route::needs) > 0;
    });
}

nlohmann::json permission_json(const page_translator& tr, const permission_label& permission)
{
    const auto help = permission.help_without_shop.empty() || has_shop_page() ? permission.help
                                                                              : permission.help_without_shop;
    return {{"right", slices::to_string(permission.name)}, {"right_title", tr.text(permission.title)},
        {"right_help", tr.text(help)}};
}

} // namespace

std::string permissions_summary(const page_translator& tr, const std::set<right>& rights)
{
    std::string out;
    for (const auto& r : permission_labels)
        if (rights.contains(r.name))
            out += (out.empty() ? "" : " · ") + tr.text(r.title);
    return out;
}

nlohmann::json permission_descriptions(const page_translator& tr, const std::set<right>& rights)
{
    auto out = nlohmann::json::array();
    for (const auto& r : permission_labels)
        if (rights.contains(r.name))
            out.push_back(permission_json(tr, r));
    return out;
}

nlohmann::json permission_checkboxes(
    const page_translator& tr, const std::set<right>& selected, bool has_seller)
{
    const auto is_extra = [](right permission) { return permission > right::sales; };
    nlohmann::json out{{"has_extras", std::ranges::any_of(selected, is_extra)}};
    for (const auto& permission : permission_labels) {
        if (!is_permission_in_use(permission.name) || (is_seller_permission(permission.name) && !has_seller))
            continue;
        auto item = permission_json(tr, permission);
        item["is_ticked"] = selected.contains(permission.name);
        out[is_extra(permission.name) ? "extra_rights" : "main_rights"].push_back(std::move(item));
    }
    return out;
}

} // namespace coursegate::web_gateway
