// Courses without a gradebook, whose progress is read with students' own tokens.
#include "fixture.hpp"

#include "coursegate/async/task_group.hpp"
#include "storage/student_activity.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

// The course is free, and Vera is enrolled and has connected Stepik.
struct free_course : world
{
    static constexpr std::int64_t vera = 900000101;

    free_course()
    {
        stub.is_free = true;
        stub.can_view_grades = false;
        stub.add_student(vera);
        sql("insert into accounts.users (id, email, stepik_user_id, stepik_verified_at) "
            "values (gen_random_uuid(), 'vera@example.org', 900000101, now())");
        sign_in();
        initial_sync();
        take_events();
    }

    void sign_in()
    {
        sql("delete from accounts.stepik_connections");
        store_tokens(vera, "first");
    }

    // A scheduled sync. Returns its error, if any.
    async::task<std::error_code> poll_on(instance* process)
    {
        course_row course;
        course.course_id = stub_stepik::course_id;
        const auto saved = co_await process->reader.read_and_save(course, vera, call_priority::scheduled);
        co_return saved.has_value() ? std::error_code() : saved.error().code;
    }
    // Polls Vera and returns the error, so CHECK_FALSE(poll_student()) checks for success.
    std::error_code poll_student()
    {
        return run_on_loop([&] { return poll_on(first_instance); });
    }

    std::string stored_progress_source() { return query_value("select progress_source from courses"); }
    void backdate_enrollment(const std::string& time = "12 hours 1 minute")
    {
        sql("update token_readings set enrollment_checked_at = now() - interval '" + time + "'");
    }
};

} // namespace

TEST_CASE_METHOD(
    free_course, "a student's first sync is backfill, and later ones request only unpassed tasks", "[free]")
{
    CHECK(stored_progress_source() == "student_tokens");
    CHECK(problem_names().empty());
    stub.add_student(vera + 1); // has not connected
    stub.pass_lesson(vera, 20);
    run_lookups();
    CHECK(take_events({"student_enrolled"}).size() == 1);
    CHECK(take_pass_events().at(0)["backfill"] == true);

    stub.pass_lesson(vera, 10);
    stub.pass_lesson(vera, 21);
    stub.find_student(vera).results.erase("21-3"); // Stepik omits this id
    stub.calls.clear();
    CHECK_FALSE(poll_student());
    CHECK(stub.total_calls() == 1);
    CHECK(stub.requested_progresses ==
          std::vector<std::string>{"77-210", "77-211", "77-212", "77-101", "77-102"});
    CHECK_FALSE(poll_student());
    const auto found = take_pass_events();
    REQUIRE(found.size() == 1);
    CHECK(found[0]["lesson_id"] == 10);
    CHECK(found[0]["backfill"] == false);
    CHECK(query_value("select missing_steps from lesson_progress where lesson_id = 21") == "{212}");

    sql("update stepik_steps set removed_at = now() where step_id = 212");
    CHECK_FALSE(poll_student());
    CHECK(take_pass_events().at(0)["lesson_id"] == 21);
}

TEST_CASE_METHOD(
    free_course, "the joining date comes from the members, or else from the first connection", "[free]")
{
    const bool is_allowed = GENERATE(true, false);
    stub.overrides["/api/members"] = {is_allowed ? http::response::text(200, R"({"members": [
        {"user": 7, "date_joined": "2020-01-01T00:00:00Z"}, {"user": 900000101, "date_joined": "2025-07-01T09:00:00Z"}]})")
                                                 : stub_stepik::error_response(403, "no")};
    run_lookups();
    CHECK(query_value(is_allowed ? "select date_joined = '2025-07-01T09:00:00Z' from enrollments"
                                 : "select date_joined > now() - interval '1 hour' from enrollments") == "t");
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(free_course, "only an explicit response makes a connected student leave", "[free]")
{
    run_lookups();
    take_events();
    stub.remove_student(vera);
    backdate_enrollment("11 hours 59 minutes");
    CHECK_FALSE(poll_student());
    CHECK(take_events({"student_left"}).empty());
    backdate_enrollment();
    for (const auto& unclear :
        {stub_stepik::error_response(403, "no"), stub_stepik::error_response(404, "no"),
            http::response::text(200, R"({"courses": [{"id": 247644}]})")})
    {
        stub.overrides["/api/courses"] = {unclear};
        CHECK_FALSE(poll_student());
    }
    sweep_and_look_up();
    CHECK(take_events({"student_left"}).empty());
    CHECK_FALSE(poll_student());
    CHECK_FALSE(poll_student());
    CHECK(take_events({"student_left"}).size() == 1);

    stub.add_student(vera).is_teacher = true;
    stub.pass_lesson(vera, 20);
    sweep_and_look_up();
    CHECK(take_events({"student_enrolled"}).at(0).data["role"] == "teacher");
    CHECK(take_pass_events().empty());
}

TEST_CASE_METHOD(free_course, "two instances refresh a student's token once", "[free]")
{
    run_lookups();
    auto* const second_instance = add_instance("two");
    stub.access_tokens.clear();
    stub.calls.clear();
    run_on_loop([&]() -> async::task<void> {
        async::task_group both(loop.get_executor());
        for (auto* process : {first_instance, second_instance})
            both.spawn("test.read", [this, process]() -> async::task<void> { co_await poll_on(process); });
        co_await both.close(/*cancel=*/false);
    });
    CHECK_FALSE(poll_student());
    CHECK(stub.calls["/oauth2/token/"] == 1);
    CHECK(query_value("select position('refresh-' in refresh_token_ciphertext) from student_tokens") == "0");

    // The claim of a crashed instance holds the next refresh back until it expires.
    sql("update student_tokens set expires_at = now(), refresh_claimed_until = 'infinity'");
    CHECK(poll_student() == stepik_errc::busy);
    sql("update student_tokens set refresh_claimed_until = now()");
    CHECK_FALSE(poll_student());
    CHECK(stub.calls["/oauth2/token/"] == 2);

    sql("update accounts.users set stepik_user_id = null, stepik_verified_at = null");
    CHECK(poll_student() == stepik_errc::not_connected);
    run_on_loop([&] { return first_instance->tokens.delete_unlinked(); });
    CHECK(query_value("select count(*) from student_tokens") == "0");
}

TEST_CASE_METHOD(free_course, "a closed course asks nobody to connect Stepik until it is reopened", "[free]")
{
    run_lookups();
    sql("insert into accounts.course_closures select id, course_id from accounts.users, enrollments");
    stub.access_tokens.clear();
    stub.refresh_tokens.clear();
    CHECK(poll_student() == stepik_errc::not_connected);
    sql("delete from accounts.stepik_connections; delete from student_tokens");
    run_full_sweep();
    CHECK(take_events({"notification_requested"}).empty());
    CHECK(query_value("select count(*) from v_unconnected_students") == "0");

    sql("delete from accounts.course_closures");
    run_full_sweep();
    CHECK(take_events({"notification_requested"}).size() == 1);
}

TEST_CASE_METHOD(free_course, "a revoked token causes one notification and loses no progress", "[free]")
{
    run_lookups();
    take_events();
    stub.access_tokens.clear();
    stub.refresh_tokens.clear();
    stub.pass_lesson(vera, 20);
    CHECK(poll_student() == stepik_errc::not_connected);
    CHECK(poll_student() == stepik_errc::not_connected);
    sweep_and_look_up();
    const auto published = take_events();
    REQUIRE(published.size() == 1);
    CHECK(published[0].data["link"] == "/connect/stepik");
    CHECK(problem_names().empty());

    sign_in();
    CHECK_FALSE(poll_student());
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(
    free_course, "a student whose reads keep failing is a problem, although the course is well", "[free]")
{
    run_lookups();
    run_full_sweep();
    const auto problems = [&] {
        return query_value("select coalesce(string_agg(kind || ' ' || people, ''), '') from v_problems");
    };
    CHECK(problem_names().empty());
    const auto poll = [&](bool has_failed) {
        planned_poll planned;
        planned.course.course_id = stub_stepik::course_id;
        planned.stepik_user_id = vera;
        database.owner().transact([&](db::transaction& tx) { record_poll(tx, planned, has_failed); });
    };
    sql("update enrollments set last_read_at = now() - interval '4 minutes'");
    poll(/*has_failed=*/true);
    poll(/*has_failed=*/true);
    CHECK(problems().empty());
    poll(/*has_failed=*/true);
    CHECK(problems() == "stepik_incomplete 1");
    poll(/*has_failed=*/false);
    CHECK(problems().empty());
    sql("update courses set structure_failures = 3");
    CHECK_THAT(query_value("select reasons from v_problems"), Catch::Contains("lessons and tasks"));
}

TEST_CASE_METHOD(free_course, "failed refreshes keep the token, and become a course problem", "[free]")
{
    run_lookups();
    stub.access_tokens.clear();
    for (const int status : {502, 403, 401}) {
        stub.overrides["/oauth2/token/"] = {stub_stepik::error_response(status, "invalid_client")};
        CHECK(poll_student());
        sql("update student_tokens set refresh_claimed_until = now()");
    }
    run_full_sweep();
    CHECK_THAT(query_value("select reasons from v_problems"), Catch::Contains("STEPIK_LOGIN_CLIENT_SECRET"));
    CHECK_FALSE(poll_student());
    run_full_sweep();
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(
    free_course, "an outsider's sync ends the problem of failing tokens only if nobody is enrolled", "[free]")
{
    const bool has_student = GENERATE(false, true);
    stub.remove_student(vera);
    if (has_student) {
        stub.add_student(vera + 1);
        sql("insert into accounts.users (id, email, stepik_user_id, stepik_verified_at) "
            "values (gen_random_uuid(), 'oleg@example.org', 900000102, now())");
        store_tokens(vera + 1, "second");
        run_full_sweep();
    }
    run_lookups();
    sql("update courses set token_failures = 3, token_error = 'HTTP 502'");
    CHECK_FALSE(poll_student());
    CHECK(query_value("select token_failures from courses") == (has_student ? "3" : "0"));
}

TEST_CASE_METHOD(
    free_course, "the gradebook is used where Stepik responds, until a rejection lasts", "[free]")
{
    const auto refuse_for_an_hour = [&] {
        sql("update courses set grade_book_refused_since = grade_book_refused_since - interval '1 hour'");
        run_full_sweep();
    };
    stub.pass_lesson(vera, 20);
    run_lookups();
    CHECK(take_pass_events().size() == 1);
    stub.can_view_grades = true; // the course object still names a plan
    refuse_for_an_hour();
    CHECK(stored_progress_source() == "grade_book");
    CHECK(problem_names().empty());

    stub.can_view_grades = false;
    run_full_sweep();
    run_full_sweep();
    CHECK(stored_progress_source() == "grade_book");
    CHECK_THAT(query_value("select problems from v_course_health"), Catch::Contains("enterprise"));
    stub.is_free = false; // only a right is missing
    refuse_for_an_hour();
    CHECK(stored_progress_source() == "grade_book");
    stub.is_free = true;
    sweep_and_look_up();
    CHECK(stored_progress_source() == "student_tokens");
    CHECK(problem_names().empty());
    CHECK_FALSE(poll_student());
    CHECK(take_events({"lesson_passed", "student_left"}).empty());
}

TEST_CASE_METHOD(free_course, "neither a clean stop nor a wrong key loses a student's tokens", "[free]")
{
    run_lookups();
    stub.access_tokens.clear();
    run_on_loop([&]() -> async::task<void> {
        async::task_group background(loop.get_executor());
        async::signal refreshing(loop.get_executor()), stopping(loop.get_executor());
        stub.during_token = [&]() -> async::task<void> {
            refreshing.set();
            co_await stopping.wait_for(std::chrono::hours(1));
        };
        background.spawn("test.read", [this]() -> async::task<void> { co_await poll_on(first_instance); });
        co_await refreshing.wait_for(std::chrono::hours(1));
        stopping.set(); // the stub resumes only after close() has cancelled the sync
        co_await background.close();
    });
    REQUIRE(query_value("select refresh_count from student_tokens") == "1");

    keys = base::keyring(base::secret(base::to_base64(std::string(32, 'x'))));
    CHECK(poll_student() == stepik_errc::refused);
    CHECK(query_value("select count(*) from v_lost_connections") == "0");
}

TEST_CASE_METHOD(free_course, "a token that Stepik takes for a guest's is noticed at the next read", "[free]")
{
    run_lookups();
    stub.overrides["/api/progresses"].assign(
        2, http::response::text(200, R"({"meta": {"has_next": false}, "progresses": []})"));
    stub.overrides["/api/stepics/1"].assign(
        2, http::response::text(200, R"({"meta": {"has_next": false}, "users": [{"id": 1}]})"));
    CHECK(poll_student() == stepik_errc::refused);
}

TEST_CASE_METHOD(free_course, "all pages of progresses are read", "[free]")
{
    stub.pass_lesson(vera, 20);
    stub.overrides["/api/progresses"] = {
        http::response::text(200, R"({"meta": {"has_next": true}, "progresses": []})")};
    run_lookups();
    CHECK(take_pass_events().size() == 1);
}
