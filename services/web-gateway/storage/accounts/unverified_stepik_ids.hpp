// Stepik IDs that staff write to accounts. An author learns nothing by writing one (decision 58): the ID counts once
// one of the author's courses lists it and no other account has it. Until then it waits in users.pending_stepik_user_id,
// no matter who has it or where its owner learns.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

enum class stepik_id_status
{
    active,
    pending,
    duplicate, // an account that the writer sees has the ID
};

// What each ID would be if `writer`, an actor of the audit log, wrote it to an account. `own_user_id`: that account, if it
// exists.
std::map<std::int64_t, stepik_id_status> classify_stepik_ids(db::transaction& tx, const std::string& writer,
    const std::vector<std::int64_t>& stepik_user_ids, const std::optional<base::uuid>& own_user_id = {});

// Activates the pending IDs that their authors' courses list by now, each with an audit row and `account_linked`.
// Idempotent. `stepik_user_ids`: only these IDs; nullopt: all. With nullopt it also merges the invitations of people
// who have come into their author's course.
void activate_pending_stepik_ids(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& stepik_user_ids = {});

} // namespace coursegate::web_gateway
