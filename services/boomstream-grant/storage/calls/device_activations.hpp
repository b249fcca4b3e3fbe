// Device activations: how many new devices a buyer may still use. Boomstream counts down (`Recovery`); when nothing is
// left its player refuses every device that it does not know.
//
// 0 means "used up" only if a higher value was seen before: a new buyer may begin with 0, and then gets the
// subscription's number of activations.
//
// Only staff add devices to a buyer that has used them up, because they are the only limit on sharing a code.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/buyer_audit.hpp"
#include "storage/courses/course_settings.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// The default if Boomstream states no number and none was ever seen.
inline constexpr int default_activations = 20;

// Stores the activations that Boomstream lists for our buyers. Skips buyers that were not settled before the
// list was requested, because the list may be older than our last call. Locks the students concerned.
void record_activations(db::transaction& tx, const std::vector<local_buyer>& local_buyers,
    const std::vector<listed_buyer>& listed_buyers);

// A subscription whose number of activations is needed, because it has new buyers without activations.
struct unknown_device_limit
{
    std::int64_t course_id = 0;
    access buyer; // one of those buyers
};
// Returns each subscription to one instance, at most once in 30 seconds; a crash costs those 30 seconds. If the
// limit is already known, the buyers get it at once (their calls become due) and the subscription is not returned.
std::vector<unknown_device_limit> claim_unknown_device_limits(db::transaction& tx, const base::keyring& keys);
// Caches the device limit for a day. 0: the subscription counts no devices, so its buyers need nothing.
void save_device_limit(db::transaction& tx, const std::string& subscription, int activations);

// Requests new activations for the student's used-up buyers in the course. If no buyer is known to be used
// up, requests them for all of the student's open buyers there, because the person who asks has seen the
// player refuse. Returns the number of buyers affected. Locks the student.
int renew_activations(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
