// keep-queues: restores exchanges, queues and bindings that get lost, for as long as it runs. The daemons'
// logins may not do this: a thief of one login could then take over all queues.
#include "commands/command.hpp"
#include "commands/module_queues.hpp"

#include "coursegate/amqp/topology_guard.hpp"
#include "coursegate/base/backoff.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/runtime/modules_setting.hpp"
#include "coursegate/runtime/settings.hpp"
#include "coursegate/slices/slices.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <csignal>
#include <thread>

namespace coursegate::ctl {
namespace {

using namespace std::chrono_literals;

// A full check also covers the retry and dead queues, and renews the bindings for copies, which no probe
// tests.
constexpr int checks_per_full_check = 4;

// Waits for the next check. A queue whose daemon is down gets no probes, so it is bound again every three
// seconds.
void wait_for_next_check(amqp::topology_guard& guard)
{
    for (auto waited = 0s; waited < amqp::topology_guard::check_interval; waited += 3s) {
        std::this_thread::sleep_for(3s);
        guard.rebind_unconsumed();
    }
}

// Returns when a module was enabled or disabled.
void maintain_topology(
    const amqp::settings& broker, const slices::module_set& configured, base::backoff& pause)
{
    const auto modules = modules_at_broker(broker, configured);
    if (modules != configured)
        log::warning("MODULES differs from the last migration; maintaining the queues of that migration",
            {{"modules", fmt::to_string(fmt::join(modules, ","))}});
    slices::set_enabled(modules);
    amqp::topology_guard guard{broker, slices::full_topology()};
    guard.restore(); // the last check may have been long ago
    for (int check = 1;; ++check) {
        if (const auto sent = guard.republish_unrouted(); sent > 0)
            log::warning("republishing unrouted events", {{"events", sent}});
        wait_for_next_check(guard);
        using scope = amqp::topology_guard::scope;
        const bool is_full_check = check % checks_per_full_check == 0;
        const auto missing = guard.find_missing(is_full_check ? scope::everything : scope::event_path);
        if (!missing.empty())
            guard.divert_events();
        const auto unbound = missing.empty() ? guard.find_unbound() : std::vector<std::string>{};
        if (!missing.empty() || !unbound.empty()) {
            if (modules_at_broker(broker, configured) != modules)
                return; // the next call begins with a repair
            log::warning("RabbitMQ topology is incomplete",
                {{"detail", fmt::format("{}", fmt::join(missing, ", "))},
                    {"bindings_of", fmt::format("{}", fmt::join(unbound, ", "))}});
            guard.restore();
            log::warning("RabbitMQ topology restored");
        }
        else if (is_full_check)
            guard.rebind();
        pause.reset();
    }
}

} // namespace

int run_keep_queues(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {}};
    if (!args.positional().empty())
        throw usage_error("takes no arguments");
    const auto broker = runtime::read_broker_settings(env, "coursegate-ctl keep-queues");
    runtime::read_modules(env);
    env.throw_if_errors();
    const auto configured = slices::enabled_modules();
    // No work needs finishing on exit. A handler is needed because process 1 of a container ignores these signals
    // by default.
    for (const int number : {SIGTERM, SIGINT})
        std::signal(number, [](int) { ::_exit(0); });

    base::backoff pause({200ms, 5'000ms});
    for (;;) {
        try {
            maintain_topology(broker, configured, pause);
        }
        catch (const std::exception& error) {
            if (pause.failures() == 0)
                log::warning("queue monitoring is temporarily unavailable", {{"reason", error.what()}});
        }
        std::this_thread::sleep_for(pause.next());
    }
}

} // namespace coursegate::ctl
