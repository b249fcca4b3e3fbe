// Buyer management: device limits, paused writes and external buyers.
#include "coursegate/events/buyer_import_requested.hpp"
#include "coursegate/events/device_reset_requested.hpp"
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr auto requests_queue = "boomstream-grant.requests";

struct school : world
{
    base::uuid ann;

    school()
    {
        add_course();
        add_lesson(11);
        attach_video(11, "MEDIA011", "SUB11");
        ann = add_user(101, "111111111");
        write_pass(101, 11);
    }

    void mark_all_dirty()
    {
        sql("insert into access.reconcile_queue (user_id, rank) select id, 'single_change' from accounts.users");
    }

    async::task<void> unlock_lesson()
    {
        mark_all_dirty();
        co_await wait_for_grant_state(ann, 11, "confirmed");
    }

    async::task<void> run_audit()
    {
        sql("update access.subscription_lists set next_at = now()");
        const auto id = co_await request_audit(/*dry_run=*/true, /*max_repairs=*/0);
        const std::function<bool()> done = [this, id] {
            return query_value("select state from access.v_audits where request_id = '" +
                               base::to_string(id) + "'") == "done";
        };
        co_await until("compared", done);
    }

    // With a lesson, this is the request of a stalled player to check its buyer. Without one, it asks for more devices.
    async::task<base::uuid> request_devices(std::optional<std::int64_t> lesson)
    {
        events::device_reset_requested event;
        event.request_id = base::new_uuid();
        event.user_id = ann;
        event.course_id = course_id;
        event.lesson_id = lesson;
        event.actor = "anna";
        co_await deliver(event, requests_queue);
        co_return event.request_id;
    }

    async::task<std::string> request_import(events::buyer_resolution resolution)
    {
        events::buyer_import_requested event;
        event.request_id = base::new_uuid();
        event.course_id = course_id;
        event.resolution = resolution;
        if (resolution != events::buyer_resolution::leave) {
            event.buyer_id =
                query_value("select external_buyer_id from access.v_external_buyers order by email limit 1");
            event.user_id = base::to_string(ann);
        }
        event.actor = "anna";
        event.reason = "was here before us";
        co_await deliver(event, requests_queue);
        co_return outcome_of(event.request_id);
    }

    std::string outcome_of(const base::uuid& id)
    {
        return query_value(
            "select state from access.v_buyer_requests where request_id = '" + base::to_string(id) + "'");
    }
    int count_at_device_limit()
    {
        return query_number("select count(*) from access.v_exhausted_activations");
    }
    std::string email_of(const base::uuid& user) { return base::to_string(user) + "@example.org"; }
    stub_boomstream::stored_buyer& remote_buyer(const std::string& code)
    {
        return stub.buyers["SUB11"][code];
    }

    void pause_writes()
    {
        sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'their resolution')");
    }
    void resume_writes() { sql("delete from accounts.boomstream_pause"); }
};

} // namespace

TEST_CASE("a reached device limit is detected by one check, and devices are added on request")
{
    school school;
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        school.remote_buyer("111111111").recovery = "0";
        const auto check_id = co_await school.request_devices(11);
        co_await school.until("looked up", [&] { return school.outcome_of(check_id) == "done"; });
        CHECK(school.count_at_device_limit() == 1);
        CHECK(school.stub.calls["listbuyers"] == 0);
        CHECK(school.remote_buyer("111111111").recovery == "0");
        CHECK(school.stub.calls["updatebuyer"] == 0); // devices are never added automatically

        const auto devices_request_id = co_await school.request_devices(std::nullopt);
        co_await school.until("given", [&] { return school.outcome_of(devices_request_id) == "done"; });
        CHECK(school.remote_buyer("111111111").recovery == "20");
        CHECK(school.count_at_device_limit() == 0);
        CHECK(school.grant_states_of(school.ann, 11) == "confirmed");
    });
    CHECK(school.stub.calls["updatebuyer"] == 1);
}

TEST_CASE("an automatic repair has backfill priority, and repeats a buyer's call at most once an hour")
{
    school school;
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        school.repair_reason = "automatic";
        for (const auto* age : {"59 minutes", "61 minutes"}) {
            CHECK(school.remote_buyer("111111111").added == 1);
            school.sql(std::string("update access.buyers set repeated_at = now() - interval '") + age + "'");
            const auto id = co_await school.request_devices(11);
            co_await school.until("repaired", [&] { return school.outcome_of(id) == "done"; });
        }
        CHECK(school.remote_buyer("111111111").added == 2);
        CHECK(school.query_value("select priority from access.buyers") == "backfill");
    });
}

TEST_CASE("a stalled player repeats its buyer's call once a minute, until a repeat has added devices")
{
    school school;
    const auto report_stalled_player = [&](bool a_minute_later) -> async::task<void> {
        if (a_minute_later)
            school.sql("update access.buyers set repeated_at = now() - interval '61 seconds'");
        const auto id = co_await school.request_devices(11);
        co_await school.until("repaired", [&] { return school.outcome_of(id) == "done"; });
    };
    const std::string reported = "select count(*) from access.audit_findings where kind = 'repeats_stopped'";
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        school.stub.buyers["SUB11"].clear(); // as after a false "Success"
        co_await report_stalled_player(/*a_minute_later=*/false);
        co_await report_stalled_player(/*a_minute_later=*/false);
        CHECK(school.remote_buyer("111111111").added == 1);
        CHECK(school.query_number(reported) == 0);

        school.remote_buyer("111111111").recovery = "40";
        co_await report_stalled_player(/*a_minute_later=*/true);
        CHECK(school.query_number(reported) == 1);
        co_await report_stalled_player(/*a_minute_later=*/true);
        CHECK(school.remote_buyer("111111111").added == 2);
        CHECK(school.stub.calls["updatebuyer"] == 1);
    });
}

TEST_CASE("a lost call for more devices is retried")
{
    school school;
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        school.remote_buyer("111111111").recovery = "0";
        co_await school.run_audit();
        CHECK(school.count_at_device_limit() == 1);
        school.stub.next_faults = {failure_mode::truncated_before};
        const auto devices_request_id = co_await school.request_devices(std::nullopt);
        co_await school.until("asked for", [&] { return school.stub.calls["updatebuyer"] == 1; });
        school.expire_call_claims();
        co_await school.until("given", [&] { return school.outcome_of(devices_request_id) == "done"; });
        CHECK(school.remote_buyer("111111111").recovery == "20");
    });
    CHECK(school.stub.calls["updatebuyer"] == 2);
}

TEST_CASE("a new buyer that Boomstream gave no devices gets the subscription's device limit")
{
    school school;
    school.stub.first_recovery = "0";
    school.stub.activation = 7;
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        co_await school.until("number set",
            [&] { return school.remote_buyer("111111111").recovery == "7" && school.is_idle(); });
        CHECK(school.count_at_device_limit() == 0);
    });
    CHECK(school.stub.calls["info"] == 1);
    CHECK(school.stub.calls["updatebuyer"] == 1);
}

TEST_CASE("a subscription without a device limit never reports it as reached")
{
    school school;
    school.stub.first_recovery = "0";
    school.stub.activation = 0;
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        co_await school.until("requested", [&] { return school.stub.calls["info"] == 1; });
        co_await school.run_audit();
        CHECK(school.count_at_device_limit() == 0);
    });
    CHECK(school.stub.calls["updatebuyer"] == 0);
}

TEST_CASE("pausing writes loses and fails nothing, and queued calls resume in order")
{
    school school;
    school.settings.budget.concurrency = 1;
    std::vector<std::string> codes{"111111111"};
    for (int i = 2; i <= 5; ++i) {
        codes.push_back(std::string(9, static_cast<char>('0' + i)));
        school.add_user(100 + i, codes.back());
    }
    school.pause_writes();
    school.run_scenario([&]() -> async::task<void> {
        for (int i = 1; i <= 4; ++i) {
            co_await school.record_and_deliver_pass(100 + i, 11);
            const std::function<bool()> waits = [&school, i] {
                return school.query_number("select count(*) from access.v_grants where state = 'pending'") ==
                       i;
            };
            co_await school.until("waits", waits);
        }
        CHECK(school.query_number("select sum(unlock_count) from access.v_waiting_calls") == 4);
        co_await school.run_audit(); // reads continue
        CHECK(school.stub.count_changes() == 0);
        CHECK(school.count_events("grant_failed") == 0);

        school.resume_writes();
        co_await school.record_and_deliver_pass(105, 11); // a new pass does not jump the queue
        co_await school.until(
            "all open", [&] { return school.count_events("grant_issued") == 5 && school.is_idle(); });
        CHECK(school.stub.changed_codes == codes);
    });
}

TEST_CASE("an external buyer is listed and left unchanged until it is imported")
{
    school school;
    school.sql("delete from learning.lesson_progress"); // Ann has passed nothing
    school.remote_buyer("777777777").email = school.email_of(school.ann);
    school.remote_buyer("888888888").email = "zoe@example.net";
    school.run_scenario([&]() -> async::task<void> {
        co_await school.run_audit();
        CHECK(school.query_number(
                  "select buyers from access.v_audit_findings where kind = 'external_buyers'") == 2);
        CHECK(school.stub.count_changes() == 0);

        // What the student could watch stays unlocked, now by their own code.
        const auto import_outcome = co_await school.request_import(events::buyer_resolution::keep);
        CHECK(import_outcome == "done");
        co_await school.wait_for_grant_state(school.ann, 11, "confirmed");
        co_await school.until(
            "replaced", [&] { return !school.stub.has_buyer("SUB11", "777777777") && school.is_idle(); });
        CHECK(school.stub.has_buyer("SUB11", "111111111"));
        CHECK(school.decision_reason(school.ann, 11) == "stays_open");

        const auto leave_outcome = co_await school.request_import(events::buyer_resolution::leave);
        CHECK(leave_outcome == "done");
        CHECK(school.query_value("select kind from access.v_audit_findings") == "(none)");
        CHECK(school.stub.has_buyer("SUB11", "888888888"));
        co_await school.run_audit(); // and it is not reported again
        CHECK(school.query_value("select kind from access.v_audit_findings") == "(none)");
    });
}

TEST_CASE("a buyer imported under the rules is deleted if no rule grants access")
{
    school school;
    school.sql("delete from learning.lesson_progress");
    school.remote_buyer("777777777").email = school.email_of(school.ann);
    school.run_scenario([&]() -> async::task<void> {
        co_await school.run_audit();
        const auto rules_outcome = co_await school.request_import(events::buyer_resolution::rules);
        CHECK(rules_outcome == "done");
        co_await school.until(
            "closed", [&] { return school.stub.count_buyers("SUB11") == 0 && school.is_idle(); });
        CHECK(school.decision_reason(school.ann, 11) == "not_passed");
    });
}

TEST_CASE("a grant succeeds without changing an existing buyer with the same email and another code")
{
    school school;
    school.stub.keeps_old_code = true;
    school.remote_buyer("777777777").email = school.email_of(school.ann);
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        CHECK(school.stub.has_buyer("SUB11", "777777777"));
        CHECK(school.stub.has_buyer("SUB11", "111111111"));
        CHECK(school.count_events("grant_failed") == 0);
    });
    CHECK(school.stub.calls["addbuyer"] == 2);
    CHECK(school.stub.count_buyers("SUB11") == 2);
}

TEST_CASE("a deleted subscription is reported as long as the course uses it")
{
    school school;
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        school.stub.next_list_faults = {failure_mode::not_found};
        co_await school.run_audit();
        CHECK(school.query_value("select kind || ' ' || subscription_code from access.v_audit_findings") ==
              "subscription_gone SUB11");
        school.stub.buyers["SUB11"].clear(); // It is created again, without its buyers.
        co_await school.run_audit();
        co_await school.until("restored", [&] {
            return school.stub.count_buyers("SUB11") == 1 &&
                   school.query_number("select count(*) from access.audits where finished_at is null") == 0 &&
                   school.is_idle();
        });
        CHECK(school.query_value("select kind from access.v_audit_findings") == "(none)");

        // Nor is it reported once the videos and the students have moved to another one.
        school.stub.next_list_faults = {failure_mode::not_found};
        co_await school.run_audit();
        CHECK(school.query_value("select kind from access.v_audit_findings") == "subscription_gone");
        for (const std::string table : {"catalog.lesson_media", "access.grants"})
            school.sql("update " + table + " set subscription_code = 'OTHER'");
        events::lesson_media_changed event;
        event.course_id = course_id;
        event.lesson_ids = {11};
        co_await school.deliver(event);
        CHECK(school.query_value("select kind from access.v_audit_findings") == "(none)");
    });
}

TEST_CASE("lost buyers are reported until an audit finds them all")
{
    school school;
    school.add_user(102, "222222222");
    school.write_pass(102, 11);
    school.run_scenario([&]() -> async::task<void> {
        school.mark_all_dirty();
        co_await school.until(
            "open", [&] { return school.stub.count_buyers("SUB11") == 2 && school.is_idle(); });
        const auto provider_buyers = school.stub.buyers["SUB11"];
        school.stub.buyers["SUB11"].clear();
        co_await school.request_audit(/*dry_run=*/false, /*max_repairs=*/1);
        co_await school.until("one is left", [&] {
            return school.query_value("select kind || ' ' || buyers from access.v_audit_findings") ==
                       "buyers_missing 1" &&
                   school.is_idle();
        });
        school.stub.buyers["SUB11"] = provider_buyers;
        co_await school.run_audit();
        CHECK(school.query_value("select kind from access.v_audit_findings") == "(none)");
    });
}

TEST_CASE("a buyer that is lost again after its repair is reported until an audit finds it")
{
    school school;
    const auto findings = [&] {
        return school.query_value("select kind || ' ' || buyers from access.v_audit_findings");
    };
    const auto lose_and_repair = [&]() -> async::task<void> {
        school.stub.buyers["SUB11"].clear();
        co_await school.request_audit(/*dry_run=*/false, /*max_repairs=*/10);
        co_await school.until(
            "repaired", [&] { return school.stub.count_buyers("SUB11") == 1 && school.is_idle(); });
    };
    school.run_scenario([&]() -> async::task<void> {
        co_await school.unlock_lesson();
        co_await lose_and_repair();
        CHECK(findings() == "(none)");
        co_await lose_and_repair();
        co_await school.until("reported", [&] { return findings() == "buyers_missing 1"; });
        co_await school.run_audit();
        CHECK(findings() == "(none)");
    });
}
