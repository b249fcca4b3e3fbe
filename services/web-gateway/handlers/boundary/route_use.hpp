// What a route does once its boundary knows who asks.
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

    // `by`: the daemon that does it; empty: web-gateway.
    template <class F>
    requires std::is_constructible_v<function, F> route_use(F f, std::string by = {})
        : does_(std::move(f)), by_(std::move(by))
    {}

    async::task<http::response> operator()(Args... args) const { return does_(std::forward<Args>(args)...); }

    // For person_limits::serve: somebody's requests to a daemon that is slow take none of the places that they have elsewhere.
    std::string place_of(const std::string& person) const
    {
        return person.empty() || by_.empty() ? person : person + " " + by_;
    }

private:
    function does_;
    std::string by_;
};

} // namespace coursegate::web_gateway
