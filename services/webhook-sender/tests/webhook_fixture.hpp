// Course 5 with its author Clara, her endpoint, and a webhook-sender of one test: a database of its own, logged in as
// the daemon's own role.
#pragma once

#include "domain/webhook.hpp"
#include "handlers/sender.hpp"
#include "routes.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/fake_gateway.hpp"

#include <nlohmann/json.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::webhook_sender::tests {

using namespace std::chrono_literals;

// A webhook endpoint that records requests and sends scripted responses.
class test_endpoint
{
public:
    struct request
    {
        std::string id;
        std::string body;
        http::headers headers;

        int stepik_user_id() const { return nlohmann::json::parse(body)["stepik_user_id"]; }
    };

    explicit test_endpoint(boost::asio::io_context& loop)
        : loop_(loop), server_(loop.get_executor(), quiet_settings(),
                           {{"POST", "/hook", [this](http::request& request) { return handle(request); }}})
    {
        testkit::run(loop_, [this] { return server_.start(); });
    }
    ~test_endpoint()
    {
        is_stalled = false;
        testkit::run(loop_, [this] { return server_.stop(); });
    }

    std::string url() const { return "http://127.0.0.1:" + std::to_string(server_.port()) + "/hook"; }

    std::vector<request> requests;
    std::function<int(const request&)> respond = [](const request&) { return 204; };
    bool is_stalled = false; // withholds responses while true
    int max_concurrent = 0;

private:
    static http::server_settings quiet_settings()
    {
        http::server_settings s;
        s.access_log = false;
        return s;
    }

    async::task<http::response> handle(http::request& request)
    {
        requests.push_back({request.headers.get("webhook-id").value_or(""), request.body, request.headers});
        const auto status = respond(requests.back());
        max_concurrent = std::max(max_concurrent, ++concurrent_);
        co_await testkit::eventually_async(20s, [this] { return !is_stalled; });
        --concurrent_;
        co_return http::response::text(status, "said " + std::to_string(status));
    }

    boost::asio::io_context& loop_;
    int concurrent_ = 0;
    http::server server_;
};

class webhook_fixture : public testkit::database
{
public:
    webhook_fixture()
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext,"
            " default_subscription) select n, 'Course ' || n, 'admin', 'x', 'x', 'GROUP' from unnest('{5,6}'::int[]) n");
        clara = add_member("clara@example.net", 5);
        testkit::run(loop, [this]() -> async::task<void> {
            co_await pool.start();
            co_await server.start();
        });
        gateway.forward_to(server);
    }
    ~webhook_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server.stop();
            co_await pool.stop();
        });
    }

    // Adds an author of that course; with 0, a user without a role.
    visitor add_member(const std::string& email, std::int64_t course = 0)
    {
        visitor out;
        out.user_id = base::new_uuid();
        out.email = email;
        out.language = "en";
        out.time_zone = "UTC";
        out.csrf = "csrf-of-" + email;
        const auto id = base::to_string(out.user_id);
        sql("insert into accounts.users (id, email, locale) values ('" + id + "', '" + email + "', 'en')");
        if (course != 0) {
            out.roles = {"author"};
            out.authors_of = {course};
            sql("insert into accounts.user_roles (user_id, role, course_id) values ('" + id +
                "', 'author', " + std::to_string(course) + ")");
        }
        return out;
    }

    // The API's response to call_api(), which uses the admin token.
    struct reply
    {
        int status = 0;
        nlohmann::json body;
        // "409 too_many_webhooks url"
        std::string error_summary() const
        {
            return std::to_string(status) + " " + body.value("error", "") + " " + body.value("field", "");
        }
    };
    reply call_api(const std::string& method, const std::string& target, const nlohmann::json& body = nullptr)
    {
        const auto response =
            gateway.call(testkit::admin_token_visitor(), method, target, body.is_null() ? "" : body.dump());
        return {response.status, nlohmann::json::parse(response.text, nullptr, false)};
    }
    nlohmann::json create_by_api(const test_endpoint& receiver)
    {
        const auto response =
            call_api("POST", "/v1/webhooks", {{"url", receiver.url()}, {"types", {"lesson_passed"}}});
        REQUIRE(response.status == 201);
        return response.body;
    }

    // Clara creates a webhook on the page. Returns the path of the webhook's page.
    std::string create_on_page()
    {
        const auto response = gateway.post(clara, "/admin/webhooks",
            {{"nonce", new_idempotency_key()}, {"url", endpoint.url()}, {"course", "5"},
                {"type-lesson_passed", "on"}});
        INFO(response.text);
        REQUIRE(response.status == 200);
        const auto path_start = response.text.find("/admin/webhooks/");
        return response.text.substr(path_start, response.text.find('"', path_start) - path_start);
    }
    static std::string new_idempotency_key() { return base::to_string(base::new_uuid()); }

    // As web-gateway writes it into the event log; its id.
    std::string log_event(int student, int course = 5, const std::string& type = "lesson_passed")
    {
        const auto id = base::to_string(base::new_uuid());
        const nlohmann::json event{{"id", id}, {"type", type}, {"time", "2026-01-02T03:04:05.678901Z"},
            {"data", {{"course_id", course}, {"stepik_user_id", student}}}};
        sql("insert into accounts.event_log (event_id, type, event) values ('" + id + "', '" + type + "', '" +
            event.dump() + "')");
        return id;
    }

    std::int64_t count_rows(const std::string& from) { return query_number("select count(*) from " + from); }
    std::int64_t count_deliveries(const std::string& condition)
    {
        return count_rows("webhooks.deliveries where " + condition);
    }
    // Skips the retry delay.
    void make_retries_due() { sql("update webhooks.deliveries set due_at = now() where due_at > now()"); }
    // The data of the outbox's newest event of that type.
    nlohmann::json last_event(const std::string& type)
    {
        const auto body = query_value(
            "select body from webhooks.outbox where type = '" + type + "' order by id desc limit 1");
        return nlohmann::json::parse(body).at("data");
    }

    boost::asio::io_context loop;
    db::pool pool{loop.get_executor(), settings_as("webhook-sender")};
    base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    site::pages pages;
    context shared{pool, keys, pages, true}; // programs of tests are on loopback
    testkit::fake_gateway gateway{loop};
    site::inner_server server{
        loop.get_executor(), slices::find("webhook-sender"), gateway.settings(), pages, routes(shared)};
    visitor clara;
    test_endpoint endpoint{loop};
};

// A sender instance with its own connections.
class running_sender
{
public:
    explicit running_sender(webhook_fixture& fixture)
        : loop_(fixture.loop), db_(fixture.loop.get_executor(), fixture.settings_as("webhook-sender")),
          sender_(fixture.loop.get_executor(), db_, fixture.keys, true)
    {
        testkit::run(loop_, [this]() -> async::task<void> {
            co_await db_.start();
            co_await sender_.start();
        });
    }
    ~running_sender()
    {
        testkit::run(loop_, [this]() -> async::task<void> {
            co_await sender_.stop();
            co_await db_.stop();
        });
    }

    void run_until(const std::function<bool()>& condition)
    {
        testkit::run(loop_, [&]() -> async::task<void> {
            sender_.wake();
            const bool in_time = co_await testkit::eventually_async(20s, condition);
            CHECK(in_time);
        });
    }

private:
    boost::asio::io_context& loop_;
    db::pool db_;
    sender sender_;
};

} // namespace coursegate::webhook_sender::tests
