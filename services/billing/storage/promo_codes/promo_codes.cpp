#include "domain/input_checks.hpp"
#include "domain/promo_code_pricing.hpp"
#include "storage/products.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/shop_quotas.hpp"

#include "coursegate/base/discount.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {

namespace {

using texts::msg;

constexpr db::statement select_codes_of_seller{"billing.select_codes_of_seller",
    "select * from billing.promo_codes where seller_id = $1 order by created_at desc, code_id desc"};

constexpr db::statement select_code_named{
    "billing.select_code_named", "select * from billing.promo_codes where seller_id = $1 and code = $2"};

constexpr db::statement select_code{
    "billing.select_code", "select * from billing.promo_codes where code_id = $1 for update"};

// Serializes two saves of the same code, without blocking orders.
constexpr db::statement lock_seller{
    "billing.lock_seller", "select from billing.sellers where seller_id = $1 for no key update"};

constexpr db::statement upsert_code{"billing.upsert_code", R"(
    insert into billing.promo_codes (code_id, seller_id, code, percent, amount, currency, product_id, max_redemptions, max_per_person,
      until, is_enabled)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
    on conflict (code_id) do update set code = excluded.code, percent = excluded.percent, amount = excluded.amount,
      currency = excluded.currency, product_id = excluded.product_id, max_redemptions = excluded.max_redemptions,
      max_per_person = excluded.max_per_person, until = excluded.until, is_enabled = excluded.is_enabled)"};

promo_code read_promo_code(const pqxx::row& row)
{
    auto out = db::read<promo_code>(row);
    out.percent = db::get_optional<int>(row, "percent").value_or(0);
    if (const auto amount = db::get_optional<std::int64_t>(row, "amount"))
        out.amount_off = money{*amount, parse_currency(db::get<std::string>(row, "currency")).value()};
    return out;
}

promo_code validate_promo_code(db::transaction& tx, promo_code code)
{
    code.code = normalize_promo_code(code.code);
    // Letters of any language, but no ambiguous punctuation.
    const auto is_allowed = [](char x) {
        return x < 0 || (x >= 'A' && x <= 'Z') || (x >= '0' && x <= '9') || x == '-' || x == '_';
    };
    const auto length = site::utf8_length(code.code);
    if (length < 3 || length > 32 || !std::ranges::all_of(code.code, is_allowed))
        throw validation_error("code", msg("Use 3 to 32 letters, digits or hyphens, for example SPRING-20."));
    if (code.amount_off ? code.amount_off->parts <= 0 : code.percent < 1 || code.percent > 100)
        throw validation_error(code.amount_off ? "amount_off.amount" : "percent",
            code.amount_off ? msg("Enter a discount amount greater than 0.")
                            : msg("Enter a discount percentage from 1 to 100."));
    if (code.max_redemptions && (*code.max_redemptions < 1 || *code.max_redemptions < code.redemption_count))
        throw validation_error("max_redemptions",
            msg("The usage limit must be at least 1 and no lower than the current number of uses ({n})."),
            {{"n", std::to_string(code.redemption_count)}});
    if (code.max_per_person < 1)
        throw validation_error("max_per_person", msg("The usage limit per buyer must be at least 1."));
    if (code.product_id) {
        const auto p = find_product(tx, *code.product_id);
        if (!p || p->seller_id != code.seller_id)
            throw validation_error("product_id", msg("Product not found."));
    }
    if (const auto duplicate = find_promo_code(tx, code.seller_id, code.code);
        duplicate && duplicate->code_id != code.code_id)
        throw validation_error("code", msg("This promo code already exists."));
    return code;
}

nlohmann::json promo_code_audit_json(const promo_code& code)
{
    nlohmann::json out{
        {"code", code.code}, {"is_enabled", code.is_enabled}, {"max_per_person", code.max_per_person}};
    if (code.amount_off)
        out["amount_off"] =
            to_decimal_string(*code.amount_off) + " " + std::string(to_string(code.amount_off->currency));
    else
        out["percent"] = code.percent;
    if (code.product_id)
        out["product"] = base::to_string(*code.product_id);
    if (code.max_redemptions)
        out["max_redemptions"] = *code.max_redemptions;
    if (code.until)
        out["until"] = base::to_iso8601(*code.until);
    return out;
}

} // namespace

std::vector<promo_code> list_promo_codes(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<promo_code> out;
    for (const auto& r : tx.exec(select_codes_of_seller, seller_id))
        out.push_back(read_promo_code(r));
    return out;
}

std::optional<promo_code> find_promo_code(
    db::transaction& tx, const base::uuid& seller_id, std::string_view raw_code)
{
    const auto found = tx.exec(select_code_named, seller_id, normalize_promo_code(raw_code));
    return found.empty() ? std::nullopt : std::optional(read_promo_code(found[0]));
}

void save_promo_code(db::transaction& tx, const site::actor& by, const promo_code& params)
{
    tx.exec(lock_seller, params.seller_id);
    const auto found = tx.exec(select_code, params.code_id);
    std::optional<promo_code> before;
    if (!found.empty())
        before = read_promo_code(found[0]);
    if (before && before->seller_id != params.seller_id)
        throw site::not_found("Promo code not found.", "code_id");
    if (!before)
        check_promo_code_quota(tx, params.seller_id);
    auto candidate = params;
    candidate.redemption_count = before ? before->redemption_count : 0;
    const auto code = validate_promo_code(tx, std::move(candidate));
    if (code.until && *code.until <= base::now() && !(before && before->until == code.until))
        throw validation_error("until", msg("The end date of a promo code cannot be in the past."));
    const auto amount = code.amount_off ? std::optional(code.amount_off->parts) : std::nullopt;
    const auto currency_code =
        code.amount_off ? std::optional(std::string(to_string(code.amount_off->currency))) : std::nullopt;
    const auto percent = code.amount_off ? std::nullopt : std::optional(code.percent);
    tx.exec(upsert_code, code.code_id, code.seller_id, code.code, percent, amount, currency_code,
        code.product_id, code.max_redemptions, code.max_per_person, code.until, code.is_enabled);
    site::write_audit(tx, "billing", by, before ? "code.change" : "code.create",
        seller_audit_target(tx, code.seller_id, "code/" + code.code),
        before ? promo_code_audit_json(*before) : nlohmann::json(), promo_code_audit_json(code));
}

money discounted_price(const money& price, const promo_code& code)
{
    return base::discounted_price(price, code.percent, code.amount_off);
}

} // namespace coursegate::billing
