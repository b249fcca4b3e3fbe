#include "domain/studio/encoder_timing.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>
#include <vector>

using namespace coursegate::stage;

namespace {

// The origin's playlist of eight segments, which stage reads after each new one.
struct watched_encoder
{
    std::vector<playlist_segment> playlist;
    std::int64_t clock_ms = 1'800'000'000'000;
    encoder_timing timing;
    std::string keyframes; // a character for each reading: the interval, or '?'
    std::string speeds;    // 's' for slow, or '.'

    void add(double seconds, double elapsed, bool follows_break = false)
    {
        playlist.push_back({clock_ms, seconds, follows_break});
        clock_ms += static_cast<std::int64_t>(elapsed * 1000);
        if (playlist.size() > 8)
            playlist.erase(playlist.begin());
    }

    void read()
    {
        timing = assess_timing(timing, playlist);
        keyframes += timing.keyframe_seconds ? static_cast<char>('0' + *timing.keyframe_seconds + 0.5) : '?';
        speeds += timing.is_slow ? 's' : '.';
    }

    watched_encoder& send(const std::vector<double>& lengths, double speed = 1)
    {
        for (const double seconds : lengths) {
            add(seconds, seconds / speed);
            read();
        }
        return *this;
    }
};

std::vector<double> whole_seconds(std::size_t count)
{
    return std::vector<double>(count, 1.0);
}

} // namespace

TEST_CASE("extra keyframes and a few dropped ones are no long interval", "[studio]")
{
    CHECK(watched_encoder().send({1.7, 1.0, 1.6, 1.7, 1.5, 1.0, 1.7, 1.97}).keyframes == "?1111111");
    CHECK(watched_encoder().send({1.935, 1.935, 1.935}).keyframes == "?11"); // 29 frames at 29.97 fps
    CHECK(watched_encoder().send({1, 1, 1, 2, 1, 1, 1, 1, 3, 1}).keyframes == "?111111111");
}

TEST_CASE("a long keyframe interval is reported, and stays so among extra keyframes", "[studio]")
{
    CHECK(watched_encoder().send({2, 2, 2}).keyframes == "?22");
    CHECK(watched_encoder().send({4, 4}).keyframes == "44");
    CHECK(watched_encoder().send({2, 2, 1.3, 1.2, 1.5, 2.4, 1.1, 1.6, 1.2, 2}).keyframes == "?222222222");
    CHECK(watched_encoder().send({2, 2}).send(whole_seconds(8)).keyframes == "?222222221");
}

TEST_CASE("an encoder that falls behind the clock is slow until it has recovered", "[studio]")
{
    CHECK(watched_encoder().send(whole_seconds(7), 0.5).speeds == "....sss");
    for (const double speed : {0.5, 0.8, 0.9}) {
        watched_encoder encoder;
        CHECK(encoder.send(whole_seconds(90), speed).timing.is_slow);
        auto changes = encoder.send(whole_seconds(40)).speeds;
        changes.erase(std::unique(changes.begin(), changes.end()), changes.end());
        CHECK(changes == ".s.");
    }
    CHECK(watched_encoder().send(whole_seconds(300), 0.98).speeds == std::string(300, '.'));
}

TEST_CASE("hiccups, breaks and missed readings raise no alarm", "[studio]")
{
    watched_encoder encoder;
    encoder.send(whole_seconds(3));
    SECTION("the network stands still, and the video catches up")
    {
        for (const double elapsed : {4.0, 0.01, 0.01, 0.01}) {
            encoder.add(1, elapsed);
            encoder.read();
            encoder.read();
        }
    }
    SECTION("the origin cuts several segments within a millisecond")
    {
        for (const double elapsed : {4.0, 0.0, 0.0, 0.0, 1.0})
            encoder.add(1, elapsed);
    }
    SECTION("an encoder has reconnected")
    {
        encoder.add(1, 20);
        encoder.add(1, 1, true);
    }
    SECTION("stage was down")
    {
        for (int i = 0; i < 60; ++i)
            encoder.add(1, 1);
    }
    SECTION("the origin did not send the playlist")
    {
        encoder.playlist.clear();
        encoder.read();
    }
    encoder.send(whole_seconds(10));
    CHECK(!encoder.speeds.contains('s'));
    CHECK(encoder.keyframes.find_first_not_of('1', 1) == std::string::npos);
}
