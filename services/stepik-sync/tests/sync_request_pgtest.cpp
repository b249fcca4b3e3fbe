// "Refresh progress".
#include "fixture.hpp"

using namespace coursegate;
using namespace coursegate::stepik_sync;

struct request_world : world
{
    events::envelope make_request(std::int64_t student = ann, std::int64_t course = stub_stepik::course_id)
    {
        events::sync_requested event;
        event.request_id = base::new_uuid();
        event.course_id = course;
        event.stepik_user_id = student;
        event.requested_by = "student";
        return events::wrap("web-gateway", event);
    }

    nlohmann::json deliver_request(const events::envelope& envelope)
    {
        const auto verdict = run_on_loop([&]() { return first_instance->deliver(envelope); });
        CHECK(verdict.what() == events::verdict::kind::ack);
        auto responses = take_events({"sync_completed"});
        REQUIRE(responses.size() <= 1);
        if (responses.empty())
            return nlohmann::json();
        CHECK(responses[0].envelope.correlation_id == envelope.correlation_id);
        return responses[0].data;
    }
};

TEST_CASE_METHOD(request_world, "one student is checked with one call and the response says what is new")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    stub.pass_lesson(ann, 20);
    stub.calls.clear();
    const auto envelope = make_request();
    const auto response = deliver_request(envelope);
    CHECK(response["outcome"] == "checked");
    CHECK(response["newly_passed_lesson_ids"] == nlohmann::json{20});
    CHECK(stub.total_calls() == 1);
    const auto published = take_events({"lesson_passed"});
    REQUIRE(published.size() == 1);
    CHECK(published[0].data["backfill"] == false);
    CHECK(published[0].envelope.correlation_id == envelope.correlation_id);
    CHECK(query_value("select outcome from v_sync_requests") == "checked");
    run_full_sweep();
    CHECK(take_events({"lesson_passed"}).empty()); // the sweep finds it known
}

TEST_CASE_METHOD(request_world, "the same request delivered twice is answered once")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    const auto envelope = make_request();
    CHECK_FALSE(deliver_request(envelope).is_null());
    stub.calls.clear();
    CHECK(deliver_request(envelope).is_null());
    CHECK(stub.total_calls() == 0);
}

TEST_CASE_METHOD(
    request_world, "a request interrupted between being recorded and answered continues on redelivery")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    const auto envelope = make_request();
    const auto event = events::unwrap<events::sync_requested>(envelope).value();
    const auto claim =
        run_on_loop([&]() { return first_instance->requests.begin_request(event, events::cause{}); });
    CHECK_FALSE(claim.is_answered);
    CHECK(deliver_request(envelope)["outcome"] == "checked"); // its own first try is no reason for a cooldown
}

TEST_CASE_METHOD(request_world, "within the cooldown a student is not fetched again")
{
    stub.add_student(ann);
    stub.add_student(ann + 1);
    initial_sync();
    take_events();
    CHECK(deliver_request(make_request())["outcome"] == "checked");
    stub.calls.clear();
    const auto response = deliver_request(make_request());
    CHECK(response["outcome"] == "cooldown");
    CHECK(response["newly_passed_lesson_ids"].empty());
    CHECK_THAT(response["detail"].get<std::string>(), Catch::Matches(".*Try again in (30|[12]?[0-9]) s.*"));
    CHECK(stub.total_calls() == 0);
    // Another student has a separate cooldown.
    CHECK(deliver_request(make_request(ann + 1))["outcome"] == "checked");
    sql("update student_checks set requested_at = requested_at - interval '31 seconds'");
    CHECK(deliver_request(make_request())["outcome"] == "checked");
}

TEST_CASE_METHOD(request_world, "the response says if the user is not enrolled, or teaches")
{
    stub.add_student(ann);
    stub.students.push_back(
        {900000001, nlohmann::ordered_json::object(), /*last_viewed=*/"", /*is_teacher=*/true});
    initial_sync();
    take_events();
    const auto unknown = deliver_request(make_request(12345));
    CHECK(unknown["outcome"] == "not_enrolled");
    CHECK_THAT(unknown["detail"].get<std::string>(), Catch::Contains("not enrolled"));
    const auto teacher = deliver_request(make_request(900000001));
    CHECK(teacher["outcome"] == "not_enrolled");
    CHECK_THAT(teacher["detail"].get<std::string>(), Catch::Contains("teaches"));
    CHECK(query_value("select count(*) from enrollments where not is_teacher") == "1");
}

TEST_CASE_METHOD(request_world, "a student whom no sweep has seen yet is enrolled by the check")
{
    initial_sync();
    take_events();
    const bool was_skipped = GENERATE(false, true); // by the first sweep
    auto& student = stub.add_student(ann);
    if (!was_skipped)
        student.date_joined = base::to_iso8601(base::now());
    stub.pass_lesson(ann, 20);
    CHECK(deliver_request(make_request())["newly_passed_lesson_ids"] == nlohmann::json{20});
    CHECK(take_events({"student_enrolled"}).size() == 1);
    CHECK(query_value("select in_first_sweep from enrollments") == (was_skipped ? "t" : "f"));
    CHECK(take_pass_events().at(0)["backfill"] == was_skipped);
}

TEST_CASE_METHOD(request_world, "a check before the end of the first sweep finds old passes as backfill")
{
    stub.add_student(ann);
    stub.pass_lesson(ann, 20);
    run_schedule_tick();
    deliver_work(); // only the structure
    REQUIRE(query_value("select first_sweep_done_at from courses") == "(none)");
    deliver_request(make_request());
    CHECK(take_pass_events().at(0)["backfill"] == true);
}

TEST_CASE_METHOD(request_world, "the old passes of a teacher who becomes a student are backfill")
{
    stub.add_student(ann).is_teacher = true;
    stub.pass_lesson(ann, 20);
    stub.add_student(ann + 1);
    initial_sync();
    deliver_request(make_request());
    stub.find_student(ann).is_teacher = false;
    run_full_sweep();
    CHECK(take_pass_events().at(0)["backfill"] == true);
}

TEST_CASE_METHOD(request_world, "a failure returns a message and allows another request")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    for (int i = 0; i < 3; ++i)
        stub.overrides["/api/course-grades"].push_back(http::response::html(502, "bad gateway"));
    auto response = deliver_request(make_request());
    CHECK(response["outcome"] == "failed");
    CHECK_THAT(response["detail"].get<std::string>(), Catch::Contains("did not respond"));
    CHECK(deliver_request(make_request())["outcome"] == "checked");

    CHECK(deliver_request(make_request(ann, 999))["outcome"] == "failed"); // no such course
    connect_course("secret", "paused");
    response = deliver_request(make_request(ann + 5));
    CHECK(response["outcome"] == "failed");
    CHECK_THAT(response["detail"].get<std::string>(), Catch::Contains("paused"));
}

TEST_CASE_METHOD(request_world, "a check during a pause is answered at once, and nobody asks Stepik")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    run_on_loop([&]() { return first_instance->budget.pause(std::chrono::seconds(60)); });
    stub.calls.clear();
    const auto begin = std::chrono::steady_clock::now();
    const auto response = deliver_request(make_request());
    CHECK(std::chrono::steady_clock::now() - begin < std::chrono::seconds(10));
    CHECK(response["outcome"] == "failed");
    CHECK_THAT(response["detail"].get<std::string>(), Catch::Contains("rate limit was reached"));
    CHECK(stub.total_calls() == 0);
}

TEST_CASE_METHOD(request_world, "an unprocessed request expires with a failure response")
{
    const auto event = events::unwrap<events::sync_requested>(make_request()).value();
    run_on_loop([&]() {
        return first_instance->requests.begin_request(event, events::cause{});
    }); // its message was parked then
    sql("update sync_requests set requested_at = now() - interval '16 minutes'");
    run_schedule_tick();
    const auto responses = take_events({"sync_completed"});
    REQUIRE(responses.size() == 1);
    CHECK(responses[0].data["outcome"] == "failed");
    CHECK(responses[0].data["request_id"] == base::to_string(event.request_id));
}

TEST_CASE_METHOD(request_world, "only the row that was asked for is taken, whatever else Stepik sends")
{
    stub.add_student(ann);
    initial_sync();
    take_events();
    auto& other = stub.add_student(ann + 1);
    stub.overrides["/api/course-grades"] = {http::response::text(200,
        R"({"meta":{"has_next":false},"course-grades":[{"user":)" + std::to_string(other.id) +
            R"(,"results":{}}]})",
        "application/json")};
    CHECK(deliver_request(make_request())["outcome"] == "not_enrolled");
    CHECK(query_value("select count(*) from enrollments") == "1");
}
