#include "domain/missing_students.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

TEST_CASE("a mass absence is plausible only if the course's learner count confirms it")
{
    struct row
    {
        const char* description;
        int enrolled, missing, listed;
        std::optional<int> learners;
        bool believable;
    };
    const std::vector<row> cases = {
        {"one of many", 300, 1, 299, 300, true},
        {"a few, whatever the course counts", 300, 60, 240, 300, true},
        {"two of three", 3, 2, 1, 3, true},
        {"most of them, and the course has not lost them", 300, 250, 50, 300, false},
        {"most of them, and the course has lost them, too", 300, 250, 50, 50, true},
        {"nobody is listed, and the course has its learners", 3, 3, 0, 3, false},
        {"nobody is listed, and the course has nobody", 3, 3, 0, 0, true},
        {"the only student left", 1, 1, 0, 0, true},
        {"the only student is not listed", 1, 1, 0, 1, false},
        {"the course does not say", 3, 3, 0, {}, false},
    };
    for (const auto& test_case : cases) {
        INFO(test_case.description);
        absence_facts facts;
        facts.enrolled = test_case.enrolled;
        facts.missing = test_case.missing;
        facts.listed = test_case.listed;
        facts.learners = test_case.learners;
        CHECK(is_absence_plausible(facts) == test_case.believable);
    }
}

TEST_CASE("lookups of an absent student back off, but never stop")
{
    std::chrono::seconds all{0};
    for (int n = 1; n <= 14; ++n)
        all += backoff_after_absence(n, 300s);
    CHECK(backoff_after_absence(1, 300s) == 300s);
    CHECK(backoff_after_absence(2, 300s) == 1200s);
    CHECK(backoff_after_absence(6, 300s) == 24h);
    CHECK(all > 9 * 24h); // fourteen calls
    CHECK(backoff_after_absence(1000, 300s) == 7 * 24h);
    CHECK(backoff_after_absence(5, 86'400s) == 24h);
    CHECK(backoff_after_absence(2, 300s, /*is_in_other_course=*/true) == 1200s);
    CHECK(backoff_after_absence(3, 300s, /*is_in_other_course=*/true) == 7 * 24h);
}
