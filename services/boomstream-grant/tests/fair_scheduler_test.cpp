#include "domain/fair_scheduler.hpp"

#include <catch2/catch.hpp>

using coursegate::boomstream_grant::fair_scheduler;

TEST_CASE("courses are served round robin, least recently served first", "[queue]")
{
    using indexes = std::vector<std::size_t>;
    const std::vector<fair_scheduler::due_call> due{{1}, {1}, {1}, {2}, {2}, {3}};
    fair_scheduler scheduler;
    CHECK(scheduler.round_robin_order(due) == indexes{0, 3, 5, 1, 4, 2});
    scheduler.record_call(2);
    scheduler.record_call(1);
    CHECK(scheduler.round_robin_order(due) == indexes{5, 3, 0, 4, 1, 2});
    CHECK(scheduler.round_robin_order({{.course_id = 3, .is_bulk = true}, {1}, {1}}) == indexes{1, 2, 0});
}
