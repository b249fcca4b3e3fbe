#include "coursegate/http/trusted_proxies.hpp"

#include <catch2/catch.hpp>

#include <stdexcept>

using namespace coursegate::http;

namespace {

headers headers_with(const std::string& name, const std::string& value)
{
    headers out;
    out.add(name, value);
    return out;
}

} // namespace

TEST_CASE("an address is read as proxies write it, with a port, in brackets and in quotes")
{
    const std::vector<std::pair<const char*, const char*>> written{{"203.0.113.7", "203.0.113.7"},
        {"203.0.113.7:51234", "203.0.113.7"}, {" 203.0.113.7 ", "203.0.113.7"},
        {"\"203.0.113.7:51234\"", "203.0.113.7"}, {"2001:DB8::1", "2001:db8::1"},
        {"[2001:db8::1]", "2001:db8::1"}, {"[2001:db8::1]:443", "2001:db8::1"}, {"\"[::1]\"", "::1"},
        {"\"[2001:db8::1]:443\"", "2001:db8::1"}, {"::ffff:203.0.113.7", "203.0.113.7"},
        {"[::ffff:203.0.113.7]:80", "203.0.113.7"}};
    for (const auto& [noted, address] : written) {
        INFO(noted);
        CHECK(parse_forwarded_address(noted) == std::string(address));
    }
    for (const auto* nobody : {"", "unknown", "_hidden", "\"_a:1\"", "[2001:db8::1", "[::1]x", "203.0.113",
             "203.0.113.7:1:2", "example.org:80", "\"", "[]"})
    {
        INFO(nobody);
        CHECK_FALSE(parse_forwarded_address(nobody));
    }
}

TEST_CASE("proxies are addresses and networks, and a wrong entry is named")
{
    const trusted_proxies proxies(
        {"10.0.0.2", "172.18.0.0/16", "192.168.1.77/25", "::1/128", "2001:db8:a::/48"});
    for (const auto* proxy : {"10.0.0.2", "172.18.0.1", "172.18.255.255", "192.168.1.1", "::1",
             "2001:db8:a:ffff::1", "::ffff:172.18.0.5"})
        CHECK(proxies.contains(proxy));
    for (const auto* other : {"10.0.0.3", "172.19.0.1", "192.168.1.128", "::2", "2001:db8:b::1", "", "x"})
        CHECK_FALSE(proxies.contains(other));
    CHECK(trusted_proxies({"0.0.0.0/0"}).contains("8.8.8.8"));
    CHECK_FALSE(trusted_proxies({"0.0.0.0/0"}).contains("2001:db8::1"));
    for (const std::string wrong : {"proxy.example", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/x", "::1/129",
             "10.0.0.0/-1", "", "10.0.0.2:80"})
        try {
            const trusted_proxies none({"10.0.0.2", wrong});
            FAIL("taken: " + wrong);
        }
        catch (const std::invalid_argument& e) {
            CHECK(std::string(e.what()).starts_with("'" + wrong + "' is neither"));
        }
}

TEST_CASE("the client is the last address in the chain that is not a trusted proxy")
{
    const trusted_proxies proxies({"10.0.0.0/24", "172.18.0.0/16"});
    const auto behind = [&](const std::string& noted) {
        return proxies.caller_of("172.18.0.2", headers_with("X-Forwarded-For", noted)).address;
    };
    CHECK(behind("203.0.113.7:51234") == "203.0.113.7");
    CHECK(behind("1.1.1.1, 203.0.113.7:51234, 10.0.0.2:80") == "203.0.113.7");
    CHECK(behind("\", [2001:db8::1]:443, 10.0.0.2") == "2001:db8::1"); // the first is a stranger's own
    CHECK(behind("172.18.0.9") == "172.18.0.9");                       // a visitor from among the containers
    CHECK(behind("172.18.0.9, 10.0.0.2") == "172.18.0.9");
    CHECK(behind("") == "172.18.0.2");

    auto lines = headers_with("X-Forwarded-For", "203.0.113.7");
    lines.add("x-forwarded-for", "10.0.0.2");
    CHECK(proxies.caller_of("172.18.0.2", lines).address == "203.0.113.7");
    CHECK(proxies.caller_of("203.0.113.9", headers_with("X-Forwarded-For", "1.1.1.1")).address ==
          "203.0.113.9");

    const auto unknown = proxies.caller_of("172.18.0.2", headers_with("X-Forwarded-For", "1.1.1.1, unknown"));
    CHECK(unknown.address == "172.18.0.2");
    CHECK(unknown.unreadable == "unknown");

    auto standard =
        headers_with("Forwarded", "for=1.1.1.1, For=\"[2001:db8::1]:443\";proto=https;by=10.0.0.1");
    CHECK(proxies.caller_of("172.18.0.2", standard).address == "2001:db8::1");
    standard.add("X-Forwarded-For", "203.0.113.7"); // the proxy's; the other may be a stranger's
    CHECK(proxies.caller_of("172.18.0.2", standard).address == "203.0.113.7");
    CHECK(proxies.caller_of("172.18.0.2", headers_with("Forwarded", "proto=https")).unreadable ==
          "proto=https");
}

TEST_CASE("the log records a network, not an individual address")
{
    CHECK(anonymize_address("203.0.113.77") == "203.0.113.0/24");
    CHECK(anonymize_address("::ffff:203.0.113.77") == "203.0.113.0/24");
    CHECK(anonymize_address("2001:db8:1:2:3:4:5:6") == "2001:db8:1::/48");
    CHECK(anonymize_address("") == "unknown");
}
