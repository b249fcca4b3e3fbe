// catalog.subscription_requests: the subscriptions that we are to create in Boomstream, and how far each has come.
#pragma once

#include "domain/catalog/subscription_names.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// Call it with the course's lock, when the course lacks this subscription. A failed request is restarted with the same
// subscription name. One that is under way stays as it is.
void request_subscription(db::transaction& tx, std::int64_t course_id, subscription_audience audience);

struct subscription_request
{
    std::int64_t course_id = 0;
    subscription_audience audience{};
    std::string name;
    base::time_point lease_end{};
    bool is_sent = false; // the call that creates it may have taken effect
    std::optional<std::string> subscription_code{};
    std::vector<std::string> added_videos{};
};

// Claims one due request with a lease of 40 seconds. None is due while its course has no key, or while writes to
// Boomstream are paused.
std::optional<subscription_request> claim_subscription_request(db::transaction& tx);
extern const db::due_condition subscription_request_is_due;

// When a request is attempted next.
enum class next_attempt
{
    at_lease_end, // the current attempt continues, and keeps its lease
    at_once,
    later, // with exponential backoff, up to 5 minutes
    never, // Boomstream has refused
};
BOOST_DESCRIBE_ENUM(next_attempt, at_lease_end, at_once, later, never)

// Returns false and changes nothing if another instance has claimed the request since.
bool save_subscription_request(db::transaction& tx, const subscription_request& request, next_attempt next);

// Deletes the request, and records that we have created its subscription, which must be stored already.
void finish_subscription_request(db::transaction& tx, const subscription_request& request);

} // namespace coursegate::web_gateway
