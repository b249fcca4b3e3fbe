// access.preview_buyers: the short-lived buyers through which staff play a video (decision 113). They belong to no
// student and have no grant, so nothing counts them.
//
// A row is committed before its buyer is added, and deleted after its buyer. A call with an unknown outcome keeps its
// claim until it can no longer take effect, so the deletion never overtakes it.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::boomstream_grant {

// A claimed row.
struct preview_buyer
{
    base::uuid preview_id{};
    int claim_count = 0;
    std::int64_t course_id = 0;
    std::string boom_media;
    std::string subscription_code;
    base::time_point ends_at{};
    bool is_wanted = false; // true: add the buyer; false: delete it
    base::secret hash;
    base::secret api_key;
};

extern const db::due_condition preview_buyer_is_due;

// Stores a code for each new preview, and claims the next buyer to add or delete. A buyer waits while writes are
// paused or its course's key does not work.
std::optional<preview_buyer> claim_next_preview_buyer(
    db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim_duration);

// False: another instance has the buyer now, or writes were paused.
bool renew_preview_claim(
    db::transaction& tx, const preview_buyer& buyer, std::chrono::milliseconds claim_duration);

// These two change nothing if the claim was lost.
void record_preview_call_done(db::transaction& tx, const preview_buyer& buyer);
void record_preview_call_rejected(db::transaction& tx, const preview_buyer& buyer, const std::string& error,
    std::chrono::milliseconds retry_in);

} // namespace coursegate::boomstream_grant
