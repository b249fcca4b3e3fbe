#include "handlers/probes/refresh_buyers.hpp"

#include "coursegate/log/log.hpp"
#include "storage/calls/device_activations.hpp"
#include "storage/calls/stalled_players.hpp"

namespace coursegate::boomstream_grant {

namespace {

// After a failure, or a crash before the response is stored, the device limit is requested again in 30 seconds.
async::task<void> fetch_device_limit(worker_context& context, std::int64_t course_id, access request)
{
    auto permit = co_await context.acquire_permit(course_id, call_priority::fresh);
    if (!permit)
        co_return;
    const auto subscription = request.subscription;
    auto device_limit = co_await context.provider.fetch_activations(std::move(request));
    permit.reset();
    auto failure = device_limit.has_value() ? std::nullopt : std::optional(device_limit.error());
    co_await context.throttle_after_call(course_id, failure);
    if (!device_limit.has_value()) {
        log::warning("could not fetch device limit of subscription",
            {{"subscription", subscription}, {"message", device_limit.error().message}});
        if (device_limit.error().code != outcome::rejected)
            co_return;
        device_limit =
            int{default_activations}; // with no devices the player would refuse these buyers forever
    }
    co_await context.db.transact(
        [&](db::transaction& tx) { save_device_limit(tx, subscription, *device_limit); });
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
            return fetch_device_limit(context, limit.course_id, limit.request);
        });
}

} // namespace coursegate::boomstream_grant
