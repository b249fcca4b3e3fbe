// The server-sent events have no content: the page fetches its fragment again, with all the checks of a page. So
// nothing is lost if a stream breaks or the gateway is killed at any moment. A page sends its age when it opens its
// stream, and also polls now and then.
#include "handlers/student/change_stream.hpp"

#include "handlers/event_log/feed_stream.hpp"
#include "handlers/middleware/student_services.hpp"

#include "coursegate/http/sse.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/request_reader.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::web_gateway {
namespace {

// Shorter than the timeouts of proxies. A page treats a stream as dead after twice this time of silence.
constexpr std::chrono::seconds heartbeat{20};
// An API client's stream ends after this time, so that its key is checked again when it reconnects.
constexpr std::chrono::minutes max_stream_duration{10};
// The cap on a page's age, in seconds. Content of that age is out of date anyway.
constexpr std::int64_t max_page_age = 1000;

std::string named_sse_event(std::string name)
{
    http::sse_event event;
    event.event = std::move(name);
    event.data = "1";
    return http::format_sse(event);
}

// Events that arrive together are sent as one. The server cancels the wait when the reader has gone.
async::task<void> send_changes(
    live_pages& open_pages, http::stream_writer& out, std::shared_ptr<live_pages::page> page)
{
    using close_reason = live_pages::page::close_reason;
    const bool is_api_client = page->session_id.is_nil();
    const auto started_at = std::chrono::steady_clock::now();
    bool is_connected = true;
    while (is_connected && out.is_open()) {
        // The reconnect delay, which also serves as the keep-alive.
        auto bytes = "retry: " + std::to_string(open_pages.reconnect_window().count()) + "\n\n";
        if (std::exchange(page->has_changes, false)) {
            bytes += named_sse_event("changed");
            page->shown_at = std::chrono::steady_clock::now();
        }
        if (page->closed_by == close_reason::replaced)
            bytes += named_sse_event("replaced");
        const bool is_last =
            page->closed_by != close_reason::none ||
            (is_api_client && std::chrono::steady_clock::now() - started_at >= max_stream_duration);
        is_connected = co_await out.write(bytes);
        if (is_last)
            co_return;
        if (is_connected)
            co_await page->wakeup.wait_for(heartbeat);
        if (page->needs_resync)
            co_await open_pages.resync(page);
    }
}

async::task<void> run_change_stream(
    live_pages& open_pages, http::stream_writer& out, std::shared_ptr<live_pages::page> page, log::logger log)
{
    try {
        co_await send_changes(open_pages, out, std::move(page));
    }
    catch (const base::dependency_down& e) {
        log.warning(
            "a page update stream ended because the database is not available", {{"detail", e.what()}});
    }
}

} // namespace

async::task<http::response> change_stream(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto age = std::min(query.id("age").value_or(0), max_page_age);
    query.reject_unread_fields();
    auto& open_pages = app.students.live;
    const auto page = co_await open_pages.subscribe(viewer.user_id, viewer.session_id, age);

    auto out = sse_response();
    out.stream = [&open_pages, page, log = request.log](http::stream_writer& writer) {
        return run_change_stream(open_pages, writer, page, log);
    };
    co_return out;
}

} // namespace coursegate::web_gateway
