// The HTTP server: a table of routes and a coroutine per connection. For all routes it provides header and
// body limits; read, write and whole-request deadlines; request and trace ids; 404 versus 405; the access
// log, metrics and security headers; and the exception boundary (that request gets a 500 that never reveals
// the cause).
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/http/message.hpp"
#include "coursegate/log/log.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::http {

struct request
{
    std::string method; // "GET"
    std::string target; // as sent
    std::string path;   // decoded, without the query
    http::query query;
    std::map<std::string, std::string> path_parameters; // {id} of the route's pattern
    http::headers headers;
    std::string body;
    std::string remote_address; // the peer's; X-Forwarded-For only behind a trusted proxy
    std::string request_id;     // from X-Request-Id when well-formed, else new
    std::string traceparent;    // from the header of that name when well-formed, else new
    log::logger log;            // carries request_id and trace_id
};

// A stream that stays open (server-sent events). Awaiting write() gives back-pressure; false: the reader is
// gone.
class stream_writer
{
public:
    virtual ~stream_writer() = default;
    virtual async::task<bool> write(std::string_view bytes) = 0;
    virtual bool is_open() const = 0; // becomes false when the peer closes or the server stops
};

// Ways to cut a response off on purpose. Only simulators of external servers (services/sandbox, tests) set this, to
// simulate a failing server or network.
enum class abort_kind
{
    none,
    before_head, // close the connection without writing a byte
    truncated,   // write the head with the whole body's Content-Length, the first half of `body`, then close
};

struct response
{
    int status = 200;
    http::headers headers;
    std::string body;

    // When set, `body` is ignored: the head goes out, then this runs with a chunked stream until it returns.
    // It must return within a second of is_open() turning false.
    std::function<async::task<void>(stream_writer&)> stream;

    // For simulators only. Any value but `none` also ends keep-alive.
    abort_kind abort = abort_kind::none;

    static response json(int status, const nlohmann::json& body);
    static response text(
        int status, std::string body, std::string content_type = "text/plain; charset=utf-8");
    static response html(int status, std::string body);
    static response redirect(std::string location, int status = 303);
    // {"error": slug, "message": …, "field": …}; `field` is left out when empty.
    static response error(int status, std::string slug, std::string message, std::string field = {});
};

using handler = std::function<async::task<response>(request&)>;

// The bytes of a body that the server reads without asking the route's body_check.
inline constexpr std::size_t unchecked_body = 4 * 1024;

// The result of a body_check.
struct admission
{
    std::optional<response> refusal{}; // sent as it is; the body is not read, and the handler is not called
    std::shared_ptr<void> held{}; // destroyed when the handler has ended, or the body has failed to arrive
};

// Decides whether the sender may send more than unchecked_body. `request` has its head and no body yet. `bytes` is the
// declared length; for a chunked body it is the route's limit, and a refusal with status 413 takes effect only when
// the body grows beyond unchecked_body. The check may wait. It has the server's handler_deadline, and what it throws
// counts as a handler's exception. read_deadline begins again after it.
using body_check = std::function<async::task<admission>(request&, std::size_t bytes)>;

// 413 body_too_large, for a sender who may send `limit` bytes.
response body_too_large(std::size_t limit);

struct route
{
    std::string method; // "GET"
    // "/v1/users/{id}"; with a {secret_…} in it, the access log shows it instead of the path
    std::string pattern;
    http::handler handler;
    std::size_t body_limit = 0;            // bytes; 0: the server's
    std::chrono::milliseconds deadline{0}; // the handler's deadline; 0: the server's default
    body_check admit{};                    // empty: everybody may send body_limit bytes
};

struct server_settings
{
    std::string host = "127.0.0.1";
    int port = 0;                         // 0: any free one, see port()
    std::string set_by = "HOST, PORT";    // the settings that name host and port, for error messages
    std::size_t header_limit = 16 * 1024; // bytes; 431 above
    std::size_t body_limit = 1024 * 1024; // bytes, where a route says nothing; 413 above
    std::size_t query_fields = 0;         // 400 above; 0: as many as the header holds
    std::chrono::milliseconds read_deadline{15'000};    // a whole request must have arrived
    std::chrono::milliseconds idle_deadline{60'000};    // between two requests on a kept connection
    std::chrono::milliseconds handler_deadline{30'000}; // then 503
    // A whole response (or each write of a stream) must be sent within this time.
    std::chrono::milliseconds write_deadline{30'000};
    std::size_t max_connections = 12'000; // streams may use three quarters of them
    // The limit for one IPv4 address or IPv6 /64; a /56 gets 1.5 times and a /48 twice as many; 0: no limit.
    // A client behind a trusted proxy is counted under the address that the proxy reports.
    std::size_t connections_per_address = 0;
    std::string metrics_name = "http"; // label `server`
    bool access_log = true;
    bool security_headers = true; // nosniff, Referrer-Policy, frame-ancestors, CSP default-src 'self'
    // For a site that browsers reach by plain HTTP on their own machine, where WebKit drops every Secure cookie.
    // Handlers still set and read "__Host-" cookies, and the browser gets them without the prefix and without Secure.
    bool plain_cookies = false;
    // Called with each error response that the server itself gives to a request that has arrived (404, 405,
    // 500, 503 and so on, as JSON), so that the caller can rewrite it; a site shows a page instead. Must not
    // throw or change the status.
    std::function<void(const request&, response&)> render_error;
    // Called after render_error for a path that no route has. It may wait, for example to look up who asks, and must
    // bound that wait itself. Must not throw or change the status.
    std::function<async::task<void>(request&, response&)> render_not_found;
    // Reverse proxies whose X-Forwarded-For is believed: addresses and networks, as trusted_proxies.hpp reads them
    // (and throws).
    std::vector<std::string> trusted_proxies;
};

// Lives on one executor (one thread, or a strand); all members are called there. Handlers run on it too. A
// handler that outlives its deadline is cancelled (its pending wait throws operation_aborted) while the
// caller gets the 503. A body is read only where a route wants it, and only as far as the route's limit
// and its body_check allow.
//
// A crash at any point loses the requests in progress and nothing else: the server keeps no state of its own.
// A client that got no response can't tell whether the handler's work was committed; handlers must allow for
// that.
class server final : public async::component
{
public:
    // Throws std::logic_error when two routes have the same method and pattern, or a pattern is malformed.
    server(async::executor ex, server_settings options, std::vector<route> routes);
    ~server() override;

    std::string_view name() const override { return "http-server"; }
    // Throws base::bad_configuration naming the address and its settings when the address is in use or not
    // local.
    async::task<void> start() override;
    async::task<void> stop() override; // stops accepting, lets requests finish (at most 10 s), closes streams
    async::health check() const override;

    int port() const; // after start()

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::http
