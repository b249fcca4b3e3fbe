// What a self-service account merge needs in addition to merges.hpp.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>

namespace coursegate::web_gateway {

// The account that stays: the one with a role, else the one that no author made, else the one with a second
// factor, else the older one.
base::uuid choose_merge_target(db::transaction& tx, const base::uuid& first_id, const base::uuid& second_id);

// Whether a sign-in at `since` (microseconds since 1970) is still valid for the account: the account exists, and no
// one has revoked other people's access to it since.
bool is_sign_in_still_valid(db::transaction& tx, const base::uuid& user_id, std::int64_t since);

// Whether we may offer a merge while the person links an identity. Accounts with a role or a second factor, and those
// with different Stepik or Telegram accounts, get no such offer.
bool can_merge_while_linking(db::transaction& tx, const base::uuid& first_id, const base::uuid& second_id);

// Whether another account that qualifies for such a merge has one of these addresses, which the person has proved.
bool has_other_account(
    db::transaction& tx, const base::uuid& user_id, const std::vector<std::string>& emails);

// A sign-in link works in any browser, so a stranger can send their own. No merge is offered in such a session.
void mark_session_as_forwardable(db::transaction& tx, const base::uuid& session_id);
bool may_be_forwarded(db::transaction& tx, const base::uuid& session_id);

} // namespace coursegate::web_gateway
