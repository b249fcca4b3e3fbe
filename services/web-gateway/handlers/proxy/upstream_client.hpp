// The daemons that have their own pages and API behind web-gateway: their routes, their URLs, and the client that
// calls them.
#pragma once

#include "domain/middleware/daemon_token.hpp"
#include "domain/site_namespace.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/signed_caller.hpp"
#include "coursegate/slices/slices.hpp"

#include <chrono>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct upstream_daemon
{
    std::string name;   // "guest-list"
    std::string url;    // "http://127.0.0.1:8094"
    base::secret token; // its GATEWAY_TOKEN
    std::vector<slices::route> routes;
    std::vector<slices::navigation_entry> navigation;
};

// The daemons that DAEMON_URLS names. If a daemon has two tokens, the first one signs.
std::vector<upstream_daemon> configured_upstreams(const std::vector<slices::slice>& all,
    const std::map<std::string, std::string>& urls, const std::vector<daemon_token>& tokens);

// The daemons' navigation entries, and their pages that the Mini App has (patterns separated by a blank).
std::vector<slices::navigation_entry> upstream_navigation(const std::vector<upstream_daemon>& all);
std::string mini_app_page_patterns(const std::vector<upstream_daemon>& all);

// A daemon was called, and its answer can't be passed on. 502: truncated or invalid; 504: timeout.
class upstream_error : public std::runtime_error
{
public:
    upstream_error(int status, const std::string& message) : std::runtime_error(message), status(status) {}

    int status;
};

// Runs on one executor and outlives every request. Each daemon has its own keep-alive connections, so a
// daemon that hangs does not delay requests to other daemons.
class upstream_client
{
public:
    // `timeout`: the timeout for the head of a response, and between two chunks of its body. It must be shorter than
    // the server's deadline for a handler, and longer than the pause between two heartbeats of a stream.
    upstream_client(async::executor ex, std::vector<upstream_daemon> all,
        std::chrono::milliseconds timeout = std::chrono::seconds(25));

    const std::vector<upstream_daemon>& daemons() const { return daemons_; }

    // `request` comes from build_upstream_request(), and `body_hash` is the SHA-256 of its body. Returns when the head
    // of the response has arrived. Throws base::dependency_down if the daemon can't have seen the request, else
    // upstream_error.
    //
    // If a crash follows the send, the daemon may have done the work, and the caller can't tell. The caller retries
    // with the same Idempotency-Key, which the daemon also received.
    async::task<http::streaming_response> send(const upstream_daemon& daemon, http::client_request request,
        const site::caller& by, std::string body_hash,
        std::chrono::milliseconds max_timeout = std::chrono::milliseconds::max());

private:
    std::vector<upstream_daemon> daemons_;
    std::chrono::milliseconds timeout_;
    http::client web_;
};

} // namespace coursegate::web_gateway
