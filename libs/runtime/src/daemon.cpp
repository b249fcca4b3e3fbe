#include "coursegate/runtime/daemon.hpp"

#include "coursegate/async/signal.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "heartbeat.hpp"
#include "log_levels.hpp"
#include "process_setup.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <random>
#include <vector>

namespace coursegate::runtime {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

std::int64_t whole_ms(steady_clock::duration duration)
{
    return std::chrono::duration_cast<milliseconds>(duration).count();
}

// One timer of daemon::run_periodically.
struct timer
{
    timer(const async::executor& ex, milliseconds period, std::string timer_name,
        std::function<async::task<void>()> action)
        : interval(period), name(std::move(timer_name)), tick(std::move(action)), wake(ex)
    {}

    milliseconds interval;
    std::string name;
    std::function<async::task<void>()> tick;
    async::signal wake;
    steady_clock::time_point last_success_at;
    std::string last_error;
};

struct extra_check
{
    std::string name;
    std::function<async::health()> check;
};

// A coroutine that is awaited with a timeout. Shared with its completion handler, which may run after the
// waiter has given up.
struct timed_task
{
    explicit timed_task(const async::executor& ex) : over(ex) {}
    async::signal over;
    asio::cancellation_signal cancel;
    bool ended = false;
    std::exception_ptr failure;
};

milliseconds jittered(milliseconds duration)
{
    thread_local std::minstd_rand random{std::random_device{}()};
    const auto tenth = duration.count() / 10;
    std::uniform_int_distribution<std::int64_t> spread{-tenth, tenth};
    return duration + milliseconds{spread(random)};
}

} // namespace

struct daemon::impl
{
    explicit impl(settings options)
        : configuration(std::move(options)), loop(1), ex(loop.get_executor()), work(loop.get_executor()),
          signals(loop), background(ex), timers_running(ex), watching(ex), stop_wanted(ex)
    {}

    settings configuration;
    asio::io_context loop; // outlives everything below
    async::executor ex;
    asio::executor_work_guard<asio::io_context::executor_type> work;
    asio::signal_set signals;
    async::task_group background;
    async::task_group timers_running;
    async::task_group watching; // runs watch_readiness()
    async::signal stop_wanted;
    std::unique_ptr<http::server> admin;
    std::vector<async::component*> started_components; // in order of start
    std::vector<std::unique_ptr<timer>> timers;
    std::vector<extra_check> checks;
    metrics::gauge& shown_ready = readiness_gauge();
    timed_task* starting = nullptr; // while start_in_order runs
    std::string waiting_for;        // why the start is delayed
    bool started = false;
    bool stopping = false;
    bool hung = false; // a component did not stop, so the objects it uses must not be destroyed

    // Signals

    void watch_signals()
    {
        signals.add(SIGTERM);
        signals.add(SIGINT);
        signals.add(SIGUSR1);
        signals.async_wait([this](const boost::system::error_code& cancelled, int number) {
            if (cancelled)
                return;
            if (number == SIGUSR1) {
                for (const auto& t : timers)
                    t->wake.set();
                watch_signals();
                return;
            }
            signals.remove(SIGTERM);
            signals.remove(SIGINT);
            exit_on_next_signal();
            log::info("signal received, stopping", {{"signal", number}});
            begin_stop();
        });
    }

    void begin_stop()
    {
        if (stopping)
            return;
        stopping = true;
        if (starting != nullptr)
            starting->cancel.emit(asio::cancellation_type::terminal);
        stop_wanted.set();
    }

    // Running a coroutine of this file to its end from outside the loop

    void run_to_end(const std::shared_ptr<timed_task>& state, async::task<void> body)
    {
        spawn_cancellable(state, std::move(body));
        loop.restart();
        while (!state->ended)
            loop.run_one();
        if (state->failure)
            std::rethrow_exception(state->failure);
    }

    void spawn_cancellable(const std::shared_ptr<timed_task>& state, async::task<void> body)
    {
        asio::co_spawn(ex, std::move(body),
            asio::bind_cancellation_slot(state->cancel.slot(), [state](std::exception_ptr failure) {
                state->ended = true;
                state->failure = failure;
                state->over.set();
            }));
    }

    // Runs `body`, cancels it after `limit`, and gives up after two more seconds. Returns false if it gave
    // up.
    async::task<bool> run_with_timeout(milliseconds limit, std::string name, async::task<void> body)
    {
        const auto state = std::make_shared<timed_task>(ex);
        spawn_cancellable(state, std::move(body));
        if (!state->ended)
            co_await state->over.wait_for(limit);
        if (!state->ended) {
            log::error("shutdown timed out, cancelling component",
                {{"component", name}, {"limit_ms", limit.count()}});
            state->cancel.emit(asio::cancellation_type::terminal);
            co_await state->over.wait_for(std::chrono::seconds(2));
        }
        if (!state->ended) {
            log::error("did not stop", {{"component", name}});
            hung = true;
            co_return false;
        }
        if (state->failure) {
            try {
                std::rethrow_exception(state->failure);
            }
            catch (const std::exception& error) {
                log::error("failed while stopping", {{"component", name}, {"error", error.what()}});
            }
        }
        co_return true;
    }

    // Start

    // Retries the start until the component's dependency is up. Exiting instead would be slower: Kubernetes delays a
    // restart by up to five minutes.
    async::task<void> start_when_possible(async::component& component)
    {
        constexpr int attempts_per_reminder = 30;
        for (int attempt = 0; !stopping; ++attempt) {
            try {
                co_await component.start();
                waiting_for.clear();
                co_return;
            }
            catch (const base::dependency_down& e) {
                const auto reason = fmt::format("waiting for {}: {}", component.name(), e.what());
                if (reason != waiting_for || attempt % attempts_per_reminder == 0)
                    log::warning("not ready yet", {{"reason", reason}});
                waiting_for = reason;
            }
            co_await async::sleep_for(jittered(std::chrono::seconds(1)));
        }
    }

    async::task<void> start_all(components all)
    {
        co_await admin->start();
        log::info("admin port listening", {{"host", configuration.admin_host}, {"port", admin->port()}});
        for (async::component& component : all) {
            if (stopping)
                co_return;
            started_components.push_back(&component);
            const auto began = steady_clock::now();
            try {
                co_await start_when_possible(component);
            }
            catch (const base::bad_configuration&) {
                throw;
            }
            catch (const std::exception& error) {
                throw std::runtime_error(
                    fmt::format("{} failed to start: {}", component.name(), error.what()));
            }
            log::debug(
                "started", {{"component", component.name()}, {"ms", whole_ms(steady_clock::now() - began)}});
        }
        started = true;
        for (const auto& t : timers)
            start_timer(*t);
    }

    void start_timer(timer& periodic)
    {
        // The limit counts from the start until the first good tick.
        periodic.last_success_at = steady_clock::now();
        timers_running.spawn("timer " + periodic.name, [this, &periodic] { return run_timer(periodic); });
    }

    async::task<void> run_timer(timer& periodic)
    {
        auto& seconds = metrics::get_histogram(
            "coursegate_tick_seconds", "Duration of timer ticks", {{"timer", periodic.name}});
        auto& succeeded = metrics::get_counter("coursegate_ticks_total", "Number of timer ticks",
            {{"timer", periodic.name}, {"outcome", "good"}});
        auto& failed = metrics::get_counter("coursegate_ticks_total", "Number of timer ticks",
            {{"timer", periodic.name}, {"outcome", "failed"}});
        while (!stopping) {
            const auto began = steady_clock::now();
            try {
                const metrics::stopwatch measured{seconds};
                co_await periodic.tick();
                periodic.last_success_at = steady_clock::now();
                periodic.last_error.clear();
                succeeded.increment();
            }
            catch (const std::exception& error) {
                if (stopping && async::is_cancellation(error))
                    co_return;
                periodic.last_error = error.what();
                failed.increment();
                const bool is_dependency_down = dynamic_cast<const base::dependency_down*>(&error) != nullptr;
                log::write(is_dependency_down ? log::level::warning : log::level::error, "timer tick failed",
                    {{"timer", periodic.name}, {"error", periodic.last_error}});
            }
            // The interval counts from start to start; a tick that took longer than its interval still leaves
            // a gap.
            const auto took = std::chrono::duration_cast<milliseconds>(steady_clock::now() - began);
            const auto gap = std::max(
                jittered(periodic.interval) - took, std::max(periodic.interval / 10, milliseconds{1}));
            co_await periodic.wake.wait_for(gap);
        }
    }

    // Readiness

    std::vector<std::string> not_ready_reasons() const
    {
        std::vector<std::string> out;
        if (stopping)
            out.emplace_back("stopping");
        else if (!started)
            out.push_back(waiting_for.empty() ? "starting" : waiting_for);
        const auto check = [&](std::string_view name, const async::health& health) {
            if (health.ok)
                return;
            std::string line =
                fmt::format("{}: {}", name, health.detail.empty() ? "unhealthy" : health.detail);
            if (health.last_work)
                line += fmt::format(" (last activity {})", base::to_iso8601(*health.last_work));
            out.push_back(std::move(line));
        };
        for (const auto* const c : started_components)
            check(c->name(), c->check());
        for (const auto& extra : checks) {
            try {
                check(extra.name, extra.check());
            }
            catch (const std::exception& error) {
                out.push_back(fmt::format("{}: health check failed: {}", extra.name, error.what()));
            }
        }
        if (!started)
            return out;
        const auto now = steady_clock::now();
        for (const auto& periodic : timers) {
            const auto age = now - periodic->last_success_at;
            const auto limit = 3 * periodic->interval + configuration.tick_grace;
            if (age <= limit)
                continue;
            auto line = fmt::format("timer {}: last successful tick {} s ago, the limit is {} s",
                periodic->name, whole_ms(age) / 1000, limit.count() / 1000);
            if (!periodic->last_error.empty())
                line += "; last error: " + periodic->last_error;
            out.push_back(std::move(line));
        }
        return out;
    }

    static std::string join_reasons(const std::vector<std::string>& reasons)
    {
        std::string out;
        for (const auto& r : reasons)
            out += (out.empty() ? "" : "; ") + r;
        return out;
    }

    // Logs `ready` when the daemon first becomes ready, and then every change. Polls often only until then.
    async::task<void> watch_readiness()
    {
        metrics::get_gauge("coursegate_build_info", "Always 1", {{"version", COURSEGATE_VERSION}}).set(1);
        const auto began = steady_clock::now();
        bool was_ready = false;
        bool ever_ready = false;
        std::string last;
        for (;;) {
            const auto reasons = not_ready_reasons();
            const bool ready = reasons.empty();
            shown_ready.set(ready ? 1 : 0);
            if (ready && !was_ready) {
                log::info(ever_ready ? "ready again" : "ready",
                    {{"ms", milliseconds_since_process_start()}, {"instance", configuration.instance}});
                ever_ready = true;
            }
            const auto current_reasons = join_reasons(reasons);
            if (!ready && (was_ready || (ever_ready && current_reasons != last)))
                log::warning("not ready", {{"reason", current_reasons}});
            was_ready = ready;
            last = current_reasons;
            if (ever_ready)
                co_await async::sleep_for(std::chrono::seconds(5));
            else if (steady_clock::now() - began < std::chrono::seconds(5))
                co_await async::sleep_for(milliseconds(20));
            else {
                log::warning("not ready yet", {{"reason", current_reasons}});
                co_await async::sleep_for(std::chrono::seconds(5));
            }
        }
    }

    // Admin port

    std::vector<http::route> admin_routes()
    {
        std::vector<http::route> out;
        out.push_back({"GET", "/live", [](http::request&) -> async::task<http::response> {
                           co_return http::response::text(200, "live\n");
                       }});
        out.push_back({"GET", "/ready", [this](http::request&) -> async::task<http::response> {
                           const auto reasons = not_ready_reasons();
                           if (reasons.empty())
                               co_return http::response::text(200, "ready\n");
                           std::string body;
                           for (const auto& r : reasons)
                               body += log::redact(r) + "\n";
                           co_return http::response::text(503, std::move(body));
                       }});
        out.push_back({"GET", "/metrics", [this](http::request&) -> async::task<http::response> {
                           shown_ready.set(not_ready_reasons().empty() ? 1 : 0);
                           co_return http::response::text(
                               200, metrics::render_prometheus(), "text/plain; version=0.0.4; charset=utf-8");
                       }});
        out.push_back({"GET", "/log-level", [](http::request&) -> async::task<http::response> {
                           co_return http::response::text(
                               200, std::string(log::to_string(log::current_level())) + "\n");
                       }});
        out.push_back(
            {"PUT", "/log-level", [](http::request& request) -> async::task<http::response> {
                 std::string_view word = request.body;
                 while (!word.empty() && (word.back() == '\n' || word.back() == '\r' || word.back() == ' '))
                     word.remove_suffix(1);
                 log::level new_level{};
                 if (!log::parse_level(word, new_level))
                     co_return http::response::error(
                         400, "bad_level", "the body must be " + list_log_levels(), "body");
                 const auto before = log::current_level();
                 log::set_level(std::min(before, new_level));
                 log::info("log level changed",
                     {{"from", log::to_string(before)}, {"to", log::to_string(new_level)}});
                 log::set_level(new_level);
                 co_return http::response::text(200, std::string(log::to_string(new_level)) + "\n");
             }});
        return out;
    }

    // Stop

    async::task<void> stop_all(milliseconds limit)
    {
        const auto began = steady_clock::now();
        co_await run_with_timeout(limit, "background", background.close());
        for (const auto& t : timers)
            t->wake.set();
        // A running tick gets a third of the limit to finish. Then it is cancelled, which is no worse than a
        // crash.
        const auto ticks = std::make_shared<timed_task>(ex);
        spawn_cancellable(ticks, timers_running.close(/*cancel=*/false));
        if (!ticks->ended)
            co_await ticks->over.wait_for(limit / 3);
        if (!ticks->ended)
            co_await run_with_timeout(limit, "timers", timers_running.close(/*cancel=*/true));
        for (auto component = started_components.rbegin(); component != started_components.rend();
            ++component)
        {
            const auto stop_began = steady_clock::now();
            co_await run_with_timeout(limit, std::string((*component)->name()), (*component)->stop());
            log::debug("stopped",
                {{"component", (*component)->name()}, {"ms", whole_ms(steady_clock::now() - stop_began)}});
        }
        co_await run_with_timeout(limit, "watch", watching.close());
        if (admin)
            co_await run_with_timeout(limit, "admin port", admin->stop());
        log::info("stopped", {{"ms", whole_ms(steady_clock::now() - began)}});
    }

    async::task<void> wait_until_stopped()
    {
        while (!stopping)
            co_await stop_wanted.wait_for(std::chrono::hours(24));
        co_await stop_all(configuration.stop_limit);
    }

    // Runs the completions that the last stop() posted for the operations it cancelled. Timers that no longer
    // matter (an idle connection's) are destroyed with the loop.
    void drain_event_loop()
    {
        boost::system::error_code ignored;
        signals.cancel(ignored);
        signals.clear(ignored);
        restore_default_signals();
        while (loop.poll() > 0) {
        }
        log::flush();
        if (hung)
            std::_Exit(1); // destroying a running component would crash; the log names it
    }
};

daemon::daemon(settings options) : impl_(std::make_unique<impl>(std::move(options)))
{
    prepare_process();
    http::set_default_proxies(impl_->configuration.proxies);
    log::set_service(impl_->configuration.service);
    log::level l = log::level::info;
    log::parse_level(impl_->configuration.log_level, l);
    log::set_level(l);
    impl_->watch_signals();

    http::server_settings admin;
    admin.host = impl_->configuration.admin_host;
    admin.port = impl_->configuration.admin_port;
    admin.set_by = "HOST, ADMIN_PORT";
    admin.max_connections = 64;
    admin.metrics_name = "admin";
    admin.body_limit = 4 * 1024; // a log level
    admin.access_log = false;
    impl_->admin = std::make_unique<http::server>(impl_->ex, admin, impl_->admin_routes());
}

daemon::~daemon()
{
    restore_default_signals();
}

async::executor daemon::executor()
{
    return impl_->ex;
}

const settings& daemon::configuration() const
{
    return impl_->configuration;
}

std::function<void()> daemon::run_periodically(
    milliseconds interval, std::string name, std::function<async::task<void>()> tick)
{
    impl_->timers.push_back(std::make_unique<timer>(impl_->ex, interval, std::move(name), std::move(tick)));
    if (impl_->started && !impl_->stopping)
        impl_->start_timer(*impl_->timers.back());
    return [&wake = impl_->timers.back()->wake] { wake.set(); };
}

void daemon::add_health_check(std::string name, std::function<async::health()> check)
{
    impl_->checks.push_back({std::move(name), std::move(check)});
}

void daemon::start_in_order(const components& all)
{
    const auto state = std::make_shared<timed_task>(impl_->ex);
    impl_->starting = state.get();
    std::exception_ptr failure;
    try {
        impl_->run_to_end(state, impl_->start_all(all));
    }
    catch (const std::exception& error) {
        // A stop request during start-up is not a failure: run() stops what was started.
        if (!impl_->stopping)
            failure = std::current_exception();
    }
    impl_->starting = nullptr;
    if (!failure)
        return;
    impl_->stopping = true;
    const auto stopped = std::make_shared<timed_task>(impl_->ex);
    impl_->run_to_end(
        stopped, impl_->stop_all(std::min(impl_->configuration.stop_limit, milliseconds{3'000})));
    if (impl_->hung) {
        try {
            std::rethrow_exception(failure);
        }
        catch (const std::exception& error) {
            report_fatal(error);
        }
    }
    impl_->drain_event_loop();
    std::rethrow_exception(failure);
}

int daemon::run()
{
    if (!impl_->started && !impl_->stopping)
        start_in_order({});
    if (!impl_->stopping)
        impl_->watching.spawn("readiness", [this] { return impl_->watch_readiness(); });
    const auto state = std::make_shared<timed_task>(impl_->ex);
    impl_->run_to_end(state, impl_->wait_until_stopped());
    impl_->drain_event_loop();
    return 0;
}

void daemon::request_stop()
{
    asio::post(impl_->ex, [state = impl_.get()] { state->begin_stop(); });
}

async::task_group& daemon::background()
{
    return impl_->background;
}

int daemon::admin_port() const
{
    return impl_->admin->port();
}

} // namespace coursegate::runtime
