#include "handlers/middleware/body_memory_budget.hpp"

#include "coursegate/async/wait_queue.hpp"

#include <algorithm>
#include <list>
#include <unordered_map>

namespace coursegate::web_gateway {
namespace {

// With throttling and the wait for capacity, this stays below the server's deadline of 30 s.
constexpr std::chrono::seconds sender_wait_timeout{10};

struct body_reservation
{
    fair_queue::permit slot;
    async::wait_queue::grant memory;
};

} // namespace

struct body_budget::memory_pool : std::enable_shared_from_this<memory_pool>
{
    // A request that waits for capacity. It stays in the queue for its lifetime.
    struct waiter
    {
        waiter(memory_pool& pool, std::string from, std::size_t size)
            : queue(pool.queue), network(std::move(from)), bytes(size)
        {
            queue.push_back(this);
        }
        ~waiter() { queue.remove(this); }
        waiter(const waiter&) = delete;

        std::list<waiter*>& queue;
        std::string network;
        std::size_t bytes;
        async::wait_queue waiting;
    };

    explicit memory_pool(body_budget_limits::share share) : limit(share) {}

    bool fits(const waiter& request) const
    {
        const auto network_usage = used_by.find(request.network);
        return used + request.bytes <= limit.total &&
               (network_usage == used_by.end() || network_usage->second + request.bytes <= limit.per_network);
    }

    async::wait_queue::grant acquire(const waiter& request)
    {
        used += request.bytes;
        used_by[request.network] += request.bytes;
        return {this, [all = shared_from_this(), network = request.network, bytes = request.bytes](
                          memory_pool*) { all->release(network, bytes); }};
    }

    void release(const std::string& network, std::size_t bytes)
    {
        used -= bytes;
        if ((used_by[network] -= bytes) == 0)
            used_by.erase(network);
        // Networks take turns, so that more accounts in one network make nobody else wait longer.
        std::ranges::stable_partition(
            queue, [&](const waiter* request) { return request->network != network; });
        for (auto* const queued : queue)
            if (!queued->waiting.empty() && fits(*queued))
                queued->waiting.wake_first(acquire(*queued));
    }

    const body_budget_limits::share limit;
    std::size_t used = 0;
    std::unordered_map<std::string, std::size_t> used_by; // bytes, by network
    std::list<waiter*> queue;                             // in the order of their turns
};

body_budget::body_budget(const body_budget_limits& shares)
    : file_memory_(std::make_shared<memory_pool>(shares.files)),
      form_memory_(std::make_shared<memory_pool>(shares.forms)), wait_timeout_(shares.wait_timeout),
      files_(fair_queue::limits{.per_caller = 1, .wait_timeout = sender_wait_timeout}),
      forms_(fair_queue::limits{.per_caller = 2, .wait_timeout = sender_wait_timeout})
{}

async::task<std::shared_ptr<void>> body_budget::reserve(
    std::string sender, std::string network, std::size_t bytes)
{
    const bool is_file = bytes > max_form_bytes;
    const auto all = is_file ? file_memory_ : form_memory_;
    const auto reservation = std::make_shared<body_reservation>();
    if (!sender.empty()) {
        auto& slots = is_file ? files_ : forms_;
        reservation->slot = co_await slots.acquire(sender);
        const auto pause = bandwidth_.reserve(sender, bytes, bandwidth_limiter::clock::now());
        if (pause.count() > 0)
            co_await async::sleep_for(pause);
    }
    const auto executor = co_await async::this_executor();
    const auto deadline = std::chrono::steady_clock::now() + wait_timeout_;
    memory_pool::waiter waiter(*all, std::move(network), bytes);
    if (all->fits(waiter))
        reservation->memory = all->acquire(waiter);
    else
        reservation->memory = co_await waiter.waiting.wait(executor, deadline);
    if (!reservation->memory)
        throw async::busy("request body memory limit reached");
    co_return reservation;
}

} // namespace coursegate::web_gateway
