#include "fixture.hpp"

#include "coursegate/images/image_reencoding.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

// "10:1.1 11:1.2 20:2.1 21:2.2": lesson, module position, lesson position; vanished ones in brackets.
const char* const order_query = R"(
    select string_agg(case when is_removed then '(' || lesson_id || ')'
        else lesson_id || ':' || module_position || '.' ||
        lesson_position end, ' ' order by is_removed, module_position, lesson_position) from v_structure)";

} // namespace

struct structure_world : world
{
    nlohmann::json resync()
    {
        sql("update courses set structure_due_at = now()");
        run_schedule_tick();
        deliver_work();
        auto synced = take_events({"course_structure_synced"});
        return synced.empty() ? nlohmann::json() : synced.back().data;
    }
};

TEST_CASE_METHOD(structure_world, "a connected course's structure is read and published")
{
    run_schedule_tick();
    deliver_work();
    const auto synced = take_events({"course_structure_synced"});
    REQUIRE(synced.size() == 1);
    const auto& data = synced[0].data;
    CHECK(data["module_count"] == 2);
    CHECK(data["lesson_count"] == 4);
    CHECK(data["step_count"] == 8);
    CHECK(data["lessons_without_tasks"] == nlohmann::json{11});
    CHECK(data["added_lesson_ids"] == nlohmann::json{10, 11, 20, 21});
    CHECK(query_value(order_query) == "10:1.1 11:1.2 20:2.1 21:2.2");
    CHECK(query_value("select string_agg(gradable_steps::text, ' ' order by lesson_id) from v_structure") ==
          "2 0 1 3");
    CHECK(query_value("select title from stepik_lessons where lesson_id = 10") == "Lesson 10");
    CHECK(
        query_value("select string_agg(step_id || ':' || position || ':' || gradable, ' ' order by position) "
                    "from v_steps where lesson_id = 10") == "100:1:false 101:2:true 102:3:true");
    CHECK(query_value("select learners_count from courses") == "0");
    // course, sections, units, lessons, steps and a token
    CHECK(stub.total_calls() == 6);
    CHECK(resync().is_null()); // nothing changed: nothing is published
}

TEST_CASE_METHOD(
    structure_world, "a course's cover is stored under our own name, and fetched again when it changes")
{
    images::bitmap blue;
    blue.width = blue.height = 500;
    for (int i = 0; i < 500 * 500; ++i)
        blue.rgba.insert(blue.rgba.end(), {20, 60, 200, 255});
    stub.images["blue.png"] = images::encode_png(blue, {500, 500, 1'000'000});
    stub.cover = "blue.png";
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select octet_length(cover) between 100 and 40960 from v_covers") == "t");
    const auto name = query_value("select cover_id from v_covers");
    resync();
    CHECK(stub.calls["/pictures/blue.png"] == 1);

    stub.cover = "broken.png"; // the existing cover is kept
    resync();
    CHECK(query_value("select cover_id from v_covers") == name);
    stub.cover.clear();
    resync();
    CHECK(query_value("select count(*) from v_covers") == "0");
}

TEST_CASE_METHOD(
    structure_world, "a course that is connected again is read at once and published in any case")
{
    run_schedule_tick();
    deliver_work();
    take_events();
    events::course_connected event;
    event.course_id = stub_stepik::course_id;
    event.source = events::course_source::admin;
    const auto envelope = events::wrap("web-gateway", event);
    run_on_loop([&]() { return first_instance->deliver(envelope); });
    deliver_work();
    CHECK(take_events({"course_structure_synced"}).size() == 1);
    run_schedule_tick();
    CHECK(take_events({"sweep_page_due"}).size() == 1);
}

TEST_CASE_METHOD(structure_world, "lessons that move, vanish and come back keep their progress")
{
    stub.add_student(ann);
    stub.pass_lesson(ann, 20);
    stub.pass_step(ann, 210);
    initial_sync();
    take_events();
    const auto progress =
        query_value("select md5(string_agg(p::text, ',' order by lesson_id)) from lesson_progress p");

    auto lesson20 = stub.modules[1].lessons[0];
    stub.modules[1].lessons.erase(stub.modules[1].lessons.begin());
    stub.modules[0].lessons.push_back(lesson20);
    auto published = resync();
    CHECK(published["moved_lesson_ids"] == nlohmann::json{20, 21});
    CHECK(published["removed_lesson_ids"].empty());
    CHECK(query_value(order_query) == "10:1.1 11:1.2 20:1.3 21:2.1");

    // web-gateway keeps a copy of the structure for as long as this stays.
    const auto read_at = query_value("select structure_synced_at from v_course_health");
    stub.modules[0].lessons.pop_back();
    published = resync();
    CHECK(query_value("select structure_synced_at from v_course_health") != read_at);
    CHECK(published["removed_lesson_ids"] == nlohmann::json{20});
    CHECK(query_value(order_query) == "10:1.1 11:1.2 21:2.1 (20)");
    CHECK(query_value("select count(*) from v_steps where lesson_id = 20") == "0");
    stub.find_student(ann).results.erase("20-1"); // and its grades with it
    run_full_sweep();
    CHECK(query_value("select passed from v_lesson_state where lesson_id = 20") == "t");

    stub.modules[0].lessons.insert(stub.modules[0].lessons.begin(), lesson20);
    published = resync();
    CHECK(published["added_lesson_ids"] == nlohmann::json{20});
    CHECK(query_value(order_query) == "20:1.1 10:1.2 11:1.3 21:2.1");
    CHECK(query_value("select md5(string_agg(p::text, ',' order by lesson_id)) from lesson_progress p") ==
          progress);
    CHECK(take_events({"lesson_passed"}).empty());
}

TEST_CASE_METHOD(structure_world, "a single step that Stepik can't give is skipped")
{
    stub.broken_step = 211;
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select count(*) from stepik_steps") == "8");
    CHECK(query_value("select block || ' ' || gradable from stepik_steps where step_id = 211") ==
          "unknown true");
    CHECK(query_value("select gradable_steps from v_structure where lesson_id = 21") == "3");
    stub.broken_step = 0;
    resync();
    CHECK(query_value("select block from stepik_steps where step_id = 211") == "sql");
}

TEST_CASE_METHOD(structure_world, "losing sight of a lesson's steps does not make it a lesson without tasks")
{
    run_schedule_tick();
    deliver_work();
    take_events();
    stub.modules[1].lessons[0].hidden = true;
    resync();
    CHECK(query_value("select gradable_steps from v_structure where lesson_id = 20") == "1");
    CHECK(problem_names() == "lessons_not_visible");
    CHECK(query_value("select ok from course_health") == "t");
}

TEST_CASE_METHOD(structure_world, "a failed sync is retried after a backoff")
{
    stub.overrides["/api/units"].assign(10, http::response::html(200, "not JSON"));
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select structure_failures > 0 and structure_due_at > now() from courses") == "t");

    stub.overrides.clear();
    resync();
    CHECK(query_value("select structure_failures from courses") == "0");
    CHECK(query_value("select count(*) from v_structure") == "4");
}

TEST_CASE_METHOD(structure_world, "an edit that the course object shows is read after the sweep that saw it")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    stub.modules[1].lessons[0].steps.push_back({201, "choice"});
    stub.update_date = "2026-03-03T00:00:00Z";
    run_full_sweep();
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select gradable_steps from v_structure where lesson_id = 20") == "2");
    CHECK(take_events({"course_structure_synced"}).size() == 1);
}

TEST_CASE_METHOD(structure_world, "a step that only the grades know of makes the structure due")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    stub.modules[1].lessons[0].steps.push_back({201, "choice"}); // the course object says nothing of it
    stub.find_student(ann).results["20-2"] = {{"step_id", 201}, {"is_passed", false}, {"score", 0}};
    run_full_sweep();
    run_schedule_tick();
    deliver_work();
    CHECK(query_value("select gradable_steps from v_structure where lesson_id = 20") == "2");
}

TEST_CASE_METHOD(
    structure_world, "a step that grades show while the structure is being read is not forgotten")
{
    stub.add_student(ann);
    initial_sync();
    sql("update courses set structure_due_at = now()");
    const auto claim = run_on_loop(
        [&]() { return first_instance->structure.claim_sync(stub_stepik::course_id, base::new_uuid()); });
    REQUIRE(claim);
    stub.find_student(ann).results["20-2"] = {{"step_id", 201}, {"is_passed", false}, {"score", 0}};
    run_full_sweep();
    structure_facts before_the_edit;
    run_on_loop(
        [&]() { return first_instance->structure.save_structure(*claim, before_the_edit, events::cause{}); });
    CHECK(query_value("select structure_due_at <= now() from courses") == "t");
}

TEST_CASE_METHOD(structure_world, "a sync that another one overtook changes nothing")
{
    run_schedule_tick();
    deliver_work();
    const auto claim = [&] {
        structure_claim stale_claim;
        stale_claim.course.course_id = stub_stepik::course_id;
        stale_claim.claimed_at = base::now() - std::chrono::hours(1);
        return stale_claim;
    }();
    structure_facts empty;
    const auto change = run_on_loop(
        [&]() { return first_instance->structure.save_structure(claim, empty, events::cause{}); });
    CHECK(change.removed.empty());
    CHECK(query_value("select count(*) from v_structure where is_removed") == "0");
}
