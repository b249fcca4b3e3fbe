#include "coursegate/async/signal.hpp"
#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

// A bot with a webhook: a server that records updates, and responds as the test wants.
struct webhook_fixture : sandbox_fixture
{
    webhook_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await hook.start(); });
        call_control("PUT", "settings", {{"telegram_time_scale", 100}});
        for (const auto id : {ann, bob})
            call_control("POST", "telegram/users", {{"user", id}});
    }
    ~webhook_fixture()
    {
        end.set();
        testkit::run(loop, [this]() -> async::task<void> { co_await hook.stop(); });
    }

    test_response set_webhook(json extra_fields = json::object())
    {
        clock.advance(1s);
        extra_fields["url"] = "http://127.0.0.1:" + std::to_string(hook.port()) + "/hook";
        return call_bot("setWebhook", extra_fields);
    }
    void send_as_user(std::int64_t user_id, const std::string& text)
    {
        call_control("POST", "telegram/send", {{"user", user_id}, {"text", text}});
    }
    // The texts received by then, in order.
    std::vector<std::string> wait_for_texts(std::size_t count)
    {
        const auto enough = [&] { return received.size() >= count; };
        const bool has_arrived = testkit::run(loop, [&] { return testkit::eventually_async(5s, enough); });
        CHECK(has_arrived);
        std::vector<std::string> out;
        for (const auto& u : received)
            out.push_back(u["message"]["text"]);
        return out;
    }
    json webhook_info() { return call_bot("getWebhookInfo").value["result"]; }

    std::vector<json> received;
    std::string secret;
    int silent = 0; // so many calls get no response
    async::signal end{loop.get_executor()};
    std::function<http::response(const json&)> reply = [](const json&) {
        return http::response::text(200, "");
    };

    async::task<http::response> receive_update(const http::request& request)
    {
        secret = request.headers.get("X-Telegram-Bot-Api-Secret-Token").value_or("");
        received.push_back(json::parse(request.body));
        auto out = reply(received.back());
        if (silent-- > 0) {
            const bool is_end = co_await end.wait_for(1h);
            CHECK(is_end);
        }
        co_return out;
    }
    http::server hook{loop.get_executor(), {},
        {{"POST", "/hook", [this](http::request& request) { return receive_update(request); }}}};
};

using strings = std::vector<std::string>;

} // namespace

TEST_CASE("a webhook gets each queued and each new update once, with its secret")
{
    webhook_fixture sandbox;
    sandbox.send_as_user(ann, "before");
    CHECK(sandbox.set_webhook({{"secret_token", "s-1"}}).value["description"] == "Webhook was set");
    CHECK(sandbox.wait_for_texts(1) == strings{"before"});
    sandbox.send_as_user(ann, "after");
    CHECK(sandbox.wait_for_texts(2) == strings{"before", "after"});
    CHECK(sandbox.secret == "s-1");
    CHECK(sandbox.webhook_info()["pending_update_count"] == 0);
    CHECK(sandbox.set_webhook({{"secret_token", "s-1"}}).value["description"] == "Webhook is already set");

    // A response may be a call.
    sandbox.reply = [](const json& update) {
        return http::response::json(
            200, json{{"method", "sendMessage"}, {"chat_id", update["message"]["chat"]["id"]},
                     {"text", "I heard"}});
    };
    sandbox.send_as_user(ann, "hear?");
    sandbox.wait_for_texts(3);
    const auto answered = [&] { return !sandbox.state.messenger.ledger.empty(); };
    CHECK(testkit::run(sandbox.loop, [&] { return testkit::eventually_async(5s, answered); }));
    CHECK(sandbox.state.messenger.ledger[0].text == "I heard");

    CHECK(sandbox.call_bot("deleteWebhook").value["description"] == "Webhook was deleted");
    CHECK(sandbox.call_bot("deleteWebhook").value["description"] == "Webhook is already deleted");
    sandbox.send_as_user(ann, "polled");
    CHECK(sandbox.call_bot("getUpdates").value["result"][0]["message"]["text"] == "polled");
}

TEST_CASE("a failing webhook receives an update again, and holds up only that chat")
{
    webhook_fixture sandbox;
    int failures = 3;
    sandbox.reply = [&](const json& update) {
        const bool fails = update["message"]["text"] == "first" && failures-- > 0;
        return http::response::text(fails ? 500 : 200, "");
    };
    sandbox.set_webhook();
    const auto began = std::chrono::steady_clock::now();
    sandbox.send_as_user(ann, "first");
    sandbox.send_as_user(ann, "second");
    sandbox.send_as_user(bob, "other");
    // The retries come at once, then after 2 and 4 seconds, which the time scale makes 20 and 40 ms.
    const auto received = sandbox.wait_for_texts(6);
    CHECK(std::chrono::steady_clock::now() - began >= 60ms);
    CHECK(std::ranges::count(received, "first") == 4);
    CHECK(received.back() == "second");
    CHECK(std::ranges::find(received, "other") != received.end());
    CHECK(sandbox.webhook_info()["last_error_message"] == "Wrong response from the webhook: 500");
}

TEST_CASE("a webhook that times out after a minute receives the update again")
{
    webhook_fixture sandbox;
    sandbox.call_control("PUT", "settings", {{"telegram_time_scale", 600}});
    sandbox.silent = 1;
    sandbox.set_webhook();
    sandbox.send_as_user(ann, "hello?");
    CHECK(sandbox.wait_for_texts(2) == strings{"hello?", "hello?"});
}

TEST_CASE("a webhook that is gone for 23 hours is disabled")
{
    webhook_fixture sandbox;
    sandbox.reply = [](const json&) { return http::response::text(410, ""); };
    sandbox.set_webhook();
    sandbox.send_as_user(ann, "anybody?");
    sandbox.wait_for_texts(2);
    CHECK(sandbox.webhook_info()["url"] != "");
    sandbox.clock.advance(23h);
    const auto is_given_up = [&] {
        return !sandbox.state.messenger.find_bot(telegram::messenger::first_bot)->webhook;
    };
    CHECK(testkit::run(sandbox.loop, [&] { return testkit::eventually_async(5s, is_given_up); }));
    CHECK(sandbox.call_bot("getUpdates").value["result"].size() == 1); // an hour is left to poll it
}
