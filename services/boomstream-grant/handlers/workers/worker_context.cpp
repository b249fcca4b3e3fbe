#include "handlers/workers/worker_context.hpp"

#include "storage/courses/api_key_health.hpp"
#include "storage/courses/secret_encryption.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

using namespace std::chrono_literals;

namespace {

constexpr auto max_slot_wait = 15s;
constexpr auto slot_poll_interval = 50ms;
constexpr auto health_write_interval = 2s;

// Reserves a quarter of the concurrency for fresh passes: at least one call if the concurrency is two or
// more.
budget::settings call_limit_settings(const budget_settings& settings, const video_provider& provider)
{
    budget::settings out;
    out.provider = "boomstream";
    out.per_second = settings.rate;
    out.max_concurrent = settings.concurrency;
    out.reserved_for_urgent = settings.concurrency > 1 ? std::max(1, settings.concurrency / 4) : 0;
    out.priorities.resize(2); // in the order of the enum
    out.priorities[0].name = base::name_of(call_priority::fresh);
    out.priorities[0].is_urgent = true;
    out.priorities[1].name = base::name_of(call_priority::backfill);
    out.circuit = [&provider] { return provider.circuit_state(); };
    return out;
}

} // namespace

worker_context::worker_context(async::executor ex, db::pool& pool, const base::keyring& keyring,
    video_provider& client, const worker_settings& configured)
    : executor(ex), db(pool), keys(keyring), provider(client), settings(configured),
      budget(ex, pool, call_limit_settings(configured.budget, client)),
      limiter(configured.budget.concurrency), tasks(ex)
{}

async::task<std::optional<budget::permit>> worker_context::acquire_permit(
    std::int64_t course_id, call_priority priority)
{
    try {
        for (const auto deadline = steady::now() + max_slot_wait; steady::now() < deadline && !is_stopping;) {
            if (!limiter.has_free_slot(course_id, priority)) {
                co_await async::sleep_for(slot_poll_interval);
                continue;
            }
            // The slot is taken last, so that waiting backfill does not hold up the course's fresh calls.
            auto permit = co_await budget.acquire(priority);
            if (!permit.has_value())
                break;
            if (auto slot = limiter.try_acquire(course_id, priority))
                co_return budget::permit(std::make_shared<std::pair<budget::permit, course_slot>>(
                    std::move(*permit), std::move(slot)));
        }
    }
    catch (const base::dependency_down&) {
        if (!is_stopping)
            throw;
    }
    co_return std::nullopt;
}

async::task<void> worker_context::throttle_after_call(
    std::int64_t course_id, std::optional<call_error>& error)
{
    if (!error || error->code != outcome::unknown)
        limiter.record_response(course_id);
    else if (limiter.record_failure(course_id))
        tasks.spawn("probe another course", [this, course_id] { return probe_another_course(course_id); });

    if (error && error->code == outcome::busy) {
        error->wait = std::clamp<std::chrono::milliseconds>(error->wait.value_or(1s), 100ms, 10min);
        if (limiter.record_rate_limit(course_id, *error->wait))
            co_await budget.pause(*error->wait);
    }
}

// All courses share one circuit breaker, which counts failures in a row. A read for another course resets that count
// if Boomstream works, and helps to open the circuit if it is down.
async::task<void> worker_context::probe_another_course(std::int64_t failing_course_id)
{
    auto courses = co_await db.read_once(read_courses);
    const auto failing = std::ranges::find(courses, failing_course_id, &course_row::course_id);
    if (failing == courses.end())
        co_return;
    const auto failing_key = usable_api_key(keys, *failing);
    courses.erase(failing);
    std::ranges::partition(courses, [&](const course_row& course) { // other projects first
        return usable_api_key(keys, course).expose() != failing_key.expose();
    });
    for (const auto& course : courses) {
        auto key = usable_api_key(keys, course);
        if (key.empty() || !limiter.has_free_slot(course.course_id, call_priority::fresh))
            continue;
        const auto permit = co_await acquire_permit(course.course_id, call_priority::fresh);
        if (permit)
            co_await provider.list_subscriptions(std::move(key));
        co_return;
    }
}

async::task<void> worker_context::record_rejected_key(std::int64_t course_id, std::string message)
{
    const std::map<std::int64_t, std::string> rejected_courses{{course_id, std::move(message)}};
    co_await db.transact(
        [&rejected_courses](db::transaction& tx) { record_api_key_health(tx, {}, rejected_courses); });
    health_recorded_at_.erase(course_id);
}

void worker_context::remember_key_health(
    const std::set<std::int64_t>& healthy_courses, const std::set<std::int64_t>& rejected_courses)
{
    for (const auto course_id : healthy_courses)
        health_recorded_at_[course_id] = steady::now();
    for (const auto course_id : rejected_courses)
        health_recorded_at_.erase(course_id);
}

std::set<std::int64_t> worker_context::recently_healthy_courses() const
{
    std::set<std::int64_t> out;
    for (const auto& [course_id, recorded_at] : health_recorded_at_)
        if (steady::now() - recorded_at < health_write_interval)
            out.insert(course_id);
    return out;
}

} // namespace coursegate::boomstream_grant
