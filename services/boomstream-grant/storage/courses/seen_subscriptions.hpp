// access.seen_subscriptions. Anybody can type a subscription's code, so a course shares another course's buyer only if
// its key has seen the subscription: Boomstream has listed it, its videos or its buyers, or has confirmed a buyer in
// it. An empty list proves nothing, and neither does a video's status, which outlasts a change of subscription.
//
// After a change of key, the course's students keep the shared buyers that they already have until the new key has been
// checked. Most new keys belong to the same project, and must not interrupt a video.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/courses/course_settings.hpp"

#include <cstdint>
#include <map>
#include <string>

namespace coursegate::boomstream_grant {

// Identifies the key that the course has now.
std::string key_digest_of(const course_row& course);

// By subscription.
std::map<std::string, sighting> load_sightings(db::transaction& tx, const course_row& course);

// `key_digest` is that of the key that made the call. Both functions do nothing if the course has another key by now.
// After a crash before the commit, the next check of the course's videos gets the same answer.
void record_seen_subscription(db::transaction& tx, std::int64_t course_id, const std::string& key_digest,
    const std::string& subscription);
// Call it when Boomstream does not know the subscription. Deletes a former key's sighting, but keeps one of the current
// key, because the subscription may come back.
void record_unknown_subscription(db::transaction& tx, std::int64_t course_id, const std::string& key_digest,
    const std::string& subscription);

} // namespace coursegate::boomstream_grant
