#include "domain/request_shares.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stepik_sync;

TEST_CASE("a course or a person gets half of the budget of ten seconds")
{
    const bool is_one_course = GENERATE(true, false);
    request_shares shares(2);
    for (int n = 1; n <= 10; ++n)
        CHECK(shares.try_admit({is_one_course ? 1 : n, is_one_course ? n : 1}, /*has_other_courses=*/true));
    student_request next{1, 1};
    CHECK_FALSE(shares.try_admit(next, /*has_other_courses=*/true));
    CHECK(shares.try_admit({2, 2}, /*has_other_courses=*/true));
    next.received_at += std::chrono::seconds(10);
    CHECK(shares.try_admit(next, /*has_other_courses=*/true));
}

TEST_CASE("a course's unanswered requests leave room for other courses, if there are any")
{
    request_shares shares(2);
    std::vector<usage_counter::use> open;
    for (int n = 1; n <= 3; ++n)
        open.push_back(shares.try_admit({1, n}, /*has_other_courses=*/true));
    CHECK_FALSE(shares.try_admit({1, 4}, /*has_other_courses=*/true));
    CHECK(shares.try_admit({2, 4}, /*has_other_courses=*/true));
    CHECK(shares.try_admit({1, 4}, /*has_other_courses=*/false));
    open.pop_back();
    CHECK(shares.try_admit({1, 4}, /*has_other_courses=*/true));
}
