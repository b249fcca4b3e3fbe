// A paused or archived course unlocks nothing new, but keeps its unlocked videos playing.
#include "fixture.hpp"

#include "handlers/probes/provider_probes.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Anna has the video of lesson 11.
struct old_cohort : world
{
    base::uuid anna;

    old_cohort()
    {
        add_small_course(*this);
        anna = add_user(101);
    }

    async::task<void> unlock_and_archive()
    {
        co_await record_and_deliver_pass(101, 11);
        co_await wait_for_grant_state(anna, 11, "confirmed");
        sql("update catalog.courses set state = 'paused', archived_at = now()");
        co_await deliver_media_changed();
        co_await until("kept", [&] { return decision_reason(anna, 11) == "stays_open" && is_idle(); });
    }
};

} // namespace

TEST_CASE("an archived course gives a replaced video to those who had the lesson, and to nobody else")
{
    old_cohort cohort;
    const auto boris = cohort.add_user(102, "222222222");
    cohort.run_scenario([&]() -> async::task<void> {
        co_await cohort.unlock_and_archive();
        cohort.write_pass(102, 11);
        cohort.sql(
            "update catalog.lesson_media set boom_media = 'MEDIANEW', subscription_code = 'NEW' where lesson_id = 11");
        co_await cohort.deliver_media_changed();
        co_await cohort.until("replaced", [&] {
            return cohort.stub.count_buyers("NEW") == 1 && cohort.stub.count_buyers("SUB11") == 0 &&
                   cohort.decision_reason(boris, 11) == "course_paused";
        });
        CHECK(cohort.grant_states_of(boris, 11) == "(none)");
    });
}

TEST_CASE("an archived course restores a buyer that Boomstream has lost")
{
    old_cohort cohort;
    cohort.add_course(course_id + 1);
    cohort.sql("update catalog.courses set connected_at = now() - interval '1 year'");
    cohort.run_scenario([&]() -> async::task<void> {
        co_await cohort.unlock_and_archive();
        cohort.stub.buyers["SUB11"].clear();
        co_await request_daily_audits(cohort.daemons[0]->context);
        CHECK(cohort.query_value("select string_agg(distinct course_id::text, ' ') from access.audits") ==
              std::to_string(course_id)); // nobody has a video of the other course
        co_await cohort.until("restored", [&] { return cohort.stub.count_buyers("SUB11") == 1; });
    });
}

TEST_CASE("an archived course notices that its key was revoked")
{
    old_cohort cohort;
    cohort.run_scenario([&]() -> async::task<void> {
        co_await cohort.unlock_and_archive();
        cohort.sql("insert into catalog.subscriptions (course_id, subscription_code, kind)"
                   " select course_id, 'SUB11', 'group' from catalog.courses on conflict do nothing;"
                   "update access.provider_health set next_subscription_check_at = now()");
        cohort.stub.key = "another-key";
        co_await start_subscription_check(cohort.daemons[0]->context);
        co_await cohort.until("reported", [&] {
            return cohort.query_value(
                       "select count(*) from catalog.v_open_problems where kind = 'boomstream'") == "1";
        });
    });
}

TEST_CASE("an archived course unlocks for a new account what its Stepik ID had, and nothing new")
{
    old_cohort cohort;
    cohort.run_scenario([&]() -> async::task<void> {
        co_await cohort.unlock_and_archive();
        cohort.sql(
            "update accounts.users set stepik_user_id = null; delete from accounts.former_stepik_links");
        const auto heir = cohort.add_user(101, "222222222");
        co_await cohort.record_and_deliver_pass(101, 13);
        co_await cohort.wait_for_grant_state(heir, 11, "confirmed");
        CHECK(cohort.grant_states_of(heir, 13) == "(none)");
    });
}

TEST_CASE("a pause withdraws the grants that still wait")
{
    old_cohort cohort;
    cohort.sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'a test')");
    cohort.run_scenario([&]() -> async::task<void> {
        co_await cohort.record_and_deliver_pass(101, 11);
        co_await cohort.wait_for_grant_state(cohort.anna, 11, "pending");
        cohort.sql("update catalog.courses set state = 'paused'; delete from accounts.boomstream_pause");
        co_await cohort.deliver_media_changed();
        co_await cohort.wait_for_grant_state(cohort.anna, 11, "(none)");
        CHECK(cohort.query_value("select count(*) from access.v_waiting_buyers") == "0");
    });
    CHECK(cohort.stub.calls["addbuyer"] == 0);
}
