#include "browser.hpp"

#include "handlers/middleware/student_services.hpp"
#include "handlers/proxy/reverse_proxy.hpp"
#include "routes.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/site/pages.hpp"

namespace coursegate::web_gateway::tests {
namespace {

http::client_settings browser_client_settings()
{
    http::client_settings out;
    out.circuit_after = 1000; // tests cause 5xx on purpose
    out.connections_per_host = 64;
    return out;
}

std::string encode_form(const fields& form)
{
    std::string out;
    for (const auto& [name, value] : form)
        out += (out.empty() ? "" : "&") + base::percent_encode(name) + "=" + base::percent_encode(value);
    return out;
}

constexpr const char* form_type = "application/x-www-form-urlencoded";

} // namespace

std::vector<std::string> page_response::cookies() const
{
    std::vector<std::string> out;
    for (const auto& [name, value] : headers.all())
        if (name == "Set-Cookie" || name == "set-cookie")
            out.push_back(value);
    return out;
}

std::string page_response::hidden_field(const std::string& name) const
{
    const auto field = "name=\"" + name + "\" value=\"";
    const auto at = text.find(field);
    INFO(text);
    REQUIRE(at != std::string::npos);
    const auto from = at + field.size();
    return text.substr(from, text.find('"', from) - from);
}

test_browser::test_browser(running_gateway& gateway_under_test, int port)
    : gateway_(gateway_under_test), port_(port == 0 ? gateway_under_test.port() : port)
{}

http::client_request test_browser::request(const std::string& method, const std::string& target,
    const std::string& body, const header_list& headers) const
{
    http::client_request out;
    out.method = method;
    out.url = "http://127.0.0.1:" + std::to_string(port_) + target;
    out.body = body;
    out.headers.set("Accept", "text/html");
    out.headers.set("Accept-Language", "en");
    out.headers.set("X-Forwarded-Host", "watch.example.org"); // the host of the tests' APP_URL
    std::string kept;
    for (const auto& [name, value] : cookies)
        kept += (kept.empty() ? "" : "; ") + name + "=" + value;
    if (!kept.empty())
        out.headers.set("Cookie", kept);
    for (const auto& [name, value] : headers)
        out.headers.set(name, value);
    return out;
}

page_response test_browser::send(
    const std::string& method, const std::string& target, const std::string& body, const header_list& headers)
{
    const auto outgoing = request(method, target, body, headers);
    page_response out;
    gateway_.run([&]() -> async::task<void> {
        http::client client(gateway_.executor(), browser_client_settings());
        const auto answered = co_await client.send(outgoing);
        if (!answered.has_value())
            throw std::runtime_error(method + " " + target + ": " + answered.error().detail);
        out.status = answered->status;
        out.headers = answered->headers;
        out.text = answered->body;
    });
    for (const auto& line : out.cookies()) {
        const auto equals = line.find('=');
        const auto name = line.substr(0, equals);
        const auto value = line.substr(equals + 1, line.find(';') - equals - 1);
        if (line.contains("; Max-Age=0;"))
            cookies.erase(name);
        else
            cookies[name] = value;
    }
    return out;
}

page_response test_browser::get(const std::string& target, const header_list& headers)
{
    return send("GET", target, "", headers);
}

page_response test_browser::post(const std::string& target, const fields& form, const header_list& headers)
{
    header_list all{{"Content-Type", form_type}};
    all.insert(all.end(), headers.begin(), headers.end());
    return send("POST", target, encode_form(form), all);
}

std::vector<int> test_browser::post_concurrently(const std::string& target, const fields& form, int count)
{
    const auto outgoing = request("POST", target, encode_form(form), {{"Content-Type", form_type}});
    std::vector<int> out(static_cast<std::size_t>(count));
    gateway_.run([&]() -> async::task<void> {
        http::client client(gateway_.executor(), browser_client_settings());
        async::task_group gate(gateway_.executor());
        for (auto& status : out)
            gate.spawn("post", [&]() -> async::task<void> {
                const auto answered = co_await client.send(outgoing);
                status = answered.has_value() ? answered->status : 0;
            });
        co_await gate.close(/*cancel=*/false);
    });
    return out;
}

page_response test_browser::sign_in_by_link(const std::string& user)
{
    const auto created = gateway_.call("POST", "/v1/sign-in-links", R"({"user": ")" + user + "\"}");
    REQUIRE(created.status == 201);
    const auto page = get(created.at("/path"));
    return post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}});
}

page_response test_browser::sign_in(
    const std::string& email, const std::string& code, const std::string& next)
{
    if (email.find('\'') == email.npos &&
        gateway_.count_rows(
            "accounts.user_roles r join accounts.users u on u.id = r.user_id where lower(u.email) = lower('" +
            email + "')") > 0)
        return sign_in_by_link(email);
    const auto page = get(next.empty() ? std::string("/login") : "/login?next=" + base::percent_encode(next));
    REQUIRE(page.status == 200);
    fields form{{"csrf", page.hidden_field("csrf")}, {"email", email}, {"code", code}};
    if (!next.empty())
        form.emplace_back("next", next);
    return post("/login", form);
}

std::string test_browser::csrf()
{
    return get("/dashboard").hidden_field("csrf");
}

std::string test_browser::token() const
{
    const auto found = cookies.find("__Host-session");
    return found == cookies.end() ? std::string() : found->second;
}

struct second_gateway::impl
{
    impl(running_gateway& gateway_under_test, const std::vector<extra_route>& extra,
        const http::server_settings& settings, const gateway_stubs& stubs)
        : db(gateway_under_test.executor(), gateway_under_test.settings()),
          parts(gateway_under_test.executor(), db, gateway_under_test.keys(), gateway_under_test.feed(),
              base::secret(token), {}, stubs),
          inner(gateway_under_test.executor(), stubs.daemons, stubs.daemon_timeout),
          server(gateway_under_test.executor(), settings, build_routes(extra))
    {
        parts.shared.daemons = gateway_under_test.wiring().daemons;
        parts.shared.navigation = upstream_navigation(stubs.daemons);
        parts.shared.pages_in_app = mini_app_page_patterns(stubs.daemons);
    }

    std::vector<http::route> build_routes(const std::vector<extra_route>& extra)
    {
        auto out = routes(parts.shared);
        for (const auto& r : extra)
            out.push_back({r.method, r.pattern, r.handler(parts.shared)});
        return with_upstream_routes(parts.shared, inner, std::move(out));
    }

    db::pool db;
    gateway_dependencies parts;
    upstream_client inner;
    http::server server;
};

second_gateway::second_gateway(running_gateway& gateway_under_test, std::vector<extra_route> extra,
    const http::server_settings& settings, const gateway_stubs& stubs)
    : first_(gateway_under_test), impl_(std::make_unique<impl>(gateway_under_test, extra, settings, stubs))
{
    first_.run([this]() -> async::task<void> {
        co_await impl_->db.start();
        co_await impl_->server.start();
    });
}

second_gateway::~second_gateway()
{
    first_.run([this]() -> async::task<void> {
        co_await impl_->server.stop();
        co_await impl_->db.stop();
    });
}

second_gateway::second_gateway(running_gateway& gateway_under_test, const gateway_stubs& stubs)
    : second_gateway(gateway_under_test, {}, {}, stubs)
{}

gateway& second_gateway::wiring()
{
    return impl_->parts.shared;
}

int second_gateway::port() const
{
    return impl_->server.port();
}

} // namespace coursegate::web_gateway::tests
