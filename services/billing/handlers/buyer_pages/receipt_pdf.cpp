#include "handlers/buyer_pages/receipt_pdf.hpp"

#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "storage/payments.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/seller_terms.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/pdf/sheet.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"

#include <unicode/rbnf.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace coursegate::billing {
namespace {

using texts::msg;

// `is_feminine`: the counted noun is feminine, as in "двадцать одна".
std::string spell_out_number(std::int64_t number, const std::string& language, bool is_feminine)
{
    UErrorCode status = U_ZERO_ERROR;
    icu::RuleBasedNumberFormat formatter(icu::URBNF_SPELLOUT, icu::Locale(language.c_str()), status);
    if (U_SUCCESS(status) && language != "en")
        formatter.setDefaultRuleSet(
            is_feminine ? u"%spellout-cardinal-feminine" : u"%spellout-cardinal-masculine", status);
    icu::UnicodeString in_words;
    formatter.format(number, in_words);
    std::string out;
    in_words.toTitle(nullptr, icu::Locale(language.c_str()), U_TITLECASE_NO_LOWERCASE | U_TITLECASE_SENTENCES)
        .toUTF8String(out);
    return out;
}

// "Одна тысяча пятьсот рублей 00 копеек". Empty for cryptocurrencies, which nobody spells out.
std::string spell_out_amount(const site::page_translator& tr, const money& amount)
{
    const auto major_units = amount.currency == currency::stars ? amount.parts : amount.parts / 100;
    const bool is_feminine = amount.currency == currency::uah || amount.currency == currency::stars;
    const auto digits = std::to_string(amount.parts % 100 + 100).substr(1);
    const texts::values values{
        {"words", spell_out_number(major_units, tr.language(), is_feminine)}, {"cents", digits}};
    switch (amount.currency) {
    case currency::rub:
        return tr.plural(
            msg("{words} ruble {cents} kopecks"), msg("{words} rubles {cents} kopecks"), major_units, values);
    case currency::uah:
        return tr.plural(msg("{words} hryvnia {cents} kopiykas"), msg("{words} hryvnias {cents} kopiykas"),
            major_units, values);
    case currency::usd:
        return tr.plural(
            msg("{words} dollar {cents} cents"), msg("{words} dollars {cents} cents"), major_units, values);
    case currency::eur:
        return tr.plural(
            msg("{words} euro {cents} cents"), msg("{words} euros {cents} cents"), major_units, values);
    case currency::stars:
        return tr.plural(msg("{words} Telegram Star"), msg("{words} Telegram Stars"), major_units, values);
    case currency::usdt:
    case currency::ton:
        break;
    }
    return {};
}

struct receipt_view
{
    billing::order order;
    std::optional<seller> sold_by;
    std::optional<seller_terms> terms; // as the checkout showed them
    std::optional<payment> paid_by;
    std::vector<refund> refunds;
};

receipt_view load_receipt_view(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    receipt_view out;
    out.order = load_own_order(tx, viewer, order_id);
    if (!out.order.paid_at || out.order.total.parts == 0)
        throw site::request_error(
            site::error_kind::not_found, site::slug::not_found, "This order has no payments.");
    out.sold_by = find_seller(tx, out.order.seller_id);
    out.terms = find_seller_terms(tx, out.order.seller_id, out.order.created_at);
    for (auto& p : list_order_payments(tx, order_id))
        if (p.state == payment_state::succeeded)
            out.paid_by = std::move(p);
    out.refunds = list_order_refunds(tx, order_id);
    return out;
}

pdf::sheet render_receipt_pdf(
    const site::page_translator& tr, const receipt_view& view, const visitor& viewer)
{
    const auto& order = view.order;
    pdf::sheet out;
    out.heading = tr.text(msg("Receipt for order {number}"), {{"number", std::to_string(order.number)}});
    out.heading = with_test_suffix(tr, out.heading, order.is_test);
    out.below_heading = tr.format_day(*order.paid_at);
    const auto add = [&](std::string_view name, std::string value) {
        if (!value.empty())
            out.rows.emplace_back(tr.text(name), std::move(value));
    };
    const auto name = reader_of(viewer).name.value_or("");
    add(msg("Seller"), view.terms     ? view.terms->legal_name
                       : view.sold_by ? view.sold_by->name
                                      : std::string());
    add(msg("Tax ID"), view.terms ? view.terms->tax_number : std::string());
    add(msg("Contact"), view.sold_by ? view.sold_by->contact : std::string());
    add(msg("Buyer"), name.empty() || name == order.email
                          ? order.email
                          : name + (order.email.empty() ? "" : ", " + order.email));
    add(msg("Purchase"), order.title);
    if (order.quantity > 1)
        add(msg("Quantity"),
            std::to_string(order.quantity) + " × " +
                format_money(
                    {order.full_price.parts / order.quantity, order.full_price.currency}, tr.language()));
    add(msg("How videos unlock"), unlock_mode_text(tr, order.unlock_mode));
    if (order.ends_at)
        add(msg("Access until"), tr.format_last_day(*order.ends_at));
    if (order.full_price != order.total) {
        add(msg("Price"), format_money(order.full_price, tr.language()));
        add(msg("Promo code"), order.code);
    }
    if (view.paid_by)
        add(msg("Paid"), payment_method_label(tr, view.paid_by->provider));
    for (const auto& r : view.refunds)
        if (r.returned_at)
            add(msg("Refund"), format_money(r.amount, tr.language()) + ", " + tr.format_day(*r.returned_at));
    out.sum = tr.text(msg("Total: {amount}"), {{"amount", format_money(order.total, tr.language())}});
    out.below_sum = spell_out_amount(tr, order.total);
    out.foot =
        tr.text(msg("This receipt confirms your payment. If a fiscal receipt is required by law, the payment "
                    "provider or the seller will email it to you."));
    out.language = tr.language();
    out.made_at = *order.paid_at;
    return out;
}

} // namespace

async::task<http::response> download_receipt(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    const auto facts = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_receipt_view(tx, viewer, order_id); });
    const site::page_translator tr(ctx.pages, viewer);
    auto out =
        http::response::text(200, pdf::render(render_receipt_pdf(tr, facts, viewer)), "application/pdf");
    out.headers.set(
        "Content-Disposition", "inline; filename=\"receipt-" + std::to_string(facts.order.number) + ".pdf\"");
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

} // namespace coursegate::billing
