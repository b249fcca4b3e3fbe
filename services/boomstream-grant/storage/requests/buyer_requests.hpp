// User requests about buyers: repair playback, allow new devices, decide on external buyers. Each request is
// a row under its request id, so a redelivered message changes nothing. access.v_buyer_requests shows the outcome.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/courses/course_settings.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// Column: access.buyer_requests.kind.
BOOST_DEFINE_ENUM_CLASS(buyer_request_kind, playback, renew, take_over, leave)

struct buyer_request
{
    base::uuid request_id{};
    buyer_request_kind kind{};
    std::int64_t course_id = 0;
    std::optional<base::uuid> user_id{};
    std::string actor;
    std::optional<std::int64_t> lesson_id{}; // of a playback request
};

// Returns false if the request exists already.
bool add_buyer_request(db::transaction& tx, const buyer_request& request);
// Ends the request as done or as refused, with `detail` as the message for people.
void finish_buyer_request(
    db::transaction& tx, const base::uuid& request_id, bool is_done, const std::string& detail);

// Marks requests for new devices as done once their calls are made.
void finish_device_renewals(db::transaction& tx);

// Deletes the requests that ended more than 30 days ago.
void purge_buyer_requests(db::transaction& tx);

} // namespace coursegate::boomstream_grant
