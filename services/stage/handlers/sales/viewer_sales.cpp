// The viewer's offer card, and the tip form, which continues to billing's checkout.
#include "handlers/sales/routes.hpp"
#include "storage/playback_auth/viewing_sessions.hpp"
#include "storage/sales/offers.hpp"
#include "storage/sales/tips.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::stage {
namespace {

bool pays_in_stars(const visitor& viewer)
{
    return viewer.is_in_mini_app(); // Telegram allows no other currency there
}

// The currency that the viewer most likely pays in comes first, as in billing's shop.
std::vector<std::string> preferred_currencies(const visitor& viewer)
{
    std::vector<std::string> out{"EUR", "USD", "RUB", "UAH", "USDT", "TON", "XTR"};
    const auto own = std::ranges::find(out, pays_in_stars(viewer)     ? "XTR"
                                            : viewer.language == "ru" ? "RUB"
                                            : viewer.language == "uk" ? "UAH"
                                                                      : "EUR");
    std::rotate(out.begin(), own, own + 1);
    return out;
}

base::money offer_price(const nlohmann::json& offer, const std::string& currency)
{
    return {offer.at("prices").at(currency).get<std::int64_t>(), base::parse_currency(currency).value()};
}

nlohmann::json offer_unless_redundant(const nlohmann::json& offer, const std::vector<std::string>& redundant)
{
    for (const auto& path : redundant)
        if (!offer.is_null() && offer.at("path").get<std::string>().starts_with(path))
            return nullptr;
    return offer;
}

// Null if the viewer can't send tips. The form of a closed chat is hidden until a batch opens the chat.
nlohmann::json tip_form_data(db::transaction& tx, const stream& stream, const visitor& viewer)
{
    const auto accepted_currencies = find_tip_product(tx, stream.show_id).value_or(tip_product{}).currencies;
    auto choices = nlohmann::json::array();
    for (const auto& currency : preferred_currencies(viewer))
        if (std::ranges::count(accepted_currencies, currency) > 0 &&
            (currency == "XTR" || !pays_in_stars(viewer)))
            choices.push_back({{"code", currency}, {"is_stars", currency == "XTR"}});
    const auto restrictions = load_tip_restrictions(tx, stream.show_id, viewer.user_id);
    if (choices.empty() || restrictions.is_banned)
        return nullptr;
    return {{"action", stream.viewer_page_path() + "/tips"}, {"choices", choices},
        {"is_closed", restrictions.is_closed}};
}

stream require_viewable_stream(db::transaction& tx, const visitor& viewer, const base::uuid& show_id)
{
    if (!find_viewer_access(tx, show_id, viewer.user_id))
        throw site::not_found("Event not found.");
    return require_stream(tx, show_id);
}

// Nothing is ordered yet. After a crash the viewer sends the form again, and the last message is used.
async::task<http::response> handle_tip_form(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto amount = form.text("amount");
    const auto currency = form.text("currency");
    const auto text = form.text_or("comment", "");
    const bool is_anonymous = form.text_or("is_anonymous", "") == "on";
    form.reject_unread_fields();
    std::string next_url;
    nlohmann::json data;
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto stream = require_viewable_stream(tx, viewer, show_id);
            data = {{"title", stream.title}, {"path", stream.viewer_page_path()},
                {"tip", tip_form_data(tx, stream, viewer)}};
            const auto item = save_tip_message(tx, show_id, viewer.user_id, text, is_anonymous);
            if (std::ranges::count(item.currencies, currency) == 0)
                throw site::validation_error(
                    "currency", texts::msg("The seller does not accept this payment method."));
            // Checks only the format: billing checks the minimum and maximum.
            site::parse_money_input(amount, base::parse_currency(currency).value(), "amount");
            next_url = "/shop/" + base::to_string(item.product_id) + "?from=live-" +
                       std::to_string(stream.number) + "&amount=" + base::percent_encode(amount) +
                       "&currency=" + currency;
        }));
    if (error.empty())
        co_return http::response::redirect(next_url);
    data["error"] = error;
    co_return to_response(ctx.pages.render_content("live_tip", data, reader_of(viewer)), 422);
}

async::task<http::response> viewer_offer_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto offer = offer_json(tx, require_viewable_stream(tx, viewer, show_id).show_id);
        return nlohmann::json{
            {"offer", offer_unless_redundant(offer, redundant_product_paths(tx, viewer.user_id))}};
    }));
}

async::task<http::response> prepare_tip_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::body_reader body(request);
    const auto text = body.optional_text("comment").value_or("");
    const bool is_anonymous = body.optional_flag("is_anonymous").value_or(false);
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto item = save_tip_message(
            tx, require_viewable_stream(tx, viewer, show_id).show_id, viewer.user_id, text, is_anonymous);
        return site::json_response(
            200, {{"product_id", base::to_string(item.product_id)}, {"currencies", item.currencies}});
    });
}

nlohmann::json decimal_prices(const nlohmann::json& offer)
{
    auto out = nlohmann::json::object();
    for (const auto& price : offer.at("prices").items())
        out[price.key()] = base::to_decimal_string(offer_price(offer, price.key()));
    return out;
}

} // namespace

// live_offer.js builds the same card from a batch.
nlohmann::json offer_card_data(
    const context& ctx, const stream& stream, const nlohmann::json& offer, const visitor& viewer)
{
    const auto currencies = preferred_currencies(viewer);
    nlohmann::json card{{"is_shown", !offer.is_null()}, {"offer", offer.dump()}, {"currencies", currencies},
        {"now", base::to_iso8601(base::now())}};
    if (offer.is_null())
        return card;
    const site::page_translator tr(ctx.pages, viewer);
    const auto currency =
        std::ranges::find_if(currencies, [&](const auto& c) { return offer.at("prices").contains(c); });
    const auto price_in = [&](const nlohmann::json& item) {
        const auto price = offer_price(item, *currency);
        return price.parts == 0 ? tr.text(texts::msg("Free")) : base::format_money(price, viewer.language);
    };
    const auto& left = offer.at("seats_left");
    card.update({{"product", offer.at("title")}, {"product_path", offer.at("path")},
        {"price", price_in(offer)}, {"is_sold_out", left == 0},
        {"seats_left", left.is_null() || left == 0 ? std::string() : left.dump()}});
    const auto term = offer.value("renewal_terms", nlohmann::json::object()).value(*currency, "");
    card.update({{"is_monthly", term == "month"}, {"is_yearly", term == "year"}});
    const auto& discount = offer.at("discount");
    if (discount.is_null() || !discount.at("prices").contains(*currency))
        return card;
    const auto code = discount.at("code").get<std::string>();
    card.update({{"code", code}, {"regular_price", price_in(offer)}, {"price", price_in(discount)},
        {"product_path", offer.at("path").get<std::string>() + "&code=" + base::percent_encode(code)}});
    if (const auto& until = discount.at("until"); !until.is_null())
        card["deadline"] =
            tr.format_event_time(site::validate_time(until.get<std::string>(), "until"), {stream.time_zone});
    return card;
}

nlohmann::json offer_json(db::transaction& tx, const base::uuid& show_id)
{
    auto offer = load_current_offer(tx, show_id);
    if (offer.is_null())
        return offer;
    offer["prices"] = decimal_prices(offer);
    if (auto& discount = offer["discount"]; !discount.is_null())
        discount["prices"] = decimal_prices(discount);
    return offer;
}

void add_offer_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts)
{
    // All viewers share the batches, so the page itself must know which later offers to skip.
    const auto redundant = redundant_product_paths(tx, viewer.user_id);
    data["offer_card"] = offer_card_data(
        ctx, stream, offer_unless_redundant(load_current_offer(tx, stream.show_id), redundant), viewer);
    data["offer_card"]["redundant"] = redundant;
    data["offer_card"]["pays_in_stars"] = pays_in_stars(viewer);
    data["offer_card"]["tip"] = tip_form_data(tx, stream, viewer);
    scripts.push_back(ctx.pages.asset_path("live_offer.js"));
}

std::vector<site::inner_route> viewer_sales_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"POST", "/live/{id}/tips", by(handle_tip_form)},
        {"GET", "/v1/me/streams/{show_id}/offer", by(viewer_offer_route)},
        {"POST", "/v1/me/streams/{show_id}/tips", by(prepare_tip_route)}};
}

} // namespace coursegate::stage
