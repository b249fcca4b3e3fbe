#include "domain/student/watch_history.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <random>
#include <vector>

using namespace coursegate::web_gateway;

namespace {

struct sent_beat
{
    player_heartbeat beat;
    int at = 0; // seconds since the player began
};

} // namespace

TEST_CASE("an hour of watching is an hour, whichever reports get lost, come twice or late")
{
    const auto seed = std::random_device()();
    INFO("seed " << seed);
    std::mt19937 random(seed);
    const auto one_in = [&](int n) { return static_cast<int>(random() % static_cast<unsigned>(n)) == 0; };
    for (int run = 0; run < 2000; ++run) {
        // Plays and rests, with jumps, for an hour of playing.
        std::vector<sent_beat> sent;
        int now = 0;
        int position = 0;
        for (int played = heartbeat_seconds; played <= 3600; played += heartbeat_seconds) {
            now += heartbeat_seconds;
            position += heartbeat_seconds;
            if (one_in(10))
                now += static_cast<int>(random() % 600);
            if (one_in(20))
                position = static_cast<int>(random() % 5400);
            sent.push_back({{played, position, 5400}, now});
        }
        std::vector<sent_beat> arrived;
        for (std::size_t i = 0; i < sent.size(); ++i) {
            // The page repeats what had no response: of the last two one arrives.
            const bool must_arrive = i + 2 == sent.size();
            if (!must_arrive && one_in(2))
                continue;
            arrived.push_back(sent[i]);
            if (one_in(3))
                arrived.push_back(sent[i]);
        }
        for (std::size_t i = 1; i < arrived.size(); ++i)
            if (one_in(5)) {
                std::swap(arrived[i - 1], arrived[i]);
                arrived[i].at = std::max(arrived[i].at, arrived[i - 1].at);
            }
        watched_part total;
        total.played = 100; // from another day
        playback_session session;
        for (const auto& a : arrived) {
            session.elapsed = a.at;
            apply_heartbeat(total, session, a.beat);
        }
        CHECK(std::abs(total.played - 3700) <= heartbeat_seconds);
    }
}

TEST_CASE("watched time cannot exceed elapsed time")
{
    watched_part total;
    playback_session session{.counted = 0, .elapsed = 60};
    CHECK(apply_heartbeat(total, session, {1'000'000, 30, 600}));
    CHECK(total.played <= 75);
    CHECK_FALSE(apply_heartbeat(total, session, {1'000'000, 30, 600}));
}

TEST_CASE("a video resumes at its position, and counts as finished from the outro on")
{
    watched_part total{.played = 200, .position = 190, .to_the_end = false};
    // Each heartbeat is {seconds played, position, length of the video}.
    playback_session session{.counted = 0, .elapsed = 1000};
    CHECK_FALSE(apply_heartbeat(total, session, {0, 0, 600})); // a player that has just been opened
    CHECK(total.position == 190);
    apply_heartbeat(total, session, {20, 210, 600});
    CHECK((total.position == 210 && !total.to_the_end));
    apply_heartbeat(total, session, {40, 571, 600});
    CHECK((total.to_the_end && resume_position(total, 600) == 0));
    apply_heartbeat(total, session, {60, 84, 600}); // once more
    CHECK((total.to_the_end && resume_position(total, 601) == 84));
    CHECK(resume_position(total, 450) == 0); // another recording
}
