// Tasks that a student cannot solve now: reviews, limits of submissions, and modules with dates.
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

// Ann has solved two of the three tasks of lesson 21.
struct last_task_world : world
{
    last_task_world()
    {
        stub.add_student(ann);
        stub.pass_step(ann, 210);
        stub.pass_step(ann, 211);
        initial_sync();
        take_events();
    }
    stub_stepik::step& last_task() { return stub.modules[1].lessons[1].steps.back(); }
    // Neither the score nor last_viewed changes.
    void set_in_last_result(const char* field, const nlohmann::ordered_json& value)
    {
        for (auto& result : stub.students.front().results)
            if (result["step_id"] == last_task().id)
                result[field] = value;
        run_full_sweep();
    }
    void sync_structure()
    {
        sql("update courses set structure_due_at = now() - interval '1 second'");
        run_schedule_tick();
        deliver_work();
    }
    std::string blocked_by()
    {
        return query_value(
            "select coalesce(string_agg(state, ' '), '') from v_blocked_lessons where lesson_id = 21");
    }
};

} // namespace

TEST_CASE_METHOD(last_task_world, "a task sent for review is noticed and announced once, and is no pass")
{
    set_in_last_result("is_review_started", true);
    CHECK(blocked_by() == "");
    sql("update lesson_progress set in_review_since = in_review_since - interval '73 hours'");
    CHECK(blocked_by() == "waiting_for_review");
    set_in_last_result("total_submissions", 1);
    CHECK(take_events({"lesson_sent_for_review"}).size() == 1);
    CHECK(take_pass_events().empty());

    set_in_last_result("is_review_taking_finished", true); // reviewed, and not accepted
    CHECK(blocked_by().empty());
    set_in_last_result("is_passed", true);
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(
    last_task_world, "attempts run out only under a restriction, which applies to earlier submissions too")
{
    set_in_last_result("total_submissions", 3);
    CHECK(blocked_by().empty());
    last_task().has_limit = true;
    sync_structure();
    CHECK(blocked_by() == "no_attempts_left");
}

TEST_CASE_METHOD(
    last_task_world, "a module's dates are stored for its lessons, and their change is announced")
{
    stub.modules[1].begin_date = "2025-01-01T09:00:00Z";
    stub.modules[1].end_date = "2025-02-01T09:00:00Z";
    sync_structure();
    CHECK(take_events({"course_structure_synced"}).size() == 1);
    CHECK(query_value("select string_agg(distinct (closes_at - begins_at)::text, ' ') from v_structure") ==
          "31 days");
    CHECK(blocked_by() == "closed");
    stub.modules[1].end_date = nullptr;
    sync_structure();
    CHECK(blocked_by().empty());
}
