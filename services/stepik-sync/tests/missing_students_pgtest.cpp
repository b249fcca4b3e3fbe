// Students who have left a course, who only seem to have, or who are on no gradebook page.
#include "fixture.hpp"

#include <random>
#include <set>

using namespace coursegate;
using namespace coursegate::stepik_sync;

struct absence_world : world
{
    // An account here that is linked to a Stepik ID, and has one of our pages open.
    void add_linked_account(std::int64_t stepik_user_id)
    {
        const auto id = std::to_string(stepik_user_id);
        sql("insert into accounts.users (id, email, stepik_user_id) values (gen_random_uuid(), '" + id +
            "@example.org', " + id + ")");
        sql("insert into accounts.online_students values ('" + id + "', '{" + id +
            "}', now() + interval '1 hour')");
    }
    std::string departed_students()
    {
        return query_value(
            "select coalesce(string_agg(stepik_user_id::text, ' ' order by stepik_user_id), '') "
            "from v_enrollments where left_at is not null");
    }
};

TEST_CASE_METHOD(
    absence_world, "a student on no page and without a row has left, is reported once, and may return")
{
    for (int i = 0; i < 3; ++i)
        stub.add_student(ann + i);
    stub.pass_lesson(ann, 20);
    initial_sync();
    run_lookups();
    take_events();
    CHECK(stub.single_lookups == 0); // students who are never missing cost no extra calls

    const auto gone = stub.find_student(ann);
    stub.remove_student(ann);
    run_full_sweep();
    CHECK(departed_students().empty()); // no individual lookup yet
    run_lookups();
    CHECK(departed_students() == std::to_string(ann));
    CHECK(stub.single_lookups == 1);
    const auto left = take_events({"student_left"});
    REQUIRE(left.size() == 1);
    CHECK(left[0].data["stepik_user_id"] == ann);
    CHECK(query_value("select count(*) from v_lesson_state where passed") == "1"); // nothing is forgotten
    sweep_and_look_up();
    CHECK(take_events().empty());
    CHECK(stub.single_lookups == 1);

    // Back after ten days away, with another date: the days in the course go on where they stopped.
    sql("update enrollments set left_at = left_at - interval '10 days',"
        " last_read_at = last_read_at - interval '10 days'"
        " where left_at is not null");
    stub.students.push_back(gone);
    stub.find_student(ann).date_joined = base::to_iso8601(base::now());
    stub.pass_lesson(ann, 10);
    run_full_sweep();
    CHECK(departed_students().empty());
    CHECK(take_events({"student_enrolled"}).size() == 1);
    CHECK(take_pass_events().size() == 1);
    const std::string joined = "select date_joined between '2025-07-10 23:00Z' and '2025-07-11 10:00Z' from "
                               "v_enrollments where stepik_user_id = 900000101";
    CHECK(query_value(joined) == "t");
    stub.pass_step(ann, 210);
    run_full_sweep();
    CHECK(query_value(joined) == "t");
}

TEST_CASE_METHOD(absence_world, "a student who left and returned between two syncs counts as never away")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    stub.find_student(ann).date_joined = "2026-01-05T00:00:00Z";
    stub.pass_step(ann, 101);
    run_full_sweep();
    CHECK(take_events({"student_enrolled", "student_left"}).empty());
    CHECK(query_value("select date_joined = '2025-07-01 09:00Z' from v_enrollments") == "t");
}

TEST_CASE_METHOD(
    absence_world, "a linked student whom no page ever shows is found by the end of the next sweep")
{
    stub.add_student(ben);
    initial_sync();
    run_lookups();
    take_events();
    stub.add_student(ann).on_pages = false;
    stub.pass_lesson(ann, 20);
    add_linked_account(ann);
    sweep_and_look_up();
    CHECK(take_events({"student_enrolled"}).size() == 1);
    REQUIRE(take_pass_events().size() == 1);
    // And followed from then on, by one call a sweep.
    const int lookups_before = stub.single_lookups;
    stub.pass_lesson(ann, 10);
    sweep_and_look_up();
    CHECK(take_pass_events().size() == 1);
    CHECK(stub.single_lookups == lookups_before + 1);
    CHECK(departed_students().empty());
}

TEST_CASE_METHOD(
    absence_world, "an account that does not visit, or that studies another course, costs no lookup")
{
    stub.add_student(ben);
    add_linked_account(ann);
    sql(GENERATE(as<std::string>(), "delete from accounts.online_students",
        "insert into enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, "
        "discovery_source) values (1, 900000101, now(), now(), true, gen_random_uuid())"));
    initial_sync();
    run_lookups();
    CHECK(stub.single_lookups == 0);
}

TEST_CASE_METHOD(absence_world, "accounts that are not enrolled are remembered, and found when they join")
{
    stub.add_student(ben);
    for (int i = 0; i < 50; ++i)
        add_linked_account(800000000 + i);
    initial_sync();
    run_lookups();
    CHECK(stub.single_lookups == 50);
    sweep_and_look_up();
    CHECK(stub.single_lookups == 50);
    stub.add_student(800000007).on_pages = false;
    sql("update lookups set due_at = now() where stepik_user_id = 800000007"); // its backoff is over
    run_lookups();
    CHECK(stub.single_lookups == 51);
    CHECK(query_value("select count(*) from enrollments") == "2");
    CHECK(take_events({"student_left"}).empty()); // a student who was never enrolled has not left

    sql("delete from accounts.users");
    run_on_loop([&]() { return first_instance->students.purge_obsolete_lookups(); });
    CHECK(query_value("select count(*) from lookups") == "0");
}

TEST_CASE_METHOD(absence_world, "a student of another course is soon looked up only weekly")
{
    stub.add_student(ben);
    add_linked_account(800000001);
    add_linked_account(800000002);
    initial_sync();
    sql("insert into enrollments"
        " (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source) "
        "values (1, 800000002, now(), now(), true, gen_random_uuid())");
    for (int i = 0; i < 3; ++i) {
        sql("update lookups set due_at = now()");
        run_lookups();
    }
    CHECK(stub.single_lookups == 6);
    const std::string rests_for_days =
        "select due_at > now() + interval '6 days' from lookups where stepik_user_id = ";
    CHECK(query_value(rests_for_days + "800000001") == "f");
    CHECK(query_value(rests_for_days + "800000002") == "t");
}

TEST_CASE_METHOD(absence_world, "a gradebook that is suddenly empty makes nobody leave, and says so")
{
    for (int i = 0; i < 30; ++i)
        stub.add_student(ann + i);
    initial_sync();
    take_events();
    stub.learners_count = 30;
    stub.modify_rows = [](std::vector<const stub_stepik::student*>& rows) { rows.clear(); };
    auto students = std::exchange(stub.students, {}); // nor has anybody a row
    for (int i = 0; i < 3; ++i)
        sweep_and_look_up();
    CHECK(departed_students().empty());
    CHECK(take_events({"student_left"}).empty());
    CHECK(stub.single_lookups <= 15); // thirty calls a sweep would say no more
    CHECK(problem_names() == "students_missing");
    CHECK_THAT(query_value("select problems[1] from v_course_health"), Catch::Contains("30 students"));

    SECTION("the rights are back")
    {
        stub.students = std::move(students);
        stub.modify_rows = nullptr;
        sweep_and_look_up();
        CHECK(problem_names().empty());
        CHECK(take_events({"student_enrolled"}).empty());
    }
    SECTION("they have left indeed: the course has lost them, too")
    {
        stub.learners_count = 0;
        sweep_and_look_up();
        CHECK(query_value("select count(*) from v_enrollments where left_at is not null") == "30");
        run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
        CHECK(problem_names().empty());
    }
}

TEST_CASE_METHOD(absence_world, "staff keep no progress, and a student may become staff and a student again")
{
    stub.add_student(ann);
    stub.add_student(ben).is_teacher = true;
    stub.pass_lesson(ben, 20);
    initial_sync();
    run_lookups();
    CHECK(query_value("select count(*) from v_enrollments") == "1"); // staff whom nobody here knows
    add_linked_account(ben);
    sweep_and_look_up();
    const auto published = take_events({"student_enrolled"});
    REQUIRE(published.size() == 2);
    CHECK(published[1].data["role"] == "teacher");
    CHECK(query_value("select is_teacher from v_enrollments where stepik_user_id = 900000102") == "t");
    CHECK(take_pass_events().empty());

    stub.find_student(ann).is_teacher = true; // no page of students shows them any more
    sweep_and_look_up();
    CHECK(query_value("select count(*) from v_enrollments where is_teacher and left_at is null") == "2");
    CHECK(take_events({"student_left"}).empty());
    stub.find_student(ben).is_teacher = false;
    sweep_and_look_up();
    CHECK(query_value("select is_teacher from v_enrollments where stepik_user_id = 900000102") == "f");
    CHECK(take_pass_events().size() == 1);
}

TEST_CASE_METHOD(
    absence_world, "an ID that Stepik rejects blocks no other lookup, and is not a course problem")
{
    stub.add_student(ben);
    initial_sync();
    run_lookups();
    take_events();
    add_linked_account(ann);
    for (int i = 1; i < 4; ++i)
        add_linked_account(ann + 100 + i);
    stub.add_student(ann + 103).on_pages = false;
    run_full_sweep();
    stub.overrides["/api/course-grades"] = {stub_stepik::error_response(400, "no such user")};
    run_lookups();
    CHECK(stub.single_lookups == 3);
    CHECK(take_events({"student_enrolled"}).size() == 1);
    CHECK(problem_names().empty());
    CHECK(query_value("select stepik_user_id from lookups order by not_found_count desc, due_at limit 1") ==
          "900000101");
}

TEST_CASE_METHOD(absence_world, "staff first seen by a refresh are looked up again")
{
    stub.add_student(ann);
    stub.add_student(ben).is_teacher = true;
    initial_sync();
    run_lookups();
    add_linked_account(ben);
    events::sync_requested check;
    check.request_id = base::new_uuid();
    check.course_id = stub_stepik::course_id;
    check.stepik_user_id = ben;
    check.requested_by = "student";
    run_on_loop([&]() { return first_instance->deliver(events::wrap("web-gateway", check)); });
    CHECK(query_value("select is_teacher from v_enrollments where stepik_user_id = 900000102") == "t");
    stub.remove_student(ben);
    sweep_and_look_up();
    CHECK(departed_students() == std::to_string(ben));
}

TEST_CASE_METHOD(absence_world, "a page that was read before somebody left does not bring them back")
{
    stub.add_student(ann);
    stub.add_student(ben);
    initial_sync();
    application app;
    app.course_id = stub_stepik::course_id;
    app.client_id = "client";
    app.client_secret = base::secret("secret");
    const auto late = run_on_loop([&]() { return first_instance->stepik.fetch_grades_page(app, 1); });
    const auto read_at = base::now();
    stub.remove_student(ann);
    sweep_and_look_up();
    take_events();
    rows_to_save rows;
    rows.course_id = app.course_id;
    rows.rows = &late->page.rows;
    rows.read_at = read_at;
    rows.read_results = parse_results;
    run_on_loop([&]() {
        return first_instance->pool.transact([&](db::transaction& tx) { return save_rows(tx, rows); });
    });
    CHECK(departed_students() == std::to_string(ann));
}

TEST_CASE_METHOD(absence_world, "departures are detected correctly, however the pages are ordered", "[slow]")
{
    const auto seed = std::random_device()();
    CAPTURE(seed);
    std::minstd_rand random(seed);
    stub.page_size = 5;
    for (int i = 0; i < 40; ++i)
        stub.add_student(ann + i);
    // Each page is cut from an order of its own.
    stub.modify_rows = [&](std::vector<const stub_stepik::student*>& rows) {
        std::shuffle(rows.begin(), rows.end(), random);
    };
    initial_sync();
    run_lookups();
    std::set<std::int64_t> gone;
    for (int round = 0; round < 12; ++round) {
        const auto student_id = ann + static_cast<std::int64_t>(random() % 40);
        if (gone.erase(student_id) > 0)
            stub.add_student(student_id);
        else if (query_value("select count(*) from enrollments where stepik_user_id = " +
                             std::to_string(student_id)) == "1")
        {
            gone.insert(student_id);
            stub.remove_student(student_id);
        }
        sweep_and_look_up();
        std::string expected;
        for (const auto id : gone)
            expected += (expected.empty() ? "" : " ") + std::to_string(id);
        // A returning student may be missed for a while: they are looked up after their backoff.
        sql("update lookups set due_at = now()");
        run_lookups();
        REQUIRE(departed_students() == expected);
    }
}
