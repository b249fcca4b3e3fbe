// Buying in the chat, where Telegram allows payment only in Stars.
#include "clients/gateway_client.hpp"
#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "integrations/billing/handlers/screens.hpp"
#include "integrations/billing/storage/products_and_orders.hpp"
#include "integrations/billing/storage/star_invoices_and_refunds.hpp"

#include <utility>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

std::string_view purchase_error_text(const std::string& error_code)
{
    if (error_code == "bought_already")
        return msg("You already own this.");
    if (error_code == "price_changed")
        return msg("The price has changed. Open the lesson again to see it.");
    if (error_code == "terms_changed")
        return msg("The seller has changed this offer. Open the lesson again to see it.");
    if (error_code == "sold_out")
        return msg("Sold out");
    if (error_code == "held_too_long")
        return msg(
            "These seats are in demand, and you have already reserved some without paying. Pay for that order, try again tomorrow, or contact the seller.");
    if (error_code == "cannot_renew")
        return msg("This purchase does not renew automatically.");
    if (error_code == "not_on_sale")
        return msg("This item can no longer be purchased with Telegram Stars.");
    return msg("Something went wrong. Try again in a minute.");
}

message invoice_message(
    const update_context& update, const nlohmann::json& product, std::int64_t stars, bool renews)
{
    message out;
    out.html = (stars == 0 ? "✅ " : "⭐ ") + bold_title_html(product.value("title", "")) + "\n";
    // The lesson's card may be weeks old, so repeat how the product unlocks. The order fixes that mode.
    if (const auto unlock_description = product.value("unlock_description", ""); !unlock_description.empty())
        out.html += escape_html(unlock_description) + "\n";
    if (stars == 0) {
        out.html += translate_html(update.tr, msg("You are all set. No payment is required."));
        return out;
    }
    const auto link = product.value("pay_url", "");
    if (link.empty()) {
        out.html += translate_html(update.tr, msg("The invoice is not ready yet. Try again in a minute."));
        return out;
    }
    const texts::values price{{"stars", std::to_string(stars)},
        {"day", update.tr.format_day(update.tr.now() + std::chrono::days(30))}};
    if (renews)
        out.html +=
            translate_html(update.tr,
                msg("Telegram will charge ⭐ {stars} now, on {day}, and then every 30 days. Cancel anytime: /subscriptions"),
                price) +
            "\n";
    out.html += translate_html(update.tr, product.value("held_until", nlohmann::json()).is_null()
                                              ? msg("The invoice expires in 30 minutes.")
                                              : msg("Your seat is reserved for 10 minutes."));
    out.rows.push_back({url_button(update.tr.text(msg("Pay ⭐ {stars}"), price), link)});
    if (!renews && product.value("can_renew", false))
        out.rows.push_back({callback_button(update.tr.text(msg("Subscribe: ⭐ {stars} every 30 days"), price),
            update.update.data + "_renews")});
    return out;
}

// " · 3 seats left", " · Sold out"; empty for an unlimited product.
std::string format_seats_left(const update_context& update, std::optional<int> seats_left)
{
    if (!seats_left)
        return {};
    return " · " + (*seats_left == 0
                           ? update.tr.text(msg("Sold out"))
                           : update.tr.plural(msg("{n} seat left"), msg("{n} seats left"), *seats_left));
}

std::string buy_label(const update_context& update, std::int64_t stars, bool renews)
{
    return update.tr.text(stars == 0 ? msg("Get it for free")
                          : renews   ? msg("Subscribe: ⭐ {stars} every 30 days")
                                     : msg("Buy for {stars} ⭐"),
        {{"stars", std::to_string(stars)}});
}

} // namespace

std::vector<offered_product> list_star_products(db::transaction& tx, const update_context& update)
{
    std::vector<offered_product> out;
    for (const auto& product : read_star_products(tx)) {
        auto price = product.stars == 0 ? update.tr.text(msg("Free")) : std::to_string(product.stars) + " ⭐";
        if (product.can_renew)
            price = update.tr.text(msg("{amount} every 30 days"), {{"amount", price}});
        out.push_back({.course_id = product.course_id,
            .html = title_html(product.title) + " · " + price + format_seats_left(update, product.seats_left),
            .label = "🛒 " + truncate_text(product.title, 36) + " · " + price,
            .short_label = buy_label(update, product.stars, product.can_renew),
            .path = "/shop/" + base::to_string(product.product_id)});
    }
    return out;
}

async::task<void> add_buy_with_stars_button(
    bot_context& ctx, const update_context& update, const lesson_card& lesson, message& card)
{
    const bool is_unlinked = !update.account && ctx.has_mini_app; // the Mini App makes the account
    if (!is_unlinked && (!update.account || !lesson.leads_to_shop()))
        co_return;
    const lesson_ref target_lesson{lesson.course_id, lesson.module_id, lesson.lesson.id};
    const auto offer =
        co_await ctx.db.read_once([&](db::transaction& tx) { return find_star_offer(tx, target_lesson); });
    if (!offer)
        co_return;
    const auto stars = std::to_string(offer->stars);
    const auto label =
        buy_label(update, offer->stars, offer->can_renew) + format_seats_left(update, offer->seats_left);
    // A sold-out product opens its page, which has the waiting list.
    const bool opens_page = is_unlinked || (offer->seats_left == 0 && ctx.has_mini_app);
    const auto data =
        "buy_" + encode_short_uuid(offer->product_id) + "_" + stars + "_" + offer->terms_version;
    if (offer->can_renew && !opens_page)
        card.rows.insert(card.rows.begin(),
            std::vector<button>{callback_button(
                update.tr.text(msg("One month for {price}"), {{"price", stars + " ⭐"}}), data)});
    const auto buy_button = opens_page ? mini_app_button(ctx, "/shop/" + base::to_string(offer->product_id),
                                             label, update.update.is_group)
                                       : callback_button(label, offer->can_renew ? data + "_renews" : data);
    card.rows.insert(card.rows.begin(), std::vector<button>{buy_button});
}

// After a crash before the response is stored, the order is requested again with the same idempotency key.
async::task<response> handle_buy_button(bot_context& ctx, const update_context& update)
{
    const callback_args args(update.update.data);
    const auto product_id = args.uuid_at(1);
    const auto stars = args.number_at(2);
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    if (!product_id)
        co_return co_await show_help(ctx, update);
    gateway_call call;
    call.method = "POST";
    call.path = "/v1/me/purchases";
    call.body = {{"product_id", base::to_string(*product_id)}, {"payment_method", "stars"},
        {"currency", "XTR"}, {"amount", std::to_string(stars)}};
    const bool renews = update.update.data.ends_with("_renews");
    if (renews)
        call.body.update({{"renews", true}, {"term", "month"}});
    call.body["terms_version"] = args.string_at(3);
    call.actor_id = update.account->user_id;
    call.key = update.idempotency_key();
    const auto api_response = co_await ctx.gateway.call(std::move(call));
    if (api_response.is_ok())
        co_return response(invoice_message(update, api_response.body, stars, renews));
    message out;
    out.html = translate_html(update.tr, purchase_error_text(api_response.error_code()));
    co_return response(std::move(out));
}

} // namespace coursegate::telegram_bot
