#include "clients/lenient_json_readers.hpp"
#include "domain/faq_parser.hpp"

#include "coursegate/testkit/deceptive_links.hpp"

#include <catch2/catch.hpp>

#include <nlohmann/json.hpp>

TEST_CASE("a deceptive link is rejected as a payment URL")
{
    const auto read = [](const std::string& link) {
        return coursegate::billing::fields::json_safe_url({{"url", link}}, "url");
    };
    for (const auto& link : coursegate::testkit::deceptive_links) {
        INFO(link);
        CHECK(read(std::string(link)).empty());
    }
    CHECK(read("https://example.org/pay") == "https://example.org/pay");
}

TEST_CASE(
    "a deceptive link is rejected as a trailer, contact or document, and is not linked in a seller's text")
{
    using namespace coursegate::billing;
    for (const std::string link : coursegate::testkit::deceptive_links) {
        INFO(link);
        CHECK(!is_web_url(link));
        CHECK(markdown_to_html("<" + link + ">", 2).find("<a ") == std::string::npos);
    }
    CHECK(is_web_url("https://example.org/offer"));
    CHECK(markdown_to_html("<https://example.org/offer>", 2).contains("<a "));
}
