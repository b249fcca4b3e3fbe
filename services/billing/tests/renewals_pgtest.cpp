#include "shop_fixture.hpp"

#include "storage/affected_subscriptions.hpp"
#include "storage/catalog/storefront_queries.hpp"
#include "storage/renewals.hpp"
#include "storage/subscription_alerts.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::billing;
using namespace coursegate::billing::tests;

namespace {

struct subscriber_fixture : shop_fixture
{
    const base::uuid buyer = add_buyer();
    base::uuid id{}; // the subscription under test

    subscriber_fixture()
    {
        sql(R"(insert into catalog.courses (course_id, source, stepik_client_id, stepik_client_secret_ciphertext)
        values (5, 'admin', 'x', 'x'), (6, 'admin', 'x', 'x');
        insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (5, 501, 1, 'aaaaaaaa'), (5, 503, 1, 'bbbbbbbb');
        insert into telegram.channels (bot, chat_id, kind, title, can_invite, can_restrict, course_id)
        values ('main', -1, 'channel', 'Club', true, true, 5))");
        add_product("monthly lesson", "'month', null", 5000, "5, null, 501");
        add_product("monthly module", "'month', null", 9000, "5, 51, null");
        add_product(
            "channel", "'month', null", 5000, "5, null, null, (select channel_id from telegram.channels)");
    }
    base::uuid subscribe(const std::string& product)
    {
        const auto order = place_order_or_throw(buyer, product);
        sql("update billing.orders set renewal_consent = 'Renew' where state = 'open'");
        transact([&](db::transaction& tx) {
            credit_untracked_payment(
                tx, {order.order_id, account, uuid_text(order.order_id), order.total, {}, "card"});
        });
        return order.order_id;
    }
    // Lets the time pass, and returns the reason of the subscription's end or hold, or else its state.
    std::string state_after(const std::string& interval)
    {
        advance_time(interval);
        transact([&](db::transaction& tx) { advance_subscription(tx, id); });
        return column("coalesce(cancel_reason, hold_reason, state)");
    }
    // Advances to the reminder and then to the renewal, and returns the same as state_after().
    std::string at_renewal()
    {
        state_after(column("renews_at - now() - interval '2 days'"));
        return state_after("2 days");
    }
    std::string column(const std::string& expression)
    {
        return query_value("select " + expression + " from billing.subscriptions where subscription_id = '" +
                           uuid_text(id) + "'");
    }
    auto charges()
    {
        return query_number("select count(*) from billing.payments where charged_method_token is not null");
    }
    auto hours_until_new_cycle()
    {
        return query_number(
            "select round(extract(epoch from billing_cycle_anchor - now()) / 3600) from billing.orders"
            " where period = 2 and state = 'open' and months = 1");
    }
};

const std::string pause_course = "update catalog.courses set state = 'paused'";
const std::string resume_course = "update catalog.courses set state = 'connected'";
const std::string lock_first_lesson =
    "insert into access.lesson_decisions (user_id, course_id, lesson_id, open, reason, detail)"
    " select id, 5, 501, false, 'locked_manually', '' from accounts.users";
// One is public, and the other is granted by hand.
const std::string give_both_lessons = R"(
    insert into access.free_videos (course_id, boom_media, subscription_code, requested_at, lesson_id, part, position)
    values (5, 'aaaaaaaa', 'code', now(), 501, 1, 1);
    insert into access.visitor_buyers select free_video_id, current_date, 'hash', true from access.free_videos;
    insert into access.lesson_decisions select id, 5, 503, true, 'entitled', '' from accounts.users;
    insert into access.requests select gen_random_uuid(), 'grant', id, 5, 503, 'author', '', now(), 'done' from accounts.users)";

} // namespace

TEST_CASE("an unusable period is postponed until a day after its cause is gone")
{
    const auto [product, reason, change, undo] =
        GENERATE(table<std::string, std::string, std::string, std::string>({
            {"month", "unavailable", pause_course, resume_course},
            {"month", "course_ending", "update catalog.courses set access_until = now() + interval '1 day'",
                "update catalog.courses set access_until = null"},
            {"month", "payment_setup", "update billing.provider_accounts set is_test = true",
                "update billing.provider_accounts set is_test = false"},
            {"monthly module", "unavailable",
                "update catalog.lesson_media set lesson_id = 599 where lesson_id = 501",
                "update catalog.lesson_media set lesson_id = 502 where lesson_id = 599"},
            {"month", "unavailable",
                "insert into access.media (course_id, boom_media, status)"
                " values (5, 'aaaaaaaa', 'missing'), (5, 'bbbbbbbb', 'not_in_subscription')",
                "update access.media set status = 'not_checked' where status = 'missing'"},
            {"month", "covered", give_both_lessons, "update access.free_videos set is_wanted = false"},
            {"month", "covered", give_both_lessons, "update access.requests set kind = 'undone_grant'"},
            {"monthly module", "blocked", lock_first_lesson, "delete from access.lesson_decisions"},
            {"channel", "unavailable", "update telegram.channels set course_id = null",
                "update telegram.channels set course_id = 5"},
            {"channel", "blocked",
                "insert into telegram.channel_members (channel_id, telegram_id, user_id, status)"
                " select channel_id, 7, id, 'banned' from telegram.channels, accounts.users",
                "update telegram.channel_members set status = 'left'"},
        }));
    CAPTURE(change);
    subscriber_fixture shop;
    shop.id = shop.subscribe(product);
    shop.sql(change);
    shop.transact(track_blocked_subscribers);
    CHECK(shop.query_number("select count(*) from billing.v_today where kind = 'blocked_subscribers'") ==
          (reason == "blocked" ? 1 : 0));
    CHECK(shop.at_renewal() == reason);
    CHECK(shop.state_after("50 days") == reason);
    shop.sql(undo);
    CHECK(shop.state_after("1 hour") == "active");
    CHECK(shop.charges() == 0);
    shop.state_after("1 day");
    CHECK(shop.charges() == 1);
    CHECK(shop.hours_until_new_cycle() == 1);
}

TEST_CASE("a subscription that was bought with test keys ends under live keys")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    shop.sql("update billing.payments set is_test = true");
    CHECK(shop.state_after("29 days") == "seller");
    CHECK(shop.charges() == 0);
}

TEST_CASE("a withdrawn product with one locked lesson renews, unless it is paused before the provider's call")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    shop.sql(
        "update billing.products set state = 'withdrawn'; update billing.provider_accounts set is_enabled = false;" +
        lock_first_lesson);
    CHECK(shop.at_renewal() == "active");
    const auto charge = base::parse_uuid(
        shop.query_value("select payment_id from billing.payments where charged_method_token = 'card'"))
                            .value();
    const auto is_wanted = [&](db::transaction& tx) { return may_charge(tx, charge); };
    CHECK(shop.transact(is_wanted));
    shop.sql(pause_course);
    CHECK_FALSE(shop.transact(is_wanted));
}

TEST_CASE("the larger of two subscriptions replaces the smaller, whichever came first")
{
    subscriber_fixture shop;
    const auto smaller = shop.subscribe("monthly lesson");
    shop.id = shop.subscribe(GENERATE(as<std::string>(), "monthly module", "month"));
    if (GENERATE(false, true))
        shop.sql("update billing.subscriptions set created_at = now() + (now() - created_at)");
    CHECK(shop.state_after("1 hour") == "active");
    shop.id = smaller;
    CHECK(shop.state_after("1 hour") == "replaced");
}

TEST_CASE("temporary access postpones the charge to its end, even after a decline")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("monthly lesson");
    shop.at_renewal();
    shop.sql(
        "update billing.payments set state = 'cancelled', detail = 'card_expired' where charged_method_token = 'card'");
    REQUIRE(shop.state_after("2 hours") == "past_due");
    const bool is_same = GENERATE(false, true);
    shop.pay_in_full(shop.place_order_or_throw(shop.buyer, is_same ? "monthly lesson" : "month"));
    CHECK(shop.state_after("0") == (is_same ? "active" : "covered"));
    shop.sql("update billing.payments set created_at = created_at - interval '20 days'");
    shop.state_after(shop.query_value(
        "select max(ends_at) - now() - interval '2 days' from billing.orders where state = 'paid'"));
    CHECK(shop.charges() == 1);
    CHECK(shop.state_after("47 hours") == "active");
    CHECK(shop.charges() == 2);
    CHECK(
        shop.query_number(
            "select count(*) from billing.orders where state = 'open' and ends_at > now() + interval '24 days'") ==
        1);
}

TEST_CASE("a channel that comes with the buyer's course is not charged for")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("channel");
    shop.pay_in_full(shop.place_order_or_throw(shop.buyer, "course"));
    shop.sql(
        "update telegram.channels set is_included_with_course = true;"
        "insert into telegram.channel_entitlements select * from telegram.channel_rights() where access_reason = 'product'");
    CHECK(shop.at_renewal() == "covered");
}

TEST_CASE("a manual payment for an unusable period is refunded, and the subscription stays")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    shop.at_renewal();
    shop.sql("update billing.payments set state = 'cancelled' where charged_method_token = 'card';" +
             pause_course);
    shop.credit_test_payment(
        base::parse_uuid(shop.column("billing.renewal_order_id(subscription_id, 2)")).value(), 30000,
        "by hand");
    CHECK(shop.query_number("select sum(amount) from billing.refunds") == 30000);
    CHECK(shop.state_after("5 days") == "unavailable");
}

TEST_CASE("a manual payment is refunded if other access has covered its period meanwhile")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("monthly lesson");
    shop.at_renewal();
    shop.sql("update billing.payments set state = 'cancelled' where charged_method_token = 'card'");
    shop.pay_in_full(shop.place_order_or_throw(shop.buyer, "month"));
    REQUIRE(shop.state_after("2 hours") == "covered");
    shop.credit_test_payment(
        base::parse_uuid(shop.column("billing.renewal_order_id(subscription_id, 2)")).value(), 5000,
        "by hand");
    CHECK(shop.query_number("select coalesce(sum(amount), 0) from billing.refunds") == 5000);
    CHECK(shop.state_after("0") == "covered");
}

TEST_CASE("new contents end a hold that began after the period's order was opened")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("monthly lesson");
    shop.transact([&](db::transaction& tx) { open_next_period(tx, shop.id); });
    shop.sql(lock_first_lesson);
    REQUIRE(shop.at_renewal() == "blocked");
    shop.sql("update billing.product_contents set lesson_id = null"
             " where product_id = (select product_id from billing.orders where period = 1)");
    CHECK(shop.state_after("1 hour") == "active");
}

TEST_CASE("access includes the grace period until the seller cancels, which needs the count of subscribers")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    const std::string grace =
        "select extract(day from e.until - o.ends_at) from billing.entitlements e join billing.orders o using (order_id)";
    CHECK(shop.query_number(grace) == 3);
    const auto end_all = [&](int confirmed) {
        shop.transact([&](db::transaction& tx) {
            end_product_subscriptions(
                tx, staff_actor(), find_product(tx, shop.products.at("month")).value(), confirmed);
        });
    };
    CHECK_THROWS_AS(end_all(0), site::request_error);
    CHECK(shop.state_after("0") == "active");
    end_all(1);
    CHECK(shop.state_after("0") == "seller");
    CHECK(shop.query_number(grace) == 0);
}

TEST_CASE("a bundle renews until its last course is archived", "[lifecycle]")
{
    subscriber_fixture shop;
    shop.sql(
        R"(insert into billing.seller_courses (course_id, seller_id) select 6, seller_id from billing.sellers;
    insert into learning.stepik_modules (course_id, module_id, position, title) values (6, 61, 1, 'One');
    insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount, gradable_steps, first_seen_at)
    values (6, 601, 61, 1, 'Lesson', 1, 1, now());
    insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (6, 601, 1, 'cccccccc');
    insert into billing.product_contents (product_id, course_id) select product_id, 6 from billing.products where title = 'month')");
    shop.id = shop.subscribe("month");
    shop.sql(pause_course + ", archived_at = now() where course_id = 5");
    CHECK(
        shop.query_value(
            "select string_agg(reason, ' ' order by course_id) from catalog.v_transfer_obstacles where reason like 'renewing%'") ==
        "renewing_bundle renewing");
    const bool is_last_archived = GENERATE(false, true);
    if (is_last_archived)
        shop.sql(pause_course + ", archived_at = now()");
    CHECK(shop.at_renewal() == (is_last_archived ? "goods_ended" : "active"));
    CHECK(shop.column("is_renewal_reminder_sent") == (is_last_archived ? "f" : "t"));
    CHECK(shop.charges() == (is_last_archived ? 0 : 1));
}

TEST_CASE("a course without videos renews for the channel that comes with it")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    shop.sql("delete from catalog.lesson_media; update telegram.channels set is_included_with_course = true;"
             "insert into telegram.channel_entitlements select * from telegram.channel_rights()");
    CHECK(shop.at_renewal() == "active");
}

TEST_CASE("a buyer cannot order a product whose contents are all locked or banned for them")
{
    subscriber_fixture shop;
    shop.sql(lock_first_lesson +
             "; insert into telegram.channel_members (channel_id, telegram_id, user_id, status)"
             " select channel_id, 7, id, 'banned' from telegram.channels, accounts.users");
    for (const auto* product : {"channel", "lesson", "monthly module"})
        CHECK(
            shop.try_place_order(shop.make_order_input(shop.buyer, product)).refusal == order_error::blocked);
    CHECK_FALSE(shop.try_place_order(shop.make_order_input(shop.buyer, "month")).refusal);
}

TEST_CASE("a course that is closed for the buyer is neither sold nor renewed, until it is reopened")
{
    subscriber_fixture shop;
    const auto unpaid = shop.try_place_order(shop.make_order_input(shop.buyer, "lesson")).order;
    shop.id = shop.subscribe("month");
    shop.sql("insert into accounts.course_closures (user_id, course_id) select id, 5 from accounts.users;"
             "insert into billing.product_contents (product_id, course_id)"
             " select product_id, 6 from billing.products where title = 'module'");
    for (const auto* product : {"course", "module"})
        CHECK(
            shop.try_place_order(shop.make_order_input(shop.buyer, product)).refusal == order_error::blocked);
    // No page says it is owned.
    CHECK(shop.query_number("select count(*) from billing.v_redundant_products") == 0);
    shop.transact(track_blocked_subscribers);
    CHECK(shop.query_number("select count(*) from billing.refund_offers") == 1);
    CHECK(shop.query_number(
              "select count(*) from billing.orders where state = 'open' and expires_at > now()") == 0);
    shop.pay_in_full(unpaid);
    CHECK(shop.query_value("select reason from billing.refunds") == "The course was closed for the buyer");
    shop.at_renewal();
    CHECK(shop.column("hold_reason") == "blocked");
    CHECK(shop.charges() == 0);
    shop.sql("delete from accounts.course_closures");
    CHECK_FALSE(shop.try_place_order(shop.make_order_input(shop.buyer, "course")).refusal);
}

TEST_CASE("an offer knows the subscription that it replaces, and the days that remain of it")
{
    subscriber_fixture shop;
    shop.add_product("year", "'year', null", 90000, "5, null, null");
    shop.id = shop.subscribe("month");
    const auto promised = shop.transact([&](db::transaction& tx) {
        CHECK(would_replace_subscription(tx, shop.products.at("year"), shop.id));
        CHECK_FALSE(would_replace_subscription(tx, shop.products.at("monthly lesson"), shop.id));
        return end_of_new_term(tx, shop.buyer, shop.products.at("year"));
    });
    const auto yearly = shop.subscribe("year");
    shop.transact(
        [&](db::transaction& tx) { CHECK(find_subscription(tx, yearly).value().paid_until == promised); });
}

TEST_CASE("a subscription has its account's current email address")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    shop.sql("update billing.orders set email = 'dropped@example.org', has_separate_email = false");
    CHECK(shop.query_number(
              "select count(*) from billing.v_subscriptions join accounts.v_emails using (user_id, email)") ==
          1);
}

TEST_CASE("the days for which an outage has interrupted access are not charged")
{
    subscriber_fixture shop;
    shop.id = shop.subscribe("month");
    shop.state_after(shop.column("renews_at - now() - interval '2 days'"));
    if (GENERATE(false, true)) {
        shop.state_after("2 days");
        shop.sql("update billing.payments set state = 'cancelled' where charged_method_token = 'card'");
        REQUIRE(shop.state_after("0") == "past_due");
    }
    shop.state_after("12 days");
    CHECK(shop.hours_until_new_cycle() == -24 * grace_days);
}
