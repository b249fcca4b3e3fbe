// The order in which queued calls go out.
#include "coursegate/events/device_reset_requested.hpp"
#include "fixture.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/students/dirty_students.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Twenty students' grants are queued, and go out one at a time once the daemon starts.
struct backlog_world : world
{
    explicit backlog_world(bool is_backfill)
    {
        settings.budget.concurrency = 1;
        add_small_course(*this);
        for (int student = 101; student <= 120; ++student) {
            add_user(student, std::to_string(100'000'000 + student));
            write_pass(student, 11, is_backfill);
        }
        mark_all_dirty();
    }

    void mark_all_dirty()
    {
        sql("insert into access.reconcile_queue (user_id, rank)"
            " select id, 'single_change' from accounts.users on conflict do nothing");
        db::session worker(instance::pool_settings(*this));
        settings_cache known_courses;
        worker.transact([&](db::transaction& tx) { reconcile_round(tx, known_courses, keys, 100, {}); });
    }

    async::task<void> wait_for_empty_queue()
    {
        co_await until("an empty queue", [this] { return is_idle(); });
    }

    // The positions of the matching buyers among all calls, from 1.
    std::string call_positions(const std::string& condition)
    {
        return query_value("select string_agg(n::text, ' ' order by n)"
                           " from (select *, row_number() over (order by requested_at) as n"
                           " from access.buyers) b where " +
                           condition);
    }
};

} // namespace

TEST_CASE("a course gets every second call while another course has an older backlog", "[queue]")
{
    const bool is_backfill = GENERATE(true, false);
    backlog_world world(is_backfill);
    world.add_course(7);
    world.add_lesson(71, /*tasks=*/2, 7);
    world.attach_video(71, "MEDIA012", "SUB12", 1, 7);
    for (int student = 201; student <= 203; ++student) {
        world.add_user(student, std::to_string(100'000'000 + student));
        world.write_pass(student, 71, is_backfill);
    }
    world.sql("with e as (update learning.enrollments set course_id = 7 where stepik_user_id > 200)"
              " update learning.lesson_progress set course_id = 7 where stepik_user_id > 200");
    world.mark_all_dirty();
    REQUIRE(world.query_value("select string_agg(distinct priority, ' ') from access.buyers") ==
            (is_backfill ? "backfill" : "fresh"));
    world.run_scenario([&] { return world.wait_for_empty_queue(); });
    CHECK(world.call_positions("course_id = 7") == "2 4 6");
}

TEST_CASE("a student who waits at a lesson goes before the backlog, even with an old pass", "[queue]")
{
    const bool is_planned = GENERATE(true, false);
    backlog_world world(/*is_backfill=*/false);
    events::device_reset_requested event;
    event.request_id = base::new_uuid();
    event.user_id = world.add_user(201);
    event.course_id = course_id;
    event.lesson_id = 12;
    event.actor = "anna";
    world.write_pass(201, 12, /*backfill=*/true);
    world.write_pass(201, 13, /*backfill=*/true);
    if (is_planned)
        world.mark_all_dirty();
    world.record_request(events::wrap("test", event));
    world.sql("update accounts.requests set reason = 'waits'");
    world.mark_all_dirty();
    world.run_scenario([&]() -> async::task<void> {
        co_await world.wait_for_empty_queue();
        co_await world.deliver(event, "boomstream-grant.requests");
        // An event that arrives after the grant must not start a fetch of all buyers.
        CHECK(world.query_value("select detail from access.v_buyer_requests") ==
              "Boomstream requests for this lesson were prioritized.");
    });
    CHECK(world.call_positions("subscription_code = 'SUB12'") == "1");
    CHECK(world.query_value("select priority from access.buyers where subscription_code = 'SBXGROUP'") ==
          "backfill");
}

TEST_CASE(
    "students are reconciled by rank and then by time, and a second mark can only raise the rank", "[queue]")
{
    world world;
    add_small_course(world);
    std::vector<base::uuid> students;
    for (int stepik_id = 100; stepik_id < 105; ++stepik_id) {
        students.push_back(world.add_user(stepik_id));
        world.write_pass(stepik_id, 11);
    }
    db::session worker(instance::pool_settings(world));
    using enum student_rank;
    for (const auto& mark :
        std::vector<std::pair<std::size_t, student_rank>>{{0, cohort}, {1, backfill}, {2, single_change},
            {3, new_pass}, {4, single_change}, {3, cohort}, {1, cohort}, {2, single_change}})
        worker.transact([&](db::transaction& tx) { mark_user_dirty(tx, students[mark.first], mark.second); });
    CHECK(world.query_number("select count(*) from access.reconcile_queue"
                             " where since between now() - interval '1 hour' and now()") == 5);

    settings_cache known_courses;
    for (std::size_t i = 0; i < students.size(); ++i)
        worker.transact([&](db::transaction& tx) { reconcile_round(tx, known_courses, world.keys, 1, {}); });
    CHECK(world.query_value(
              "select string_agg(stepik_user_id::text, ' ' order by queued_at) from access.grants") ==
          "103 102 104 100 101");
}

TEST_CASE("the first call for a group names a video that works, also when the queue was empty", "[queue]")
{
    world world;
    add_small_course(world);
    world.add_user(101);
    world.write_pass(101, 13);
    world.sql("insert into access.media (course_id, boom_media, subscription_code, status) values"
              " (247644, 'MEDIA013', 'SBXGROUP', 'missing'), (247644, 'MEDIA014', 'SBXGROUP', 'ready')");
    settings_cache known_courses;
    const auto round = db::session(instance::pool_settings(world)).transact([&](db::transaction& tx) {
        mark_passes_dirty(tx, {{101, student_rank::new_pass}});
        return reconcile_round(tx, known_courses, world.keys, 1, {.max_calls = 1, .duration = 1h});
    });
    CHECK(round.claimed.calls.at(0).request.media == "MEDIA014");
}

TEST_CASE("an idle fresh queue leaves its permits to the backfill with one database connection", "[queue]")
{
    world world;
    world.connections = 1;
    world.settings.poll = 1h; // only wake-ups start rounds
    add_small_course(world);
    events::account_linked event;
    event.user_id = world.add_user(101);
    world.write_pass(101, 11, /*backfill=*/true);
    // Each round lasts long enough for the other queue to start its next round meanwhile.
    world.sql(R"(
    create function access.delay() returns trigger language plpgsql
    as 'begin perform pg_sleep(0.1); return null; end';
    create trigger delay before delete on access.reconcile_queue execute function access.delay())");
    world.run_scenario([&]() -> async::task<void> {
        // Let both queues finish their first look for work.
        for (int turn = 0; turn < 3; ++turn)
            co_await world.daemons[0]->pool.read_once(count_dirty);
        co_await world.deliver(event); // wakes the fresh queue, and then the backfill
        co_await world.wait_for_grant_state(event.user_id, 11, "confirmed");
    });
}

TEST_CASE("a cohort unlocks on its date, behind a new pass and a student who waits at the lesson", "[queue]")
{
    world world;
    world.settings.budget.concurrency = 1;
    add_small_course(world);
    world.sql(
        "insert into catalog.unlock_dates values (247644, 'lesson', 11, now() + interval '1 day', 'UTC')");
    base::uuid waiting{};
    for (int student = 101; student <= 104; ++student) {
        waiting = world.add_user(student, std::to_string(100'000'000 + student));
        world.write_pass(student, 11, student % 2 == 0);
    }
    db::session worker(instance::pool_settings(world));
    const auto reconcile_next = [&](int students) {
        settings_cache known_courses;
        worker.transact(
            [&](db::transaction& tx) { reconcile_round(tx, known_courses, world.keys, students, {}); });
    };
    world.sql(
        "insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users");
    reconcile_next(100);
    CHECK(world.query_number("select count(*) from access.grants") == 0);
    CHECK(world.query_number("select count(*) from access.students, catalog.unlock_dates"
                             " where recheck_at = not_before") == 4);

    world.sql(
        "update catalog.unlock_dates set not_before = now(); update access.students set recheck_at = now()");
    worker.transact([&](db::transaction& tx) { mark_due_dirty(tx); });
    worker.transact([&](db::transaction& tx) { mark_user_dirty(tx, waiting, student_rank::single_change); });
    reconcile_next(1);
    CHECK(world.query_value("select user_id from access.grants") == base::to_string(waiting));
    reconcile_next(100);
    CHECK(world.query_number("select count(*) from access.grants"
                             " where priority = 'fresh' and cause = 'on_pass' and seen_at is null") == 4);

    const auto passer = world.add_user(201);
    world.write_pass(201, 12);
    worker.transact([&](db::transaction& tx) { mark_user_dirty(tx, passer, student_rank::single_change); });
    reconcile_next(1);
    world.run_scenario([&]() -> async::task<void> {
        co_await world.until("an empty queue", [&] { return world.is_idle(); });
    });
    CHECK(world.query_value("select user_id from access.buyers order by requested_at limit 1") ==
          base::to_string(passer));
    CHECK(world.query_number("select count(*) from access.grants where state = 'confirmed'") == 5);

    // The rest of a cohort raises no alert while its queue moves. A new pass always does.
    const auto is_late = [&](const std::string& change) {
        world.sql("update access.grants set " + change);
        std::chrono::seconds oldest{};
        worker.transact([&](db::transaction& tx) { oldest = count_pending_grants(tx).oldest; });
        return oldest > 2min;
    };
    const std::string queue_again =
        "state = 'pending', confirmed_at = null, queued_at = now() - interval '5 minutes' where user_id = '";
    CHECK_FALSE(is_late(queue_again + base::to_string(waiting) + "'"));
    CHECK(is_late("confirmed_at = confirmed_at - interval '2 minutes'"));
    CHECK_FALSE(is_late("confirmed_at = now() where state = 'confirmed'"));
    CHECK(is_late(queue_again + base::to_string(passer) + "'"));
}
