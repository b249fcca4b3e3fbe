// How a free course finds passes: by submissions, and by plain polling where those are dearer or can't be trusted.
#include "polling_fixture.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

// The students are numbered from `ann`, and have been idle for a week.
struct idle_course : polling_fixture
{
    explicit idle_course(int students = 8)
    {
        stub.is_free = true;
        stub.can_view_grades = false;
        for (int n = 0; n < students; ++n)
            add_connected_student(ann + n);
        initial_sync();
        run_lookups();
        backdate_students("7 days");
        sql("update enrollments set poll_backoff = 13");
        choose_discovery();
        poll_after("1 minute");
        stub.calls.clear();
    }

    void add_connected_student(std::int64_t student)
    {
        stub.add_student(student);
        add_account(student);
        store_tokens(student, "token-of-" + std::to_string(student));
    }

    void choose_discovery()
    {
        run_on_loop([&] { return first_instance->sweeps.choose_discovery(); });
    }

    void poll_until_idle()
    {
        int calls = 0;
        do {
            calls = stub.total_calls();
            run_poller_tick(*first_instance);
        } while (stub.total_calls() > calls);
    }

    void poll_after(const std::string& time)
    {
        backdate_students(time);
        backdate("lesson_polls", {"polled_at"}, time);
        backdate("courses", {"hints_suspended_until"}, time);
        poll_until_idle();
    }

    // It is too early for inactive students, so only a hint leads to a read.
    void follow_hints()
    {
        sql("update enrollments set last_read_at = now() - interval '3 seconds', polled_at = null");
        backdate("lesson_polls", {"polled_at"}, "1 minute");
        poll_until_idle();
    }

    std::string discovery() { return query_value("select discovery from courses"); }
};

} // namespace

TEST_CASE("a small free course spends spare calls on students who have long been idle", "[discovery]")
{
    idle_course course(2);
    CHECK(course.discovery() == "students");
    course.stub.pass_lesson(ann, 10);
    course.poll_after("20 seconds");
    CHECK(course.take_pass_events().size() == 1);
}

TEST_CASE_METHOD(idle_course,
    "a new submission causes a read of its student's progress, and of nobody else's", "[discovery]")
{
    stub.pass_lesson(ann, 10);
    follow_hints();
    CHECK(take_pass_events().size() == 1);
    CHECK(stub.calls ==
          std::map<std::string, int>{{"/api/submissions", 3}, {"/api/attempts", 1}, {"/api/progresses", 1}});
    follow_hints();
    CHECK(stub.calls["/api/attempts"] == 1);
    CHECK(query_value("select hint_miss_score from courses") == "0");
}

TEST_CASE_METHOD(idle_course, "the last task alone passes nothing, but its student is watched", "[discovery]")
{
    stub.pass_step(ann, 102);
    follow_hints();
    CHECK(take_pass_events().empty());
    CHECK(query_value("select stepik_user_id from enrollments where has_solved_last_task") ==
          std::to_string(ann));
    stub.pass_step(ann, 101);
    follow_hints();
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(
    idle_course, "new submissions are followed beyond the first page, and old ones are not", "[discovery]")
{
    const auto add_strangers = [&](std::size_t count) {
        stub.submissions.insert(stub.submissions.end(), count, {7, 102});
    };
    add_strangers(100);
    follow_hints();
    stub.calls.clear();
    stub.pass_lesson(ann, 10);
    add_strangers(45);
    follow_hints();
    CHECK(take_pass_events().size() == 1);
    CHECK(stub.calls["/api/attempts"] == 3);
}

TEST_CASE_METHOD(
    idle_course, "a hint about a new student is looked up, unless they have no account", "[discovery]")
{
    const auto newcomer = ann + 100, stranger = ann + 101;
    add_connected_student(newcomer);
    stub.add_student(stranger);
    stub.pass_lesson(newcomer, 10);
    stub.pass_lesson(stranger, 10);
    follow_hints();
    CHECK(
        query_value("select string_agg(stepik_user_id::text, ' ') from lookups") == std::to_string(newcomer));
    run_lookups();
    CHECK(take_pass_events().at(0)["stepik_user_id"] == newcomer);
}

TEST_CASE_METHOD(idle_course, "a submission whose attempt could not be read stays new", "[discovery]")
{
    stub.pass_lesson(ann, 10);
    stub.overrides["/api/attempts"] = {stub_stepik::error_response(500, "no")};
    follow_hints();
    CHECK(take_pass_events().empty());
    follow_hints();
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(
    idle_course, "faulty submissions lose no pass, and are tried again after an hour", "[discovery]")
{
    stub.page_size = 2;
    stub.pass_lesson(ann, 10);
    follow_hints();
    stub.undelayed_submissions = stub.submissions.size();
    stub.submission_mode = GENERATE("refused", "filtered", "delayed", "misordered");
    CAPTURE(stub.submission_mode);
    for (int n = 1; n <= 5; ++n)
        stub.pass_lesson(ann + n, 10);
    for (int round = 0; round < 3; ++round)
        poll_after("20 seconds");
    CHECK(take_pass_events().size() == 6);
    CHECK(discovery() == "students");

    stub.calls.clear();
    stub.pass_lesson(ann + 6, 10);
    poll_after("50 minutes");
    choose_discovery();
    CHECK(take_pass_events().size() == 1);
    CHECK(stub.calls["/api/submissions"] == 0);
    CHECK(discovery() == "students");

    stub.submission_mode = "listed";
    poll_after("10 minutes");
    choose_discovery();
    stub.pass_lesson(ann + 7, 10);
    follow_hints();
    CHECK(take_pass_events().size() == 1);
    CHECK(discovery() == "submissions");
}

TEST_CASE_METHOD(idle_course, "an outage or a deleted step suspends the hints only briefly", "[discovery]")
{
    stub.overrides["/api/submissions"].assign(3, stub_stepik::error_response(GENERATE(404, 500), "no"));
    follow_hints();
    CHECK(discovery() == "students");
    backdate("courses", {"hints_suspended_until"}, "2 minutes");
    choose_discovery();
    CHECK(discovery() == "submissions");
}

TEST_CASE_METHOD(idle_course, "the hints return soon after a wrong secret is corrected", "[discovery]")
{
    connect_course("wrong");
    follow_hints();
    CHECK(discovery() == "students");
    connect_course("secret");
    backdate("courses", {"hints_suspended_until"}, "2 minutes");
    choose_discovery();
    CHECK(discovery() == "submissions");
}
