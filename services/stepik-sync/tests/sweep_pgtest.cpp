// Sweeps from the leader's tick to rows and events, with messages delivered manually.
#include "fixture.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

#include <future>

using namespace coursegate;
using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

namespace {

std::vector<std::pair<std::int64_t, std::int64_t>> student_lesson_pairs(
    const std::vector<nlohmann::json>& passes)
{
    std::vector<std::pair<std::int64_t, std::int64_t>> out;
    for (const auto& p : passes)
        out.emplace_back(p["stepik_user_id"], p["lesson_id"]);
    return out;
}

using pairs = std::vector<std::pair<std::int64_t, std::int64_t>>;

} // namespace

TEST_CASE_METHOD(world, "the first sweep stores every student and finds old passes as backfill")
{
    stub.add_student(ann);
    stub.add_student(ben);
    stub.students.push_back(
        {900000001, nlohmann::ordered_json::object(), /*last_viewed=*/"", /*is_teacher=*/true});
    stub.honours_is_teacher = false;
    stub.pass_lesson(ann, 20);
    initial_sync();

    CHECK(query_value("select count(*) from enrollments") == "2"); // the teacher is not stored
    CHECK(query_value("select bool_and(in_first_sweep) from enrollments") == "t");
    CHECK(query_value("select count(*) from lesson_progress") == "6"); // the theory lesson has no results
    CHECK(query_value("select count(*) from lesson_progress where passed") == "1");
    CHECK(query_value(
              "select missing_steps from lesson_progress where stepik_user_id = 900000102 and lesson_id = "
              "21") == "{210,211,212}");
    CHECK(query_value("select outcome || ' ' || is_first || ' ' || rows_read || ' ' || passes from sweeps") ==
          "good true 2 1");

    const auto enrolled = take_events({"student_enrolled"});
    CHECK(enrolled.size() == 2);
    CHECK(enrolled.at(0).data["date_joined"] == "2025-07-01T09:00:00.000000Z");
    const auto found = take_pass_events();
    REQUIRE(student_lesson_pairs(found) == pairs{{ann, 20}});
    CHECK(found[0]["backfill"] == true);
    CHECK_FALSE(found[0].contains("earliest_passed_at"));
    CHECK(found[0]["latest_passed_at"] < found[0]["seen_at"]); // bounded by the student's last activity
    CHECK(query_value("select ok from v_course_health") == "t");
    CHECK(query_value("select students || ' ' || pages_done || ' ' || pages_expected from v_course_health") ==
          "2 1 1");
}

TEST_CASE_METHOD(
    world, "a sweep that finds nothing new updates only the time of the read, and publishes nothing")
{
    for (int i = 0; i < 5; ++i)
        stub.add_student(ann + i);
    initial_sync();
    take_events();
    const auto read_before = query_value("select max(last_read_at) from enrollments");
    const auto lessons_before =
        query_value("select md5(string_agg(p::text, ',' order by p::text)) from lesson_progress p");

    run_full_sweep();
    CHECK(take_events().empty());
    CHECK(query_value("select count(*) from enrollments where last_read_at > '" + read_before + "'") == "5");
    CHECK(query_value("select md5(string_agg(p::text, ',' order by p::text)) from lesson_progress p") ==
          lessons_before);
    CHECK(query_value(
              "select string_agg(rows_read || '/' || rows_changed, ' ' order by started_at) from sweeps") ==
          "5/5 5/0");
}

TEST_CASE_METHOD(world, "a pass is published once, with the interval it happened in")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    const auto read_before =
        query_value("select to_char(last_read_at at time zone 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"') "
                    "from enrollments");
    stub.pass_step(ann, 101);
    run_full_sweep();
    CHECK(take_pass_events().empty()); // one of two tasks
    CHECK(query_value(
              "select steps_passed || '/' || steps_total || ' ' || missing_steps::text from lesson_progress "
              "where lesson_id = 10") == "1/2 {102}");
    const auto read_between = query_value("select to_char(last_read_at at time zone 'UTC', "
                                          "'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"') from enrollments");
    stub.pass_step(ann, 102);
    // Earlier than the last sync: the grades were late.
    stub.find_student(ann).last_viewed = "2026-01-02T10:00:00Z";
    run_full_sweep();
    const auto found = take_pass_events();
    REQUIRE(student_lesson_pairs(found) == pairs{{ann, 10}});
    CHECK(found[0]["backfill"] == false);
    CHECK(found[0]["earliest_passed_at"] == read_between);
    CHECK(found[0]["latest_passed_at"] == found[0]["seen_at"]);
    CHECK(found[0]["earliest_passed_at"] > read_before);
    run_full_sweep();
    CHECK(take_pass_events().empty());
    CHECK(query_value("select passed from v_lesson_state where lesson_id = 10") == "t");
    CHECK(
        query_value(
            "select count(*) from v_lesson_state where lesson_id <> 10 and (latest_passed_at is not null)") ==
        "0");
}

TEST_CASE_METHOD(world, "a reviewed step that is passed with score 0.0 is passed")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    auto& result = stub.find_student(ann).results["20-1"];
    result["is_passed"] = true;
    result["score"] = 0.0;
    result["is_review_started"] = true;
    run_full_sweep();
    CHECK(student_lesson_pairs(take_pass_events()) == pairs{{ann, 20}});
}

TEST_CASE_METHOD(world, "a step inserted into a passed lesson never locks it again")
{
    stub.add_student(ann);
    stub.pass_lesson(ann, 20);
    initial_sync();
    take_events();
    // Position 1 is the new step's; the old one moves to position 2.
    auto old = stub.find_student(ann).results["20-1"];
    stub.find_student(ann).results["20-1"] = {{"step_id", 299}, {"is_passed", false}, {"score", 0}};
    stub.find_student(ann).results["20-2"] = old;
    run_full_sweep();
    CHECK(take_events({"lesson_passed"}).empty());
    CHECK(query_value(
              "select passed || ' ' || steps_passed || '/' || steps_total || ' ' || missing_steps::text from "
              "v_lesson_state where lesson_id = 20") == "true 1/2 {299}");
}

TEST_CASE_METHOD(world, "a step that the structure knows and the row does not delays the pass by one sweep")
{
    stub.add_student(ann);
    stub.add_student(ben); // has a row, too, so that the sweep sees results
    initial_sync();
    take_events();
    // The author inserts step 299 into lesson 20; the structure has it before the grades do.
    stub.modules[1].lessons[0].steps.push_back({299, "choice"});
    stub.update_date = "2026-02-02T00:00:00Z";
    run_full_sweep();    // notices the edit
    run_schedule_tick(); // schedules the structure
    deliver_work();
    CHECK(query_value("select gradable_steps from v_structure where lesson_id = 20") == "2");
    take_events();
    stub.pass_step(ann, 200); // passed as the row sees it
    run_full_sweep();
    CHECK(take_pass_events().empty());
    CHECK(query_value(R"(
    select passed || ' ' || missing_steps::text from v_lesson_state where stepik_user_id = 900000101 and
      lesson_id = 20)") == "false {299}");
    run_full_sweep();
    const auto found = take_pass_events();
    // A whole sweep went by without it: not waited for.
    REQUIRE(student_lesson_pairs(found) == pairs{{ann, 20}});
    CHECK(found[0]["latest_passed_at"] < found[0]["seen_at"]);

    // And it is reported to the author.
    CHECK(problem_names() == "steps_without_grades");
    CHECK_THAT(query_value("select problems[1] from v_course_health"),
        Catch::Contains("lesson “Lesson 20”, step 2"));
    CHECK(query_value("select ok from v_course_health") == "t");
    stub.find_student(ann).results["20-2"] = {{"step_id", 299}, {"is_passed", false}, {"score", 0}};
    run_full_sweep();
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(world, "the same page handled twice at the same time publishes each pass once")
{
    for (int i = 0; i < 20; ++i)
        stub.pass_lesson(stub.add_student(ann + i).id, 20);
    run_schedule_tick();
    deliver_work();
    take_events();
    auto* second_instance = add_instance("two");
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto due = take_events({"sweep_page_due"});
    REQUIRE(due.size() == 1);
    // Both got as far as Stepik's response before either saved: as after a broken connection to the broker.
    const auto event = events::unwrap<events::sweep_page_due>(due[0].envelope).value();
    const auto claim =
        run_on_loop([&]() { return first_instance->sweeps.claim_sweep_page(event, due[0].envelope.id); });
    REQUIRE(claim);
    application app;
    app.course_id = stub_stepik::course_id;
    app.client_id = "client";
    app.client_secret = base::secret("secret");
    const auto response = run_on_loop([&]() { return first_instance->stepik.fetch_grades_page(app, 1); });
    REQUIRE(response.has_value());
    rows_to_save rows;
    rows.course_id = app.course_id;
    rows.rows = &response->page.rows;
    rows.read_at = claim->database_time(response->last_byte_at);
    rows.first_sweep = true;
    rows.read_results = parse_results;
    int done = 0;
    int published = 0;
    const auto save = [&](instance* daemon) -> async::task<void> {
        const auto saved = co_await daemon->sweeps.save_page(
            *claim, /*is_last=*/true, /*rows_on_page=*/20, /*malformed=*/0, rows);
        published += static_cast<int>(saved.rows.passes.size());
        ++done;
    };
    boost::asio::co_spawn(loop, save(first_instance), boost::asio::detached);
    boost::asio::co_spawn(loop, save(second_instance), boost::asio::detached);
    REQUIRE(run_on_loop([&]() { return testkit::eventually_async(10s, [&] { return done == 2; }); }));
    CHECK(published == 20);
    CHECK(take_pass_events().size() == 20);
    CHECK(take_events({"student_enrolled"}).size() == 20);
    CHECK(query_value("select rows_read || ' ' || pages_done || ' ' || outcome from sweeps") == "20 1 good");
}

TEST_CASE_METHOD(world, "no page is asked for twice, however often its message comes")
{
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto due = take_events({"sweep_page_due"});
    REQUIRE(due.size() == 1);
    const int before = stub.grade_calls();
    auto copy = due[0].envelope;
    copy.id = base::new_uuid(); // scheduled again by a leader that thought it lost
    auto* second_instance = add_instance("two");
    stub.during_grades = [&]() -> async::task<void> {
        const auto verdict = co_await second_instance->deliver(copy); // while the first one is at it
        CHECK(verdict.what() == events::verdict::kind::ack);
    };
    run_on_loop([&]() { return first_instance->deliver(due[0].envelope); });
    stub.during_grades = nullptr;
    run_on_loop([&]() { return first_instance->deliver(due[0].envelope); });
    run_on_loop([&]() { return second_instance->deliver(copy); });
    CHECK(stub.grade_calls() == before + 1);
}

TEST_CASE_METHOD(world, "after a crash the message of the page may claim it again")
{
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto due = take_events({"sweep_page_due"});
    REQUIRE(due.size() == 1);
    const auto event = events::unwrap<events::sweep_page_due>(due[0].envelope).value();
    REQUIRE(run_on_loop([&]() {
        return first_instance->sweeps.claim_sweep_page(event, due[0].envelope.id);
    })); // and then it was killed
    auto* second_instance = add_instance("two");
    run_on_loop([&]() { return second_instance->deliver(due[0].envelope); });
    CHECK(query_value("select outcome from sweeps") == "good");
}

TEST_CASE_METHOD(world, "pages are expected, chained when there are more, and dropped when there are fewer")
{
    stub.page_size = 2;
    for (int i = 0; i < 6; ++i)
        stub.add_student(ann + i);
    initial_sync();
    CHECK(query_value("select last_page || ' ' || page_rows from courses") == "3 2");
    CHECK(query_value("select count(*) from enrollments") == "6");

    SECTION("the next sweep schedules all at once and asks exactly for them")
    {
        const int before = stub.grade_calls();
        sql("update courses set sweep_due_at = now()");
        run_schedule_tick();
        CHECK(take_events({"sweep_page_due"}).size() == 3);
        sql("update sweep_pages set retry_at = now()"); // as if they had been lost
        run_schedule_tick();
        deliver_work();
        CHECK(stub.grade_calls() == before + 3);
        CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");
    }
    SECTION("more students")
    {
        for (int i = 6; i < 11; ++i)
            stub.add_student(ann + i);
        run_full_sweep();
        CHECK(query_value("select count(*) from enrollments") == "11");
        CHECK(query_value("select last_page from courses") == "6");
    }
    SECTION("fewer students")
    {
        stub.students.resize(2);
        run_full_sweep();
        CHECK(query_value("select last_page from courses") == "1");
        CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");
        CHECK(query_value("select count(*) from enrollments") == "6"); // nobody is forgotten
    }
    SECTION("nobody at all")
    {
        stub.students.clear();
        run_full_sweep();
        CHECK(query_value("select last_page || ' ' || students from courses") == "1 0");
    }
}

TEST_CASE_METHOD(world, "a full sweep of a thousand students costs at most 52 calls", "[slow]")
{
    stub.modules = {{1, {{10, {{101, "choice"}}, false}}}};
    for (int i = 0; i < 1000; ++i)
        stub.add_student(ann + i);
    run_schedule_tick();
    deliver_work(); // the structure, which is read once an hour, is not part of it
    stub.calls.clear();
    stub.revoke_tokens();
    const auto before = stub.issued_access_tokens.size();
    run_full_sweep();
    CHECK(query_value("select count(*) from enrollments") == "1000");
    // The revoked token cost one rejected call, which a real sweep does not have.
    CHECK(stub.issued_access_tokens.size() - before == 1);
    CHECK(stub.total_calls() - 1 <= 52);
    stub.calls.clear();
    run_full_sweep();
    CHECK(stub.total_calls() == 51);
}

TEST_CASE_METHOD(
    world, "a malformed row is left out and reported, and its student is up to date again when it is not")
{
    stub.add_student(ann);
    stub.add_student(ben);
    initial_sync();
    take_events();
    stub.pass_lesson(ben, 20);
    stub.find_student(ann).results["20-1"]["step_id"] = "broken";
    stub.find_student(ann).results["20-1"]["is_passed"] = true;
    stub.pass_step(ann, 101);
    stub.pass_step(ann, 102);
    run_full_sweep();
    // What can be understood counts: Ann's lesson 10 is passed, lesson 20 is not.
    CHECK(student_lesson_pairs(take_pass_events()) == pairs{{ann, 10}, {ben, 20}});
    CHECK(problem_names() == "rows_skipped");
    run_full_sweep();
    // It is still there.
    CHECK(query_value("select kind || ' ' || people from v_problems") == "stepik_incomplete 1");
    stub.find_student(ann).results["20-1"]["step_id"] = 200;
    run_full_sweep();
    CHECK(student_lesson_pairs(take_pass_events()) == pairs{{ann, 20}});
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(world, "an older sync that arrives late undoes nothing")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    // The sweep's page is answered, then a newer sync of the student is saved, then the page.
    stub.pass_step(ann, 101);
    stub.during_grades = [this]() -> async::task<void> {
        stub.during_grades = nullptr;
        stub.pass_step(ann, 102);
        events::sync_requested event;
        event.request_id = base::new_uuid();
        event.course_id = stub_stepik::course_id;
        event.stepik_user_id = ann;
        event.requested_by = "test";
        const auto envelope = events::wrap("test", event);
        co_await first_instance->deliver(envelope);
        // What the page says was read before; only its last byte comes later. Stale responses look the same.
    };
    run_full_sweep();
    CHECK(query_value("select passed from lesson_progress where lesson_id = 10") == "t");
    CHECK(student_lesson_pairs(take_pass_events()) == pairs{{ann, 10}});
    run_full_sweep();
    CHECK(take_pass_events().empty());
    CHECK(query_value("select steps_passed from lesson_progress where lesson_id = 10") == "2");
}

TEST_CASE_METHOD(world, "of two concurrent syncs of a new student the newer one wins, in either order")
{
    stub.add_student(ann);
    run_schedule_tick();
    deliver_work();
    application app;
    app.course_id = stub_stepik::course_id;
    app.client_id = "client";
    app.client_secret = base::secret("secret");
    const auto older = run_on_loop([&]() { return first_instance->stepik.fetch_grades_page(app, 1); });
    stub.pass_step(ann, 101);
    const auto newer = run_on_loop([&]() { return first_instance->stepik.fetch_grades_page(app, 1); });
    const auto save = [&](const grades_response& response, base::time_point at, results_reader reader) {
        rows_to_save rows;
        rows.course_id = app.course_id;
        rows.rows = &response.page.rows;
        rows.read_at = at;
        rows.read_results = std::move(reader);
        return first_instance->pool.transact([rows](db::transaction& tx) { return save_rows(tx, rows); });
    };
    const auto now = base::now();
    // The older one has found no row of hers, and stands still until the newer one is stored.
    std::promise<void> is_stored;
    auto stored = is_stored.get_future().share();
    std::atomic<bool> stands_still{false};
    bool is_done = false;
    const auto late = [&]() -> async::task<void> {
        const results_reader slow = [&](std::string_view raw) {
            stands_still = true;
            stored.wait();
            return parse_results(raw);
        };
        co_await save(*older, now - 1s, slow);
        is_done = true;
    };
    boost::asio::co_spawn(loop, late, boost::asio::detached);
    CHECK(run_on_loop([&]() { return testkit::eventually_async(10s, [&] { return stands_still.load(); }); }));
    run_on_loop([&]() { return save(*newer, now, parse_results); });
    is_stored.set_value();
    CHECK(run_on_loop([&]() { return testkit::eventually_async(10s, [&] { return is_done; }); }));
    CHECK(query_value("select steps_passed from lesson_progress where lesson_id = 10") == "1");
}

TEST_CASE_METHOD(world, "a page that is missing once in the middle ends no sweep")
{
    stub.page_size = 1;
    for (int i = 0; i < 3; ++i)
        stub.pass_lesson(stub.add_student(ann + i).id, 20);
    stub.during_grades = [this]() -> async::task<void> {
        stub.during_grades = nullptr; // page 1 is answered as it should be, page 2 is not
        stub.overrides["/api/course-grades"] = {stub_stepik::error_response(404, "Invalid page.")};
        co_return;
    };
    initial_sync();
    CHECK(query_value("select first_sweep_done_at from courses") == "(none)");
    CHECK(query_value("select failures from sweep_pages where page = 2") == "1");
    sql("update sweep_pages set retry_at = now() where retry_at is not null");
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select last_page || ' ' || students from courses") == "3 3");
    const auto found = take_pass_events();
    CHECK(found.size() == 3);
    for (const auto& p : found)
        CHECK(p["backfill"] == true);
}

TEST_CASE_METHOD(world, "a page beyond the end that is read before the last one waits for it")
{
    stub.page_size = 1;
    for (int i = 0; i < 3; ++i)
        stub.add_student(ann + i);
    initial_sync();
    stub.students.resize(1);
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    const auto due = take_events({"sweep_page_due"});
    REQUIRE(due.size() == 3);
    for (const int page : {2, 1, 0}) // the first one last
        run_on_loop([&]() { return first_instance->deliver(due[static_cast<std::size_t>(page)].envelope); });
    CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");
    CHECK(query_value("select sum(failures) from sweep_pages") == "0");
    CHECK(query_value("select last_page from courses") == "1");
}

TEST_CASE_METHOD(world, "a 15-minute pause keeps no message waiting and fails no page")
{
    stub.page_size = 1;
    for (int i = 0; i < 20; ++i)
        stub.add_student(ann + i);
    initial_sync();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick(); // before the pause, during which no page would be sent
    run_on_loop([&]() { return first_instance->budget.pause(15min); });
    const auto begin = std::chrono::steady_clock::now();
    const int before = stub.total_calls();
    deliver_work();
    CHECK(std::chrono::steady_clock::now() - begin < 10s);
    CHECK(stub.total_calls() == before);
    CHECK(query_value("select count(*) from sweep_pages p join call_budgets b on p.retry_at = b.paused_until "
                      "where p.failures = 0 and p.claimed_by is null") == "20");
    sql("update sweeps set last_progress_at = now() - interval '10 minutes'");
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due"}).empty()); // nothing is lost: it backs off
    CHECK(query_value("select sum(failures) from sweep_pages") == "0");
    sql("update call_budgets set paused_until = now(); update sweep_pages set retry_at = now()");
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");
}

TEST_CASE_METHOD(world, "a page that keeps failing costs only its own rows, and is reported until it works")
{
    stub.page_size = 1;
    for (int i = 0; i < 4; ++i)
        stub.add_student(ann + i);
    initial_sync();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    sql("update sweep_pages set failures = 6");
    for (int i = 0; i < 3; ++i)
        stub.overrides["/api/course-grades"].push_back(http::response::html(500, "error"));
    deliver_work();
    CHECK(query_value("select outcome || ' ' || rows_read from sweeps order by started_at desc limit 1") ==
          "good 3");
    CHECK(
        query_value("select string_agg(kind || ' ' || people, '') from v_problems") == "stepik_incomplete 1");
    run_full_sweep();
    CHECK(query_value("select count(*) from v_problems") == "0");
}

TEST_CASE_METHOD(
    world, "an empty page ends a sweep, and an empty gradebook of a course with students is a problem")
{
    for (int i = 0; i < 3; ++i)
        stub.add_student(ann + i);
    for (int i = 0; i < 5; ++i)
        stub.overrides["/api/course-grades"].push_back(http::response::text(
            200, R"({"meta": {"page": 1, "has_next": true}, "course-grades": []})", "application/json"));
    initial_sync();
    CHECK(query_value("select outcome || ' ' || last_page from sweeps") == "good 1");
    CHECK(problem_names() == "grade_book_empty");
}

TEST_CASE_METHOD(world, "failed pages are retried after a backoff; a sweep that keeps failing ends as failed")
{
    stub.add_student(ann);
    initial_sync();
    SECTION("a page fails once")
    {
        for (int i = 0; i < 3; ++i)
            stub.overrides["/api/course-grades"].push_back(http::response::html(502, "bad gateway"));
        run_full_sweep();
        CHECK(query_value("select count(*) from sweeps where finished_at is null") == "1");
        CHECK(query_value(R"(
    select failures || ' ' || (retry_at > now()) from sweep_pages p join sweeps s using (sweep_id)
    where s.finished_at is null)") == "1 true");
        CHECK(query_value("select failed_calls from course_health") == "1");
        CHECK(problem_names().empty()); // one failure is not reported
        sql("update sweep_pages set retry_at = now()");
        run_schedule_tick();
        deliver_work();
        CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");
        CHECK(query_value("select failed_calls from course_health") == "0");
    }
    SECTION("it fails permanently")
    {
        sql("update courses set sweep_due_at = now()");
        run_schedule_tick();
        sql("update sweep_pages set failures = 6");
        for (int i = 0; i < 3; ++i)
            stub.overrides["/api/course-grades"].push_back(http::response::html(502, "bad gateway"));
        deliver_work();
        CHECK(query_value("select outcome from sweeps order by started_at desc limit 1") == "failed");
        CHECK(query_value("select last_sweep_good from courses") == "f");
        // The next one probes with a single page and recovers.
        run_full_sweep();
        CHECK(query_value("select outcome from sweeps order by started_at desc limit 1") == "good");
        CHECK(query_value("select last_sweep_good from courses") == "t");
    }
}

TEST_CASE_METHOD(world, "a 429 for the only course pauses everybody, then the sweep goes on")
{
    stub.add_student(ann);
    initial_sync();
    stub.overrides["/api/course-grades"] = {stub_stepik::throttled_response(1)};
    const auto begin = std::chrono::system_clock::now(); // as the database, which keeps the pause
    run_full_sweep();
    CHECK(std::chrono::system_clock::now() - begin >= 950ms);
    CHECK(query_value("select count(*) from sweeps where outcome = 'good'") == "2");
    CHECK(query_value("select paused_until > now() - interval '30 seconds' from call_budgets") == "t");
}

TEST_CASE_METHOD(world, "a paused course is left alone, its running sweep ends")
{
    stub.add_student(ann);
    initial_sync();
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    connect_course("secret", "paused");
    const int before = stub.total_calls();
    deliver_work();
    CHECK(stub.total_calls() == before);
    CHECK(query_value("select outcome from sweeps order by started_at desc limit 1") == "abandoned");
    sql("update courses set sweep_due_at = now(), structure_due_at = now()");
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due", "structure_sync_due"}).empty());
    run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
    CHECK(problem_names() == "paused");
}
