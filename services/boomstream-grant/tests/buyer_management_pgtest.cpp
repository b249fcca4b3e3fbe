// Buyer management: device limits, paused writes and external buyers.
#include "coursegate/events/buyer_import_requested.hpp"
#include "coursegate/events/device_reset_requested.hpp"
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr auto orders = "boomstream-grant.requests";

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
        const auto id = co_await request_audit(true, 0);
        const std::function<bool()> done = [this, id] {
            return query_value("select state from access.v_audits where request_id = '" +
                               base::to_string(id) + "'") == "done";
        };
        co_await until("compared", done);
    }

    async::task<base::uuid> request_devices(std::optional<std::int64_t> lesson)
    {
        events::device_reset_requested e;
        e.request_id = base::new_uuid();
        e.user_id = ann;
        e.course_id = course_id;
        e.lesson_id = lesson;
        e.actor = "anna";
        co_await deliver(e, orders);
        co_return e.request_id;
    }

    async::task<std::string> request_import(std::string action)
    {
        events::buyer_import_requested e;
        e.request_id = base::new_uuid();
        e.course_id = course_id;
        e.resolution = std::move(action);
        if (e.resolution != "leave") {
            e.buyer_id =
                query_value("select external_buyer_id from access.v_external_buyers order by email limit 1");
            e.user_id = base::to_string(ann);
        }
        e.actor = "anna";
        e.reason = "was here before us";
        co_await deliver(e, orders);
        co_return outcome_of(e.request_id);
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
    school s;
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        s.remote_buyer("111111111").recovery = "0";
        const auto check_id = co_await s.request_devices(11);
        co_await s.until("looked up", [&] { return s.outcome_of(check_id) == "done"; });
        CHECK(s.count_at_device_limit() == 1);
        CHECK(s.stub.calls["listbuyers"] == 0);
        CHECK(s.remote_buyer("111111111").recovery == "0");
        CHECK(s.stub.calls["updatebuyer"] == 0); // devices are never added automatically

        const auto gift = co_await s.request_devices(std::nullopt);
        co_await s.until("given", [&] { return s.outcome_of(gift) == "done"; });
        CHECK(s.remote_buyer("111111111").recovery == "20");
        CHECK(s.count_at_device_limit() == 0);
        CHECK(s.grant_states_of(s.ann, 11) == "confirmed");
    });
    CHECK(s.stub.calls["updatebuyer"] == 1);
}

TEST_CASE("a page's own repair is backfill, and repeats a buyer's call once an hour")
{
    school s;
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        s.repair_reason = "automatic";
        for (const auto* age : {"59 minutes", "61 minutes"}) {
            CHECK(s.remote_buyer("111111111").added == 1);
            s.sql(std::string("update access.buyers set repeated_at = now() - interval '") + age + "'");
            const auto id = co_await s.request_devices(11);
            co_await s.until("repaired", [&] { return s.outcome_of(id) == "done"; });
        }
        CHECK(s.remote_buyer("111111111").added == 2);
        CHECK(s.query_value("select priority from access.buyers") == "backfill");
    });
}

TEST_CASE("a stalled player repeats its buyer's call once a minute, until a repeat has added devices")
{
    school s;
    const auto stall = [&](bool a_minute_later) -> async::task<void> {
        if (a_minute_later)
            s.sql("update access.buyers set repeated_at = now() - interval '61 seconds'");
        const auto id = co_await s.request_devices(11);
        co_await s.until("repaired", [&] { return s.outcome_of(id) == "done"; });
    };
    const std::string reported = "select count(*) from access.audit_findings where kind = 'repeats_stopped'";
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        s.stub.buyers["SUB11"].clear(); // as after a false "Success"
        co_await stall(false);
        co_await stall(false);
        CHECK(s.remote_buyer("111111111").added == 1);
        CHECK(s.query_number(reported) == 0);

        s.remote_buyer("111111111").recovery = "40";
        co_await stall(true);
        CHECK(s.query_number(reported) == 1);
        co_await stall(true);
        CHECK(s.remote_buyer("111111111").added == 2);
        CHECK(s.stub.calls["updatebuyer"] == 1);
    });
}

TEST_CASE("a lost call for more devices is retried")
{
    school s;
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        s.remote_buyer("111111111").recovery = "0";
        co_await s.run_audit();
        CHECK(s.count_at_device_limit() == 1);
        s.stub.next = {failure_mode::cut_before};
        const auto gift = co_await s.request_devices(std::nullopt);
        co_await s.until("asked for", [&] { return s.stub.calls["updatebuyer"] == 1; });
        s.expire_call_claims();
        co_await s.until("given", [&] { return s.outcome_of(gift) == "done"; });
        CHECK(s.remote_buyer("111111111").recovery == "20");
    });
    CHECK(s.stub.calls["updatebuyer"] == 2);
}

TEST_CASE("a new buyer that Boomstream gave no devices gets the subscription's device limit")
{
    school s;
    s.stub.first_recovery = "0";
    s.stub.activation = 7;
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        co_await s.until(
            "number set", [&] { return s.remote_buyer("111111111").recovery == "7" && s.is_idle(); });
        CHECK(s.count_at_device_limit() == 0);
    });
    CHECK(s.stub.calls["info"] == 1);
    CHECK(s.stub.calls["updatebuyer"] == 1);
}

TEST_CASE("a subscription without a device limit never reports it as reached")
{
    school s;
    s.stub.first_recovery = "0";
    s.stub.activation = 0;
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        co_await s.until("requested", [&] { return s.stub.calls["info"] == 1; });
        co_await s.run_audit();
        CHECK(s.count_at_device_limit() == 0);
    });
    CHECK(s.stub.calls["updatebuyer"] == 0);
}

TEST_CASE("pausing writes loses and fails nothing, and queued calls resume in order")
{
    school s;
    s.settings.budget.concurrency = 1;
    std::vector<std::string> codes{"111111111"};
    for (int i = 2; i <= 5; ++i) {
        codes.push_back(std::string(9, static_cast<char>('0' + i)));
        s.add_user(100 + i, codes.back());
    }
    s.pause_writes();
    s.run_scenario([&]() -> async::task<void> {
        for (int i = 1; i <= 4; ++i) {
            co_await s.record_and_deliver_pass(100 + i, 11);
            const std::function<bool()> waits = [&s, i] {
                return s.query_number("select count(*) from access.v_grants where state = 'pending'") == i;
            };
            co_await s.until("waits", waits);
        }
        CHECK(s.query_number("select sum(unlock_count) from access.v_waiting_calls") == 4);
        co_await s.run_audit(); // reads continue
        CHECK(s.stub.count_changes() == 0);
        CHECK(s.count_events("grant_failed") == 0);

        s.resume_writes();
        co_await s.record_and_deliver_pass(105, 11); // a new pass does not jump the queue
        co_await s.until("all open", [&] { return s.count_events("grant_issued") == 5 && s.is_idle(); });
        CHECK(s.stub.changed == codes);
    });
}

TEST_CASE("an external buyer is listed and left unchanged until it is imported")
{
    school s;
    s.sql("delete from learning.lesson_progress"); // Ann has passed nothing
    s.remote_buyer("777777777").email = s.email_of(s.ann);
    s.remote_buyer("888888888").email = "zoe@example.net";
    s.run_scenario([&]() -> async::task<void> {
        co_await s.run_audit();
        CHECK(
            s.query_number("select buyers from access.v_audit_findings where kind = 'external_buyers'") == 2);
        CHECK(s.stub.count_changes() == 0);

        // What the student could watch stays unlocked, now by their own code.
        const auto kept = co_await s.request_import("keep");
        CHECK(kept == "done");
        co_await s.wait_for_grant_state(s.ann, 11, "confirmed");
        co_await s.until("replaced", [&] { return !s.stub.has_buyer("SUB11", "777777777") && s.is_idle(); });
        CHECK(s.stub.has_buyer("SUB11", "111111111"));
        CHECK(s.decision_reason(s.ann, 11) == "stays_open");

        const auto left = co_await s.request_import("leave");
        CHECK(left == "done");
        CHECK(s.query_value("select kind from access.v_audit_findings") == "(none)");
        CHECK(s.stub.has_buyer("SUB11", "888888888"));
        co_await s.run_audit(); // and it is not reported again
        CHECK(s.query_value("select kind from access.v_audit_findings") == "(none)");
    });
}

TEST_CASE("a buyer imported under the rules is deleted if no rule grants access")
{
    school s;
    s.sql("delete from learning.lesson_progress");
    s.remote_buyer("777777777").email = s.email_of(s.ann);
    s.run_scenario([&]() -> async::task<void> {
        co_await s.run_audit();
        const auto taken = co_await s.request_import("rules");
        CHECK(taken == "done");
        co_await s.until("closed", [&] { return s.stub.count_buyers("SUB11") == 0 && s.is_idle(); });
        CHECK(s.decision_reason(s.ann, 11) == "not_passed");
    });
}

TEST_CASE("a grant succeeds without changing an existing buyer with the same email and another code")
{
    school s;
    s.stub.keeps_old_code = true;
    s.remote_buyer("777777777").email = s.email_of(s.ann);
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        CHECK(s.stub.has_buyer("SUB11", "777777777"));
        CHECK(s.stub.has_buyer("SUB11", "111111111"));
        CHECK(s.count_events("grant_failed") == 0);
    });
    CHECK(s.stub.calls["addbuyer"] == 2);
    CHECK(s.stub.count_buyers("SUB11") == 2);
}

TEST_CASE("a deleted subscription is reported as long as the course uses it")
{
    school s;
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        s.stub.next_lists = {failure_mode::not_found};
        co_await s.run_audit();
        CHECK(s.query_value("select kind || ' ' || subscription_code from access.v_audit_findings") ==
              "subscription_gone SUB11");
        s.stub.buyers["SUB11"].clear(); // It is created again, without its buyers.
        co_await s.run_audit();
        co_await s.until("restored", [&] {
            return s.stub.count_buyers("SUB11") == 1 &&
                   s.query_number("select count(*) from access.audits where finished_at is null") == 0 &&
                   s.is_idle();
        });
        CHECK(s.query_value("select kind from access.v_audit_findings") == "(none)");

        // Nor is it reported once the videos and the students have moved to another one.
        s.stub.next_lists = {failure_mode::not_found};
        co_await s.run_audit();
        CHECK(s.query_value("select kind from access.v_audit_findings") == "subscription_gone");
        for (const std::string table : {"catalog.lesson_media", "access.grants"})
            s.sql("update " + table + " set subscription_code = 'OTHER'");
        events::lesson_media_changed e;
        e.course_id = course_id;
        e.lesson_ids = {11};
        co_await s.deliver(e);
        CHECK(s.query_value("select kind from access.v_audit_findings") == "(none)");
    });
}

TEST_CASE("lost buyers are reported until an audit finds them all")
{
    school s;
    s.add_user(102, "222222222");
    s.write_pass(102, 11);
    s.run_scenario([&]() -> async::task<void> {
        s.mark_all_dirty();
        co_await s.until("open", [&] { return s.stub.count_buyers("SUB11") == 2 && s.is_idle(); });
        const auto there = s.stub.buyers["SUB11"];
        s.stub.buyers["SUB11"].clear();
        co_await s.request_audit(false, 1);
        co_await s.until("one is left", [&] {
            return s.query_value("select kind || ' ' || buyers from access.v_audit_findings") ==
                       "buyers_missing 1" &&
                   s.is_idle();
        });
        s.stub.buyers["SUB11"] = there;
        co_await s.run_audit();
        CHECK(s.query_value("select kind from access.v_audit_findings") == "(none)");
    });
}

TEST_CASE("a buyer that is lost again after its repair is reported until an audit finds it")
{
    school s;
    const auto findings = [&] {
        return s.query_value("select kind || ' ' || buyers from access.v_audit_findings");
    };
    const auto lose_and_repair = [&]() -> async::task<void> {
        s.stub.buyers["SUB11"].clear();
        co_await s.request_audit(false, 10);
        co_await s.until("repaired", [&] { return s.stub.count_buyers("SUB11") == 1 && s.is_idle(); });
    };
    s.run_scenario([&]() -> async::task<void> {
        co_await s.unlock_lesson();
        co_await lose_and_repair();
        CHECK(findings() == "(none)");
        co_await lose_and_repair();
        co_await s.until("reported", [&] { return findings() == "buyers_missing 1"; });
        co_await s.run_audit();
        CHECK(findings() == "(none)");
    });
}
