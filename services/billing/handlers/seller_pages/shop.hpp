// What all pages of a seller's people share: whose shop it is, the way around in it, and the words for money.
#pragma once

#include "domain/money.hpp"
#include "handlers/context.hpp"
#include "storage/sellers.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_words.hpp"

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
// In the order of forms.
inline constexpr std::array all_currencies{currency::rub, currency::uah, currency::usd, currency::eur,
    currency::usdt, currency::ton, currency::stars};

std::string path_of_order(const base::uuid& order_id);
std::string path_of_offer(const base::uuid& product_id); // where it is changed

struct shop_words : site::page_words
{
    using page_words::page_words;

    std::string sum(const money& m) const { return shown(m, language()); }
    static std::string typed(const money& m);          // as people write it: "1500", "1500.50"
    std::string provider(std::string_view name) const; // "YooKassa"
    std::string currency_name(currency c) const;       // "roubles"
};

// The shops that somebody runs, and the one that a page is about.
struct run_shops
{
    std::vector<seller> all;
    std::size_t at = 0;

    bool none() const { return all.empty(); }
    const seller& now() const { return all.at(at); }
    // "/admin/sales/codes", with the seller where there are several.
    std::string path(std::string_view page) const;
};
// `asked`: the query's or form's `seller`; nothing: the first. Throws `refused` (not_found) for somebody else's.
run_shops shops_of(db::transaction& tx, const visitor& who, const std::optional<std::string>& asked);

// `data` with the tabs, of which `page` ("/codes") is the one that is open.
nlohmann::json with_tabs(
    nlohmann::json data, const shop_words& words, const run_shops& shops, std::string_view page);

// What was wrong with a form: beside its field where the form has one of `fields`, else on top.
void point_out(nlohmann::json& data, const site::fault& f, std::initializer_list<std::string_view> fields);

http::response show_part(
    const context& d, const visitor& who, std::string_view page, const nlohmann::json& data);

// A form that must not happen twice. A crash before COMMIT changes nothing; after it, the form sent again finds that it is done.
async::task<void> change_once(
    const context& d, site::idempotent_call call, std::function<void(db::transaction&)> change);

} // namespace coursegate::billing
