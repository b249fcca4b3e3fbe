// The polling policy gets the right facts from the database, and its plan is carried out.
#include "polling_fixture.hpp"

#include "storage/student_activity.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

struct polling_world : polling_fixture
{
    polling_world()
    {
        for (const auto student : {ann, ben}) {
            stub.add_student(student);
            add_account(student);
        }
        stub.pass_step(ben, 101); // backfill is not activity
        initial_sync();
        take_events();
    }

    void solve(std::int64_t student, std::int64_t step)
    {
        stub.pass_step(student, step);
        run_full_sweep();
        backdate_students("1 minute");
    }

    bool is_swept_after(int seconds, sweep_store& sweeps)
    {
        sql("update sweeps set started_at = now() - interval '1 second' * " + std::to_string(seconds));
        const int begun = run_on_loop([&]() { return sweeps.run_schedule_tick(); }).sweeps_begun;
        deliver_work();
        return begun == 1;
    }
};

} // namespace

TEST_CASE_METHOD(polling_world, "the leader reads a student for ten minutes after a change", "[polling]")
{
    solve(ann, 101);
    CHECK(planned_students() == student_ids{ann});
    CHECK(planned_students({{stub_stepik::course_id, ann}}).empty());
    stub.pass_step(ann, 102);
    run_poller_tick(*add_instance("follower"));
    CHECK(stub.single_lookups == 0);
    run_poller_tick(*first_instance);
    CHECK(stub.single_lookups == 1);
    CHECK(take_pass_events().size() == 1);
    backdate_students("9 minutes");
    run_poller_tick(*first_instance);
    CHECK(stub.single_lookups == 2);
    CHECK(take_pass_events().empty());
    backdate_students("1 minute");
    CHECK(planned_students().empty());
}

TEST_CASE_METHOD(polling_world, "the tasks left are those of the lesson that a student works on", "[polling]")
{
    stub.pass_step(ann, 210); // she has skipped lesson 20, which has one task
    solve(ben, 102);          // lesson 20 comes next
    CHECK(query_value("select string_agg(tasks_left::text, ' ' order by stepik_user_id) from enrollments") ==
          "2 1");
    CHECK(planned_students() == student_ids{ben, ann});
    stub.pass_step(ann, 211);
    solve(ben, 200);
    CHECK(planned_students() == student_ids{ann, ben});
}

TEST_CASE_METHOD(polling_world, "a wrong submission is activity, and an author's edit is not", "[polling]")
{
    stub.find_student(ann).results["10-2"]["total_submissions"] = 1;
    stub.find_student(ben).results["21-4"] = {{"step_id", 213}, {"is_passed", false}};
    run_full_sweep();
    backdate_students("1 minute");
    CHECK(planned_students() == student_ids{ann});
}

TEST_CASE_METHOD(polling_world, "a student with an open page is read between the sweeps", "[polling]")
{
    backdate_students("10 seconds");
    CHECK(planned_students().empty());
    sql("insert into accounts.online_students values ('gateway', '{900000101}', now() + interval '1 hour')");
    CHECK(planned_students() == student_ids{ann});
    const std::string obstacle = GENERATE("update call_budgets set paused_until = now() + interval '1 hour'",
        "insert into credential_pauses select course_id, 0, now() + interval '1 hour' from courses",
        "update catalog.courses set state = 'paused'", "update enrollments set left_at = now()");
    sql(obstacle);
    CHECK(planned_students().empty());
}

TEST_CASE_METHOD(polling_world, "a failed sync is repeated later, and loses nothing", "[polling]")
{
    solve(ann, 101);
    stub.pass_step(ann, 102);
    const std::string row = GENERATE("", R"({"user": 900000101, "results": {}, "date_joined": 12})");
    CAPTURE(row);
    stub.overrides["/api/course-grades"] = {http::response::text(
        row.empty() ? 400 : 200, R"({"meta": {"has_next": false}, "course-grades": [)" + row + "]}")};
    run_poller_tick(*first_instance);
    backdate_students("4 seconds");
    CHECK(planned_students().empty());
    backdate_students("30 seconds");
    run_poller_tick(*first_instance);
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(
    polling_world, "the sweep interval follows a course's activity, unless it is set", "[polling]")
{
    CHECK_FALSE(is_swept_after(60, first_instance->sweeps));
    CHECK(is_swept_after(90, first_instance->sweeps));
    sql("update catalog.courses set connected_at = now() - interval '1 hour'");
    CHECK_FALSE(is_swept_after(270, first_instance->sweeps));
    CHECK(is_swept_after(300, first_instance->sweeps));
    solve(ann, 101);
    CHECK(is_swept_after(90, first_instance->sweeps));

    auto settings = instance::sweep_settings("one");
    settings.sweep_interval_seconds = 300;
    sweep_store with_setting{first_instance->pool, settings};
    CHECK_FALSE(is_swept_after(270, with_setting));
    CHECK(is_swept_after(300, with_setting));
    connect_course("secret", "connected", 60);
    CHECK(is_swept_after(60, with_setting));
}

TEST_CASE_METHOD(polling_world, "a small course's sweep does not queue behind a large one's", "[polling]")
{
    auto settings = instance::sweep_settings("one");
    settings.requests_per_second = 2;
    sweep_store sweeps{first_instance->pool, settings};
    const auto sent = [&] {
        run_on_loop([&]() { return sweeps.run_schedule_tick(); });
        std::string out;
        for (const auto& e : take_events({"sweep_page_due"}))
            out += (e.data["course_id"] == 7 ? "small" : "large") + e.data["page"].dump() + " ";
        return out;
    };
    sql("update courses set last_page = 500, sweep_due_at = now()");
    CHECK(sent() == "large1 large2 large3 large4 ");
    sql(R"(
    insert into catalog.courses
        (course_id, title, state, source, stepik_client_id, stepik_client_secret_ciphertext)
    select 7, title, state, source, stepik_client_id, stepik_client_secret_ciphertext from catalog.courses;
    insert into courses (course_id, structure_read_at, last_page, last_sweep_good)
    values (7, now(), 3, true))");
    CHECK(sent().empty());
    sql("update sweep_pages set done_at = now() where sent_at is not null");
    CHECK(sent() == "small1 small2 large5 large6 ");
    sql("update sweep_pages set sent_at = sent_at - interval '20 seconds'"); // these messages were lost
    CHECK(sent() == "small3 large7 large8 large9 ");
}

TEST_CASE_METHOD(polling_world,
    "with a fixed interval, idle students are read less often, but every five minutes", "[polling]")
{
    connect_course("secret", "connected", 90);
    sql("update courses set progress_source = 'student_tokens'");
    sql("insert into student_tokens (stepik_user_id, connection_id, connected_at) "
        "values (900000101, gen_random_uuid(), now())");
    CHECK(planned_students().empty());
    backdate_students("100 hours");
    const auto readings =
        run_on_loop([&]() { return first_instance->sweeps.run_schedule_tick(); }).student_polls;
    REQUIRE(readings.size() == 1);
    database.owner().transact(
        [&](db::transaction& tx) { record_poll(tx, readings[0], /*has_failed=*/false); });
    backdate_students("4 minutes"); // ten intervals of 90 s would be 15 minutes
    CHECK(planned_students().empty());
    backdate_students("2 minutes");
    CHECK(planned_students() == student_ids{ann});
    sql("update student_tokens set lost_at = now()");
    CHECK(planned_students().empty());
    sql("update enrollments set results_changed_at = now()");
    CHECK(planned_students().empty());
}

TEST_CASE_METHOD(polling_world, "learners without an account are not read one by one", "[polling]")
{
    stub.add_student(ben + 1);
    run_full_sweep();
    solve(ben + 1, 101);
    CHECK(planned_students().empty());
    add_account(ben + 1);
    CHECK(planned_students() == student_ids{ben + 1});
}

TEST_CASE_METHOD(
    polling_world, "a long gradebook with few accounts is swept only in the background", "[polling]")
{
    sql("update courses set last_page = 1500");
    run_on_loop([&] { return first_instance->sweeps.choose_discovery(); });
    backdate_students("1 minute");
    backdate("sweeps", {"started_at"}, "5 minutes");
    auto settings = instance::sweep_settings("one");
    settings.requests_per_second = 2;
    sweep_store sweeps{first_instance->pool, settings};
    const auto tick = [&] {
        sql("update sweep_pages set done_at = now() where sent_at is not null");
        return run_on_loop([&] { return sweeps.run_schedule_tick(); }).student_polls.size();
    };
    for (int n = 0; n < 10; ++n)
        CHECK(tick() == 2);
    const auto pages = take_events({"sweep_page_due"}).size();
    CHECK(pages >= 2); // a new leader's credit; each further page takes ten seconds
    CHECK(pages < 10);
}

TEST_CASE_METHOD(
    polling_world, "a student whose request has failed stays due until a read succeeds", "[polling]")
{
    stub.pass_lesson(ann, 10);
    events::sync_requested request;
    request.request_id = base::new_uuid();
    request.course_id = stub_stepik::course_id;
    request.stepik_user_id = ann;
    run_on_loop([&] { return first_instance->requests.fail_request(request, "calls are paused", {}); });
    stub.overrides["/api/course-grades"] = {stub_stepik::error_response(400, "no")};
    for (const std::size_t passes : {0U, 1U}) {
        backdate_students("1 hour");
        run_poller_tick(*first_instance);
        CHECK(take_pass_events().size() == passes);
    }
    backdate_students("10 minutes");
    CHECK(planned_students().empty());
}
