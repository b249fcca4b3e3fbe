#include "sandbox_fixture.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::test;
using text_list = std::vector<std::string>;

namespace {

void start_chats(sandbox_fixture& p, std::initializer_list<std::int64_t> who)
{
    for (const auto one : who)
        p.send_text_as_user(one, "/start");
}

// Sends everything in the queue with the given number of instances.
void drain_send_queue(sandbox_fixture& p, int instances = 1, const rate_limits& l = {0, 0, 0})
{
    instance_options w;
    w.polls = false;
    w.limits = l;
    for (int i = 0; i < instances; ++i)
        p.add_instance(w);
    p.run_scenario([&]() -> async::task<void> {
        co_await p.wait_until(
            [&] {
                return p.query_number("select count(*) from telegram.messages where done_at is null") == 0;
            },
            40s);
    });
}

std::int64_t create_group_chat(sandbox_fixture& p)
{
    return p.call_sandbox_control("POST", "telegram/groups", {{"user", ann}, {"title", "Class"}})["chat"]
        .get<std::int64_t>();
}

} // namespace

TEST_CASE("two instances together never go over Telegram's limits, and replies go first")
{
    sandbox_fixture p;
    std::vector<std::int64_t> people;
    for (int i = 0; i < 60; ++i) {
        people.push_back(7'100'000'000 + i);
        p.call_sandbox_control("POST", "telegram/users", {{"user", people.back()}});
    }
    p.call_sandbox_control("POST", "telegram/send-many", {{"users", people}, {"text", "/start"}});
    start_chats(p, {ann});
    const auto group = create_group_chat(p);
    p.set_rate_limits(
        60, 1, 20); // twice the bot's own limit, because a busy machine delivers delayed calls in bursts
    p.call_sandbox_control("PUT", "settings", {{"telegram_time_scale", 10}});

    std::vector<new_message> all;
    for (int i = 0; i < 600; ++i)
        all.push_back(make_broadcast_message(
            people[static_cast<std::size_t>(i) % people.size()], "b/" + std::to_string(i), "cast"));
    text_list numbers;
    for (int i = 0; i < 12; ++i) {
        numbers.push_back(std::to_string(i));
        all.push_back(make_notification_message(group, "g/" + numbers.back(), numbers.back()));
    }
    all.push_back(make_notification_message(ann, "a/1", "answer"));
    all.back().priority = message_priority::reply;
    add_to_send_queue(p, all);
    const auto began = std::chrono::steady_clock::now();
    drain_send_queue(p, 2, {300, 10, 200});
    const auto took = std::chrono::steady_clock::now() - began;

    const auto ledger = p.telegram_log();
    CHECK(ledger["refused"] == 0);
    REQUIRE(ledger["entries"].size() == 613);
    CHECK(took >= 1900ms); // 300 a second
    const auto is_reply = [](const json& e) { return e["text"] == "answer"; };
    CHECK(std::ranges::find_if(ledger["entries"], is_reply) - ledger["entries"].begin() < 20);
    CHECK(p.received_texts(group) == numbers);
}

TEST_CASE("a flood of replies leaves a third of the bot's rate to notifications")
{
    sandbox_fixture p;
    std::vector<std::int64_t> people;
    std::vector<new_message> all;
    for (int i = 0; i < 60; ++i) {
        people.push_back(7'100'000'000 + i);
        p.call_sandbox_control("POST", "telegram/users", {{"user", people.back()}});
        all.push_back(make_notification_message(people.back(), std::to_string(i), "answer"));
        all.back().priority = message_priority::reply;
    }
    p.call_sandbox_control("POST", "telegram/send-many", {{"users", people}, {"text", "/start"}});
    start_chats(p, {ann});
    all.push_back(make_notification_message(ann, "notice", "unlocked"));
    add_to_send_queue(p, all);
    drain_send_queue(p, 1, {20, 0, 0});

    const auto sent = p.telegram_log()["entries"];
    const auto is_notification = [](const json& e) { return e["text"] == "unlocked"; };
    REQUIRE(sent.size() == 61);
    CHECK(std::ranges::find_if(sent, is_notification) - sent.begin() < 40);
}

TEST_CASE("the sender pauses when Telegram rate limits it")
{
    sandbox_fixture p;
    start_chats(p, {ann});
    p.set_rate_limits(30, 1, 20);
    std::vector<new_message> all;
    for (const auto* text : {"0", "1", "2", "3", "4", "5"})
        all.push_back(make_notification_message(ann, text, text));
    add_to_send_queue(p, all);
    drain_send_queue(p); // without limits of its own
    const auto ledger = p.telegram_log();
    CHECK(ledger["refused"] > 0);
    CHECK(ledger["hasty"] == 0);
    CHECK(p.received_texts(ann) == text_list{"0", "1", "2", "3", "4", "5"});
}

TEST_CASE("a user who has blocked the bot is sent nothing until they write again")
{
    sandbox_fixture p;
    start_chats(p, {ann, bob});
    p.call_sandbox_control("POST", "telegram/block", {{"user", ann}, {"blocked", true}});
    add_to_send_queue(
        p, {make_notification_message(ann, "1", "one"), make_notification_message(ann, "2", "two"),
               make_notification_message(bob, "3", "three")});
    drain_send_queue(p);
    CHECK(p.query_number("select count(*) from telegram.messages where state = 'dropped'") == 2);
    CHECK(p.received_texts(bob) == text_list{"three"});
    add_to_send_queue(p, {make_notification_message(ann, "4", "four")});
    CHECK(p.query_value("select state from telegram.messages where key = '4'") == "dropped");

    p.call_sandbox_control("POST", "telegram/block", {{"user", ann}, {"blocked", false}});
    p.send_text_as_user(ann, "hello");
    p.add_instance();
    p.run_scenario([&]() -> async::task<void> {
        co_await p.wait_until([&] {
            const auto received = p.received_texts(ann);
            return !received.empty() && received.back() == "hello";
        });
    });
}

TEST_CASE("a message that may have arrived is marked, and repeated only where that is wanted")
{
    sandbox_fixture p;
    start_chats(p, {ann, bob, joe});
    p.call_sandbox_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "drop_after"}, {"count", 2}, {"path", "/sendMessage"}});
    add_to_send_queue(
        p, {make_notification_message(ann, "notice", "notice"), make_broadcast_message(bob, "cast", "cast"),
               make_broadcast_message(joe, "lost", "lost")});
    // Its sender has ended in the middle of the call.
    p.sql("update telegram.messages set state = 'sending', claimed_by = 'a dead one', claimed_until = now()"
          " where key = 'lost'");
    drain_send_queue(p);
    CHECK(p.received_texts(ann) == text_list{"notice", "notice"});
    CHECK(p.received_texts(bob) == text_list{"cast"});
    CHECK(p.query_value(
              "select string_agg(key || ' ' || state, ', ' order by key) from telegram.messages"
              " where unconfirmed_at is not null") == "cast unconfirmed, lost unconfirmed, notice sent");
}

TEST_CASE("a message that may have arrived twice is not sent a third time")
{
    sandbox_fixture p;
    start_chats(p, {ann});
    p.call_sandbox_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "drop_after"}, {"count", 3}, {"path", "/sendMessage"}});
    add_to_send_queue(p, {make_notification_message(ann, "notice", "notice")});
    drain_send_queue(p);
    CHECK(p.received_texts(ann) == text_list{"notice", "notice"});
    CHECK(p.query_value("select state from telegram.messages where key = 'notice'") == "unconfirmed");
}

TEST_CASE("a Telegram outage loses no message")
{
    sandbox_fixture p;
    start_chats(p, {ann, bob, joe});
    // Three for each message, which is when one that Telegram itself fails at would be given up.
    p.call_sandbox_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "status_500"}, {"count", 9}, {"path", "/sendMessage"}});
    add_to_send_queue(
        p, {make_notification_message(ann, "1", "one"), make_notification_message(bob, "2", "two"),
               make_notification_message(joe, "3", "three")});
    instance_options w;
    w.polls = false;
    w.attempt_count = 3;
    p.add_instance(w);
    p.run_scenario([&]() -> async::task<void> {
        co_await p.wait_until(
            [&] {
                return p.query_number("select count(*) from telegram.messages where done_at is null") == 0;
            },
            40s);
    });
    CHECK(p.query_number("select count(*) from telegram.messages where state = 'sent'") == 3);
}

TEST_CASE("no message is used to probe whether Telegram is back")
{
    sandbox_fixture p;
    start_chats(p, {ann});
    std::vector<new_message> all;
    for (std::int64_t i = 0; i < 15; ++i) {
        const auto who = 7'100'000'000 + i;
        p.call_sandbox_control("POST", "telegram/users", {{"user", who}});
        p.send_text_as_user(who, "/start");
        all.push_back(make_broadcast_message(who, std::to_string(i), "cast"));
    }
    // Such a call has an unknown outcome; five in a row count as an outage.
    p.call_sandbox_control(
        "POST", "faults", {{"target", "telegram"}, {"kind", "bad_gateway_html"}, {"count", 9}});
    add_to_send_queue(p, all);
    drain_send_queue(p, 1, {5, 0, 0}); // one call is over before the next begins
    const auto lost = p.query_number("select count(*) from telegram.messages where state = 'unconfirmed'");
    CHECK(lost >= 5);
    CHECK(lost < 8);
    CHECK(p.query_number("select count(*) from telegram.messages where state = 'sent'") == 15 - lost);
}

TEST_CASE("a message delayed in the evening is not sent during quiet hours")
{
    sandbox_fixture p;
    start_chats(p, {ann, bob});
    auto late = make_notification_message(ann, "late", "late");
    auto other = make_notification_message(bob, "other", "other");
    late.priority = other.priority = message_priority::notification;
    add_to_send_queue(p, {late, other});
    p.sql("update telegram.messages set quiet_from = now() - interval '1 minute',"
          " quiet_until = now() + interval '8 hours' where key = 'late'");
    instance_options sender;
    sender.polls = false;
    p.add_instance(sender);
    const auto count = [&](const std::string& condition) {
        return p.query_number("select count(*) from telegram.messages where " + condition);
    };
    p.run_scenario([&]() -> async::task<void> {
        co_await p.wait_until([&] { return count("done_at is not null") > 0; });
        CHECK(count("key = 'late' and state = 'waiting' and not_before = quiet_until") == 1);
        p.sql("update telegram.messages set quiet_until = quiet_until - interval '8 hours',"
              " not_before = not_before - interval '8 hours' where key = 'late'");
        co_await p.wait_until([&] { return count("done_at is null") == 0; });
    });
    CHECK(p.received_texts(ann) == text_list{"late"});
    CHECK(p.received_texts(bob) == text_list{"other"});
}

TEST_CASE("only the last of several edits is applied, and a deleted message is sent again")
{
    sandbox_fixture p;
    start_chats(p, {ann});
    const auto change = [](const std::string& key, const std::string& text) {
        auto m = make_notification_message(ann, key, text);
        m.edited_message_key = "check";
        return m;
    };
    add_to_send_queue(p, {make_notification_message(ann, "check", "reading …")});
    add_to_send_queue(p, {change("1", "half")});
    add_to_send_queue(p, {change("2", "done")});
    drain_send_queue(p);
    CHECK(p.received_texts(ann) == text_list{"reading …", "done"});
    CHECK(p.query_value("select state from telegram.messages where key = '1'") == "dropped");

    add_to_send_queue(p, {change("3", "done")}); // as it is: no failure
    drain_send_queue(p);
    CHECK(p.query_value("select state from telegram.messages where key = '3'") == "sent");

    p.sql("update telegram.messages set message_id = 999999 where key = 'check'");
    add_to_send_queue(p, {change("4", "anew")});
    drain_send_queue(p);
    add_to_send_queue(p, {change("5", "changed")});
    drain_send_queue(p);
    const auto entries = p.telegram_log()["entries"];
    REQUIRE(entries.size() == 4);
    CHECK(entries[2]["action"] == "sent");
    CHECK(entries[3]["action"] == "edited");
    CHECK(entries[3]["message_id"] == entries[2]["message_id"]);
}

TEST_CASE("a group that became a supergroup is followed")
{
    sandbox_fixture p;
    const auto group = create_group_chat(p);
    const auto now =
        p.call_sandbox_control("POST", "telegram/groups/upgrade", {{"user", ann}, {"chat", group}})["chat"];
    add_to_send_queue(p, {make_notification_message(group, "1", "one")});
    drain_send_queue(p);
    add_to_send_queue(p, {make_notification_message(group, "2", "two")});
    drain_send_queue(p);
    CHECK(p.received_texts(now.get<std::int64_t>()) == text_list{"one", "two"});
}

TEST_CASE("a sign-in link is encrypted while queued, arrives intact, and is then erased")
{
    sandbox_fixture p;
    start_chats(p, {ann});
    auto m = make_notification_message(ann, "site/1", "Here is \"https://sealed.invalid/\" and your link");
    m.content.rows = {{{"Open", button::kind::secret, "https://site.example/login/link?token=0123456789"}}};
    CHECK_THROWS_AS(add_to_send_queue(p, {m}), std::logic_error);
    encrypt_message_secret(m, &instance::keys());
    add_to_send_queue(p, {m});
    const std::string all = "select string_agg(m::text, '') from telegram.messages m";
    CHECK(p.query_value(all).find("0123456789") == std::string::npos);
    CHECK(p.query_number("select count(*) from telegram.messages where secret_ciphertext is not null") == 1);

    drain_send_queue(p);
    CHECK(p.call_sandbox_control("GET", "telegram/chat?user=" + std::to_string(ann))
              .dump()
              .find("https://site.example/login/link?token=0123456789") != std::string::npos);
    CHECK(p.query_number("select count(*) from telegram.messages where secret_ciphertext is not null") == 0);
    CHECK(p.query_number("select count(*) from telegram.messages where state = 'sent'") == 1);
}
