#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a Stepik ID entered by an author unlocks videos only in that author's courses")
{
    world w;
    w.add_course();
    w.add_lesson(11);
    w.attach_video(11, "MEDIA011", "SUB11");
    const auto anna = w.add_user(101);
    w.sql("update accounts.users"
          " set stepik_id_scope_course_ids = '{1}'"); // not the course in which this Stepik ID is enrolled
    w.run_scenario([&]() -> async::task<void> {
        co_await w.record_and_deliver_pass(101, 11);
        co_await w.until("looked at",
            [&] { return w.query_number("select count(*) from access.students") == 1 && w.is_idle(); });
        CHECK(w.query_number("select count(*) from access.v_grants") == 0);
        w.sql(
            "update accounts.users set stepik_id_scope_course_ids = null"); // its owner signed in with Stepik
        events::account_linked e;
        e.user_id = anna;
        e.stepik_user_id = 101;
        co_await w.deliver(e);
        co_await w.wait_for_grant_state(anna, 11, "confirmed");
    });
}
