#include "handlers/probes/refresh_buyers.hpp"

#include "coursegate/log/log.hpp"
#include "storage/calls/device_activations.hpp"
#include "storage/calls/stalled_players.hpp"

namespace coursegate::boomstream_grant {

namespace {

// After a failure, or a crash before the response is stored, the device limit is requested again in 30 seconds.
async::task<void> fetch_device_limit(worker_context& context, std::int64_t course_id, access buyer)
{
    auto permit = co_await context.acquire_permit(course_id, call_priority::fresh);
    if (!permit)
        co_return;
    const auto subscription = buyer.subscription;
    auto number = co_await context.provider.fetch_activations(std::move(buyer));
    permit.reset();
    auto failure = number.has_value() ? std::nullopt : std::optional(number.error());
    co_await context.throttle_after_call(course_id, failure);
    if (!number.has_value()) {
        log::warning("could not fetch device limit of subscription",
            {{"subscription", subscription}, {"message", number.error().message}});
        if (number.error().code != outcome::rejected)
            co_return;
        number = int{default_activations}; // with no devices the player would refuse these buyers forever
    }
    co_await context.db.transact([&](db::transaction& tx) { save_device_limit(tx, subscription, *number); });
}

} // namespace

async::task<void> refresh_buyers(worker_context& context)
{
    auto limits = co_await context.db.transact([&](db::transaction& tx) {
        finish_playback_requests(tx);
        return claim_unknown_device_limits(tx, context.keys);
    });
    for (auto& limit : limits)
        context.tasks.spawn("device limit", [&context, limit = std::move(limit)] {
            return fetch_device_limit(context, limit.course_id, limit.buyer);
        });
}

} // namespace coursegate::boomstream_grant
