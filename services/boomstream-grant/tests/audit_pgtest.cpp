// Audits compare Boomstream's buyer lists with our records.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

std::string audit_column_value(world& world, const base::uuid& id, const std::string& column)
{
    return world.query_value(
        "select " + column + " from access.v_audits where request_id = '" + base::to_string(id) + "'");
}

// Three students with an unlocked lesson, in one subscription.
std::vector<base::uuid> set_up_course(world& world)
{
    world.add_course();
    world.add_lesson(11);
    world.attach_video(11, "MEDIA011", "SUB11");
    std::vector<base::uuid> users;
    for (int i = 0; i < 3; ++i) {
        users.push_back(world.add_user(101 + i, "11111111" + std::to_string(i)));
        world.write_pass(101 + i, 11);
    }
    world.sql(
        "insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users");
    return users;
}

async::task<void> wait_until_all_unlocked(world& world)
{
    co_await world.until(
        "open", [&world] { return world.count_events("grant_issued") == 3 && world.is_idle(); });
}

// Boomstream loses one buyer, shortens another's access, uses up the third's activations, and has an external buyer.
void inject_mismatches(world& world)
{
    world.stub.buyers["SUB11"].erase("111111110");
    world.stub.buyers["SUB11"]["111111111"].end = "2026-01-01 00:00:00";
    world.stub.buyers["SUB11"]["111111112"].recovery = "0";
    world.stub.buyers["SUB11"]["999999999"].email = "stranger@example.org";
}

} // namespace

TEST_CASE("a dry run reports every difference and changes nothing")
{
    world world;
    set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        inject_mismatches(world);
        const int before = world.stub.count_changes();
        const auto id = co_await world.request_audit(/*dry_run=*/true, /*max_repairs=*/100);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        CHECK(audit_column_value(world, id, "missing") == "1");
        CHECK(audit_column_value(world, id, "extra") == "1");
        CHECK(audit_column_value(world, id, "wrong_expiry_count") == "1");
        CHECK(audit_column_value(world, id, "repaired") == "0");
        CHECK(audit_column_value(world, id, "jsonb_array_length(findings)") == "4");
        const auto findings = audit_column_value(world, id, "findings");
        CHECK(findings.contains("used_up"));
        CHECK(findings.contains("stranger@example.org"));
        for (const auto* code : {"111111110", "111111111", "111111112", "999999999"})
            CHECK(!findings.contains(code));
        CHECK(world.stub.count_changes() == before);
        CHECK(world.count_events("audit_completed") == 1);
    });
    CHECK(world.stub.calls["listbuyers"] == 1);
}

TEST_CASE("an audit repairs our buyers, ignores external ones, and issues nothing twice")
{
    world world;
    const auto users = set_up_course(world);
    world.stub.nests_list_items = true;
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        inject_mismatches(world);
        const auto id = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/100);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        CHECK(audit_column_value(world, id, "repaired") == "2");
        for (const auto& u : users)
            CHECK(world.grant_states_of(u, 11) == "confirmed"); // what is unlocked stays unlocked
        co_await world.until("repaired", [&] {
            return world.stub.has_buyer("SUB11", "111111110") &&
                   world.stub.buyers["SUB11"]["111111111"].end == "2100-12-12 23:59:59" && world.is_idle();
        });
        CHECK(world.stub.has_buyer("SUB11", "999999999"));
        CHECK(world.count_events("grant_issued") == 3);
        CHECK(world.query_number(
                  "select count(*) from access.grants g join access.buyers b using (buyer_id) where "
                  "b.state = 'live'") == 3);

        world.sql("update access.subscription_lists set next_at = now()");
        const auto again = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/100);
        co_await world.until(
            "done again", [&] { return audit_column_value(world, again, "state") == "done"; });
        CHECK(audit_column_value(world, again, "missing || '/' || wrong_expiry_count || '/' || repaired") ==
              "0/0/0");
    });
    CHECK(world.stub.calls["updatebuyer"] == 1);
    CHECK(world.stub.calls["addbuyer"] == 4);
}

TEST_CASE("repairs stop at the budget")
{
    world world;
    set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        world.stub.buyers.clear();
        const auto id = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/2);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        CHECK(audit_column_value(world, id, "missing") == "3");
        CHECK(audit_column_value(world, id, "repaired") == "2");
        co_await world.until(
            "repaired", [&] { return world.stub.count_buyers("SUB11") == 2 && world.is_idle(); });
    });
}

TEST_CASE("a deleted buyer that reappears is deleted again")
{
    world world;
    const auto users = set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        const auto request = co_await world.request_manual_change(users[0], 11, /*is_grant=*/false);
        co_await world.until("revoked", [&] { return world.request_state(request) == "done"; });
        // As if Boomstream had lost the deletebuyer.
        world.stub.buyers["SUB11"]["111111110"].end = "2100-12-12 23:59:59";
        const auto id = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/10);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        CHECK(audit_column_value(world, id, "extra || '/' || repaired") == "1/1");
        co_await world.until(
            "gone", [&] { return world.stub.count_buyers("SUB11") == 2 && world.is_idle(); });
    });
}

TEST_CASE("a shorter access than the course's is extended by the audit")
{
    world world;
    const auto users = set_up_course(world);
    world.sql("update catalog.courses set access_until = '2080-06-30 20:59:59+00'");
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        CHECK(world.stub.buyers["SUB11"]["111111110"].end == "2080-06-30 23:59:59");
        world.sql(
            "update catalog.courses"
            " set access_until = null;" // the first student now has an individual expiry
            "insert into accounts.student_expiries select user_id, course_id, ends_at from access.buyers"
            " where user_id = '" +
            base::to_string(users[0]) + "' limit 1");
        const auto id = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/10);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        CHECK(audit_column_value(world, id, "wrong_expiry_count || '/' || repaired") == "2/2");
        co_await world.until("extended", [&] {
            return world.stub.buyers["SUB11"]["111111112"].end == "2100-12-12 23:59:59" && world.is_idle();
        });
    });
}

TEST_CASE("the daily audit does a dry run first, then repairs within its budget")
{
    world world;
    world.settings.daily_audit_budget = 1;
    set_up_course(world);
    world.sql("update catalog.courses set connected_at = now() - interval '2 days'");
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        world.stub.buyers.clear();
        co_await request_daily_audits(world.daemons[0]->context);
        co_await request_daily_audits(world.daemons[0]->context); // once a day
        co_await world.until(
            "two audits",
            [&] {
                return world.query_number("select count(*) from access.v_audits where state = 'done'") == 2;
            },
            20s);
        CHECK(
            world.query_value("select string_agg(dry_run || ':' || missing || ':' || repaired, ' ' order by "
                              "started_at) from access.v_audits") == "true:3:0 false:3:1");
        co_await world.until(
            "repaired", [&] { return world.stub.count_buyers("SUB11") == 1 && world.is_idle(); });
    });
    CHECK(world.count_events("audit_completed") == 2);
}

TEST_CASE("an extension whose outcome is unknown is retried")
{
    world world;
    set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        world.stub.buyers["SUB11"]["111111111"].end = "2026-01-01 00:00:00";
        world.stub.next_faults = {failure_mode::bad_gateway_after};
        const auto id = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/10);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        co_await world.until("asked for", [&] { return world.stub.calls["updatebuyer"] == 1; });
        world.expire_call_claims();
        co_await world.until("known", [&] { return world.is_idle(); });
        CHECK(world.query_number("select count(*) from access.buyers where state = 'live' and not extend") ==
              3);
    });
    CHECK(world.stub.calls["updatebuyer"] == 2);
    CHECK(world.stub.calls["listbuyers"] == 1);
    CHECK(world.stub.buyers["SUB11"]["111111111"].end == "2100-12-12 23:59:59");
}

TEST_CASE("a resumed audit has only its remaining budget")
{
    world world;
    set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        world.stub.buyers.clear();
        // Its instance died after two repairs of three.
        world.sql(R"(
    insert into access.audits (request_id, course_id, dry_run, max_repairs, actor, state, claimed_until,
        started_at, repaired, claim_count) values ('00000000-0000-7000-8000-000000000001', 247644, false, 3,
        'anna', 'running', now() - interval '1 second', now(), 2, 1))");
        (void)co_await world.request_audit(/*dry_run=*/true, /*max_repairs=*/0); // wakes the loop
        co_await world.until("all", [&] {
            return world.query_number("select count(*) from access.v_audits where finished_at is not null") ==
                   2;
        });
        CHECK(world.query_value("select missing || '/' || repaired from access.v_audits where not dry_run") ==
              "3/3");
        co_await world.until(
            "repaired", [&] { return world.stub.count_buyers("SUB11") == 1 && world.is_idle(); });
    });
}

TEST_CASE("a daily audit that failed is retried after an hour")
{
    world world;
    set_up_course(world);
    world.sql("update catalog.courses"
              " set connected_at = now() - interval '2 days', boomstream_api_key_ciphertext = '\\x00'");
    world.run_scenario([&]() -> async::task<void> {
        co_await request_daily_audits(world.daemons[0]->context);
        co_await world.until("failed", [&] {
            return world.query_number("select count(*) from access.v_audits where state = 'failed'") == 1;
        });
        CHECK(world.query_value("select detail from access.v_audits").contains("cannot be decrypted"));
        co_await request_daily_audits(world.daemons[0]->context);
        CHECK(world.query_number("select count(*) from access.audits") == 1);
        world.set_api_key("stub-key");
        world.sql("update access.audits set requested_at = now() - interval '61 minutes'");
        co_await request_daily_audits(world.daemons[0]->context);
        CHECK(world.query_number("select count(*) from access.audits") == 2);
    });
}

TEST_CASE("a deleted buyer that is to be added again is not deleted by the audit")
{
    world world;
    const auto users = set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        const auto request = co_await world.request_manual_change(users[0], 11, /*is_grant=*/false);
        co_await world.until("revoked", [&] { return world.request_state(request) == "done"; });
        // Still listed despite the confirmed deletion.
        world.stub.buyers["SUB11"]["111111110"].end = "2100-12-12 23:59:59";
        // Granted again, and the call has not gone out yet.
        world.sql(R"(
    insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state, priority,
        ends_at, due_at) select gen_random_uuid(), user_id, course_id, subscription_code, boom_media,
      'pending', 'fresh', ends_at, now() + interval '1 hour' from access.buyers where state
      = 'gone')");
        const auto id = co_await world.request_audit(/*dry_run=*/false, /*max_repairs=*/10);
        co_await world.until("done", [&] { return audit_column_value(world, id, "state") == "done"; });
        CHECK(audit_column_value(world, id, "extra || '/' || repaired") == "1/0");
        CHECK(world.query_number("select count(*) from access.buyers where state = 'closing'") == 0);
    });
    CHECK(world.stub.calls["deletebuyer"] == 1);
}

TEST_CASE("a course's first day has no daily audit")
{
    world world;
    set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        co_await request_daily_audits(world.daemons[0]->context);
        CHECK(world.query_number("select count(*) from access.audits") == 0);
    });
}

TEST_CASE("an audit whose instance died is started again, and one that can't be read fails with a reason")
{
    world world;
    set_up_course(world);
    world.run_scenario([&]() -> async::task<void> {
        co_await wait_until_all_unlocked(world);
        world.sql(R"(
    insert into access.audits (request_id, course_id, dry_run, max_repairs, actor, state, claimed_until,
        started_at)
    values ('00000000-0000-7000-8000-000000000001', 247644, true, 0, 'anna', 'running',
        now() - interval '1 second', now()))");
        const auto unknown_course = base::new_uuid();
        world.sql("insert into access.audits (request_id, course_id, dry_run, max_repairs, actor) values ('" +
                  base::to_string(unknown_course) + "', 4711, true, 0, 'anna')");
        (void)co_await world.request_audit(/*dry_run=*/true, /*max_repairs=*/0); // wakes the loop
        co_await world.until(
            "all",
            [&] {
                return world.query_number(
                           "select count(*) from access.v_audits where finished_at is not null") == 3;
            },
            30s);
        CHECK(world.query_number("select count(*) from access.v_audits where state = 'done'") == 2);
        CHECK(audit_column_value(world, unknown_course, "state") == "failed");
    });
    CHECK(world.count_events("audit_completed") == 3);
}
