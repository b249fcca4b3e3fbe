// Serves students whose player does not start, or whose new buyer has no activations. Nothing here writes to
// Boomstream; any change that follows becomes an ordinary due call.
#include "handlers/workers.hpp"

#include "coursegate/log/log.hpp"
#include "storage/api_key_health.hpp"
#include "storage/buyer_requests.hpp"
#include "storage/device_activations.hpp"
#include "storage/secret_encryption.hpp"
#include "storage/stalled_players.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

async::task<void> workers::refresh_buyers()
{
    auto limits = co_await db_.transact([this](db::transaction& tx) {
        finish_playback_requests(tx);
        return claim_unknown_device_limits(tx, keys_);
    });
    for (auto& n : limits)
        calls_.spawn(
            "device limit", [this, n = std::move(n)] { return fetch_device_limit(n.course_id, n.buyer); });
}

// After a failure, or a crash before the response is stored, the device limit is requested again in 30 seconds.
async::task<void> workers::fetch_device_limit(std::int64_t course_id, access buyer)
{
    auto permit = co_await acquire_permit(course_id, call_priority::fresh);
    if (!permit)
        co_return;
    const auto subscription = buyer.subscription;
    auto number = co_await provider_.fetch_activations(std::move(buyer));
    permit.reset();
    auto failure = number.has_value() ? std::nullopt : std::optional(number.error());
    co_await throttle_after_call(course_id, failure);
    if (!number.has_value()) {
        log::warning("could not fetch device limit of subscription",
            {{"subscription", subscription}, {"message", number.error().message}});
        if (number.error().code != outcome::rejected)
            co_return;
        number = int{default_activations}; // with no devices the player would refuse these buyers forever
    }
    co_await db_.transact([&](db::transaction& tx) { save_device_limit(tx, subscription, *number); });
}

} // namespace coursegate::boomstream_grant
