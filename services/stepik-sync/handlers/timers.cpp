#include "handlers/timers.hpp"

#include <atomic>

namespace coursegate::stepik_sync {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto follower_poll_interval = 2s; // an instance that does not lead asks for the lease this often

struct schedule_state
{
    schedule_report last_report;
    steady_clock::time_point next_tick;
    std::atomic<bool> is_woken = false; // set on the database's threads
};

// The main job begins here. The timer fires often, but the schedule runs only when something may be due.
async::task<void> run_schedule(
    const timer_targets& targets, async::task_group& background, schedule_state& state)
{
    auto& report = state.last_report;
    if (state.is_woken.exchange(false) || steady_clock::now() >= state.next_tick) {
        report = co_await targets.poller.tick(background);
        const auto idle_time =
            std::chrono::ceil<steady_clock::duration>(std::chrono::duration<double>(report.idle_seconds));
        state.next_tick = steady_clock::now() + (report.is_leader ? idle_time : follower_poll_interval);
    }
    if (report.is_leader)
        targets.lookups.start(background, report.is_budget_used_up);
}

void start_schedule(
    runtime::slice_daemon& daemon, const timer_targets& targets, std::chrono::milliseconds interval)
{
    const auto state = std::make_shared<schedule_state>();
    daemon.database().on_commit(schedule_topic, [state] { state->is_woken = true; });
    const auto wake = daemon.run_periodically(interval, "schedule",
        [targets, &daemon, state] { return run_schedule(targets, daemon.background(), *state); });
    // SIGUSR1 fires every timer, but an idle schedule would skip that tick. This timer makes it run.
    daemon.run_periodically(1h, "wake-schedule", [state, wake]() -> async::task<void> {
        state->is_woken = true;
        wake();
        co_return;
    });
}

} // namespace

void start_timers(
    runtime::slice_daemon& daemon, const timer_targets& targets, std::chrono::seconds sweep_every)
{
    // Sweeps may be seconds apart (demonstrations, tests); then a one-second delay would be noticeable.
    const std::chrono::milliseconds tick_interval = sweep_every < 10s ? 500ms : 1000ms;
    daemon.run_periodically(
        10s, "unlinked-tokens", [targets] { return targets.token_store.delete_unlinked(); });
    start_schedule(daemon, targets, tick_interval);
    daemon.run_periodically(30s, "discovery", [targets] { return targets.sweep_store.choose_discovery(); });
    daemon.run_periodically(
        10s, "course-health", [targets] { return targets.connection_monitor.evaluate_all(); });
    daemon.run_periodically(
        5 * tick_interval, "new-accounts", [targets] { return targets.email_store.enqueue_new_accounts(); });
    daemon.run_periodically(1h, "purge", [targets] { return targets.sweep_store.purge_old_records(); });
    daemon.run_periodically(
        1h, "purge-lookups", [targets] { return targets.lookup_store.purge_obsolete_lookups(); });
    daemon.run_periodically(
        1h, "purge-emails", [targets] { return targets.email_store.purge_obsolete_lookups(); });
}

} // namespace coursegate::stepik_sync
