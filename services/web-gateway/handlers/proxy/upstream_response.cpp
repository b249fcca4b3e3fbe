#include "handlers/proxy/upstream_response.hpp"

#include "handlers/middleware/live_updates.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/student_services.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/proxy/upstream_client.hpp"

#include "coursegate/site/form_refill.hpp"

#include <array>
#include <charconv>
#include <chrono>
#include <memory>
#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

constexpr std::array allowed_response_headers{"Content-Type", "Content-Disposition", "Content-Language",
    "ETag", "Last-Modified", "Cache-Control", "Location", "Retry-After", "Idempotent-Replayed",
    "X-Robots-Tag"};

constexpr std::size_t max_buffered_bytes = 256 * 1024;
constexpr std::size_t max_fragment_bytes = 4 * 1024 * 1024;
constexpr std::chrono::minutes max_proxied_stream_duration{10};

http::response copy_status_and_headers(const http::streaming_response& from)
{
    http::response out;
    out.status = from.status;
    if (out.status > 599)
        throw upstream_error(502, "invalid status code");
    for (const auto* name : allowed_response_headers)
        if (auto value = from.headers.get(name))
            out.headers.set(name, std::move(*value));
    const auto location = out.headers.get("Location");
    if (location && safe_local_path(*location) != *location)
        throw upstream_error(502, "redirect to an external site");
    return out;
}

// Appends to `body` until it reaches `limit`. Returns whether the response was read to its end.
async::task<bool> read_up_to(http::streaming_response& from, std::size_t limit, std::string& body)
{
    while (body.size() < limit) {
        const auto bytes = co_await from.read_chunk();
        if (!bytes)
            throw upstream_error(502, bytes.error().detail);
        if (bytes->empty())
            co_return true;
        body += *bytes;
    }
    co_return false;
}

// The daemon has fetched the whole file before it answers. So the whole length counts for the caller's bandwidth
// limit, however little of the file the caller reads.
std::chrono::microseconds download_throttle_delay(
    gateway& app, const http::streaming_response& from, const visitor& viewer)
{
    const auto declared = from.headers.get("Content-Length").value_or("");
    std::uint32_t bytes = 0;
    std::from_chars(declared.data(), declared.data() + declared.size(), bytes);
    if (viewer.user_id.is_nil())
        return {};
    return app.user_limits.downloads.reserve(
        base::to_string(viewer.user_id), bytes, bandwidth_limiter::clock::now());
}

// Passes on a file whose beginning, `prefix`, has already been read.
async::task<void> relay_file(
    std::shared_ptr<http::streaming_response> from, std::string prefix, http::stream_writer& out)
{
    bool is_connected = co_await out.write(prefix);
    while (is_connected) {
        const auto bytes = co_await from->read_chunk();
        if (!bytes)
            throw std::runtime_error(bytes.error().detail); // so the client sees that the file is truncated
        if (bytes->empty())
            co_return;
        is_connected = co_await out.write(*bytes);
    }
}

// Passes on an event stream, to a signed-in person's page or to an anonymous visitor. The client reconnects
// by itself, so a broken stream is not an error.
async::task<void> relay_event_stream(std::shared_ptr<http::streaming_response> from,
    std::shared_ptr<live_pages::page> page, http::stream_writer& out)
{
    const auto ends_at = std::chrono::steady_clock::now() + max_proxied_stream_duration;
    bool is_connected = true;
    if (page) {
        page->on_close = [from] { from->close(); };
        is_connected = page->closed_by == live_pages::page::close_reason::none;
    }
    while (is_connected && std::chrono::steady_clock::now() < ends_at) {
        const auto bytes = co_await from->read_chunk();
        if (!bytes || bytes->empty())
            co_return;
        is_connected = co_await out.write(*bytes);
    }
}

} // namespace

async::task<upstream_response> read_upstream_response(
    gateway& app, http::streaming_response from, const visitor& viewer)
{
    upstream_response out;
    out.rest = copy_status_and_headers(from);
    viewer.refused_field = from.headers.get(site::refused_field_header).value_or("");
    const auto type = out.rest.headers.get("Content-Type").value_or("");
    if (type.starts_with("text/event-stream")) {
        std::shared_ptr<live_pages::page> page;
        if (!viewer.user_id.is_nil())
            page = std::make_shared<live_pages::page>(app.students.live, viewer.user_id, viewer.session_id);
        auto held = std::make_shared<http::streaming_response>(std::move(from));
        out.rest.stream = [held, page](
                              http::stream_writer& output) { return relay_event_stream(held, page, output); };
        co_return out;
    }
    const bool is_part = type == site::part_type;
    auto& body = out.rest.body;
    const bool is_complete =
        co_await read_up_to(from, is_part ? max_fragment_bytes : max_buffered_bytes, body);
    if (is_part) {
        out.part = is_complete ? site::parse_page_part(body) : std::nullopt;
        if (!out.part)
            throw upstream_error(502, "invalid page fragment");
        body.clear();
    }
    else if (!is_complete) {
        const auto pause = download_throttle_delay(app, from, viewer);
        if (pause.count() > 0)
            co_await async::sleep_for(pause);
        auto held = std::make_shared<http::streaming_response>(std::move(from));
        out.rest.stream = [held, prefix = std::move(body)](
                              http::stream_writer& output) { return relay_file(held, prefix, output); };
    }
    co_return out;
}

} // namespace coursegate::web_gateway
