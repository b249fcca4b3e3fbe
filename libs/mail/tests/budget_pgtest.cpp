// The budget of emails to unverified addresses. web-gateway's mail_flood_pgtest.cpp floods the routes.
#include "coursegate/db/transaction.hpp"
#include "coursegate/mail/queue.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

struct mail_budget_fixture : testkit::database
{
    db::session session{settings_as("web-gateway")};

    // Each email has its own address, unless `to` is given.
    void request(int count, const std::string& source, const std::string& to = "")
    {
        session.transact([&](db::transaction& tx) {
            for (int i = 0; i < count; ++i)
                mail::enqueue(tx,
                    {.to = to.empty() ? source + std::to_string(i) + "@example.org" : to, .source = source});
        });
    }
    // Claims every email that the daily `budget` allows, and returns their number.
    int claim_sendable(int budget)
    {
        return session.transact([&](db::transaction& tx) {
            int count = 0;
            while (mail::claim_due_email(tx, budget))
                ++count;
            return count;
        });
    }
};

} // namespace

TEST_CASE_METHOD(mail_budget_fixture,
    "through two days of a flood from ten sources, every newcomer gets an email", "[budget][slow]")
{
    request(200, "flood0");
    CHECK(claim_sendable(300) == 150);
    for (int hour = 0; hour < 48; hour += 4) {
        CAPTURE(hour);
        for (int source = 0; source < 10; ++source)
            request(5, "flood" + std::to_string(source));
        claim_sendable(300);
        request(1, "buyer" + std::to_string(hour));
        CHECK(claim_sendable(300) == 1);
        CHECK(
            std::stoi(query_value(
                "select count(*) from accounts.mail_queue where quota_charged_at > now() - interval '1 day'")) <=
            300);
        sql("update accounts.mail_queue set state = 'sent', quota_charged_at = quota_charged_at - interval '4 hours'"
            " where quota_charged_at is not null");
    }
}

TEST_CASE_METHOD(mail_budget_fixture, "the budget refills continuously", "[budget]")
{
    request(60, "flood");
    CHECK(claim_sendable(96) == 48);
    sql("update accounts.mail_queue set quota_charged_at = quota_charged_at - interval '2 hours'");
    CHECK(claim_sendable(96) == 2);
}

TEST_CASE_METHOD(mail_budget_fixture,
    "an imported student signs in although invitations have used the author's share", "[budget]")
{
    sql("insert into accounts.users (id, email, created_by) select gen_random_uuid(), 'invitation' || n || '@example.org',"
        " 'user/bob' from generate_series(0, 19) n");
    request(20, "invitation");
    CHECK(claim_sendable(16) == 8);
    request(1, "home", "invitation19@example.org");
    CHECK(claim_sendable(16) == 1);
    CHECK(query_value("select state from accounts.mail_queue where requester = 'home'") == "sending");
}

TEST_CASE_METHOD(mail_budget_fixture, "one mailbox cannot be flooded, with or without an account", "[budget]")
{
    sql("insert into accounts.users (id, email) values (gen_random_uuid(), 'anna@example.org')");
    request(30, "flood", "anna@example.org");
    CHECK(claim_sendable(3) == 20 + 2);
    request(1, "home", "anna@example.org");
    CHECK(claim_sendable(3) == 1);
    sql("delete from accounts.mail_queue");
    request(30, "flood", "nobody@example.org");
    CHECK(claim_sendable(300) == 20);
}

TEST_CASE_METHOD(mail_budget_fixture, "500 new students with 100 mistyped addresses sign up from one network",
    "[budget][slow]")
{
    request(600, "class");
    int sent = 0;
    for (int round = 0; round < 8; ++round) {
        sent += claim_sendable(mail::default_daily_budget);
        sql("insert into accounts.users (id, email, email_verified_at) select email_id, email, now() from accounts.mail_queue"
            " where state = 'sending' and substring(email from '[0-9]+')::int % 6 > 0;"
            "update accounts.mail_queue set state = 'sent' where state = 'sending'");
    }
    CHECK(sent == 600);
}

TEST_CASE_METHOD(
    mail_budget_fixture, "a source that floods known addresses soon needs the budget", "[budget]")
{
    sql("insert into accounts.users (id, email) select gen_random_uuid(), 'flood' || n || '@example.org'"
        " from generate_series(0, 9) n");
    for (int i = 0; i < 10; ++i)
        request(10, "flood");
    CHECK(claim_sendable(8) == 10 * 3 + 4);
}
