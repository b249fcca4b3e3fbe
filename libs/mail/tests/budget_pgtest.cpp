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
    int count_sendable(int budget)
    {
        return session.transact([&](db::transaction& tx) {
            int n = 0;
            while (mail::claim_due_email(tx, budget))
                ++n;
            return n;
        });
    }
};

} // namespace

TEST_CASE_METHOD(mail_budget_fixture, "one source leaves a third of the budget to others", "[budget]")
{
    request(30, "flood");
    CHECK(count_sendable(9) == 6);
    request(5, "other");
    CHECK(count_sendable(9) == 3);
    sql("update accounts.mail_queue set quota_charged_at = quota_charged_at - interval '25 hours'");
    CHECK(count_sendable(9) == 6 + 2);
}

TEST_CASE_METHOD(mail_budget_fixture, "one mailbox cannot be flooded, with or without an account", "[budget]")
{
    sql("insert into accounts.users (id, email) values (gen_random_uuid(), 'anna@example.org')");
    request(30, "flood", "anna@example.org");
    CHECK(count_sendable(3) == 20 + 2);
    request(1, "home", "anna@example.org");
    CHECK(count_sendable(3) == 1);
    sql("delete from accounts.mail_queue");
    request(30, "flood", "nobody@example.org");
    CHECK(count_sendable(300) == 20);
}

TEST_CASE_METHOD(
    mail_budget_fixture, "500 new students with 100 mistyped addresses sign up from one network", "[budget]")
{
    request(600, "class");
    int sent = 0;
    for (int round = 0; round < 5; ++round) {
        sent += count_sendable(mail::default_daily_budget);
        sql("insert into accounts.users (id, email, email_verified_at) select email_id, email, now() from accounts.mail_queue"
            " where state = 'sending' and substring(email from '[0-9]+')::int % 6 > 0;"
            "update accounts.mail_queue set state = 'sent' where state = 'sending'");
    }
    CHECK(sent == 600);
}
