// The HTTP client: one per process. TLS (verified by default), resolver, keep-alive connections, gzip, and
// per host a rate limiter, a circuit breaker and metrics. An unreachable host is an error value, not an
// exception, because it is an everyday outcome for these daemons.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/circuit_state.hpp"
#include "coursegate/base/result.hpp"
#include "coursegate/http/message.hpp"
#include "coursegate/http/outbound_proxy.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::http {

enum class errc
{
    bad_url = 1, // not http:// or https://, or no host
    not_sent,    // no connection, TLS refused, resolver failed, connection lost before a byte of the request
                 // went out: the server can't have seen it
    unknown_outcome, // the request (or part of it) went out and no whole response came: it may have taken effect
    deadline,        // the call's deadline ran out while waiting for the limiter or a connection: not sent
    circuit_open,    // the host failed too often lately; not sent
    too_large,       // the response exceeds max_response_bytes
    bad_response,    // not HTTP, or a gzip stream that is broken or cut
};
const std::error_category& http_category() noexcept;
std::error_code make_error_code(errc code) noexcept;

// True for errors after which the request can't have had an effect on the server. This check prevents
// duplicate actions: resend a non-idempotent request only if it returns true, and otherwise read the outcome
// back from the server. With retries and redirects the result covers all attempts together.
bool is_definitely_unsent(const base::error& error);

struct client_request
{
    std::string method = "GET";
    std::string url;
    http::headers headers;
    std::string body;
    std::chrono::milliseconds deadline{10'000};       // for everything, waiting and retries included
    std::size_t max_response_bytes = 8 * 1024 * 1024; // after decompression
    bool truncate_response = false;                   // truncate a longer response instead of failing
    int max_redirects = 0;                            // followed only where asked for, same scheme only
    // Retries after the first attempt. Only for requests that are safe to repeat: GET, HEAD, or with
    // `idempotent` set. Retries back off and honour Retry-After; if Retry-After exceeds the remaining
    // deadline, the call returns that response.
    int retries = 0;
    bool idempotent = false;
    bool accept_gzip = true;
    // Selects the connection pool, limits and circuit, and names them in the log and metrics (so use few
    // distinct values, or set client_settings::metrics_host). Empty: the host's. This isolates two upstreams
    // that share one address.
    std::string upstream;
    http::destination destination = http::destination::external; // selects the proxy
};

struct client_response
{
    int status = 0;
    http::headers headers;
    std::string body; // decompressed; has simdjson::SIMDJSON_PADDING spare capacity
    std::chrono::steady_clock::time_point last_byte_at{};

    // Retry-After as a duration, seconds or date form; nullopt without one.
    std::optional<std::chrono::milliseconds> retry_after() const;
};

// A call of client::send() with its outcome. It holds secrets, and is valid only during on_finished.
struct finished_call
{
    const client_request& request;
    const base::result<client_response>& response;
    std::chrono::milliseconds duration; // with retries and redirects
};

struct client_settings
{
    std::string user_agent = "coursegate/0.1";
    std::string ca_file; // empty: the system's certificates (loaded at the first https call)
    bool verify_tls = true;
    std::chrono::milliseconds connect_timeout{5'000};
    // A keep-alive connection that is idle for longer is closed (by the next call).
    std::chrono::milliseconds keep_idle{30'000};
    std::size_t connections_per_host = 16;
    // Per host; 0: no limit. A burst is at most a tenth of a second's worth of requests, but at least one.
    double requests_per_second = 0;
    int circuit_after = 5;                          // consecutive transport errors or 5xx open the circuit
    bool responses_open_circuit = true;             // false: only failed connections open the circuit
    std::chrono::milliseconds circuit_open{10'000}; // then one request is let through as a trial

    // For URLs from untrusted sources. The client checks the resolved addresses and connects to exactly those, so a
    // second DNS lookup can't change them.
    bool public_addresses_only = false; // loopback, private, link-local, … networks give not_sent
    std::string metrics_host;           // one metrics label for all hosts; empty: each host's name

    // Unset: default_proxies(). A proxy only carries a tunnel (CONNECT), so TLS is verified end to end. If it
    // refuses or is down, the result is not_sent, and never a direct connection.
    std::optional<outbound_proxies> proxies{};

    std::function<void(const finished_call&)> on_finished{}; // called before send() returns
};

// A response whose body is read as it arrives. The reader sets the pace: unread bytes stay on the connection,
// and the server waits. Destroying the response before the end of the body closes the connection.
class streaming_response
{
public:
    streaming_response(streaming_response&&) noexcept;
    streaming_response& operator=(streaming_response&&) noexcept;
    ~streaming_response();

    int status = 0;
    http::headers headers;

    // The next bytes of the body, valid until the next call; empty at the end of the body. Errors:
    // unknown_outcome if the body is cut off or stalls for longer than the request's deadline; bad_response.
    async::task<base::result<std::string_view>> read_chunk();

    void close(); // also ends a read_chunk() that waits, as if the body were cut off

private:
    friend class client;
    struct impl;
    explicit streaming_response(std::unique_ptr<impl> state);
    std::unique_ptr<impl> impl_;
};

// Lives on one executor (one thread, or a strand); all members are called there. Calls in progress keep their
// state alive. A cancelled call throws boost::system::system_error(operation_aborted) and leaves nothing
// behind here; whether its request arrived is then as unknown as after unknown_outcome.
//
// After a crash during send() it is unknown whether the server has seen the request, as after
// unknown_outcome.
//
// Neither the log nor an error's detail ever holds a query string, a header or a body: only method and host.
class client
{
public:
    client(async::executor ex, client_settings options = {});
    ~client();

    // Errors: every errc above. An HTTP status of any kind is a value, not an error. Throws
    // std::invalid_argument when `method` is not a token.
    async::task<base::result<client_response>> send(client_request request);

    // Returns when the head of the response has arrived. The deadline applies up to that point, and again to
    // each wait for more of the body. The slot among connections_per_host is released on return, however long
    // the body is read. No retries, no redirects, no gzip; max_response_bytes does not apply. Errors: as
    // send().
    async::task<base::result<streaming_response>> open_stream(client_request request);

    // Like open_stream(), with a callback: `on_chunk` gets the body of a 2xx response as it arrives, and returns
    // false to end the call. Returns the status once the response has ended. Errors: as open_stream() and
    // streaming_response::read_chunk().
    async::task<base::result<int>> stream(
        client_request request, std::function<bool(std::string_view chunk)> on_chunk);

    // The state of an external host's own circuit.
    base::circuit_state circuit_state(const std::string& url) const;

private:
    async::task<base::result<client_response>> follow_redirects(client_request request);

    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::http

template <>
struct std::is_error_code_enum<coursegate::http::errc> : std::true_type
{};
