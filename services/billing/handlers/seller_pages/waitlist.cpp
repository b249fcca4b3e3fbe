// A product's waitlist as its seller sees it: who waits, who has an offer, and why the others have none.
#include "storage/waitlist/waitlist.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/seat_inventory.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

struct seller_waitlist
{
    billing::product product;
    std::optional<int> seats_left;
    int held = 0; // by unpaid orders and offers
    std::vector<waitlist_member> people;
    site::contact_links links{};
};

async::task<seller_waitlist> load_seller_waitlist(
    const context& ctx, const visitor& viewer, base::uuid product_id)
{
    co_return co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto found = find_product(tx, product_id);
        if (!found)
            throw site::not_found("Product not found.");
        load_authorized_shop(tx, viewer, found->seller_id);
        seller_waitlist out{std::move(*found), available_seats(tx, product_id, {}),
            stock_level_of(tx, product_id).value_or(stock_level{}).held,
            list_waitlist_members(tx, product_id)};
        out.links = {tx, viewer, out.people, &waitlist_member::user_id, site::right::sales};
        return out;
    });
}

} // namespace

async::task<http::response> seller_waitlist_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto waitlist = co_await load_seller_waitlist(ctx, viewer, id);
    const shop_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"title", waitlist.product.title}, {"path", path_of_product_editor(id)},
        {"held", waitlist.held}, {"has_limit", waitlist.seats_left.has_value()},
        {"free", waitlist.seats_left.value_or(0)}};
    data["audience_actions"] = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return site::audience_actions(tx, viewer, "product_waitlist:" + base::to_string(id));
    });
    for (const auto& person : waitlist.people) {
        auto row = site::json_of(person);
        waitlist.links.add_to(row, person.user_id, person.email);
        row["joined"] = tr.format_time(person.joined_at);
        row["has_lapsed"] = person.expired_offer_count > 0;
        if (person.offered_until)
            row["until"] = tr.format_time(*person.offered_until);
        else
            row["wait_reason"] = {{person.reason.value_or(""), true}};
        data[person.order_id ? "has_offers" : "has_waiting"] = true;
        data[person.order_id ? "offers" : "waiting"].push_back(std::move(row));
    }
    co_return render_sales_page(ctx, viewer, "sales_waitlist", data);
}

async::task<http::response> seller_waitlist_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "product_id");
    site::query_reader(request).reject_unread_fields();
    const auto waitlist = co_await load_seller_waitlist(ctx, viewer, id);
    const nlohmann::json out{{"seats_left", site::json_of(waitlist.seats_left)}, {"held", waitlist.held},
        {"people", site::json_of(waitlist.people)}};
    co_return http::response::json(200, out);
}

} // namespace coursegate::billing
