// Streamed responses.
#include "exchange.hpp"
#include "gather_write.hpp"

#include "coursegate/log/log.hpp"

#include <fmt/format.h>

namespace coursegate::http {
namespace {

// A stream's client should send nothing. Whatever it sends is discarded, up to this limit.
constexpr std::size_t max_stream_input_bytes = 256 * 1024;

// How long a stream may take to return once its reader is gone, before it is cancelled.
constexpr std::chrono::milliseconds stream_grace_period{1'000};

} // namespace

async::task<bool> connection::stream::write(std::string_view bytes)
{
    if (!open_)
        co_return false;
    if (bytes.empty()) // an empty chunk would end the stream
        co_return true;
    const auto size_line = is_chunked_ ? fmt::format("{:x}\r\n", bytes.size()) : std::string{};
    const write_buffers buffers = {
        to_buffer(size_line), to_buffer(bytes), to_buffer(is_chunked_ ? "\r\n" : "")};
    auto& owner = connection_;
    owner.phase_ = phase::writing;
    owner.watchdog_->set_deadline(owner.core_->settings.write_deadline);
    const auto ec = co_await write_all(owner.socket_, buffers, sent_);
    owner.phase_ = phase::handling;
    if (open_)
        owner.watchdog_->suspend();
    if (ec) {
        broken_ = true;
        request_stream_end();
    }
    co_return open_;
}

void connection::stream::request_stream_end()
{
    if (!open_)
        return;
    open_ = false;
    connection_.watchdog_->set_deadline(stream_grace_period);
}

void connection::stream::on_peer_closed()
{
    broken_ = true;
    request_stream_end();
}

async::task<void> connection::send_stream(std::shared_ptr<exchange> current)
{
    ++core_->streams;
    const std::shared_ptr<void> counted(nullptr, [core = core_](void*) { --core->streams; });
    phase_ = phase::writing;
    timed_out_ = false;
    watchdog_->set_deadline(core_->settings.write_deadline);
    const auto top = format_head(*current, current->reply, /*is_stream=*/true);
    const write_buffers buffers = {to_buffer(top), {}, {}};
    std::size_t written = 0;
    const auto head_failed = co_await write_all(socket_, buffers, written);
    if (head_failed) {
        log_request(*current, current->reply.status, 0);
        co_return;
    }

    // Thousands of streams may stay open, so free the read buffer. The connection ends with the stream, so
    // bytes sent after the request don't matter.
    buffer_.clear();
    buffer_.shrink_to_fit();
    phase_ = phase::handling;
    watchdog_->suspend();
    const bool is_chunked = current->parser->version == 11;
    const auto writer = std::make_shared<stream>(*this, is_chunked);
    stream_ = writer;
    current_ = current;
    if (last_) // the server began to stop while the handler ran
        stream_->request_stream_end();
    watch_peer();
    auto body = [current, writer] { return current->reply.stream(*writer); };
    start(current, std::move(body));
    while (!current->finished)
        co_await current->done.wait();
    stream_ = nullptr;
    current_ = nullptr;

    bool failed = false;
    if (current->failure)
        try {
            std::rethrow_exception(current->failure);
        }
        catch (const std::exception& error) {
            // After its reader is gone a stream usually ends by being cancelled.
            failed = writer->is_open();
            if (failed)
                current->request.log.error(
                    "stream failed", {{"route", current->match.found->pattern}, {"detail", error.what()}});
        }
    error_code ignored;
    if (failed || writer->is_broken())
        socket_.close(ignored); // no last chunk, so the reader sees that the body is incomplete
    else if (is_chunked) {
        phase_ = phase::writing;
        watchdog_->set_deadline(core_->settings.write_deadline);
        const write_buffers ending = {to_buffer("0\r\n\r\n"), {}, {}};
        const auto ending_failed = co_await write_all(socket_, ending, written);
        if (ending_failed)
            socket_.close(ignored);
    }
    socket_.cancel(ignored); // ends the read of watch_peer()
    log_request(*current, current->reply.status, writer->bytes_sent());
}

// While the stream writes nothing, only a read detects that the client has gone.
void connection::watch_peer()
{
    socket_.async_read_some(asio::buffer(discarded_),
        [self = shared_from_this(), watched = stream_](error_code ec, std::size_t count) {
            if (ec == asio::error::operation_aborted || self->stream_ != watched)
                return;
            // The connection ends with the stream, so discard whatever the client sends, but only up to a
            // limit.
            self->discarded_total_ += count;
            if (!ec && self->discarded_total_ < max_stream_input_bytes)
                return self->watch_peer();
            error_code ignored;
            watched->on_peer_closed();
            self->socket_.close(ignored); // ends a write that is waiting
        });
}

} // namespace coursegate::http
