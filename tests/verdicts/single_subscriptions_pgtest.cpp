// Buyers in a subscription of type single, and the probe that first tests whether one email can hold two codes.
#include "sandboxed_course.hpp"
#include "storage/calls/call.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

// Lesson 11 has two videos, and lesson 12 has one.
struct single_course : sandboxed_course
{
    base::uuid anna = add_user(101);

    explicit single_course(const std::string& same_email = "second") : sandboxed_course("SINGLE1", same_email)
    {
        attach_video(11, video_code(1));
        attach_video(11, video_code(2), "", 2);
        attach_video(12, video_code(3));
    }

    async::task<void> wait_for_email_probe()
    {
        co_await pass_time_until("the probe", [this] {
            return query_number("select count(*) from access.duplicate_email_probes where due_at is null") >
                   0;
        });
    }

    void check_own_codes(std::size_t videos)
    {
        const auto shown = unlocked_videos(anna);
        CHECK(shown.size() == videos);
        for (const auto& [media, code] : shown)
            CHECK(videos_playing_with(code) == std::vector{media});
    }
};

} // namespace

TEST_CASE("each video has its own code, under the student's address only if that can hold two codes")
{
    const std::string same_email = GENERATE("second", "replaced", "kept");
    CAPTURE(same_email);
    single_course course(same_email);
    const auto address = base::to_string(course.anna) + "@example.org";
    sandbox::buyer_request foreign;
    foreign.subscription = "SINGLE1";
    foreign.media = course.video_code(8);
    foreign.email = address;
    foreign.hash = "555555555";
    sandbox::seeded_random random;
    REQUIRE(course.boomstream_project()
            .add_buyer(foreign, base::now(), random, /*reuse_email=*/false)
            .has_value());
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.record_and_deliver_pass(101, 12);
        co_await course.wait_until_idle();
    });
    course.check_own_codes(3);
    const auto buyers = course.live_buyers_in("SINGLE1");
    CHECK(buyers.size() == 4);
    CHECK(std::ranges::count(buyers, address, &sandbox::buyer::email) == (same_email == "second" ? 4 : 1));
    CHECK(course.can_play(foreign.media, foreign.hash));
    CHECK(course.calls["addbuyer"] == 2 + 3); // two for the probe, and one for each video
    CHECK(course.count_events("grant_issued") == 2);
}

TEST_CASE("an email probe that is cut off at any call has the right result and leaves no buyer", "[slow]")
{
    const std::string same_email = GENERATE("second", "replaced", "kept");
    single_course course(same_email);
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.wait_for_email_probe();
        for (const auto injected : {injected_fault::lost_request, injected_fault::lost_response})
            for (int ordinal = 1; ordinal <= 5; ++ordinal) {
                CAPTURE(same_email, injected, ordinal);
                course.inject = [injected, left = ordinal](const std::string&) mutable {
                    return --left == 0 ? injected : injected_fault::nothing;
                };
                course.sql("delete from access.duplicate_email_probes");
                co_await course.wait_for_email_probe();
                CHECK(
                    course.query_value("select allows_duplicate_email from access.duplicate_email_probes") ==
                    (same_email == "second" ? "t" : "f"));
                CHECK(course.live_buyers_in("SINGLE1").empty());
            }
    });
}

TEST_CASE("subscriptions with one video each share one email probe")
{
    sandboxed_course course("GROUP1");
    course.attach_video(11, course.video_code(1), "SINGLE1");
    course.attach_video(12, course.video_code(2), "SINGLE2");
    if (GENERATE(false, true)) // three attempts have failed, and the other subscription has taken that over
        course.sql(
            "insert into access.duplicate_email_probes (course_id, subscription_code, videos, claim_count, failures, due_at)"
            " select course_id, subscription_code, array[boom_media], 3 * (lesson_id = 11)::int, 3,"
            " case when lesson_id = 11 then now() end from catalog.lesson_media");
    course.run_with_sandbox([&] {
        return course.until("both results", [&] {
            return course.query_number(
                       "select count(*) from access.duplicate_email_probes where allows_duplicate_email") ==
                   2;
        });
    });
    CHECK(course.calls["addbuyer"] == 2);
}

TEST_CASE("videos unlock after a lost response even if the list of buyers can never be read")
{
    single_course course("replaced");
    bool has_lost_one = false;
    course.inject = [&](const std::string& method) {
        const bool is_for_student =
            method == "addbuyer" && course.grant_states_of(course.anna, 11) == "requested";
        return method == "listbuyers" || (is_for_student && !std::exchange(has_lost_one, true))
                   ? injected_fault::lost_response
                   : injected_fault::nothing;
    };
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.pass_time_until(
            "open", [&] { return course.grant_states_of(course.anna, 11) == "confirmed"; });
    });
    course.check_own_codes(2);
    CHECK(course.count_events("grant_issued") == 1);
}

TEST_CASE("videos unlock if Boomstream refuses placeholder addresses")
{
    single_course course("replaced");
    course.refuse_emails_ending_in("@example.com");
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.pass_time_until(
            "open", [&] { return course.grant_states_of(course.anna, 11) == "confirmed"; });
    });
    course.check_own_codes(2);
}

TEST_CASE("a student whose address is in .invalid gets a placeholder, and a buyer keeps its domain")
{
    single_course course;
    course.sql("update accounts.users set email = 'stepik-101@no-mail.invalid'");
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 12);
        co_await course.wait_until_idle();
    });
    course.check_own_codes(1);
    CHECK(course.live_buyers_in("SINGLE1").at(0).email.ends_with("@example.com"));

    course.sql("update access.buyers set alias_domain = 'old.example.org', extend = true, due_at = now(), "
               "priority = 'fresh'");
    db::session worker(instance::pool_settings(course));
    const auto claimed = worker.transact([&](db::transaction& tx) {
        return claim_calls(
            tx, course.keys, read_courses(tx), {.max_calls = 1, .duration = std::chrono::hours(1)});
    });
    CHECK(claimed.calls.at(0).request.email.ends_with("@old.example.org"));
}

TEST_CASE("a grant is confirmed only when all its videos have buyers, and stays so when they change")
{
    single_course course;
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.wait_for_email_probe();
        REQUIRE(course.boomstream_project().detach_media("SINGLE1", course.video_code(1)).has_value());
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.pass_time_until("it is rejected, and the other video is not", [&] {
            return course.query_value("select max(reason) from access.buyers where failures > 1") ==
                       "Media not found" &&
                   course.live_buyers_in("SINGLE1").size() == 1;
        });
        CHECK(course.count_events("grant_issued") == 0);
        course.check_own_codes(0);

        REQUIRE(course.boomstream_project().attach_media("SINGLE1", course.video_code(1)).has_value());
        co_await course.wait_until_idle();
        course.check_own_codes(2);

        course.sql("update catalog.lesson_media set boom_media = 'VIDEO004' where part = 2");
        CHECK_FALSE(course.unlocked_videos(course.anna).contains(course.video_code(4)));
        co_await course.deliver_media_changed();
        co_await course.wait_until_idle();
        course.check_own_codes(2);
        CHECK(course.live_buyers_in("SINGLE1").size() == 2);

        co_await course.request_manual_change(course.anna, 11, /*is_grant=*/false);
        co_await course.wait_for_grant_state(course.anna, 11, "revoked");
        CHECK(course.live_buyers_in("SINGLE1").empty());
    });
    CHECK(course.count_events("grant_issued") == 1);
    CHECK(course.count_events("grant_revoked") == 1);
}

TEST_CASE("an audit restores a lost buyer and deletes a revoked one that still plays")
{
    single_course course;
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.record_and_deliver_pass(101, 12);
        co_await course.wait_until_idle();
        const auto codes = course.unlocked_videos(course.anna);
        co_await course.request_manual_change(course.anna, 12, /*is_grant=*/false);
        co_await course.wait_until_idle();
        sandbox::buyer_request revoked;
        revoked.subscription = "SINGLE1";
        revoked.media = course.video_code(3);
        revoked.hash = codes.at(revoked.media);
        sandbox::seeded_random random;
        REQUIRE(course.boomstream_project()
                .add_buyer(revoked, base::now(), random, /*reuse_email=*/false)
                .has_value());
        REQUIRE(course.boomstream_project()
                .delete_buyer("SINGLE1", codes.at(course.video_code(2)), base::now())
                .has_value());

        co_await course.request_audit(/*dry_run=*/false, /*max_repairs=*/10);
        co_await course.until("the audit", [&] { return course.count_events("audit_completed") == 1; });
        co_await course.wait_until_idle();
        CHECK_FALSE(course.can_play(revoked.media, revoked.hash));
    });
    course.check_own_codes(2);
}

TEST_CASE("nothing is granted in a subscription until its type is known")
{
    single_course course;
    course.sql("update catalog.subscriptions set kind = null");
    course.run_with_sandbox([&]() -> async::task<void> {
        const auto request = co_await course.request_manual_change(course.anna, 11, /*is_grant=*/true);
        co_await course.wait_until_idle();
        CHECK(course.calls["addbuyer"] == 0);
        CHECK(course.request_state(request) == "pending");
        course.set_subscription_type("SINGLE1", /*is_single=*/true);
        co_await course.deliver_media_changed();
        co_await course.wait_until_idle();
        CHECK(course.request_state(request) == "done");
    });
    course.check_own_codes(2);
}

TEST_CASE("a replaced video whose buyer is lost plays again while its replacement does not")
{
    sandboxed_course course(GENERATE("SINGLE1", "GROUP1"));
    course.attach_video(11, course.video_code(1));
    course.add_user(101);
    const auto reconcile = [&]() -> async::task<void> {
        co_await course.deliver_media_changed();
        co_await course.until("reconciled",
            [&] { return course.query_number("select count(*) from access.reconcile_queue") == 0; });
    };
    const auto plays_previous_video = [&] {
        return course.query_value(
                   "select 'VIDEO001' = any (videos) and playable_scopes && '{VIDEO001,*}' from access.grants") ==
               "t";
    };
    course.run_with_sandbox([&]() -> async::task<void> {
        co_await course.record_and_deliver_pass(101, 11);
        co_await course.wait_until_idle();
        course.sql("insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'a test');"
                   "update catalog.lesson_media set boom_media = 'VIDEO002', previous_videos = '{VIDEO001}'");
        co_await reconcile();
        REQUIRE(course.query_value("select videos from access.grants") == "{VIDEO002,VIDEO001}");
        course.sql("update access.buyers set state = 'gone' where state = 'live'");
        co_await reconcile();
        CHECK_FALSE(plays_previous_video());
        co_await reconcile(); // before the new buyer is added
        course.sql("delete from accounts.boomstream_pause");
        co_await course.wait_until_idle();
        CHECK(plays_previous_video());
    });
}
