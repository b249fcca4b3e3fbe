#include "handlers/api/serialization.hpp"

#include "domain/input_checks.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::billing {

nlohmann::json json_of(const product& p)
{
    auto out = site::json_of(p);
    out.update({{"term", json_of(p.term)}, {"days", json_or_null(p.days)}, {"prices", json_of(p.prices)}});
    out["unlock_mode"] = json_of(p.opens);
    out["contents"] = nlohmann::json::array();
    for (const auto& c : p.contents)
        out["contents"].push_back({{"course_id", c.course_id}, {"module_id", json_or_null(c.module_id)},
            {"lesson_id", json_or_null(c.lesson_id)}, {"item_id", json_or_null(c.item_id)}});
    return out;
}

nlohmann::json json_of(const promo_code& c)
{
    auto out = site::json_of(c);
    out.update({{"percent", json_or_null(c.percent)}, {"amount_off", json_of(c.amount_off)}});
    return out;
}

nlohmann::json json_of(const order& o)
{
    return {{"order_id", json_of(o.order_id)}, {"number", o.number}, {"seller_id", json_of(o.seller_id)},
        {"product_id", json_of(o.product_id)}, {"user_id", json_of(o.user_id)}, {"email", o.email},
        {"title", o.title}, {"total", json_of(o.total)}, {"code", json_or_null(o.code)},
        {"state", json_of(o.state)}, {"is_complimentary", o.is_complimentary}, {"is_test", o.is_test},
        {"created_at", json_of(o.created_at)}, {"paid_at", json_of(o.paid_at)},
        {"ends_at", json_of(o.ends_at)}, {"unlock_mode", json_of(o.opens)}, {"quantity", o.quantity},
        {"returned", o.returned}, {"tracking_tag", json_or_null(o.tracking_tag)}};
}

money parse_money_body(site::body_reader& body)
{
    const auto in = validate_currency(body.text("currency"), body.field_path("currency"));
    const auto out = parse_money(body.text("amount"), in);
    if (!out)
        throw site::invalid(body.field_path("amount"), "Enter an amount such as 1500 or 1500.50.");
    return *out;
}

seller resolve_seller(
    db::transaction& tx, const site::visitor& who, const std::optional<std::string>& seller_id)
{
    const auto may = site::rights_of(who, site::right::sales);
    if (seller_id)
        return load_visible_seller(tx, may, site::validate_uuid(*seller_id, "seller_id"));
    auto all = list_sellers(tx, may);
    if (all.size() != 1)
        throw site::request_error(site::error_kind::invalid, site::slug::missing_field,
            all.empty() ? "No seller exists yet. Create one at /admin/sales."
                        : "You have access to several sellers. Specify one.",
            "seller_id");
    return std::move(all.front());
}

} // namespace coursegate::billing
