#include "integrations/billing/handlers/star_invoices_and_refunds.hpp"
#include "integrations/rewards/handlers/gift_catalog_sync.hpp"
#include "integrations/rewards/handlers/gift_sender.hpp"
#include "sandbox_fixture.hpp"
#include "storage/sender_identities.hpp"

#include "coursegate/http/gzip.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::test;

namespace {

// Ann and Bob have met the bot, Joe has not. The bot has 1,000 Stars, and the gift "7" costs 15.
struct gift_fixture : sandbox_fixture
{
    gift_fixture()
        : first(add_instance({.polls = false, .handles_updates = false})),
          second(add_instance({.polls = false, .handles_updates = false}))
    {
        sql("insert into accounts.users (id, email, telegram_id, telegram_verified_at)"
            " select gen_random_uuid(), n || '@example.org', 7000000000 + n, now() from generate_series(1, 3) n");
        for (const auto telegram_id : {ann, bob})
            send_text_as_user(telegram_id, "/start");
        call_sandbox_control("PUT", "telegram/balance", {{"stars", 1000}});
        add_to_catalog("7", {{"stars", 15}});
        testkit::run(loop, [this] { return first.pool.start(); });
        testkit::run(loop, [this] { return second.pool.start(); });
    }
    ~gift_fixture()
    {
        testkit::run(loop, [this] { return first.pool.stop(); });
        testkit::run(loop, [this] { return second.pool.stop(); });
    }

    void add_to_catalog(const std::string& id, const json& fields)
    {
        call_sandbox_control("PUT", "telegram/gifts/" + id, fields);
    }
    void fail_once(const std::string& kind, const std::string& method = "sendGift")
    {
        call_sandbox_control("POST", "faults",
            {{"target", "telegram"}, {"kind", kind}, {"path", "/" + method}, {"count", 1}, {"millis", 1000},
                {"retry_after", 3600}}); // run_timers() ends the pause
    }
    events::gift_requested make_gift_request(std::int64_t telegram_id, const std::string& gift = "7")
    {
        const auto user =
            query_value("select id from accounts.users where telegram_id = " + std::to_string(telegram_id));
        return {
            base::new_uuid(), "main", base::parse_uuid(user).value(), std::nullopt, gift, 15, "Well done"};
    }
    // Both instances receive the event at once. Returns "<state> <reason>" of the call, such as "refused gone".
    std::string send_gift(const events::gift_requested& event)
    {
        using namespace boost::asio::experimental::awaitable_operators;
        const gift_context a{first.ctx, first.telegram, ceiling}, b{second.ctx, second.telegram, ceiling};
        const on_gift_requested on_a{a}, on_b{b};
        events::message_context context;
        testkit::run(loop, [&] { return on_a(event, context) && on_b(event, context); });
        return gift_call_state(event);
    }
    // For a gift that is paid although its response is lost: a slower second instance might find the payment in the
    // list.
    std::string send_from_one_instance(const events::gift_requested& event)
    {
        const gift_context ctx{first.ctx, first.telegram, ceiling};
        const on_gift_requested on_wanted{ctx};
        events::message_context context;
        testkit::run(loop, [&] { return on_wanted(event, context); });
        return gift_call_state(event);
    }
    std::string gift_call_state(const events::gift_requested& event)
    {
        return query_value(
            "select trim(state || ' ' || reason) from telegram.v_gift_calls where purchase_id = '" +
            base::to_string(event.purchase_id) + "'");
    }
    void run_timers(const std::string& later = "0")
    {
        sql("update telegram.gift_calls set requested_at = requested_at - interval '" + later +
            "', not_before = now()");
        const gift_context ctx{first.ctx, first.telegram, ceiling};
        testkit::run(loop, [&] { return process_pending_gifts(ctx); });
    }
    void refresh_catalogs()
    {
        testkit::run(loop, [this] { return refresh_gift_catalogs(first.ctx, first.telegram); });
    }
    std::int64_t count_events(const std::string& type)
    {
        return query_number("select count(*) from telegram.outbox where type = '" + type + "'");
    }
    json stars_spent() { return call_sandbox_control("GET", "telegram/gifts")["spent"]; }

    instance &first, &second;
    std::int64_t ceiling = 500;
};

} // namespace

TEST_CASE("a gift is paid for once, and an unknown outcome is settled by the list of transactions",
    "[gifts][with-rewards]")
{
    gift_fixture fixture;
    const auto plain = fixture.make_gift_request(ann), lost = fixture.make_gift_request(ann),
               behind = fixture.make_gift_request(ann), late = fixture.make_gift_request(bob);
    CHECK(fixture.send_gift(plain) == "done");
    CHECK(fixture.send_gift(plain) == "done");
    CHECK(fixture.count_events("gift_status_changed") == 1);

    // The transaction of the first gift must not settle the second.
    fixture.fail_once("drop");
    CHECK(fixture.send_gift(lost) == "unknown unknown");
    CHECK(fixture.send_gift(lost) == "unknown unknown");
    CHECK(fixture.send_gift(behind) == "waiting");
    fixture.fail_once("drop_late");
    CHECK(fixture.send_from_one_instance(late) == "unknown unknown");
    CHECK(testkit::eventually(
        10s, [&] { return fixture.run_timers(), fixture.gift_call_state(late) == "done"; }));
    fixture.run_timers("14 min");
    fixture.fail_once("status_500", "getStarTransactions");
    fixture.run_timers("7 min");
    CHECK(fixture.gift_call_state(lost) == "unknown unknown");
    CHECK(fixture.query_value("select n from telegram.v_problems where kind = 'gifts_unknown'") == "1");
    // The list that this token reads says nothing about the calls of another bot under the same name.
    fixture.sql(
        "update telegram.bots set bot_id = 9; update telegram.gift_calls set bot_id = 9 where state = 'unknown'");
    fixture.run_timers();
    CHECK(fixture.gift_call_state(lost) == "unknown unknown");
    fixture.sql(
        "update telegram.bots set bot_id = 8090000001; update telegram.gift_calls set bot_id = 8090000001 where bot_id = 9");
    fixture.run_timers();
    CHECK(fixture.gift_call_state(lost) == "not_completed unknown");
    CHECK(fixture.gift_call_state(behind) == "done");

    const auto dearer = fixture.make_gift_request(bob), hasty = fixture.make_gift_request(bob),
               died = fixture.make_gift_request(ann);
    fixture.add_to_catalog("7", {{"stars_at_purchase", 20}});
    fixture.fail_once("drop_after");
    CHECK(fixture.send_from_one_instance(dearer) == "unknown unknown");
    fixture.add_to_catalog("7", {{"stars", 15}});
    fixture.run_timers();
    CHECK(fixture.gift_call_state(dearer) == "done");
    fixture.fail_once("status_429");
    CHECK(fixture.send_gift(hasty) == "waiting");
    CHECK(fixture.send_gift(died) == "waiting");
    fixture.sql(
        "update telegram.gift_calls set state = 'requested', requested_at = now(), bot_id = 8090000001, chat_id = 7000000001"
        " where purchase_id = '" +
        base::to_string(died.purchase_id) + "'");
    fixture.run_timers();
    CHECK(fixture.gift_call_state(hasty) == "waiting"); // one call at a time
    fixture.run_timers("16 s");
    CHECK(fixture.gift_call_state(died) == "unknown unknown");
    CHECK(fixture.gift_call_state(hasty) == "done");
    fixture.run_timers();
    CHECK(fixture.stars_spent() == 80);
    CHECK(fixture.query_value(
              "select sum(stars) || ' ' || count(distinct transaction_id) from telegram.gift_calls"
              " where state = 'done'") == "80 5");

    // Billing's reader passes over gifts.
    fixture.sql("update telegram.bots set star_transactions_offset = 0");
    testkit::run(
        fixture.loop, [&] { return reconcile_star_payments(fixture.first.ctx, fixture.first.telegram); });
    CHECK(fixture.query_number("select star_transactions_offset from telegram.bots") == 5);
    CHECK(fixture.count_events("stars_paid") + fixture.count_events("stars_request_completed") == 0);

    CHECK(fixture.query_number("select count(*) from telegram.v_personal_data") == 7);
    fixture.sql("delete from accounts.users where telegram_id = 7000000002;"
                "insert into telegram.unmatched_gifts values (1, 'stx', 7000000002, '1', 15);"
                "insert into accounts.unlinked_chats (telegram_id, left_at) values (7000000002, now())");
    db::session(fixture.settings_as("telegram-bot")).transact([](db::transaction& tx) {
        erase_deleted_users(tx);
    });
    CHECK(fixture.query_number("select count(*) from telegram.v_personal_data") == 4);
    CHECK(fixture.query_number("select count(*) from telegram.unmatched_gifts where chat_id = 7000000002") ==
          0);
    CHECK(fixture.query_number(
              "select count(*) from telegram.gift_calls where chat_id = 7000000002 or message <> ''") == 0);
}

TEST_CASE("gift lists and stickers are stored, and each refused gift has its reason", "[gifts][with-rewards]")
{
    gift_fixture fixture;
    fixture.add_to_catalog(
        "8", {{"total", 1}, {"animation", base::to_base64(http::gzip(std::string(50'000'000, ' ')))}});
    fixture.add_to_catalog("9", {{"animation_path", "../bot" + std::string(sandbox_token) + "/logOut"}});
    fixture.refresh_catalogs();
    fixture.refresh_catalogs();
    CHECK(fixture.count_events("gift_list_changed") == 1);
    CHECK(fixture.query_value("select gifts->7 from telegram.v_gift_lists") ==
          R"({"emoji": "🎁", "stars": 15, "total": 1, "gift_id": "8", "remaining": 1})");
    CHECK(fixture.query_value(
              "select string_agg(gift_id || kind, ' ' order by gift_id) from telegram.gift_stickers"
              " where content is null") == "8animation 9animation");
    CHECK(
        fixture.query_number(
            "select count(*) from telegram.v_gift_stickers where sha256 = encode(sha256(content), 'hex')") ==
        16);
    // One instance buys the last unit. The other is late and finds the gift gone, but does not read the balance again:
    // a reading during the call would count the gift twice.
    fixture.fail_once("latency", "getAvailableGifts");
    CHECK(fixture.send_gift(fixture.make_gift_request(ann, "8")) == "done");
    CHECK(fixture.query_number("select balance from telegram.gift_lists") == 1000);
    CHECK(fixture.query_number("select balance from telegram.v_gift_lists") == 985);
    const auto changes = fixture.count_events("gift_list_changed");
    fixture.fail_once("empty_body", "getAvailableGifts");
    fixture.fail_once("status_500", "getMyStarBalance");
    fixture.refresh_catalogs();
    CHECK(fixture.query_number(
              "select count(*) from telegram.v_gift_lists where gifts is null and balance is null") == 1);
    CHECK(fixture.count_events("gift_list_changed") == changes + 1);

    CHECK(fixture.send_gift(fixture.make_gift_request(ann, "8")) == "refused gone");
    fixture.add_to_catalog("9", {{"stars", 16}});
    CHECK(fixture.send_gift(fixture.make_gift_request(ann, "9")) == "refused price_changed");
    CHECK(fixture.query_value("select gifts->7->>'stars' from telegram.v_gift_lists") == "16");
    CHECK(fixture.send_gift(fixture.make_gift_request(joe)) == "refused no_chat_with_bot");
    fixture.call_sandbox_control("POST", "telegram/users", {{"user", bob}, {"gifts", "declined"}});
    CHECK(fixture.send_gift(fixture.make_gift_request(bob)) == "refused receiver_declines");
    fixture.call_sandbox_control("POST", "telegram/users", {{"user", bob}, {"gifts", "unavailable"}});
    CHECK(fixture.send_gift(fixture.make_gift_request(bob)) == "refused not_in_their_country");
    fixture.call_sandbox_control("POST", "telegram/channels", {{"username", "ours"}});
    fixture.call_sandbox_control("POST", "telegram/channels", {{"username", "theirs"}, {"has_bot", false}});
    for (const std::string channel : {"@theirs", "@nobody", "7000000001", "@Ours"}) {
        auto e = fixture.make_gift_request(ann);
        e.channel = channel;
        CHECK(fixture.send_gift(e) == (channel == "@Ours" ? "done" : "refused not_in_channel"));
    }
    fixture.call_sandbox_control("PUT", "telegram/balance", {{"stars", 14}});
    CHECK(fixture.send_gift(fixture.make_gift_request(ann)) == "refused not_enough_stars");
    fixture.ceiling = 44;
    CHECK(fixture.send_gift(fixture.make_gift_request(ann)) == "refused over_limit");
    auto orphan = fixture.make_gift_request(ann);
    orphan.bot = "gone";
    CHECK(fixture.send_gift(orphan) == "waiting");
    fixture.sql("update telegram.gift_calls set queued_at = now() - interval '25 hours'");
    fixture.run_timers();
    CHECK(fixture.gift_call_state(orphan) == "not_completed not_sent");
    CHECK(fixture.stars_spent() == 30);
    CHECK(fixture.query_number("select count(transaction_id) from telegram.gift_calls") == 2);

    // A restored backup has lost a call. The request comes again under a new id, and nothing is paid again.
    fixture.ceiling = 500;
    fixture.call_sandbox_control("PUT", "telegram/balance", {{"stars", 1000}});
    CHECK(fixture.send_gift(fixture.make_gift_request(ann)) == "done");
    fixture.sql("delete from telegram.gift_calls; update telegram.gift_cursors set transactions_offset = 2");
    CHECK(fixture.send_gift(fixture.make_gift_request(ann)) == "done");
    CHECK(fixture.stars_spent() == 45);
    CHECK(fixture.send_gift(fixture.make_gift_request(ann)) == "done");
    CHECK(fixture.stars_spent() == 60);
}
