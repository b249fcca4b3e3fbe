// The waits that docs/operations/scaling.md states. `stepik-sync_test "[simulation]" -s` prints them, with the calls by kind.
#include "polling_simulation.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stepik_sync;

namespace {

struct promised_wait
{
    course_shape course;
    double max_median, max_p95; // seconds
};

// Evaluates the passes of all seeds together: one seed of a small course has too few for a stable p95.
// A course is {{students, has_gradebook, has_submissions}, longest median wait, longest p95 wait}.
void check_waits(unsigned seeds, const std::vector<promised_wait>& school)
{
    std::vector<course_shape> shapes;
    for (const auto& promised : school)
        shapes.push_back(promised.course);
    std::vector<std::vector<double>> all(school.size());
    std::map<std::string_view, int> calls;
    for (unsigned seed = 1; seed <= seeds; ++seed) {
        const polling_simulation run(shapes, seed);
        for (std::size_t n = 0; n < all.size(); ++n)
            std::ranges::copy(run.courses[n].waits, std::back_inserter(all[n]));
        for (const auto& [kind, count] : run.calls)
            calls[kind] += count;
    }
    for (const auto& kind : calls)
        UNSCOPED_INFO(kind.first << ": " << 100 * kind.second / (2 * simulated_course::duration * seeds)
                                 << " % of the budget");
    for (std::size_t course_index = 0; course_index < all.size(); ++course_index) {
        auto& waits = all[course_index];
        std::ranges::sort(waits);
        CAPTURE(shapes[course_index].students, shapes[course_index].has_gradebook,
            shapes[course_index].has_submissions);
        // Eight hours, 3 % of the students in each, and three lessons in a visit.
        REQUIRE(waits.size() ==
                Approx(8 * 0.03 * 3 * shapes[course_index].students * seeds).epsilon(0.2).margin(20));
        CHECK(waits[waits.size() / 2] <= school[course_index].max_median);
        CHECK(waits[waits.size() * 95 / 100] <= school[course_index].max_p95);
        CHECK(std::isfinite(waits.back()));
    }
}

} // namespace

TEST_CASE("with a gradebook, a pass is read within the promised time", "[simulation]")
{
    check_waits(3, {{{1'000, true}, 4, 50}});
    check_waits(1, {{{10'000, true}, 35, 90}});
}

TEST_CASE("in a free course, a pass is read within the promised time", "[simulation][slow]")
{
    check_waits(10, {{{30, false, false}, 3, 30}});
    check_waits(3, {{{1'000, false}, 6, 60}});
    check_waits(1, {{{10'000, false}, 35, 90}});
}

TEST_CASE("without submissions, the first passes of a visit wait longer", "[simulation]")
{
    check_waits(1, {{{1'000, false, false}, 15, 1'500}});
    check_waits(1, {{{10'000, true, false}, 45, 360}});
}

TEST_CASE("five courses share one budget", "[simulation][slow]")
{
    check_waits(3, {{{30, false}, 6, 120}, {{200, false}, 12, 240}, {{1'000, false}, 35, 240},
                       {{200, true}, 6, 60}, {{1'000, true}, 20, 180}});
}
