// What the client says to a proxy, byte for byte. tests/integration/test_outbound_proxy.py uses a real one, with TLS.
#include "client_fixture.hpp"

namespace coursegate::http::tests {
namespace {

// Responds to CONNECT with `to_connect`, and then acts as the server at the end of the tunnel.
struct proxy_fixture : fixture
{
    proxy_fixture()
    {
        settings.proxies.emplace().general =
            *parse_outbound_proxy(proxy.server.url().insert(7, "anna:p%40ss@"));
    }

    std::string body_of(client& web, destination to)
    {
        auto r = get(target.server.url());
        r.destination = to;
        const auto received = send(web, r);
        return received ? received->body : received.error().detail;
    }

    std::string to_connect = "HTTP/1.0 200 Connection established\r\n\r\n";
    stub_server proxy{loop, [this](const std::string& text, int) {
                          return text.starts_with("CONNECT") ? to_connect : ok_response("proxied");
                      }};
    stub_server target{loop, [](const std::string&, int) { return ok_response("direct"); }};
    client_settings settings;
};

} // namespace

TEST_CASE_METHOD(
    proxy_fixture, "the proxy resolves the name and alone gets its credentials", "[outbound_proxy]")
{
    client web(loop.get_executor(), settings);
    for (int i = 0; i < 2; ++i)
        REQUIRE(send(web, make_post_request("http://blocked.invalid/path")).has_value());
    REQUIRE(proxy.requests.size() == 3); // the tunnel is kept
    CHECK(proxy.requests[0] == "CONNECT blocked.invalid:80 HTTP/1.1\r\nHost: blocked.invalid:80\r\n"
                               "Proxy-Authorization: Basic YW5uYTpwQHNz\r\n\r\n");
    CHECK(proxy.requests[1].starts_with("POST /path HTTP/1.1\r\nHost: blocked.invalid\r\n"));
    CHECK(!proxy.requests[1].contains("Authorization"));
}

TEST_CASE_METHOD(proxy_fixture, "the destination selects the proxy, even for one host", "[outbound_proxy]")
{
    const bool is_for_telegram_alone = GENERATE(false, true);
    if (is_for_telegram_alone)
        std::swap(settings.proxies->general, settings.proxies->telegram);
    client web(loop.get_executor(), settings);
    CHECK(body_of(web, destination::telegram) == "proxied");
    CHECK(body_of(web, destination::internal) == "direct");
    CHECK(body_of(web, destination::external) == (is_for_telegram_alone ? "direct" : "proxied"));
}

TEST_CASE_METHOD(proxy_fixture, "a failing proxy means not sent, and is never bypassed", "[outbound_proxy]")
{
    to_connect = GENERATE(as<std::string>(), status_response(407), status_response(502),
        "HTTP/1.1 403 YW5uYTpwQHNz\r\n\r\n", "SSH-2.0\r\n\r\n", std::string(20'000, 'x'),
        "HTTP/1.1 200 and then silence");
    settings.connect_timeout = 300ms;
    const auto received = send(make_post_request(target.server.url()), settings);
    REQUIRE(failed_with(received, errc::not_sent));
    CHECK(received.error().detail.contains("proxy: "));
    CHECK(!received.error().detail.contains("YW5u"));
    CHECK(target.requests.empty());
}

TEST_CASE_METHOD(proxy_fixture, "a proxy gives no access to private networks", "[outbound_proxy]")
{
    settings.public_addresses_only = true;
    for (const auto* inside : {"http://localhost/", "http://169.254.169.254/", "http://[::1]/"})
        CHECK(failed_with(send(get(inside), settings), errc::not_sent));
    CHECK(proxy.requests.empty());
    // The resolver turns this name into an address without DNS.
    REQUIRE(send(get("http://134744072/"), settings).has_value());
    CHECK(proxy.requests.at(0).starts_with("CONNECT 8.8.8.8:80 "));
    REQUIRE(send(get("http://[2606:4700::1]/"), settings).has_value());
    CHECK(proxy.requests.at(2).starts_with("CONNECT [2606:4700::1]:80 "));
}

TEST_CASE("a bypassed name includes its subdomains and nothing else", "[outbound_proxy]")
{
    const outbound_proxies all{.general = outbound_proxy{}, .bypass = {"stepik.org"}};
    CHECK_FALSE(all.proxy_for(destination::external, "stepik.org"));
    CHECK_FALSE(all.proxy_for(destination::external, "cdn.stepik.org"));
    CHECK(all.proxy_for(destination::external, "notstepik.org"));
}

TEST_CASE("a wrong proxy URL is rejected without being repeated", "[outbound_proxy]")
{
    for (const auto* wrong : {"socks5://u:hush@h:1", "u:hush@h:1", "http://u:hush@", "http://u:hush%zz@h:1",
             "http://hush@h:1", "http://u:hush", "http://h:1/hush"})
    {
        const auto parsed = parse_outbound_proxy(wrong);
        REQUIRE_FALSE(parsed.has_value());
        CHECK(!parsed.error().detail.contains("hush"));
    }
}

} // namespace coursegate::http::tests
