#include "clients/stepik_client.hpp"
#include "coursegate/testkit/run.hpp"
#include "stub_stepik.hpp"

#include <catch2/catch.hpp>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>

using namespace coursegate;
using namespace coursegate::stepik_sync;
using namespace std::chrono_literals;

namespace {

// Permits every call and records the requests.
class unlimited_budget final : public coursegate::budget::rate_limiter
{
public:
    async::task<base::result<coursegate::budget::permit>> acquire(
        coursegate::budget::priority_index priority) override
    {
        ++entered[static_cast<call_priority>(std::size_t(priority))];
        if (meanwhile)
            co_await std::exchange(meanwhile, nullptr)();
        ++in_flight;
        peak_in_flight = std::max(peak_in_flight, in_flight);
        auto hold = std::shared_ptr<void>(nullptr, [this](void*) { --in_flight; });
        co_return coursegate::budget::permit{std::move(hold)};
    }
    async::task<void> pause(std::chrono::milliseconds duration) override
    {
        pauses.push_back(duration);
        co_return;
    }
    std::function<async::task<void>()> meanwhile; // happens once, while a call waits for its turn
    std::map<call_priority, int> entered;
    int in_flight = 0;
    int peak_in_flight = 0;
    std::vector<std::chrono::milliseconds> pauses;
};

struct fixture
{
    fixture() : stub(loop.get_executor())
    {
        stub.modules = {{1, {{10, {{100, "text"}, {101, "choice"}}, false}}}};
        stub.add_student(900000101);
        testkit::run(loop, [this]() { return stub.server().start(); });
        web = std::make_unique<http::client>(loop.get_executor(), stepik_client::http_client_settings());
        stepik_client::settings settings;
        settings.url = stub.url();
        settings.deadline = 5s;
        client = std::make_unique<stepik_client>(loop.get_executor(), *web, budget, settings);
        app.course_id = stub_stepik::course_id;
        app.client_id = "client";
        app.client_secret = base::secret("secret");
    }
    ~fixture()
    {
        client.reset();
        web.reset();
        testkit::run(loop, [this]() { return stub.server().stop(); });
    }

    base::result<grades_response> fetch_grades_page(int page = 1)
    {
        return testkit::run(loop, [this, page]() { return client->fetch_grades_page(app, page); });
    }
    base::result<course_response> fetch_course()
    {
        return testkit::run(loop, [this]() { return client->fetch_course(app); });
    }

    boost::asio::io_context loop;
    stub_stepik stub;
    unlimited_budget budget;
    std::unique_ptr<http::client> web;
    std::unique_ptr<stepik_client> client;
    application app;
};

} // namespace

TEST_CASE_METHOD(fixture, "a page of grades costs a token once and then one call")
{
    {
        const auto first = fetch_grades_page();
        REQUIRE(first.has_value());
        CHECK(first->page.rows.size() == 1);
        CHECK(first->last_byte_at.time_since_epoch().count() > 0);
        CHECK(budget.in_flight == 1); // the response holds its permit while it lives
    }
    CHECK(budget.in_flight == 0);
    CHECK(fetch_grades_page().has_value());
    CHECK(stub.calls["/oauth2/token/"] == 1);
    CHECK(stub.grade_calls() == 2);
    CHECK(stub.total_calls() == 3);
}

TEST_CASE_METHOD(fixture, "a page that keeps failing does not keep a student's row from being read")
{
    constexpr int failures = 30;
    client = std::make_unique<stepik_client>(
        loop.get_executor(), *web, budget, stepik_client::settings{.url = stub.url(), .max_attempts = 1});
    stub.overrides["/api/course-grades"].assign(failures, stub_stepik::error_response(500, "broken"));
    for (int i = 0; i < failures; ++i)
        CHECK(fetch_grades_page().error().code == stepik_errc::server_error);
    CHECK(testkit::run(loop, [this]() { return client->fetch_student_grades(app, 900000101); }).has_value());
}

TEST_CASE_METHOD(fixture, "one student's row is requested with urgent priority")
{
    const auto response =
        testkit::run(loop, [this]() { return client->fetch_student_grades(app, 900000101); });
    REQUIRE(response.has_value());
    CHECK(response->page.rows.at(0).user == 900000101);
    CHECK(budget.entered[call_priority::urgent] == 2); // its token as well: a person waits
    CHECK(budget.entered[call_priority::scheduled] == 0);
}

TEST_CASE_METHOD(fixture, "a sweep fetches its token urgently, because a student may wait for the same token")
{
    REQUIRE(fetch_grades_page().has_value());
    CHECK(budget.entered[call_priority::urgent] == 1);
    CHECK(budget.entered[call_priority::scheduled] == 1);
}

TEST_CASE_METHOD(fixture, "many calls at once fetch one token")
{
    int done = 0;
    const auto make_call = [this, &done]() -> async::task<void> {
        const auto response = co_await client->fetch_grades_page(app, 1);
        CHECK(response.has_value());
        ++done;
    };
    for (int i = 0; i < 8; ++i)
        boost::asio::co_spawn(loop, make_call, boost::asio::detached);
    CHECK(testkit::run(loop, [&]() { return testkit::eventually_async(10s, [&] { return done == 8; }); }));
    CHECK(stub.calls["/oauth2/token/"] == 1);
}

TEST_CASE_METHOD(fixture, "a token is fetched again before it expires, and once when it is rejected")
{
    SECTION("before it expires")
    {
        stub.token_lifetime = 0;
        CHECK(fetch_grades_page().has_value());
        CHECK(fetch_grades_page().has_value());
        CHECK(stub.calls["/oauth2/token/"] == 2);
    }
    SECTION("when it was revoked")
    {
        CHECK(fetch_grades_page().has_value());
        stub.revoke_tokens();
        CHECK(fetch_grades_page().has_value());
        CHECK(stub.calls["/oauth2/token/"] == 2);
        CHECK(stub.grade_calls() == 3);
    }
    SECTION("a fresh one that is rejected, too, is an error")
    {
        stub.overrides["/api/course-grades"] = {
            stub_stepik::error_response(401, "no"), stub_stepik::error_response(401, "no")};
        const auto response = fetch_grades_page();
        REQUIRE_FALSE(response.has_value());
        CHECK(response.error().code == stepik_errc::token_refused);
        CHECK(stub.grade_calls() == 2);
    }
}

TEST_CASE_METHOD(fixture, "a token that was rejected while a call waited for its turn is not sent by it")
{
    REQUIRE(fetch_grades_page().has_value());
    stub.revoke_tokens();
    const int before = stub.grade_calls();
    budget.meanwhile = [this]() -> async::task<void> {
        const auto other = co_await client->fetch_grades_page(app, 1); // learns that the token is rejected
        CHECK(other.has_value());
    };
    CHECK(fetch_grades_page().has_value());
    CHECK(stub.grade_calls() == before + 3); // one with the old token, two with the new one
    CHECK(stub.calls["/oauth2/token/"] == 2);
}

TEST_CASE_METHOD(fixture, "a call with outdated credentials uses the current ones")
{
    application old = app;
    old.client_secret = base::secret("yesterday's");
    app.as_of = old.as_of + 1s;
    REQUIRE(fetch_grades_page().has_value());
    stub.revoke_tokens();
    const auto late = testkit::run(loop, [&]() { return client->fetch_grades_page(old, 1); });
    CHECK(late.has_value());
    CHECK(fetch_grades_page().has_value());
    CHECK(stub.calls["/oauth2/token/"] == 2);
}

TEST_CASE_METHOD(fixture, "students are found by email")
{
    stub.add_student(900000102).email = "ann+1@example.org";
    const auto find = [this](const std::string& email) {
        return testkit::run(loop, [&]() { return client->find_students_by_email(app, 12, email); });
    };
    CHECK(*find("ann+1@example.org") == std::vector<std::int64_t>{900000102});
    CHECK(find("nobody@example.org")->empty());
    CHECK(budget.entered[call_priority::urgent] == 1); // only the token
}

TEST_CASE_METHOD(fixture, "a wrong secret is distinguished from other errors and not retried repeatedly")
{
    stub.client_secret = "another";
    const auto response = fetch_grades_page();
    REQUIRE_FALSE(response.has_value());
    CHECK(response.error().code == stepik_errc::wrong_secret);
    CHECK_THAT(response.error().detail, Catch::Contains("invalid_client"));
    CHECK_FALSE(fetch_grades_page().has_value());
    CHECK(stub.calls["/oauth2/token/"] == 1);

    // The author enters the right one: no need to wait.
    app.client_secret = base::secret("another");
    CHECK(fetch_grades_page().has_value());
}

TEST_CASE_METHOD(fixture, "a proxy's rejection is not a wrong secret")
{
    stub.overrides["/oauth2/token/"] = {stub_stepik::error_response(403, "blocked"),
        stub_stepik::error_response(404, "no"),
        http::response::json(400, nlohmann::json{{"error", "invalid_request"}}),
        http::response::json(400, nlohmann::json{{"error", "unauthorized_client"}})};
    CHECK(fetch_grades_page().error().code == stepik_errc::refused);
    CHECK(fetch_grades_page().error().code == stepik_errc::refused);
    CHECK(fetch_grades_page().error().code == stepik_errc::refused);
    CHECK(fetch_grades_page().error().code == stepik_errc::wrong_secret);
}

TEST_CASE_METHOD(fixture, "callers that waited for a token that was not given do not each ask again")
{
    for (int i = 0; i < 8; ++i)
        stub.overrides["/oauth2/token/"].push_back(stub_stepik::error_response(403, "blocked"));
    int done = 0;
    const auto make_call = [this, &done]() -> async::task<void> {
        const auto response = co_await client->fetch_grades_page(app, 1);
        CHECK_FALSE(response.has_value());
        ++done;
    };
    for (int i = 0; i < 8; ++i)
        boost::asio::co_spawn(loop, make_call, boost::asio::detached);
    CHECK(testkit::run(loop, [&]() { return testkit::eventually_async(10s, [&] { return done == 8; }); }));
    CHECK(stub.calls["/oauth2/token/"] == 1);
}

TEST_CASE_METHOD(fixture, "Stepik's kinds of rejection are distinguished")
{
    stub.overrides["/api/course-grades"] = {stub_stepik::error_response(403, "You do not have permission."),
        stub_stepik::error_response(404, "Not found."), stub_stepik::error_response(400, "bad")};
    CHECK(fetch_grades_page().error().code == stepik_errc::forbidden);
    CHECK(fetch_grades_page().error().code == stepik_errc::not_found);
    const auto refused = fetch_grades_page().error();
    CHECK(refused.code == stepik_errc::refused);
    CHECK(refused.detail == "course-grades answered 400: bad");
    CHECK(stub.grade_calls() == 3); // asking again would not help
}

TEST_CASE_METHOD(fixture, "a transient error is retried")
{
    stub.overrides["/api/course-grades"] = {http::response::html(502, "<h1>Bad Gateway</h1>"),
        http::response::text(200, R"({"meta":{"has_next":false},"course-gra)", "application/json")};
    CHECK(fetch_grades_page().has_value());
    CHECK(stub.grade_calls() == 3);
    CHECK(budget.in_flight == 0);
}

TEST_CASE_METHOD(fixture, "a call fails after three server errors")
{
    for (int i = 0; i < 3; ++i)
        stub.overrides["/api/course-grades"].push_back(http::response::html(503, "busy"));
    const auto response = fetch_grades_page();
    REQUIRE_FALSE(response.has_value());
    CHECK(response.error().code == stepik_errc::server_error);
    CHECK(is_transient_error(response.error()));
    CHECK(response.error().detail == "course-grades answered 503"); // nothing of the body
    CHECK(stub.grade_calls() == 3);
}

TEST_CASE_METHOD(
    fixture, "a 429 pauses the budget for as long as Stepik asks, and then the call is made again")
{
    stub.overrides["/api/course-grades"] = {
        stub_stepik::throttled_response(7), stub_stepik::error_response(429, "slow down")};
    CHECK(fetch_grades_page().has_value());
    REQUIRE(budget.pauses.size() == 2);
    CHECK(budget.pauses[0] == 7s);
    CHECK(budget.pauses[1] == 5s); // without Retry-After
}

TEST_CASE_METHOD(fixture, "an unreachable Stepik is an ordinary error result")
{
    testkit::run(loop, [this]() { return stub.server().stop(); });
    const auto response = fetch_grades_page();
    REQUIRE_FALSE(response.has_value());
    CHECK(response.error().code == stepik_errc::unreachable);
    CHECK(budget.in_flight == 0);
}

TEST_CASE_METHOD(fixture, "objects are asked for in batches of at most a hundred")
{
    stub.modules.at(0).lessons.clear();
    std::vector<std::int64_t> ids;
    stub_stepik::lesson lesson;
    lesson.id = 10;
    for (int i = 1; i <= 250; ++i) {
        stub_stepik::step s;
        s.id = i;
        lesson.steps.push_back(s);
        ids.push_back(i);
    }
    stub.modules[0].lessons.push_back(lesson);
    ids.push_back(7);    // twice
    ids.push_back(9999); // unknown
    const auto steps = testkit::run(loop, [&]() { return client->fetch_steps(app, ids); });
    REQUIRE(steps.has_value());
    CHECK(steps->items.size() == 250);
    CHECK(steps->missing == std::set<std::int64_t>{9999});
    CHECK(stub.calls["/api/steps"] == 3);
}

TEST_CASE_METHOD(fixture, "a single object that fails is isolated and skipped")
{
    std::vector<std::int64_t> ids;
    for (int i = 1; i <= 100; ++i) {
        stub_stepik::step s;
        s.id = i;
        stub.modules[0].lessons[0].steps.push_back(s);
        ids.push_back(i);
    }
    stub.broken_step = 5;
    const auto steps = testkit::run(loop, [&]() { return client->fetch_steps(app, ids); });
    REQUIRE(steps.has_value());
    CHECK(steps->items.size() == 99);
    CHECK(steps->missing == std::set<std::int64_t>{5});
}

TEST_CASE_METHOD(
    fixture, "a course is fetched with its permissions and sections, and an empty list means not found")
{
    const auto course = fetch_course();
    REQUIRE(course.has_value());
    CHECK(course->can_view_grades == true);
    CHECK(course->learners_group == 12);
    CHECK(course->learners_count == 1);
    CHECK(course->sections == std::vector<std::int64_t>{1});

    stub.overrides["/api/courses"] = {
        http::response::text(200, R"({"meta":{},"courses":[]})", "application/json")};
    CHECK(fetch_course().error().code == stepik_errc::not_found);
}
