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

using texts::msg;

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

std::string listing_page_path(const product& product, const checkout_fields& checkout)
{
    return product.listing_path + source_tag_query(checkout);
}

// Of the products that one page sells, such as an event's ticket types, keeps the cheapest that has a seat left.
void keep_cheapest_per_page(product_list_view& catalog, const visitor& viewer)
{
    const auto rank = [&](const product& product) {
        const auto* price = preferred_price(product.prices, viewer);
        return std::pair(product.seats_left == 0 && !catalog.reserved.contains(product.product_id),
            price ? price->parts : 0);
    };
    std::vector<product> cheapest;
    for (auto& product : catalog.products) {
        const auto other = product.listing_title.empty()
                               ? cheapest.end()
                               : std::ranges::find(cheapest, product.listing_path, &product::listing_path);
        if (other == cheapest.end()) {
            cheapest.push_back(std::move(product));
            continue;
        }
        if (other->prices != product.prices)
            catalog.with_other_prices.insert(product.listing_path);
        if (rank(product) < rank(*other))
            *other = std::move(product);
    }
    catalog.products = std::move(cheapest);
}

product_list_view load_product_list(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id,
    const visitor& viewer, const base::uuid& seller_id = {})
{
    product_list_view out;
    out.products = list_products_on_sale(tx, course_id);
    if (!seller_id.is_nil())
        std::erase_if(out.products, [&](const product& product) { return product.seller_id != seller_id; });
    const auto with_lesson =
        lesson_id == 0 ? std::set<base::uuid>() : products_with_lesson(tx, course_id, lesson_id);
    const auto unlocks_lesson = [&](const product& product) {
        return with_lesson.contains(product.product_id);
    };
    if (std::ranges::any_of(out.products, unlocks_lesson)) // else show the course's other products
        std::erase_if(out.products, std::not_fn(unlocks_lesson));
    for (const auto& product : out.products)
        if (product.seats_left == 0 && !viewer.user_id.is_nil() &&
            find_seat_reservation(tx, product.product_id, viewer.user_id))
            out.reserved.insert(product.product_id);
    keep_cheapest_per_page(out, viewer);
    std::vector<base::uuid> ids;
    for (const auto& p : out.products)
        ids.push_back(p.product_id);
    out.parts = load_product_contents(tx, ids);
    out.subscription_prices = list_subscription_prices(tx, ids);
    if (!viewer.user_id.is_nil()) {
        out.owned = owned_products(tx, viewer.user_id);
        out.redundant = redundant_products(tx, viewer.user_id);
    }
    for (const auto& product : out.products)
        if (!out.sellers.contains(product.seller_id))
            if (auto s = find_seller(tx, product.seller_id))
                out.sellers[product.seller_id] = {std::move(*s), find_seller_terms(tx, product.seller_id)};
    return out;
}

// 0 unless the product is one whole course and nothing else.
std::int64_t sole_course_of(const product_list_view& catalog, const product& product)
{
    const auto first = std::ranges::find(catalog.parts, product.product_id, &content_view::product_id);
    return product.contents.size() == 1 && first != catalog.parts.end() && first->part.empty() &&
                   first->lessons > 0
               ? first->course_id
               : 0;
}

bool has_videos_or_goods(const product_list_view& catalog, const product& product)
{
    return std::ranges::any_of(catalog.parts, [&](const content_view& part) {
        return part.product_id == product.product_id && (part.videos > 0 || !part.path.empty());
    });
}

nlohmann::json product_list_json(const site::page_translator& tr, const product_list_view& catalog,
    const visitor& viewer, const checkout_fields& checkout = {})
{
    nlohmann::json data{{"none", catalog.products.empty()}, {"products", nlohmann::json::array()},
        {"heading", tr.text(msg("Catalog"))}};
    for (const auto& product : catalog.products) {
        auto card = product_card_json(tr, product, catalog.parts, viewer);
        card["path"] = checkout_path(product.product_id, checkout);
        if (const auto course_id = sole_course_of(catalog, product); course_id != 0)
            card["course_id"] = course_id;
        const auto* price = preferred_price(product.prices, viewer);
        if (price && catalog.subscription_prices.contains(
                         {product.product_id, std::string(to_string(price->currency))}))
            card.update({{"price", format_recurring_price(tr, *price, product.term)},
                {"term", tr.text(msg("Subscription"))}});
        if (catalog.reserved.contains(product.product_id))
            card["seats_left"] = tr.text(msg("Seat reserved"));
        card["is_bought"] = catalog.owned.contains(product.product_id);
        card["is_owned"] =
            catalog.owned.contains(product.product_id) || catalog.redundant.contains(product.product_id);
        if (!product.listing_title.empty())
            card.update({{"path", listing_page_path(product, checkout)}, {"title", product.listing_title},
                {"is_lowest_price", catalog.with_other_prices.contains(product.listing_path)}});
        const auto first = std::ranges::find(catalog.parts, product.product_id, &content_view::product_id);
        card["goods_path"] =
            product.listing_path.empty() && first != catalog.parts.end() ? first->path : product.listing_path;
        data["products"].push_back(std::move(card));
    }
    data.update(catalog_sections_json(tr, data["products"]));
    for (const auto& [id, shop] : catalog.sellers)
        data["seller_details"].push_back(legal_details_json(tr, shop.first, shop.second));
    return data;
}

// The featured video is the first trailer or free lesson among the first three products.
async::task<http::response> render_home_page_shop(const context& ctx, const visitor& viewer)
{
    landing_content landing;
    const auto catalog = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_product_list(tx, /*course_id=*/0, /*lesson_id=*/0, viewer);
        std::erase_if(
            out.products, [&](const product& product) { return !has_videos_or_goods(out, product); });
        for (std::size_t i = 0; i < std::min<std::size_t>(out.products.size(), 3); ++i) {
            landing = load_landing_content(tx, out.products[i].product_id);
            if (!landing.free_lesson.empty() || !landing.texts.trailer.empty())
                break;
        }
        return out;
    });
    if (catalog.products.empty())
        co_return http::response::text(204, "");
    const site::page_translator tr(ctx.pages, viewer);
    auto data = product_list_json(tr, catalog, viewer);
    if (landing.has_poster) // the product's image is on its card below
        landing.cover.clear();
    data["landing"] = landing_page_json(tr, landing, /*course_cover=*/"");
    co_return to_response(ctx.pages.render_content("home_page_shop", data, reader_of(viewer)));
}

// ---- One product ----

bool can_view_drafts(const visitor& viewer, const product& product)
{
    const auto rights = site::rights_of(viewer, site::right::sales);
    return std::ranges::any_of(
        product.contents, [&](const content& entry) { return rights.can_view(entry.course_id); });
}

// Each price as the visitor would pay it. A code for a fixed amount leaves only the price in its currency.
std::vector<money> quoted_prices(
    db::transaction& tx, product_view& view, const checkout_fields& checkout, const visitor& viewer)
{
    const bool checks_code = !checkout.code.empty() && !viewer.user_id.is_nil() && !view.product.is_free() &&
                             !(checkout.refusal && is_promo_code_error(*checkout.refusal));
    std::vector<money> with_code;
    for (const auto& price : view.product.prices) {
        order_input input;
        input.quantity = view.quantity;
        input.product_id = view.product.product_id;
        input.user_id = viewer.user_id;
        input.currency = price.currency;
        input.code = checks_code ? checkout.code : std::string();
        const auto quoted = quote_order(tx, input);
        view.is_off_sale = quoted.refusal == order_error::not_on_sale;
        view.is_owned = view.is_owned || quoted.refusal == order_error::bought_already;
        if (quoted.refusal &&
            (is_promo_code_error(*quoted.refusal) || quoted.refusal == order_error::blocked))
            view.refusal = quoted.refusal;
        else if (!quoted.refusal && checks_code) {
            with_code.push_back(quoted.total);
            view.has_code = true;
            view.is_code_for_one = quoted.is_code_for_one;
        }
    }
    if (view.has_code &&
        view.refusal == order_error::code_not_applicable) // the code applies in another currency
        view.refusal = checkout.refusal;
    if (view.has_code &&
        view.refusal == order_error::price_changed) // the page shows the code's discount instead
        view.refusal.reset();
    return view.has_code ? with_code : view.product.prices;
}

// What the buyer has entered as a custom amount. Throws `request_error` naming "amount" if no payment method accepts
// it.
money parse_custom_amount(db::transaction& tx, const base::uuid& seller_id, const std::string& amount_text,
    currency currency, const visitor& viewer)
{
    const auto amount = site::parse_money_input(amount_text, currency, "amount").amount;
    const auto options = list_payment_methods(tx, seller_id, viewer.user_id, currency);
    if (options.empty() || (viewer.is_in_mini_app() && currency != currency::stars))
        throw site::validation_error("amount", msg("The seller does not accept this payment method."));
    const amount_limits widest_limits{{1, currency}, max_custom_amount(currency)};
    amount_limits accepted{widest_limits.max_amount, widest_limits.min_amount};
    for (const auto& method : options) {
        const auto limits = payment_limits_of(method, currency).value_or(widest_limits);
        accepted.min_amount.parts = std::min(accepted.min_amount.parts, limits.min_amount.parts);
        accepted.max_amount.parts = std::max(accepted.max_amount.parts, limits.max_amount.parts);
    }
    if (amount.parts < accepted.min_amount.parts || amount.parts > accepted.max_amount.parts)
        throw site::validation_error("amount", msg("Enter an amount from {least} to {max}."),
            {{"least", format_money(accepted.min_amount, viewer.language)},
                {"max", format_money(accepted.max_amount, viewer.language)}});
    return amount;
}

// Without a currency the buyer goes to the page that lists the product, as for a product that is off sale.
void load_custom_amount(
    db::transaction& tx, product_view& view, const checkout_fields& checkout, const visitor& viewer)
{
    const auto chosen_currency = parse_currency(checkout.currency);
    view.is_off_sale = !chosen_currency || !view.product.is_purchasable();
    if (view.is_off_sale)
        return;
    try {
        view.product.prices = {
            parse_custom_amount(tx, view.product.seller_id, checkout.amount, *chosen_currency, viewer)};
    }
    catch (const site::request_error& error) {
        view.amount_error = error;
    }
    view.payment_options = list_payment_options(
        tx, view.product.seller_id, view.product.prices, viewer, /*has_limited_seats=*/false);
}

void load_renewal_options(db::transaction& tx, product_view& view, const visitor& viewer)
{
    view.renewing_providers = list_renewing_providers(tx, view.product.seller_id);
    view.first_term_end = end_of_new_term(tx, viewer.user_id, view.product.product_id);
    for (auto& subscription : list_buyer_subscriptions(tx, viewer.user_id))
        if (subscription.product_id == view.product.product_id)
            view.subscribed = std::move(subscription);
        else if (would_replace_subscription(tx, view.product.product_id, subscription.subscription_id))
            view.replaced_titles.push_back(subscription.title);
}

product_view load_product_view(
    db::transaction& tx, const base::uuid& product_id, const checkout_fields& checkout, const visitor& viewer)
{
    auto found = find_product(tx, product_id);
    // A withdrawn product keeps its page, because links to it have been shared. The page says that the sale has ended.
    if (!found || (!found->is_purchasable() && found->state != product_state::withdrawn &&
                      found->listing_path.empty() && !can_view_drafts(viewer, *found)))
        throw site::not_found("Product not found.");
    product_view out;
    out.product = std::move(*found);
    out.parts = load_product_contents(tx, {product_id});
    if (std::ranges::any_of(out.parts, [](const content_view& p) { return !p.path.empty(); }))
        out.items = load_item_descriptions(tx, product_id, viewer.user_id);
    out.sold_by = find_seller(tx, out.product.seller_id);
    out.terms = find_seller_terms(tx, out.product.seller_id);
    out.terms_version = load_terms_version(tx, product_id);
    if (!checkout.is_box_only) {
        out.modules = load_product_modules(tx, product_id);
        out.landing = load_landing_content(tx, product_id);
    }
    if (!viewer.user_id.is_nil() && out.product.unlocks_lessons())
        out.gain = load_product_gain(tx, viewer.user_id, product_id);
    if (can_view_drafts(viewer, out.product))
        out.in_test_mode = providers_in_test_mode(tx, out.product.seller_id);
    if (!viewer.user_id.is_nil())
        out.renews_until = term_end_after_renewal(tx, viewer.user_id, product_id);
    out.refusal = checkout.refusal;
    if (out.product.allows_custom_amount) {
        load_custom_amount(tx, out, checkout, viewer);
        return out;
    }
    out.may_have_bought_in_telegram = may_have_bought_in_telegram(tx, viewer.user_id);
    out.limit = quantity_limit_of(tx, product_id, viewer.user_id);
    const auto seats =
        out.product.seats_left ? available_seats(tx, product_id, viewer.user_id) : std::nullopt;
    out.limit.max_quantity = std::min(out.limit.max_quantity, seats.value_or(max_order_quantity));
    out.quantity = std::min(checkout.quantity, std::max(1, out.limit.max_quantity));
    if (out.quantity < checkout.quantity && out.limit.max_quantity > 0)
        out.refusal = order_error::quantity_too_large;
    for (auto& price : out.product.prices) // from here on, the prices are those of all items
        price.parts *= out.quantity;
    out.renewal_start = renewable_term_end(tx, viewer.user_id, product_id);
    if (is_renewable_term(out.product.term))
        load_renewal_options(tx, out, viewer);
    const bool has_limited_seats = out.product.seats_left.has_value();
    if (has_limited_seats && !viewer.user_id.is_nil())
        out.reservation = find_seat_reservation(tx, product_id, viewer.user_id);
    out.is_sold_out = seats == 0;
    if (has_limited_seats && *out.product.seats_left < max_order_quantity && !out.reservation)
        out.waitlist = load_waitlist_status(tx, product_id, viewer.user_id);
    out.payment_options = list_payment_options(
        tx, out.product.seller_id, quoted_prices(tx, out, checkout, viewer), viewer, has_limited_seats);
    if (out.has_code && out.payment_options.empty()) {
        out.payment_options =
            list_payment_options(tx, out.product.seller_id, out.product.prices, viewer, has_limited_seats);
        out.has_code = false;
        if (!out.payment_options.empty())
            out.refusal = order_error::code_total_below_minimum;
    }
    if (out.is_off_sale && (out.product.is_purchasable() || !can_view_drafts(viewer, out.product)))
        out.payment_options.clear(); // staff keep the preview of a product that they may put on sale
    return out;
}

// Shows the product and counts the view, so that the seller can compare views with purchases.
async::task<http::response> render_product_and_count_view(const context& ctx, const http::request& request,
    const visitor& viewer, base::uuid product_id, checkout_fields checkout)
{
    auto out = co_await render_product_page(ctx, viewer, product_id, std::move(checkout));
    auto count = [&](db::transaction& tx) { record_product_view(tx, product_id); };
    if (site::is_human_visit(request))
        co_await ctx.db.autocommit(count);
    co_return out;
}

// Codes are checked only for signed-in visitors, because we can't rate-limit an anonymous visitor's attempts.
bool is_promo_attempt(const visitor& viewer, const std::string& code)
{
    return !viewer.user_id.is_nil() && !normalize_promo_code(code).empty();
}

} // namespace

std::string source_tag_query(const checkout_fields& checkout)
{
    return checkout.tracking_tag.empty() ? "" : "?from=" + base::percent_encode(checkout.tracking_tag);
}

checkout_fields parse_checkout_query(const http::request& request)
{
    checkout_fields checkout;
    checkout.code = request.query.get("code").value_or("");
    checkout.plan = base::find_enum<checkout_plan>(request.query.get("plan").value_or(""));
    checkout.payment_option_key = request.query.get("payment_method").value_or("");
    if (const auto lesson = request.query.get("lesson"))
        checkout.lesson_id =
            site::validate_number(*lesson, "lesson", 0, std::numeric_limits<std::int64_t>::max());
    if (const auto quantity = request.query.get("quantity"))
        checkout.quantity =
            static_cast<int>(site::validate_number(*quantity, "quantity", 1, max_order_quantity));
    checkout.tracking_tag = site::normalize_source_tag(request.query.get("from").value_or(""));
    checkout.amount = request.query.get("amount").value_or("");
    checkout.currency = request.query.get("currency").value_or("");
    return checkout;
}

std::string checkout_path(const base::uuid& product_id, const checkout_fields& checkout)
{
    std::string query;
    const auto add = [&](const std::string& name, const std::string& value) {
        if (!value.empty())
            query += (query.empty() ? "?" : "&") + name + "=" + base::percent_encode(value);
    };
    add("code", checkout.code);
    add("lesson", checkout.lesson_id == 0 ? std::string() : std::to_string(checkout.lesson_id));
    add("quantity", checkout.quantity == 1 ? std::string() : std::to_string(checkout.quantity));
    add("from", checkout.tracking_tag);
    add("amount", checkout.amount);
    add("currency", checkout.currency);
    add("plan", checkout.plan ? std::string(base::name_of(*checkout.plan)) : std::string());
    add("payment_method", checkout.payment_option_key);
    return path_of_product(product_id) + query;
}

async::task<std::optional<order_error>> begin_promo_attempt(
    const context& ctx, const visitor& viewer, std::string code)
{
    if (!is_promo_attempt(viewer, code))
        co_return std::nullopt;
    const bool is_attempt_allowed = co_await ctx.db.autocommit(
        [&](db::transaction& tx) { return record_promo_attempt(tx, viewer.user_id); });
    co_return is_attempt_allowed ? std::nullopt : std::optional(order_error::too_many_codes);
}

async::task<void> end_promo_attempt(
    const context& ctx, const visitor& viewer, std::string code, std::optional<order_error> refusal)
{
    if (!is_promo_attempt(viewer, code) || refusal == order_error::no_such_code)
        co_return;
    co_await ctx.db.autocommit([&](db::transaction& tx) { undo_promo_attempt(tx, viewer.user_id); });
}

async::task<http::response> render_product_page(
    const context& ctx, const visitor& viewer, base::uuid product_id, checkout_fields checkout)
{
    const bool checks_code = !checkout.refusal; // else placing the order already checked the code
    if (checks_code)
        checkout.refusal = co_await begin_promo_attempt(ctx, viewer, checkout.code);
    const bool is_attempt_allowed = checks_code && !checkout.refusal;
    auto view = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_product_view(tx, product_id, checkout, viewer); });
    put_chosen_option_first(view, checkout);
    if (is_attempt_allowed)
        co_await end_promo_attempt(ctx, viewer, checkout.code, view.refusal);
    if (view.is_off_sale && !view.product.listing_path.empty()) // the listing's page says why
        co_return http::response::redirect(listing_page_path(view.product, checkout));
    checkout.quantity = view.quantity;
    const site::page_translator tr(ctx.pages, viewer);
    auto data = product_page_data(ctx, tr, view, checkout, viewer);
    data.update({{"allows_custom_amount", view.product.allows_custom_amount}, {"amount", checkout.amount},
        {"currency", checkout.currency},
        {"currency_name", checkout.currency == "XTR" ? tr.text(msg("Telegram Stars")) : checkout.currency}});
    if (view.amount_error)
        data["amount_error"] = site::record_form_error(ctx.pages, viewer, *view.amount_error).sentence;
    auto part = ctx.pages.render_content(view.product.allows_custom_amount ? "custom_amount"
                                         : checkout.is_box_only            ? "purchase_box.part"
                                                                           : "product",
        data, reader_of(viewer));
    const auto description = input::shorten(site::markdown_to_text(view.product.description), 200);
    part.summary = description.empty() ? view.product.title : description;
    if (const auto picture = data["landing"].value("picture", ""); !picture.empty())
        part.image = ctx.site_url + picture;
    if (view.is_sold_out)
        part.scripts.push_back(ctx.pages.asset_path("waitlist.js"));
    const bool is_only_warned = view.refusal == order_error::blocked && !checkout.refusal;
    const bool is_refused = (view.refusal && !is_only_warned) || !checkout.error.empty();
    const bool is_rate_limited =
        view.refusal == order_error::too_many_codes || view.refusal == order_error::too_many_orders;
    co_return to_response(part, is_rate_limited ? 429 : is_refused ? 422 : 200);
}

async::task<http::response> product_page(const context& ctx, http::request& request, const visitor& viewer)
{
    auto checkout = parse_checkout_query(request);
    const auto id = site::path_uuid(request, "product");
    checkout.is_box_only = request.query.get("box").has_value();
    if (checkout.is_box_only)
        co_return co_await render_product_page(ctx, viewer, id, checkout);
    co_return co_await render_product_and_count_view(ctx, request, viewer, id, checkout);
}

async::task<http::response> shop_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto course_id = query.id("course").value_or(0);
    const auto lesson_id = query.id("lesson").value_or(0);
    checkout_fields checkout;
    checkout.lesson_id = lesson_id;
    checkout.tracking_tag = site::normalize_source_tag(query.text("from").value_or(""));
    const bool is_home_page = query.text("front").has_value();
    query.reject_unread_fields();
    if (is_home_page)
        co_return co_await render_home_page_shop(ctx, viewer);
    const auto catalog = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_product_list(tx, course_id, lesson_id, viewer); });
    if (course_id != 0 && catalog.products.size() == 1)
        co_return co_await render_product_and_count_view(
            ctx, request, viewer, catalog.products.front().product_id, checkout);
    const auto data = product_list_json(site::page_translator(ctx.pages, viewer), catalog, viewer, checkout);
    co_return to_response(ctx.pages.render_content("shop", data, reader_of(viewer)));
}

async::task<http::response> seller_shop_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto seller_id = site::path_uuid(request, "seller");
    std::optional<seller> found;
    const auto catalog = co_await ctx.db.snapshot([&](db::transaction& tx) {
        found = find_seller(tx, seller_id);
        return load_product_list(tx, /*course_id=*/0, /*lesson_id=*/0, viewer, seller_id);
    });
    if (!found)
        throw site::not_found("Seller not found.");
    checkout_fields checkout;
    checkout.tracking_tag = site::normalize_source_tag(request.query.get("from").value_or(""));
    auto data = product_list_json(site::page_translator(ctx.pages, viewer), catalog, viewer, checkout);
    data["heading"] = found->name;
    data.erase("section_links"); // they may lead to other sellers' products
    co_return to_response(ctx.pages.render_content("shop", data, reader_of(viewer)));
}

} // namespace coursegate::billing
