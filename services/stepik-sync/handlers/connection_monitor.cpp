#include "handlers/connection_monitor.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

metrics::gauge& course_problem_gauge(std::int64_t course_id, const std::string& problem)
{
    return metrics::get_gauge("coursegate_stepik_course_problem",
        "1 while a course's connection to Stepik has this problem",
        {{"course", std::to_string(course_id)}, {"problem", problem}});
}

health_update health_update_for(const base::error& error)
{
    health_update update;
    update.error = error.detail.empty() ? error.code.message() : error.detail;
    update.last_call = health_update::call::succeeded; // Stepik answered, so the cause is known
    if (error.code == stepik_errc::wrong_secret)
        update.token = token_state::wrong_secret;
    else if (error.code == stepik_errc::unreadable_key) {
        update.token = token_state::unreadable_key;
        update.last_call = health_update::call::none;
    }
    else if (error.code == stepik_errc::token_refused)
        update.token = token_state::refused;
    else if (error.code == stepik_errc::forbidden) {
        update.token = token_state::ok;
        update.can_view_grades = false;
    }
    else if (error.code == stepik_errc::not_found) {
        update.token = token_state::ok;
        update.course_found = false;
    }
    else if (error.code == stepik_errc::rate_limited || error.code == stepik_errc::busy)
        update.last_call = health_update::call::none; // the budget tracks the pause
    else
        update.last_call = health_update::call::failed;
    return update;
}

} // namespace

base::result<application> decrypt_credentials(const base::keyring& keys, const course_row& course)
{
    const std::string row = std::to_string(course.course_id);
    const base::encryption_context owner{"catalog.courses", "stepik_client_secret_ciphertext", row};
    auto secret = keys.decrypt(owner, course.secret_ciphertext);
    if (!secret.has_value())
        return base::fail(stepik_errc::unreadable_key,
            "could not decrypt the client secret: " + secret.error().code.message());
    application out;
    out.course_id = course.course_id;
    out.as_of = course.as_of;
    out.client_id = course.client_id;
    out.client_secret = std::move(*secret);
    return out;
}

connection_monitor::connection_monitor(health_store& store) : store_(store) {}

async::task<void> connection_monitor::record_success(std::int64_t course_id)
{
    health_update update;
    update.last_call = health_update::call::succeeded;
    update.token = token_state::ok;
    update.course_found = true;
    update.can_view_grades = true;
    log_changes(co_await store_.record_update(course_id, update));
}

async::task<void> connection_monitor::record_failure(const course_row& course, base::error error)
{
    const auto course_id = course.course_id;
    log::warning("Stepik sync failed",
        {{"course_id", course_id}, {"error", error.code.message()}, {"detail", error.detail}});
    health_update update = health_update_for(error);
    update.as_of = course.as_of;
    log_changes(co_await store_.record_update(course_id, update));
}

async::task<void> connection_monitor::record_course_info(
    std::int64_t course_id, const course_response& course)
{
    health_update update;
    update.last_call = health_update::call::succeeded;
    update.token = token_state::ok;
    update.course_found = true;
    update.has_learners_group = course.learners_group.has_value();
    log_changes(co_await store_.record_update(course_id, update));
}

async::task<void> connection_monitor::evaluate_health(std::int64_t course_id)
{
    const health_update empty_update;
    log_changes(co_await store_.record_update(course_id, empty_update));
}

async::task<void> connection_monitor::evaluate_all()
{
    static auto& overdue_gauge = metrics::get_gauge("coursegate_stepik_sweep_overdue_seconds",
        "Longest sync delay among courses with a working connection");
    const auto all = co_await store_.evaluate_all();
    std::chrono::seconds max_overdue{0};
    for (const auto& verdict : all) {
        log_changes(verdict);
        max_overdue = std::max(max_overdue, verdict.overdue);
    }
    overdue_gauge.set(static_cast<double>(max_overdue.count()));
}

void connection_monitor::log_changes(const health_report& report)
{
    if (report.course_id == 0)
        return; // an empty report: the course is unknown, or was removed
    update_gauges(report);
    if (!report.changed)
        return;
    const auto was_known = [&](const std::string& name) {
        return std::find(report.previous_problems.begin(), report.previous_problems.end(), name) !=
               report.previous_problems.end();
    };
    for (const auto& problem : report.problems)
        if (!was_known(problem.name))
            log::warning(in_english(problem.message),
                {{"course_id", report.course_id}, {"problem", problem.name}, {"blocking", problem.blocking}});
    for (const auto& name : report.previous_problems)
        if (std::none_of(report.problems.begin(), report.problems.end(),
                [&](const problem& p) { return p.name == name; }))
            log::info(
                "course connection problem resolved", {{"course_id", report.course_id}, {"problem", name}});
}

void connection_monitor::update_gauges(const health_report& report)
{
    for (auto it = active_gauges_.begin(); it != active_gauges_.end();) {
        const auto& [course, name] = *it;
        const bool is_current =
            course != report.course_id || std::any_of(report.problems.begin(), report.problems.end(),
                                              [&](const problem& p) { return p.name == it->second; });
        if (is_current) {
            ++it;
            continue;
        }
        course_problem_gauge(course, name).set(0);
        it = active_gauges_.erase(it);
    }
    for (const auto& p : report.problems)
        if (active_gauges_.emplace(report.course_id, p.name).second)
            course_problem_gauge(report.course_id, p.name).set(1);
}

} // namespace coursegate::stepik_sync
