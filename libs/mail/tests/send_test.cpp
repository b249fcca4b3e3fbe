// Tests against a scripted SMTP server on a loopback socket.
#include "coursegate/mail/mail.hpp"
#include "coursegate/testkit/mail_server.hpp"

#include <catch2/catch.hpp>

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

mail::result send_with_replies(mail_server::replies replies)
{
    const mail_server server({std::move(replies)});
    return mail::send(settings_for(server.url()), sample_email());
}

} // namespace

TEST_CASE("an email is delivered unchanged")
{
    const mail_server server;
    const auto done = mail::send(settings_for(server.url()), sample_email());
    CHECK(done.outcome == mail::outcome::accepted);
    const auto taken = server.emails().at(0);
    CHECK(taken.find("To: <anna@example.org>\n") != std::string::npos);
    // The client doubles a dot that begins a line; the server takes it off again.
    CHECK(taken.find("\n\nFirst line.\n...and a dot.\n") != std::string::npos);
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

TEST_CASE("an unreachable server is a temporary failure, and the reason has no email content")
{
    const auto done = mail::send(settings_for("smtp://user:secret@127.0.0.1:1"), sample_email());
    CHECK(done.outcome == mail::outcome::later);
    CHECK(done.code == 0);
    for (const auto* hidden : {"secret", "anna", "First"})
        CHECK(done.why.find(hidden) == std::string::npos);
}
