#include "handlers/timers.hpp"

#include <atomic>

namespace coursegate::stepik_sync {

using namespace std::chrono_literals;
using steady_clock = std::chrono::steady_clock;

constexpr auto follower_poll_interval = 2s; // an instance that does not lead asks for the lease this often

struct schedule_state
{
    schedule_report last;
    steady_clock::time_point next_tick;
    std::atomic<bool> is_woken = false;
};

void start_timers(
    runtime::slice_daemon& daemon, const timer_targets& targets, std::chrono::seconds sweep_every)
{
    // Sweeps may be seconds apart (demonstrations, tests); then a one-second delay would be noticeable.
    const std::chrono::milliseconds tick_interval = sweep_every < 10s ? 500ms : 1000ms;
    const auto state = std::make_shared<schedule_state>();
    daemon.database().on_commit(schedule_topic, [state] { state->is_woken = true; });
    const auto wake =
        daemon.run_periodically(tick_interval, "schedule", [targets, &daemon, state]() -> async::task<void> {
            if (state->is_woken.exchange(false) || steady_clock::now() >= state->next_tick) {
                state->last = co_await targets.schedule.tick(daemon.background());
                const std::chrono::duration<double> idle(state->last.idle_seconds);
                state->next_tick = steady_clock::now() +
                                   (state->last.is_leader ? std::chrono::ceil<steady_clock::duration>(idle)
                                                          : follower_poll_interval);
            }
            if (state->last.is_leader)
                targets.people.start(daemon.background(), state->last.is_budget_used_up);
        });
    // An idle schedule skips its ticks, so SIGUSR1 reaches it through this timer.
    daemon.run_periodically(1h, "wake-schedule", [state, wake]() -> async::task<void> {
        state->is_woken = true;
        wake();
        co_return;
    });
    daemon.run_periodically(
        30s, "discovery", [&sweeps = targets.sweeps] { return sweeps.choose_discovery(); });
    daemon.run_periodically(
        10s, "course-health", [&monitor = targets.monitor] { return monitor.evaluate_all(); });
    daemon.run_periodically(5 * tick_interval, "new-accounts",
        [&emails = targets.emails] { return emails.enqueue_new_accounts(); });
    daemon.run_periodically(1h, "purge", [&sweeps = targets.sweeps] { return sweeps.purge_old_records(); });
    daemon.run_periodically(
        1h, "purge-lookups", [&students = targets.students] { return students.purge_obsolete_lookups(); });
    daemon.run_periodically(
        1h, "purge-emails", [&emails = targets.emails] { return emails.purge_obsolete_lookups(); });
}

} // namespace coursegate::stepik_sync
