// The buyer of a staff preview when calls fail. With a crash and a real player: tests/integration/test_subscriptions.py.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a preview's buyer waits for a pause of writes, and its rejected calls are repeated")
{
    world world;
    add_small_course(world);
    world.sql(R"(
        insert into catalog.video_previews (course_id, boom_media, subscription_code, ends_at)
        values (247644, 'MEDIA011', 'SUB11', '2090-06-30 09:00+00');
        insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'an outage'))");
    const auto has_row = [&](const std::string& condition) {
        return world.query_number("select count(*) from access.preview_buyers where " + condition) == 1;
    };
    world.stub.next_faults = {failure_mode::not_found, failure_mode::none, failure_mode::refuse_failed};
    world.run_scenario(
        [&]() -> async::task<void> {
            co_await world.until("postponed", [&] { return has_row("claim_count = 0"); });
            CHECK(world.stub.count_changes() == 0);
            world.sql("delete from accounts.boomstream_pause");
            co_await world.until(
                "rejected", [&] { return has_row("error like '%not found%' and not is_live"); });
            world.sql("update access.preview_buyers set next_attempt_at = now() where claim_count = 1");
            co_await world.until("added", [&] { return has_row("is_live and error = ''"); });
            REQUIRE(world.stub.count_buyers("SUB11") == 1);
            CHECK(world.stub.buyers["SUB11"].begin()->second.end == "2090-06-30 12:00:00"); // Moscow time

            world.sql("delete from catalog.video_previews");
            co_await world.until("the deletion is rejected", [&] { return has_row("error <> ''"); });
            world.sql("update access.preview_buyers set next_attempt_at = now() where claim_count = 3");
            co_await world.until("deleted", [&] { return !has_row("true"); });
            CHECK(world.stub.count_buyers("SUB11") == 0);
            CHECK(world.stub.count_changes() == 4);
        },
        /*instances=*/2);
}
