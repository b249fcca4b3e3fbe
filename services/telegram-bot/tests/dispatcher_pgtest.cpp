#include "sandbox_fixture.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::test;
using text_list = std::vector<std::string>;

TEST_CASE("messages get replies in chat order, and a pressed button edits its message")
{
    sandbox_fixture fixture;
    fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        for (int i = 0; i < 10; ++i)
            for (const auto telegram_id : {ann, bob})
                fixture.send_text_as_user(telegram_id, "<" + std::to_string(i) + ">");
        co_await fixture.wait_until([&] {
            return fixture.received_texts(ann).size() == 10 && fixture.received_texts(bob).size() == 10;
        });
        text_list expected;
        for (int i = 0; i < 10; ++i)
            expected.push_back("<" + std::to_string(i) + ">");
        CHECK(fixture.received_texts(ann) == expected);
        CHECK(fixture.received_texts(bob) == expected);

        const auto last = fixture.telegram_log()["entries"].back();
        const auto press = fixture.call_sandbox_control(
            "POST", "telegram/press", {{"user", last["chat"]}, {"message", last["message_id"]}, {"row", 0}});
        co_await fixture.wait_until([&] {
            return fixture.received_texts(last["chat"].get<std::int64_t>()).back() == "pressed again_1";
        });
        const auto press_path = "telegram/presses/" + press["press"].get<std::string>();
        co_await fixture.wait_until(
            [&] { return !fixture.call_sandbox_control("GET", press_path)["answered_at"].is_null(); });
        CHECK(fixture.query_number(
                  "select count(*) from telegram.updates where handled_at is null or body <> ''") == 0);
        CHECK(fixture.query_value("select first_name from telegram.telegram_users limit 1") == "A < B");
    });
}

TEST_CASE("an update whose instance has ended is handled by another, once")
{
    sandbox_fixture fixture;
    // What a crash leaves between storing and committing.
    fixture.sql(R"(
    insert into telegram.updates (bot, update_id, chat_id, body, claimed_by, claimed_until) values
      ('main', 1, 7000000001,
        '{"update_id":1,"message":{"message_id":1,"text":"hello","from":{"id":7000000001,"first_name":"A"},"chat":{"id":7000000001,"type":"private"}}}',
        'a dead one', now() + interval '1 second'))");
    fixture.send_text_as_user(ann, "and me"); // the chat exists there
    fixture.add_instance();
    fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.wait_until([&] { return fixture.received_texts(ann).size() == 2; });
        CHECK(fixture.received_texts(ann) == text_list{"hello", "and me"});
    });
    CHECK(fixture.received_texts(ann).size() == 2);
}

TEST_CASE("an instance that lost its claim changes nothing")
{
    sandbox_fixture fixture;
    db::session session(fixture.settings_as("telegram-bot"));
    update_result result;
    result.bot = "main";
    result.chat_id = ann;
    result.update_id = 5;
    new_message outgoing;
    outgoing.bot = "main";
    outgoing.chat_id = ann;
    outgoing.key = "update/5/0";
    outgoing.content.html = "late";
    result.messages.push_back(outgoing);
    int writes = 0;
    result.writes.emplace_back([&](db::transaction&) { ++writes; });
    const std::vector<new_update> updates{{5, ann, "{}"}};
    session.transact([&](db::transaction& tx) { store_updates(tx, "main", updates, "slow"); });
    const auto commit = [&](const std::string& claim_owner) {
        session.transact([&](db::transaction& tx) { commit_update_results(tx, claim_owner, {&result}); });
    };
    commit("quick");
    CHECK(writes == 0);
    commit("slow");
    CHECK(writes == 1);
    commit("slow"); // as after a commit with an unknown outcome
    CHECK(writes == 1);
    CHECK(fixture.query_number("select count(*) from telegram.messages") == 1);
}

TEST_CASE("a failing handler is retried, then the user is notified and the chat continues")
{
    sandbox_fixture fixture;
    fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.send_text_as_user(ann, "/fail link_0123456789abcdef");
        fixture.send_text_as_user(ann, "next");
        co_await fixture.wait_until([&] { return fixture.received_texts(ann).size() == 2; });
        const auto received = fixture.received_texts(ann);
        CHECK(received[0].contains("on our end"));
        CHECK(received[1] == "next");
        CHECK(
            fixture.query_value("select failure from telegram.updates where failure is not null") == "a bug");
        const auto kept = fixture.query_value("select body from telegram.updates where failure is not null");
        CHECK(kept.contains("/fail link_"));
        CHECK(!kept.contains("0123456789abcdef")); // an invitation would still be good
        CHECK(fixture.query_number("select max(attempt_count) from telegram.updates") == 4);
    });
}

TEST_CASE("an unavailable dependency is waited for, and the user is notified once")
{
    sandbox_fixture fixture;
    instance_options options;
    // A busy machine makes fewer tries in a second, so the test says when it is over.
    options.dependency_timeout = 1h;
    fixture.add_instance(options);
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.send_text_as_user(ann, "/miss");
        co_await fixture.wait_until(
            [&] { return fixture.query_number("select max(attempt_count) from telegram.updates") > 5; });
        fixture.sql("update telegram.updates set received_at = received_at - interval '1 hour'");
        co_await fixture.wait_until([&] { return fixture.received_texts(ann).size() == 2; });
        const auto received = fixture.received_texts(ann);
        CHECK(received[0].contains("longer than usual"));
        CHECK(received[1].contains("on our end"));
    });
}

TEST_CASE("another instance takes polling over when the first one has ended")
{
    sandbox_fixture fixture;
    fixture.sql("insert into telegram.leases (name, holder, term, held_until) values"
                " ('poll/main', 'a dead one', 7, now() + interval '2 seconds')");
    fixture.send_text_as_user(ann, "anybody?");
    instance_options options;
    options.lease = 20s; // never expires while it is held
    fixture.add_instance(options);
    fixture.add_instance(options);
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.wait_until([&] { return fixture.received_texts(ann).size() == 1; }, 40s);
        CHECK(fixture.query_number("select term from telegram.leases where name = 'poll/main'") == 8);
    });
    // A clean stop releases it at once.
    CHECK(fixture.query_number(
              "select count(*) from telegram.leases where name = 'poll/main' and holder = ''") == 1);
}
