// Reads buyers from Boomstream while a student waits: the player did not start, or a new buyer has no
// activations. Nothing here writes to Boomstream; any change that follows becomes an ordinary due call.
#include "handlers/workers.hpp"

#include "coursegate/log/log.hpp"
#include "storage/api_key_health.hpp"
#include "storage/buyer_requests.hpp"
#include "storage/device_activations.hpp"
#include "storage/secret_encryption.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

async::task<void> workers::refresh_buyers()
{
    struct due_fetches
    {
        std::vector<requested_list> lists;
        std::vector<unknown_device_limit> limits;
    };
    auto body = [this](db::transaction& tx) {
        due_fetches d;
        d.lists = claim_requested_lists(tx);
        d.limits = claim_unknown_device_limits(tx, keys_);
        return d;
    };
    auto found = co_await db_.transact(body);
    for (auto& l : found.lists)
        calls_.spawn(
            "look", [this, l = std::move(l)] { return refresh_buyer_list(l.course_id, l.subscription); });
    for (auto& n : found.limits)
        calls_.spawn("number", [this, n = std::move(n)] { return fetch_device_limit(n.buyer); });
}

// After a crash at any point the request is still pending, and the list is read again after its 5 s rate
// limit.
async::task<void> workers::refresh_buyer_list(std::int64_t course_id, std::string subscription)
{
    struct list_context
    {
        std::optional<course_row> course;
        base::secret api_key;
        base::time_point requested_at{};
    };
    auto permit = co_await acquire_permit(call_priority::fresh);
    if (!permit)
        co_return;
    auto read = [&](db::transaction& tx) {
        list_context out;
        for (auto& c : read_courses(tx))
            if (c.course_id == course_id && c.key_works)
                out.course = std::move(c);
        std::string problem;
        if (out.course)
            out.api_key = decrypt_api_key(keys_, *out.course, problem);
        out.requested_at = read_database_time(tx);
        return out;
    };
    auto k = co_await db_.transact(read);
    if (k.api_key.empty())
        co_return;
    auto code = subscription;
    const auto listed = co_await provider_.list_buyers(std::move(k.api_key), std::move(code));
    permit.reset();
    if (!listed.has_value()) {
        log::warning("could not fetch buyer list for a waiting student",
            {{"course_id", course_id}, {"subscription", subscription}, {"message", listed.error().message}});
        co_return;
    }
    auto work = [&](db::transaction& tx) {
        compare_buyer_list(tx, keys_, *k.course, subscription, *listed, k.requested_at);
        record_list_read(tx, subscription, std::ssize(*listed));
    };
    co_await db_.transact(work);
}

// After a crash before the response is stored, the device limit is requested again in ten minutes.
async::task<void> workers::fetch_device_limit(access buyer)
{
    auto permit = co_await acquire_permit(call_priority::fresh);
    if (!permit)
        co_return;
    const auto subscription = buyer.subscription;
    auto number = co_await provider_.fetch_activations(std::move(buyer));
    permit.reset();
    if (!number.has_value()) {
        log::warning("could not fetch device limit of subscription",
            {{"subscription", subscription}, {"message", number.error().message}});
        if (number.error().code != outcome::rejected)
            co_return;
        number = int{default_activations}; // with no devices the player would refuse these buyers forever
    }
    auto work = [&](db::transaction& tx) { save_device_limit(tx, subscription, *number); };
    co_await db_.transact(work);
}

} // namespace coursegate::boomstream_grant
