#include "clients/fields.hpp"

#include "coursegate/testkit/lying_links.hpp"

#include <catch2/catch.hpp>

#include <nlohmann/json.hpp>

TEST_CASE("a link that lies is no page to pay at")
{
    const auto read = [](const std::string& link) {
        return coursegate::billing::fields::link({{"url", link}}, "url");
    };
    for (const auto& link : coursegate::testkit::lying_links) {
        INFO(link);
        CHECK(read(std::string(link)).empty());
    }
    CHECK(read("https://example.org/pay") == "https://example.org/pay");
}
