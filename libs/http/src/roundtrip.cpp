#include "roundtrip.hpp"

#include "parser.hpp"
#include "text.hpp"
#include "watchdog.hpp"

#include <boost/asio/error.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/error.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::http {

namespace asio = boost::asio;
namespace beast_http = boost::beast::http;
using boost::system::error_code;
using std::chrono::steady_clock;

namespace {

constexpr std::size_t header_limit = 32 * 1024;
constexpr std::size_t read_size = 64 * 1024;
constexpr std::size_t direct_read_size = 256 * 1024;

class response_parser final : public message_parser<false>
{
public:
    response_parser(int& status, http::headers& headers) : message_parser(headers), status_(status)
    {
        header_limit(http::header_limit);
        body_limit(boost::none); // the reader enforces the limit, on the decompressed size
    }

    std::string_view chunk; // a chunk of the body: one call of put() yields at most one

private:
    void on_start_line(std::string_view, std::string_view, int, int status, error_code&) override
    {
        status_ = status;
    }
    void on_body_bytes(std::string_view bytes, error_code&) override { chunk = bytes; }

    int& status_;
};

std::string format_request_head(
    const url& target_url, const client_request& request, const std::string& user_agent, bool allow_gzip)
{
    std::string out;
    out.reserve(512 + target_url.target.size());
    fmt::format_to(std::back_inserter(out), "{} {} HTTP/1.1\r\nHost: {}\r\n", request.method,
        target_url.target, target_url.authority());
    const auto add_default_header = [&](std::string_view name, std::string_view value) {
        if (!request.headers.has(name))
            fmt::format_to(std::back_inserter(out), "{}: {}\r\n", name, value);
    };
    add_default_header("User-Agent", user_agent);
    add_default_header("Accept", "*/*");
    fmt::format_to(std::back_inserter(out), "Accept-Encoding: {}\r\n", allow_gzip ? "gzip" : "identity");
    for (const auto& [name, value] : request.headers.all()) {
        // The client sets these headers itself, because it controls the framing and the destination.
        if (equals_ignore_case(name, "Host") || equals_ignore_case(name, "Content-Length") ||
            equals_ignore_case(name, "Transfer-Encoding") || equals_ignore_case(name, "Connection") ||
            equals_ignore_case(name, "Accept-Encoding"))
            continue;
        fmt::format_to(std::back_inserter(out), "{}: {}\r\n", name, value);
    }
    if (!request.body.empty() || request.method == "POST" || request.method == "PUT" ||
        request.method == "PATCH")
        fmt::format_to(std::back_inserter(out), "Content-Length: {}\r\n", request.body.size());
    out += "\r\n";
    return out;
}

} // namespace

struct roundtrip::read_state
{
    read_state(const async::executor& ex, const std::shared_ptr<transport>& link, const timing& limits)
        // Closing the connection fails every pending operation on it.
        : deadline(ex, limits.deadline, [link] { link->close(); })
    {}

    time_limit deadline;
    std::optional<response_parser> parser;
    boost::beast::flat_buffer buffer{std::max(header_limit, read_size) + 4 * 1024};
    bool head_seen = false;
    bool has_ended = false;
};

roundtrip::roundtrip(const async::executor& ex, std::shared_ptr<transport> link, const timing& limits)
    : connection(std::move(link)), limits_(limits),
      reading_(std::make_unique<read_state>(ex, connection, limits))
{}

roundtrip::~roundtrip() = default;

bool roundtrip::is_reusable() const
{
    const auto& r = *reading_;
    return r.has_ended && !failure && r.parser->keep_alive() && r.buffer.size() == 0 &&
           !r.deadline.has_expired();
}

void roundtrip::cancel()
{
    is_cancelled_ = true;
    connection->close();
}

void roundtrip::fail(errc code, std::string message)
{
    failure = code;
    detail = std::move(message);
}

void roundtrip::fail_connection_lost(const error_code& ec, const char* phase)
{
    const bool has_cut = reading_->deadline.has_expired();
    if (ec == asio::error::operation_aborted && !has_cut && !is_cancelled_)
        throw boost::system::system_error(ec); // cancellation is an exception, not an outcome of the request
    overdue = has_cut;
    const auto problem = request_started ? errc::unknown_outcome : overdue ? errc::deadline : errc::not_sent;
    fail(problem, overdue ? fmt::format("deadline exceeded {}", phase)
                          : fmt::format("the connection was lost {} ({})", phase, ec.message()));
}

void roundtrip::end()
{
    reading_->has_ended = true;
    last_byte_at = steady_clock::now();
}

async::task<bool> roundtrip::write_request(
    const url& target_url, const client_request& request, const std::string& user_agent, bool allow_gzip)
{
    const auto top = format_request_head(target_url, request, user_agent, allow_gzip);
    const write_buffers buffers = {to_buffer(top), to_buffer(request.body), {}};
    std::size_t written = 0;
    const auto ec = co_await connection->write(buffers, written);
    request_started = written > 0;
    if (ec)
        fail_connection_lost(ec, "while sending the request");
    co_return !ec;
}

// Returns false when no more bytes will come. Then either the response is complete, or `failure` is set.
async::task<bool> roundtrip::read_more()
{
    auto& reading = *reading_;
    const auto capacity = reading.buffer.max_size() - reading.buffer.size();
    if (capacity == 0) {
        fail(errc::bad_response, "a response header, chunk header or trailer is too long");
        co_return false;
    }
    const auto space = reading.buffer.prepare(std::min(capacity, read_size));
    error_code ec;
    const auto count = co_await connection->read_some(space, ec);
    reading.buffer.commit(count);
    response_started = response_started || count > 0;
    if (!ec || count > 0)
        co_return true;
    if (ec == asio::error::eof && reading.head_seen && reading.parser->need_eof()) {
        reading.parser->put_eof(ec);
        end();
    }
    else
        fail_connection_lost(
            ec, response_started ? "before the response was complete" : "before a response arrived");
    co_return false;
}

bool roundtrip::parse_buffered()
{
    auto& reading = *reading_;
    if (reading.buffer.size() == 0)
        return false;
    error_code ec;
    reading.buffer.consume(reading.parser->put(reading.buffer.data(), ec));
    if (ec && ec != beast_http::error::need_more)
        fail(errc::bad_response, "the response is not HTTP (" + ec.message() + ")");
    return !ec;
}

async::task<bool> roundtrip::send_request(
    const url& target_url, const client_request& request, const std::string& user_agent, bool allow_gzip)
{
    auto& reading = *reading_;
    bool can_continue = co_await write_request(target_url, request, user_agent, allow_gzip);
    const auto begin = [&] {
        headers = {};
        reading.parser.emplace(status, headers);
        reading.parser->skip(request.method == "HEAD");
    };
    begin();
    while (can_continue) {
        const bool has_parsed = parse_buffered();
        if (failure)
            co_return false;
        if (!reading.parser->is_header_done()) {
            if (!has_parsed)
                can_continue = co_await read_more();
            continue;
        }
        if (status == 101) {
            fail(errc::bad_response, "unexpected protocol upgrade in the response");
            co_return false;
        }
        if (status / 100 == 1) { // an interim response; the final response is still to come
            begin();
            continue;
        }
        reading.head_seen = true;
        if (reading.parser->is_done())
            end();
        if (limits_.idle_timeout)
            reading.deadline.suspend(); // until the next read_body_chunk()
        co_return true;
    }
    co_return false;
}

async::task<std::string_view> roundtrip::read_body_chunk()
{
    auto& reading = *reading_;
    if (limits_.idle_timeout)
        reading.deadline.move_deadline(steady_clock::now() + *limits_.idle_timeout);
    reading.parser->chunk = {};
    bool can_continue = !failure;
    while (can_continue && !reading.has_ended && reading.parser->chunk.empty()) {
        const bool has_parsed = parse_buffered();
        if (reading.parser->is_done())
            end();
        else if (!has_parsed && !failure)
            can_continue = co_await read_more();
        can_continue = can_continue && !failure;
    }
    if (limits_.idle_timeout)
        reading.deadline.suspend();
    co_return failure ? std::string_view() : reading.parser->chunk;
}

// The fast path for the usual large response: reads from the socket straight into `body`.
async::task<void> roundtrip::read_socket_into_body(std::string& body)
{
    auto& reading = *reading_;
    const auto content_length = static_cast<std::size_t>(*reading.parser->content_length());
    auto filled = std::min(content_length, reading.buffer.size());
    body.assign(static_cast<const char*>(reading.buffer.data().data()), filled);
    reading.buffer.consume(filled);
    // resize() zero-fills, so grow only when the string is full, however little each read returns. Don't grow
    // to the full length at once, because the server may never send that much.
    while (filled < content_length) {
        if (filled == body.size())
            body.resize(filled + std::min(content_length - filled, direct_read_size));
        const asio::mutable_buffer space(body.data() + filled, body.size() - filled);
        error_code ec;
        filled += co_await connection->read_some(space, ec);
        if (ec && filled < content_length) {
            body.resize(filled);
            fail_connection_lost(ec, "before the response was complete");
            co_return;
        }
    }
    end();
}

async::task<void> roundtrip::read_full_body(response_buffer& into)
{
    using verdict = response_buffer::verdict;
    const auto& parser = *reading_->parser;
    std::optional<std::uint64_t> length;
    if (parser.is_done())
        length = 0;
    else if (!parser.chunked() && parser.content_length())
        length = *parser.content_length();
    auto so_far = into.begin(status, std::move(headers), length);
    if (so_far == verdict::proceed && length && *length > 0 && into.is_plain())
        co_await read_socket_into_body(into.body);
    else
        while (so_far == verdict::proceed) {
            const auto bytes = co_await read_body_chunk();
            if (bytes.empty())
                break;
            so_far = into.append(bytes);
        }
    if (so_far == verdict::proceed && !failure)
        so_far = into.finish();
    if (so_far == verdict::too_large)
        fail(errc::too_large, "the response exceeds the size limit");
    else if (so_far == verdict::bad_coding)
        fail(errc::bad_response, "the response content encoding is corrupt, truncated or unsupported");
}

} // namespace coursegate::http
