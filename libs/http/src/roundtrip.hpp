// One request over one connection, and its response: first the head, then the body as the caller reads it.
#pragma once

#include "response_buffer.hpp"
#include "transport.hpp"
#include "url.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/http/client.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::http {

struct timing
{
    // For the whole response; with `idle_timeout`, for the head only.
    std::chrono::steady_clock::time_point deadline;
    std::optional<std::chrono::milliseconds> idle_timeout{}; // how long each chunk of the body may take
};

class roundtrip
{
public:
    roundtrip(const async::executor& ex, std::shared_ptr<transport> connection, const timing& limits);
    ~roundtrip();
    roundtrip(const roundtrip&) = delete;

    // Sends the request and reads the head of its response. False: it failed.
    async::task<bool> send_request(
        const url& target_url, const client_request& request, const std::string& user_agent, bool allow_gzip);
    // The next chunk of the body, valid until the next call. Empty at the end of the body, or after a failure.
    async::task<std::string_view> read_body_chunk();
    // All of the body, as far as `into` takes it.
    async::task<void> read_full_body(response_buffer& into);

    void cancel(); // a pending read_body_chunk() reports a lost connection

    // True if the connection can be reused for another request.
    bool is_reusable() const;

    const std::shared_ptr<transport> connection;
    int status = 0;
    http::headers headers;

    std::optional<errc> failure;   // empty: nothing has gone wrong so far
    std::string detail;            // what failed
    bool request_started = false;  // at least one byte of the request was sent
    bool response_started = false; // at least one byte of a response arrived
    bool overdue = false;          // the deadline ended it
    std::chrono::steady_clock::time_point last_byte_at{};

private:
    struct read_state;

    async::task<bool> write_request(
        const url& target_url, const client_request& request, const std::string& user_agent, bool allow_gzip);
    async::task<bool> read_more();
    async::task<void> read_socket_into_body(std::string& body);
    bool parse_buffered(); // parses the buffered bytes; false: more are needed, or parsing failed
    void fail(errc code, std::string message);
    void fail_connection_lost(const boost::system::error_code& ec, const char* phase);
    void end();

    timing limits_;
    bool is_cancelled_ = false;
    std::unique_ptr<read_state> reading_;
};

} // namespace coursegate::http
