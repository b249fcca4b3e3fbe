// A position in the event log. It is the id of a server-sent event, and comes back in Last-Event-ID.
#pragma once

#include "coursegate/base/result.hpp"

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// Ordered as the log is read: by transaction, then within it.
struct feed_position
{
    std::uint64_t xid = 0;
    std::int64_t seq = 0;

    auto operator<=>(const feed_position&) const = default;
};

// A stream's cursor: everything up to `after` was seen. If transactions were running when the stream began, a
// position alone can't tell the events that already existed (which are not news) from those that these
// transactions append later. So the cursor also holds that snapshot, until the log is read beyond it.
struct feed_cursor
{
    feed_position after;
    std::uint64_t started_at = 0;         // the first unassigned transaction id at the start; 0: no snapshot
    std::vector<std::uint64_t> running{}; // ids below it that were still running; ascending

    bool existed_at_start(const feed_position& position) const;
    void advance_to(const feed_position& position); // never moves back
};

std::string to_string(const feed_cursor& cursor);              // "4711.22"; "4711.0.4720.4711.4715"
base::result<feed_cursor> parse_feed_cursor(std::string_view); // errc::malformed

} // namespace coursegate::web_gateway
