#include "storage/sales/offer_discounts.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/discount_rights.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <map>

namespace coursegate::stage {
namespace {

using texts::msg;

constexpr db::statement select_shop_courses{"stage.select_shop_courses", R"(
    select course_id from billing.v_seller_courses
    where seller_id = (select seller_id from billing.v_seller_courses where course_id = $1))"};

constexpr db::statement select_shop_prices{"stage.select_shop_prices", R"(
    select product_id, currency, amount from billing.v_prices join billing.v_seller_courses using (seller_id)
    where course_id = $1)"};

// Selects the code $2 or, if $2 is null, all usable codes of the course's seller.
constexpr db::statement select_usable_codes{"stage.select_usable_codes", R"(
    select code_id, code, coalesce(percent, 0) as percent, amount, currency, product_id
    from billing.v_promo_codes join billing.v_seller_courses using (seller_id)
    where course_id = $1 and is_usable and coalesce(code_id = $2::uuid, true) order by created_at desc, code_id limit 100)"};

std::optional<base::money> read_amount(const pqxx::row& row)
{
    const auto amount = db::get_optional<std::int64_t>(row, "amount");
    if (!amount)
        return std::nullopt;
    return base::money{*amount, base::parse_currency(db::get<std::string>(row, "currency")).value()};
}

struct seller_shop
{
    std::vector<std::int64_t> courses;
    std::map<std::optional<base::uuid>, std::vector<base::money>> prices{}; // by product; nullopt: of all

    bool allows(const site::visitor& viewer, site::right needed) const
    {
        const auto rights = site::rights_of(viewer, needed);
        return !courses.empty() && std::ranges::all_of(courses, [&](auto id) { return rights.can_edit(id); });
    }
};

seller_shop load_shop_courses(db::transaction& tx, const stream& stream)
{
    return {db::column<std::int64_t>(tx.exec(select_shop_courses, stream.course_id), "course_id")};
}

seller_shop load_shop_with_prices(db::transaction& tx, const stream& stream)
{
    auto shop = load_shop_courses(tx, stream);
    for (const auto& row : tx.exec(select_shop_prices, stream.course_id)) {
        const auto price = read_amount(row).value();
        shop.prices[db::get<base::uuid>(row, "product_id")].push_back(price);
        shop.prices[std::nullopt].push_back(price);
    }
    return shop;
}

std::vector<offerable_code> visible_codes(db::transaction& tx, const site::visitor& viewer,
    const stream& stream, const std::optional<base::uuid>& code_id)
{
    auto shop = load_shop_with_prices(tx, stream);
    if (!shop.allows(viewer, site::right::sales))
        return {};
    const bool may_discount = shop.allows(viewer, site::right::large_codes);
    const bool may_give = shop.allows(viewer, site::right::free_access);
    std::vector<offerable_code> out;
    for (const auto& row : tx.exec(select_usable_codes, stream.course_id, code_id)) {
        offerable_code code{db::get<base::uuid>(row, "code_id"), db::get<std::string>(row, "code"),
            db::get<int>(row, "percent"), read_amount(row), db::get_optional<base::uuid>(row, "product_id")};
        const auto& prices = shop.prices[code.product_id];
        if ((may_discount || !site::is_large_discount(code.percent, code.amount_off, prices)) &&
            (may_give || !site::is_free_discount(code.percent, code.amount_off, prices)))
            out.push_back(std::move(code));
    }
    return out;
}

void authorize_existing_code(db::transaction& tx, const site::visitor& viewer, const stream& stream,
    const base::uuid& product_id, const base::uuid& code_id)
{
    const auto found = visible_codes(tx, viewer, stream, code_id);
    if (found.empty())
        throw site::validation_error("code_id", msg("This promo code is no longer valid."));
    const auto& code = found.front();
    const auto lowers_price = [&](const base::money& price) {
        return base::discounted_price(price, code.percent, code.amount_off) != price;
    };
    auto shop = load_shop_with_prices(tx, stream);
    if (code.product_id.value_or(product_id) != product_id ||
        std::ranges::none_of(shop.prices[product_id], lowers_price))
        throw site::validation_error("code_id", msg("This promo code does not apply to this product."));
}

void authorize_new_code(db::transaction& tx, const site::visitor& viewer, const stream& stream,
    const base::uuid& product_id, int percent)
{
    auto shop = load_shop_with_prices(tx, stream);
    const auto& prices = shop.prices[product_id];
    if (percent < 1 || percent > 100)
        throw site::validation_error("percent", msg("Enter a discount percentage from 1 to 100."));
    if (!shop.allows(viewer, site::right::sales))
        throw site::validation_error("percent",
            msg("To give a discount, you need the “Sales” permission in all courses of this seller."));
    if (std::ranges::all_of(prices, [](const base::money& price) { return price.parts == 0; }))
        throw site::validation_error("percent", msg("This product is free, so it needs no discount."));
    if (site::is_large_discount(percent, {}, prices) && !shop.allows(viewer, site::right::large_codes))
        throw site::validation_error(
            "percent", msg("You can offer discounts of up to 50%. The shop owner can raise this limit."));
    if (site::is_free_discount(percent, {}, prices))
        for (const auto course_id : shop.courses)
            site::require_free_access(viewer, course_id, "percent");
}

} // namespace

bool may_give_discounts(db::transaction& tx, const site::visitor& viewer, const stream& stream)
{
    return load_shop_courses(tx, stream).allows(viewer, site::right::sales);
}

std::vector<offerable_code> offerable_codes(
    db::transaction& tx, const site::visitor& viewer, const stream& stream)
{
    return visible_codes(tx, viewer, stream, std::nullopt);
}

void authorize_discount(db::transaction& tx, const site::visitor& viewer, const stream& stream,
    const base::uuid& product_id, const offer_discount& discount)
{
    if (discount.code_id && discount.percent)
        throw site::validation_error(
            "code_id", msg("Enter a discount or select a promo code, but not both."));
    if (discount.percent.has_value() != discount.minutes.has_value())
        throw site::invalid("minutes", "A new discount needs both `percent` and `minutes`.");
    if (discount.code_id)
        authorize_existing_code(tx, viewer, stream, product_id, *discount.code_id);
    if (discount.percent)
        authorize_new_code(tx, viewer, stream, product_id, *discount.percent);
}

} // namespace coursegate::stage
