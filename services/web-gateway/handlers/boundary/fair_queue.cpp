#include "handlers/boundary/fair_queue.hpp"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>

#include <algorithm>
#include <cstdint>
#include <list>
#include <tuple>
#include <unordered_map>

namespace coursegate::web_gateway {

namespace asio = boost::asio;

struct fair_queue::impl : std::enable_shared_from_this<impl>
{
    struct caller
    {
        std::size_t running = 0;
        std::uint64_t last_turn = 0;
        std::list<waiter*> waiting{}; // who goes first, stands in front
    };

    explicit impl(const limits& l) : most(l) {}

    bool has_room(const caller& c) const
    {
        return c.running < most.of_one && (most.at_once == 0 || running < most.at_once);
    }

    void enter(caller& c)
    {
        ++c.running;
        ++running;
        c.last_turn = ++turn;
    }

    void leave(const std::string& name)
    {
        auto& mine = callers.at(name);
        --mine.running;
        --running;
        if (waiting > 0)
            call_next(mine);
        forget_idle(name);
    }

    void forget_idle(const std::string& name)
    {
        const auto at = callers.find(name);
        if (at != callers.end() && at->second.running == 0 && at->second.waiting.empty())
            callers.erase(at);
    }

    void call_next(caller& who_left);

    place place_of(std::string name)
    {
        return place(std::shared_ptr<void>(
            nullptr, [all = shared_from_this(), name = std::move(name)](void*) { all->leave(name); }));
    }

    const limits most;
    std::unordered_map<std::string, caller> callers; // who has a place or waits for one
    std::size_t running = 0;
    std::size_t waiting = 0;
    std::uint64_t turn = 0;
};

struct fair_queue::waiter
{
    waiter(std::shared_ptr<impl> in, std::string who, bool first, const async::executor& ex)
        : all(std::move(in)), name(std::move(who)), goes_first(first), timer(ex, all->most.patience)
    {
        auto& line = all->callers[name].waiting;
        const auto behind = [](const waiter* w) { return !w->goes_first; };
        line.insert(goes_first ? std::find_if(line.begin(), line.end(), behind) : line.end(), this);
        ++all->waiting;
    }
    ~waiter()
    {
        if (!is_called) {
            all->callers.at(name).waiting.remove(this);
            --all->waiting;
            all->forget_idle(name);
        }
        else if (!is_taken) // its coroutine is gone
            all->leave(name);
    }
    waiter(const waiter&) = delete;

    std::shared_ptr<impl> all;
    std::string name;
    bool goes_first;
    asio::steady_timer timer;
    bool is_called = false;
    bool is_taken = false;
};

// Where places are not shared by all, only one who left makes room for another of the same.
void fair_queue::impl::call_next(caller& who_left)
{
    caller* next = nullptr;
    const auto rank = [](const caller& c) {
        return std::tuple(!c.waiting.front()->goes_first, c.running, c.last_turn);
    };
    const auto consider = [&](caller& c) {
        if (!c.waiting.empty() && has_room(c) && (next == nullptr || rank(c) < rank(*next)))
            next = &c;
    };
    if (most.at_once == 0)
        consider(who_left);
    else
        for (auto& [name, c] : callers)
            consider(c);
    if (next == nullptr)
        return;
    auto* called = next->waiting.front();
    next->waiting.pop_front();
    --waiting;
    enter(*next);
    called->is_called = true;
    called->timer.cancel();
}

fair_queue::fair_queue(const limits& most) : impl_(std::make_shared<impl>(most)) {}

async::task<fair_queue::place> fair_queue::take(std::string caller, bool goes_first)
{
    const auto all = impl_;
    auto& mine = all->callers[caller];
    if (all->has_room(mine)) {
        all->enter(mine);
        co_return all->place_of(std::move(caller));
    }
    if (mine.waiting.size() >= all->most.waiting)
        throw async::busy("too many requests of one caller wait");
    const auto executor = co_await async::this_executor();
    waiter me(all, caller, goes_first, executor);
    boost::system::error_code ec;
    co_await me.timer.async_wait(asio::redirect_error(asio::use_awaitable, ec));
    if (me.is_called) {
        me.is_taken = true;
        co_return all->place_of(std::move(caller));
    }
    if (ec)
        throw boost::system::system_error(asio::error::operation_aborted);
    throw async::busy("others of the same caller take too long");
}

} // namespace coursegate::web_gateway
