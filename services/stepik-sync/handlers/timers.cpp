#include "handlers/timers.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

namespace coursegate::stepik_sync {

using namespace std::chrono_literals;
using steady = std::chrono::steady_clock;

constexpr auto followers_rest = 2s; // an instance that does not lead asks for the lease this often

async::task<bool> schedule_tick(sweep_store& sweeps)
{
    static auto& leads =
        metrics::get_gauge("coursegate_stepik_leader", "1 where this instance leads the schedule");
    static auto& again = metrics::get_counter("coursegate_stepik_pages_again_total",
        "Pages that were scheduled again after a failure or a silence");
    const auto report = co_await sweeps.schedule();
    if (report.leads != (leads.value() > 0))
        log::info(report.leads ? "this instance leads the schedule" : "another instance leads the schedule",
            {{"term", report.term}});
    leads.set(report.leads ? 1 : 0);
    again.increment(report.pages_again);
    if (report.sweeps_begun + report.structures_due + report.requests_given_up > 0)
        log::debug("scheduled", {{"sweeps", report.sweeps_begun}, {"structures", report.structures_due},
                                    {"requests_given_up", report.requests_given_up}});
    co_return report.leads;
}

void start_timers(runtime::daemon& daemon, const timed& t, std::chrono::seconds sweep_every)
{
    // Sweeps may be seconds apart (demonstrations, tests); then a one-second delay would be noticeable.
    const std::chrono::milliseconds beat = sweep_every < 10s ? 500ms : 1000ms;
    const auto next_tick = std::make_shared<steady::time_point>();
    daemon.every(beat, "schedule", [&sweeps = t.sweeps, next_tick]() -> async::task<void> {
        if (steady::now() < *next_tick)
            co_return;
        const bool leads = co_await schedule_tick(sweeps);
        if (!leads)
            *next_tick = steady::now() + followers_rest;
    });
    daemon.every(10s, "course-health", [&watch = t.watch] { return watch.judge_all(); });
    daemon.every(beat, "lookups", [&people = t.people, &daemon]() -> async::task<void> {
        people.start(daemon.background());
        co_return;
    });
    daemon.every(5 * beat, "new-accounts", [&emails = t.emails] { return emails.list_new(); });
    daemon.every(1h, "clear-up", [&sweeps = t.sweeps] { return sweeps.purge(); });
    daemon.every(1h, "clear-up-lookups", [&students = t.students] { return students.purge(); });
    daemon.every(1h, "clear-up-emails", [&emails = t.emails] { return emails.purge(); });
}

} // namespace coursegate::stepik_sync
