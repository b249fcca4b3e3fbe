// The queue against PostgreSQL and a mail server on a loopback socket.
#include "coursegate/db/transaction.hpp"
#include "coursegate/mail/queue.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/mail_server.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

using namespace coursegate;
using namespace std::chrono_literals;
using testkit::mail_server;

namespace {

struct queue_fixture
{
    queue_fixture() : pool(loop.get_executor(), database.settings_as("telegram-bot")) {}
    ~queue_fixture()
    {
        testkit::run(loop, [this] { return pool.stop(); });
    }

    static std::optional<mail::settings> settings_for(const mail_server& to)
    {
        mail::settings out;
        out.url = base::secret(to.url());
        out.from = "site@example.org";
        return out;
    }

    void enqueue(const mail::queued_email& email)
    {
        auto body = [&](db::transaction& tx) { mail::enqueue(tx, email); };
        testkit::run(loop, [&] { return pool.transact(body); });
    }

    // Polls once, as the loop of any instance does.
    void poll_queue_once(std::optional<mail::settings> to, mail::queue_hooks hooks = {})
    {
        mail::queue queue(loop.get_executor(), pool, std::move(to), std::move(hooks));
        testkit::run(loop, [&]() -> async::task<void> {
            co_await queue.send_next();
            co_await queue.stop();
        });
    }

    // The value of the SQL expression `column` for each email, ordered by kind and joined with commas.
    std::string column_of_all(const std::string& column)
    {
        return database.query_value("select coalesce(string_agg((" + column +
                                    ")::text, ',' order by kind), '') from telegram.mail_queue");
    }
    // "(in doubt)" means that an earlier attempt may have delivered the email.
    std::string state_and_doubt()
    {
        return column_of_all("state || case when unconfirmed_at is null then '' else ' (in doubt)' end");
    }

    // Polls once against a server that gives `reply` to the SMTP `command`. The command "text" is the email itself.
    void poll_with_reply(const std::string& command, const std::string& reply)
    {
        const mail_server server(std::vector{mail_server::replies{{command, reply}}});
        poll_queue_once(settings_for(server));
    }
    std::string problem()
    {
        return database.query_value(
            "select coalesce(max(detail), '') from catalog.v_open_problems where kind = 'emails'");
    }
    void make_all_due() { database.sql("update telegram.mail_queue set due_at = now()"); }

    boost::asio::io_context loop;
    testkit::database database;
    db::pool pool;
};

mail::queued_email ticket_email()
{
    mail::queued_email out;
    out.kind = "ticket";
    out.to = "anna@example.org";
    out.subject = "Your ticket";
    out.text = "Row 7.\n";
    return out;
}

} // namespace

TEST_CASE_METHOD(queue_fixture, "an email is sent once, and nothing of it is kept")
{
    const auto email = ticket_email();
    enqueue(email);
    enqueue(email); // a duplicate is ignored
    const mail_server server;
    int reported = 0;
    mail::queue_hooks hooks;
    hooks.on_finished = [&](db::transaction&, const mail::queued_email& queued, mail::final_status status) {
        const bool is_expected =
            queued.id == email.id && queued.kind == "ticket" && status == mail::final_status::sent;
        return [&reported, is_expected] { reported += is_expected; };
    };
    poll_queue_once(settings_for(server), hooks);
    poll_queue_once(settings_for(server), hooks);
    REQUIRE(server.emails().size() == 1);
    CHECK(server.emails()[0].contains("Row 7."));
    CHECK(server.emails()[0].contains("Message-ID: <" + base::to_string(email.id)));
    CHECK(reported == 1);
    CHECK(column_of_all("state || subject || body") == "sent");
}

TEST_CASE_METHOD(queue_fixture, "an email leaves as soon as its transaction has committed")
{
    const mail_server server;
    mail::queue queue(loop.get_executor(), pool, settings_for(server));
    testkit::run(loop, [&]() -> async::task<void> {
        co_await queue.start();
        co_await pool.transact([](db::transaction& tx) { mail::enqueue(tx, ticket_email()); });
        const bool has_arrived =
            co_await testkit::eventually_async(10s, [&] { return server.emails().size() == 1; });
        CHECK(has_arrived);
        CHECK(queue.check().ok);
        co_await queue.stop();
    });
}

TEST_CASE_METHOD(queue_fixture,
    "a temporary failure is retried; after a dropped connection the email is sent at most twice")
{
    enqueue(ticket_email());
    const mail_server::replies greylisting{{"RCPT", "451 greylisted"}};
    const mail_server::replies drop_after_text{{"text", ""}}; // an empty reply closes the connection
    const mail_server server(
        std::vector<mail_server::replies>{greylisting, drop_after_text, drop_after_text});
    std::vector<mail::final_status> final_statuses;
    mail::queue_hooks hooks;
    hooks.on_finished = [&](db::transaction&, const mail::queued_email&, mail::final_status status) {
        return [&final_statuses, status] { final_statuses.push_back(status); };
    };
    for (const auto* expected_state :
        {"waiting", "waiting (in doubt)", "unconfirmed (in doubt)", "unconfirmed (in doubt)"})
    {
        poll_queue_once(settings_for(server), hooks);
        CHECK(state_and_doubt() == expected_state);
        make_all_due();
    }
    CHECK(server.emails().size() == 2);
    CHECK(final_statuses == std::vector{mail::final_status::unconfirmed});
}

TEST_CASE_METHOD(
    queue_fixture, "an email whose instance died is sent by another one, and marked as possibly sent twice")
{
    enqueue(ticket_email());
    const bool is_claimed = testkit::run(loop, [&]() -> async::task<bool> {
        const auto due =
            co_await pool.transact([](db::transaction& tx) { return mail::claim_due_email(tx); });
        co_return due.has_value();
    });
    CHECK(is_claimed);
    const mail_server server;
    poll_queue_once(settings_for(server)); // the claim has not expired yet
    CHECK(server.emails().empty());
    make_all_due();
    poll_queue_once(settings_for(server));
    CHECK(server.emails().size() == 1);
    CHECK(state_and_doubt() == "sent (in doubt)");
}

TEST_CASE_METHOD(queue_fixture, "a failed email records the reason")
{
    auto email = ticket_email();
    mail::queue_hooks hooks;
    std::string expected_reason;
    SECTION("the server refuses it")
    {
        expected_reason = "550 ";
    }
    SECTION("it is no longer needed")
    {
        hooks.render = [](db::transaction&, const mail::queued_email&) {
            return std::optional<mail::email_message>();
        };
        expected_reason = "the email is no longer needed";
    }
    SECTION("the email has expired")
    {
        email.until = base::now() - 2min;
        expected_reason = "the email expired before it was sent";
    }
    SECTION("its address is invalid")
    {
        email.to = "anna\r\nBcc: all@example.org";
        expected_reason = "the recipient address must be printable ASCII";
    }
    enqueue(email);
    const std::vector<mail_server::replies> refusing{{{"RCPT", "550 no such person"}}};
    const mail_server server(refusing);
    poll_queue_once(settings_for(server), hooks);
    CHECK(column_of_all("state") == "failed");
    CHECK(column_of_all("problem").starts_with(expected_reason));
    CHECK(column_of_all("body").empty());
}

TEST_CASE_METHOD(queue_fixture, "an email that cannot be rendered blocks no others, and eventually fails")
{
    auto broken = ticket_email();
    broken.kind = "broken";
    enqueue(broken);
    database.sql("update telegram.mail_queue set due_at = now() - interval '1 minute'");
    enqueue(ticket_email());
    mail::queue_hooks hooks;
    hooks.render = [](db::transaction&,
                       const mail::queued_email& email) -> std::optional<mail::email_message> {
        if (email.kind == "broken")
            throw std::runtime_error("its key is gone");
        return mail::to_email_message(email);
    };
    const mail_server server;
    poll_queue_once(settings_for(server), hooks);
    poll_queue_once(settings_for(server), hooks);
    CHECK(server.emails().size() == 1);
    CHECK(column_of_all("state || ' ' || kind") == "waiting broken,sent ticket");
    database.sql(
        "update telegram.mail_queue set due_at = now(), created_at = now() - interval '24 hours' where kind = 'broken'");
    poll_queue_once(settings_for(server), hooks);
    CHECK(column_of_all("state || ' ' || kind") == "failed broken,sent ticket");
}

TEST_CASE_METHOD(queue_fixture, "emails are deleted after a day, including unsent ones")
{
    enqueue(ticket_email());
    poll_queue_once(std::nullopt);
    CHECK(column_of_all("state") == "waiting");
    database.sql("update telegram.mail_queue set created_at = now() - interval '25 hours'");
    const mail_server server;
    SECTION("there is no mail server")
    {
        poll_queue_once(std::nullopt);
    }
    SECTION("it was sent")
    {
        poll_queue_once(settings_for(server));
        CHECK(column_of_all("state") == "sent");
        poll_queue_once(settings_for(server));
        CHECK(column_of_all("state") == "sent"); // it counts against the budget for a day
        database.sql("update telegram.mail_queue set quota_charged_at = created_at");
        poll_queue_once(settings_for(server));
    }
    CHECK(column_of_all("state").empty());
}

TEST_CASE_METHOD(
    queue_fixture, "a refusal of the sender keeps the email, and is a problem until email goes out")
{
    const std::string quota = "550 5.4.5 Daily limit exceeded";
    enqueue(ticket_email());
    poll_with_reply("DATA", quota);
    CHECK(column_of_all("state || ' ' || (due_at > now())") == "waiting true");
    CHECK(problem() == quota);
    make_all_due();
    SECTION("its retry lets newer email go first")
    {
        enqueue({.kind = "code", .to = "boris@example.org"});
        poll_with_reply("text", "250 fine");
        CHECK(column_of_all("state") == "sent,waiting");
    }
    SECTION("it is still retried after 23 hours")
    {
        database.sql("update telegram.mail_queue set created_at = now() - interval '23 hours'");
        poll_with_reply("DATA", quota);
        CHECK(column_of_all("state") == "waiting");
        make_all_due();
    }
    SECTION("the problem outlasts a code that has expired")
    {
        database.sql("update telegram.mail_queue set until = now() - interval '1 second'");
        poll_with_reply("text", "250 fine");
        CHECK(column_of_all("state") == "failed");
        CHECK(problem() == quota);
        enqueue(ticket_email());
    }
    poll_with_reply("text", "250 fine");
    CHECK(problem().empty());
}

TEST_CASE_METHOD(queue_fixture,
    "only a hard bounce suppresses an address, and only repeated refusals of messages are a problem")
{
    database.sql("insert into accounts.users (id, email) values (gen_random_uuid(), 'Anna@example.org')");
    for (const std::string reply :
        {"552 5.2.2 full", "452 4.2.2 full", "450 4.1.1 not yet", "550 5.1.1 unknown"})
    {
        enqueue(ticket_email());
        poll_with_reply("RCPT", reply);
        CHECK(database.query_value("select count(*) from telegram.bounced_users()") ==
              (reply.starts_with("550") ? "1" : "0"));
    }
    for (int i = 0; i < 3; ++i) {
        CHECK(problem().empty());
        enqueue(ticket_email());
        poll_with_reply("text", "554 5.7.1 spam");
    }
    CHECK(problem() == "554 5.7.1 spam");
    database.sql("update accounts.users set deleted_at = now()");
    poll_queue_once(std::nullopt);
    CHECK(database.query_value("select count(*) from telegram.mail_bounces") == "0");
}
