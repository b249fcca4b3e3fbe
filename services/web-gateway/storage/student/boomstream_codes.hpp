// The codes by which a student watches at Boomstream, one per Boomstream project, made by boomstream-grant.
// They open videos and give no access here. They appear in the player's address and, for typing by hand, on
// the student's own lesson page.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// By subscription. A subscription is left out while Boomstream has no buyer of the student in it, or if our
// keys can't decrypt its code.
std::map<std::string, base::secret> codes_at_boomstream(db::transaction& tx, const base::keyring& keys,
    const base::uuid& user_id, const std::vector<std::string>& subscriptions);

} // namespace coursegate::web_gateway
