// Device activations: on how many more devices a buyer's code may be used. Boomstream calls this counter `Recovery`,
// and lowers it for each new device. At 0 its player refuses every device that it has not seen before.
//
// 0 means "used up" only if we have seen a higher value before. Boomstream may also create a buyer with 0. We then ask
// it for the subscription's device limit, and give the buyer that many activations.
//
// Used-up activations are renewed only when staff ask for it, because this counter is all that keeps a student from
// sharing a code.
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

// How many activations a buyer gets if the subscription's device limit is unknown and the buyer has never had any.
inline constexpr int default_activations = 20;

// Stores the activations that Boomstream lists for our buyers. Skips buyers whose last call ended after the list was
// requested, because the list may be out of date for them. Locks the students concerned.
void record_activations(db::transaction& tx, const std::vector<local_buyer>& local_buyers,
    const std::vector<listed_buyer>& listed_buyers);

// A subscription that has new buyers with 0 activations, and whose device limit must be fetched from Boomstream.
struct unknown_device_limit
{
    std::int64_t course_id = 0;
    access request; // names one of those buyers, because Boomstream may refuse to answer without one
};
// Claims such subscriptions for 30 seconds, so that only one instance queries each; after a crash the claim expires.
// Where the limit is cached already, it schedules the calls that give the buyers their activations instead.
std::vector<unknown_device_limit> claim_unknown_device_limits(db::transaction& tx, const base::keyring& keys);
// Caches the device limit for a day. 0: the subscription counts no devices, so its buyers need nothing.
void save_device_limit(db::transaction& tx, const std::string& subscription, int activations);

// Requests new activations for the student's used-up buyers in the course. If no buyer is known to be used up, requests
// them for all of the student's live buyers there: our counts may be out of date, and staff ask because the player has
// refused a device. Returns the number of buyers affected. Locks the student.
int renew_activations(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
