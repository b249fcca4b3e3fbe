// The codes by which a student watches at Boomstream, as boomstream-grant made them: one for each project there. They open videos and
// nothing here. They stand in the player's address and, for who types them by hand, on the student's own page of the lesson.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// By subscription. One is left out while Boomstream has no buyer of the student in it, and where our keys don't open it.
std::map<std::string, base::secret> codes_at_boomstream(db::transaction& tx, const base::keyring& keys,
    const base::uuid& user_id, const std::vector<std::string>& subscriptions);

} // namespace coursegate::web_gateway
