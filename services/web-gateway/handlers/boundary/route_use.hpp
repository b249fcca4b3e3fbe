// What a route does after its boundary has identified the caller.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/http/server.hpp"

#include <functional>
#include <string>
#include <type_traits>
#include <utility>

namespace coursegate::web_gateway {

template <class... Args>
class route_use
{
public:
    using function = std::function<async::task<http::response>(Args...)>;

    // `by`: the daemon that serves the route; empty for web-gateway. `waits`: as slices::route::waits.
    template <class F>
    requires std::is_constructible_v<function, F> route_use(F f, std::string by = {}, bool waits = false)
        : does_(std::move(f)), by_(std::move(by)), waits_(waits)
    {}

    async::task<http::response> operator()(Args... args) const { return does_(std::forward<Args>(args)...); }

    // The key for person_limits::serve. It differs per daemon, so a person's requests to a slow daemon do not
    // use up that person's slots elsewhere.
    std::string place_of(const std::string& person) const
    {
        return person.empty() || by_.empty() ? person : person + " " + by_;
    }

    const std::string& daemon() const { return by_; }
    bool waits() const { return waits_; }

private:
    function does_;
    std::string by_;
    bool waits_;
};

} // namespace coursegate::web_gateway
