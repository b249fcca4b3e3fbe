#include "coursegate/probe/assumptions.hpp"

#include <catch2/catch.hpp>

using coursegate::probe::summary;

// The keys are the IDs of assumptions: S1 is the gradebook, S7 the students' tokens, and B8 that a video plays.
TEST_CASE("a course needs the gradebook or its students' tokens")
{
    CHECK(summary::from_json(R"({"S1": "fails", "S7": "holds"})").is_good());
    CHECK(summary::from_json(R"({"S1": "holds", "S7": "fails"})").is_good());
    CHECK_FALSE(summary::from_json(R"({"S1": "fails", "S7": "fails"})").is_good());
}

TEST_CASE("a run passes only if it was complete and a video played")
{
    CHECK(summary::from_json(R"({"B8": "holds", "S10": "fails", "X1": "fails"})").is_passed());
    CHECK_FALSE(summary::from_json(R"({"B1": "holds"})").is_passed());
    CHECK_FALSE(summary::from_json(R"({"B8": "holds", "B7": "interrupted"})").is_passed());
}
