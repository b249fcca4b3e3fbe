// The buyer of a staff preview when calls fail. With a crash and a real player: tests/integration/test_subscriptions.py.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

TEST_CASE("a preview's buyer waits for a pause of writes, and its rejected calls are repeated")
{
    world w;
    add_small_course(w);
    w.sql(R"(
        insert into catalog.video_previews (course_id, boom_media, subscription_code, ends_at)
        values (247644, 'MEDIA011', 'SUB11', '2090-06-30 09:00+00');
        insert into accounts.boomstream_pause (paused_by, reason) values ('ops', 'an outage'))");
    const auto has_row = [&](const std::string& condition) {
        return w.query_number("select count(*) from access.preview_buyers where " + condition) == 1;
    };
    w.stub.next = {failure_mode::not_found, failure_mode::none, failure_mode::refuse_failed};
    w.run_scenario(
        [&]() -> async::task<void> {
            co_await w.until("postponed", [&] { return has_row("claim_count = 0"); });
            CHECK(w.stub.count_changes() == 0);
            w.sql("delete from accounts.boomstream_pause");
            co_await w.until("rejected", [&] { return has_row("error like '%not found%' and not is_live"); });
            w.sql("update access.preview_buyers set next_attempt_at = now() where claim_count = 1");
            co_await w.until("added", [&] { return has_row("is_live and error = ''"); });
            REQUIRE(w.stub.count_buyers("SUB11") == 1);
            CHECK(w.stub.buyers["SUB11"].begin()->second.end == "2090-06-30 12:00:00"); // Moscow time

            w.sql("delete from catalog.video_previews");
            co_await w.until("the deletion is rejected", [&] { return has_row("error <> ''"); });
            w.sql("update access.preview_buyers set next_attempt_at = now() where claim_count = 3");
            co_await w.until("deleted", [&] { return !has_row("true"); });
            CHECK(w.stub.count_buyers("SUB11") == 0);
            CHECK(w.stub.count_changes() == 4);
        },
        2);
}
