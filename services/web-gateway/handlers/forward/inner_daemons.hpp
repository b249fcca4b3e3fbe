// The daemons that have pages and an API of their own behind web-gateway: what each serves, where it is, and how it is
// asked.
#pragma once

#include "domain/boundary/daemon_token.hpp"
#include "domain/names.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/site/caller.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/slices/slices.hpp"

#include <chrono>
#include <map>
#include <stdexcept>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct inner_daemon
{
    std::string name;   // "guest-list"
    std::string url;    // "http://127.0.0.1:8094"
    base::secret token; // its GATEWAY_TOKEN
    std::vector<slices::route> routes;
    std::vector<slices::navigation_entry> navigation;
};

// Those that DAEMON_URLS names. Of two tokens the first one signs.
std::vector<inner_daemon> reachable(const std::vector<slices::slice>& all,
    const std::map<std::string, std::string>& urls, const std::vector<daemon_token>& tokens);

// Their pages in the navigation: all of them, those that students or strangers see, and those that the Mini App has
// (patterns with a blank between them).
std::vector<slices::navigation_entry> navigation_of(const std::vector<inner_daemon>& all);
std::vector<site::place> places_of(const std::vector<inner_daemon>& all);
std::string pages_in_app(const std::vector<inner_daemon>& all);

// A daemon was asked, and what came of it can't be passed on. 502: it was cut off, or is no answer; 504: none came in time.
class no_inner_answer : public std::runtime_error
{
public:
    no_inner_answer(int status, const std::string& why) : std::runtime_error(why), status(status) {}

    int status;
};

// Lives on one executor, longer than every request. Each daemon has its own connections, kept open, so that one that
// hangs holds up nobody who wants another.
class inner_daemons
{
public:
    // `patience`: for the head of an answer, and between two pieces of its body. Below what the server gives a handler,
    // and above the pause between two heartbeats of a stream.
    inner_daemons(async::executor ex, std::vector<inner_daemon> all,
        std::chrono::milliseconds patience = std::chrono::seconds(25));

    const std::vector<inner_daemon>& all() const { return all_; }

    // `request` as onward_request() makes it. Returns with the head of the answer. Throws base::dependency_down where
    // the daemon can't have seen the request, and no_inner_answer.
    //
    // A crash after it was sent: the daemon may have done what was asked, and whoever asked can't tell. They repeat it
    // with the same Idempotency-Key, which it has got, too.
    async::task<http::open_response> ask(
        const inner_daemon& daemon, http::client_request request, const site::caller& by);

private:
    std::vector<inner_daemon> all_;
    std::chrono::milliseconds patience_;
    http::client web_;
};

} // namespace coursegate::web_gateway
