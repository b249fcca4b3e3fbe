#include "handlers/buyer_pages/catalog_and_product_pages.hpp"

#include "domain/faq_parser.hpp"
#include "domain/payment_limits.hpp"
#include "domain/quantity_proration.hpp"
#include "handlers/buyer_pages/catalog_sections.hpp"
#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/buyer_pages/product_page_data.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/buyer_pages/waitlist.hpp"
#include "storage/catalog/product_view_counts.hpp"
#include "storage/catalog/storefront_queries.hpp"
#include "storage/orders/duplicate_purchases.hpp"
#include "storage/payments.hpp"
#include "storage/products.hpp"
#include "storage/promo_codes/promo_code_attempts.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/click_tracking.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/money_input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <vector>

namespace coursegate::billing {
namespace {

using texts::say;

// ---- Product list ----

struct product_list_view
{
    std::vector<product> products;
    std::vector<content_view> parts;
    std::set<std::string> with_other_prices; // pages that sell more than their card shows
    std::set<base::uuid> owned;              // products that the visitor owns
    std::set<base::uuid> reserved;           // sold out, but a seat is held for the visitor
    std::set<base::uuid> redundant;          // products that would add nothing for the visitor
    std::map<base::uuid, std::pair<seller, std::optional<seller_terms>>> sellers; // of the products
    std::set<std::pair<base::uuid, std::string>> subscription_prices;
};

std::string listing_page_path(const product& product, const checkout_fields& entered)
{
    return product.listing_path + source_tag_query(entered);
}

// Of the products that one page sells, such as an event's ticket types, keeps the cheapest that has a seat left.
void keep_cheapest_per_page(product_list_view& shelf, const visitor& who)
{
    const auto rank = [&](const product& product) {
        const auto* price = preferred_price(product.prices, who);
        return std::pair(product.seats_left == 0 && !shelf.reserved.contains(product.product_id),
            price ? price->parts : 0);
    };
    std::vector<product> kept;
    for (auto& product : shelf.products) {
        const auto other = product.listing_title.empty()
                               ? kept.end()
                               : std::ranges::find(kept, product.listing_path, &product::listing_path);
        if (other == kept.end()) {
            kept.push_back(std::move(product));
            continue;
        }
        if (other->prices != product.prices)
            shelf.with_other_prices.insert(product.listing_path);
        if (rank(product) < rank(*other))
            *other = std::move(product);
    }
    shelf.products = std::move(kept);
}

product_list_view load_product_list(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id,
    const visitor& who, const base::uuid& seller_id = {})
{
    product_list_view out;
    out.products = list_products_on_sale(tx, course_id);
    if (!seller_id.is_nil())
        std::erase_if(out.products, [&](const product& product) { return product.seller_id != seller_id; });
    const auto opening =
        lesson_id == 0 ? std::set<base::uuid>() : products_with_lesson(tx, course_id, lesson_id);
    const auto opens_it = [&](const product& product) { return opening.contains(product.product_id); };
    if (std::ranges::any_of(out.products, opens_it)) // else show the course's other products
        std::erase_if(out.products, std::not_fn(opens_it));
    for (const auto& product : out.products)
        if (product.seats_left == 0 && !who.user_id.is_nil() &&
            find_seat_reservation(tx, product.product_id, who.user_id))
            out.reserved.insert(product.product_id);
    keep_cheapest_per_page(out, who);
    std::vector<base::uuid> ids;
    for (const auto& p : out.products)
        ids.push_back(p.product_id);
    out.parts = load_product_contents(tx, ids);
    out.subscription_prices = list_subscription_prices(tx, ids);
    if (!who.user_id.is_nil()) {
        out.owned = owned_products(tx, who.user_id);
        out.redundant = redundant_products(tx, who.user_id);
    }
    for (const auto& product : out.products)
        if (!out.sellers.contains(product.seller_id))
            if (auto s = find_seller(tx, product.seller_id))
                out.sellers[product.seller_id] = {std::move(*s), find_seller_terms(tx, product.seller_id)};
    return out;
}

// 0 unless the product is one whole course and nothing else.
std::int64_t sole_course_of(const product_list_view& shelf, const product& product)
{
    const auto first = std::ranges::find(shelf.parts, product.product_id, &content_view::product_id);
    return product.contents.size() == 1 && first != shelf.parts.end() && first->part.empty() &&
                   first->lessons > 0
               ? first->course_id
               : 0;
}

bool has_videos_or_goods(const product_list_view& shelf, const product& product)
{
    return std::ranges::any_of(shelf.parts, [&](const content_view& part) {
        return part.product_id == product.product_id && (part.videos > 0 || !part.path.empty());
    });
}

nlohmann::json product_list_json(const site::page_translator& tr, const product_list_view& shelf,
    const visitor& who, const checkout_fields& entered = {})
{
    nlohmann::json data{{"none", shelf.products.empty()}, {"products", nlohmann::json::array()},
        {"heading", tr.text(say("Catalog"))}};
    for (const auto& product : shelf.products) {
        auto card = product_card_json(tr, product, shelf.parts, who);
        card["path"] = checkout_path(product.product_id, entered);
        if (const auto course_id = sole_course_of(shelf, product); course_id != 0)
            card["course_id"] = course_id;
        const auto* price = preferred_price(product.prices, who);
        if (price &&
            shelf.subscription_prices.contains({product.product_id, std::string(to_string(price->currency))}))
            card.update({{"price", format_recurring_price(tr, *price, base::name_of(product.term))},
                {"term", tr.text(say("Subscription"))}});
        if (shelf.reserved.contains(product.product_id))
            card["seats_left"] = tr.text(say("Seat reserved"));
        card["is_bought"] = shelf.owned.contains(product.product_id);
        card["is_owned"] =
            shelf.owned.contains(product.product_id) || shelf.redundant.contains(product.product_id);
        if (!product.listing_title.empty())
            card.update({{"path", listing_page_path(product, entered)}, {"title", product.listing_title},
                {"is_least", shelf.with_other_prices.contains(product.listing_path)}});
        const auto first = std::ranges::find(shelf.parts, product.product_id, &content_view::product_id);
        card["goods_path"] =
            product.listing_path.empty() && first != shelf.parts.end() ? first->path : product.listing_path;
        data["products"].push_back(std::move(card));
    }
    data.update(catalog_sections_json(tr, data["products"]));
    for (const auto& [id, one] : shelf.sellers)
        data["laws"].push_back(legal_details_json(tr, one.first, one.second));
    return data;
}

// The featured video comes from the first of the first few products that has one.
async::task<http::response> render_home_page_shop(const context& ctx, const visitor& who)
{
    landing_content story;
    const auto shelf = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_product_list(tx, 0, 0, who);
        std::erase_if(
            out.products, [&](const product& product) { return !has_videos_or_goods(out, product); });
        for (std::size_t i = 0; i < std::min<std::size_t>(out.products.size(), 3); ++i) {
            story = load_landing_content(tx, out.products[i].product_id);
            if (!story.free_lesson.empty() || !story.texts.trailer.empty())
                break;
        }
        return out;
    });
    if (shelf.products.empty())
        co_return http::response::text(204, "");
    const site::page_translator tr(ctx.pages, who);
    auto data = product_list_json(tr, shelf, who);
    if (story.has_poster) // the product's image is on its card below
        story.cover.clear();
    data["story"] = landing_page_json(tr, story, "");
    co_return to_response(ctx.pages.render_content("home_page_shop", data, reader_of(who)));
}

// ---- One product ----

bool can_view_drafts(const visitor& who, const product& product)
{
    const auto may = site::rights_of(who, site::right::sales);
    return std::ranges::any_of(
        product.contents, [&](const content& entry) { return may.can_view(entry.course_id); });
}

// Each price as the visitor would pay it. A code for a fixed amount leaves only the price in its currency.
std::vector<money> quoted_prices(
    db::transaction& tx, product_view& view, const checkout_fields& entered, const visitor& who)
{
    const bool tries_code = !entered.code.empty() && !who.user_id.is_nil() && !view.what.is_free() &&
                            !(entered.refusal && is_promo_code_error(*entered.refusal));
    std::vector<money> with_code;
    for (const auto& price : view.what.prices) {
        order_input input;
        input.quantity = view.quantity;
        input.product_id = view.what.product_id;
        input.user_id = who.user_id;
        input.currency = price.currency;
        input.code = tries_code ? entered.code : std::string();
        const auto quoted = quote_order(tx, input);
        view.is_off_sale = quoted.refusal == order_error::not_on_sale;
        view.is_owned = view.is_owned || quoted.refusal == order_error::bought_already;
        if (quoted.refusal &&
            (is_promo_code_error(*quoted.refusal) || quoted.refusal == order_error::blocked))
            view.refusal = quoted.refusal;
        else if (!quoted.refusal && tries_code) {
            with_code.push_back(quoted.total);
            view.has_code = true;
            view.is_code_for_one = quoted.is_code_for_one;
        }
    }
    if (view.has_code && view.refusal == order_error::code_not_for_this) // only in another currency
        view.refusal = entered.refusal;
    if (view.has_code &&
        view.refusal == order_error::price_changed) // the page shows the code's discount instead
        view.refusal.reset();
    return view.has_code ? with_code : view.what.prices;
}

// What the buyer has entered as a custom amount. Throws `request_error` naming "amount" if no payment method accepts
// it.
money parse_custom_amount(db::transaction& tx, const base::uuid& seller_id, const std::string& entered,
    currency currency, const visitor& who)
{
    const auto amount = site::parse_money_input(entered, currency, "amount").amount;
    const auto options = list_payment_methods(tx, seller_id, who.user_id, currency);
    if (options.empty() || (is_in_mini_app(who) && currency != currency::stars))
        throw site::validation_error("amount", say("The seller does not accept this payment method."));
    const amount_limits widest{{1, currency}, max_custom_amount(currency)};
    amount_limits all{widest.max_amount, widest.min_amount};
    for (const auto& method : options) {
        const auto limits = payment_limits_of(method, currency).value_or(widest);
        all.min_amount.parts = std::min(all.min_amount.parts, limits.min_amount.parts);
        all.max_amount.parts = std::max(all.max_amount.parts, limits.max_amount.parts);
    }
    if (amount.parts < all.min_amount.parts || amount.parts > all.max_amount.parts)
        throw site::validation_error("amount", say("Enter an amount from {least} to {max}."),
            {{"least", format_money(all.min_amount, who.language)},
                {"max", format_money(all.max_amount, who.language)}});
    return amount;
}

// Without a currency the buyer goes to the page that lists the product, as for a product that is off sale.
void load_custom_amount(
    db::transaction& tx, product_view& view, const checkout_fields& entered, const visitor& who)
{
    const auto chosen_currency = parse_currency(entered.currency);
    view.is_off_sale = !chosen_currency || !view.what.is_purchasable();
    if (view.is_off_sale)
        return;
    try {
        view.what.prices = {
            parse_custom_amount(tx, view.what.seller_id, entered.amount, *chosen_currency, who)};
    }
    catch (const site::request_error& no) {
        view.amount_error = no;
    }
    view.payment_options = list_payment_options(tx, view.what.seller_id, view.what.prices, who, false);
}

void load_renewal_options(db::transaction& tx, product_view& view, const visitor& who)
{
    view.renewing_providers = list_renewing_providers(tx, view.what.seller_id);
    view.first_term_end = end_of_new_term(tx, who.user_id, view.what.product_id);
    for (auto& subscription : list_buyer_subscriptions(tx, who.user_id))
        if (subscription.product_id == view.what.product_id)
            view.subscribed = std::move(subscription);
        else if (would_replace_subscription(tx, view.what.product_id, subscription.subscription_id))
            view.replaced_titles.push_back(subscription.title);
}

product_view load_product_view(
    db::transaction& tx, const base::uuid& product_id, const checkout_fields& entered, const visitor& who)
{
    auto found = find_product(tx, product_id);
    // Links to a withdrawn product are out there, so its page stays and says so.
    if (!found || (!found->is_purchasable() && found->state != product_state::withdrawn &&
                      found->listing_path.empty() && !can_view_drafts(who, *found)))
        throw site::not_found("Product not found.");
    product_view out;
    out.what = std::move(*found);
    out.parts = load_product_contents(tx, {product_id});
    if (std::ranges::any_of(out.parts, [](const content_view& p) { return !p.path.empty(); }))
        out.items = load_item_descriptions(tx, product_id, who.user_id);
    out.sold_by = find_seller(tx, out.what.seller_id);
    out.terms = find_seller_terms(tx, out.what.seller_id);
    out.terms_version = load_terms_version(tx, product_id);
    if (!entered.is_box_only) {
        out.modules = load_product_modules(tx, product_id);
        out.landing = load_landing_content(tx, product_id);
    }
    if (!who.user_id.is_nil() && out.what.unlocks_lessons())
        out.gain = load_product_gain(tx, who.user_id, product_id);
    if (can_view_drafts(who, out.what))
        out.in_test_mode = providers_in_test_mode(tx, out.what.seller_id);
    if (!who.user_id.is_nil())
        out.renews_until = term_end_after_renewal(tx, who.user_id, product_id);
    out.refusal = entered.refusal;
    if (out.what.allows_custom_amount) {
        load_custom_amount(tx, out, entered, who);
        return out;
    }
    out.may_have_bought_in_telegram = may_have_bought_in_telegram(tx, who.user_id);
    out.limit = quantity_limit_of(tx, product_id, who.user_id);
    const auto seats = out.what.seats_left ? available_seats(tx, product_id, who.user_id) : std::nullopt;
    out.limit.max_quantity = std::min(out.limit.max_quantity, seats.value_or(max_order_quantity));
    out.quantity = std::min(entered.quantity, std::max(1, out.limit.max_quantity));
    if (out.quantity < entered.quantity && out.limit.max_quantity > 0)
        out.refusal = order_error::quantity_too_large;
    for (auto& price : out.what.prices) // from here on, the prices are those of all items
        price.parts *= out.quantity;
    out.renewal_start = renewable_term_end(tx, who.user_id, product_id);
    if (out.what.term == term::month || out.what.term == term::year)
        load_renewal_options(tx, out, who);
    const bool runs_out = out.what.seats_left.has_value();
    if (runs_out && !who.user_id.is_nil())
        out.reservation = find_seat_reservation(tx, product_id, who.user_id);
    out.is_sold_out = seats == 0;
    if (runs_out && *out.what.seats_left < max_order_quantity && !out.reservation)
        out.waitlist = load_waitlist_status(tx, product_id, who.user_id);
    out.payment_options =
        list_payment_options(tx, out.what.seller_id, quoted_prices(tx, out, entered, who), who, runs_out);
    if (out.has_code && out.payment_options.empty()) {
        out.payment_options = list_payment_options(tx, out.what.seller_id, out.what.prices, who, runs_out);
        out.has_code = false;
        if (!out.payment_options.empty())
            out.refusal = order_error::code_leaves_too_little;
    }
    if (out.is_off_sale && (out.what.is_purchasable() || !can_view_drafts(who, out.what)))
        out.payment_options.clear(); // staff keep the preview of a product that they may put on sale
    return out;
}

// Shows the product and counts the view, so that the seller can compare views with purchases.
async::task<http::response> render_product_and_count_view(const context& ctx, const http::request& request,
    const visitor& who, base::uuid product_id, checkout_fields entered)
{
    auto out = co_await render_product_page(ctx, who, product_id, std::move(entered));
    auto count = [&](db::transaction& tx) { record_product_view(tx, product_id); };
    if (site::is_human_visit(request))
        co_await ctx.db.autocommit(count);
    co_return out;
}

// Codes are checked only for signed-in visitors, because we can't rate-limit an anonymous visitor's attempts.
bool is_promo_attempt(const visitor& who, const std::string& code)
{
    return !who.user_id.is_nil() && !normalize_promo_code(code).empty();
}

} // namespace

std::string source_tag_query(const checkout_fields& entered)
{
    return entered.tracking_tag.empty() ? "" : "?from=" + base::percent_encode(entered.tracking_tag);
}

checkout_fields parse_checkout_query(const http::request& request)
{
    checkout_fields entered;
    entered.code = request.query.get("code").value_or("");
    entered.plan = request.query.get("plan").value_or("");
    entered.payment_option_key = request.query.get("payment_method").value_or("");
    if (const auto lesson = request.query.get("lesson"))
        entered.lesson_id =
            site::validate_number(*lesson, "lesson", 0, std::numeric_limits<std::int64_t>::max());
    if (const auto quantity = request.query.get("quantity"))
        entered.quantity =
            static_cast<int>(site::validate_number(*quantity, "quantity", 1, max_order_quantity));
    entered.tracking_tag = site::normalize_source_tag(request.query.get("from").value_or(""));
    entered.amount = request.query.get("amount").value_or("");
    entered.currency = request.query.get("currency").value_or("");
    return entered;
}

std::string checkout_path(const base::uuid& product_id, const checkout_fields& entered)
{
    std::string query;
    const auto add = [&](const std::string& name, const std::string& value) {
        if (!value.empty())
            query += (query.empty() ? "?" : "&") + name + "=" + base::percent_encode(value);
    };
    add("code", entered.code);
    add("lesson", entered.lesson_id == 0 ? std::string() : std::to_string(entered.lesson_id));
    add("quantity", entered.quantity == 1 ? std::string() : std::to_string(entered.quantity));
    add("from", entered.tracking_tag);
    add("amount", entered.amount);
    add("currency", entered.currency);
    add("plan", entered.plan);
    add("payment_method", entered.payment_option_key);
    return path_of_product(product_id) + query;
}

async::task<std::optional<order_error>> begin_promo_attempt(
    const context& ctx, const visitor& who, std::string code)
{
    if (!is_promo_attempt(who, code))
        co_return std::nullopt;
    const bool may_try = co_await ctx.db.autocommit(
        [&](db::transaction& tx) { return record_promo_attempt(tx, who.user_id); });
    co_return may_try ? std::nullopt : std::optional(order_error::too_many_codes);
}

async::task<void> end_promo_attempt(
    const context& ctx, const visitor& who, std::string code, std::optional<order_error> refusal)
{
    if (!is_promo_attempt(who, code) || refusal == order_error::no_such_code)
        co_return;
    co_await ctx.db.autocommit([&](db::transaction& tx) { undo_promo_attempt(tx, who.user_id); });
}

async::task<http::response> render_product_page(
    const context& ctx, const visitor& who, base::uuid product_id, checkout_fields entered)
{
    const bool tries_code = !entered.refusal; // else placing the order already checked the code
    if (tries_code)
        entered.refusal = co_await begin_promo_attempt(ctx, who, entered.code);
    const bool may_try = tries_code && !entered.refusal;
    auto view = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_product_view(tx, product_id, entered, who); });
    put_chosen_option_first(view, entered);
    if (may_try)
        co_await end_promo_attempt(ctx, who, entered.code, view.refusal);
    if (view.is_off_sale && !view.what.listing_path.empty()) // that page says why
        co_return http::response::redirect(listing_page_path(view.what, entered));
    entered.quantity = view.quantity;
    const site::page_translator tr(ctx.pages, who);
    auto data = product_page_data(ctx, tr, view, entered, who);
    data.update({{"allows_custom_amount", view.what.allows_custom_amount}, {"amount", entered.amount},
        {"currency", entered.currency},
        {"currency_name", entered.currency == "XTR" ? tr.text(say("Telegram Stars")) : entered.currency}});
    if (view.amount_error)
        data["amount_error"] = site::record_form_error(ctx.pages, who, *view.amount_error).sentence;
    auto part = ctx.pages.render_content(view.what.allows_custom_amount ? "custom_amount"
                                         : entered.is_box_only          ? "purchase_box.part"
                                                                        : "product",
        data, reader_of(who));
    const auto description = input::shorten(site::markdown_to_text(view.what.description), 200);
    part.summary = description.empty() ? view.what.title : description;
    if (const auto picture = data["story"].value("picture", ""); !picture.empty())
        part.image = ctx.site_url + picture;
    if (view.is_sold_out)
        part.scripts.push_back(ctx.pages.asset_path("waitlist.js"));
    const bool is_only_warned = view.refusal == order_error::blocked && !entered.refusal;
    const bool is_refused = (view.refusal && !is_only_warned) || !entered.error.empty();
    const bool is_too_much =
        view.refusal == order_error::too_many_codes || view.refusal == order_error::too_many_orders;
    co_return to_response(part, is_too_much ? 429 : is_refused ? 422 : 200);
}

async::task<http::response> product_page(const context& ctx, http::request& request, const visitor& who)
{
    auto entered = parse_checkout_query(request);
    const auto id = site::path_uuid(request, "product");
    entered.is_box_only = request.query.get("box").has_value();
    if (entered.is_box_only)
        co_return co_await render_product_page(ctx, who, id, entered);
    co_return co_await render_product_and_count_view(ctx, request, who, id, entered);
}

async::task<http::response> shop_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto course_id = query.id("course").value_or(0);
    const auto lesson_id = query.id("lesson").value_or(0);
    checkout_fields entered;
    entered.lesson_id = lesson_id;
    entered.tracking_tag = site::normalize_source_tag(query.text("from").value_or(""));
    const bool is_front = query.text("front").has_value();
    query.reject_unread_fields();
    if (is_front)
        co_return co_await render_home_page_shop(ctx, who);
    const auto shelf = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_product_list(tx, course_id, lesson_id, who); });
    if (course_id != 0 && shelf.products.size() == 1)
        co_return co_await render_product_and_count_view(
            ctx, request, who, shelf.products.front().product_id, entered);
    const auto data = product_list_json(site::page_translator(ctx.pages, who), shelf, who, entered);
    co_return to_response(ctx.pages.render_content("shop", data, reader_of(who)));
}

async::task<http::response> seller_shop_page(const context& ctx, http::request& request, const visitor& who)
{
    const auto seller_id = site::path_uuid(request, "seller");
    std::optional<seller> found;
    const auto shelf = co_await ctx.db.snapshot([&](db::transaction& tx) {
        found = find_seller(tx, seller_id);
        return load_product_list(tx, 0, 0, who, seller_id);
    });
    if (!found)
        throw site::not_found("Seller not found.");
    checkout_fields entered;
    entered.tracking_tag = site::normalize_source_tag(request.query.get("from").value_or(""));
    auto data = product_list_json(site::page_translator(ctx.pages, who), shelf, who, entered);
    data["heading"] = found->name;
    data.erase("section_links"); // they may lead to other sellers
    co_return to_response(ctx.pages.render_content("shop", data, reader_of(who)));
}

} // namespace coursegate::billing
