#include "handlers/api/serialization.hpp"

#include "domain/input_checks.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::billing {

nlohmann::json json_of(const product& product)
{
    auto out = site::json_of(product);
    out.update({{"term", json_of(product.term)}, {"days", json_or_null(product.days)},
        {"prices", json_of(product.prices)}});
    out["unlock_mode"] = json_of(product.unlock_mode);
    out["contents"] = nlohmann::json::array();
    for (const auto& c : product.contents)
        out["contents"].push_back({{"course_id", c.course_id}, {"module_id", json_or_null(c.module_id)},
            {"lesson_id", json_or_null(c.lesson_id)}, {"item_id", json_or_null(c.item_id)}});
    return out;
}

nlohmann::json json_of(const promo_code& code)
{
    auto out = site::json_of(code);
    out.update({{"percent", json_or_null(code.percent)}, {"amount_off", json_of(code.amount_off)}});
    return out;
}

nlohmann::json json_of(const order& order)
{
    return {{"order_id", json_of(order.order_id)}, {"number", order.number},
        {"seller_id", json_of(order.seller_id)}, {"product_id", json_of(order.product_id)},
        {"user_id", json_of(order.user_id)}, {"email", order.email}, {"title", order.title},
        {"total", json_of(order.total)}, {"code", json_or_null(order.code)}, {"state", json_of(order.state)},
        {"is_complimentary", order.is_complimentary}, {"is_test", order.is_test},
        {"created_at", json_of(order.created_at)}, {"paid_at", json_of(order.paid_at)},
        {"ends_at", json_of(order.ends_at)}, {"unlock_mode", json_of(order.unlock_mode)},
        {"quantity", order.quantity}, {"returned", order.returned},
        {"tracking_tag", json_or_null(order.tracking_tag)}};
}

money parse_money_body(site::body_reader& body)
{
    const auto amount_currency = validate_currency(body.text("currency"), body.field_path("currency"));
    const auto out = parse_money(body.text("amount"), amount_currency);
    if (!out)
        throw site::invalid(body.field_path("amount"), "Enter an amount such as 1500 or 1500.50.");
    return *out;
}

seller resolve_seller(
    db::transaction& tx, const site::visitor& viewer, const std::optional<std::string>& seller_id)
{
    const auto rights = site::rights_of(viewer, site::right::sales);
    if (seller_id)
        return load_visible_seller(tx, rights, site::validate_uuid(*seller_id, "seller_id"));
    auto all = list_sellers(tx, rights);
    if (all.size() != 1)
        throw site::request_error(site::error_kind::invalid, site::slug::missing_field,
            all.empty() ? "No seller exists yet. Create one at /admin/sales."
                        : "You have access to several sellers. Specify one.",
            "seller_id");
    return std::move(all.front());
}

} // namespace coursegate::billing
