// Whom a 429 pauses. Courses 1 to 3 have no gradebook.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

TEST_CASE_METHOD(world, "a 429 pauses the refused credentials, then their course, then everybody")
{
    struct example
    {
        std::string name;
        std::vector<stepik::caller> refused, paused, unaffected;
    };
    // A caller is {course, student}. Student 0 is the course's application, and {0, 0} the one that refreshes tokens.
    const auto test_case = GENERATE(values<example>({
        {"an application", {{1, 0}}, {{1, 0}}, {{1, ann}, {2, 0}}},
        {"a student", {{1, ann}}, {{1, ann}, {2, ann}}, {{1, 0}, {1, ben}}},
        {"a student in two courses", {{1, ann}, {2, ann}}, {{3, ann}}, {{1, ben}, {3, 0}}},
        {"two students of a course", {{1, ann}, {1, ben}}, {{1, 0}, {1, 5}}, {{2, 0}, {2, 5}}},
        {"a student and a token refresh", {{1, ann}, {0, 0}}, {{0, 0}}, {{1, ben}, {2, 0}}},
        {"two applications", {{1, 0}, {2, 0}}, {{3, 0}, {3, ann}}, {}},
        {"students of two courses", {{1, ann}, {2, ben}}, {{3, 0}}, {}},
    }));
    CAPTURE(test_case.name);
    sql("insert into courses (course_id, progress_source) select generate_series(1, 3), 'student_tokens'");
    for (const auto caller : test_case.refused)
        run_on_loop([&] { return first_instance->gate.pause(caller, std::chrono::minutes(5)); });

    auto& other_gate = add_instance("two")->gate;
    const auto may_call = [&](stepik::caller caller) {
        return run_on_loop([&] { return other_gate.acquire(caller, call_priority::urgent); }).has_value();
    };
    CHECK(std::ranges::none_of(test_case.paused, may_call));
    CHECK(std::ranges::all_of(test_case.unaffected, may_call));
    sql("update credential_pauses set paused_until = now(); update call_budgets set paused_until = now()");
    CHECK(std::ranges::all_of(test_case.paused, may_call));
}
