// What monitor keeps of the event log: how many events entered each queue, which ones are pending, and the videos
// that passes have unlocked.
//
// The cursor in the log advances in the transaction that stores these counts, so after a crash the same events are
// read again and count once. Several instances take turns.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <exception>
#include <vector>

namespace coursegate::monitor {

struct unlocked_video
{
    std::int64_t course_id = 0;
    double seconds = 0; // from the earliest possible time of the pass
};

struct log_batch
{
    std::vector<unlocked_video> opened;
    bool more = false;
};
// `inbox_expected_from`: inbox rows are expected only for events after this time. During an upgrade, some daemons
// record what they have handled and others don't.
log_batch process_log_batch(db::transaction& tx, base::time_point inbox_expected_from, int page_rows = 1000);
// Whether an event's own data caused `error`, so that process_log_batch() would fail on it forever.
bool is_bad_event_error(const std::exception& error);
// Skips the next event.
void skip_next_event(db::transaction& tx);

extern const db::due_condition log_has_new_events;

} // namespace coursegate::monitor
