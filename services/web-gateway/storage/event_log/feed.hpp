// accounts.event_log, the event log. It holds every domain event once. Readers go in the order (xid, seq), and
// only up to the oldest running transaction, so they never skip a transaction that commits late.
#pragma once

#include "domain/course.hpp"
#include "domain/event_log/feed_position.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// NOTIFY channel; one wake-up per transaction that appended.
inline constexpr std::string_view feed_channel = "feed";

struct feed_record
{
    base::uuid event_id{};
    std::string event; // the envelope's JSON text
    std::string type;
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> lesson_id{};
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<base::uuid> user_id{};
};

// Idempotent: an event that is already stored stays unchanged, so a redelivery needs no inbox row.
void append_to_feed(db::transaction& tx, const std::vector<feed_record>& records);

struct feed_row
{
    feed_position position;
    base::uuid event_id{};
    std::string event;
    std::string type;
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<base::uuid> user_id{};
};

struct feed_page
{
    std::vector<feed_row> rows;
    bool more_unsettled = false; // more rows wait for an older transaction to end
    // The cursor is ahead of the whole log: it dates from before the database was restored to an earlier
    // time.
    bool is_ahead = false;
};

// Rows after `from`, oldest first. `up_to` (inclusive) ends the page earlier.
feed_page read_feed(db::transaction& tx, const feed_position& from, int limit,
    const std::optional<feed_position>& up_to = std::nullopt);

// The cursor for reading only future events.
feed_cursor feed_end_cursor(db::transaction& tx);

// The cursor for events recorded at `since` or later; feed_end_cursor if there are none yet.
feed_cursor feed_cursor_since(db::transaction& tx, base::time_point since);

// The last events about a student in a course: of this lesson, or of no lesson in particular. Newest first.
std::vector<trail_event> recent_student_events(db::transaction& tx, std::int64_t course_id,
    std::int64_t lesson_id, const std::optional<std::int64_t>& stepik_user_id,
    const std::optional<base::uuid>& user_id, int limit);

// Deletes up to `limit` rows older than 30 days; returns how many.
int purge_feed(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
