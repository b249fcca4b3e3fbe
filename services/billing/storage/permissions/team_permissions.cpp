#include "storage/permissions/team_permissions.hpp"

#include "domain/input_checks.hpp"
#include "storage/refunds/refund_requests.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/discount_rights.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::billing {
namespace {

using base::is_below_half_price;
using texts::msg;

constexpr db::statement lock_discounts{
    "billing.lock_discounts", "select from billing.sellers where seller_id = $1 for no key update"};

constexpr db::statement select_unsold_units{"billing.select_unsold_units", R"(
    select from billing.v_goods_terms where item_id = $1 and not is_once
      and not exists (select from billing.product_contents where item_id = $1))"};

site::request_error missing_permission_error(right required_right)
{
    const std::string name(slices::to_string(required_right));
    return site::request_error(site::error_kind::forbidden, site::slug::forbidden,
        required_right == right::owner
            ? "Only the shop owner can do this."
            : "This action requires the permission `" + name + "`, which the shop owner can grant.");
}

bool discounts_over_half(const promo_code& code, const product& product, const money& price)
{
    return code.product_id.value_or(product.product_id) == product.product_id &&
           is_below_half_price(discounted_price(price, code), price);
}

std::vector<money> prices_under_code(const promo_code& code, const std::vector<product>& products)
{
    std::vector<money> out;
    for (const auto& p : products)
        if (code.product_id.value_or(p.product_id) == p.product_id)
            out.insert(out.end(), p.prices.begin(), p.prices.end());
    return out;
}

bool is_large_discount(const promo_code& code, const std::vector<product>& products)
{
    return site::is_large_discount(code.percent, code.amount_off, prices_under_code(code, products));
}

bool makes_almost_free(const promo_code& code, const product& product, const money& price)
{
    return discounts_over_half(code, product, price) && site::is_nominal_price(discounted_price(price, code));
}

bool is_free_code(const promo_code& code, const std::vector<product>& products)
{
    return site::is_free_discount(code.percent, code.amount_off, prices_under_code(code, products));
}

void authorize_giveaway(const site::visitor& viewer, const product& product, const std::string& field)
{
    for (const auto& c : product.contents)
        site::require_free_access(viewer, c.course_id, field);
}

void authorize_free_code(
    db::transaction& tx, const site::visitor& viewer, const seller& shop, const promo_code& code)
{
    if (!code.is_enabled || has_shop_permission(viewer, shop, right::free_access))
        return;
    if (code.percent == 100) // it also applies to later products
        for (const auto& course : shop.courses)
            site::require_free_access(viewer, course.course_id, "percent");
    tx.exec(lock_discounts, code.seller_id);
    for (const auto& product : list_seller_products(tx, code.seller_id))
        if (std::ranges::any_of(product.prices,
                [&](const money& amount) { return makes_almost_free(code, product, amount); }))
            authorize_giveaway(viewer, product, code.amount_off ? "amount_off.amount" : "percent");
}

// Staff may hand out units that no product sells, such as exam attempts. So a member could take the item out of its
// last product, hand it out, and put it back.
void authorize_removed_items(db::transaction& tx, const site::visitor& viewer, const product& before)
{
    for (const auto& c : before.contents)
        if (!c.item_id.is_nil() && !tx.exec(select_unsold_units, c.item_id).empty())
            site::require_free_access(viewer, c.course_id, "contents");
}

// Whether buyers may get more for the same money than before.
bool expands_access(const product& after, const product& before)
{
    const auto was_included = [&](const content& entry) {
        return std::ranges::count(before.contents, entry) > 0;
    };
    return !std::ranges::all_of(after.contents, was_included) ||
           (requires_passed_lessons(before.unlock_mode) && !requires_passed_lessons(after.unlock_mode)) ||
           std::tie(after.term, after.days, after.until) != std::tie(before.term, before.days, before.until);
}

bool increases_capacity(const product& after, const product& before)
{
    return (before.capacity && (!after.capacity || *after.capacity > *before.capacity)) ||
           (before.shares_capacity_with && after.shares_capacity_with != before.shares_capacity_with);
}

bool is_price_lowered(const money& price, const product& before)
{
    const auto old = std::ranges::find(before.prices, price.currency, &money::currency);
    return old == before.prices.end() || price.parts < old->parts;
}

} // namespace

bool has_shop_permission(const site::visitor& viewer, const seller& shop, right required_right)
{
    const auto sales_rights = site::rights_of(viewer, right::sales);
    const auto rights = site::rights_of(viewer, required_right);
    if (shop.courses.empty())
        return rights.changes_all;
    return std::ranges::all_of(shop.courses, [&](const sold_course& course) {
        return sales_rights.can_edit(course.course_id) && rights.can_edit(course.course_id);
    });
}

void require_shop_permission(const site::visitor& viewer, const seller& shop, right required_right)
{
    if (!has_shop_permission(viewer, shop, required_right))
        throw missing_permission_error(required_right);
}

void require_route_permission(const site::visitor& viewer, const seller& shop)
{
    require_shop_permission(
        viewer, shop, viewer.route_needs == right::free_access ? right::sales : viewer.route_needs);
}

seller load_authorized_shop(db::transaction& tx, const site::visitor& viewer, const base::uuid& seller_id)
{
    auto out = load_managed_seller(tx, site::rights_of(viewer, right::sales), seller_id);
    require_route_permission(viewer, out);
    return out;
}

bool can_grant_free_access(const site::visitor& viewer, const product& product)
{
    const auto rights = site::rights_of(viewer, right::free_access);
    return std::ranges::all_of(product.contents, [&](const content& entry) {
        return rights.can_edit(entry.course_id);
    }) && rights.can_edit_any();
}

void require_gift_permission(const site::visitor& viewer, const product& product)
{
    if (!can_grant_free_access(viewer, product))
        throw missing_permission_error(right::free_access);
}

void require_gift_permission(const site::visitor& viewer, std::int64_t course_id)
{
    if (!site::rights_of(viewer, right::free_access).can_edit(course_id))
        throw missing_permission_error(right::free_access);
}

std::vector<promo_code> visible_promo_codes(
    db::transaction& tx, const site::visitor& viewer, const seller& shop)
{
    auto out = list_promo_codes(tx, shop.seller_id);
    const bool may_discount = has_shop_permission(viewer, shop, right::large_codes);
    if (site::rights_of(viewer).sees_all ||
        (may_discount && has_shop_permission(viewer, shop, right::free_access)))
        return out;
    const auto products = list_seller_products(tx, shop.seller_id);
    std::erase_if(out, [&](const promo_code& code) {
        return may_discount ? is_free_code(code, products) : is_large_discount(code, products);
    });
    return out;
}

void hide_large_discount_code(const site::visitor& viewer, const seller& shop, order& order)
{
    if (!is_below_half_price(order.total, order.full_price) || site::rights_of(viewer).sees_all)
        return;
    if (!has_shop_permission(viewer, shop, right::large_codes) ||
        (site::is_nominal_price(order.total) && !has_shop_permission(viewer, shop, right::free_access)))
        order.code.clear();
}

void authorize_and_save_code(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const promo_code& code)
{
    const auto shop = load_authorized_shop(tx, viewer, code.seller_id);
    if (!has_shop_permission(viewer, shop, right::large_codes)) {
        tx.exec(lock_discounts, code.seller_id);
        const auto products = list_seller_products(tx, code.seller_id);
        const auto was_large = [&](const promo_code& old) {
            return old.code_id == code.code_id && is_large_discount(old, products);
        };
        if (is_large_discount(code, products) ||
            std::ranges::any_of(list_promo_codes(tx, code.seller_id), was_large))
            throw validation_error(code.amount_off ? "amount_off.amount" : "percent",
                msg("You can offer discounts of up to 50%. The shop owner can raise this limit."));
    }
    save_promo_code(tx, by, code); // validates the code first
    authorize_free_code(tx, viewer, shop, code);
}

void authorize_and_save_product(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const product& product)
{
    const auto shop = load_authorized_shop(tx, viewer, product.seller_id);
    if (has_shop_permission(viewer, shop, right::owner))
        return save_product(tx, by, product);
    tx.exec(lock_discounts, product.seller_id);
    const auto before = find_product(tx, product.product_id);
    save_product(tx, by, product);
    // Read the product back, because saving normalizes its contents and term.
    const auto after = find_product(tx, product.product_id).value();
    const bool grants_more = !before || expands_access(after, *before);
    const bool is_back_on_sale =
        before && before->state != product_state::on_sale && after.state == product_state::on_sale;
    if (before)
        authorize_removed_items(tx, viewer, *before);
    const bool may_discount = has_shop_permission(viewer, shop, right::large_codes);
    const auto codes = list_promo_codes(tx, product.seller_id);
    for (const auto& price : after.prices) {
        const bool is_cheaper = grants_more || is_price_lowered(price, *before);
        if ((is_cheaper || is_back_on_sale || increases_capacity(after, *before)) &&
            site::is_nominal_price(price) && !can_grant_free_access(viewer, after))
            throw validation_error("prices",
                msg("This price makes the product free or nearly free. Ask the shop owner for permission."));
        // A percentage for all products takes the same share of any price, as its creator intended, so it needs no new
        // permission.
        const auto gives_away = [&](const promo_code& code) {
            return code.is_enabled && (!code.until || *code.until > base::now()) &&
                   discounts_over_half(code, after, price) &&
                   (code.amount_off ? is_cheaper : code.product_id && grants_more);
        };
        if (!may_discount && std::ranges::any_of(codes, gives_away))
            throw validation_error("prices",
                msg("An existing promo code would reduce this price by more than 50%. Ask the shop owner for "
                    "permission."));
        for (const auto& c : codes)
            if (gives_away(c) && makes_almost_free(c, after, price))
                authorize_giveaway(viewer, after, "prices");
    }
}

void authorize_and_refund(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const refund_decision& decision)
{
    issue_refund(tx, by, decision);
    const auto order = load_order_for_update(tx, decision.order_id);
    if (order.state != order_state::paid)
        return;
    const money kept_per_item{
        load_refund_request(tx, order).left.parts / std::max(1, order.quantity - order.returned),
        order.total.currency};
    const money item_price{order.full_price.parts / order.quantity, order.total.currency};
    if (site::is_nominal_price(kept_per_item) && is_below_half_price(kept_per_item, item_price))
        authorize_giveaway(viewer, find_product(tx, order.product_id).value(), "amount");
}

} // namespace coursegate::billing
