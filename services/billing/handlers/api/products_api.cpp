#include "handlers/api/products_api.hpp"

#include "handlers/api/shapes.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/input.hpp"

namespace coursegate::billing {
namespace {

constexpr std::size_t most_contents = 1000;
constexpr std::size_t most_prices = 7;

std::optional<std::string> seller_in(const http::request& request)
{
    site::query_reader query(request);
    auto out = query.text("seller_id");
    query.finish();
    return out;
}

// Leaves the ids unset: the product id comes from the URL, the seller id from the seller.
product product_in(site::body_reader& body)
{
    product out;
    out.title = body.text("title");
    out.about = body.optional_text("about").value_or("");
    const auto t = parse_term(body.optional_text("term").value_or("forever"));
    if (!t)
        throw site::invalid("term", "The term is one of forever, days, until, month, year.");
    out.term = *t;
    out.days =
        static_cast<int>(site::checked_range(body.optional_integer("days").value_or(0), "days", 0, 3650));
    if (const auto until = body.optional_text("until"))
        out.until = site::checked_time(*until, "until");
    out.state = body.optional_text("state").value_or("draft");
    if (out.state != "draft" && out.state != "on_sale" && out.state != "withdrawn")
        throw site::invalid("state", "The state is one of draft, on_sale, withdrawn.");
    for (auto& one : body.objects("contents", most_contents)) {
        content c;
        c.course_id = one.integer("course_id");
        c.module_id = one.optional_integer("module_id").value_or(0);
        c.lesson_id = one.optional_integer("lesson_id").value_or(0);
        if (const auto item = one.optional_text("item_id"))
            c.item_id = site::checked_uuid(*item, one.path("item_id"));
        one.finish();
        out.contents.push_back(c);
    }
    for (auto& one : body.objects("prices", most_prices)) {
        out.prices.push_back(money_in(one));
        one.finish();
    }
    return out;
}

promo_code code_in(site::body_reader& body)
{
    promo_code out;
    out.code = body.text("code");
    out.percent = static_cast<int>(
        site::checked_range(body.optional_integer("percent").value_or(0), "percent", 0, 100));
    if (auto less = body.optional_object("less")) {
        out.less = money_in(*less);
        less->finish();
        if (out.percent != 0)
            throw site::invalid("less", "A code takes off a percentage or an amount, not both.");
    }
    if (const auto id = body.optional_text("product_id"))
        out.product_id = site::checked_uuid(*id, "product_id");
    constexpr std::int64_t many = 1'000'000'000;
    if (const auto most = body.optional_integer("most_uses"))
        out.most_uses = static_cast<int>(site::checked_range(*most, "most_uses", 1, many));
    out.most_per_person = static_cast<int>(site::checked_range(
        body.optional_integer("most_per_person").value_or(1), "most_per_person", 1, many));
    if (const auto until = body.optional_text("until"))
        out.until = site::checked_time(*until, "until");
    out.is_on = body.optional_flag("is_on").value_or(true);
    return out;
}

} // namespace

async::task<http::response> list_sellers_route(const context& d, http::request& request, const visitor& who)
{
    site::query_reader(request).finish();
    auto body = [&](db::transaction& tx) { return sellers(tx, site::rights_of(who)); };
    const auto found = co_await d.db.read_once(body);
    auto rows = nlohmann::json::array();
    for (const auto& s : found)
        rows.push_back(json_of(s));
    co_return http::response::json(200, {{"sellers", rows}});
}

async::task<http::response> list_products_route(const context& d, http::request& request, const visitor& who)
{
    const auto asked = seller_in(request);
    auto body = [&](db::transaction& tx) { return products_of(tx, seller_asked(tx, who, asked).seller_id); };
    const auto found = co_await d.db.snapshot(body);
    auto rows = nlohmann::json::array();
    for (const auto& p : found)
        rows.push_back(json_of(p));
    co_return http::response::json(200, {{"products", rows}});
}

async::task<http::response> put_product_route(const context& d, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "product_id");
    site::body_reader body(request);
    const auto asked = body.optional_text("seller_id");
    auto wish = product_in(body);
    body.finish();
    wish.product_id = id;
    const auto by = who.acting(request);
    auto work = [&](db::transaction& tx) {
        auto p = wish;
        p.seller_id =
            seller_to_run(tx, site::rights_of(who), seller_asked(tx, who, asked).seller_id).seller_id;
        save_product(tx, by, p);
        return site::json_response(200, json_of(*find_product(tx, id)));
    };
    co_return co_await site::write(d.db, d.keys, request, by, work);
}

async::task<http::response> list_codes_route(const context& d, http::request& request, const visitor& who)
{
    const auto asked = seller_in(request);
    auto body = [&](db::transaction& tx) { return codes_of(tx, seller_asked(tx, who, asked).seller_id); };
    const auto found = co_await d.db.snapshot(body);
    auto rows = nlohmann::json::array();
    for (const auto& c : found)
        rows.push_back(json_of(c));
    co_return http::response::json(200, {{"codes", rows}});
}

async::task<http::response> put_code_route(const context& d, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "code_id");
    site::body_reader body(request);
    const auto asked = body.optional_text("seller_id");
    auto wish = code_in(body);
    body.finish();
    wish.code_id = id;
    const auto by = who.acting(request);
    auto work = [&](db::transaction& tx) {
        auto c = wish;
        c.seller_id =
            seller_to_run(tx, site::rights_of(who), seller_asked(tx, who, asked).seller_id).seller_id;
        save_code(tx, by, c);
        return site::json_response(200, json_of(*find_code(tx, c.seller_id, c.code)));
    };
    co_return co_await site::write(d.db, d.keys, request, by, work);
}

} // namespace coursegate::billing
