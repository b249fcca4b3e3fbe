#include "coursegate/mail/layout.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

mail::email_message email_with(const std::string& subject, const std::string& text)
{
    mail::email_message out;
    out.to = "anna@example.org";
    out.subject = subject;
    out.text = text;
    out.id = "018f3c6e";
    out.at = base::time_point(std::chrono::seconds(1'767'323'045)); // Fri, 2 Jan 2026
    return out;
}

std::vector<std::string> headers_of(const std::string& subject, const std::string& text)
{
    return mail::format_headers(email_with(subject, text), "site@mail.example.org");
}

} // namespace

TEST_CASE("the sender and the subject name the school, in any alphabet")
{
    CHECK(headers_of("Your password", "Hello.") ==
          std::vector<std::string>{"From: \"Coursegate\" <site@mail.example.org>", "To: <anna@example.org>",
              "Subject: Your password | Coursegate", "Date: Fri, 2 Jan 2026 03:04:05 +0000",
              "Message-ID: <018f3c6e@mail.example.org>", "Auto-Submitted: auto-generated"});
    auto email = email_with("x", "y");
    email.school = "Anna's \"School\"";
    CHECK(mail::format_headers(email, "site@example.org")[0] ==
          "From: \"Anna's \\\"School\\\"\" <site@example.org>");
    email.school = "Школа Анны";
    CHECK(mail::format_headers(email, "site@example.org")[0] ==
          "From: =?UTF-8?B?0KjQutC+0LvQsCDQkNC90L3Riw==?= <site@example.org>");
}

TEST_CASE("a long subject is folded, and no character is cut")
{
    const auto subject = headers_of("Ваш пароль для сайта, на котором открываются видео", "x")[2];
    CHECK(subject.starts_with(
        "Subject: =?UTF-8?B?0JLQsNGIINC/0LDRgNC+0LvRjCDQtNC70Y8g0YHQsNC50YLQsCwg?=\r\n =?UTF-8?B?"));
}

TEST_CASE("both versions of an email have the school, the images and one main action")
{
    auto email =
        email_with("Hello", "Hi.\n\nHelp:\nhttps://s.org/help\n\nWatch:\nhttps://s.org/1?a&b\n\nBye.\n"
                            "\n-- \nSettings:\nhttps://s.org/profile\n");
    email.school = "A & B";
    email.accent = "#ffdd00";
    email.images = {{"Ticket 1", "https://s.org/T/1", "png"}};
    const auto [text, html] = mail::render_body(email, "https://s.org");
    CHECK(
        text ==
        "Hello\n\nHi.\n\nHelp:\nhttps://s.org/help\n\nTicket 1:\nhttps://s.org/T/1\n\nWatch:\nhttps://s.org/1?a&b\n\nBye.\n"
        "\n-- \nA & B\nSettings:\nhttps://s.org/profile\n");
    for (const auto* part :
        {">A &amp; B<", "/help\">Help</a></p>", "src=\"cid:image1@018f3c6e\"", "bgcolor=\"#ffdd00\"",
            "color:#000;", "/1?a&amp;b\">Watch</a></td>", ">Bye.</p>", "/profile\">Settings</a></p>"})
        CHECK_THAT(html, Catch::Contains(part));
}

TEST_CASE("quoted code keeps its indentation")
{
    CHECK_THAT(mail::render_body(email_with("x", "  if a:\n    b  = 1\n\tc"), "").html,
        Catch::Contains("pre-wrap\">  if a:<br>    b  = 1<br>\tc</p>"));
}

TEST_CASE("nothing that people typed becomes markup or a disguised link")
{
    const auto email = email_with(
        "<i>", "<i>\n\nPay:\nhttps://s.org.evil.example/\"x\n\nhttps://a\u2060.example javascript:x");
    const auto html = mail::render_body(email, "https://s.org").html;
    CHECK_THAT(html, Catch::Contains("/&quot;x\">https://s.org.evil.example/&quot;x</a>"));
    for (const auto* part : {"<i>", "Pay</a>", "href=\"https://a", "href=\"java"})
        CHECK_THAT(html, !Catch::Contains(part));
}

TEST_CASE("nothing that people typed becomes a header")
{
    auto answered = email_with("x", "y");
    answered.reply_to = "a@example.org>\r\nBcc: <b@example.org";
    CHECK_THROWS_AS(mail::format_headers(answered, "site@example.org"), std::invalid_argument);
    CHECK_THROWS_AS(headers_of("Hello\r\nBcc: all@example.org", "x"), std::invalid_argument);
    CHECK_THROWS_AS(headers_of("x", "\xff"), std::invalid_argument);
    CHECK_THROWS_AS(headers_of("\xc3", "x"), std::invalid_argument);
    for (const auto* to : {"", "a b@example.org", "a@example.org>\r\nBcc: <b@example.org",
             "a@example.org,b@example.org", "\xd0\xb0@example.org"})
    {
        INFO(to);
        auto l = email_with("x", "y");
        l.to = to;
        CHECK_THROWS_AS(mail::format_headers(l, "site@example.org"), std::invalid_argument);
    }
}
