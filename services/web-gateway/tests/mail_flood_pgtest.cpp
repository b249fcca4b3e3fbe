// Floods of every route that sends email on request, and what counts as one mailbox.
#include "classroom_fixture.hpp"

#include "handlers/sign_in/password_hashing.hpp"
#include "storage/daily_limits.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/input/mailbox.hpp"
#include "coursegate/testkit/mail_server.hpp"

#include <fmt/format.h>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// The mail server accepts ten emails, and the budget admits six at once. Eve is signed in.
struct flooded_site : classroom
{
    static std::vector<testkit::mail_server::replies> quota_of_ten()
    {
        std::vector<testkit::mail_server::replies> out(10);
        out.resize(500, {{"MAIL", "550 daily quota exceeded"}});
        return out;
    }

    testkit::mail_server server{quota_of_ten()};
    test_browser eve{gateway};

    flooded_site()
    {
        gateway.set_up_passwords();
        gateway.wiring().passwords.mail->url = base::secret(server.url());
        gateway.wiring().passwords.mail->daily_budget = 8;
        gateway.add_user("eve@example.org");
        eve.sign_in_by_link("eve@example.org");
    }

    int request_email(const std::string& path, const std::string& email)
    {
        if (path.starts_with("/v1"))
            return call_with_key(token_of_bot, "POST", path,
                fmt::format(
                    R"({{"telegram_id": {}, "email": "{}", "language": "en"}})", ++telegram_id, email))
                .status;
        if (path.starts_with("/profile"))
            return eve.post(path, {{"csrf", eve.csrf()}, {"email", email}}).status;
        const auto csrf = browser.get(path == "/login/email" ? "/login" : path).hidden_field("csrf");
        return browser.post(path, {{"csrf", csrf}, {"email", email}}).status;
    }
    void send_all_that_may_go()
    {
        for (int i = 0; i < 12; ++i)
            gateway.send_email();
    }

    int telegram_id = 100;
};

const std::vector<std::string> routes_with_any_address{
    "/login/email", "/login/password/email", "/profile/email", "/v1/telegram-links/emails"};

} // namespace

TEST_CASE_METHOD(flooded_site, "the tags of a mailbox share its ten emails an hour", "[flood]")
{
    for (const auto& path : routes_with_any_address)
        // In the bot, each request comes from another source.
        for (int i = 0, limit = path.starts_with("/v1") ? 50 : 10; i < limit + 5; ++i) {
            CAPTURE(path, i);
            CHECK((request_email(path, fmt::format("Anna+{}@example.org", i)) == 429) == (i >= limit));
        }
    CHECK(request_email("/login/email", "anna@example.org") == 303);
    CHECK(gateway.take_email().value().email == "anna@example.org");
}

TEST_CASE_METHOD(flooded_site, "after a flood of every route, a known student's email arrives", "[flood]")
{
    // Some routes write only to accounts, which an author can create for any address.
    gateway.sql(
        "insert into accounts.users (id, email, created_by) select gen_random_uuid(), 'victim' || n || '@example.org',"
        " 'user/" +
        anna + "' from generate_series(0, 11) n");
    for (const auto& path : routes_with_any_address)
        for (int i = 0; i < 20; ++i)
            request_email(path, fmt::format("victim{}@example.org", i));
    // One term for each of routes_with_any_address.
    CHECK(gateway.count_rows("accounts.mail_queue") == 20 + 12 + 10 + 20);
    send_all_that_may_go();
    CHECK(server.emails().size() == 6);
    CHECK(gateway.query_value("select n from catalog.v_problems where kind = 'email_budget'") == "56");

    CHECK(request_email("/login/email", "nobody@example.org") == 303);
    CHECK(request_email("/login/email", "anna@example.org") == 303);
    gateway.send_email();
    REQUIRE(server.emails().size() == 7);
    CHECK(server.emails().back().contains("anna@example.org"));
}

TEST_CASE_METHOD(
    flooded_site, "the page says that email is delayed, alike with and without an account", "[flood]")
{
    const auto says_delayed = [&](const std::string& email) {
        const auto sent = browser.post(
            "/login/email", {{"csrf", browser.get("/login").hidden_field("csrf")}, {"email", email}});
        const auto page = browser.get(std::string(sent.headers.get("Location").value()));
        CHECK(page.contains("We sent") != page.contains("are delayed"));
        return page.contains("are delayed");
    };
    CHECK_FALSE(says_delayed("first@example.org"));
    CHECK(
        gateway.count_rows(
            "accounts.mail_queue, accounts.email_sign_ins where until < code_expires_at + interval '5 seconds'") ==
        1);
    SECTION("the budget is used up")
    {
        for (int i = 0; i < 6; ++i)
            request_email("/login/email", fmt::format("nobody{}@example.org", i));
        send_all_that_may_go();
    }
    SECTION("the mail server is down")
    {
        gateway.wiring().passwords.mail->url = base::secret("smtp://127.0.0.1:1");
        gateway.send_email();
    }
    CHECK(says_delayed("anna@example.org"));
    CHECK(says_delayed("nobody@example.org"));
}

TEST_CASE_METHOD(flooded_site, "ten networks cannot use up the sign-in emails of one address", "[flood]")
{
    http::server_settings trusting;
    trusting.trusted_proxies = {"127.0.0.1"};
    second_gateway proxied(gateway, {}, trusting);
    proxied.wiring().passwords.mail = gateway.wiring().passwords.mail;
    test_browser visitor(gateway, proxied.port());
    const auto csrf = visitor.get("/login").hidden_field("csrf");
    const auto is_accepted_from = [&](const std::string& from) {
        return visitor
                   .post("/login/email", {{"csrf", csrf}, {"email", "anna@example.org"}},
                       {{"X-Forwarded-For", from}})
                   .status == 303;
    };
    int accepted = 0;
    for (int network = 0; network < 10; ++network)
        for (int subnet = 0; subnet < 11; ++subnet)
            accepted += is_accepted_from(fmt::format("2001:db8:{}:{}00::1", network, subnet));
    CHECK(accepted == 10 + 9 * 2);
    while (gateway.take_email()) {
    }
    CHECK(is_accepted_from("192.0.2.1"));
    CHECK(gateway.take_email().has_value());
}

TEST_CASE_METHOD(flooded_site, "each sign-in by email lifts a hard bounce", "[flood]")
{
    for (int i = 0; i < 2; ++i) {
        const testkit::mail_server bouncing(
            std::vector{testkit::mail_server::replies{{"RCPT", "550 5.1.1 unknown"}}});
        gateway.wiring().passwords.mail->url = base::secret(bouncing.url());
        gateway.sql("delete from accounts.mail_queue");
        request_email("/login/email", "anna@example.org");
        gateway.send_email();
        CHECK(gateway.count_rows("telegram.bounced_users()") == 1);
        request_email("/login/email", "anna@example.org");
        test_browser reader(gateway);
        reader.post("/login/email/link", {{"csrf", reader.get("/login").hidden_field("csrf")},
                                             {"token", gateway.take_email().value().token.substr(8)}});
        CHECK(gateway.count_rows("telegram.bounced_users()") == 0);
    }
}

TEST_CASE("C++ and SQL agree on the mailbox of an address", "[flood]")
{
    running_gateway gateway;
    for (const auto& [email, mailbox] :
        fields{{"Anna+a+b@Example.org", "anna@example.org"}, {"an.na-k@example.org", "an.na-k@example.org"},
            {"A.n.na+x@googlemail.com", "anna@gmail.com"}, {"anna-k@ya.ru", "anna.k@yandex.ru"},
            {"a_n.n-a@pm.me", "anna@proton.me"}, {"anna+@me.com", "anna@icloud.com"},
            {"+7900+x@example.org", "+7900@example.org"}, {"A+b", "a+b"}})
    {
        CHECK(input::normalize_mailbox(email) == mailbox);
        CHECK(gateway.query_value("select accounts.normalize_mailbox('" + email + "')") == mailbox);
    }
}

TEST_CASE("aliases share the write quota, unless only an author has entered the address", "[flood]")
{
    running_gateway gateway;
    const auto anna = "user/" + gateway.add_user("anna@example.org");
    const auto alias = gateway.add_user("anna+1@example.org");
    gateway.sql("insert into accounts.audit_log (request_id, actor, action, target) values ('', 'user/" +
                alias + "', 'x', 'x')");
    db::session session(gateway.settings());
    const auto usage = [&](db::transaction& tx) { return daily_audit_usage(tx, anna); };
    CHECK(session.transact(usage) == 500);
    gateway.sql(
        "update accounts.users set created_by = 'user/' || gen_random_uuid() where id = '" + alias + "'");
    CHECK(session.transact(usage) == 0);
}
