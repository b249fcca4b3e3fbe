#include "handlers/event_log/feed_stream.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/event_log/feed.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr int replay_rows = 500;
constexpr std::chrono::seconds feed_heartbeat{15};
// A stream must notice within a second that its reader has left or the server is stopping.
constexpr std::chrono::milliseconds disconnect_check_interval{500};

// What one client wants and how far it has come.
struct client_stream
{
    gateway& app;
    http::stream_writer& out;
    feed_filter filter;
    feed_cursor from;
    feed_formatter& formatter;
    std::chrono::milliseconds batch_window;
    std::vector<item_with_cursor> pending{};

    // Moves the cursor past the item, and keeps the item if the client is to see it.
    void enqueue(const feed_item_ptr& item)
    {
        const bool wanted = filter.matches(*item) && !from.existed_at_start(item->position);
        from.advance_to(item->position);
        if (wanted)
            pending.push_back({item, from});
    }

    // An id without an event. A client that is cut off before its first event, or long after its last,
    // resumes from here.
    std::string cursor_event() const { return "id: " + to_string(from) + "\n\n"; }
};

// Sends the items in `pending`. False: the stream is over.
async::task<bool> send_pending(client_stream& stream)
{
    if (stream.pending.empty())
        co_return true;
    const auto bytes = co_await stream.formatter.format_events(stream.pending);
    stream.pending.clear();
    if (!bytes)
        co_return false;
    if (bytes->empty())
        co_return true;
    co_return co_await stream.out.write(*bytes);
}

// Followers read one at a time, so that the database has connections left for other work.
async::task<feed_page> read_feed_page(client_stream& stream, std::optional<feed_position> up_to)
{
    const auto permit = co_await stream.app.user_limits.event_replays.acquire("log");
    co_return co_await stream.app.db.transact(
        [&](db::transaction& tx) { return read_feed(tx, stream.from.after, replay_rows, up_to); });
}

// Writes what the table has up to `up_to`. False: the stream is over.
async::task<bool> send_backlog(client_stream& stream, std::optional<feed_position> up_to)
{
    while (stream.out.is_open()) {
        const auto page = co_await read_feed_page(stream, up_to);
        if (page.is_ahead)
            stream.from = co_await stream.app.db.read_once(feed_end_cursor);
        for (const auto& row : page.rows)
            stream.enqueue(parse_feed_item(row));
        const bool is_connected = co_await send_pending(stream);
        if (!is_connected)
            co_return false;
        if (page.rows.size() < static_cast<std::size_t>(replay_rows))
            co_return true;
    }
    co_return false;
}

async::task<void> send_live(client_stream& stream)
{
    const auto executor = co_await async::this_executor();
    const auto follower = std::make_shared<feed_reader::follower>(executor, stream.filter);
    const feed_reader::scoped_follower attachment(stream.app.feed, follower, stream.from.after);

    // Read from the table what the shared reader handed to other followers while this client caught up.
    if (stream.from.after < attachment.reader_at) {
        const bool is_connected = co_await send_backlog(stream, attachment.reader_at);
        if (!is_connected)
            co_return;
    }

    auto last_sent = std::chrono::steady_clock::now() - stream.batch_window;
    auto last_write = std::chrono::steady_clock::now();
    while (stream.out.is_open() && !follower->is_overflowed) {
        const auto now = std::chrono::steady_clock::now();
        if (!follower->items.empty() && now - last_sent >= stream.batch_window) {
            while (!follower->items.empty()) {
                const auto item = follower->items.front();
                follower->items.pop_front();
                if (item->position > stream.from.after) // else we had read further than the shared reader
                    stream.enqueue(item);
            }
            const bool is_connected = co_await send_pending(stream);
            if (!is_connected)
                co_return;
            last_sent = last_write = now;
            continue;
        }
        if (follower->items.empty() && now - last_write >= feed_heartbeat) {
            stream.from.advance_to(stream.app.feed.position()); // nothing up to there was for this client
            const auto bytes = stream.cursor_event();
            const bool is_connected = co_await stream.out.write(bytes);
            if (!is_connected)
                co_return;
            last_write = now;
            continue;
        }
        if (follower->items.empty())
            co_await follower->arrived.wait_for(disconnect_check_interval);
        else // sleep, so that new items do not wake us but join the batch
            co_await async::sleep_for(std::min<std::chrono::milliseconds>(
                std::chrono::ceil<std::chrono::milliseconds>(last_sent + stream.batch_window - now),
                disconnect_check_interval));
    }
}

} // namespace

std::optional<feed_cursor> last_event_cursor(const http::request& request)
{
    const auto last = request.headers.get("Last-Event-ID");
    if (!last || last->empty())
        return std::nullopt;
    const auto cursor = parse_feed_cursor(*last);
    if (!cursor.has_value())
        throw invalid("Last-Event-ID", "The event ID must have the format xid.seq.");
    return *cursor;
}

http::response sse_response()
{
    http::response out;
    out.headers.set("Content-Type", "text/event-stream");
    out.headers.set("X-Accel-Buffering", "no"); // a buffering proxy would delay the events
    return out;
}

async::task<void> follow_feed(gateway& app, http::stream_writer& out, feed_filter filter, feed_cursor from,
    feed_formatter& formatter, std::chrono::milliseconds batch_window, log::logger log)
{
    client_stream stream{app, out, std::move(filter), std::move(from), formatter, batch_window};
    try {
        // Tells the client that the stream is open, and how soon to reconnect if it breaks.
        const auto opening = "retry: 1000\n: following the event log\n" + stream.cursor_event();
        bool is_connected = co_await out.write(opening);
        if (is_connected)
            is_connected = co_await send_backlog(stream, std::nullopt);
        if (is_connected)
            co_await send_live(stream);
    }
    catch (const base::dependency_down& e) {
        // The stream ends and the client resumes where it stopped: nothing is lost by it.
        log.warning("a stream ended because the database is not available", {{"detail", e.what()}});
    }
}

} // namespace coursegate::web_gateway
