// The API as web-gateway calls it: legacy and current workers, and buyers' clients. Every response is validated
// against openapi.yaml.
#include "homework_fixture.hpp"

#include "handlers/context.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/avoid_midnight.hpp"
#include "coursegate/testkit/fake_gateway.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

namespace {

class api_fixture : public homework_fixture
{
public:
    api_fixture()
    {
        clara.user_id = base::new_uuid();
        clara.language = "en";
        clara.time_zone = "UTC";
        clara.roles = {"author"};
        clara.authors_of = {5};
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await work.start();
            co_await server.start();
        });
        gateway.forward_to(server);
    }
    ~api_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await work.stop();
            co_await pool.stop();
        });
    }

    // An API client of Clara's, with its own key.
    site::visitor add_api_client() const
    {
        auto out = clara;
        out.api_key_id = base::new_uuid();
        return out;
    }
    // Returns the response, after validating its status and schema against `path` in openapi.yaml.
    nlohmann::json call_api(const site::visitor& viewer, const std::string& method, const std::string& target,
        const std::string& path, int status, const nlohmann::json& body = nullptr)
    {
        const auto reply = gateway.call(viewer, method, target, body.is_null() ? std::string() : body.dump());
        INFO(method << " " << target << ": " << reply.text);
        CHECK(reply.status == status);
        auto response = nlohmann::json::parse(reply.text, nullptr, false);
        CHECK(api.validate_response(method, path, reply.status, response) == "");
        return response;
    }
    nlohmann::json post_report(const site::visitor& viewer, const nlohmann::json& task,
        const std::string& action, int status, nlohmann::json report_json = nlohmann::json::object())
    {
        report_json["token"] = task["token"];
        return call_api(viewer, "POST", "/v1/tasks/" + task["task_id"].get<std::string>() + "/" + action,
            "/v1/tasks/{task_id}/" + action, status, report_json);
    }

    const testkit::openapi api{"services/fulfilment/openapi.yaml"};
    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("fulfilment")};
    base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    site::pages pages;
    task_queue work{loop.get_executor(), pool};
    context ctx{pool, keys, pages, work};
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("fulfilment"), gateway.settings(), pages, routes(ctx)};
    site::visitor clara;
};

} // namespace

TEST_CASE("a worker leases a task, extends the lease and reports the result; another worker's report is "
          "rejected")
{
    api_fixture fixture;
    fixture.add_tasks(2);
    const auto reviewer = fixture.add_api_client();
    const auto leased_tasks = fixture.call_api(reviewer, "POST", "/v1/tasks/lease", "/v1/tasks/lease", 200,
        {{"max_tasks", 1}, {"worker", "reviewer-1"}});
    REQUIRE(leased_tasks["tasks"].size() == 1);
    const auto task = leased_tasks["tasks"][0];
    fixture.post_report(reviewer, task, "extend", 200);
    fixture.post_report(fixture.add_api_client(), task, "complete", 409, {{"result", "stolen"}});
    fixture.post_report(reviewer, task, "complete", 200, {{"result", "good"}});
    fixture.post_report(reviewer, task, "complete", 200, {{"result", "good"}});
    CHECK(fixture.post_report(reviewer, task, "complete", 409, {{"result", "better"}})["error"] ==
          "task_state");

    const auto other = fixture.call_api(
        reviewer, "POST", "/v1/tasks/lease", "/v1/tasks/lease", 200, {{"max_tasks", 5}})["tasks"][0];
    fixture.post_report(reviewer, other, "fail", 200, {{"reason", "no access"}, {"retry", false}});
    const auto task_path = "/v1/tasks/" + other["task_id"].get<std::string>();
    CHECK(fixture.call_api(fixture.clara, "GET", task_path, "/v1/tasks/{task_id}", 200)["result"] ==
          "no access");
    fixture.call_api(fixture.clara, "POST", task_path + "/retry", "/v1/tasks/{task_id}/retry", 200);
    fixture.call_api(fixture.clara, "POST", task_path + "/cancel", "/v1/tasks/{task_id}/cancel", 200,
        {{"reason", "the page is gone"}});
    fixture.call_api(fixture.clara, "POST", task_path + "/cancel", "/v1/tasks/{task_id}/cancel", 409,
        {{"reason", "the page is gone"}});
    CHECK(fixture.call_api(fixture.clara, "GET", "/v1/tasks?state=done", "/v1/tasks", 200)["tasks"].size() ==
          1);
    const auto numbers =
        fixture.call_api(fixture.clara, "GET", "/v1/tasks/statistics", "/v1/tasks/statistics", 200);
    CHECK(numbers["workers"][0]["name"] == "reviewer-1");
    CHECK(numbers["tasks"]["cancelled"] == 1);
}

TEST_CASE("a user who may edit no course can neither lease nor see tasks")
{
    api_fixture fixture;
    fixture.add_tasks(1);
    auto outsider = fixture.add_api_client();
    outsider.authors_of = {6};
    CHECK(fixture
            .call_api(
                outsider, "POST", "/v1/tasks/lease", "/v1/tasks/lease", 200, {{"max_tasks", 5}})["tasks"]
            .empty());
    CHECK(fixture.call_api(outsider, "GET", "/v1/tasks", "/v1/tasks", 200)["tasks"].empty());
    fixture.call_api(outsider, "GET",
        "/v1/tasks/" + fixture.query_value("select task_id from fulfilment.tasks"), "/v1/tasks/{task_id}",
        404);
    outsider.roles = {};
    outsider.authors_of = {};
    fixture.call_api(outsider, "POST", "/v1/tasks/lease", "/v1/tasks/lease", 403);
}

TEST_CASE("a long-polling worker is woken when a task arrives")
{
    api_fixture fixture;
    const auto anna = fixture.add_buyer();
    fixture.sell_package(anna);
    std::vector<task> leased_tasks;
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        async::task_group waiting(fixture.loop.get_executor());
        waiting.spawn("worker", [&]() -> async::task<void> {
            const lease_filter any;
            const lease_request params{fixture.wanda, 1};
            leased_tasks = co_await fixture.work.wait_and_lease_tasks(any, params, std::chrono::seconds(20));
        });
        co_await testkit::yield();
        fixture.submit_homework(anna);
        fixture.work.wake_waiting_workers(); // what main() does for a NOTIFY
        co_await waiting.close(/*cancel=*/false);
    });
    CHECK(leased_tasks.size() == 1);
}

// tests/support/legacy_worker.py has the examples of that system's documentation, and the rejections.
TEST_CASE("legacy workers list tasks and report each of their statuses")
{
    api_fixture fixture;
    fixture.add_tasks(6);
    fixture.sql(
        "update fulfilment.tasks set address = (array['https://youtu.be/x', 'https://www.instagram.com/p/x',"
        " 'https://vm.tiktok.com/x', 'https://t.me.example.org/x', '', 'https://t.me/x/1'])[number]");
    const auto old = fixture.add_api_client();
    const auto list = [&](const site::visitor& viewer, const std::string& query) {
        return fixture.call_api(
            viewer, "GET", "/api/tasks/pending?" + query, "/api/tasks/pending", 200)["tasks_sent"];
    };
    const auto tasks = list(old, "limit=5&unknown=1");
    std::string platforms;
    for (const auto& t : tasks)
        platforms += t["post_data"]["platform"].get<std::string>() + " ";
    REQUIRE(platforms == "youtube instagram tiktok other other ");
    CHECK(list(old, "limit=5") == tasks); // a repeated call lists the same: a response may be lost
    CHECK(list(fixture.add_api_client(), "limit=1000").size() == 1);

    // "<HTTP status> <the task's state> <what the buyer reads>"
    const auto put = [&](int ordinal, const std::string& body) {
        const auto id = tasks[ordinal]["task_id"].get<std::string>();
        const auto response = fixture.gateway.call(old, "PUT", "/api/tasks/" + id + "/status", body);
        return std::to_string(response.status) + " " +
               fixture.query_value(
                   "select state || ' ' || left(result, 60) from fulfilment.task_rows where task_id = '" +
                   id + "'");
    };
    CHECK(put(0, R"({"status": "created"})") == "200 leased ");
    CHECK(put(1, R"({"status": "sent", "external_task_id": 7})") == "200 leased ");
    CHECK(put(2, R"({"status": "processing"})") == "200 leased ");
    CHECK(list(old, "").size() == 2); // the worker has the first three
    const std::string done =
        R"({"status": "completed", "response_data": {"z": "a\nb", "a": {"l": [1, true]}, "n": null}})";
    CHECK(put(0, done) == "200 done z: a b\na.l.1: 1\na.l.2: true");
    CHECK(put(0, done).starts_with("200 done"));
    CHECK(put(0, R"({"status": "failed"})").starts_with("409 done"));
    CHECK(put(1, R"({"status": "failed", "response_data": {"error": "closed"}})") ==
          "200 waiting error: closed");
    CHECK(put(2, R"({"status": "cancelled"})").starts_with("200 cancelled"));
    CHECK(put(2, R"({"status": "cancelled"})").starts_with("200 cancelled"));
    CHECK(put(3, R"({"status": "paused"})") == "400 leased ");
    CHECK(put(3, R"({"status": "completed", "response_data": "text"})") == "400 leased ");
    fixture.advance_time("11 minutes");
    fixture.expire_leases();
    CHECK(put(3, R"({"status": "completed", "response_data": {"long": ")" + std::string(20'000, 'x') + "\"}}")
            .starts_with("200 done long: xxx"));

    auto numbers = fixture.call_api(fixture.clara, "GET", "/api/stats/admin", "/api/stats/admin", 200);
    CHECK(numbers ==
          nlohmann::json::parse(R"({"total_users": 3, "active_users": 3, "total_orders": 0, "paid_orders": 0,
        "total_revenue": 0, "total_posts": 6, "active_posts": 3, "completed_posts": 2, "packages_count": 1, "recent_orders": []})"));
    fixture.advance_time("31 days");
    CHECK(fixture.call_api(
              fixture.clara, "GET", "/api/stats/admin", "/api/stats/admin", 200)["active_users"] == 0);
    fixture.clara.authors_of = {6};
    CHECK(fixture.call_api(
              fixture.clara, "GET", "/api/stats/admin", "/api/stats/admin", 200)["total_posts"] == 0);
}

TEST_CASE("a task that legacy workers only list never becomes a dead letter")
{
    api_fixture fixture;
    fixture.add_tasks(1);
    for (int i = 0; i < 5; ++i) {
        CHECK(fixture
                  .call_api(fixture.add_api_client(), "GET", "/api/tasks/pending", "/api/tasks/pending",
                      200)["tasks_sent"]
                  .size() == 1);
        fixture.advance_time("11 minutes");
        fixture.expire_leases();
    }
    CHECK(fixture.query_value("select state || failed_attempt_count from fulfilment.tasks") == "waiting0");
}

TEST_CASE(
    "a package can't take the id of another slice's item, even of one that is not sold yet", "[with-rewards]")
{
    api_fixture fixture;
    fixture.sql(
        "insert into rewards.exams values (gen_random_uuid(), 6, 'Final', 1, 10, 70, 1, 0);"
        "insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role, is_sold)"
        " select gen_random_uuid(), '{6}', 'en', '', '', '', '', is_sold from unnest('{t, f}'::bool[]) is_sold");
    for (const auto* const item : {"select exam_id from rewards.exams",
             "select template_id from rewards.certificate_templates where is_sold",
             "select template_id from rewards.certificate_templates where not is_sold"})
        CHECK(
            fixture.call_api(fixture.clara, "PUT", "/v1/packages/" + fixture.query_value(item),
                "/v1/packages/{package_id}", 409,
                {{"course_id", 5}, {"title", "Mine"}, {"submissions_per_day", 2}})["field"] == "package_id");
}

TEST_CASE("a buyer's API client uses units, and sees when the next one is available")
{
    api_fixture fixture;
    testkit::avoid_midnight(std::chrono::hours(3));
    fixture.call_api(fixture.clara, "PUT", "/v1/packages/" + fixture.uuid_text(fixture.reviews.package_id),
        "/v1/packages/{package_id}", 200,
        {{"course_id", 5}, {"title", "Reviews"}, {"submissions_per_day", 2}, {"link_types", {"github"}},
            {"required_fields", {"Group"}}});
    CHECK(
        fixture.call_api(fixture.clara, "GET", "/v1/packages", "/v1/packages", 200)["packages"].size() == 1);
    const auto anna = fixture.add_buyer();
    fixture.sell_package(anna);
    site::visitor viewer;
    viewer.user_id = anna.user_id;
    viewer.time_zone = "Europe/Moscow";
    const auto use = [&](const nlohmann::json& more, int status) {
        nlohmann::json payload{{"package_id", fixture.uuid_text(fixture.reviews.package_id)},
            {"address", "github.com/anna/homework"}, {"fields", {{"Group", "B2"}}}};
        payload.update(more);
        return fixture.call_api(viewer, "POST", "/v1/me/submissions", "/v1/me/submissions", status, payload);
    };
    const auto nothing = nlohmann::json::object();
    CHECK(use({{"address", "example.org"}}, 400)["field"] == "address");
    CHECK(use({{"fields", {{"Grade", "5"}}}}, 400)["field"] == "fields.Grade");
    CHECK(use(nothing, 201)["left"] == 1);
    CHECK(fixture.call_api(viewer, "GET", "/v1/me/packages", "/v1/me/packages", 200)["packages"][0]["left"] ==
          1);
    use(nothing, 201);
    CHECK(use(nothing, 409)["next_submission_at"].is_string());
    CHECK(fixture.call_api(viewer, "GET", "/v1/me/submissions", "/v1/me/submissions", 200)["tasks"].size() ==
          2);
}
