#include "handlers/middleware/user_concurrency_limits.hpp"

#include "coursegate/http/address_networks.hpp"

#include <algorithm>
#include <chrono>
#include <list>
#include <stdexcept>
#include <unordered_map>

namespace coursegate::web_gateway {
namespace {

using clock = std::chrono::steady_clock;

constexpr std::size_t max_streams = 10;
// An evicted stream is cut off after this grace period, in which live_pages can still tell the page that it was
// replaced.
constexpr std::chrono::seconds eviction_grace{1};

bool is_event_stream(const http::response& response)
{
    return response.headers.get("Content-Type").value_or("").starts_with("text/event-stream");
}

} // namespace

std::string caller_network(const http::request& request)
{
    return http::networks_of(request.remote_address).back().name;
}

struct user_limits::stream_registry
{
    struct stream_slot
    {
        stream_slot(std::shared_ptr<stream_registry> registry, std::string caller)
            : all(std::move(registry)), name(std::move(caller))
        {
            auto& others = all->slots[name];
            const auto staying = [](const stream_slot* s) { return s->until == clock::time_point::max(); };
            if (static_cast<std::size_t>(std::count_if(others.begin(), others.end(), staying)) >= max_streams)
                (*std::find_if(others.begin(), others.end(), staying))->until = clock::now() + eviction_grace;
            others.push_back(this);
        }
        ~stream_slot()
        {
            const auto it = all->slots.find(name);
            it->second.remove(this);
            if (it->second.empty())
                all->slots.erase(it);
        }
        stream_slot(const stream_slot&) = delete;

        bool is_evicted() const { return clock::now() >= until; }

        std::shared_ptr<stream_registry> all;
        std::string name;
        clock::time_point until = clock::time_point::max();
    };

    class writer final : public http::stream_writer
    {
    public:
        writer(http::stream_writer& out, const stream_slot& slot) : out_(out), slot_(slot) {}

        async::task<bool> write(std::string_view bytes) override
        {
            if (slot_.is_evicted())
                co_return false;
            co_return co_await out_.write(bytes);
        }
        bool is_open() const override { return !slot_.is_evicted() && out_.is_open(); }

    private:
        http::stream_writer& out_;
        const stream_slot& slot_;
    };

    std::unordered_map<std::string, std::list<stream_slot*>> slots; // per name, the oldest first
};

user_limits::user_limits()
    : event_replays(fair_queue::limits{
          .per_caller = 1, .max_waiting = 20'000, .wait_timeout = std::chrono::minutes(10)}),
      sign_in_attempts(fair_queue::limits{
          .per_caller = 2, .max_waiting = 2000, .wait_timeout = sign_in_throttle::max_delay}),
      key_lookups(
          fair_queue::limits{.per_caller = 2, .max_waiting = 2000, .wait_timeout = std::chrono::seconds(10)}),
      requests_(
          fair_queue::limits{.per_caller = 2, .max_waiting = 100, .wait_timeout = std::chrono::seconds(20)}),
      // A long poll takes up to 25 s of the handler's 30 s.
      long_polls_(
          fair_queue::limits{.per_caller = 8, .max_waiting = 100, .wait_timeout = std::chrono::seconds(4)}),
      programs_(
          fair_queue::limits{.per_caller = 4, .max_waiting = 2000, .wait_timeout = std::chrono::seconds(20)}),
      files_(fair_queue::limits{.per_caller = 2, .max_waiting = 10, .wait_timeout = std::chrono::seconds(6)}),
      heavy_work_(fair_queue::limits{
          .per_caller = 1, .total = 2, .max_waiting = 100, .wait_timeout = std::chrono::seconds(20)}),
      parsers_({.name = "reading", .threads = 1, .queue = 64, .low_priority = true}),
      streams_(std::make_shared<stream_registry>())
{}

async::task<http::response> user_limits::run_for_user(
    std::string person, const http::request& request, work operation, bool waits)
{
    auto& queue = waits ? long_polls_ : requests_;
    const auto slot = co_await queue.acquire(person);
    const auto account = person.substr(0, person.find(' ')); // without the daemon
    co_await writes.enforce(account, request);
    auto response = waits ? operation() : run_within_time_budget(person, operation);
    auto out = co_await std::move(response);
    if (!out.stream)
        co_return out;
    if (!is_event_stream(out))
        co_return co_await with_download_slot(person, std::move(out));
    auto write_stream = std::move(out.stream);
    out.stream = [all = streams_, name = person + request.path, write_stream = std::move(write_stream)](
                     http::stream_writer& output) -> async::task<void> {
        stream_registry::stream_slot open_slot(all, name);
        stream_registry::writer slot_writer(output, open_slot);
        co_await write_stream(slot_writer);
    };
    co_return out;
}

async::task<http::response> user_limits::run_in_share_of(std::string person, work respond)
{
    const auto slot = co_await requests_.acquire(person);
    co_return co_await run_within_time_budget(person, respond);
}

async::task<http::response> user_limits::run_for_program(std::string program, work respond)
{
    const auto slot = co_await programs_.acquire(std::move(program));
    co_return co_await respond();
}

async::task<http::response> user_limits::run_for_anonymous(
    std::string daemon, std::string network, const http::request& request, work respond)
{
    auto it = anonymous_.find(daemon);
    if (it ==
        anonymous_.end()) // A class that signs in together may wait as long as the route's deadline allows.
        it = anonymous_
                 .emplace(daemon, fair_queue::limits{.per_caller = 2,
                                      .total = 8,
                                      .max_waiting = 2000,
                                      .wait_timeout = std::chrono::seconds(60)})
                 .first;
    anonymous_share share{it->second, network, {}};
    share.permit = co_await share.queue.acquire(network);
    anonymous_shares_[&request] = &share;
    const std::shared_ptr<void> unregister(nullptr, [&](void*) { anonymous_shares_.erase(&request); });
    auto out = co_await respond();
    if (!out.stream || is_event_stream(out))
        co_return out;
    co_return co_await with_download_slot(network, std::move(out));
}

async::task<http::response> user_limits::run_within_time_budget(std::string caller, work operation)
{
    // A request that ends with an exception has taken its time too.
    struct charge_guard
    {
        time_budget& budget;
        const std::string& caller;
        clock::time_point start = clock::now();
        ~charge_guard() { budget.charge(caller, clock::now() - start, start); }
    };
    if (const auto wait = request_time_.wait_of(caller, clock::now()); wait.count() > 0)
        co_await async::sleep_for(wait);
    const charge_guard guard{request_time_, caller};
    co_return co_await operation();
}

// The permit is released when the response is destroyed, also if its stream never runs.
async::task<http::response> user_limits::with_download_slot(std::string caller, http::response file)
{
    auto slot = co_await files_.acquire(std::move(caller));
    auto write_stream = std::move(file.stream);
    file.stream = [slot = std::move(slot), write_stream = std::move(write_stream)](
                      http::stream_writer& out) { return write_stream(out); };
    co_return file;
}

async::task<fair_queue::permit> user_limits::acquire_heavy_slot(std::string person)
{
    if (person.empty())
        co_return fair_queue::permit();
    co_return co_await heavy_work_.acquire(std::move(person));
}

} // namespace coursegate::web_gateway
