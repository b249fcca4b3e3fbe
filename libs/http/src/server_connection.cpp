#include "server_connection.hpp"

#include "exchange.hpp"
#include "gather_write.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/log/log.hpp"

#include <fmt/format.h>

namespace coursegate::http {
namespace {

// Limits for draining a peer that keeps sending after the last response. Closing a socket with unread bytes
// makes the kernel send a reset, which could destroy the response before the peer has read it: most clients
// send a whole file first.
constexpr std::chrono::milliseconds linger_time{3'000};
constexpr std::chrono::milliseconds linger_for_upload{30'000}; // while a refused body keeps coming
constexpr std::size_t linger_bytes = 8 * 1024 * 1024;
// All connections together discard 100 MB a second, which takes a few percent of the loop's time.
constexpr std::chrono::nanoseconds discard_time_per_byte{10};
constexpr std::chrono::milliseconds discarding_burst{100};

} // namespace

connection::connection(std::shared_ptr<server_core> core, asio::ip::tcp::socket socket)
    : core_(std::move(core)), socket_(std::move(socket)),
      // Bounded: neither a header nor a chunk trailer (which Beast 1.81 doesn't limit) can grow beyond it.
      buffer_(core_->settings.header_limit + 8 * 1024)
{
    error_code ignored;
    const auto endpoint = socket_.remote_endpoint(ignored);
    peer_ = parse_forwarded_address(endpoint.address().to_string()).value_or("");
}

bool connection::count_against_peer()
{
    return core_->proxies.contains(peer_) || count_against_address(peer_);
}

bool connection::count_against_address(const std::string& address)
{
    if (address == counted_as_)
        return true;
    if (!core_->try_add_connection(address))
        return false;
    core_->remove_connection(counted_as_);
    counted_as_ = address;
    return true;
}

void connection::begin()
{
    watchdog_ = std::make_shared<watchdog>(core_->executor, [self = weak_from_this()] {
        if (const auto c = self.lock())
            c->on_timeout();
    });
    core_->task_started();
}

void connection::end()
{
    watchdog_->close();
    error_code ignored;
    socket_.close(ignored);
    core_->connections.erase(this);
    core_->remove_connection(counted_as_);
    core_->task_ended();
}

void connection::on_timeout()
{
    error_code ignored;
    timed_out_ = true;
    if (stream_ && !stream_->is_open()) {
        socket_.close(ignored); // a write that hangs
        current_->cancel.emit(asio::cancellation_type::terminal);
    }
    else if (stream_) {
        stream_->on_peer_closed(); // the peer has stopped reading
        socket_.close(ignored);
    }
    else if (phase_ == phase::handling) {
        current_->overdue = true;
        current_->done.notify();
    }
    else
        socket_.cancel(ignored); // the pending read or write comes back with operation_aborted
}

void connection::begin_shutdown()
{
    last_ = true;
    error_code ignored;
    if (phase_ == phase::idle &&
        socket_.available(ignored) == 0) // bytes that have arrived but are unread are still a request
        socket_.cancel(ignored);
    else if (stream_)
        stream_->request_stream_end();
}

void connection::abort()
{
    last_ = true;
    error_code ignored;
    if (stream_)
        stream_->on_peer_closed();
    socket_.close(ignored);
    if (current_ && !current_->finished) {
        current_->cancel.emit(asio::cancellation_type::terminal);
        if (!stream_) {
            current_->overdue = true;
            current_->done.notify();
        }
    }
}

async::task<void> connection::serve()
{
    while (!last_) {
        const auto current = std::make_shared<exchange>(core_->executor);
        const bool has_request = co_await read_request(*current);
        if (!has_request)
            break;
        if (!current->refusal)
            co_await handle_request(current);
        if (current->finished && current->admitted.held) {
            // A slow reader of the response must not hold the body's memory reservation.
            current->admitted.held = nullptr;
            std::string().swap(current->request.body);
        }
        bool kept = false;
        const bool is_stream =
            current->reply.stream && current->request.method != "HEAD" && !has_no_body(current->reply.status);
        if (!current->refusal && is_stream && !core_->can_open_stream())
            current->refusal = overloaded_response();
        const int refused_as = current->refusal ? current->refusal->status : 0;
        if (current->refusal && !current->is_refusal_rendered &&
            (current->parser->is_done() || refused_as == 413) && core_->settings.render_error)
            core_->settings.render_error(current->request, *current->refusal);
        if (refused_as == 404 && !current->match.found && current->parser->is_done() &&
            core_->settings.render_not_found)
            co_await core_->settings.render_not_found(current->request, *current->refusal);
        if (current->refusal)
            kept = co_await send_response(*current, *current->refusal);
        else if (is_stream)
            co_await send_stream(current);
        else
            kept = co_await send_response(*current, current->reply);
        if (!kept) {
            const bool is_upload = refused_as == 413 || current->is_refusal_rendered;
            co_await drain_before_close(
                current->parser->is_done(), is_upload ? linger_for_upload : linger_time);
            break;
        }
    }
}

namespace {

async::task<void> call_handler(const route& matched, request& incoming, response& out)
{
    auto reply = co_await matched.handler(incoming);
    out = std::move(reply);
}

response internal_error()
{
    return response::error(500, "internal_error", "Something went wrong on our end.");
}

} // namespace

async::task<void> connection::handle_request(std::shared_ptr<exchange> current)
{
    const std::function<async::task<void>()> body = [current] {
        return call_handler(*current->match.found, current->request, current->reply);
    };
    const bool is_answered = co_await run_route_with_deadline(current, current->match.found->deadline, body);
    if (!is_answered || (current->reply.status >= 200 && current->reply.status <= 599))
        co_return;
    current->request.log.error("handler returned an invalid status code",
        {{"route", current->match.found->pattern}, {"status", current->reply.status}});
    current->refusal = internal_error();
}

async::task<bool> connection::run_route_with_deadline(std::shared_ptr<exchange> current,
    std::chrono::milliseconds deadline, std::function<async::task<void>()> body)
{
    phase_ = phase::handling;
    current_ = current;
    watchdog_->set_deadline(deadline.count() > 0 ? deadline : core_->settings.handler_deadline);
    start(current, std::move(body));
    while (!current->finished && !current->overdue)
        co_await current->done.wait();
    watchdog_->suspend();
    current_ = nullptr;

    const auto& log = current->request.log;
    if (!current->finished) {
        // The handler continues (or unwinds) on its own copy of the request; its late response is discarded.
        current->cancel.emit(asio::cancellation_type::terminal);
        log.error("handler exceeded its deadline",
            {{"method", current->request.method}, {"route", current->match.found->pattern}});
        current->keep_alive = false;
        current->refusal = response::error(503, "too_slow", "The request timed out. Please try again.");
        current->refusal->headers.set("Retry-After", "2");
        co_return false;
    }
    if (!current->failure)
        co_return true;
    try {
        std::rethrow_exception(current->failure);
    }
    catch (const base::dependency_down& e) {
        log.warning("dependency down", {{"method", current->request.method},
                                           {"route", current->match.found->pattern}, {"detail", e.what()}});
        current->refusal =
            response::error(503, "unavailable", "The service is temporarily unavailable. Please try again.");
        current->refusal->headers.set("Retry-After", "2");
        co_return false;
    }
    catch (const std::exception& error) {
        log.error("handler failed", {{"method", current->request.method},
                                        {"route", current->match.found->pattern}, {"detail", error.what()}});
    }
    catch (...) {
        log.error(
            "handler failed", {{"method", current->request.method}, {"route", current->match.found->pattern},
                                  {"detail", "unknown exception type"}});
    }
    current->refusal = internal_error();
    co_return false;
}

async::task<void> connection::drain_before_close(bool is_request_whole, std::chrono::milliseconds timeout)
{
    error_code ec;
    if (!socket_.is_open() || (is_request_whole && buffer_.size() == 0 && socket_.available(ec) == 0))
        co_return;
    phase_ = phase::lingering;
    socket_.shutdown(asio::ip::tcp::socket::shutdown_send, ec);
    const auto ends_at = steady_clock::now() + timeout;
    watchdog_->set_deadline(linger_time);
    timed_out_ = false;
    std::size_t total = 0;
    while (!ec && !timed_out_ && total < linger_bytes) {
        const auto count = co_await socket_.async_read_some(
            asio::buffer(core_->unread), asio::redirect_error(asio::use_awaitable, ec));
        total += count;
        const auto now = steady_clock::now();
        if (!last_)
            watchdog_->set_deadline(std::min(ends_at, now + linger_time));
        auto& due = core_->discarded_until;
        due =
            std::max(due, now - discarding_burst) + discard_time_per_byte * static_cast<std::int64_t>(count);
        const auto pause = std::chrono::ceil<std::chrono::microseconds>(due - now);
        if (!ec && pause.count() > 0)
            co_await async::sleep_for(pause);
    }
}

async::task<void> connection::reject_overloaded()
{
    const std::string_view body =
        R"({"error":"too_many_connections","message":"The server is overloaded. Please try again."})";
    const auto top =
        fmt::format("HTTP/1.1 503 Service Unavailable\r\n{}Content-Type: application/json; charset=utf-8\r\n"
                    "Retry-After: 2\r\nContent-Length: {}\r\nConnection: close\r\n\r\n",
            core_->cached_date_header(), body.size());
    phase_ = phase::writing;
    watchdog_->set_deadline(linger_time);
    const write_buffers buffers = {to_buffer(top), to_buffer(body), {}};
    std::size_t written = 0;
    const auto ec = co_await write_all(socket_, buffers, written);
    if (!ec)
        co_await drain_before_close(/*is_request_whole=*/false, linger_time);
}

} // namespace coursegate::http
