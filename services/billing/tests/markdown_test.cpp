#include "domain/faq_parser.hpp"

#include "coursegate/site/request_error.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::billing;

TEST_CASE("a seller's text has lists, bold and links, and nothing that runs or loads", "[markdown]")
{
    CHECK(markdown_to_html("# Aim\n- **one** [two](https://a.test)", 2) ==
          "<h2>Aim</h2>\n<ul>\n<li><strong>one</strong> <a href=\"https://a.test\">two</a></li>\n</ul>\n");
    CHECK(markdown_to_html("the <b> tag", 2) == "<p>the &lt;b&gt; tag</p>\n");
    for (const auto* markdown : {"<script>alert(1)</script>", "[x](javascript:alert(1))",
             "[x](JaVa&#83;cript:1)", "<data:text/html,x>", "![x](https://a.test/x.png)",
             "[![x](y)](/logout)", "a <img src=x onerror=y>", "[x](//a.test)", "<div data-from=\"/x\">"})
    {
        const auto html = markdown_to_html(markdown, 2);
        INFO(html);
        CHECK(html.starts_with("<p>"));
        CHECK(html.find('<', 1) == html.rfind("</p>"));
        CHECK(html.find('"') == html.npos);
    }
}

TEST_CASE("a stored text keeps its paragraphs and nested lists, and questions their answers", "[markdown]")
{
    CHECK(validate_markdown("\r\n a \r\n\r\n\r\n- b\r\n  - c\r\n", "description", 20) == "a\n\n- b\n  - c");
    CHECK_THROWS(validate_markdown("abc\nabc", "description", 6));
    const auto all = parse_faq("Why?\nWhy not?\n\nSo.\n\nHow?\nThus.");
    REQUIRE(all.size() == 2);
    CHECK(all[0].answer == "Why not?\n\nSo.\n\n");
    CHECK(all[1].question == "How?");
}

TEST_CASE("a text that is slow to render is rejected, and one with many links is not", "[markdown]")
{
    const auto field_refused = [](const std::string& chunk, int times) {
        std::string text;
        for (int i = 0; i < times; ++i)
            text += chunk;
        try {
            validate_markdown(text, "offer", 40'000);
        }
        catch (const coursegate::site::request_error& error) {
            return error.field();
        }
        return std::string();
    };
    for (const auto* chunk : {"![[]()", "a <!--", "> "})
        CHECK(field_refused(chunk, 1000) == "offer");
    CHECK(field_refused("- [a](https://a.test)\n", 300).empty());
}
