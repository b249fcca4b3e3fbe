// A simulated browser for gateway tests: keeps cookies, follows no redirect, sends forms as browsers do.
#pragma once

#include "gateway_dependencies.hpp"
#include "running_gateway.hpp"

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::http {
struct client_request;
}

namespace coursegate::web_gateway::tests {

struct page_response
{
    int status = 0;
    http::headers headers;
    std::string text;

    std::string header(const std::string& name) const { return headers.get(name).value_or(""); }
    std::vector<std::string> cookies() const; // each Set-Cookie line
    bool contains(const std::string& part) const { return text.contains(part); }
    // The value of the hidden field; fails the test where there is none.
    std::string hidden_field(const std::string& name) const;
};

using fields = std::vector<std::pair<std::string, std::string>>;

class test_browser
{
public:
    // `port` 0: the gateway's own.
    explicit test_browser(running_gateway& gateway_under_test, int port = 0);

    page_response get(const std::string& target, const header_list& headers = {});
    page_response post(const std::string& target, const fields& form, const header_list& headers = {});
    page_response send(const std::string& method, const std::string& target, const std::string& body,
        const header_list& headers = {});

    // `count` times at the same moment, each on a connection of its own; the statuses. Cookies stay as they
    // are.
    std::vector<int> post_concurrently(const std::string& target, const fields& form, int count);

    // Opens /login and submits its form. Staff use a link instead: a code alone cannot sign in to their accounts.
    page_response sign_in(const std::string& email, const std::string& code, const std::string& next = {});

    page_response sign_in_by_link(const std::string& user); // id or email

    bool is_signed_in() { return get("/dashboard").status == 200; }
    // The session's csrf field, as a signed-in page shows it.
    std::string csrf();

    std::map<std::string, std::string> cookies;
    std::string token() const; // of the session; empty: none

private:
    http::client_request request(const std::string& method, const std::string& target,
        const std::string& body, const header_list& headers) const;

    running_gateway& gateway_;
    int port_;
};

// Another gateway beside a running one: its own connections to the same database, its own port. It may have
// routes that the site does not.
class second_gateway
{
public:
    struct extra_route
    {
        std::string method;
        std::string pattern;
        std::function<http::handler(gateway&)> handler;
    };

    explicit second_gateway(running_gateway& gateway_under_test, std::vector<extra_route> extra = {},
        const http::server_settings& settings = {}, const gateway_stubs& stubs = {});
    second_gateway(running_gateway& gateway_under_test, const gateway_stubs& stubs);
    ~second_gateway();
    int port() const;
    gateway& wiring();

private:
    struct impl;
    running_gateway& first_;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::web_gateway::tests
