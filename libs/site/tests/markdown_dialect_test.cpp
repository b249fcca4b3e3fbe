#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/markdown_message.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::site;

TEST_CASE("what is not meant as markup arrives as it was written", "[markdown]")
{
    for (const std::string text : {"__init__ and _private_", "print(2**3 + 4**2)", "a*b + c*d",
             "(a+b)**2 + x**(n)", "f(*args, **kwargs)", "count(*), sum(*)", "'*' or '*'",
             "src/**/*.py and lib/**/*.js", "/* a */ b /* c */", "2 * 3 * 4",
             R"(\\server\share \d+\.\d+ C:\)", R"(¯\_(ツ)_/¯)", "^.*foo.*$", "(.*) (.*)", "del *.*",
             "'a'*3 + 3*'b'", "handlers[0](event)", "[1]: source", "#tag @vera_py_", "*️⃣ or *️⃣", "{{1, 2}}"})
    {
        CHECK(render_message(parse_message(text)).html == text);
        CHECK(markdown_to_html(text, 2) == "<p>" + text + "</p>\n");
    }
    for (const std::string text : {">>> 1 < 2", "<div>\n&lt; &#x10FF3C; <!-- a -->", "def f():\n    return 1",
             "3. c\n2. b\n\n1) a", "+ fast\n- dear\n  - very"})
        CHECK(markdown_to_text(validate_markdown(text, "text", 100)) == text);
    CHECK(markdown_to_html("3. c\n1. a", 2) ==
          "<ol start=\"3\">\n<li>c</li>\n</ol>\n<ol>\n<li>a</li>\n</ol>\n");
}

TEST_CASE("markup becomes Telegram's tags", "[markdown]")
{
    const auto [text, html] = GENERATE(table<std::string, std::string>({
        {"# Aim\n**a\nb** *c* \\*d\\*", "<b>Aim\na\nb</b> <i>c</i> *d*"},
        {"*Done.* '*a*'", "<i>Done.</i> '<i>a</i>'"},
        {"🔥**{{title}}** **__init__**", "🔥<b>{{title}}</b> <b>__init__</b>"},
        {"> a\n> b\n\n* `x\\_*y*`", "<blockquote>a\nb</blockquote>\n\n• <code>x\\_*y*</code>"},
        {"```py\"x\nif a<b:\n\t**c**\n\n\nd\n```\ne",
            "<pre><code class=\"language-py\">if a&lt;b:\n\t**c**\n\n\nd</code></pre>\ne"},
        {"[a](https://a.test/_x_?b&c)", "<a href=\"https://a.test/_x_?b&amp;c\">a</a>"},
        {"[a](https://a.test@b.test) [b](https://a.test/\"x) [c](tg://x)", "a b [c](tg://x)"},
    }));
    CHECK(render_message(parse_message(validate_markdown(text, "text", 100))).html == html);
}

TEST_CASE(
    "emoji and joined letters arrive whole through every kind of field, and are never cut", "[markdown]")
{
    for (const std::string emoji :
        {"👩\u200D💻", "❤\uFE0F", "❤\uFE0F\u200D🔥", "👨🏽\u200D🏫", "1\uFE0F\u20E3", "ℹ\uFE0F", "©\uFE0F",
            "🇺🇦", "🏴\U000E0067\U000E0062\U000E0073\U000E0063\U000E0074\U000E007F", "ی\u200C", "葛\U000E0100",
            "о\u0301"})
    {
        const auto text = emoji + emoji + emoji;
        CHECK(validate_line(text, "title", 100) == text);
        CHECK(validate_form_line(text, "title", 100) == text);
        CHECK(validate_plain_text(text, "text", 100) == text);
        CHECK(markdown_to_html(validate_markdown(text, "text", 100), 2) == "<p>" + text + "</p>\n");
        for (auto limit = utf8_length(emoji) + 1; limit <= 2 * utf8_length(emoji); ++limit)
            CHECK(input::shorten(text, limit) == emoji + "…");
    }
    CHECK(input::clean_text("\u200D\uFE0F ad\u200Dmi\uFE0Fn\U000E0067\U000E007F Ан\u200Cна") == "admin Анна");
    CHECK(input::fold_for_comparison("❤\uFE0F") == "❤");
}
