// A sandbox that runs inside a test, on a real socket, with a clock of its own.
#pragma once

#include "coursegate/http/client.hpp"
#include "handlers/routes.hpp"
#include "tests/sample.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::sandbox {

class sandbox_fixture
{
public:
    using json = nlohmann::ordered_json;

    sandbox_fixture() : client_(loop.get_executor(), client_settings())
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await server_.start();
            co_await injector_.start();
            co_await webhooks_.start();
            co_await payment_webhooks_.start();
        });
    }
    ~sandbox_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> {
            co_await payment_webhooks_.stop();
            co_await webhooks_.stop();
            co_await injector_.stop();
            co_await server_.stop();
        });
    }

    struct test_response
    {
        bool arrived = false;
        std::optional<base::error> error;
        int status = 0;
        http::headers headers;
        std::string body;
        json value; // of a JSON body
    };

    test_response send(const std::string& method, const std::string& target, const std::string& body = {},
        const std::vector<std::pair<std::string, std::string>>& headers = {},
        std::chrono::milliseconds deadline = std::chrono::seconds(10), bool accept_gzip = false)
    {
        auto request = make_request(method, target, body);
        request.deadline = deadline;
        request.accept_gzip = accept_gzip;
        for (const auto& [name, value] : headers)
            request.headers.set(name, value);
        return testkit::run(loop, [this, request] { return send_async(request); });
    }

    // For calls side by side.
    http::client_request make_request(
        const std::string& method, const std::string& target, const std::string& body = {}) const
    {
        http::client_request request;
        request.method = method;
        request.url = "http://127.0.0.1:" + std::to_string(server_.port()) + target;
        request.body = body;
        return request;
    }
    async::task<test_response> send_async(http::client_request request)
    {
        test_response out;
        auto response = co_await client_.send(std::move(request));
        if (!response) {
            out.error = response.error();
            co_return out;
        }
        out.arrived = true;
        out.status = response->status;
        out.headers = response->headers;
        out.body = std::move(response->body);
        out.value = json::parse(out.body, nullptr, false);
        co_return out;
    }

    // Stepik, with the author's token.
    test_response get_from_stepik(const std::string& target)
    {
        return send("GET", target, {}, {{"Authorization", "Bearer " + stepik_access_token()}});
    }

    std::string stepik_access_token(
        const std::string& client = "sandbox-client", const std::string& secret = "sandbox-secret")
    {
        auto& cached = tokens_[client];
        if (cached.empty())
            cached = send("POST", "/oauth2/token/",
                "grant_type=client_credentials&client_id=" + client + "&client_secret=" + secret,
                {{"Content-Type", "application/x-www-form-urlencoded"}})
                         .value["access_token"]
                         .get<std::string>();
        return cached;
    }

    // Boomstream as our client calls it: POST, JSON, Bearer, ver 1.2.
    test_response call_boomstream(
        const std::string& method, json body, const std::string& key = "sandbox-key")
    {
        body["ver"] = "1.2";
        return send("POST", "/api/" + method, body.dump(),
            {{"Authorization", "Bearer " + key}, {"Content-Type", "application/json"}});
    }

    // A bot's call as most libraries send it: POST, JSON.
    static std::string bot_method_path(const std::string& method)
    {
        return "/bot" + std::string(telegram::messenger::first_bot_token) + "/" + method;
    }
    test_response call_bot(const std::string& method, const json& body = json::object())
    {
        return send("POST", bot_method_path(method), body.dump(), {{"Content-Type", "application/json"}});
    }

    test_response call_control(const std::string& method, const std::string& path, const json& body = nullptr)
    {
        return send(method, "/control/" + path, body.is_null() ? std::string() : body.dump());
    }

    std::vector<std::int64_t> add_students(int count, json extra_fields = json::object())
    {
        extra_fields["count"] = count;
        std::vector<std::int64_t> out;
        const auto created = call_control("POST", "students", extra_fields);
        for (const auto& s : created.value.at("students"))
            out.push_back(s["user"].get<std::int64_t>());
        return out;
    }

    boost::asio::io_context loop;
    testkit::fake_clock clock{base::parse_iso8601("2026-01-02T03:04:05.678Z").value()};
    world state{clock, sample_data()};

private:
    static http::client_settings client_settings()
    {
        http::client_settings out;
        out.circuit_after = 1'000'000; // faults are what is tested
        return out;
    }

    fault_injector injector_{state};
    stepik_api stepik_{state};
    boomstream_api boomstream_{state};
    telegram_webhooks webhooks_{loop.get_executor(), state, injector_.waiting()};
    telegram_api telegram_{state, injector_.waiting(), webhooks_};
    payment_webhooks payment_webhooks_{loop.get_executor(), state, injector_.waiting()};
    http::server server_{loop.get_executor(), server_settings("127.0.0.1", 0),
        routes(state, injector_, stepik_, boomstream_, telegram_, payment_webhooks_)};
    http::client client_;
    std::map<std::string, std::string> tokens_;
};

// The Telegram IDs of two users.
inline constexpr std::int64_t ann = 7'000'000'001, bob = 7'000'000'002;

} // namespace coursegate::sandbox
