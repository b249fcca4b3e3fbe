#include "domain/telegram/api_error.hpp"
#include "domain/telegram/text_formatting.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::sandbox;

namespace {

// "bold 0+4, text_link 5+2 https://a.b"
std::string describe_entities(const telegram::text& text)
{
    std::string out;
    for (const auto& e : text.entities)
        out += (out.empty() ? "" : ", ") + e.type + " " + std::to_string(e.offset) + "+" +
               std::to_string(e.length) + (e.argument.empty() ? "" : " " + e.argument);
    return out;
}

std::string html_parse_error(const std::string& html)
{
    try {
        telegram::parse_html(html);
    }
    catch (const telegram::api_error& error) {
        return std::string(error.what()).substr(std::string("Bad Request: can't parse entities: ").size());
    }
    return "none";
}

} // namespace

TEST_CASE("HTML becomes text with formatting, counted in UTF-16 units")
{
    const auto read = [](const std::string& html) { return telegram::parse_html(html); };
    CHECK(describe_entities(read("<b>урок</b> <i>🎓</i>!")) == "bold 0+4, italic 5+2");
    CHECK(read("<b>урок</b> <i>🎓</i>!").plain == "урок 🎓!");
    CHECK(describe_entities(read("<b>a<i>b</i></b><u></u>")) == "bold 0+2, italic 1+1");
    CHECK(describe_entities(read("<a href=\"https://x.org/?a=1&amp;b=2\">x</a>")) ==
          "text_link 0+1 https://x.org/?a=1&b=2");
    CHECK(describe_entities(read("<a href='not a link'>x</a>")).empty());
    CHECK(describe_entities(read("<a href=\"tg://user?id=42\">x</a>")) == "text_mention 0+1 42");
    CHECK(describe_entities(read("<pre><code class=\"language-sh\">ls</code></pre>")) == "pre 0+2 sh");
    CHECK(describe_entities(read("<blockquote expandable>q</blockquote><tg-spoiler>s</tg-spoiler>")) ==
          "expandable_blockquote 0+1, spoiler 1+1");
    CHECK(describe_entities(
              read("<span class=\"tg-spoiler\">s</span><tg-emoji emoji-id=\"7\">👍</tg-emoji>")) ==
          "spoiler 0+1, custom_emoji 1+2 7");
    CHECK(read("&lt;&gt;&amp;&quot;&#1078;&#x416; &apos;&nbsp;").plain == "<>&\"жЖ &apos;&nbsp;");
}

TEST_CASE("invalid HTML gets Telegram's error message")
{
    CHECK(html_parse_error("a<x>") == "Unsupported start tag \"x\" at byte offset 1");
    CHECK(html_parse_error("<b") == "Unclosed start tag at byte offset 0");
    CHECK(html_parse_error("<a href=\"x") == "Unclosed start tag at byte offset 0");
    CHECK(html_parse_error("</b>") == "Unexpected end tag at byte offset 0");
    CHECK(html_parse_error("<b>x") == "Can't find end tag corresponding to start tag \"b\"");
    CHECK(html_parse_error("<b><i>test</b></i>") ==
          "Unmatched end tag at byte offset 10, expected \"</i>\", found \"</b>\"");
    CHECK(html_parse_error("<a href>x</a>") ==
          "Expected equal sign in declaration of an attribute of the tag \"a\" at byte offset 0");
    CHECK(
        html_parse_error("<span>x</span>") == "Tag \"span\" must have class \"tg-spoiler\" at byte offset 0");
    CHECK(html_parse_error("<tg-emoji emoji-id=\"x\">x</tg-emoji>") ==
          "Invalid custom emoji identifier specified");
    CHECK(html_parse_error("1 < 2") == "Unsupported start tag \"\" at byte offset 2");
}

TEST_CASE("Telegram marks commands, mentions, hashtags, addresses and links by itself")
{
    const auto found = [](const std::string& plain) {
        telegram::text t;
        t.plain = plain;
        return describe_entities(telegram::normalize_text(t));
    };
    CHECK(found("/start now") == "bot_command 0+6");
    CHECK(found("/start@sandbox_bot") == "bot_command 0+18");
    CHECK(found("  ask @somebody, #урок1") == "mention 4+9, hashtag 15+6");
    CHECK(found("see https://x.org/a?b=c. Or a@b.org") == "url 4+19, email 28+7");
    CHECK(found("1/2 and/or 5@6").empty());
    telegram::text bold = telegram::parse_html("<b> x </b>");
    bold = telegram::normalize_text(bold);
    CHECK(bold.plain == "x");
    CHECK(describe_entities(bold) == "bold 0+1");
}

TEST_CASE("text is measured in characters and UTF-16 units, and must be UTF-8")
{
    const auto size = telegram::measure_text("aж€🎓");
    REQUIRE(size.has_value());
    CHECK(size->code_points == 4);
    CHECK(size->units == 5);
    for (const auto* bad : {"\xFF", "\xC3", "\xC0\x80", "\xED\xA0\x80", "\xF4\x90\x80\x80"})
        CHECK_FALSE(telegram::measure_text(bad));
}
