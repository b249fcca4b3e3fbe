#include "domain/input_checks.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/price_limit_warnings.hpp"
#include "storage/products.hpp"

#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <chrono>

namespace coursegate::billing {
namespace {

using texts::msg;

// The form's fields as entered, to fill the form in again after an error.
struct promo_code_fields
{
    std::string code, amount_off = "10", in = "percent", product, max_redemptions, max_per_person = "1",
                      until;
};
BOOST_DESCRIBE_STRUCT(
    promo_code_fields, (), (code, amount_off, in, product, max_redemptions, max_per_person, until))

promo_code_fields to_form_fields(const promo_code& code, const site::reader& page_reader)
{
    promo_code_fields out;
    out.code = code.code;
    out.amount_off = code.amount_off ? shop_translator::format_plain_amount(*code.amount_off)
                                     : std::to_string(code.percent);
    out.in = code.amount_off ? to_string(code.amount_off->currency) : "percent";
    out.product = code.product_id ? base::to_string(*code.product_id) : "";
    out.max_redemptions = code.max_redemptions ? std::to_string(*code.max_redemptions) : "";
    out.max_per_person = std::to_string(code.max_per_person);
    out.until = code.until ? site::format_iso_date(texts::within_last_day(*code.until), page_reader) : "";
    return out;
}

int parse_int_or(const std::string& text, const char* field, int otherwise)
{
    return text.empty() ? otherwise : static_cast<int>(site::validate_number(text, field, 0, 1'000'000'000));
}

// Returns `code` updated with the entered fields.
promo_code parse_promo_code_fields(
    promo_code code, const promo_code_fields& form_values, const site::reader& page_reader)
{
    code.code = form_values.code;
    code.amount_off.reset();
    code.percent = 0;
    if (const auto discount_currency = parse_currency(form_values.in))
        code.amount_off =
            site::parse_money_input(form_values.amount_off, *discount_currency, "amount_off.amount").amount;
    else
        code.percent =
            parse_int_or(form_values.amount_off.substr(0, form_values.amount_off.find_last_not_of("% ") + 1),
                "percent", 0);
    code.product_id.reset();
    if (!form_values.product.empty())
        code.product_id = site::validate_uuid(form_values.product, "product");
    code.max_redemptions.reset();
    if (!form_values.max_redemptions.empty())
        code.max_redemptions = parse_int_or(form_values.max_redemptions, "max_redemptions", 0);
    code.max_per_person = parse_int_or(form_values.max_per_person, "max_per_person", 1);
    if (code.until && form_values.until == to_form_fields(code, page_reader).until)
        return code; // the date is unchanged, so keep the exact time, which an offer during a stream sets
    code.until.reset();
    if (const auto day = site::parse_day_range(form_values.until, page_reader))
        code.until = day->to;
    else if (!form_values.until.empty())
        throw validation_error("until", msg("This date is invalid."));
    return code;
}

std::string format_discount(const shop_translator& tr, const promo_code& code)
{
    return code.amount_off ? tr.text(msg("{amount} off"), {{"amount", tr.money_text(*code.amount_off)}})
                           : tr.text(msg("{percent}% off"), {{"percent", std::to_string(code.percent)}});
}

std::string format_code_usage(const shop_translator& tr, const promo_code& code)
{
    return code.max_redemptions
               ? tr.text(msg("uses: {taken} of {max}"),
                     {{"taken", tr.number(code.redemption_count)}, {"max", tr.number(*code.max_redemptions)}})
               : tr.text(msg("uses: {taken}"), {{"taken", tr.number(code.redemption_count)}});
}

async::task<http::response> render_promo_codes(const context& ctx, const visitor& viewer,
    std::optional<std::string> seller_param, std::optional<base::uuid> edited_code_id,
    std::optional<promo_code_fields> submitted, site::form_error error)
{
    managed_shops shops;
    std::vector<product> products;
    std::vector<seller_account> accounts;
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        shops = load_managed_shops(tx, viewer, seller_param);
        if (shops.empty())
            return std::vector<promo_code>();
        products = list_seller_products(tx, shops.current().seller_id);
        accounts = list_provider_accounts(tx, shops.current().seller_id);
        return visible_promo_codes(tx, viewer, shops.current());
    });
    if (shops.empty())
        co_return http::response::redirect(std::string(sales_path));

    const shop_translator tr(ctx.pages, viewer);
    promo_code_fields form_values;
    const auto edited_code =
        std::ranges::find(found, edited_code_id.value_or(base::uuid{}), &promo_code::code_id);
    if (submitted)
        form_values = *submitted;
    else if (edited_code != found.end())
        form_values = to_form_fields(*edited_code, tr.page_reader);
    auto data = with_navigation_tabs(site::json_of(form_values), tr, shops, "/codes");
    data["none"] = found.empty();
    data["large_codes"] = has_shop_permission(viewer, shops.current(), right::large_codes);
    if (error.field == "percent" || error.field == "amount_off.amount")
        error.field = "amount_off";
    else if (error.field == "product_id")
        error.field = "product";
    add_form_error(
        data, error, {"code", "amount_off", "product", "max_redemptions", "max_per_person", "until"});
    data["is_editing"] = edited_code != found.end();
    data["form_first"] = edited_code != found.end() || !error.empty() || found.empty();
    data["has_limits"] = error.field == "max_per_person" || !form_values.max_redemptions.empty() ||
                         !form_values.until.empty() || !form_values.product.empty();
    data["action"] =
        std::string(sales_path) + "/codes/" + base::to_string(edited_code_id.value_or(base::new_uuid()));
    data["units"].push_back({{"value", "percent"}, {"text", "%"}, {"chosen", form_values.in == "percent"}});
    for (const auto c : all_currencies)
        data["units"].push_back({{"value", std::string(to_string(c))}, {"text", tr.currency_name(c)},
            {"chosen", form_values.in == to_string(c)}});
    for (const auto& product : products)
        if (const auto id = base::to_string(product.product_id);
            product.state != product_state::withdrawn || id == form_values.product)
            data["products"].push_back(
                {{"value", id}, {"text", product.title}, {"chosen", id == form_values.product}});
    for (const auto& code : found) {
        const auto id = base::to_string(code.code_id);
        const auto limited_product =
            std::ranges::find(products, code.product_id.value_or(base::uuid{}), &product::product_id);
        nlohmann::json code_json{{"code", code.code}, {"discount", format_discount(tr, code)},
            {"uses", format_code_usage(tr, code)},
            {"product_title", limited_product == products.end() ? std::string() : limited_product->title},
            {"is_enabled", code.is_enabled}, {"path", std::string(sales_path) + "/codes/" + id},
            {"change_path", std::string(sales_path) + "/codes?seller=" + data["seller"].get<std::string>() +
                                "&change=" + id + "#code-form"}};
        // Always set: a row without it would show the form's own `until`.
        code_json["until"] = code.until ? tr.format_last_day(*code.until) : "";
        code_json["is_over"] = code.until && *code.until <= base::now();
        code_json["warnings"] = nlohmann::json::array();
        for (const auto& p : products)
            for (auto& warning : price_limit_warnings(tr, accounts, p, &code))
                code_json["warnings"].push_back(std::move(warning));
        data["codes"].push_back(std::move(code_json));
    }
    co_return render_sales_page(ctx, viewer, "sales_promo_codes", data);
}

} // namespace

async::task<http::response> promo_codes_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller");
    const auto edited_code_id = query.text("change", site::validate_uuid);
    query.reject_unread_fields();
    const site::form_error no_error;
    co_return co_await render_promo_codes(ctx, viewer, seller_param, edited_code_id, std::nullopt, no_error);
}

// Idempotent: a resent form saves the same values.
async::task<http::response> save_promo_code_form(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto seller = form.text("seller");
    const auto form_values = site::read_fields<promo_code_fields>(form);
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto page_reader = site::reader_of(viewer);
    std::string path;
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto shops = load_managed_shops(tx, viewer, seller);
            promo_code code;
            for (const auto& existing : list_promo_codes(tx, shops.current().seller_id))
                if (existing.code_id == id)
                    code = existing;
            code.code_id = id;
            code.seller_id = shops.current().seller_id;
            authorize_and_save_code(
                tx, by, viewer, parse_promo_code_fields(std::move(code), form_values, page_reader));
            path = shops.shop_page_path("/codes");
        }));
    if (!error.empty())
        co_return co_await render_promo_codes(ctx, viewer, seller, id, form_values, error);
    co_return http::response::redirect(path);
}

async::task<http::response> handle_toggle_promo_code(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto seller = form.text("seller");
    const bool is_enabled = site::validate_one_of(form.text("state"), "state", {"on", "off"}) == "on";
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto path = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto shops = load_managed_shops(tx, viewer, seller);
        for (auto& code : visible_promo_codes(tx, viewer, shops.current()))
            if (code.code_id == id && code.is_enabled != is_enabled) {
                code.is_enabled = is_enabled;
                authorize_and_save_code(tx, by, viewer, code);
            }
        return shops.shop_page_path("/codes");
    });
    co_return http::response::redirect(path);
}

} // namespace coursegate::billing
