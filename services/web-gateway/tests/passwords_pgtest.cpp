// Passwords (reset link, sign-in, removal) and changing the email address.
#include "classroom_fixture.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "storage/accounts/passwords.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/db/pool.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// A site with mail. The mail server is not there: what is in an email is read from its row.
struct passwords_fixture : classroom
{
    explicit passwords_fixture(const std::string& language = "en") : classroom(language)
    {
        gateway.set_up_passwords();
    }

    static page_response request_reset(test_browser& browser, const std::string& email)
    {
        const auto page = browser.get("/login/password/email");
        return browser.post("/login/password/email", {{"csrf", page.hidden_field("csrf")}, {"email", email}});
    }

    std::string reset_link(test_browser& browser, const std::string& email = "anna@example.org")
    {
        REQUIRE(request_reset(browser, email).status == 200);
        const auto due = gateway.take_email();
        REQUIRE(due);
        REQUIRE(due->kind == "password_link");
        return "/login/password/set?token=" + due->token;
    }

    static page_response submit_password(
        test_browser& browser, const std::string& link, const std::string& password)
    {
        const auto page = browser.get(link);
        INFO(page.text);
        REQUIRE(page.status == 200);
        return browser.post("/login/password/set",
            {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")},
                {"password", password}, {"again", password}});
    }

    static page_response sign_in_by_password(
        test_browser& browser, const std::string& email, const std::string& password)
    {
        const auto page = browser.get("/login/password?next=%2Fprofile");
        return browser.post(
            "/login/password", {{"csrf", page.hidden_field("csrf")}, {"next", page.hidden_field("next")},
                                   {"email", email}, {"password", password}});
    }

    static page_response request_email_change(test_browser& browser, const std::string& email)
    {
        return browser.post("/profile/email", {{"csrf", browser.csrf()}, {"email", email}});
    }

    static page_response confirm_email_change(test_browser& browser, const std::string& token)
    {
        return browser.post("/profile/email/confirm", {{"csrf", browser.csrf()}, {"token", token}});
    }

    void set_up_password(const std::string& password = "correct horse battery")
    {
        test_browser browser(gateway);
        REQUIRE(submit_password(browser, reset_link(browser), password).status == 303);
        gateway.sql("delete from accounts.mail_queue");
    }
};

} // namespace

TEST_CASE(
    "without a mail server a password is set on the page, after a fresh sign-in or with the old password")
{
    classroom school;
    for (const auto* path : {"/login/password/email", "/login/password/set?token=x"})
        CHECK(school.browser.get(path).status == 404);
    CHECK_FALSE(school.browser.get("/login").contains("Email me a link"));
    CHECK(school.browser.post("/login/email", {{"email", "anna@example.org"}}).status == 404);
    CHECK_FALSE(school.browser.get("/login/password").contains("Set or reset password"));
    school.sign_in();
    CHECK(school.browser.get("/profile/email").status == 404);
    CHECK_FALSE(school.browser.get("/profile").contains("/profile/email"));
    CHECK(school.browser.get("/profile").contains("href=\"/profile/password\""));
    const auto set = [&](const std::string& now, const std::string& password) {
        return school.browser.post("/profile/password",
            {{"csrf", school.browser.csrf()}, {"now", now}, {"password", password}, {"again", password}});
    };
    school.gateway.sql("update accounts.sessions set created_at = now() - interval '11 minutes'");
    CHECK(set("", "correct horse battery").header("Location") == "/login/reauthenticate");
    school.gateway.sql("update accounts.sessions set created_at = now()");
    CHECK(set("", "short").status == 422);
    CHECK(set("", "correct horse battery").header("Location") == "/profile/password?saved=1");
    CHECK(school.browser.get("/profile/password?saved=1").contains("Your password is set."));
    CHECK(school.gateway.count_rows("accounts.mail_queue") == 0);

    test_browser other(school.gateway);
    REQUIRE(
        passwords_fixture::sign_in_by_password(other, "anna@example.org", "correct horse battery").status ==
        303);
    CHECK(set("a wrong password", "another long password").contains("Your current password is incorrect."));
    CHECK(school.gateway.count_rows("accounts.sign_in_failures") == 1);
    CHECK(other.get("/profile").status == 200);
    CHECK(set("correct horse battery", "another long password").status == 303);
    CHECK(other.get("/profile").status == 302); // out everywhere else
    CHECK(school.browser.get("/profile").status == 200);
    CHECK(passwords_fixture::sign_in_by_password(other, "anna@example.org", "another long password").status ==
          303);
}

TEST_CASE("a password is set by the link in an email, and signs in")
{
    passwords_fixture school;
    school.sign_in(); // somewhere else, by the code
    test_browser browser(school.gateway);
    CHECK(browser.get("/login?next=%2Fprofile").contains("href=\"/login/password?next=%2Fprofile\""));
    const auto link = school.reset_link(browser);
    CHECK(school.gateway.count_rows("accounts.mail_queue l where l::text like '%" +
                                    link.substr(link.size() - 20) + "%'") == 0); // encrypted
    CHECK(school.gateway.count_rows("accounts.password_links") == 1);
    CHECK(browser.get(link).status == 200);
    CHECK(browser.get(link).status == 200); // viewing does not consume it
    CHECK(browser.get(link).header("Referrer-Policy") == "strict-origin");

    const auto users = school.gateway.query_value("select count(*) from accounts.users");
    const auto done = passwords_fixture::submit_password(browser, link, "correct horse battery");
    REQUIRE(done.status == 303);
    CHECK(done.header("Location") == "/dashboard");
    CHECK(browser.get("/dashboard").status == 200);
    CHECK(school.browser.get("/dashboard").status == 302); // signed out everywhere else
    CHECK(school.gateway.query_value("select count(*) from accounts.users") == users);
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'password.set' and target = 'user/" +
                                    school.anna + "'") == 1);
    CHECK(school.gateway.query_value("select hash from accounts.password_hashes")
            .starts_with("$argon2id$v=19$m=32768,t=3,p=1$"));
    test_browser late(school.gateway);
    CHECK(late.get(link).status == 404);
    // A signed-in user sees that a password is set.
    CHECK(browser.get(link).header("Location") == "/profile/password");

    test_browser other(school.gateway);
    const auto signed_in =
        passwords_fixture::sign_in_by_password(other, "ANNA@example.org", "correct horse battery");
    CHECK(signed_in.status == 303);
    CHECK(signed_in.header("Location") == "/profile");
    CHECK(other.get("/profile").contains("Signed in with email and password"));
    CHECK(other.get("/profile/password").contains("Your password is set."));

    // A new one ends the sessions of the old one, and the links that would begin others.
    REQUIRE(
        school.gateway.call("POST", "/v1/sign-in-links", R"({"user": "anna@example.org"})").status == 201);
    REQUIRE(passwords_fixture::submit_password(browser, school.reset_link(browser), "another long password")
                .status == 303);
    CHECK(other.get("/profile").status == 302);
    CHECK(school.gateway.count_rows("accounts.sign_in_links") == 0);
    CHECK(school.gateway.count_rows("accounts.audit_log where action = 'password.change'") == 1);
    CHECK(passwords_fixture::sign_in_by_password(other, "anna@example.org", "correct horse battery").status ==
          422);
    CHECK(passwords_fixture::sign_in_by_password(other, "anna@example.org", "another long password").status ==
          303);
}

TEST_CASE("signing out everywhere ends the links in emails, too")
{
    passwords_fixture school;
    school.sign_in();
    test_browser thief(school.gateway);
    const auto link = school.reset_link(thief);
    REQUIRE(
        school.browser.post("/profile/sessions/end-all", {{"csrf", school.browser.csrf()}}).status == 303);
    CHECK(thief.get(link).status == 404);
}

TEST_CASE("the password page does not reveal which accounts exist")
{
    passwords_fixture school;
    school.set_up_password();
    // Without a password.
    const auto created = school.gateway.call("POST", "/v1/users", R"({"email": "boris@example.org"})");
    REQUIRE(created.status == 201);
    std::vector<std::string> pages;
    for (const auto* email : {"anna@example.org", "boris@example.org", "nobody@example.org", "no address"}) {
        test_browser browser(school.gateway);
        auto page = passwords_fixture::sign_in_by_password(browser, email, "a wrong password");
        CHECK(page.status == 422);
        CHECK(page.contains("Incorrect email or password."));
        for (const auto& part : {std::string(email), page.hidden_field("csrf")})
            for (auto at = page.text.find(part); at != std::string::npos; at = page.text.find(part))
                page.text.erase(at, part.size());
        pages.push_back(page.text);

        test_browser asks(school.gateway);
        auto response = passwords_fixture::request_reset(asks, email);
        CHECK(response.status == 200);
        CHECK(response.contains("If an account with this email address exists, we have sent it a link."));
    }
    for (const auto& page : pages)
        CHECK(page == pages.front());
    CHECK(school.gateway.count_rows("accounts.mail_queue") == 2);
}

TEST_CASE("password guesses are limited, even concurrent ones, and the limit hides a correct guess")
{
    passwords_fixture school;
    school.set_up_password();
    test_browser browser(school.gateway);
    const auto page = browser.get("/login/password");
    const fields guess{
        {"csrf", page.hidden_field("csrf")}, {"email", "anna@example.org"}, {"password", "a wrong password"}};
    // More than the hashing queue holds: some are asked to retry.
    int wrong = 0;
    for (int round = 0; round < 3; ++round)
        for (const auto status : browser.post_concurrently("/login/password", guess, 6)) {
            CHECK((status == 422 || status == 429));
            wrong += status == 422;
        }
    CHECK(wrong == max_failures_per_account);
    test_browser right(school.gateway);
    const auto refused =
        passwords_fixture::sign_in_by_password(right, "anna@example.org", "correct horse battery");
    CHECK(refused.status == 429);
    CHECK_FALSE(refused.header("Retry-After").empty());
    // Codes and passwords share the limit: they open the same account.
    CHECK(right.sign_in("anna@example.org", "123456789").status == 429);
}

TEST_CASE("password emails are rate limited, and the page says when to retry")
{
    passwords_fixture school;
    test_browser browser(school.gateway);
    for (int i = 0; i < max_failures_per_account; ++i)
        CHECK(passwords_fixture::request_reset(browser, "anna@example.org").status == 200);
    const auto refused = passwords_fixture::request_reset(browser, "anna@example.org");
    CHECK(refused.status == 429);
    CHECK_FALSE(refused.header("Retry-After").empty());
    CHECK(school.gateway.count_rows("accounts.mail_queue") == max_failures_per_account);
    school.sign_in(); // the limit does not affect sign-in
}

TEST_CASE("the longest password can be set by a link with the longest return path")
{
    passwords_fixture school;
    test_browser browser(school.gateway);
    std::string password;
    for (int i = 0; i < 128; ++i) // four bytes each
        password += std::string("\xF0\x9F\x98") + static_cast<char>(0x80 + i * i % 61);
    const auto next = "/shop?" + std::string(994, '=');
    const auto query = "next=" + base::percent_encode(next);
    const auto page = browser.get(school.reset_link(browser) + "&" + query);
    CHECK(page.contains("action=\"/login/password/set?" + query + "\""));
    CHECK(page.contains("10 to 128 characters."));
    const auto response = browser.post("/login/password/set?" + query,
        {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}, {"password", password},
            {"again", password}});
    CHECK(response.status == 303);
    CHECK(response.header("Location") == next);
    test_browser other(school.gateway);
    CHECK(passwords_fixture::sign_in_by_password(other, "anna@example.org", password).status == 303);
}

TEST_CASE("an invalid new password shows an error and keeps the link valid")
{
    passwords_fixture school;
    test_browser browser(school.gateway);
    const auto link = school.reset_link(browser);
    const auto page = browser.get(link);
    const auto refused = [&](const std::string& password, const std::string& again,
                             const std::string& sentence) {
        const auto response = browser.post("/login/password/set",
            {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")},
                {"password", password}, {"again", again}});
        CHECK(response.status == 422);
        CHECK(response.contains(sentence));
        CHECK_FALSE(response.contains(password + "\""));
    };
    refused("short", "short", "Password must be 10 to 128 characters.");
    refused("long enough now", "long enough then", "Passwords do not match.");
    refused(std::string(129, 'x'), std::string(129, 'x'), "Password must be 10 to 128 characters.");
    refused("qwertyuiop123", "qwertyuiop123", "This password is easy to guess");
    refused("anna-example", "anna-example", "This password is easy to guess"); // anna@example.org
    CHECK(school.gateway.count_rows("accounts.password_hashes") == 0);
    // Another browser's form is rejected.
    test_browser other(school.gateway);
    CHECK(other
              .post("/login/password/set",
                  {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")},
                      {"password", "long enough now"}, {"again", "long enough now"}})
              .status == 403);
    CHECK(passwords_fixture::submit_password(browser, link, "пароль из слов").status == 303);

    school.gateway.sql("delete from accounts.mail_queue"); // the notice that a password was set
    const auto old = school.reset_link(browser);
    school.gateway.sql("update accounts.password_links set expires_at = now()");
    CHECK(browser.get(old).status == 303); // a signed-in user is redirected
    CHECK(other.get(old).status == 404);
}

TEST_CASE("a link that is used twice at the same moment sets one password")
{
    passwords_fixture school;
    test_browser browser(school.gateway);
    const auto page = browser.get(school.reset_link(browser));
    const fields form{{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")},
        {"password", "long enough now"}, {"again", "long enough now"}};
    const auto statuses = browser.post_concurrently("/login/password/set", form, 4);
    CHECK(statuses == std::vector<int>(4, 303)); // all find the session of the first
    CHECK(school.gateway.count_rows("accounts.sessions where signed_in_by = 'password'") == 1);
}

TEST_CASE("a password can be removed unless it is the only sign-in method")
{
    passwords_fixture school;
    school.set_up_password();
    test_browser browser(school.gateway);
    REQUIRE(
        passwords_fixture::sign_in_by_password(browser, "anna@example.org", "correct horse battery").status ==
        303);
    provider_settings methods;
    methods.disabled_methods = {sign_in_option::email};
    school.gateway.set_up_providers(methods);
    const auto last = browser.post("/profile/password/remove", {{"csrf", browser.csrf()}});
    CHECK(last.status == 409);
    CHECK(last.contains("Your password is your only sign-in method."));
    CHECK(school.gateway.count_rows("accounts.password_hashes") == 1);

    school.gateway.sql("update accounts.users set google_sub = 'g-anna' where id = '" + school.anna + "'");
    // There is no Google here.
    CHECK(browser.post("/profile/password/remove", {{"csrf", browser.csrf()}}).status == 409);
    if (GENERATE(true, false))
        methods.google.emplace().issuer = "https://accounts.example.org";
    else
        methods.disabled_methods.clear(); // the password's email has verified the address
    school.gateway.set_up_providers(methods);
    CHECK(browser.post("/profile/password/remove", {{"csrf", browser.csrf()}}).status == 303);
    CHECK(school.gateway.count_rows("accounts.password_hashes") == 0);
    CHECK(school.gateway.query_value("select changes->-1->>'text' from accounts.security_alerts") ==
          "Password removed");
    CHECK(browser.get("/profile").status == 302); // it was a session by that password
    test_browser again(school.gateway);
    CHECK(passwords_fixture::sign_in_by_password(again, "anna@example.org", "correct horse battery").status ==
          422);
}

TEST_CASE("from the profile an email goes to the account's own address")
{
    passwords_fixture school;
    school.sign_in();
    CHECK(school.browser.get("/profile").contains("href=\"/profile/password\""));
    const auto done = school.browser.post("/profile/password/email", {{"csrf", school.browser.csrf()}});
    CHECK(done.header("Location") == "/profile/password?sent=1");
    CHECK(school.browser.get("/profile/password?sent=1").contains("We sent an email to anna@example.org."));
    const auto due = school.gateway.take_email();
    REQUIRE(due);
    CHECK(due->email == "anna@example.org");
    CHECK(due->language == "en");
}

TEST_CASE("a failed email is retried by one gateway at a time, and eventually dropped")
{
    passwords_fixture school;
    test_browser browser(school.gateway);
    passwords_fixture::request_reset(browser, "anna@example.org");
    const auto taken = school.gateway.take_email();
    REQUIRE(taken);
    CHECK(taken->attempt_count == 1);
    CHECK_FALSE(school.gateway.take_email()); // it is being sent
    // The gateway that sent it died: two minutes later any gateway may claim it.
    school.gateway.sql("update accounts.mail_queue set due_at = now()");
    school.gateway.send_email(); // there is no mail server
    CHECK(school.gateway.count_rows(
              "accounts.mail_queue where state = 'waiting' and attempt_count = 2 and due_at > now()") == 1);
    CHECK(school.gateway.count_rows("accounts.mail_queue l where problem like '%anna%'") == 0);
    school.gateway.sql("update accounts.mail_queue set due_at = now(), until = now()");
    school.gateway.send_email();
    CHECK(school.gateway.count_rows(
              "accounts.mail_queue where state = 'failed' and secret_ciphertext is null") == 1);
}

TEST_CASE("deleting an account deletes its password")
{
    passwords_fixture school;
    school.set_up_password();
    test_browser browser(school.gateway);
    REQUIRE(
        passwords_fixture::sign_in_by_password(browser, "anna@example.org", "correct horse battery").status ==
        303);
    passwords_fixture::request_reset(browser, "anna@example.org");
    CHECK(browser.get("/profile/export").contains("\"has_password\": true"));
    REQUIRE(
        browser.post("/profile/delete", {{"csrf", browser.csrf()}, {"email", "anna@example.org"}}).status ==
        200);
    for (const auto* table : {"accounts.password_hashes", "accounts.password_links", "accounts.mail_queue"})
        CHECK(school.gateway.count_rows(table) == 0);
}

TEST_CASE("an email change requires verification, and the old address is notified")
{
    passwords_fixture school;
    school.sign_in();
    test_browser reader(school.gateway); // of the old mailbox, with a link to set a password
    const auto old_link = school.reset_link(reader);
    school.gateway.sql("delete from accounts.mail_queue");
    CHECK(school.browser.get("/profile").contains("href=\"/profile/email\""));
    const auto refusal = passwords_fixture::request_email_change(school.browser, "no address");
    CHECK(refusal.status == 422);
    CHECK(refusal.contains("The email address must contain an @"));
    CHECK(school.gateway.count_rows("accounts.mail_queue") == 0);

    CHECK(passwords_fixture::request_email_change(school.browser, "anna@example.net")
            .contains("We sent an email to anna@example.net."));
    const auto due = school.gateway.take_email();
    REQUIRE(due);
    CHECK(due->kind == "email_link");
    CHECK(due->email == "anna@example.net");
    const auto token = due->token;
    CHECK(!school.gateway.database_snapshot().contains(token));
    CHECK(school.gateway.query_value("select email from accounts.users where id = '" + school.anna + "'") ==
          "anna@example.org");

    // Another user cannot confirm Anna's link.
    school.gateway.call(
        "POST", "/v1/users", R"({"email": "boris@example.org", "boom_code": "223456789", "locale": "en"})");
    test_browser boris(school.gateway);
    REQUIRE(boris.sign_in("boris@example.org", "223456789").status == 303);
    const auto path = "/profile/email/confirm?token=" + token;
    CHECK(boris.get(path).contains("Your account email is boris@example.org."));
    CHECK(passwords_fixture::confirm_email_change(boris, token)
            .contains("Your account email is boris@example.org."));
    test_browser outsider(school.gateway);
    CHECK(outsider.get(path).header("Location").starts_with("/login?next=%2Fprofile%2Femail%2Fconfirm"));

    const auto events = school.gateway.count_events("account_linked");
    for (int i = 0; i < 2; ++i) // viewing does not consume it
        CHECK(school.browser.get(path).contains("<strong>anna@example.net</strong>"));
    CHECK(passwords_fixture::confirm_email_change(school.browser, token).header("Location") ==
          "/profile/email?changed=1");
    CHECK(school.browser.get("/profile").contains("anna@example.net"));
    CHECK(school.gateway.count_events("account_linked") == events + 1);
    CHECK(school.gateway.last_event("account_linked").at("/data/stepik_user_id") == "900");
    CHECK(school.gateway.last_audit().at("/action") == "user.change");
    CHECK(school.gateway.last_audit().at("/before/email") == "anna@example.org");
    const auto notification = school.gateway.take_email();
    REQUIRE(notification);
    CHECK(notification->kind == "email_changed");
    CHECK(notification->email == "anna@example.org");
    CHECK(notification->account_email == "anna@example.net");
    CHECK(reader.get(old_link).status == 404); // what was emailed to the old one opens nothing any more
    // The email opened again.
    CHECK(school.browser.get(path).contains("Your account email is anna@example.net."));
    CHECK(outsider.sign_in("anna@example.net", "123456789").status == 422); // the email was a proof
    const auto same = passwords_fixture::request_email_change(school.browser, "anna@example.net");
    CHECK(same.status == 422);
    CHECK(same.contains("This is already your email address."));
}

TEST_CASE("only the email, not the page, reveals that an address is taken")
{
    passwords_fixture school;
    school.sign_in();
    school.gateway.call(
        "POST", "/v1/users", R"({"email": "boris@example.org", "boom_code": "223456789", "locale": "uk"})");
    auto response = [&](const std::string& email) {
        auto page = passwords_fixture::request_email_change(school.browser, email);
        CHECK(page.status == 200);
        page.text.erase(page.text.find(email), email.size());
        return page.text;
    };
    const auto of_taken = response("boris@example.org");
    CHECK(of_taken == response("free@example.org"));
    const auto to_boris = school.gateway.take_email();
    const auto hers = school.gateway.take_email();
    REQUIRE(to_boris);
    REQUIRE(hers);
    CHECK(to_boris->kind == "email_taken");
    CHECK(to_boris->email == "boris@example.org");
    CHECK(to_boris->language == "uk");
    CHECK(to_boris->token.empty());

    // Somebody else was given it since.
    school.gateway.call("POST", "/v1/users", R"({"email": "Free@example.org"})");
    const auto before = school.gateway.database_snapshot();
    const auto taken = passwords_fixture::confirm_email_change(school.browser, hers->token);
    CHECK(taken.status == 409);
    CHECK(taken.contains("Another account uses this email address."));
    CHECK(school.gateway.database_snapshot() == before);

    // Nobody's mailbox is filled from here, whatever addresses are typed.
    for (int i = 2; i < max_failures_per_account; ++i)
        CHECK(
            passwords_fixture::request_email_change(school.browser, "n" + std::to_string(i) + "@example.org")
                .status == 200);
    CHECK(passwords_fixture::request_email_change(school.browser, "one.more@example.org").status == 429);
}
