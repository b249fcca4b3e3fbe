// Calls a daemon's pages and API in tests as web-gateway does, with a signed caller header. For tests that
// link coursegate_site.
#pragma once

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/site/body_announcement.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/signed_caller.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <fnmatch.h>

#include <string>
#include <utility>
#include <vector>

namespace coursegate::testkit {

// Lives on `loop`; the server that it calls must live as long.
class fake_gateway
{
public:
    explicit fake_gateway(boost::asio::io_context& loop) : loop_(loop), web_(loop.get_executor()) {}

    // For the server's settings.
    site::inner_settings settings() const { return {"127.0.0.1", 0, token_}; }
    void forward_to(const site::inner_server& server)
    {
        url_ = "http://127.0.0.1:" + std::to_string(server.port());
    }

    using fields = std::vector<std::pair<std::string, std::string>>;

    struct test_response
    {
        int status = 0;
        http::headers headers;
        std::string text; // the HTML for a page, else the body
    };

    test_response get(const site::visitor& viewer, const std::string& target)
    {
        return call(viewer, "GET", target);
    }
    // Posts a form, and adds the csrf field.
    test_response post(const site::visitor& viewer, const std::string& target, const fields& sent)
    {
        std::string body = "csrf=" + base::percent_encode(viewer.csrf);
        for (const auto& [name, value] : sent)
            body += "&" + base::percent_encode(name) + "=" + base::percent_encode(value);
        return call(viewer, "POST", target, body, {{"Content-Type", "application/x-www-form-urlencoded"}});
    }
    test_response call(const site::visitor& viewer, const std::string& method, const std::string& target,
        const std::string& body = {}, const fields& headers = {{"Content-Type", "application/json"}})
    {
        http::client_request request;
        request.method = method;
        request.url = url_ + target;
        request.body = body;
        for (const auto& [name, value] : headers)
            request.headers.set(name, value);
        site::caller by{viewer, "203.0.113.7", base::to_string(base::new_uuid())};
        if (!viewer.teams.empty())
            by.viewer.route_needs = required_right(method, target.substr(0, target.find('?')));
        request.headers.set(std::string(site::caller_header),
            site::sign_caller(token_, {method, target, body, site::signed_headers(request.headers)}, by));
        site::announce_body(token_, target, request);
        auto result = run(loop_, [&] { return web_.send(request); });
        REQUIRE(result.has_value());
        test_response out{result->status, result->headers, std::move(result->body)};
        if (out.headers.get("Content-Type").value_or("").starts_with(site::part_type)) {
            const auto part = site::parse_page_part(out.text);
            REQUIRE(part);
            out.text = part->body;
        }
        return out;
    }

private:
    // The right that the route's slice.json names.
    static slices::right required_right(const std::string& method, const std::string& path)
    {
        for (const auto& s : slices::all())
            for (const auto& route : s.routes) {
                auto pattern = route.path;
                while (pattern.find('{') != pattern.npos)
                    pattern.replace(pattern.find('{'), pattern.find('}') - pattern.find('{') + 1, "*");
                if (route.method == method && fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME) == 0)
                    return route.needs;
            }
        return slices::right::owner;
    }

    boost::asio::io_context& loop_;
    base::secret token_{"token-of-a-daemon-in-tests"};
    std::string url_;
    http::client web_;
};

// Makes an account that is in the team of a course, and returns it as web-gateway would sign it. `rights`: names of
// slices::right.
template <class Database>
site::visitor team_member(Database& db, std::int64_t course_id, const std::vector<std::string>& rights)
{
    site::visitor out;
    out.user_id = base::new_uuid();
    out.language = "en";
    out.time_zone = "UTC";
    const auto id = base::to_string(out.user_id);
    auto& held = out.teams[course_id];
    std::string names;
    for (const auto& name : rights) {
        held.insert(slices::parse_right(name).value());
        names += (names.empty() ? "" : ",") + name;
    }
    db.sql("insert into accounts.users (id, email) values ('" + id + "', '" + id +
           "@example.org');"
           "insert into accounts.team_members (course_id, user_id, permissions) values (" +
           std::to_string(course_id) + ", '" + id + "', '{" + names + "}')");
    return out;
}

// A visitor who holds ADMIN_API_TOKEN.
inline site::visitor admin_token_visitor()
{
    site::visitor out;
    out.program = site::admin_token;
    out.language = "en";
    return out;
}

} // namespace coursegate::testkit
