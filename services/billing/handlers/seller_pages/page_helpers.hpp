// What all seller pages share: choosing the shop, navigation, and formatting of money.
#pragma once

#include "domain/money.hpp"
#include "domain/provider_kind.hpp"
#include "handlers/context.hpp"
#include "storage/permissions/team_permissions.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

inline constexpr std::string_view sales_path = "/admin/sales";
// In the order in which forms list them.
inline constexpr std::array all_currencies{currency::rub, currency::uah, currency::usd, currency::eur,
    currency::usdt, currency::ton, currency::stars};

std::string path_of_order(const base::uuid& order_id);
std::string path_of_provider(provider_kind provider); // the form of its account
std::string path_of_product_editor(const base::uuid& product_id);

struct shop_translator : site::page_translator
{
    using page_translator::page_translator;

    std::string money_text(const money& amount) const { return format_money(amount, language()); }
    static std::string format_plain_amount(const money& amount); // as people write it: "1500", "1500.50"
    std::string provider_label(provider_kind provider) const;    // "YooKassa"
    std::string currency_name(currency currency) const;          // "rubles"
};

// The shops that the visitor runs, and the shop that the page shows.
struct managed_shops
{
    std::vector<seller> all; // the visitor's own first, then those where the visitor is in the team
    std::size_t current_index = 0;
    std::size_t owned = 0;     // how many of `all` are the visitor's own
    bool can_open_own = false; // the visitor works in others' shops only, and has a course that nobody sells

    bool empty() const { return all.empty(); }
    bool is_owner() const { return current_index < owned; }
    const seller& current() const { return all.at(current_index); }
    // "/admin/sales/codes", with ?seller= if the visitor runs several shops.
    std::string shop_page_path(std::string_view page) const;
};
// `seller_param`: the `seller` parameter of the query or form; nothing: the first shop. Throws `request_error`:
// not_found for a shop that the visitor does not run, forbidden if the visitor lacks the route's permission there.
managed_shops load_managed_shops(
    db::transaction& tx, const visitor& viewer, const std::optional<std::string>& seller_param);

// Adds the tabs to `data`; `page` ("/codes") is the selected tab.
nlohmann::json with_navigation_tabs(
    nlohmann::json data, const shop_translator& tr, const managed_shops& shops, std::string_view page);

// Adds a form's error to `data`: beside its field if that is one of `fields`, else at the top of the form.
void add_form_error(
    nlohmann::json& data, const site::form_error& error, std::initializer_list<std::string_view> fields);

http::response render_sales_page(
    const context& ctx, const visitor& viewer, std::string_view page, const nlohmann::json& data);

// Runs a form's change at most once. A crash before COMMIT changes nothing. After COMMIT, a resent form finds
// the change already done.
async::task<void> apply_change_once(
    const context& ctx, site::idempotent_call call, std::function<void(db::transaction&)> change);

} // namespace coursegate::billing
