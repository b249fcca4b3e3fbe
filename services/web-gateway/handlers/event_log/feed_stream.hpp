// Follows the event log for one client: first the table from the client's cursor on, then the events from the
// shared reader. Event ids are cursors, and a stream opens with one, so a client resumes without a gap if it
// is cut off or its gateway is killed at any moment. It sees an event twice only if the connection broke
// before it stored the id.
#pragma once

#include "handlers/event_log/feed_reader.hpp"
#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/log/log.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct item_with_cursor
{
    feed_item_ptr item;
    feed_cursor cursor; // the cursor after the item: the id of the event that shows it
};

// Formats events for one kind of stream.
class feed_formatter
{
public:
    virtual ~feed_formatter() = default;
    // Formats the items, which come oldest first, as events to send. An empty string: these items show
    // nothing. nullopt: the client may no longer read, and the stream ends.
    virtual async::task<std::optional<std::string>> format_events(
        const std::vector<item_with_cursor>& items) = 0;
};

// The client's cursor from Last-Event-ID, or nothing. Throws `request_error` naming that header.
std::optional<feed_cursor> last_event_cursor(const http::request& request);

// The headers of a stream's response; the caller sets the stream.
http::response sse_response();

// Runs until the client leaves or is too slow, or the server stops. Events that arrive within `batch_window` are
// sent in one write.
async::task<void> follow_feed(gateway& app, http::stream_writer& out, feed_filter filter, feed_cursor from,
    feed_formatter& formatter, std::chrono::milliseconds batch_window, log::logger log);

} // namespace coursegate::web_gateway
