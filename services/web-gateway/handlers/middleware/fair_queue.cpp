#include "handlers/middleware/fair_queue.hpp"

#include "coursegate/async/wait_queue.hpp"

#include <cstdint>
#include <tuple>
#include <unordered_map>

namespace coursegate::web_gateway {

struct fair_queue::impl : std::enable_shared_from_this<impl>
{
    struct caller
    {
        std::size_t running = 0;
        std::uint64_t last_served = 0;
        async::wait_queue waiting{};
    };
    using entry = std::pair<const std::string, caller>;

    // Guards a wait: a caller's entry is removed when its last request gives up.
    struct wait_guard
    {
        impl& all;
        const std::string& name;
        ~wait_guard() { all.erase_if_idle(name); }
    };

    explicit impl(const limits& configured) : config(configured) {}

    bool has_capacity(const caller& state) const
    {
        return state.running < config.per_caller && (config.total == 0 || running < config.total);
    }

    async::wait_queue::grant grant_permit(entry& caller_entry)
    {
        ++caller_entry.second.running;
        ++running;
        caller_entry.second.last_served = ++sequence;
        return {
            &caller_entry, [all = shared_from_this()](entry* released) { all->release_permit(*released); }};
    }

    void release_permit(entry& caller_entry)
    {
        --caller_entry.second.running;
        --running;
        if (auto* const next = pick_next_caller(caller_entry))
            next->second.waiting.wake_first(grant_permit(*next));
        erase_if_idle(caller_entry.first);
    }

    void erase_if_idle(const std::string& name)
    {
        const auto it = callers.find(name);
        if (it != callers.end() && it->second.running == 0 && it->second.waiting.empty())
            callers.erase(it);
    }

    // Without a global limit, a released permit can only go to the same caller.
    entry* pick_next_caller(entry& released)
    {
        entry* next = nullptr;
        const auto rank = [](const caller& c) {
            return std::tuple(!c.waiting.has_urgent(), c.running, c.last_served);
        };
        const auto consider = [&](entry& caller_entry) {
            const auto& c = caller_entry.second;
            if (!c.waiting.empty() && has_capacity(c) && (next == nullptr || rank(c) < rank(next->second)))
                next = &caller_entry;
        };
        if (config.total == 0)
            consider(released);
        else
            for (auto& e : callers)
                consider(e);
        return next;
    }

    const limits config;
    std::unordered_map<std::string, caller> callers; // callers that hold or await a permit
    std::size_t running = 0;
    std::uint64_t sequence = 0;
};

fair_queue::fair_queue(const limits& config) : impl_(std::make_shared<impl>(config)) {}

async::task<fair_queue::permit> fair_queue::acquire(std::string caller, bool goes_first)
{
    const auto all = impl_;
    auto& entry = *all->callers.try_emplace(caller).first;
    if (all->has_capacity(entry.second))
        co_return permit(all->grant_permit(entry));
    const impl::wait_guard guard{*all, caller};
    if (entry.second.waiting.size() >= all->config.max_waiting)
        throw async::busy("too many queued requests from one caller");
    const auto executor = co_await async::this_executor();
    const auto deadline = std::chrono::steady_clock::now() + all->config.wait_timeout;
    auto granted = co_await entry.second.waiting.wait(executor, deadline, goes_first);
    if (!granted)
        throw async::busy("timed out waiting for earlier requests from the same caller");
    co_return permit(std::move(granted));
}

} // namespace coursegate::web_gateway
