// Who gets a video in which subscription once it has a lock, and in which order. test_locks.py makes
// the locks themselves, against the sandbox.
#include "coursegate/events/devices_requested.hpp"
#include "coursegate/slices/entitlements.hpp"
#include "world.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lessons 11 to 14 in one group. The locks' codes sort against the course's order.
struct locked_course : world
{
    base::uuid ann, bob;

    locked_course()
    {
        add_course();
        for (const int id : {11, 12, 13, 14}) {
            add_lesson(id);
            attach(id, "MEDIA0" + std::to_string(id));
        }
        ann = add_user(101, "111111111");
        bob = add_user(102, "222222222");
        sql(R"(
    create schema shop;
    create table shop.v_entitlements (user_id uuid, course_id bigint, lesson_id bigint,
      since timestamptz default now(), until timestamptz, source text, cause text, by_rule boolean))");
        slices::join_entitlements(owner(), {{"shop", "shop.v_entitlements"}});
    }

    async::task<void> lock_all()
    {
        sql(R"(
    update catalog.courses set locks_asked_at = now();
    insert into access.locks (course_id, boom_media, purpose, asked_at, lesson_id, part, position, title, former_code,
        subscription_code, ready_at, due_at)
    select course_id, boom_media, 'students', now(), lesson_id, 1, lesson_id - 10, 'l', 'SBXGROUP',
      'LOCK' || 20 - lesson_id, now(), null from catalog.lesson_media;
    insert into access.media (course_id, boom_media) select course_id, boom_media from catalog.lesson_media)");
        events::lesson_media_changed e;
        e.course_id = course_id;
        e.lesson_ids = {11};
        co_await deliver(e);
        const std::function<bool()> looked_at = [this] {
            return number("select count(*) from access.dirty") == 0;
        };
        co_await until("everybody was looked at", looked_at);
    }

    void buy(const base::uuid& user)
    {
        const auto id = "'" + base::to_string(user) + "'";
        sql("insert into shop.v_entitlements (user_id, course_id, source) values (" + id +
            ", 247644, 'order 7');"
            "insert into access.dirty (user_id, lane) values (" +
            id + ", 'fresh') on conflict do nothing");
    }

    std::string open_in(const base::uuid& user)
    {
        return one(
            "select string_agg(subscription_code, ' ' order by asked_at, lesson_id) from access.v_grants"
            " where state = 'confirmed' and user_id = '" +
            base::to_string(user) + "'");
    }
    async::task<void> until_open_in(base::uuid user, std::string codes)
    {
        const std::function<bool()> reached = [this, user, codes] { return open_in(user) == codes; };
        co_await until("open in " + codes, reached);
    }
};

} // namespace

TEST_CASE(
    "new grants go to the locks; an older buyer moves in silence, and leaves the group when a lesson closes")
{
    locked_course c;
    c.play([&]() -> async::task<void> {
        co_await c.pass(101, 11);
        co_await c.until_open_in(c.ann, "SBXGROUP");
        co_await c.lock_all();
        co_await c.pass(102, 11);
        co_await c.until_open_in(c.bob, "LOCK9");
        CHECK(c.state(c.ann, 11) == "confirmed"); // her turn has not come

        co_await c.daemons.at(0)->grants.move_to_locks();
        co_await c.until_open_in(c.ann, "LOCK9");
        CHECK(c.outbox("grant_issued") == 2);
        co_await c.daemons.at(0)->grants.move_to_locks();
        CHECK(c.one("select due_at > now() + interval '29 days' from access.buyers where may_move") == "t");
        CHECK(c.stub.count("SBXGROUP") == 1);

        co_await c.order(c.ann, 11, false);
        const std::function<bool()> gone = [&] {
            return c.stub.count("SBXGROUP") == 0 && c.stub.count("LOCK9") == 1;
        };
        co_await c.until("both of her buyers are gone", gone);
    });
}

TEST_CASE("moves begin with one buyer that is read back, and stop when Boomstream does not take a code")
{
    locked_course c;
    c.settings.budget.concurrency = 1;
    c.play([&]() -> async::task<void> {
        const auto left = [&] {
            return c.number("select count(*) from access.grants where subscription_code = 'SBXGROUP'");
        };
        const std::function<bool()> quiet = [&] { return c.quiet(); };
        const std::function<bool()> is_told = [&] {
            return c.number("select count(*) from access.v_faults where kind = 'locks'") == 1;
        };
        const auto tell_of = [&](const std::string& change) -> async::task<void> {
            c.sql(change);
            events::lesson_media_changed e;
            e.course_id = course_id;
            e.lesson_ids = {11};
            co_await c.deliver(e);
        };
        // Whatever the clock does, nobody is asked for again, and everybody keeps watching.
        const auto stays_stopped = [&](int calls) -> async::task<void> {
            co_await c.until("the author is told", is_told);
            for (int i = 0; i < 2; ++i) {
                co_await c.daemons.at(0)->grants.move_to_locks();
                co_await c.until("the moves are called off", quiet);
            }
            CHECK(is_told());
            CHECK(c.stub.calls["addbuyer"] == calls);
            CHECK(c.number("select count(*) from access.grants where state = 'confirmed'") == 8);
            CHECK(c.number("select count(*) from access.grants") == 8);
        };
        const std::string ask_again = "update catalog.courses set locks_asked_at = now()";
        const std::string rename = "update learning.stepik_lessons set title = 'new'";
        c.buy(c.ann);
        c.buy(c.bob);
        const std::function<bool()> in_group = [&] { return left() == 8 && c.quiet(); };
        co_await c.until("both are in the group", in_group);
        co_await c.lock_all();

        c.stub.next = {ugly::forgotten};
        co_await c.daemons.at(0)->grants.move_to_locks();
        co_await c.not_found_early();
        CHECK(c.number("select count(*) from access.moving_buyers") == 4);
        c.nothing_is_under_way();
        co_await stays_stopped(3);
        co_await tell_of(rename);
        co_await stays_stopped(3);

        co_await tell_of(ask_again);
        CHECK_FALSE(is_told());
        c.sql("update access.subscription_lists set next_at = now()");
        co_await c.daemons.at(0)->grants.move_to_locks();
        const std::function<bool()> one_moved = [&] { return left() == 4; };
        co_await c.until("one student has moved", one_moved);
        CHECK(c.stub.calls["listbuyers"] == 3); // two for the forgotten buyer, and one now
        c.sql("update access.buyers set due_at = now() where state = 'closing'");
        co_await c.until("that student has left the group", quiet);

        c.stub.keeps_old_code = true;
        for (const auto* lock : {"LOCK6", "LOCK7", "LOCK8", "LOCK9"})
            c.stub.buyers[lock]["999999999"].email = c.stub.buyers["SBXGROUP"].begin()->second.email;
        co_await c.daemons.at(0)->grants.move_to_locks();
        co_await stays_stopped(8);
        CHECK(left() == 4);
        CHECK(c.outbox("grant_issued") == 8);
        CHECK(c.outbox("grant_failed") == 0);
    });
}

TEST_CASE(
    "a purchase opens its first lesson, the lesson that the buyer opens, others' passes, then the rest in order")
{
    locked_course c;
    c.settings.budget.concurrency = 1;
    c.play([&]() -> async::task<void> {
        co_await c.lock_all();
        c.stub.next = {ugly::late};
        c.buy(c.ann);
        co_await c.until_state(c.ann, 11, "asked");
        co_await c.pass(102, 11);
        co_await c.until_state(c.bob, 11, "wanted");
        events::devices_requested e;
        e.request_id = base::new_uuid();
        e.user_id = c.ann;
        e.course_id = course_id;
        e.lesson_id = 14;
        e.actor = "anna";
        co_await c.deliver(e, "boomstream-grant.orders");
        c.stub.release.set();
        co_await c.until_open_in(c.ann, "LOCK9 LOCK6 LOCK8 LOCK7");
        const std::vector<std::string> order{"111111111", "111111111", "222222222", "111111111", "111111111"};
        CHECK(c.stub.changed == order);
    });
}

TEST_CASE("where a video may stand in two subscriptions, the whole course is one call")
{
    locked_course c;
    c.settings.groups_serve_whole_course = true;
    c.play([&]() -> async::task<void> {
        co_await c.lock_all();
        c.buy(c.ann);
        co_await c.until_open_in(c.ann, "SBXGROUP SBXGROUP SBXGROUP SBXGROUP");
        CHECK(c.stub.calls["addbuyer"] == 1);
        co_await c.pass(102, 11);
        co_await c.until_open_in(c.bob, "LOCK9");
    });
}

TEST_CASE("a buyer who begins without devices gets some, even if Boomstream refuses to say how many")
{
    locked_course c;
    c.stub.first_recovery = "0";
    c.stub.refuses_info = true;
    c.play([&]() -> async::task<void> {
        co_await c.pass(101, 11);
        const std::function<bool()> given = [&] {
            return c.stub.has("SBXGROUP", "111111111") &&
                   c.stub.buyers["SBXGROUP"]["111111111"].recovery == "20";
        };
        co_await c.until("devices", given);
    });
}
