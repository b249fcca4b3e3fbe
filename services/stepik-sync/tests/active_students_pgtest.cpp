// Students who look at their pages are read between the sweeps.
#include "world.hpp"

#include "handlers/read_active_students.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

constexpr std::int64_t ann = 900000101;

struct looking_world : world
{
    looking_world() : store(one->pool), read(one->stepik, one->budget, store, keys)
    {
        stub.add_student(ann);
        stub.add_student(ann + 1);
        first_contact();
        take_events();
        stub.calls.clear();
    }

    void looks(std::int64_t student)
    {
        sql("insert into accounts.lookers values ('gateway', '{" + std::to_string(student) +
            "}', now() + interval '1 minute')");
    }
    void pass_time() { sql("update enrolments set last_read_at = last_read_at - interval '10 seconds'"); }

    active_student_store store;
    read_active_students read;
};

} // namespace

TEST_CASE_METHOD(looking_world, "who looks at their page is read between the sweeps, and nobody else")
{
    stub.pass_lesson(ann, 20);
    stub.pass_lesson(ann + 1, 20);
    run([&]() { return read(); });
    CHECK(stub.total_calls() == 0); // nobody looks
    looks(ann);
    run([&]() { return read(); });
    CHECK(stub.total_calls() == 0); // the sweep was moments ago
    pass_time();
    run([&]() { return read(); });
    CHECK(stub.total_calls() == 1);
    const auto told = passes();
    REQUIRE(told.size() == 1);
    CHECK(told[0]["stepik_user_id"] == ann);
    run([&]() { return read(); });
    CHECK(stub.total_calls() == 1);
}

TEST_CASE_METHOD(looking_world, "those who look take no call that a sweep or a person needs")
{
    looks(ann);
    pass_time();
    SECTION("the last call was only now")
    {
        sql("update call_budgets set next_at = clock_timestamp() + interval '1 minute'");
    }
    SECTION("Stepik wants quiet")
    {
        sql("update call_budgets set paused_until = clock_timestamp() + interval '1 minute'");
    }
    SECTION("somebody asked to be checked")
    {
        sql("update call_budgets set urgent_until = clock_timestamp() + interval '1 minute'");
    }
    run([&]() { return read(); });
    CHECK(stub.total_calls() == 0);
    sql("update call_budgets set next_at = '-infinity', paused_until = '-infinity', urgent_until = '-infinity'");
    run([&]() { return read(); });
    CHECK(stub.total_calls() == 1);
}
