// An author deletes tasks that students have not solved.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {
constexpr std::int64_t cat = 900000103;
} // namespace

struct vanishing_world : world
{
    vanishing_world()
    {
        for (const auto id : {ann, ben, cat})
            stub.add_student(id);
        // Lesson 21 has three tasks; Ann and Ben have solved two of them, Cat one.
        for (const auto id : {ann, ben}) {
            stub.pass_step(id, 210);
            stub.pass_step(id, 211);
        }
        stub.pass_step(cat, 210);
    }
    std::vector<stub_stepik::step>& steps() { return stub.modules[1].lessons[1].steps; }
    void edit_course_and_resync()
    {
        static int edits = 0;
        stub.update_date = "2026-02-02T00:00:0" + std::to_string(++edits % 10) + "Z";
        run_full_sweep();    // notices the edit
        run_schedule_tick(); // the structure is due
        deliver_work();
        run_schedule_tick(); // and a sweep, if a task is gone
        deliver_work();
    }
    std::string students_who_passed()
    {
        return query_value(
            "select coalesce(string_agg(stepik_user_id::text, ' ' order by stepik_user_id), '') "
            "from v_lesson_state where lesson_id = 21 and passed");
    }
};

TEST_CASE_METHOD(vanishing_world, "the last task is deleted: all who have solved the others have passed, "
                                  "although their rows still list it")
{
    initial_sync();
    take_events();
    steps().pop_back();
    edit_course_and_resync();
    CHECK(students_who_passed() == "900000101 900000102");
    const auto published = take_pass_events();
    REQUIRE(published.size() == 2);
    CHECK(published[0]["backfill"] == false);
    CHECK(
        query_value("select steps_passed || '/' || steps_total from v_lesson_state where lesson_id = 21 and "
                    "stepik_user_id = 900000101") == "2/2");
    run_full_sweep();
    CHECK(take_pass_events().empty());
    stub.pass_step(cat, 211);
    run_full_sweep();
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(vanishing_world, "a task is replaced: the new one has to be solved, though old rows lack it")
{
    initial_sync();
    take_events();
    steps().back().id = 299;
    stub.find_student(cat).results["21-3"] = {
        {"step_id", 299}, {"is_passed", false}, {"score", 0}}; // a newer row
    edit_course_and_resync();
    for (int i = 0; i < 3; ++i)
        run_full_sweep();
    CHECK(students_who_passed().empty());
    stub.find_student(ann).results["21-3"] = {{"step_id", 299}, {"is_passed", true}, {"score", 1}};
    run_full_sweep();
    CHECK(students_who_passed() == "900000101");
}

TEST_CASE_METHOD(vanishing_world, "a task that was deleted before the course was connected is not waited for")
{
    steps().pop_back();
    initial_sync();
    CHECK(students_who_passed().empty()); // it may be a new one
    run_schedule_tick();                  // so the structure is read again
    deliver_work();
    run_full_sweep();
    CHECK(students_who_passed() == "900000101 900000102");
}

TEST_CASE_METHOD(vanishing_world, "steps that Stepik does not show us are not gone")
{
    initial_sync();
    stub.modules[1].lessons[1].hidden = true;
    edit_course_and_resync();
    run_full_sweep();
    CHECK(students_who_passed().empty());
}

TEST_CASE_METHOD(vanishing_world, "deleting a lesson with its tasks does not make anybody pass it")
{
    initial_sync();
    stub.modules[1].lessons.pop_back();
    edit_course_and_resync();
    run_full_sweep();
    CHECK(students_who_passed().empty());
}
