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

health_update health_update_for(const base::error& e)
{
    health_update n;
    n.error = e.detail.empty() ? e.code.message() : e.detail;
    n.last_call = health_update::call::succeeded; // Stepik answered, so the cause is known
    if (e.code == stepik_errc::wrong_secret)
        n.token = token_state::wrong_secret;
    else if (e.code == stepik_errc::unreadable_key) {
        n.token = token_state::unreadable_key;
        n.last_call = health_update::call::none;
    }
    else if (e.code == stepik_errc::token_refused)
        n.token = token_state::refused;
    else if (e.code == stepik_errc::forbidden) {
        n.token = token_state::ok;
        n.can_view_grades = false;
    }
    else if (e.code == stepik_errc::not_found) {
        n.token = token_state::ok;
        n.course_found = false;
    }
    else if (e.code == stepik_errc::rate_limited || e.code == stepik_errc::busy)
        n.last_call = health_update::call::none; // the budget tracks the pause
    else
        n.last_call = health_update::call::failed;
    return n;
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
    health_update n;
    n.last_call = health_update::call::succeeded;
    n.token = token_state::ok;
    n.course_found = true;
    n.can_view_grades = true;
    log_changes(co_await store_.record_update(course_id, n));
}

async::task<void> connection_monitor::record_failure(const course_row& course, base::error e)
{
    const auto course_id = course.course_id;
    log::warning(
        "Stepik sync failed", {{"course_id", course_id}, {"error", e.code.message()}, {"detail", e.detail}});
    health_update n = health_update_for(e);
    n.as_of = course.as_of;
    log_changes(co_await store_.record_update(course_id, n));
}

async::task<void> connection_monitor::record_course_info(
    std::int64_t course_id, const course_response& course)
{
    health_update n;
    n.last_call = health_update::call::succeeded;
    n.token = token_state::ok;
    n.course_found = true;
    n.has_learners_group = course.learners_group.has_value();
    log_changes(co_await store_.record_update(course_id, n));
}

async::task<void> connection_monitor::evaluate_health(std::int64_t course_id)
{
    const health_update nothing;
    log_changes(co_await store_.record_update(course_id, nothing));
}

async::task<void> connection_monitor::evaluate_all()
{
    static auto& shown = metrics::get_gauge("coursegate_stepik_sweep_overdue_seconds",
        "Longest sync delay among courses with a working connection");
    const auto all = co_await store_.evaluate_all();
    std::chrono::seconds max_wait{0};
    for (const auto& verdict : all) {
        log_changes(verdict);
        max_wait = std::max(max_wait, verdict.overdue);
    }
    shown.set(static_cast<double>(max_wait.count()));
}

void connection_monitor::log_changes(const health_report& v)
{
    if (v.course_id == 0)
        return; // not connected (any more)
    update_gauges(v);
    if (!v.changed)
        return;
    const auto was_there = [&](const std::string& name) {
        return std::find(v.before.begin(), v.before.end(), name) != v.before.end();
    };
    for (const auto& p : v.problems)
        if (!was_there(p.name))
            log::warning(in_english(p.message),
                {{"course_id", v.course_id}, {"problem", p.name}, {"blocking", p.blocking}});
    for (const auto& name : v.before)
        if (std::none_of(
                v.problems.begin(), v.problems.end(), [&](const problem& p) { return p.name == name; }))
            log::info("course connection problem resolved", {{"course_id", v.course_id}, {"problem", name}});
}

void connection_monitor::update_gauges(const health_report& v)
{
    for (auto it = active_gauges_.begin(); it != active_gauges_.end();) {
        const auto& [course, name] = *it;
        const bool still =
            course != v.course_id || std::any_of(v.problems.begin(), v.problems.end(),
                                         [&](const problem& p) { return p.name == it->second; });
        if (still) {
            ++it;
            continue;
        }
        course_problem_gauge(course, name).set(0);
        it = active_gauges_.erase(it);
    }
    for (const auto& p : v.problems)
        if (active_gauges_.emplace(v.course_id, p.name).second)
            course_problem_gauge(v.course_id, p.name).set(1);
}

} // namespace coursegate::stepik_sync
