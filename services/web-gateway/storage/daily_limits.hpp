// What one person has made the gateway store or send in the last 24 hours.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <string>

namespace coursegate::web_gateway {

// The bytes of the audit rows of `principal` ("user/<id>"), whichever daemon made the changes.
std::int64_t daily_audit_usage(db::transaction& tx, const std::string& principal);

// Each staff-created sign-in link sends the account owner an email that cannot be disabled. Throws `request_error`
// (limit_reached) if `by` has made too many, in all or for this account, or if the owner has blocked `by`. The
// operator's token has no limit.
void require_sign_in_link_quota(db::transaction& tx, const site::actor& by, const base::uuid& user_id);

} // namespace coursegate::web_gateway
