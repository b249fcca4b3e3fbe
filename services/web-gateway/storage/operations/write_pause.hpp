// accounts.boomstream_pause: the operators' switch that stops whatever changes something at Boomstream, for all
// courses. boomstream-grant looks at it in each transaction that would claim such a call, so it holds from the
// commit on; a call that was claimed before still ends. What waits stays due and goes on in its order.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct write_pause
{
    base::time_point since{};
    std::string by; // e-mail, or how the audit log names them
    std::string reason;
};
// Nothing: writes go on.
std::optional<write_pause> find_write_pause(db::transaction& tx);

// Each with its audit row; doing it twice changes nothing. `by.why` is the reason.
void pause_writes(db::transaction& tx, const actor& by);
void resume_writes(db::transaction& tx, const actor& by);

// Calls that are still to be made.
struct waiting_writes
{
    std::int64_t to_open = 0;
    std::int64_t to_close = 0;
    std::int64_t to_change = 0;
};
// No `courses`: of all.
waiting_writes count_waiting_writes(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

} // namespace coursegate::web_gateway
