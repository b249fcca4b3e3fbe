#include "handlers/poller.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "storage/credential_pauses.hpp"
#include "storage/student_activity.hpp"

namespace coursegate::stepik_sync {

namespace {

void record_tick_metrics(const schedule_report& report)
{
    static auto& leader_gauge =
        metrics::get_gauge("coursegate_stepik_leader", "1 if this instance is the scheduler leader");
    static auto& page_retries = metrics::get_counter(
        "coursegate_stepik_page_retries_total", "Gradebook pages rescheduled after a failure or timeout");
    static auto& student_polls =
        metrics::get_counter("coursegate_stepik_polls_total", "Scheduled polls of individual students");
    if (report.is_leader != (leader_gauge.value() > 0))
        log::info(report.is_leader ? "this instance is the scheduler leader"
                                   : "another instance is the scheduler leader",
            {{"term", report.term}});
    leader_gauge.set(report.is_leader ? 1 : 0);
    page_retries.increment(report.pages_retried);
    student_polls.increment(static_cast<double>(report.student_polls.size()));
    if (report.sweeps_begun + report.structures_due + report.requests_expired > 0)
        log::debug("scheduled", {{"sweeps", report.sweeps_begun}, {"structures", report.structures_due},
                                    {"requests_expired", report.requests_expired}});
}

// While a poll runs, the schedule leaves its student or lesson out.
struct in_flight_guard
{
    ~in_flight_guard() { calls_in_flight.erase(key); }
    std::set<planned_call>& calls_in_flight;
    planned_call key;
};

} // namespace

// Polls of single students and lessons run here. The pages of a sweep travel as sweep_page_due events instead.
async::task<schedule_report> poller::tick(async::task_group& background)
{
    auto report = co_await sweeps_.run_schedule_tick(calls_in_flight_);
    record_tick_metrics(report);
    for (const auto& planned : report.student_polls) {
        calls_in_flight_.insert({planned.course.course_id, planned.stepik_user_id});
        background.spawn("stepik-sync.poll", [this, planned] { return poll_student(planned); });
    }
    for (const auto& planned : report.lesson_polls) {
        calls_in_flight_.insert({.course_id = planned.course.course_id, .lesson_id = planned.lesson_id});
        background.spawn("stepik-sync.submissions", [this, planned] { return poll_lesson(planned); });
    }
    co_return report;
}

async::task<void> poller::poll_lesson(planned_lesson_poll planned)
{
    const in_flight_guard guard{
        calls_in_flight_, {.course_id = planned.course.course_id, .lesson_id = planned.lesson_id}};
    try {
        if (co_await submissions_.read_and_save(planned))
            co_await sweeps_.choose_discovery();
    }
    catch (const base::dependency_down&) {
        // Other components report the outage, and the lesson stays due.
    }
}

// Failed calls are not reported here: the sweeps detect connection problems.
async::task<void> poller::poll_student(planned_poll planned)
{
    const in_flight_guard guard{calls_in_flight_, {planned.course.course_id, planned.stepik_user_id}};
    try {
        const auto saved =
            co_await reader_.read_and_save(planned.course, planned.stepik_user_id, call_priority::scheduled);
        const auto code = saved.has_value() ? std::error_code() : saved.error().code;
        if (code == stepik_errc::busy)
            co_return; // the student stays due
        co_await pool_.autocommit([&](db::transaction& tx) {
            if (code == stepik_errc::rate_limited)
                postpone_until_tokens_are_issued(tx, {planned.course.course_id, planned.stepik_user_id});
            else
                record_poll(tx, planned, /*has_failed=*/!saved.has_value());
        });
    }
    catch (const base::dependency_down&) {
        // Other components report the outage, and the student stays due.
    }
}

} // namespace coursegate::stepik_sync
