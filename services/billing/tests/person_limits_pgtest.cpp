// Limits per person against many accounts of one mailbox, and the limits on seats that are held without payment.
#include "shop_fixture.hpp"
#include "storage/checkout/order_maintenance.hpp"
#include "storage/promo_codes/promo_code_attempts.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/waitlist/waitlist.hpp"
#include "storage/waitlist/waitlist_offers.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <future>

namespace coursegate::billing::tests {
namespace {

// The product "seat" has 20 seats, and Eve has 20 accounts.
struct hall_with_aliases : shop_fixture
{
    std::vector<base::uuid> eve;

    hall_with_aliases()
    {
        add_author_at_noon();
        const std::string item = "uuid '01890a5d-ac96-774b-bcce-b302099a8057'";
        sql("create or replace view billing.v_goods as select text 'hall' as slice, " + item +
            " as item_id, 5::bigint as course_id, text 'Seat' as title, text '/seats' as path;"
            "create or replace view billing.v_goods_terms as select slice, item_id, false as is_once,"
            " false as is_paused, text '' as description, text '' as on_refund from billing.v_goods");
        add_product("seat", "'forever', null", 100000, "5, null, null, " + item);
        set_seats(20);
        for (int i = 0; i < 20; ++i) {
            eve.push_back(base::new_uuid());
            sql(fmt::format("insert into accounts.users (id, email) values ('{}', 'eve+{}@example.org')",
                uuid_text(eve.back()), i));
        }
    }

    void set_seats(int count)
    {
        sql(fmt::format("update billing.products set capacity = {} where title = 'seat'", count));
    }
    void give_eve_many_mailboxes() { sql("update accounts.users set email = replace(email, '+', '')"); }

    // Returns whether the order was accepted. `network` stands for the buyer's IP network.
    bool try_order(const base::uuid& user_id, int seats, const std::string& network = "school")
    {
        auto input = make_order_input(user_id, "seat");
        input.quantity = seats;
        input.network = network;
        return !try_place_order(input).refusal;
    }
    bool try_join_waitlist(const base::uuid& user_id, int seats, const std::string& network = "school")
    {
        try {
            const waitlist_input w{products.at("seat"), user_id, seats, currency::rub, "", network};
            transact([&](db::transaction& tx) { join_waitlist(tx, w); });
            return true;
        }
        catch (const site::request_error&) {
            return false;
        }
    }
    void pass_minutes(int minutes)
    {
        sql(fmt::format(
            "update billing.orders set created_at = created_at - interval '{0} min',"
            " expires_at = expires_at - interval '{0} min';"
            "update billing.waitlist_entries set offered_until = offered_until - interval '{0} min'",
            minutes));
        transact([](db::transaction& tx) { return expire_orders(tx, 100); });
        while (transact(process_waitlists)) {
        }
    }
    std::optional<order> reservation_of(const base::uuid& user_id)
    {
        return transact(
            [&](db::transaction& tx) { return find_seat_reservation(tx, products.at("seat"), user_id); });
    }
    auto count_aliases(const std::function<bool(const base::uuid&)>& succeeds)
    {
        return std::ranges::count_if(eve, succeeds);
    }
};

} // namespace

TEST_CASE_METHOD(hall_with_aliases, "twenty aliases share each limit on orders and codes", "[aliases]")
{
    const auto buying = [&](const char* product, const char* code) {
        return count_aliases(
            [&](auto user_id) { return !try_place_order(make_order_input(user_id, product, code)).refusal; });
    };
    CHECK(buying("lesson", "FREE") == 1);
    CHECK(buying("module", "LESS") == 3);
    CHECK(buying("course", "") == 17); // 20 unpaid orders an hour
    CHECK(count_aliases([&](auto user_id) {
        return transact([&](db::transaction& tx) { return record_promo_attempt(tx, user_id); });
    }) == 10);
    pass_minutes(61);
    CHECK(count_aliases([&](auto user_id) { return try_order(user_id, 5); }) == 2); // half of the seats
    pass_minutes(25 * 60);
    CHECK(transact([](db::transaction& tx) { return purge_order_networks(tx, 100); }) == 2);
    set_seats(0);
    CHECK(count_aliases([&](auto user_id) { return try_join_waitlist(user_id, 1); }) == 1);
}

TEST_CASE_METHOD(hall_with_aliases,
    "aliases of one mailbox get one free seat, and separate mailboxes on one network get one each",
    "[aliases]")
{
    sql("update billing.prices set amount = 0");
    std::vector<std::future<bool>> racing;
    for (std::size_t i = 0; i < 4; ++i)
        racing.push_back(std::async(
            std::launch::async, [input = make_order_input(eve[i], "seat"), to = settings_as("billing")] {
                return db::session(to).transact(
                    [&](db::transaction& tx) { return !place_order(tx, input).refusal; });
            }));
    CHECK(std::ranges::count_if(racing, [](auto& result) { return result.get(); }) == 1);
    sql("update accounts.users set email = 'moved@example.org' where id in (select user_id from billing.orders)");
    CHECK(count_aliases([&](auto user_id) { return try_order(user_id, 1); }) == 0);
    give_eve_many_mailboxes();
    CHECK(count_aliases([&](auto user_id) { return try_order(user_id, 1); }) == 19);
}

TEST_CASE_METHOD(
    hall_with_aliases, "during a day of hoarding, each honest buyer gets a seat within an hour", "[aliases]")
{
    // With one mailbox, Eve even shares the buyers' network.
    const bool has_many_mailboxes = GENERATE(false, true);
    if (has_many_mailboxes)
        give_eve_many_mailboxes();
    std::size_t turn = 0;
    const auto hoard = [&] {
        for (int i = 0; i < 4; ++i)
            if (const auto user_id = eve[turn++ % eve.size()];
                !reservation_of(user_id) && !try_order(user_id, 10))
                try_join_waitlist(user_id, 10);
    };
    for (int hour = 8; hour < 22; ++hour) {
        CAPTURE(has_many_mailboxes, hour);
        hoard();
        const auto buyer = add_buyer();
        const auto* network = has_many_mailboxes ? "home" : "school";
        REQUIRE((try_order(buyer, 1, network) || try_join_waitlist(buyer, 1, network)));
        bool has_seat = false;
        for (int minute = 0; minute <= 60; minute += 20) {
            if (const auto reserved = reservation_of(buyer)) {
                pay_in_full(*reserved);
                set_seats(20 + hour - 7); // or seats would be left that fit no order of ten
                has_seat = true;
            }
            if (minute < 60) {
                pass_minutes(20);
                hoard();
            }
        }
        REQUIRE(has_seat);
    }
}

TEST_CASE_METHOD(hall_with_aliases, "offers of an hour hold half of the seats at most", "[aliases]")
{
    give_eve_many_mailboxes();
    set_seats(0);
    REQUIRE(count_aliases([&](auto user_id) { return try_join_waitlist(user_id, 10); }) == 20);
    set_seats(40);
    pass_minutes(0);
    CHECK(
        query_value(
            "select string_agg((expires_at - created_at)::text, ' ' order by number) from billing.orders") ==
        "01:00:00 01:00:00 00:10:00 00:10:00");
}

TEST_CASE("an offer pauses at night, and ends by the start of its event", "[aliases]")
{
    testkit::database database;
    const auto deadline = [&](const char* created_at, const char* starts_at = "12-31 00:00",
                              const char* zone = "Europe/Berlin") {
        return database.query_value(
            fmt::format("select to_char(billing.offer_deadline('2027-{} Europe/Berlin', '1 hour', '{}',"
                        " '2027-{} Europe/Berlin') at time zone 'Europe/Berlin', 'MM-DD HH24:MI')",
                created_at, zone, starts_at));
    };
    CHECK(deadline("01-10 08:00") == "01-10 09:00");
    CHECK(deadline("01-10 21:00") == "01-10 22:00");
    CHECK(deadline("01-10 21:40") == "01-11 08:40");
    CHECK(deadline("01-10 23:00") == "01-11 09:00");
    CHECK(deadline("01-11 07:59") == "01-11 09:00");
    CHECK(deadline("03-27 21:30") == "03-28 08:30"); // the clocks change
    CHECK(deadline("01-10 18:30", "01-10 19:00") == "01-10 19:00");
    CHECK(deadline("01-10 21:30", "01-10 23:00") == "01-10 23:00");
    CHECK(deadline("01-10 23:05", "01-10 23:00") == "01-10 23:15");
    CHECK(deadline("01-10 12:00", "01-10 23:00", "No/Where") == "01-10 13:00");
}

} // namespace coursegate::billing::tests
