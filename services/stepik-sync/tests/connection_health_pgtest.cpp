// A broken connection is reported and recovers once it is fixed; nothing else stops.
#include "fixture.hpp"

#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

namespace {

bool has_problem_metric(const std::string& problem)
{
    return coursegate::metrics::render_prometheus().contains(
        "coursegate_stepik_course_problem{course=\"247644\",problem=\"" + problem + "\"} 1");
}

} // namespace

struct health_world : world
{
    void deliver_course_connected()
    {
        events::course_connected event;
        event.course_id = stub_stepik::course_id;
        event.source = events::course_source::admin;
        const auto envelope = events::wrap("web-gateway", event);
        run_on_loop([&]() { return first_instance->deliver(envelope); });
        deliver_work();
        run_schedule_tick();
        deliver_work();
    }
    std::string first_problem() { return query_value("select problems[1] from v_course_health"); }
};

TEST_CASE_METHOD(health_world, "a wrong secret is reported until it is corrected")
{
    stub.add_student(ann);
    stub.client_secret = "right";
    connect_course("wrong");
    deliver_course_connected();
    CHECK(problem_names() == "wrong_secret");
    CHECK_THAT(first_problem(), Catch::Contains("client ID or secret"));
    CHECK(query_value("select ok || ' ' || token_state from v_course_health") == "false wrong_secret");
    CHECK(has_problem_metric("wrong_secret"));
    CHECK(query_value("select count(*) from sweeps where outcome = 'failed'") == "1");

    connect_course("right");
    deliver_course_connected();
    CHECK(problem_names().empty());
    CHECK(query_value("select ok || ' ' || token_state from v_course_health") == "true ok");
    CHECK_FALSE(has_problem_metric("wrong_secret"));
    CHECK(query_value("select count(*) from enrollments") == "1");
}

TEST_CASE_METHOD(health_world, "what is wrong is logged, the secret and the token never are")
{
    const testkit::captured_log log(log::level::debug);
    stub.add_student(ann);
    stub.client_secret = "w0rds-of-today";
    connect_course("w0rds-of-yesterday");
    // A server that echoes what it was sent.
    stub.overrides["/oauth2/token/"] = {
        http::response::json(401, nlohmann::json{{"error", "no client with w0rds-of-yesterday"}})};
    deliver_course_connected();
    CHECK(problem_names() == "wrong_secret");
    CHECK(log.has("rejected the client ID"));
    CHECK(log.has("no client with "));
    CHECK_FALSE(log.has("w0rds-of-yesterday"));

    connect_course("w0rds-of-today");
    stub.overrides["/api/course-grades"] = {stub_stepik::error_response(403, "token-1 of w0rds-of-today")};
    deliver_course_connected();
    REQUIRE(stub.issued_access_tokens.size() == 1);
    REQUIRE(stub.issued_access_tokens[0] == "token-1");
    CHECK(log.has("grade_book_not_visible"));
    CHECK_FALSE(log.has("w0rds-of-today"));
    CHECK_FALSE(log.has("token-1"));
}

TEST_CASE_METHOD(health_world, "a secret that was fixed at Stepik's side is found by the next sweep")
{
    stub.add_student(ann);
    initial_sync();
    stub.client_secret = "changed by somebody";
    stub.revoke_tokens();
    run_full_sweep();
    CHECK(problem_names() == "wrong_secret");
    stub.client_secret = "secret";
    auto* restarted = add_instance("two"); // the first one remembers the rejection for some seconds
    sql("update courses set sweep_due_at = now()");
    run_schedule_tick();
    for (const auto& e : take_events({"sweep_page_due"}))
        run_on_loop([&]() { return restarted->deliver(e.envelope); });
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(
    health_world, "a secret that is encrypted with another key is reported, and Stepik is not called")
{
    const base::keyring others(base::secret(base::to_base64(std::string(32, 'x'))));
    const std::string row = std::to_string(stub_stepik::course_id);
    const auto ciphertext =
        others.encrypt({"catalog.courses", "stepik_client_secret_ciphertext", row}, base::secret("secret"));
    static constexpr db::statement update{
        "test.update", "update catalog.courses set stepik_client_secret_ciphertext = $1"};
    database.owner().transact([&](db::transaction& tx) { tx.exec(update, db::bytea_param(ciphertext)); });
    deliver_course_connected();
    CHECK(problem_names() == "unreadable_key");
    CHECK(stub.total_calls() == 0);
    connect_course("secret");
    deliver_course_connected();
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(health_world, "a hidden gradebook or student list is reported until it is visible")
{
    stub.add_student(ann);
    stub.can_view_grades = false;
    stub.has_learners_group = false;
    deliver_course_connected();
    CHECK(problem_names() == "grade_book_not_visible,learners_not_visible");
    CHECK(query_value(
              "select ok || ' ' || can_view_grades || ' ' || has_learners_group from v_course_health") ==
          "false false false");
    stub.can_view_grades = true;
    run_full_sweep();
    CHECK(problem_names() == "learners_not_visible");
    CHECK(query_value("select ok from v_course_health") == "t"); // students can be read
    stub.has_learners_group = true;
    run_full_sweep();
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(health_world, "a lasting Stepik outage is reported")
{
    stub.add_student(ann);
    initial_sync();
    const auto fail_once = [&] {
        for (int i = 0; i < 3; ++i)
            stub.overrides["/api/course-grades"].push_back(http::response::html(503, "busy"));
        sql("update sweep_pages set retry_at = now() where retry_at is not null");
        run_schedule_tick();
        deliver_work();
    };
    sql("update courses set sweep_due_at = now()");
    fail_once();
    fail_once();
    CHECK(problem_names().empty());
    fail_once();
    CHECK(problem_names() == "stepik_unreachable");
    CHECK_THAT(first_problem(), Catch::Contains("course-grades answered 503"));
    sql("update sweep_pages set retry_at = now() where retry_at is not null");
    run_schedule_tick();
    deliver_work();
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(health_world, "a pause that Stepik asked for is shown while it lasts")
{
    initial_sync();
    run_on_loop([&]() { return first_instance->budget.pause(std::chrono::seconds(60)); });
    run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
    CHECK(problem_names() == "rate_limited");
    CHECK(query_value("select ok from v_course_health") == "t");
    sql("update call_budgets set paused_until = now()");
    run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(health_world, "a course without lessons is reported")
{
    stub.modules.clear();
    deliver_course_connected();
    CHECK(problem_names() == "structure_empty");
}

TEST_CASE_METHOD(health_world, "sweeps that stopped are noticed by time alone")
{
    stub.add_student(ann);
    initial_sync();
    run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
    CHECK(problem_names().empty());
    sql("update courses set good_sweep_ended_at = now() - interval '20 minutes'");
    run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
    CHECK(problem_names() == "sweep_too_old");
    run_full_sweep();
    CHECK(problem_names().empty());
}

TEST_CASE_METHOD(health_world, "a daemon that is gone is noticed by the view itself")
{
    stub.add_student(ann);
    initial_sync();
    CHECK(query_value("select ok from v_course_health") == "t");
    sql("update course_health set checked_at = now() - interval '10 minutes'");
    CHECK(query_value("select ok from v_course_health") == "f");
    CHECK_THAT(first_problem(), Catch::Contains("the sync service has not responded since"));
    run_on_loop([&]() { return first_instance->monitor.evaluate_all(); });
    CHECK(query_value("select ok from v_course_health") == "t");
}

TEST_CASE_METHOD(health_world, "a new course has no problem until its first evaluation is overdue")
{
    sql("delete from course_health; insert into courses (course_id) values (77)");
    CHECK(query_value("select problems from v_course_health where course_id = 77") == "{}");
    CHECK(query_value("select count(*) from v_problems where course_id = 77") == "0");
    sql("update courses set first_seen_at = now() - interval '4 minutes'");
    CHECK(query_value("select kind from v_problems where course_id = 77") == "sweeps_late");
}

TEST_CASE_METHOD(health_world, "a course that Stepik does not know is reported until it is found")
{
    stub.overrides["/api/courses"] = {stub_stepik::error_response(404, "Not found.")};
    run_schedule_tick();
    deliver_work();
    CHECK(problem_names() == "course_not_found");
    sql("update courses set structure_due_at = now()");
    run_schedule_tick();
    deliver_work();
    CHECK(problem_names().empty());
}
