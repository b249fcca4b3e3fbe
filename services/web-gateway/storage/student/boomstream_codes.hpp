// The codes by which a student watches at Boomstream, made by boomstream-grant: one for each video in a subscription
// of type single, and one for all videos in a group. They unlock videos at Boomstream, and cannot be used to sign in
// here. They appear in the player's URL and, for typing manually, on the student's own lesson page.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/db/pool.hpp"

#include <map>

namespace coursegate::web_gateway {

// The codes of the lesson's watchable parts, by the number of the part. A part is left out while
// Boomstream has no buyer for it, or if our keys can't decrypt its code.
std::map<int, base::secret> load_boomstream_codes(db::transaction& tx, const base::keyring& keys,
    const base::uuid& user_id, const courses::access_trail& trail);

// Whether Boomstream would still refuse the student's code for `video`, because boomstream-grant's call to add or to
// extend that code has not succeeded yet.
bool is_code_activation_pending(db::transaction& tx, const base::uuid& user_id, const std::string& video);

} // namespace coursegate::web_gateway
