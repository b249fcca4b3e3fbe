// Entitlements from another slice (purchases, gifts, prizes), using a test-only shop.
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/slices/extension_views.hpp"
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lessons 11 and 12 with a video each, and a user without a Stepik account.
struct shop : world
{
    base::uuid anna;

    shop()
    {
        add_course();
        add_lesson(11);
        add_lesson(12);
        attach_video(11, "MEDIA011", "SUB11");
        attach_video(12, "MEDIA012", "SUB12");
        anna = add_user(no_stepik_id);
        sql(R"(
    create schema shop;
    create table shop.v_entitlements (user_id uuid, course_id bigint, lesson_id bigint,
      since timestamptz default now(), until timestamptz, source text, cause text,
      follows_unlock_rules boolean);
    create table shop.v_reserved_courses (course_id bigint, since timestamptz, path text,
      free_lessons bigint[]))");
        register_shop_view();
        slices::rebuild_extension_view(
            owner(), "access.v_reserved_courses", {{"shop", "shop.v_reserved_courses"}});
    }

    std::string source = "order 7";

    void register_shop_view()
    {
        slices::rebuild_extension_view(owner(), "access.v_entitlements", {{"shop", "shop.v_entitlements"}});
    }
    void unregister_shop_view() { slices::rebuild_extension_view(owner(), "access.v_entitlements", {}); }

    async::task<void> publish_change()
    {
        events::entitlement_changed event;
        event.user_id = anna;
        event.course_id = course_id;
        co_await deliver(event);
    }

    // `lesson` is an SQL value: a lesson ID, or "null" for the whole course.
    async::task<void> buy(std::string lesson, bool follows_unlock_rules = false)
    {
        sql("insert into shop.v_entitlements (user_id, course_id, lesson_id, source, follows_unlock_rules)"
            " values ('" +
            base::to_string(anna) + "', " + std::to_string(course_id) + ", " + lesson + ", '" + source +
            "', " + (follows_unlock_rules ? "true" : "false") + ")");
        co_await publish_change();
    }
    // Students who joined within the last `days` days must buy the course. With 0, nobody must.
    async::task<void> require_purchase(int days, const std::string& free_lessons = "{}")
    {
        sql("delete from shop.v_reserved_courses; insert into shop.v_reserved_courses select " +
            std::to_string(course_id) + ", now() - d * interval '1 day', '/shop', '" + free_lessons +
            "' from (select " + std::to_string(days) + " as d) given where d > 0");
        events::access_rule_changed event;
        event.course_id = course_id;
        event.scope = events::rule_scope::course;
        event.scope_id = course_id;
        co_await deliver(event);
    }
    async::task<void> revoke_purchase()
    {
        sql("delete from shop.v_entitlements");
        co_await publish_change();
    }
};

} // namespace

TEST_CASE(
    "a purchased lesson unlocks without Stepik, locks when the purchase ends, and unlocks with the next "
    "one")
{
    shop shop;
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("11");
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        CHECK(shop.query_value("select concat_ws(' ', cause, priority, entitled_by) from access.v_grants") ==
              "entitled fresh shop");
        CHECK(shop.decision_reason(shop.anna, 11) == "entitled");
        CHECK(shop.grant_states_of(shop.anna, 12) == "(none)");

        co_await shop.revoke_purchase();
        co_await shop.wait_for_grant_state(shop.anna, 11, "revoked");
        CHECK(shop.stub.count_buyers("SUB11") == 0);
        CHECK(shop.query_value("select revoked_by || ': ' || revoke_reason from access.v_grants") ==
              "shop: The entitlement that granted access has ended.");
        CHECK(shop.decision_reason(shop.anna, 11) == "no_stepik_account"); // as for everybody

        co_await shop.buy("null");
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        co_await shop.wait_for_grant_state(shop.anna, 12, "confirmed");
    });
    CHECK(shop.stub.count_buyers("SUB11") == 1);
    CHECK(shop.count_events("grant_issued") == 3);
    CHECK(shop.count_events("grant_revoked") == 1);
}

TEST_CASE("a canary grant is added and revoked at Boomstream without publishing events")
{
    shop shop;
    shop.source = "canary";
    const auto trial = [&shop] { return shop.query_value("select state from access.v_trials"); };
    shop.run_scenario([&]() -> async::task<void> {
        for (int round = 0; round < 2; ++round) {
            co_await shop.buy("11");
            co_await shop.until("open", [&] { return trial() == "confirmed"; });
            CHECK(shop.stub.count_buyers("SUB11") == 1);
            CHECK(shop.query_number("select count(*) from access.v_grants") == 0);
            co_await shop.revoke_purchase();
            co_await shop.until("closed", [&] { return trial() == "revoked"; });
            CHECK(shop.stub.count_buyers("SUB11") == 0);
        }
    });
    CHECK(shop.count_events("grant_issued") + shop.count_events("grant_revoked") == 0);
    CHECK(shop.query_number("select count(*) from access.buyers") == 1);
}

TEST_CASE("a lesson passed or granted manually during a purchase stays unlocked when the purchase ends")
{
    shop shop;
    shop.sql("update accounts.users set stepik_user_id = 101");
    shop.enrol(101);
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("null");
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        co_await shop.wait_for_grant_state(shop.anna, 12, "confirmed");
        co_await shop.record_and_deliver_pass(101, 11);
        co_await shop.request_manual_change(shop.anna, 12, /*is_grant=*/true);
        co_await shop.until("they are the student's own", [&] {
            return shop.query_number("select count(*) from access.v_grants where entitled_by is null") == 2;
        });
        co_await shop.revoke_purchase();
        co_await shop.until("no work is left", [&] { return shop.is_idle(); });
        CHECK(shop.grant_states_of(shop.anna, 11) == "confirmed");
        CHECK(shop.grant_states_of(shop.anna, 12) == "confirmed");
        CHECK(shop.query_value("select string_agg(cause, ' ' order by lesson_id) from access.v_grants") ==
              "on_pass manual");
    });
    CHECK(shop.stub.calls["deletebuyer"] == 0);
}

TEST_CASE("in a paid course a pass unlocks a purchased lesson while the purchase is active")
{
    shop shop;
    shop.sql("update accounts.users set stepik_user_id = 101");
    shop.enrol(101, "now() - interval '2 days'");
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.require_purchase(3, "{12}");
        co_await shop.record_and_deliver_pass(101, 11);
        co_await shop.until(
            "it is to be bought", [&] { return shop.decision_reason(shop.anna, 11) == "purchase_required"; });
        CHECK(shop.decision_reason(shop.anna, 12) == "not_passed"); // it is free
        CHECK(shop.grant_states_of(shop.anna, 11) == "(none)");

        co_await shop.buy("null", /*follows_unlock_rules=*/true);
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        CHECK(shop.decision_reason(shop.anna, 11) == "passed");
        CHECK(shop.query_value("select concat_ws(' ', cause, priority, entitled_by) from access.v_grants") ==
              "on_pass fresh shop");
        CHECK(shop.decision_reason(shop.anna, 12) == "not_passed");
        co_await shop.request_manual_change(shop.anna, 12, /*is_grant=*/true);
        co_await shop.wait_for_grant_state(shop.anna, 12, "confirmed");

        co_await shop.revoke_purchase();
        co_await shop.wait_for_grant_state(shop.anna, 11, "revoked");
        CHECK(shop.decision_reason(shop.anna, 11) == "purchase_required");
        CHECK(shop.grant_states_of(shop.anna, 12) == "confirmed"); // a manual grant

        co_await shop.require_purchase(0);
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        co_await shop.require_purchase(3);
        co_await shop.until("no work is left", [&] { return shop.is_idle(); });
        CHECK(shop.grant_states_of(shop.anna, 11) == "confirmed"); // what is unlocked stays unlocked
        co_await shop.require_purchase(1);
        co_await shop.record_and_deliver_pass(101, 12);
        co_await shop.until("who joined before needs nothing",
            [&] { return shop.decision_reason(shop.anna, 12) == "passed"; });
    });
}

TEST_CASE("an expired purchase locks its lesson without an event")
{
    shop shop;
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("11");
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        shop.sql("update shop.v_entitlements set until = now() + interval '1 hour'");
        co_await shop.publish_change();
        co_await shop.until("its end is noted", [&] {
            return shop.query_number("select count(*) from access.students where recheck_at > now()") == 1;
        });
        shop.sql(
            "update shop.v_entitlements set until = now(); update access.students set recheck_at = now()");
        co_await enqueue_due_students(shop.daemons[0]->context);
        co_await shop.wait_for_grant_state(shop.anna, 11, "revoked");
    });
    CHECK(shop.stub.count_buyers("SUB11") == 0);
}

TEST_CASE("a purchase that ends during a Boomstream call has its grant revoked")
{
    shop shop;
    shop.stub.latency = 300ms;
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("11");
        co_await shop.until("requested", [&] { return shop.stub.calls["addbuyer"] >= 1; });
        co_await shop.revoke_purchase();
        co_await shop.wait_for_grant_state(shop.anna, 11, "revoked");
    });
    CHECK(shop.stub.count_buyers("SUB11") == 0);
}

TEST_CASE("a video attached later unlocks for buyers of its lesson")
{
    shop shop;
    shop.add_lesson(13);
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("13");
        co_await shop.until("no video", [&] { return shop.decision_reason(shop.anna, 13) == "no_video"; });
        shop.attach_video(13, "MEDIA013", "SUB13");
        events::lesson_media_changed e;
        e.course_id = course_id;
        co_await shop.deliver(e);
        co_await shop.wait_for_grant_state(shop.anna, 13, "confirmed");
    });
}

TEST_CASE("grants survive the removal of their entitling slice, which controls them again when it returns")
{
    shop shop;
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("11");
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        shop.unregister_shop_view();
        co_await shop.publish_change();
        co_await shop.until("no work is left", [&] { return shop.is_idle(); });
        CHECK(shop.grant_states_of(shop.anna, 11) == "confirmed");
        CHECK(shop.decision_reason(shop.anna, 11) == "stays_open");

        shop.register_shop_view();
        co_await shop.publish_change();
        co_await shop.until("known again",
            [&] { return shop.decision_reason(shop.anna, 11) == "entitled" && shop.is_idle(); });
        co_await shop.revoke_purchase();
        co_await shop.wait_for_grant_state(shop.anna, 11, "revoked");
    });
}

TEST_CASE("a buyer of one lesson keeps its video when it moves, until the purchase ends")
{
    shop shop;
    shop.add_lesson(13);
    shop.run_scenario([&]() -> async::task<void> {
        co_await shop.buy("11");
        co_await shop.wait_for_grant_state(shop.anna, 11, "confirmed");
        shop.sql("update catalog.lesson_media set lesson_id = 13, former_lesson_ids = '{11}'"
                 " where lesson_id = 11; insert into catalog.video_moves values (247644, 11, 13, now())");
        co_await shop.deliver_media_changed();
        co_await shop.wait_for_grant_state(shop.anna, 13, "confirmed");

        co_await shop.revoke_purchase();
        co_await shop.wait_for_grant_state(shop.anna, 13, "revoked");
        co_await shop.until("the code is deleted", [&] { return shop.stub.count_buyers("SUB11") == 0; });
    });
}
