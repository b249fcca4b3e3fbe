// A daemon in this process, with components that only keep a journal.
#include "coursegate/runtime/daemon.hpp"

#include "coursegate/async/signal.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/testkit/captured_log.hpp"
#include "coursegate/testkit/run.hpp"

#include "child_process.hpp"

#include <boost/asio/cancellation_state.hpp>
#include <boost/asio/this_coro.hpp>

#include <catch2/catch.hpp>

#include <nlohmann/json.hpp>

#include <atomic>
#include <csignal>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <thread>

using namespace coursegate;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;

namespace {

// What happened, in order; written on the daemon's thread, read on the test's.
class journal
{
public:
    void add(std::string entry)
    {
        const std::lock_guard held{lock_};
        all_.push_back(std::move(entry));
    }
    std::vector<std::string> all() const
    {
        const std::lock_guard held{lock_};
        return all_;
    }
    std::size_t count(const std::string& entry) const
    {
        const auto copy = all();
        return static_cast<std::size_t>(std::count(copy.begin(), copy.end(), entry));
    }

private:
    mutable std::mutex lock_;
    std::vector<std::string> all_;
};

class fake_component final : public async::component
{
public:
    fake_component(std::string name, journal& journal) : name_(std::move(name)), journal_(journal) {}

    std::string_view name() const override { return name_; }
    async::task<void> start() override
    {
        journal_.add("start " + name_);
        co_await async::sleep_for(start_takes);
        if (!start_error.empty())
            throw std::runtime_error(start_error);
        journal_.add("started " + name_);
    }
    async::task<void> stop() override
    {
        journal_.add("stop " + name_);
        co_await async::sleep_for(stop_takes);
        if (stop_fails)
            throw std::runtime_error("could not stop");
        journal_.add("stopped " + name_);
    }
    async::health check() const override
    {
        async::health health;
        health.ok = ok;
        health.detail = ok ? "" : "the other side is gone";
        return health;
    }

    std::chrono::microseconds start_takes{1ms};
    std::chrono::microseconds stop_takes{1ms};
    std::string start_error;
    bool stop_fails = false;
    std::atomic<bool> ok{true};

private:
    std::string name_;
    journal& journal_;
};

runtime::settings quick_settings()
{
    runtime::settings settings;
    settings.service = "test-daemon";
    settings.admin_host = "127.0.0.1";
    settings.log_level = "info";
    settings.instance = "here:1:1";
    settings.tick_grace = 60ms;
    settings.stop_limit = 5s;
    return settings;
}

// run() on a thread of its own, as main would; stopped and joined at the end of the test.
class running_daemon
{
public:
    explicit running_daemon(runtime::daemon& daemon)
        : daemon_(daemon), thread_([this] { code_ = daemon_.run(); })
    {}
    ~running_daemon() { stop(); }
    running_daemon(const running_daemon&) = delete;
    int stop()
    {
        if (thread_.joinable()) {
            daemon_.request_stop();
            thread_.join();
        }
        return code_;
    }
    int wait() // somebody else stops it
    {
        thread_.join();
        return code_;
    }

private:
    runtime::daemon& daemon_;
    int code_ = -1;
    std::thread thread_;
};

struct admin_response
{
    int status = 0;
    std::string body;
};

admin_response call_admin_port(
    int port, const std::string& method, const std::string& path, const std::string& body = {})
{
    boost::asio::io_context loop;
    http::client client{loop.get_executor()};
    admin_response out;
    testkit::run(loop, [&]() -> async::task<void> {
        http::client_request request;
        request.method = method;
        request.url = "http://127.0.0.1:" + std::to_string(port) + path;
        request.body = body;
        const auto received = co_await client.send(std::move(request));
        if (received.has_value()) {
            out.status = received->status;
            out.body = received->body;
        }
    });
    return out;
}

std::optional<nlohmann::json> line_with_message(const testkit::captured_log& log, const std::string& message)
{
    for (const auto& line : log.lines())
        if (auto parsed = nlohmann::json::parse(line); parsed["message"] == message)
            return parsed;
    return std::nullopt;
}

} // namespace

TEST_CASE("components start in order, timers last, and stop in reverse")
{
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component first{"a", journal};
    fake_component second{"b", journal};
    fake_component third{"c", journal};
    daemon.run_periodically(1h, "timer", [&]() -> async::task<void> {
        journal.add("tick");
        co_return;
    });
    daemon.background().spawn("background", [&]() -> async::task<void> {
        const std::shared_ptr<void> on_exit(nullptr, [&](void*) { journal.add("background ended"); });
        co_await async::sleep_for(1h);
    });
    daemon.start_in_order({first, second, third});
    running_daemon running{daemon};
    REQUIRE(testkit::eventually(20s, [&] { return journal.count("tick") == 1; }));
    CHECK(running.stop() == 0);
    CHECK(journal.all() == std::vector<std::string>{"start a", "started a", "start b", "started b", "start c",
                               "started c", "tick", "background ended", "stop c", "stopped c", "stop b",
                               "stopped b", "stop a", "stopped a"});
}

TEST_CASE("a component that can't start ends the start with one message, and what was started is stopped")
{
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component first{"a", journal};
    fake_component second{"b", journal};
    fake_component c{"c", journal};
    second.start_error = "connection refused";
    CHECK_THROWS_WITH(daemon.start_in_order({first, second, c}), "b failed to start: connection refused");
    CHECK(journal.all() == std::vector<std::string>{"start a", "started a", "start b", "stop b", "stopped b",
                               "stop a", "stopped a"});
}

TEST_CASE("an admin port that is in use is reported")
{
    runtime::daemon first{quick_settings()};
    first.start_in_order({});
    auto same = quick_settings();
    same.admin_port = first.admin_port();
    runtime::daemon second{same};
    CHECK_THROWS_WITH(second.start_in_order({}),
        Contains(std::to_string(same.admin_port) + " (HOST, ADMIN_PORT): Address already in use"));
    CHECK_THROWS_AS(runtime::daemon{same}.start_in_order({}), base::bad_configuration);
    running_daemon running{first};
    CHECK(running.stop() == 0);
}

TEST_CASE("ready turns 503 with the reason while a component is not ok")
{
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component component{"broker", journal};
    daemon.start_in_order({component});
    running_daemon running{daemon};
    const int port = daemon.admin_port();
    CHECK(call_admin_port(port, "GET", "/live").status == 200);
    CHECK(call_admin_port(port, "GET", "/ready").status == 200);
    component.ok = false;
    const auto not_ready = call_admin_port(port, "GET", "/ready");
    CHECK(not_ready.status == 503);
    CHECK(not_ready.body == "broker: the other side is gone\n");
    CHECK(call_admin_port(port, "GET", "/live").status == 200);
    component.ok = true;
    CHECK(call_admin_port(port, "GET", "/ready").status == 200);
    CHECK(call_admin_port(port, "GET", "/nothing").status == 404);
}

TEST_CASE("ready turns 503 while a timer's last good tick is too old, naming it and its error")
{
    runtime::daemon daemon{quick_settings()};
    std::atomic<bool> works{true};
    std::atomic<int> ticks{0};
    daemon.run_periodically(5ms, "sweep", [&]() -> async::task<void> {
        ++ticks;
        if (!works)
            throw std::runtime_error("Stepik is on holiday");
        co_return;
    });
    daemon.start_in_order({});
    running_daemon running{daemon};
    const int port = daemon.admin_port();
    REQUIRE(testkit::eventually(20s, [&] { return ticks > 3; }));
    CHECK(testkit::eventually(20s, [&] { return call_admin_port(port, "GET", "/ready").status == 200; }));
    works = false;
    admin_response last;
    REQUIRE(testkit::eventually(
        10s, [&] { return (last = call_admin_port(port, "GET", "/ready")).status == 503; }));
    CHECK_THAT(last.body, Contains("timer sweep: last successful tick") && Contains("Stepik is on holiday"));
    const int before = ticks;
    REQUIRE(testkit::eventually(20s, [&] { return ticks > before + 3; })); // failing does not end a timer
    works = true;
    CHECK(testkit::eventually(10s, [&] { return call_admin_port(port, "GET", "/ready").status == 200; }));
}

TEST_CASE("ready turns 503 while a tick hangs")
{
    runtime::daemon daemon{quick_settings()};
    daemon.run_periodically(5ms, "stuck", []() -> async::task<void> { co_await async::sleep_for(1h); });
    daemon.start_in_order({});
    auto* const settings = &daemon.configuration();
    CHECK(settings->service == "test-daemon");
    running_daemon running{daemon};
    admin_response last;
    CHECK(testkit::eventually(
        10s, [&] { return (last = call_admin_port(daemon.admin_port(), "GET", "/ready")).status == 503; }));
    CHECK_THAT(last.body, Contains("timer stuck"));
}

TEST_CASE("a tick that hangs is cancelled when the daemon stops")
{
    auto s = quick_settings();
    s.stop_limit = 90ms;
    runtime::daemon daemon{s};
    std::atomic<bool> began{false};
    daemon.run_periodically(1h, "stuck", [&]() -> async::task<void> {
        began = true;
        co_await async::sleep_for(1h);
    });
    daemon.start_in_order({});
    running_daemon running{daemon};
    REQUIRE(testkit::eventually(20s, [&] { return began.load(); }));
    CHECK(running.stop() == 0);
}

TEST_CASE("a tick in the middle of its work may finish when the daemon stops, before components do")
{
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component component{"a", journal};
    async::signal go{daemon.executor()};
    daemon.run_periodically(1h, "slow", [&]() -> async::task<void> {
        journal.add("tick");
        co_await go.wait_for(20s);
        journal.add("tock");
    });
    daemon.background().spawn("lets it go on when stopping", [&]() -> async::task<void> {
        const std::shared_ptr<void> on_exit(nullptr, [&](void*) { go.set(); });
        co_await async::sleep_for(1h);
    });
    daemon.start_in_order({component});
    running_daemon running{daemon};
    REQUIRE(testkit::eventually(20s, [&] { return journal.count("tick") == 1; }));
    CHECK(running.stop() == 0);
    CHECK(journal.all() ==
          std::vector<std::string>{"start a", "started a", "tick", "tock", "stop a", "stopped a"});
}

TEST_CASE("ticks of one timer never overlap")
{
    runtime::daemon daemon{quick_settings()};
    std::atomic<int> inside{0};
    std::atomic<int> peak{0};
    std::atomic<int> ticks{0};
    daemon.run_periodically(1ms, "busy", [&]() -> async::task<void> {
        peak = std::max(peak.load(), ++inside);
        co_await async::sleep_for(4ms); // takes time
        --inside;
        ++ticks;
    });
    daemon.start_in_order({});
    running_daemon running{daemon};
    REQUIRE(testkit::eventually(10s, [&] { return ticks > 10; }));
    CHECK(peak == 1);
}

TEST_CASE("an extra health check affects readiness, and one that throws counts as failed")
{
    runtime::daemon daemon{quick_settings()};
    std::atomic<int> mode{0};
    daemon.add_health_check("disk", [&] {
        if (mode == 2)
            throw std::runtime_error("can't look");
        async::health health;
        health.ok = mode == 0;
        health.detail = "full";
        return health;
    });
    daemon.start_in_order({});
    running_daemon running{daemon};
    CHECK(call_admin_port(daemon.admin_port(), "GET", "/ready").status == 200);
    mode = 1;
    CHECK(call_admin_port(daemon.admin_port(), "GET", "/ready").body == "disk: full\n");
    mode = 2;
    const auto thrown = call_admin_port(daemon.admin_port(), "GET", "/ready");
    CHECK(thrown.status == 503);
    CHECK_THAT(thrown.body, Contains("disk: health check failed: can't look"));
}

TEST_CASE("the log level changes on the admin port")
{
    const testkit::captured_log log;
    runtime::daemon daemon{quick_settings()};
    daemon.start_in_order({});
    running_daemon running{daemon};
    const int port = daemon.admin_port();
    CHECK(call_admin_port(port, "GET", "/log-level").body == "info\n");
    CHECK(call_admin_port(port, "PUT", "/log-level", "debug\n").status == 200);
    CHECK(log::current_level() == log::level::debug);
    const auto refused = call_admin_port(port, "PUT", "/log-level", "loud");
    CHECK(refused.status == 400);
    CHECK_THAT(refused.body, Contains("trace, debug, info, warning or error"));
    CHECK(log::current_level() == log::level::debug);
    CHECK(call_admin_port(port, "POST", "/log-level", "info").status == 405);
}

TEST_CASE("metrics show the process, the timers and the readiness")
{
    runtime::daemon daemon{quick_settings()};
    daemon.run_periodically(1h, "shown", []() -> async::task<void> { co_return; });
    daemon.start_in_order({});
    running_daemon running{daemon};
    admin_response response;
    CHECK(testkit::eventually(20s, [&] {
        response = call_admin_port(daemon.admin_port(), "GET", "/metrics");
        return response.body.contains("coursegate_ready 1") &&
               response.body.contains("coursegate_ticks_total{outcome=\"good\",timer=\"shown\"} 1");
    }));
    CHECK(response.status == 200);
    CHECK_THAT(response.body, Contains("process_resident_memory_bytes"));
}

TEST_CASE("the log says when the daemon is ready, how long that took, and when it has stopped")
{
    const testkit::captured_log log;
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component component{"broker", journal};
    component.ok = false;
    daemon.start_in_order({component});
    running_daemon running{daemon};
    REQUIRE(call_admin_port(daemon.admin_port(), "GET", "/ready").status == 503);
    CHECK_FALSE(line_with_message(log, "ready"));
    component.ok = true;
    REQUIRE(testkit::eventually(20s, [&] { return line_with_message(log, "ready").has_value(); }));
    const auto line = *line_with_message(log, "ready");
    CHECK(line["service"] == "test-daemon");
    CHECK(line["instance"] == "here:1:1");
    CHECK(line["ms"].get<int>() >= 0);
    CHECK(line["ms"].get<int>() < 300'000);
    CHECK(running.stop() == 0);
    CHECK(line_with_message(log, "stopped").has_value());
}

TEST_CASE("a component that does not stop in time is cancelled and does not keep the others from stopping")
{
    journal journal;
    auto s = quick_settings();
    s.stop_limit = 30ms;
    runtime::daemon daemon{s};
    fake_component first{"a", journal};
    fake_component second{"b", journal};
    fake_component third{"c", journal};
    second.stop_takes = 1h;
    third.stop_fails = true;
    const testkit::captured_log log;
    daemon.start_in_order({first, second, third});
    running_daemon running{daemon};
    CHECK(running.stop() == 0);
    CHECK(journal.count("stop b") == 1);
    CHECK(journal.count("stopped b") == 0);
    CHECK(journal.count("stopped a") == 1);
    CHECK(log.has("shutdown timed out"));
    CHECK(log.has("failed while stopping"));
}

TEST_CASE("a daemon asked to stop while it starts gives up the start and stops")
{
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component first{"a", journal};
    fake_component second{"b", journal};
    fake_component third{"c", journal};
    second.start_takes = 1h;
    std::thread other{[&] {
        testkit::eventually(20s, [&] { return journal.count("start b") == 1; });
        daemon.request_stop();
    }};
    daemon.start_in_order({first, second, third});
    other.join();
    CHECK(daemon.run() == 0);
    CHECK(journal.all() == std::vector<std::string>{"start a", "started a", "start b", "stop b", "stopped b",
                               "stop a", "stopped a"});
}

TEST_CASE("work that nobody waits for does not keep the daemon from ending")
{
    runtime::daemon daemon{quick_settings()};
    http::client client{daemon.executor()}; // keeps an idle connection and its timer
    daemon.start_in_order({});
    std::atomic<int> status{0};
    daemon.background().spawn("call", [&]() -> async::task<void> {
        http::client_request r;
        r.url = "http://127.0.0.1:" + std::to_string(daemon.admin_port()) + "/live";
        const auto received = co_await client.send(std::move(r));
        status = received.has_value() ? received->status : -1;
    });
    running_daemon running{daemon};
    REQUIRE(testkit::eventually(20s, [&] { return status != 0; }));
    CHECK(status == 200);
    const auto began = std::chrono::steady_clock::now();
    CHECK(running.stop() == 0);
    CHECK(std::chrono::steady_clock::now() - began < 4s);
}

TEST_CASE("a timer added after the start ticks")
{
    runtime::daemon daemon{quick_settings()};
    daemon.start_in_order({});
    std::atomic<int> ticks{0};
    daemon.run_periodically(1h, "late", [&]() -> async::task<void> {
        ++ticks;
        co_return;
    });
    running_daemon running{daemon};
    CHECK(testkit::eventually(20s, [&] { return ticks == 1; }));
}

TEST_CASE("SIGTERM drains and ends with 0")
{
    journal journal;
    runtime::daemon daemon{quick_settings()};
    fake_component a{"a", journal};
    daemon.start_in_order({a});
    running_daemon running{daemon};
    ::kill(::getpid(), SIGTERM);
    CHECK(running.wait() == 0);
    CHECK(journal.count("stopped a") == 1);
}

TEST_CASE("a second signal ends the process at once")
{
    runtime::child child{[] {
        log::set_sink(nullptr);
        journal journal;
        auto s = quick_settings();
        s.stop_limit = 1h;
        runtime::daemon daemon{s};
        fake_component a{"a", journal};
        a.stop_takes = 1h;
        daemon.start_in_order({a});
        ::_exit(daemon.run());
    }};
    REQUIRE(child.wait_for_output("\"ready\""));
    ::kill(child.pid(), SIGINT);
    REQUIRE(child.wait_for_output("signal received"));
    ::kill(child.pid(), SIGTERM);
    CHECK(child.wait() == 128 + SIGTERM);
}

TEST_CASE("an unstoppable component does not hang shutdown: the process exits with 1 and logs why")
{
    runtime::child child{[] {
        log::set_sink(nullptr);
        journal journal;
        auto s = quick_settings();
        s.stop_limit = 20ms;
        runtime::daemon daemon{s};

        class stubborn final : public async::component
        {
        public:
            std::string_view name() const override { return "stubborn"; }
            async::task<void> start() override { co_return; }
            async::task<void> stop() override
            {
                // Ignores cancellation.
                co_await boost::asio::this_coro::reset_cancellation_state(
                    boost::asio::disable_cancellation());
                co_await async::sleep_for(1h);
            }
            async::health check() const override { return {}; }
        };
        stubborn x;
        daemon.start_in_order({x});
        daemon.request_stop();
        ::_exit(daemon.run());
    }};
    CHECK(child.wait() == 1);
    CHECK_THAT(child.output(), Contains("did not stop") && Contains("stubborn"));
}
