// The form for a seller's legal details and terms of sale.
#include "domain/input_checks.hpp"
#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/sellers/seller_terms.hpp"

#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <charconv>

namespace coursegate::billing {
namespace {

struct terms_fields
{
    struct refund_tier
    {
        std::string days, percent;
    };
    std::optional<business_type> kind;
    seller_terms texts; // without its kind and its refund schedule
    std::array<refund_tier, 3> scale;
};

std::int64_t parse_refund_tier_value(const std::string& text, std::int64_t max_value)
{
    std::int64_t out = 0;
    const auto* end = text.data() + text.size();
    if (std::from_chars(text.data(), end, out).ptr != end || out < 1 || out > max_value)
        throw validation_error(
            "scale", texts::msg("Each row needs a number of days (1 to 365) and a percentage (1 to 100)."));
    return out;
}

seller_terms parse_terms_fields(const terms_fields& form_values)
{
    auto out = form_values.texts;
    for (const auto& [days, percent] : form_values.scale)
        if (!days.empty() || !percent.empty()) {
            out.refund_tier_days.push_back(parse_refund_tier_value(days, 365));
            out.refund_tier_percents.push_back(parse_refund_tier_value(percent, 100));
        }
    if (!form_values.kind)
        throw validation_error("kind", texts::msg("Select your business type."));
    out.kind = *form_values.kind;
    return out;
}

async::task<http::response> render_terms_form(const context& ctx, const visitor& viewer,
    std::optional<std::string> seller_param, std::optional<terms_fields> submitted, site::form_error error)
{
    std::optional<seller_terms> saved;
    const auto shops = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_managed_shops(tx, viewer, seller_param);
        if (!out.empty())
            saved = find_seller_terms(tx, out.current().seller_id);
        return out;
    });
    if (shops.empty())
        co_return http::response::redirect(std::string(sales_path));
    auto form_values = submitted.value_or(terms_fields{});
    if (!submitted && saved) {
        form_values.kind = saved->kind;
        form_values.texts = *saved;
        for (std::size_t i = 0; i < saved->refund_tier_days.size(); ++i)
            form_values.scale.at(i) = {
                std::to_string(saved->refund_tier_days[i]), std::to_string(saved->refund_tier_percents[i])};
    }
    const shop_translator tr(ctx.pages, viewer);
    const auto& entered_texts = form_values.texts;
    nlohmann::json data{{"legal_name", entered_texts.legal_name}, {"tax_number", entered_texts.tax_number},
        {"offer", entered_texts.offer}, {"refunds", entered_texts.refunds},
        {"privacy", entered_texts.privacy}, {"overview", shops.shop_page_path("")},
        {"seller", base::to_string(shops.current().seller_id)},
        {"public_path", saved ? path_of_shop(shops.current().seller_id) + "/terms" : std::string()}};
    for (const auto& [kind, name] : base::enumerators<business_type>)
        data["kinds"].push_back(
            {{"value", name}, {"text", business_type_label(tr, kind)}, {"chosen", form_values.kind == kind}});
    for (std::size_t i = 0; i < form_values.scale.size(); ++i)
        data["steps"].push_back({{"line", i + 1}, {"days", form_values.scale[i].days},
            {"percent", form_values.scale[i].percent}});
    add_form_error(data, error, {"kind", "legal_name", "tax_number", "offer", "scale", "refunds", "privacy"});
    co_return render_sales_page(ctx, viewer, "sales_terms", data);
}

} // namespace

async::task<http::response> terms_form_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto seller_param = query.text("seller");
    query.reject_unread_fields();
    const site::form_error no_error;
    co_return co_await render_terms_form(ctx, viewer, seller_param, std::nullopt, no_error);
}

// A resent form saves the same terms again.
async::task<http::response> save_terms_form(const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    const auto seller_param = form.text("seller");
    terms_fields form_values;
    form_values.kind = base::find_enum<business_type>(form.text_or("kind", ""));
    form_values.texts = {business_type{}, form.text("legal_name"), form.text("tax_number"),
        form.text("offer"), form.text_or("refunds", ""), form.text("privacy")};
    for (std::size_t i = 0; i < form_values.scale.size(); ++i) {
        const auto line = std::to_string(i + 1);
        form_values.scale[i] = {
            form.text_or(("days-" + line).c_str(), ""), form.text_or(("percent-" + line).c_str(), "")};
    }
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string path;
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto shops = load_managed_shops(tx, viewer, seller_param);
            save_seller_terms(tx, by, shops.current().seller_id, parse_terms_fields(form_values));
            path = shops.shop_page_path("");
        }));
    if (!error.empty())
        co_return co_await render_terms_form(ctx, viewer, seller_param, form_values, error);
    co_return http::response::redirect(path);
}

} // namespace coursegate::billing
