// A student has a separate access code in each Boomstream project.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

constexpr std::int64_t other = 4711;

// Anna studies with two authors, Boris with one of them.
struct two_authors : world
{
    base::uuid anna{}, boris{};

    two_authors()
    {
        add_course();
        add_course(other, "", "other-key");
        stub.other_keys = {"other-key"};
        for (const std::int64_t id : {11, 12}) {
            add_lesson(id);
            attach_video(id, "MEDIA0" + std::to_string(id), "SUB" + std::to_string(id));
        }
        add_lesson(21, /*tasks=*/2, other);
        attach_video(21, "MEDIA021", "SUB21", 1, other);
        anna = add_user(101, "111111111");
        boris = add_user(102, "222222222");
    }

    async::task<void> unlock_all()
    {
        co_await record_and_deliver_pass(101, 11);
        co_await record_and_deliver_pass(101, 12);
        co_await record_and_deliver_pass(102, 11);
        co_await until("open", [this] { return count_events("grant_issued") == 3 && is_idle(); });
        events::grant_requested event;
        event.request_id = base::new_uuid();
        event.user_id = anna;
        event.course_id = other;
        event.lesson_id = 21;
        event.actor = "olga";
        event.reason = "by hand";
        co_await deliver(event, "boomstream-grant.requests");
        co_await until("open", [this] { return count_events("grant_issued") == 4 && is_idle(); });
    }

    std::vector<std::string> codes_of(const base::uuid& user, const std::string& subscription)
    {
        std::vector<std::string> out;
        for (const auto& [code, b] : stub.buyers[subscription])
            if (b.email == base::to_string(user) + "@example.org")
                out.push_back(code);
        return out;
    }
};

} // namespace

TEST_CASE("a student has one code per Boomstream project, shared by all its subscriptions")
{
    two_authors world;
    world.run_scenario([&]() -> async::task<void> { co_await world.unlock_all(); });
    CHECK(world.stub.has_buyer("SUB11", "111111111"));
    CHECK(world.stub.has_buyer("SUB12", "111111111"));
    const auto first_project_code = world.stub.code_for_label("111111111");
    const auto second_project_code = world.codes_of(world.anna, "SUB21").at(0);
    CHECK(first_project_code != second_project_code);
    for (const auto& code : {first_project_code, second_project_code}) {
        CHECK(code.size() == 9);
        CHECK(code.front() != '0');
    }
    CHECK(world.query_number("select count(*) from access.v_buyer_hashes") == 4);

    // A returning student gets their previous code.
    world.run_scenario([&]() -> async::task<void> {
        for (const std::int64_t lesson : {11, 12}) {
            (void)co_await world.request_manual_change(world.anna, lesson, /*is_grant=*/false);
            co_await world.wait_for_grant_state(world.anna, lesson, "revoked");
        }
        (void)co_await world.request_manual_change(world.anna, 12, /*is_grant=*/true);
        co_await world.wait_for_grant_state(world.anna, 12, "confirmed");
    });
    CHECK(world.stub.code_for_label("111111111") == first_project_code);
    CHECK(world.stub.has_buyer("SUB12", "111111111"));
}

// A transfer changes the key, too. Imported codes are never sent, so this is how a code could reach a second project.
TEST_CASE("a student's code is not reused when a course changes to the key of another project")
{
    const std::string order = GENERATE("key first", "together", "subscription first", "unknown outcome");
    CAPTURE(order);
    two_authors world;
    world.set_api_key("stub-key", other);
    world.stub.other_keys = {"next-key"};
    world.run_scenario([&]() -> async::task<void> {
        const auto announce = [&]() -> async::task<void> {
            events::course_connected event;
            event.course_id = other;
            event.source = events::course_source::admin;
            co_await world.deliver(event);
            co_await world.until("planned",
                [&] { return world.query_number("select count(*) from access.reconcile_queue") == 0; });
        };
        const auto change_subscription = [&] {
            world.sql("update catalog.lesson_media set subscription_code = 'NEXT' where lesson_id = 21");
        };
        co_await world.unlock_all();
        REQUIRE(world.stub.has_buyer("SUB21", "111111111")); // one project, so one code

        if (order == "subscription first") {
            world.stub.next_faults = {failure_mode::not_found}; // the former key does not see it
            world.hold_retries();
            change_subscription();
            co_await announce();
            co_await world.wait_for_grant_state(world.anna, 21, "failed,confirmed");
        }
        else if (order == "unknown outcome") {
            world.stub.next_faults = {failure_mode::truncated_before};
            change_subscription();
            co_await announce();
            co_await world.wait_for_unknown_outcome();
        }
        world.set_api_key("next-key", other);
        world.expire_call_claims();
        if (order == "key first")
            co_await announce();
        change_subscription();
        co_await announce();
        co_await world.until("in the next project", [&] { return world.stub.count_buyers("NEXT") == 1; });
    });
    CHECK(world.stub.has_buyer("SUB11", "111111111"));
    CHECK_FALSE(world.stub.has_buyer("NEXT", "111111111"));
}
