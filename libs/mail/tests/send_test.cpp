// Tests against a scripted SMTP server on a loopback socket.
#include "coursegate/base/encoding.hpp"
#include "coursegate/mail/mail.hpp"
#include "coursegate/mail/smtp_url.hpp"
#include "coursegate/testkit/mail_server.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>

using namespace coursegate;
using testkit::mail_server;

namespace {

mail::email_message sample_email()
{
    mail::email_message out;
    out.to = "anna@example.org";
    out.subject = "Hello";
    out.text = "First line.\n..and a dot.\n";
    out.id = "id";
    return out;
}

mail::settings settings_for(const std::string& url)
{
    mail::settings out;
    out.url = base::secret(url);
    out.from = "site@example.org";
    out.deadline = std::chrono::seconds(20);
    return out;
}

// `replies` maps an SMTP command, "greeting", or "text" (the email itself) to a reply. An empty reply drops the
// connection.
mail::result send_with_replies(mail_server::replies replies)
{
    const mail_server server({std::move(replies)});
    return mail::send(settings_for(server.url()), sample_email());
}

} // namespace

TEST_CASE("an email is delivered unchanged")
{
    const mail_server server;
    const auto sent = mail::send(settings_for(server.url()), sample_email());
    CHECK(sent.outcome == mail::outcome::accepted);
    const auto taken = server.emails().at(0);
    CHECK(taken.contains("To: <anna@example.org>\n"));
    // The client doubles a dot that begins a line; the server takes it off again.
    CHECK(taken.contains("\n\nFirst line.\n...and a dot.\n"));
}

TEST_CASE("a proxy in the environment is not used")
{
    const mail_server proxy;
    const mail_server server;
    ::setenv("all_proxy", ("http" + proxy.url().substr(4)).c_str(), 1);
    ::setenv("no_proxy", "example.org", 1); // a machine's own list may exempt loopback
    const auto sent = mail::send(settings_for(server.url()), sample_email());
    ::unsetenv("all_proxy");
    CHECK(sent.outcome == mail::outcome::accepted);
    CHECK(proxy.commands().empty());
}

TEST_CASE("the server's reply decides whether to retry")
{
    CHECK(send_with_replies({{"RCPT", "550 no such person"}}).outcome == mail::outcome::refused);
    CHECK(send_with_replies({{"RCPT", "451 greylisted"}}).outcome == mail::outcome::later);
    CHECK(send_with_replies({{"MAIL", "552 too large"}}).outcome == mail::outcome::refused);
    CHECK(send_with_replies({{"text", "554 looks like spam"}}).outcome == mail::outcome::refused);
    CHECK(send_with_replies({{"text", "452 no room"}}).outcome == mail::outcome::later);
    CHECK(send_with_replies({{"greeting", "421 busy"}}).outcome == mail::outcome::later);
    CHECK(send_with_replies({{"greeting", ""}}).outcome == mail::outcome::later);
    CHECK(send_with_replies({{"RCPT", ""}}).outcome == mail::outcome::later); // before the text
    CHECK(send_with_replies({{"text", ""}}).outcome == mail::outcome::unknown);
}

TEST_CASE("refusals are told apart by their stage and their enhanced status code")
{
    const auto [command, reply, expected] = GENERATE(table<std::string, std::string, std::string>({
        {"greeting", "554 no such service", "later sender"},
        {"MAIL", "550 5.1.1 no such user", "later sender"},
        {"MAIL", "530 5.7.0 Authentication required", "later sender"},
        {"DATA", "550 5.4.5 Daily user sending limit exceeded", "later sender"},
        {"RCPT", "550 5.4.5 Account over quota", "later sender"},
        {"RCPT", "554 5.7.1 <anna@example.org>: Relay access denied", "later sender"},
        {"RCPT", "554 5.7.1 <anna@example.org>: Recipient address rejected: Access denied", "later sender"},
        {"RCPT", "550 5.1.0 <site@example.org>: Sender address rejected: User unknown", "later sender"},
        {"RCPT", "553 5.1.8 Domain does not exist", "later sender"},
        {"RCPT", "550 relay not permitted", "later sender"},
        {"text", "554 Message rejected: Email address is not verified", "later sender"},
        {"text", "554 5.2.0 STOREDRV.Submission.Exception:OutboundSpamException", "later sender"},
        {"RCPT", "550 5.1.1 User unknown in relay recipient table", "refused address"},
        {"RCPT", "550 5.7.1 No such user!", "refused address"},
        {"RCPT", "550 <sender@relay.example> user unknown", "refused address"},
        {"RCPT", "450 4.1.2 Recipient address rejected: Domain not found", "later address"},
        {"RCPT", "550 5.4.1 Recipient address rejected: Access denied", "refused address"},
        {"RCPT", "550 5.4.1 Relay Access Denied", "later sender"},
        {"RCPT", "550 5.2.1 The user you are trying to contact is receiving mail at a rate that",
            "later mailbox"},
        {"RCPT", "550 5.2.1 The email account that you tried to reach is inactive", "refused mailbox"},
        {"RCPT", "552 5.2.2 Quota exceeded", "refused mailbox"},
        {"RCPT", "452 4.2.2 Quota exceeded", "later mailbox"},
        {"RCPT", "450 4.7.1 Greylisted", "later mailbox"},
        {"MAIL", "552 5.3.4 Too long", "refused message"},
        {"text", "554 5.7.1 Message rejected under suspicion of SPAM", "refused message"},
    }));
    CAPTURE(command, reply);
    const auto sent = send_with_replies({{command, reply}});
    CHECK(std::string(to_string(sent.outcome)) + " " + std::string(to_string(sent.cause)) == expected);
}

TEST_CASE("the reason quotes the whole reply, without addresses and credentials")
{
    CHECK(send_with_replies({{"RCPT", "550-5.1.1 <anna@example.org>: unknown\r\n550 user \"Anna\" \xff"}})
              .reason == "550 5.1.1 *** unknown user *** ?");
    const mail_server::replies echo{
        {"EHLO", "250-here\r\n250 AUTH PLAIN"}, {"AUTH", "334 "}, {"AHUAcA==", "535 5.7.8 bad AHUAcA=="}};
    const mail_server server({echo});
    CHECK(mail::send(settings_for("smtp://u:p@" + server.url().substr(7)), sample_email()).reason ==
          "535 5.7.8 bad ***");
}

TEST_CASE("an unreachable server is a temporary failure, and the reason has no email content")
{
    const auto sent = mail::send(settings_for("smtp://user:secret@127.0.0.1:1"), sample_email());
    CHECK(sent.outcome == mail::outcome::later);
    CHECK(sent.code == 0);
    for (const auto* hidden : {"secret", "anna", "First"})
        CHECK(!sent.reason.contains(hidden));
}

TEST_CASE("the server gets the login and the password as the provider gives them")
{
    const auto [written, login, password] = GENERATE(table<std::string, std::string, std::string>({
        {"school@gmail.com:abcd efgh ijkl mnop", "school@gmail.com", "abcd efgh ijkl mnop"},
        {"school@yandex.ru:p@ss:w#rd?", "school@yandex.ru", "p@ss:w#rd?"},
        {"school@mail.ru:100%пароль", "school@mail.ru", "100%пароль"},
        {"AKIAEXAMPLE:BM+a/b%41=", "AKIAEXAMPLE", "BM+a/b%41="},
        {"school%40example.org:a%2Fb+c%25", "school@example.org", "a/b+c%"},
    }));
    CAPTURE(written);
    const auto plain = base::to_base64(std::string(1, '\0') + login + '\0' + password);
    const mail_server::replies sign_in{
        {"EHLO", "250-here\r\n250 AUTH PLAIN"}, {"AUTH", "334 "}, {plain, "235 welcome"}};
    const mail_server server({sign_in});
    const auto sent =
        mail::send(settings_for("smtp://" + written + "@" + server.url().substr(7)), sample_email());
    CHECK(sent.outcome == mail::outcome::accepted);
    CHECK(server.commands().at(2) == plain);
}

TEST_CASE("EHLO names the site's host, unless the URL has a path")
{
    const auto [site, path, name] = GENERATE(table<std::string, std::string, std::string>({
        {"https://watch.example.org:8443", "", "watch.example.org"},
        {"http://192.0.2.7", "/", "[192.0.2.7]"},
        {"http://[::1]:8080", "", "[IPv6:::1]"},
        {"https://watch.example.org", "/mail.example.org", "mail.example.org"},
    }));
    const mail_server server;
    auto settings = settings_for(server.url().substr(0, server.url().rfind('/')) + path);
    settings.site_url = site;
    mail::send(settings, sample_email());
    CHECK(server.commands().at(0) == "EHLO " + name);
}

TEST_CASE("a URL that cannot work is refused with its remedy, and without its password")
{
    const auto [url, remedy] = GENERATE(table<std::string, std::string>({
        {"smtp.example.org", "smtps://"},
        {"smtps://school@example.org:hush", "login:password@host"},
        {"smtps://school:@smtp.example.org", "login:password@host"},
        {"smtps://school:hush", "server's name"},
        {"smtps://school:hush@", "server's name"},
        {"smtp://school:hush@smtp example.org", "server's name"},
        {"smtp://school:hush@smtp.example.org:587?tls=1", "server's name"},
        {"smtp://school:hush@smtp.example.org:465", "smtps:// with port 465"},
        {"smtps://school:hush@smtp.example.org:587", "smtp:// with port 587"},
        {"smtp://school:hush@smtp.example.org:2465", "smtps:// with port 2465"},
        {"smtps://school@example.org:hush%41@smtp.example.org", "encode both"},
    }));
    CAPTURE(url);
    CHECK_THROWS_WITH(mail::parse_smtp_url(url, ""), Catch::Contains(remedy) && !Catch::Contains("hush"));
}
