// The state of one request and its response, for server_connection.cpp and the files next to it.
#pragma once

#include "parser.hpp"
#include "server_connection.hpp"
#include "text.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>

#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace coursegate::http {

namespace asio = boost::asio;
using boost::system::error_code;
using std::chrono::steady_clock;

class request_parser final : public message_parser<true>
{
public:
    explicit request_parser(request& target) : message_parser(target.headers), request_(target) {}

    int version = 11;
    std::size_t hosts = 0;
    std::string transfer_encoding;
    std::string expect;

private:
    void on_start_line(
        std::string_view method, std::string_view target, int version_sent, int, error_code&) override
    {
        request_.method = method;
        request_.target = target;
        version = version_sent;
    }
    void on_header_field(std::string_view name, std::string_view value, error_code& ec) override
    {
        constexpr std::size_t max_fields = 100; // 16 KB of empty fields would take 256 KB of memory
        if (request_.headers.all().size() > max_fields)
            ec = boost::beast::http::error::header_limit;
        else if (equals_ignore_case(name, "Host"))
            ++hosts;
        else if (equals_ignore_case(name, "Transfer-Encoding"))
            transfer_encoding += (transfer_encoding.empty() ? "" : ", ") + std::string(value);
        else if (equals_ignore_case(name, "Expect"))
            expect = value;
    }
    void on_body_bytes(std::string_view bytes, error_code&) override { request_.body += bytes; }

    request& request_;
};

// Shared with the handler's coroutine, which may still run after the connection has given up on it.
struct connection::exchange : std::enable_shared_from_this<exchange>
{
    explicit exchange(const async::executor& ex) : done(ex) {}

    http::request request;
    std::optional<request_parser> parser;
    router::match match;
    steady_clock::time_point began = steady_clock::now();
    bool keep_alive = false;
    std::optional<response> refusal;  // the server's own error response, not a handler's
    bool is_refusal_rendered = false; // the route's body_check has made the refusal
    std::size_t max_body = 0;         // bytes
    admission admitted;
    std::size_t reserved_bytes = 0; // what the route's body_check has reserved for the body
    steady_clock::time_point admitted_at{};

    response reply;
    std::exception_ptr failure;
    bool finished = false;
    bool overdue = false;
    asio::cancellation_signal cancel;
    notifier done;
};

class connection::stream final : public stream_writer
{
public:
    stream(connection& owner, bool is_chunked) : connection_(owner), is_chunked_(is_chunked) {}

    bool is_open() const override { return open_; }
    async::task<bool> write(std::string_view bytes) override;

    // Tells the stream's coroutine to end, and cancels it if it does not return in time.
    void request_stream_end();
    void on_peer_closed();

    bool is_broken() const { return broken_; }
    std::size_t bytes_sent() const { return sent_; }

private:
    connection& connection_;
    bool is_chunked_;
    bool open_ = true;
    bool broken_ = false;
    std::size_t sent_ = 0;
};

template <class Body>
void connection::start(std::shared_ptr<exchange> current, Body body)
{
    core_->task_started();
    current->finished = false;
    asio::co_spawn(core_->executor, std::move(body),
        asio::bind_cancellation_slot(
            current->cancel.slot(), [current, core = core_](std::exception_ptr failure) {
                current->failure = failure;
                current->finished = true;
                current->done.notify();
                core->task_ended();
            }));
}

inline bool has_no_body(int status)
{
    return status == 204 || status == 304;
}

inline response overloaded_response()
{
    auto out = response::error(503, "too_many_connections", "The server is overloaded. Please try again.");
    out.headers.set("Retry-After", "2");
    return out;
}

} // namespace coursegate::http
