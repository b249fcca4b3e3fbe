// How students migrate from a group to a single subscription, and in which order videos unlock there.
#include "coursegate/events/device_reset_requested.hpp"
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lessons 11 to 14 in one group. The videos' codes sort against the course's order.
struct grouped_course : world
{
    base::uuid ann, bob;

    grouped_course()
    {
        add_course();
        for (const int id : {11, 12, 13, 14}) {
            add_lesson(id);
            attach_video(id, "MEDIA0" + std::to_string(30 - id));
        }
        ann = add_user(101, "111111111");
        bob = add_user(102, "222222222");
        add_shop();
    }

    async::task<void> change_to_single()
    {
        sql(R"(
    update catalog.courses set default_subscription = 'SINGLE';
    insert into catalog.subscriptions (course_id, subscription_code, kind)
    values (247644, 'SINGLE', 'single');
    insert into access.media_first_seen
    select course_id, lesson_id, 'SINGLE', since from access.media_first_seen;
    insert into access.duplicate_email_probes
        (course_id, subscription_code, videos, allows_duplicate_email, due_at)
    values (247644, 'SINGLE', '{MEDIA019}', true, null))");
        co_await deliver_media_changed();
        const std::function<bool()> looked_at = [this] {
            return query_number("select count(*) from access.reconcile_queue") == 0;
        };
        co_await until("everybody was looked at", looked_at);
    }

    std::string granted_subscriptions(const base::uuid& user)
    {
        return query_value(
            "select string_agg(subscription_code, ' ' order by requested_at, lesson_id) from access.v_grants"
            " where state = 'confirmed' and user_id = '" +
            base::to_string(user) + "'");
    }
    async::task<void> wait_until_granted_in(base::uuid user, std::string codes)
    {
        const std::function<bool()> reached = [this, user, codes] {
            return granted_subscriptions(user) == codes;
        };
        co_await until("open in " + codes, reached);
    }
};

} // namespace

TEST_CASE(
    "an existing student migrates without an event, and keeps the old code until they watch or a lesson "
    "closes")
{
    const std::string change = GENERATE("watches", "lesson closes", "course closes");
    CAPTURE(change);
    const bool closes = change == "lesson closes";
    grouped_course c;
    c.run_scenario([&]() -> async::task<void> {
        co_await c.record_and_deliver_pass(101, 11);
        co_await c.wait_until_granted_in(c.ann, "SBXGROUP");
        co_await c.change_to_single();
        co_await c.record_and_deliver_pass(102, 11);
        co_await c.wait_until_granted_in(c.bob, "SINGLE");
        CHECK(c.grant_states_of(c.ann, 11) == "confirmed"); // not selected for migration yet

        co_await migrate_from_groups(c.daemons.at(0)->context);
        co_await c.wait_until_granted_in(c.ann, "SINGLE");
        CHECK(c.count_events("grant_issued") == 2);
        co_await migrate_from_groups(c.daemons.at(0)->context);
        CHECK(c.query_value("select due_at > now() + interval '29 days'"
                            " from access.buyers where is_selected_for_migration") == "t");
        CHECK(c.stub.count_buyers("SBXGROUP") == 1);

        if (closes)
            co_await c.request_manual_change(c.ann, 11, false);
        else if (change == "course closes") {
            c.sql("insert into accounts.course_closures values ('" + base::to_string(c.ann) + "', 247644)");
            co_await migrate_from_groups(c.daemons.at(0)->context);
        }
        else {
            c.sql("insert into accounts.lesson_views (course_id, lesson_id, user_id, last_at)"
                  " values (247644, 11, '" +
                  base::to_string(c.ann) + "', now() + interval '1 minute')");
            co_await migrate_from_groups(c.daemons.at(0)->context);
        }
        co_await c.until("the old buyer is gone", [&] { return c.is_idle(); });
        CHECK(c.stub.count_buyers("SBXGROUP") == 0);
        CHECK(c.stub.count_buyers("SINGLE") == (closes ? 1 : 2));
    });
}

TEST_CASE("a migration starts with one verified buyer, and stops when Boomstream rejects a code")
{
    grouped_course c;
    c.settings.budget.concurrency = 1;
    c.run_scenario([&]() -> async::task<void> {
        const auto left = [&] {
            return c.query_number("select count(*) from access.grants where subscription_code = 'SBXGROUP'");
        };
        const std::function<bool()> quiet = [&] { return c.is_idle(); };
        const std::function<bool()> is_reported = [&] {
            return c.query_number(
                       "select count(*) from access.v_problems where kind = 'migration_stopped'") == 1;
        };
        // Whatever the clock does, no call is retried, and everybody keeps watching.
        const auto stays_stopped = [&](int calls) -> async::task<void> {
            co_await c.until("the author is told", is_reported);
            for (int i = 0; i < 2; ++i) {
                co_await migrate_from_groups(c.daemons.at(0)->context);
                co_await c.until("the moves are called off", quiet);
            }
            CHECK(is_reported());
            CHECK(c.stub.calls["addbuyer"] == calls);
            CHECK(c.query_number("select count(*) from access.grants where state = 'confirmed'") == 8);
            CHECK(c.query_number("select count(*) from access.grants") == 8);
        };
        co_await c.set_purchase(c.ann, true);
        co_await c.set_purchase(c.bob, true);
        const std::function<bool()> in_group = [&] { return left() == 8 && c.is_idle(); };
        co_await c.until("both are in the group", in_group);
        co_await c.change_to_single();

        c.stub.next = {failure_mode::forgotten};
        co_await migrate_from_groups(c.daemons.at(0)->context);
        co_await c.wait_for_unknown_outcome();
        CHECK(c.query_number("select count(*) from access.moving_buyers") == 4);
        c.expire_call_claims();
        co_await stays_stopped(3);
        co_await c.deliver_media_changed();
        co_await stays_stopped(3);

        events::course_connected again;
        again.course_id = course_id;
        again.source = "admin";
        co_await c.deliver(again);
        CHECK_FALSE(is_reported());
        c.sql("update access.subscription_lists set next_at = now()");
        co_await migrate_from_groups(c.daemons.at(0)->context);
        const std::function<bool()> one_moved = [&] { return left() == 4; };
        co_await c.until("one student has moved", one_moved);
        CHECK(c.stub.calls["listbuyers"] == 3); // two for the forgotten buyer, and one now
        c.sql("update access.buyers set due_at = now() where state = 'closing'");
        co_await c.until("that student has left the group", quiet);

        c.stub.keeps_old_code = true;
        c.stub.buyers["SINGLE"]["999999999"].email = c.stub.buyers["SBXGROUP"].begin()->second.email;
        co_await migrate_from_groups(c.daemons.at(0)->context);
        co_await stays_stopped(8);
        CHECK(left() == 4);
        CHECK(c.count_events("grant_issued") == 8);
        CHECK(c.count_events("grant_failed") == 0);
    });
}

TEST_CASE("unlock order after a purchase: its first lesson, the lesson being viewed, other passes, then the "
          "rest")
{
    grouped_course c;
    c.settings.budget.concurrency = 1;
    c.run_scenario([&]() -> async::task<void> {
        co_await c.change_to_single();
        c.stub.next = {failure_mode::late};
        co_await c.set_purchase(c.ann, true);
        co_await c.wait_for_grant_state(c.ann, 11, "requested");
        co_await c.record_and_deliver_pass(102, 11);
        co_await c.wait_for_grant_state(c.bob, 11, "pending");
        events::device_reset_requested e;
        e.request_id = base::new_uuid();
        e.user_id = c.ann;
        e.course_id = course_id;
        e.lesson_id = 14;
        e.actor = "anna";
        co_await c.deliver(e, "boomstream-grant.requests");
        c.stub.release.set();
        co_await c.wait_until_granted_in(c.ann, "SINGLE SINGLE SINGLE SINGLE");
        CHECK(c.query_value("select string_agg(stepik_user_id || '/' || lesson_id, ' ' order by requested_at)"
                            " from access.grants") == "101/11 101/14 102/11 101/12 101/13");
    });
}

TEST_CASE("an unreadable list delays a migration, is read at most once in 5 s, and holds back no new pass")
{
    grouped_course c;
    c.stub.next_lists = {failure_mode::bad_gateway_after};
    c.run_scenario([&]() -> async::task<void> {
        co_await c.record_and_deliver_pass(101, 11);
        co_await c.wait_until_granted_in(c.ann, "SBXGROUP");
        co_await c.change_to_single();
        co_await migrate_from_groups(c.daemons.at(0)->context);
        co_await c.until("the first list", [&] { return c.stub.next_lists.empty(); });
        c.stub.next_lists.assign(100, failure_mode::bad_gateway_after);
        co_await c.record_and_deliver_pass(101, 12);
        co_await c.wait_until_granted_in(c.ann, "SBXGROUP SINGLE");
        c.stub.next_lists.clear();
        co_await c.wait_until_granted_in(c.ann, "SINGLE SINGLE");
    });
    const auto& times = c.stub.listed["SINGLE"];
    CHECK(times.at(1) - times.at(0) > 4s);
}

TEST_CASE("a buyer who starts without devices gets some, even if the device limit cannot be fetched")
{
    grouped_course c;
    c.stub.first_recovery = "0";
    c.stub.refuses_info = true;
    c.run_scenario([&]() -> async::task<void> {
        co_await c.record_and_deliver_pass(101, 11);
        const std::function<bool()> given = [&] {
            return c.stub.has_buyer("SBXGROUP", "111111111") &&
                   c.stub.buyers["SBXGROUP"]["111111111"].recovery == "20";
        };
        co_await c.until("devices", given);
    });
}

TEST_CASE("a failed request for the device limit is repeated within half a minute")
{
    grouped_course c;
    c.stub.first_recovery = "0";
    c.stub.next = {failure_mode::none, failure_mode::bad_gateway_after};
    c.run_scenario([&]() -> async::task<void> {
        co_await c.record_and_deliver_pass(101, 11);
        co_await c.until("the request has failed", [&] { return c.stub.next.empty(); });
        c.sql("update access.subscription_lists"
              " set fetch_activations_at = fetch_activations_at - interval '30 s'");
        co_await c.until(
            "devices", [&] { return c.stub.buyers["SBXGROUP"].at("111111111").recovery != "0"; });
    });
    CHECK(c.stub.calls["info"] == 2);
}
