// What a route does after its middleware has identified the caller.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/http/server.hpp"

#include <functional>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace coursegate::web_gateway {

// The sender of a request whose body is larger than 4 KB.
struct body_sender
{
    std::string name{};                      // a user, a daemon or a provider; empty for the admin token
    bool is_staff = false;                   // the route is only for staff
    std::optional<http::response> refusal{}; // the route's response to a caller that it does not serve
};

// Sees only the head of the request. Returns nothing for an anonymous visitor. Throws base::dependency_down and
// async::busy.
using sender_lookup = std::function<async::task<std::optional<body_sender>>(http::request&)>;

// What each middleware returns: the handler, and the same check of the caller for the time before the body is read.
struct guarded_handler
{
    http::handler handler;
    sender_lookup find_sender;

    async::task<http::response> operator()(http::request& request) const { return handler(request); }
};

template <class... Args>
class route_handler
{
public:
    using function = std::function<async::task<http::response>(Args...)>;

    // `daemon_name`: the daemon that serves the route; empty for web-gateway. `waits`: the route is a long poll.
    template <class F>
        requires std::is_constructible_v<function, F>
    route_handler(F callable, std::string daemon_name = {}, bool waits = false)
        : handler_(std::move(callable)), daemon_(std::move(daemon_name)), is_long_poll_(waits)
    {}

    async::task<http::response> operator()(Args... args) const
    {
        return handler_(std::forward<Args>(args)...);
    }

    // The key for user_limits::run_for_user(). It differs per daemon, so a person's requests to a slow daemon do not
    // use up that person's slots elsewhere.
    std::string limit_key(const std::string& person) const
    {
        return person.empty() || daemon_.empty() ? person : person + " " + daemon_;
    }

    // For a handler that refuses some of the callers that its middleware admits. `check` gets the request before its
    // body is read. It responds with 204 to admit the body, and otherwise refuses as the handler would.
    route_handler with_upload_check(function check) const
    {
        auto out = *this;
        out.upload_check_ = std::move(check);
        return out;
    }

    const function& upload_check() const { return upload_check_; }
    const std::string& daemon() const { return daemon_; }
    bool is_long_poll() const { return is_long_poll_; }

private:
    function handler_;
    function upload_check_;
    std::string daemon_;
    bool is_long_poll_;
};

} // namespace coursegate::web_gateway
