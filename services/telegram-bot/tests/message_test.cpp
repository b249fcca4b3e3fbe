#include "domain/message.hpp"
#include "domain/rate_limits.hpp"
#include "handlers/conversation/support_messages.hpp"

#include "coursegate/testkit/deceptive_links.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::telegram_bot;
using namespace std::chrono_literals;

TEST_CASE("user text is displayed as written")
{
    CHECK(escape_html("a < b && \"c\" > d") == "a &lt; b &amp;&amp; \"c\" &gt; d");
    // Except for bidirectional control characters.
    CHECK(escape_html("exe \u202Egpj\u2069 \u061C…") == "exe gpj …");
}

TEST_CASE("user text produces no tappable link, mention or command, and looks unchanged")
{
    // "|" stands for the joiner that nobody sees.
    const auto visible_text = [](std::string_view text) {
        auto out = prevent_autolinks(text);
        for (auto position = out.find("\u2060"); position != out.npos; position = out.find("\u2060"))
            out.replace(position, 3, "|");
        return out;
    };
    CHECK(visible_text("Blocked: https://evil.example/0") == "Blocked: https:/|/|evil|.example/0");
    CHECK(visible_text("кино.рф or a.b.com") == "кино|.рф or a|.b|.com");
    CHECK(visible_text("tg://resolve?domain=evil") == "tg:/|/|resolve?domain=evil");
    CHECK(visible_text("@evil, /start, «/start» 1.2.3.4/x") == "@|evil, /|start, «/|start» 1.2|.3|.4/x");
    CHECK(visible_text("evil.\u200E\rcom") == "evil|.\u200E\rcom"); // Telegram leaves these out
    for (const auto* plain :
        {"1.5 h, 12.50 €, 1/2, and/or. The end.", "anna @ home / work", "anna.bell@example.org"})
        CHECK(prevent_autolinks(plain) == plain);
    CHECK(escape_html("<a.b>") == "&lt;a\u2060.b&gt;");
    CHECK(escape_keeping_links("https://a.b?c&d /site") == "https://a.b?c&amp;d /site");
}

TEST_CASE("a long text ends with an ellipsis, and never in the middle of a character")
{
    CHECK(truncate_text("привет", 6) == "привет");
    CHECK(truncate_text("привет", 5) == "прив…");
    CHECK(truncate_text("привет", 1) == "…");
    CHECK(truncate_text("привет", 0).empty());
    CHECK(truncate_text("👩‍🚀 a", 2) == "…");
    CHECK(truncate_html("<b>a👩‍🚀 b</b>", 3) == "<b>a…</b>");
}

TEST_CASE("a message that is too long is truncated by visible length, with its tags closed")
{
    CHECK(truncate_html("<b>a &amp; b</b>", 5) == "<b>a &amp; b</b>");
    CHECK(truncate_html("<b>a &amp; b</b>", 4) == "<b>a &amp;…</b>");
    CHECK(truncate_html("<a href=\"x\">one <i>two</i></a> three", 6) == "<a href=\"x\">one <i>t…</i></a>");
    CHECK(truncate_html("<b>one</b> two", 5) == "<b>one</b> …");
}

TEST_CASE("the rate limiter returns the remaining capacity, and a little more for replies")
{
    rate_limits limits;
    const auto bot = bot_send_rate(limits);
    CHECK(bot.interval == 34ms);
    CHECK(available_capacity(bot, 0ms, claim_lookahead, 100) == 3);
    CHECK(available_capacity(bot, 101ms, claim_lookahead, 100) == 0);
    CHECK(available_capacity(bot, 101ms, claim_lookahead + reply_lookahead, 100) == 6);
    CHECK(chat_send_rate(limits).burst_window() == 2s);
    const auto group = group_send_rate(limits);
    CHECK(group.burst + 60s / group.interval <= 20);
    limits = {0, 0, 0};
    CHECK(available_capacity(bot_send_rate(limits), 5s, claim_lookahead, 100) == 100);
    CHECK(group_send_rate(limits).interval == 0ms);
}

TEST_CASE("a deceptive link in a support reply is not tappable")
{
    for (const std::string link : coursegate::testkit::deceptive_links)
        if (link.find(' ') == link.npos)
            CHECK(support_reply_html("See " + link) == "See " + escape_html(link));
}
