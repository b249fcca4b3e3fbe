// Neither bulk work nor the failures of another course delay a student's pass.
#include "fixture.hpp"
#include "storage/students/dirty_students.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr int cohort_size = 20;

struct cohort_world : world
{
    cohort_world()
    {
        add_small_course(*this);
        for (int student = 101; student < 101 + cohort_size; ++student) {
            cohort.push_back(add_user(student, std::to_string(100'000'000 + student)));
            write_pass(student, 11);
        }
    }

    // The fresh queue is the worst case: several kinds of bulk work are marked as backfill to begin with.
    void mark_cohort_dirty()
    {
        db::session(instance::pool_settings(*this)).transact([&](db::transaction& tx) {
            mark_course_dirty(tx, course_id);
            mark_users_dirty(tx, cohort, student_rank::single_change);
        });
    }

    std::int64_t count_buyers(const std::string& condition)
    {
        return query_number("select count(*) from access.buyers where " + condition);
    }

    std::vector<base::uuid> cohort;
};

std::string rule_for_lesson_13(const std::string& rule_and_days)
{
    return "insert into catalog.access_rules (course_id, scope, scope_id, rule, days)"
           " values (247644, 'lesson', 13, " +
           rule_and_days + ")";
}

std::string requests_for_everyone(const std::string& kind_and_lesson)
{
    return "insert into accounts.requests"
           " (request_id, user_id, course_id, actor, reason, requested_at, kind, lesson_id)"
           " select gen_random_uuid(), id, 247644, 'olga', '', now(), " +
           kind_and_lesson + " from accounts.users";
}

} // namespace

TEST_CASE_METHOD(cohort_world, "bulk work yields to a single pass", "[isolation][slow]")
{
    const auto work = GENERATE(values<std::pair<std::string, std::string>>({
        {"enrollment", rule_for_lesson_13("'on_enrollment', null")},
        {"after_days", rule_for_lesson_13("'after_days', 1")},
        {"rule change", rule_for_lesson_13("'always', null")},
        {"manual grants", requests_for_everyone("'grant', 13")},
        {"manual locks", requests_for_everyone("'revoke', 11")},
        {"code rotation", "update accounts.users set boom_code_version = boom_code_version + 1"},
        {"imported purchases", "insert into shop.v_entitlements (user_id, course_id, lesson_id, source)"
                               " select id, 247644, 13, '7' from accounts.users"},
        {"old passes",
            "update learning.lesson_progress set lesson_id = 13, seen_at = now() - interval '1 hour'"},
        {"moved video", "update catalog.lesson_media set subscription_code = 'SUB99' where lesson_id = 11"},
        {"changed expiry", "update catalog.courses set access_until = now() + interval '7 days'"},
        {"lost buyers", "update access.buyers set state = 'gone'"},
    }));
    INFO(work.first);
    settings.budget.concurrency = 1;
    add_shop();
    mark_cohort_dirty();
    run_scenario([&]() -> async::task<void> {
        co_await until("an empty queue", [&] { return is_idle(); });
        stub.next_faults = {failure_mode::late}; // holds the only slot until the pass is queued
        sql(work.second);
        mark_cohort_dirty();
        co_await until("a backlog",
            [&] { return stub.next_faults.empty() && count_buyers("due_at <= now()") == cohort_size - 1; });
        co_await record_and_deliver_pass(120, 12);
        co_await wait_for_grant_state(cohort.back(), 12, "pending");
        stub.release.set();
        co_await wait_for_grant_state(cohort.back(), 12, "confirmed");
    });
    const auto calls_before_pass = query_number(R"(
    select count(*) from access.buyers other, access.buyers pass
    where pass.subscription_code = 'SUB12'
      and other.requested_at > pass.created_at
      and other.requested_at < pass.requested_at)");
    CHECK(calls_before_pass <= 1);
}

TEST_CASE_METHOD(
    cohort_world, "a new pass is reconciled before a cohort that was marked earlier", "[isolation]")
{
    mark_cohort_dirty();
    const auto anna = add_user(201);
    write_pass(201, 12);
    settings_cache cache;
    db::session(instance::pool_settings(*this)).transact([&](db::transaction& tx) {
        mark_passes_dirty(tx, {{201, student_rank::new_pass}});
        reconcile_round(tx, cache, keys, 1, {});
    });
    CHECK(grant_states_of(anna, 12) == "pending");
}

TEST_CASE_METHOD(
    cohort_world, "a failing course does not delay a student of another course", "[isolation][slow]")
{
    struct failure
    {
        std::string message;
        unsigned status = 200;
        bool hangs = false;
    };
    const auto fault = GENERATE(values<failure>({{"Invalid API key"}, {"Quota exceeded"},
        {"Too many requests", 429}, {"Internal error", 500}, {"Timeout", 504, true}}));
    INFO(fault.message);
    circuit_after = http::client_settings().circuit_after;
    set_api_key("failing-key");
    add_course(7);
    add_lesson(71, /*tasks=*/2, 7);
    attach_video(71, "MEDIA071", "SUB71", 1, 7);
    int failed_calls = 0;
    bool is_over = false;
    stub.overrides["failing-key"] = [&]() -> async::task<http::response> {
        ++failed_calls;
        while (fault.hangs && !is_over)
            co_await async::sleep_for(20ms); // takes time: the call hangs
        auto response =
            http::response::json(fault.status, {{"Status", "Failed"}, {"Message", fault.message}});
        response.headers.set("Retry-After", "60");
        co_return response;
    };
    mark_cohort_dirty();
    run_scenario([&]() -> async::task<void> {
        co_await until("a failed call", [&] { return failed_calls > 0; });
        co_await request_audit(/*dry_run=*/true, /*max_repairs=*/0); // calls outside the queues count too
        co_await async::sleep_for(2500ms); // takes time: enough failures to open the circuit
        const auto anna = add_user(201);
        write_pass(201, 71);
        sql("with e as (update learning.enrollments set course_id = 7 where stepik_user_id = 201)"
            " update learning.lesson_progress set course_id = 7 where stepik_user_id = 201");
        const auto pass = pass_event(201, 71);
        co_await deliver(pass, "boomstream-grant.passes");
        const bool is_in_time =
            co_await testkit::eventually_async(5s, [&] { return grant_states_of(anna, 71) == "confirmed"; });
        is_over = true;
        CHECK(is_in_time);
    });
}
