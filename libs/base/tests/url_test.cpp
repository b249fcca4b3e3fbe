#include "coursegate/base/url.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <string>

namespace coursegate::base {
namespace {

std::string format_parts(const url_parts& parts)
{
    return fmt::format("{}|{}|{}|{}|{}|{}|{}", parts.scheme, parts.user, parts.password, parts.host,
        parts.port, parts.path, parts.query);
}

} // namespace

TEST_CASE("a URL is split into its parts", "[url]")
{
    const auto [url, expected] = GENERATE(table<std::string, std::string>({
        {"amqp://anna:secret@[::1]:5672/school?a=1#top", "amqp|anna|secret|[::1]|5672|/school|a=1"},
        {"https://школа.рф?ids[]=1", "https|||школа.рф|||ids[]=1"},
        {"smtp://a@b.org:p:q@mail.org", "smtp|a@b.org|p:q|mail.org|||"},
        {"https://good.org@evil.org/", "https|good.org||evil.org||/|"},
        {"https://evil.org#@good.org/?a", "https|||evil.org|||"},
        {"https://evil.org?@good.org/", "https|||evil.org|||@good.org/"},
        {"example.org:81/go?to=https://other.org", "|||example.org|81|/go|to=https://other.org"},
        {"http://[::1", "http|||[::1|||"},
        {"http://", "http||||||"},
        {"", "||||||"},
    }));
    const auto parts = split_url(url);
    CHECK(format_parts(parts) == expected);
    CHECK(fmt::format("{}{}", parts.root, parts.rest) == url);
}

TEST_CASE("the password of a connection URL may contain a number sign", "[url]")
{
    CHECK(format_parts(split_connection_url("postgresql://anna:a#b@db/school")) ==
          "postgresql|anna|a#b|db||/school|");
}

} // namespace coursegate::base
