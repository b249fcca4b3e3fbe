// A call that stays unconfirmed for any reason is reported as a problem until it succeeds.
#include "coursegate/faults/boomstream_errors.hpp"
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

struct failing_world : world
{
    failing_world()
    {
        add_small_course(*this);
        anna = add_user(101);
    }

    std::string problem_kinds()
    {
        return query_value(
            "select coalesce(string_agg(kind, ' ' order by kind), '') from (select kind from access.v_problems"
            " union select kind from catalog.waiting_students) problems");
    }

    // Skips every backoff until `condition` holds for the buyer.
    async::task<void> retry_until(std::string condition)
    {
        co_await until(condition, [&] {
            expire_call_claims();
            sql("update access.buyers set due_at = now() where due_at > now()");
            return query_number("select count(*) from access.buyers where " + condition) == 1;
        });
    }

    async::task<void> expect_fault_until_recovery(std::string kind, std::string recovered_condition)
    {
        co_await retry_until("failures + unsent_count >= 2 and failing_since is not null");
        CHECK(problem_kinds().empty());
        sql("update access.buyers set failing_since = failing_since - interval '2 minutes';"
            "update access.grants set queued_at = queued_at - interval '2 minutes'");
        co_await retry_until("failures + unsent_count >= 4");
        CHECK(problem_kinds() == kind);
        CHECK(query_number(
                  "select count(*) from (select detail from access.v_problems where people = 1"
                  " union all select error from catalog.waiting_students) reported where detail <> ''") == 1);
        stub.next_faults.clear();
        co_await retry_until(recovered_condition);
        CHECK(problem_kinds().empty());
    }

    // Leaves Anna with lesson 12, and with a call for lesson 11 that is due and has never been tried.
    void wait_behind_a_confirmed_call()
    {
        run_scenario([&]() -> async::task<void> {
            co_await record_and_deliver_pass(101, 12);
            co_await wait_for_grant_state(anna, 12, "confirmed");
            sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'a test')");
            co_await record_and_deliver_pass(101, 11);
            co_await wait_for_grant_state(anna, 11, "pending");
        });
        CHECK(problem_kinds() == "writes_paused");
        sql("delete from accounts.boomstream_pause");
    }

    base::uuid anna{};
};

} // namespace

TEST_CASE_METHOD(failing_world,
    "a grant or revocation that keeps failing is reported as a problem until it succeeds", "[failing]")
{
    const auto response = GENERATE(failure_mode::refuse_failed, failure_mode::truncated_before);
    run_scenario([&]() -> async::task<void> {
        stub.next_faults.assign(1000, response);
        co_await record_and_deliver_pass(101, 11);
        co_await expect_fault_until_recovery("videos_waiting", "state = 'live'");
        stub.next_faults.assign(1000, response);
        co_await request_manual_change(anna, 11, /*is_grant=*/false);
        co_await expect_fault_until_recovery("revocations_failing", "state = 'gone'");
    });
}

TEST_CASE_METHOD(failing_world,
    "a student who has waited for five minutes is a problem, unless the queue moves", "[failing]")
{
    wait_behind_a_confirmed_call();
    // Runs the SQL, and returns the waiting student's state, followed by the kind of problem if there is one.
    const auto waiting_after = [&](const std::string& change) {
        sql(change);
        return query_value(
            "select coalesce(string_agg(concat_ws(' ', state, kind), ', '), '') from catalog.waiting_students");
    };
    const auto waiting_with_call = [&](const std::string& columns) {
        sql("update access.buyers set state = 'pending', due_at = now(), request_deadline = null, failures = 0,"
            " unsent_count = 0, reason = null, hash_ciphertext = 'x' where subscription_code = 'SUB11'");
        return waiting_after("update access.buyers set " + columns + " where subscription_code = 'SUB11'");
    };
    CHECK(waiting_after("update access.grants set queued_at = now() - interval '4 minutes'") == "new");
    CHECK(waiting_with_call("failures = 1, reason = 'Buyer limit exceeded'") == "new plan_limit");
    sql("update access.grants set queued_at = now() - interval '6 minutes'");
    CHECK(waiting_with_call("priority = 'backfill'") == "queued");
    const std::string in_flight = "state = 'requested', due_at = null, request_deadline = now() ";
    CHECK(waiting_with_call(in_flight + "+ interval '1 minute'") == "queued");
    for (const auto& columns : std::vector<std::string>{"failures = 1", "unsent_count = 1", "due_at = null",
             "state = 'gone'", in_flight + "- interval '1 second'"})
    {
        INFO(columns);
        CHECK(waiting_with_call(columns) == "overdue videos_waiting");
    }
    sql("update access.buyers set settled_at = now() - interval '6 minutes'");
    CHECK(waiting_with_call("priority = 'backfill'") == "overdue videos_waiting");
    CHECK(waiting_after("update access.provider_health set ok = false") == "overdue boomstream");
    CHECK(waiting_after("update catalog.courses set access_until = now()").empty());
}

TEST_CASE_METHOD(failing_world,
    "a call that an outage holds back is a problem after two minutes, with its cause", "[failing]")
{
    const auto [outage, sentence] = GENERATE(table<std::string, std::string>({
        {"circuit = 'open'", "Boomstream is not responding."},
        {"circuit = 'trial'", "Boomstream is not responding."},
        {"paused_until = now() + interval '10 minutes'",
            "There are too many requests to Boomstream at the moment."},
    }));
    wait_behind_a_confirmed_call();
    sql("update access.grants set queued_at = now() - interval '3 minutes';"
        "update access.buyers set settled_at = now() - interval '6 minutes'");
    CHECK(problem_kinds().empty());

    sql("update access.call_budgets set " + outage);
    REQUIRE(problem_kinds() == "videos_waiting");
    const auto error = query_value("select error from catalog.waiting_students");
    CHECK(faults::describe_boomstream_error(error).text == sentence);

    // A short outage must not raise an alarm in each course that has a backlog.
    sql("update access.buyers set settled_at = now()");
    CHECK(problem_kinds().empty());
}

TEST_CASE_METHOD(failing_world, "a pass whose event was lost is a problem", "[failing]")
{
    write_pass(101, 11);
    sql("update learning.lesson_progress set seen_at = now() - interval '6 minutes';"
        "update accounts.users set updated_at = now() - interval '1 day'");
    CHECK(problem_kinds() == "videos_waiting");
}
