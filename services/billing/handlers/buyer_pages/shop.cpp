#include "handlers/buyer_pages/shop.hpp"

#include "handlers/buyer_pages/offer.hpp"
#include "storage/code_tries.hpp"
#include "storage/product_views.hpp"
#include "storage/products.hpp"
#include "storage/sellers.hpp"
#include "storage/shop_window.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/part.hpp"
#include "coursegate/site/person.hpp"
#include "coursegate/site/reading.hpp"
#include "coursegate/site/refused.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <set>
#include <vector>

namespace coursegate::billing {
namespace {

using texts::say;

// ---- All that is on sale ----

struct shop_shelf
{
    std::vector<product> products;
    std::vector<shown_part> parts;
    std::set<base::uuid> had; // products that the visitor owns
};

shop_shelf read_shelf(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id, const visitor& who)
{
    shop_shelf out;
    out.products = on_sale(tx, course_id);
    const auto opening = lesson_id == 0 ? std::set<base::uuid>() : products_opening(tx, course_id, lesson_id);
    const auto opens_it = [&](const product& p) { return opening.contains(p.product_id); };
    if (std::ranges::any_of(out.products, opens_it)) // else show the course's other products
        std::erase_if(out.products, std::not_fn(opens_it));
    std::vector<base::uuid> ids;
    for (const auto& p : out.products)
        ids.push_back(p.product_id);
    out.parts = parts_of(tx, ids);
    if (!who.user_id.is_nil())
        out.had = products_had(tx, who.user_id);
    return out;
}

// ---- One product ----

struct product_view
{
    product what;
    std::vector<shown_part> parts;
    std::vector<shown_module> modules;
    std::optional<seller> sold_by;
    std::vector<offered_way> ways;
    std::optional<order_refusal> refusal;
    bool has_code = false; // a valid promo code is applied
    bool is_had = false;
    std::optional<base::time_point> goes_on_from{}; // set if buying would renew: when the visitor's term ends
};

bool sees_drafts(const visitor& who, const product& p)
{
    const auto may = site::rights_of(who);
    return std::ranges::any_of(p.contents, [&](const content& c) { return may.sees(c.course_id); });
}

bool is_about_code(order_refusal r)
{
    using enum order_refusal;
    return r == no_such_code || r == code_over || r == code_sold_out || r == code_used ||
           r == code_not_for_this || r == code_leaves_too_little || r == too_many_codes;
}

// Each price as the visitor would pay it.
std::vector<money> quoted_prices(
    db::transaction& tx, product_view& v, const typed_order& typed, const visitor& who)
{
    const bool tries_code =
        !typed.code.empty() && !who.user_id.is_nil() && !(typed.refusal && is_about_code(*typed.refusal));
    auto out = v.what.prices;
    for (auto& price : out) {
        order_wish w;
        w.product_id = v.what.product_id;
        w.user_id = who.user_id;
        w.currency = price.currency;
        w.code = tries_code ? typed.code : std::string();
        const auto q = quoted(tx, w);
        v.is_had = v.is_had || q.refusal == order_refusal::bought_already;
        if (q.refusal && is_about_code(*q.refusal))
            v.refusal = q.refusal;
        else if (!q.refusal && tries_code) {
            price = q.total;
            v.has_code = true;
            if (v.refusal == order_refusal::price_changed) // the page shows the code's discount instead
                v.refusal.reset();
        }
    }
    return out;
}

product_view read_product_view(
    db::transaction& tx, const base::uuid& product_id, const typed_order& typed, const visitor& who)
{
    auto found = find_product(tx, product_id);
    if (!found || (found->state != "on_sale" && !sees_drafts(who, *found)))
        throw site::not_found("There is no such product.");
    product_view out;
    out.what = std::move(*found);
    out.parts = parts_of(tx, {product_id});
    out.modules = modules_of(tx, product_id);
    out.sold_by = find_seller(tx, out.what.seller_id);
    out.refusal = typed.refusal;
    out.goes_on_from = renewable_until(tx, who.user_id, product_id);
    out.ways = offered_ways(tx, out.what.seller_id, quoted_prices(tx, out, typed, who), who);
    if (out.has_code && out.ways.empty()) {
        out.ways = offered_ways(tx, out.what.seller_id, out.what.prices, who);
        out.has_code = false;
        if (!out.ways.empty())
            out.refusal = order_refusal::code_leaves_too_little;
    }
    return out;
}

std::string said_refusal(const site::page_words& words, order_refusal r)
{
    switch (r) {
    case order_refusal::not_on_sale:
        return words.text(say("This is not on sale any more."));
    case order_refusal::no_such_price:
    case order_refusal::price_changed:
        return words.text(say("The price has changed. Here is the new one."));
    case order_refusal::no_such_code:
        return words.text(say("There is no such code. Is it typed right?"));
    case order_refusal::code_over:
        return words.text(say("This code is not valid any more."));
    case order_refusal::code_sold_out:
        return words.text(say("This code has been used as often as it may be."));
    case order_refusal::code_used:
        return words.text(say("You have used this code already."));
    case order_refusal::code_not_for_this:
        return words.text(say("This code is for something else."));
    case order_refusal::code_leaves_too_little:
        return words.text(say(
            "With this code the price is less than any way to pay takes. Ask the seller for another code."));
    case order_refusal::bought_already:
        return words.text(say("You have this already."));
    case order_refusal::another_order:
        return words.text(say("This page is too old. Please press the button once more."));
    case order_refusal::too_many_codes:
        return words.text(say("Too many wrong codes, try again in an hour."));
    case order_refusal::too_many_orders:
        return words.text(say("Too many new orders, try again in an hour."));
    }
    return {};
}

nlohmann::json ways_for_page(const site::page_words& words, const std::vector<offered_way>& ways)
{
    auto out = nlohmann::json::array();
    for (const auto& w : ways)
        out.push_back(
            {{"key", w.key()}, {"price", shown(w.price, words.language())}, {"is_free", w.price.parts == 0},
                {"how", w.provider.empty() ? std::string() : said_way(words, w.provider)}});
    return out;
}

nlohmann::json product_data(const context& d, const site::page_words& words, const product_view& v,
    const typed_order& typed, const visitor& who)
{
    nlohmann::json data{{"title", v.what.title}, {"about", lines_of(v.what.about)},
        {"size", said_size(words, v.parts, v.what.title)}, {"term", said_term(words, v.what)},
        {"is_had", v.is_had}, {"is_draft", v.what.state != "on_sale"},
        {"action", path_of_product(v.what.product_id) + "/order"},
        {"once", base::to_string(base::new_uuid())}, {"in_app", is_in_app(who)}};
    if (v.what.opens_lessons())
        data["to_videos"] = way_to_videos(v.what);
    data["how_it_opens"] = how_it_opens(words, v.what.opens);
    if (v.goes_on_from)
        data["ends"] = words.last_day(*v.goes_on_from);
    data["goods"] = ways_to_goods(v.parts);
    data["cover"] = v.parts.empty() ? std::string() : v.parts.front().cover;
    for (const auto& m : v.modules) {
        auto lessons = nlohmann::json::array();
        for (const auto& l : m.lessons)
            lessons.push_back({{"lesson_title", l.title}, {"free_path", l.free_path}});
        data["modules"].push_back({{"module_title", m.title}, {"lessons", std::move(lessons)},
            {"count",
                words.plural(say("{n} lesson"), say("{n} lessons"), static_cast<int>(m.lessons.size()))}});
    }
    data["seller"] = v.sold_by ? v.sold_by->name : std::string();
    data["contact"] = v.sold_by ? v.sold_by->contact : std::string();

    auto ways = ways_for_page(words, v.ways);
    if (!ways.empty()) {
        data["first"].push_back(ways.front());
        ways.erase(ways.begin());
    }
    data["can_buy"] = !v.ways.empty();
    data["has_others"] = !ways.empty();
    data["others"] = std::move(ways);
    if (data["first"].empty()) { // in the Mini App: the site may take what Telegram doesn't allow
        const auto* price = usual_price(v.what.prices, who);
        data["price"] = price ? shown(*price, words.language()) : std::string();
        data["on_site"] = is_in_app(who) ? d.site_url + path_of_product(v.what.product_id) : std::string();
    }
    if (v.has_code && !v.ways.empty()) {
        const auto& now = v.ways.front().price;
        const auto before = std::ranges::find(v.what.prices, now.currency, &money::currency);
        data["was"] = shown(*before, words.language());
        data["is_less"] = *before != now;
    }

    const auto email = typed.email.value_or(site::shown_email(who.email));
    data["email"] = email;
    data["email_first"] = email.empty() || !typed.error.empty();
    data["code"] = v.has_code ? code_of(typed.code) : typed.code;
    data["error"] = typed.error;
    if (v.refusal && !v.is_had) // else the page says so anyway
        data[is_about_code(*v.refusal) ? "code_error" : "error"] = said_refusal(words, *v.refusal);
    auto next = path_of_product(v.what.product_id);
    if (!typed.code.empty())
        next += "?code=" + base::percent_encode(typed.code);
    data["sign_in"] = "/login?next=" + base::percent_encode(next);
    return data;
}

// Shows the product and counts the view, so that the seller can compare views with purchases.
async::task<http::response> visited_product(
    const context& d, const visitor& who, base::uuid product_id, typed_order typed)
{
    auto out = co_await show_product(d, who, product_id, std::move(typed));
    auto count = [&](db::transaction& tx) { note_seen(tx, product_id); };
    co_await d.db.autocommit(count);
    co_return out;
}

// Codes are checked only for signed-in visitors, because we can't rate-limit an anonymous visitor's tries.
bool is_try(const visitor& who, const std::string& code)
{
    return !who.user_id.is_nil() && !code_of(code).empty();
}

} // namespace

async::task<std::optional<order_refusal>> begin_try(const context& d, const visitor& who, std::string code)
{
    if (!is_try(who, code))
        co_return std::nullopt;
    auto take = [&](db::transaction& tx) { return take_try(tx, who.user_id); };
    const bool may_try = co_await d.db.autocommit(take);
    co_return may_try ? std::nullopt : std::optional(order_refusal::too_many_codes);
}

async::task<void> end_try(
    const context& d, const visitor& who, std::string code, std::optional<order_refusal> refusal)
{
    if (!is_try(who, code) || refusal == order_refusal::no_such_code)
        co_return;
    auto give_back = [&](db::transaction& tx) { give_back_try(tx, who.user_id); };
    co_await d.db.autocommit(give_back);
}

async::task<http::response> show_product(
    const context& d, const visitor& who, base::uuid product_id, typed_order typed)
{
    const bool tries_code = !typed.refusal; // else placing the order already checked the code
    if (tries_code)
        typed.refusal = co_await begin_try(d, who, typed.code);
    const bool may_try = tries_code && !typed.refusal;
    auto body = [&](db::transaction& tx) { return read_product_view(tx, product_id, typed, who); };
    const auto view = co_await d.db.snapshot(body);
    if (may_try)
        co_await end_try(d, who, typed.code, view.refusal);
    const site::page_words words(d.pages, who);
    const auto part = d.pages.draw("product", product_data(d, words, view, typed, who), reader_of(who));
    const bool is_refused = view.refusal.has_value() || !typed.error.empty();
    const bool is_too_much =
        view.refusal == order_refusal::too_many_codes || view.refusal == order_refusal::too_many_orders;
    co_return answer_of(part, is_too_much ? 429 : is_refused ? 422 : 200);
}

async::task<http::response> product_page(const context& d, http::request& request, const visitor& who)
{
    typed_order typed;
    typed.code = request.query.get("code").value_or("");
    const auto id = site::path_uuid(request, "product");
    co_return co_await visited_product(d, who, id, typed);
}

async::task<http::response> shop_page(const context& d, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto course_id = query.id("course").value_or(0);
    const auto lesson_id = query.id("lesson").value_or(0);
    query.finish();
    auto body = [&](db::transaction& tx) { return read_shelf(tx, course_id, lesson_id, who); };
    const auto shelf = co_await d.db.snapshot(body);
    if (course_id != 0 && shelf.products.size() == 1) {
        const typed_order nothing;
        co_return co_await visited_product(d, who, shelf.products.front().product_id, nothing);
    }
    const site::page_words words(d.pages, who);
    nlohmann::json data{{"none", shelf.products.empty()}, {"products", nlohmann::json::array()}};
    for (const auto& p : shelf.products) {
        auto card = card_of(words, p, shelf.parts, who);
        card["is_had"] = shelf.had.contains(p.product_id);
        data["products"].push_back(std::move(card));
    }
    co_return answer_of(d.pages.draw("shop", data, reader_of(who)));
}

} // namespace coursegate::billing
