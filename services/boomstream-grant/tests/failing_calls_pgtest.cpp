// A call that stays unconfirmed for any reason is reported as a problem until it succeeds.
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
        return query_value("select coalesce(string_agg(kind, ' '), '') from access.v_problems");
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

    async::task<void> expect_fault_until_recovery(std::string kind, std::string when_recovered)
    {
        co_await retry_until("failures + unsent_count >= 2 and failing_since is not null");
        CHECK(problem_kinds().empty());
        sql("update access.buyers set failing_since = failing_since - interval '2 minutes'");
        co_await retry_until("failures + unsent_count >= 4");
        CHECK(problem_kinds() == kind);
        CHECK(query_number("select count(*) from access.v_problems where detail <> '' and people = 1") == 1);
        stub.next.clear();
        co_await retry_until(when_recovered);
        CHECK(problem_kinds().empty());
    }

    base::uuid anna{};
};

} // namespace

TEST_CASE_METHOD(failing_world,
    "a grant or revocation that keeps failing is reported as a problem until it succeeds", "[failing]")
{
    const auto response = GENERATE(failure_mode::refuse_failed, failure_mode::cut_before);
    run_scenario([&]() -> async::task<void> {
        stub.next.assign(1000, response);
        co_await record_and_deliver_pass(101, 11);
        co_await expect_fault_until_recovery("grants_failing", "state = 'live'");
        stub.next.assign(1000, response);
        co_await request_manual_change(anna, 11, false);
        co_await expect_fault_until_recovery("revocations_failing", "state = 'gone'");
    });
}

TEST_CASE_METHOD(failing_world, "which four-minute-old calls are reported as a problem", "[failing]")
{
    const auto fault_with = [&](const std::string& columns) {
        sql(R"(
    delete from access.buyers;
    insert into access.buyers (buyer_id, user_id, course_id, subscription_code, boom_media, state,
        priority, hash_ciphertext, ends_at, created_at, due_at)
      select id, id, 247644, 'SUB11', 'MEDIA011', 'pending', 'backfill', 'x', '2100-01-01', t, t
      from accounts.users, (values (now() - interval '4 minutes')) as since (t);
    update access.buyers set )" +
            columns);
        return problem_kinds();
    };
    sql("insert into access.provider_health (course_id, ok, last_ok_at) values (247644, true, now())");
    CHECK(fault_with("priority = 'backfill'").empty());
    CHECK(fault_with("priority = 'fresh'") == "calls_late");
    CHECK(fault_with("priority = 'fresh', rank = 'awaited'").empty());
    CHECK(fault_with("priority = 'fresh', ends_at = created_at").empty());
    CHECK(fault_with("unsent_count = 1").empty());
    CHECK(fault_with("failures = 1, failing_since = now(), reason = 'Rate limit exceeded'").empty());
    CHECK(fault_with("failures = 1, failing_since = now(), reason = 'Buyer limit exceeded'") == "plan_limit");
    CHECK(fault_with("unsent_count = 3") == "grants_failing");
    CHECK(fault_with("priority = 'fresh', unsent_count = 1, due_at = now() + interval '6 minutes'") ==
          "grants_failing");
    CHECK(
        fault_with("state = 'requested', due_at = null, request_deadline = created_at") == "grants_failing");
    CHECK(fault_with("failures = 1, due_at = null") == "grants_failing");
    CHECK(fault_with("state = 'live', extend = true, failures = 3, end_date = '2200-01-01'") ==
          "revocations_failing");
    CHECK(fault_with("state = 'live', extend = true, failures = 3, end_date = now()") == "grants_failing");
    const std::string first_attempt =
        "state = 'requested', due_at = null, requested_at = now(), request_deadline = now() + interval '1 minute'";
    CHECK(fault_with(first_attempt).empty());

    sql("update access.provider_health set last_ok_at = now() - interval '4 minutes'");
    CHECK(fault_with("priority = 'backfill'") == "calls_late");
    CHECK(fault_with(first_attempt) == "grants_failing");
    CHECK(fault_with("unsent_count = 1, requested_at = now()") == "grants_failing");
    CHECK(fault_with(first_attempt + ", created_at = now()").empty());
    sql("update access.provider_health set ok = false");
    CHECK(fault_with("unsent_count = 3") == "boomstream");
}
