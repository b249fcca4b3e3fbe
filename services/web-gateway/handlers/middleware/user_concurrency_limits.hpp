// Limits concurrent work per person, not per connection, so that one person with thirty connections can't
// take the slots, the database or the processor from everybody else. The limits are per process.
#pragma once

#include "domain/middleware/bandwidth_limiter.hpp"
#include "domain/middleware/time_budget.hpp"
#include "domain/sign_in/sign_in_throttle.hpp"
#include "handlers/middleware/body_memory_budget.hpp"
#include "handlers/middleware/fair_queue.hpp"
#include "handlers/middleware/write_quota.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/http/server.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

namespace coursegate::web_gateway {

// What counts as one anonymous visitor: the IPv4 address, or the IPv6 /48.
std::string caller_network(const http::request& request);

// Runs on the server's executor and outlives every request.
class user_limits
{
public:
    using work = std::function<async::task<http::response>()>;

    user_limits();

    // Runs `operation` once fewer than two other requests of this person are in progress, and returns its response. A person
    // has at most ten live streams per path: the eleventh ends the oldest. A person has two file downloads; a third
    // waits briefly before its first byte, and keeps its request's permit meanwhile. So a person's slow readers hold
    // four connections to a daemon at most. Long polls (`waits`) have eight permits of their own. Throws busy.
    async::task<http::response> run_for_user(
        std::string person, const http::request& request, work operation, bool waits = false);

    // Takes one of the person's two permits, but skips the write quota and the stream limits of run_for_user().
    async::task<http::response> run_in_share_of(std::string person, work respond);

    // For the admin token, and for a daemon that acts as itself: four requests of `program` at a time. Throws busy.
    async::task<http::response> run_for_program(std::string program, work respond);

    // For an anonymous visitor's request to `daemon`, which is empty for web-gateway: two at a time of one `network`,
    // and eight of all anonymous visitors together, which leaves most of the daemon's capacity for signed-in users. A
    // whole class may wait behind one address. Throws busy.
    async::task<http::response> run_for_anonymous(
        std::string daemon, std::string network, const http::request& request, work respond);

    // Lets other anonymous requests run while this one awaits something that is not the database, such as an identity
    // provider. Afterwards the request goes before those that have not begun. Throws busy, or what `wait` throws.
    template <class Result>
    async::task<Result> yield_share_during(const http::request& request, async::task<Result> wait)
    {
        const auto found = anonymous_shares_.find(&request);
        auto* const share = found == anonymous_shares_.end() ? nullptr : found->second;
        if (share)
            share->permit = {};
        auto result = co_await std::move(wait);
        if (share)
            share->permit = co_await share->queue.acquire(share->network, /*goes_first=*/true);
        co_return result;
    }

    // A slot for a search or an import, held until the result is destroyed. One slot per person and two in
    // all, which leaves database connections for other work. Throws busy.
    async::task<fair_queue::permit> acquire_heavy_slot(std::string person);

    // Runs `parse`, which parses the request's body. A long body is parsed on a separate low-priority thread.
    template <class F>
    auto parse_body(const http::request& request, F parse) -> async::task<std::invoke_result_t<F&>>
    {
        return offload_if_large(request.body.size(), std::move(parse));
    }
    template <class F>
    auto offload_if_large(std::size_t bytes, F work) -> async::task<std::invoke_result_t<F&>>
    {
        if (bytes <= max_inline_parse_bytes)
            co_return work();
        co_return co_await parsers_.run(std::move(work));
    }

    // Queues reads of old events from the event log, one page at a time: a stream may ask for 30 days of
    // events.
    fair_queue event_replays;

    // Queues requests of people who are not signed in, per network.
    fair_queue sign_in_attempts;
    sign_in_throttle throttle;

    fair_queue key_lookups; // per network, or per user for whom a daemon acts
    body_budget bodies;
    // Separate, so that an attacker with many student accounts cannot block the uploads of staff.
    body_budget staff_bodies{staff_body_limits};
    bandwidth_limiter downloads; // of daemons' files

    // run_for_user() enforces it before each request.
    write_quota writes;

private:
    static constexpr std::size_t max_inline_parse_bytes = 16 * 1024;
    struct stream_registry;
    struct anonymous_share
    {
        fair_queue& queue;
        std::string network;
        fair_queue::permit permit;
    };

    async::task<http::response> with_download_slot(std::string caller, http::response file);

    // Two expensive requests at a time would fill two processors. So on average a caller has only one in progress.
    async::task<http::response> run_within_time_budget(std::string caller, work operation);

    time_budget request_time_{
        /*burst=*/std::chrono::milliseconds(500), /*max_wait=*/std::chrono::milliseconds(500)};
    fair_queue requests_;
    fair_queue long_polls_;
    fair_queue programs_;
    std::map<std::string, fair_queue> anonymous_;                       // by daemon
    std::map<const http::request*, anonymous_share*> anonymous_shares_; // of the requests in progress
    fair_queue files_;
    fair_queue heavy_work_;
    async::thread_pool parsers_;
    std::shared_ptr<stream_registry> streams_;
};

} // namespace coursegate::web_gateway
