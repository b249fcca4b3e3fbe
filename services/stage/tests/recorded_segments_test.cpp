#include "domain/recording/segments.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stage;

TEST_CASE("no second of the private preview is kept", "[recording]")
{
    const aired_span live{100.5, 200, /*follows_preview=*/true};
    // The second of the segment from which it is kept; -1 if nothing is kept.
    const auto kept_from = [&](double begins, double ends) {
        const auto parts = spans_to_keep({"", {}, {begins, ends}}, {live});
        return parts.empty() ? -1 : parts.front().begins;
    };
    CHECK(kept_from(50, 100) == -1);   // the encoder left before
    CHECK(kept_from(50, 101.6) == -1); // closed after "Go live"
    CHECK(kept_from(100, 150) == 0);   // the next segment, whose name is rounded down
    CHECK(kept_from(50, 150) == 50.5); // stage was down, and closed nothing
    CHECK(kept_from(99, 150) == 1.5);

    CHECK(crosses_go_live({"", {}, {50, 101}}, live));
    CHECK_FALSE(crosses_go_live({"", {}, {100, 150}}, live));
    // The recording resumes because a full disk has room again.
    CHECK_FALSE(crosses_go_live({"", {}, {50, 150}}, {100.5, 200, /*follows_preview=*/false}));
}
