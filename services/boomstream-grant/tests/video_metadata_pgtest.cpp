// Lengths and posters of the videos that authors attach.
#include "coursegate/images/image_reencoding.hpp"
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::boomstream_grant;
using namespace coursegate::boomstream_grant::test;

namespace {

struct videos : world
{
    videos()
    {
        add_course();
        for (const int lesson : {11, 12, 13}) {
            add_lesson(lesson);
            attach_video(lesson, "MEDIA0" + std::to_string(lesson), "SUB");
        }
        images::bitmap red;
        red.width = 1280;
        red.height = 720;
        for (int i = 0; i < red.width * red.height; ++i)
            red.rgba.insert(red.rgba.end(), {200, 30, 30, 255});
        stub.images["red"] = images::encode_jpeg(red, {1280, 720, 1'000'000});
        stub.images["broken"] = "<html>";
        stub.videos = {{"MEDIA011", {600, "red"}}, {"MEDIA012", {0, "broken"}}};
    }

    // Syncs repeatedly, as the daemon does: a run is skipped while the previous one is active, and the daemon sees its
    // own commit after the test does.
    async::task<void> sync_until(std::string description, std::function<bool()> condition)
    {
        bool is_there = false;
        for (int i = 0; i < 150 && !is_there; ++i) {
            co_await daemons.at(0)->video_metadata.start_next_batch();
            is_there = co_await testkit::eventually_async(200ms, condition);
        }
        INFO(description);
        REQUIRE(is_there);
    }
    async::task<void> sync_until_posters(std::string count)
    {
        const std::function<bool()> condition = [this, count] {
            return query_value("select count(*) from access.v_posters") == count;
        };
        co_await sync_until(count + " posters", condition);
    }
    std::string stored_metadata(const std::string& media)
    {
        return query_value(
            "select concat_ws(' ', seconds, poster_id is not null) from access.v_media where boom_media = '" +
            media + "'");
    }
};

} // namespace

TEST_CASE("attached videos soon get their length and poster, with one Boomstream call for all")
{
    videos world;
    world.run_scenario([&]() -> async::task<void> {
        co_await world.sync_until_posters("1");
        CHECK(world.stored_metadata("MEDIA011") == "600 t");
        CHECK(world.stored_metadata("MEDIA012") == "f"); // still processing, and its poster is not an image
        CHECK(world.stored_metadata("MEDIA013") == "f"); // unknown to Boomstream
        CHECK(world.query_value("select octet_length(poster) < 40960 from access.v_posters") == "t");
        // The stub does not answer media/info, and only an explicit answer makes a video missing.
        CHECK(world.query_value(
                  "select string_agg(status, ' ' order by boom_media) from access.v_video_statuses") ==
              "ready ready not_checked");
        const auto version = world.query_value("select version from access.v_media_versions");

        co_await world.daemons.at(0)->video_metadata.start_next_batch();
        CHECK(world.stub.calls["bulkinfo"] == 1);
        CHECK(world.query_value("select version from access.v_media_versions") == version);

        // A new poster gets a new name, so that browsers do not show the cached one.
        const auto name = world.query_value("select poster_id from access.v_posters");
        world.stub.images["blue"] = world.stub.images["red"];
        world.stub.videos["MEDIA011"].poster = "blue";
        world.sql("update access.media set next_fetch_at = now() where boom_media = 'MEDIA011'");
        const std::function<bool()> renamed = [&] {
            return world.query_value("select poster_id from access.v_posters") != name;
        };
        co_await world.sync_until("another poster", renamed);

        world.sql("update access.media set is_rejected = true");
        CHECK(world.query_number("select count(*) from access.v_video_statuses where status = 'ready'") == 0);

        world.sql("delete from catalog.lesson_media where lesson_id = 11");
        co_await world.sync_until_posters("0");
        CHECK(world.stored_metadata("MEDIA011") == "(none)");
    });
}
