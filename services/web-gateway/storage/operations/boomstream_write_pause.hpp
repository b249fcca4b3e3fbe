// accounts.boomstream_pause: the operators' switch that stops all writes to Boomstream, for all courses.
// boomstream-grant checks it in each transaction that would claim such a call, so it holds from the commit
// on; a call that was claimed earlier still completes. Waiting work stays due and resumes in its order.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct write_pause
{
    base::time_point since{};
    std::string by; // an email, or the name in the audit log
    std::string reason;
};
// Nothing if writes are not paused.
std::optional<write_pause> find_write_pause(db::transaction& tx);

// Each writes its audit row and is idempotent. `by.reason` is the reason.
void pause_writes(db::transaction& tx, const actor& by);
void resume_writes(db::transaction& tx, const actor& by);

// Calls that are still to be made.
struct waiting_writes
{
    std::int64_t unlock_count = 0;
    std::int64_t lock_count = 0;
    std::int64_t update_count = 0;
};
// No `courses`: all courses.
waiting_writes count_waiting_writes(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

} // namespace coursegate::web_gateway
