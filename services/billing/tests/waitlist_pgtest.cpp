// The waitlist without its timer, so that the moments between a freed seat and its offer can be inspected.
// tests/e2e/shows/test_waitlist.py has the pages, entries for several seats, and the time to the offer.
#include "shop_fixture.hpp"
#include "storage/checkout/order_maintenance.hpp"
#include "storage/waitlist/waitlist.hpp"
#include "storage/waitlist/waitlist_offers.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace coursegate::billing::tests {
namespace {

// "course" and "month" share one seat, which `holder` has ordered.
struct sold_out_course : shop_fixture
{
    sold_out_course()
    {
        add_author_at_noon();
        sql("update billing.products set capacity = 1 where title = 'course';"
            "update billing.products set shares_capacity_with = '" +
            uuid_text(products.at("course")) + "' where title = 'month'");
    }

    // The error code; empty: the person is on the waitlist.
    std::string try_join_waitlist(const base::uuid& person, const std::string& product)
    {
        try {
            transact([&](db::transaction& tx) { join_waitlist(tx, {products.at(product), person}); });
            return "";
        }
        catch (const site::request_error& error) {
            return error.slug();
        }
    }
    void process_offers()
    {
        transact([](db::transaction& tx) { return expire_orders(tx, 100); });
        while (transact(process_waitlists)) {
        }
    }
    std::vector<waitlist_entry> waitlist_entries_of(const base::uuid& person)
    {
        return transact([&](db::transaction& tx) { return list_waitlist_entries(tx, person); });
    }
    order offered_order(const base::uuid& person)
    {
        const auto id = waitlist_entries_of(person).at(0).order_id.value();
        return transact([&](db::transaction& tx) { return find_order(tx, id).value(); });
    }
};

} // namespace

TEST_CASE_METHOD(
    sold_out_course, "a freed seat is offered in waitlist order, and no other buyer gets it", "[waiting]")
{
    const auto holder = add_buyer(), ann = add_buyer(), bob = add_buyer(), passer = add_buyer();
    CHECK(try_join_waitlist(ann, "course") == "not_sold_out");
    place_order_or_throw(holder, "course");
    CHECK(try_join_waitlist(holder, "course") == "has_order");
    CHECK(try_join_waitlist(ann, "month") == "");
    CHECK(try_join_waitlist(bob, "course") == "");
    CHECK(try_join_waitlist(ann, "month") == "");

    advance_time("11 minutes");
    transact([](db::transaction& tx) { return expire_orders(tx, 100); });
    CHECK(try_place_order(make_order_input(passer, "course")).refusal == order_error::sold_out);
    CHECK(try_place_order(make_order_input(bob, "course")).refusal == order_error::sold_out);
    process_offers();
    const auto first = offered_order(ann);
    CHECK(first.expires_at - first.created_at == std::chrono::hours(1));
    CHECK_FALSE(waitlist_entries_of(bob).at(0).order_id);

    const auto with_code = place_order_or_throw(ann, "month", "TEN");
    process_offers();
    CHECK(offered_order(ann).order_id == with_code.order_id);
    CHECK(with_code.expires_at == first.expires_at);

    advance_time("25 hours");
    process_offers();
    CHECK(waitlist_entries_of(ann).at(0).expired_offer_count == 1);
    const auto declined = offered_order(bob);
    transact([&](db::transaction& tx) { leave_waitlist(tx, declined.product_id, bob); });
    CHECK(current_order_state(declined) == order_state::cancelled);
    process_offers();
    CHECK(offered_order(ann).state == order_state::open);
    advance_time("25 hours");
    process_offers();
    CHECK(waitlist_entries_of(ann).empty());
    CHECK_FALSE(try_place_order(make_order_input(passer, "course")).refusal);
}

TEST_CASE_METHOD(sold_out_course,
    "a free offer must be confirmed, and waitlist entries follow their accounts", "[waiting]")
{
    sql("update billing.prices set amount = 0 where product_id = '" + uuid_text(products.at("course")) + "'");
    const auto ann = add_buyer(), bob = add_buyer(), bobs_other = add_buyer(), eve = add_buyer();
    place_order_or_throw(add_buyer(), "course");
    for (const auto& person : {ann, bobs_other, eve, bob})
        CHECK(try_join_waitlist(person, "course") == "");
    transact([&](db::transaction& tx) { reassign_orders(tx, bobs_other, bob); });
    CHECK(waitlist_entries_of(bob).at(0).waitlist_position == 2);
    transact([&](db::transaction& tx) { anonymize_buyer(tx, eve); });
    CHECK(waitlist_entries_of(eve).empty());

    sql("update billing.products set capacity = 2 where title = 'course'");
    process_offers();
    const auto unanswered = offered_order(ann);
    CHECK(unanswered.state == order_state::open);
    advance_time("25 hours");
    process_offers();
    CHECK(current_order_state(unanswered) == order_state::expired);

    const auto last = offered_order(bob);
    sql("update billing.products set state = 'withdrawn' where title = 'course'");
    process_offers();
    CHECK(current_order_state(last) == order_state::cancelled);
    CHECK((waitlist_entries_of(ann).empty() && waitlist_entries_of(bob).empty()));
    CHECK(try_join_waitlist(ann, "course") == "not_on_sale");
}

} // namespace coursegate::billing::tests
