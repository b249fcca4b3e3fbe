#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a Stepik ID entered by an author unlocks videos only in that author's courses")
{
    world world;
    world.add_course();
    world.add_lesson(11);
    world.attach_video(11, "MEDIA011", "SUB11");
    const auto anna = world.add_user(101);
    world.sql(
        "update accounts.users"
        " set stepik_id_scope_course_ids = '{1}'"); // not the course in which this Stepik ID is enrolled
    world.run_scenario([&]() -> async::task<void> {
        co_await world.record_and_deliver_pass(101, 11);
        co_await world.until("reconciled", [&] {
            return world.query_number("select count(*) from access.students") == 1 && world.is_idle();
        });
        CHECK(world.query_number("select count(*) from access.v_grants") == 0);
        // Its owner signed in with Stepik.
        world.sql("update accounts.users set stepik_id_scope_course_ids = null");
        events::account_linked event;
        event.user_id = anna;
        event.stepik_user_id = 101;
        co_await world.deliver(event);
        co_await world.wait_for_grant_state(anna, 11, "confirmed");
    });
}
