#include "handlers/probes/provider_probes.hpp"

#include "coursegate/log/log.hpp"
#include "storage/audits/audits.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/courses/seen_subscriptions.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

namespace {

async::task<void> probe_key(worker_context& context, workers& grant_workers, key_probe probe)
{
    if (!probe.subscription.empty()) {
        auto permit = co_await context.acquire_permit(probe.course_id, call_priority::fresh);
        if (!permit)
            co_return;
        const auto response = co_await context.provider.list_subscriptions(std::move(probe.api_key));
        permit.reset();
        // Any response, even a rejection, proves that Boomstream accepts the key.
        if (!response.has_value() && response.error().code != outcome::rejected) {
            if (response.error().code == outcome::misconfigured)
                co_await context.record_rejected_key(probe.course_id, response.error().message);
            co_return;
        }
    }
    const std::set<std::int64_t> healthy_courses{probe.course_id};
    co_await context.db.transact(
        [&healthy_courses](db::transaction& tx) { record_api_key_health(tx, healthy_courses, {}); });
    if (!probe.was_unhealthy)
        co_return;
    log::info("Boomstream API key works again", {{"course_id", probe.course_id}});
    grant_workers.wake_queues();
}

// The project's list may be incomplete, so only "not found" for the subscription itself proves that it is gone.
async::task<void> check_subscriptions(worker_context& context, subscription_check check)
{
    auto permit = co_await context.acquire_permit(check.course_id, call_priority::backfill);
    if (!permit)
        co_return;
    const auto listed = co_await context.provider.list_subscriptions(check.api_key);
    permit.reset();
    // This may be the only call for hours in a course that unlocks nothing new.
    if (!listed.has_value() && listed.error().code == outcome::misconfigured) {
        co_await context.record_rejected_key(check.course_id, listed.error().message);
        co_return;
    }
    if (!listed.has_value() && !listed.error().needs_person) // an empty project may be "not found", too
        co_return;
    std::map<std::string, std::string> problems; // by subscription; an empty text clears its problem
    for (const auto& code : check.subscriptions) {
        auto is_used = [&](db::transaction& tx) { return uses_subscription(tx, check.course_id, code); };
        bool is_suspect =
            !listed.has_value() || std::ranges::count(*listed, code, &listed_subscription::code) == 0;
        if (is_suspect)
            is_suspect = co_await context.db.transact(is_used);
        if (!is_suspect)
            problems[code] = "";
        else if (const auto next = co_await context.acquire_permit(check.course_id, call_priority::backfill))
        {
            const auto videos = co_await context.provider.list_videos(check.api_key, code);
            if (videos.has_value() || videos.error().needs_person)
                problems[code] = videos.has_value() ? "" : videos.error().message;
        }
    }
    co_await context.db.transact([&](db::transaction& tx) {
        for (const auto& [code, problem] : problems) {
            record_subscription_problem(tx, check.course_id, code, problem);
            if (!problem.empty())
                record_unknown_subscription(tx, check.course_id, check.key_digest, code);
            else if (listed.has_value() && std::ranges::count(*listed, code, &listed_subscription::code) > 0)
                record_seen_subscription(tx, check.course_id, check.key_digest, code);
        }
    });
}

} // namespace

async::task<void> start_key_probes(worker_context& context, workers& grant_workers)
{
    auto due = co_await context.db.transact(
        [&](db::transaction& tx) { return claim_key_probes(tx, context.keys, read_courses(tx)); });
    for (auto& probe : due)
        context.tasks.spawn("probe", [&context, &grant_workers, probe = std::move(probe)] {
            return probe_key(context, grant_workers, probe);
        });
}

async::task<void> start_subscription_check(worker_context& context)
{
    auto due = co_await context.db.transact(
        [&](db::transaction& tx) { return claim_subscription_check(tx, context.keys); });
    if (due && !context.is_stopping)
        context.tasks.spawn("subscriptions",
            [&context, check = std::move(*due)] { return check_subscriptions(context, check); });
}

} // namespace coursegate::boomstream_grant
