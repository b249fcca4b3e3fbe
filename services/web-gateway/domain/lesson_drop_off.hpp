// How many students get through each lesson of a course, and where most of them stop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

namespace coursegate::web_gateway {

// A student has stopped at the lesson after the furthest one that they have passed.
struct lesson_reach
{
    int reached = 0;
    int stopped = 0;

    int went_on() const { return reached - stopped; }
};

// One for each of `lessons`, which are in course order. `by_furthest` counts the students by the furthest lesson that
// they have passed; 0 is for those who have passed none.
std::vector<lesson_reach> reach_by_lesson(
    const std::vector<std::int64_t>& lessons, const std::map<std::int64_t, int>& by_furthest);

// The indexes of at most `limit` lessons at which somebody has stopped: the largest drop first, then the earliest.
std::vector<std::size_t> largest_drops(const std::vector<lesson_reach>& lessons, std::size_t limit);

} // namespace coursegate::web_gateway
