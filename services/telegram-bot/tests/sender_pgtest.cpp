#include "sandbox_fixture.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::test;
using text_list = std::vector<std::string>;

namespace {

void start_chats(sandbox_fixture& fixture, std::initializer_list<std::int64_t> chat_ids)
{
    for (const auto chat_id : chat_ids)
        fixture.send_text_as_user(chat_id, "/start");
}

// Sends everything in the queue with the given number of instances.
// `limits` are {per second, to a chat per second, to a group per minute}; 0: none.
void drain_send_queue(sandbox_fixture& fixture, int instances = 1, const rate_limits& limits = {0, 0, 0})
{
    instance_options options;
    options.polls = false;
    options.limits = limits;
    for (int i = 0; i < instances; ++i)
        fixture.add_instance(options);
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.wait_until(
            [&] {
                return fixture.query_number("select count(*) from telegram.messages where done_at is null") ==
                       0;
            },
            40s);
    });
}

std::int64_t create_group_chat(sandbox_fixture& fixture)
{
    return fixture
        .call_sandbox_control("POST", "telegram/groups", {{"user", ann}, {"title", "Class"}})["chat"]
        .get<std::int64_t>();
}

} // namespace

TEST_CASE("two instances together never go over Telegram's limits, and replies go first")
{
    sandbox_fixture fixture;
    std::vector<std::int64_t> people;
    for (int i = 0; i < 60; ++i) {
        people.push_back(7'100'000'000 + i);
        fixture.call_sandbox_control("POST", "telegram/users", {{"user", people.back()}});
    }
    fixture.call_sandbox_control("POST", "telegram/send-many", {{"users", people}, {"text", "/start"}});
    start_chats(fixture, {ann});
    const auto group = create_group_chat(fixture);
    // Twice the bot's own limit, because a busy machine delivers delayed calls in bursts.
    fixture.set_rate_limits(60, 1, 20);
    fixture.call_sandbox_control("PUT", "settings", {{"telegram_time_scale", 10}});

    std::vector<new_message> messages;
    for (int i = 0; i < 600; ++i)
        messages.push_back(make_broadcast_message(
            people[static_cast<std::size_t>(i) % people.size()], "b/" + std::to_string(i), "cast"));
    text_list numbers;
    for (int i = 0; i < 12; ++i) {
        numbers.push_back(std::to_string(i));
        messages.push_back(make_notification_message(group, "g/" + numbers.back(), numbers.back()));
    }
    messages.push_back(make_notification_message(ann, "a/1", "answer"));
    messages.back().priority = message_priority::reply;
    add_to_send_queue(fixture, messages);
    const auto started_at = std::chrono::steady_clock::now();
    drain_send_queue(fixture, 2, {300, 10, 200});
    const auto took = std::chrono::steady_clock::now() - started_at;

    const auto ledger = fixture.telegram_log();
    CHECK(ledger["refused"] == 0);
    REQUIRE(ledger["entries"].size() == 613);
    CHECK(took >= 1900ms); // 300 a second
    const auto is_reply = [](const json& e) { return e["text"] == "answer"; };
    CHECK(std::ranges::find_if(ledger["entries"], is_reply) - ledger["entries"].begin() < 20);
    CHECK(fixture.received_texts(group) == numbers);
}

TEST_CASE("a flood of replies leaves a third of the bot's rate to notifications")
{
    sandbox_fixture fixture;
    std::vector<std::int64_t> people;
    std::vector<new_message> messages;
    for (int i = 0; i < 60; ++i) {
        people.push_back(7'100'000'000 + i);
        fixture.call_sandbox_control("POST", "telegram/users", {{"user", people.back()}});
        messages.push_back(make_notification_message(people.back(), std::to_string(i), "answer"));
        messages.back().priority = message_priority::reply;
    }
    fixture.call_sandbox_control("POST", "telegram/send-many", {{"users", people}, {"text", "/start"}});
    start_chats(fixture, {ann});
    messages.push_back(make_notification_message(ann, "notice", "unlocked"));
    add_to_send_queue(fixture, messages);
    drain_send_queue(fixture, 1, {20, 0, 0});

    const auto sent = fixture.telegram_log()["entries"];
    const auto is_notification = [](const json& e) { return e["text"] == "unlocked"; };
    REQUIRE(sent.size() == 61);
    CHECK(std::ranges::find_if(sent, is_notification) - sent.begin() < 40);
}

TEST_CASE("the sender pauses when Telegram rate limits it")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann});
    fixture.set_rate_limits(30, 1, 20);
    std::vector<new_message> messages;
    for (const auto* text : {"0", "1", "2", "3", "4", "5"})
        messages.push_back(make_notification_message(ann, text, text));
    add_to_send_queue(fixture, messages);
    drain_send_queue(fixture); // without limits of its own
    const auto ledger = fixture.telegram_log();
    CHECK(ledger["refused"] > 0);
    CHECK(ledger["early_retries"] == 0);
    CHECK(fixture.received_texts(ann) == text_list{"0", "1", "2", "3", "4", "5"});
}

TEST_CASE("a user who has blocked the bot is sent nothing until they write again")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann, bob});
    fixture.call_sandbox_control("POST", "telegram/block", {{"user", ann}, {"blocked", true}});
    add_to_send_queue(
        fixture, {make_notification_message(ann, "1", "one"), make_notification_message(ann, "2", "two"),
                     make_notification_message(bob, "3", "three")});
    drain_send_queue(fixture);
    CHECK(fixture.query_number("select count(*) from telegram.messages where state = 'dropped'") == 2);
    CHECK(fixture.received_texts(bob) == text_list{"three"});
    add_to_send_queue(fixture, {make_notification_message(ann, "4", "four")});
    CHECK(fixture.query_value("select state from telegram.messages where key = '4'") == "dropped");

    fixture.call_sandbox_control("POST", "telegram/block", {{"user", ann}, {"blocked", false}});
    fixture.send_text_as_user(ann, "hello");
    fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.wait_until([&] {
            const auto received = fixture.received_texts(ann);
            return !received.empty() && received.back() == "hello";
        });
    });
}

TEST_CASE("a message that may have arrived is marked, and repeated only where that is wanted")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann, bob, joe});
    fixture.call_sandbox_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "drop_after"}, {"count", 2}, {"path", "/sendMessage"}});
    add_to_send_queue(fixture,
        {make_notification_message(ann, "notice", "notice"), make_broadcast_message(bob, "cast", "cast"),
            make_broadcast_message(joe, "lost", "lost")});
    // Its sender has ended in the middle of the call.
    fixture.sql(
        "update telegram.messages set state = 'sending', claimed_by = 'a dead one', claimed_until = now()"
        " where key = 'lost'");
    drain_send_queue(fixture);
    CHECK(fixture.received_texts(ann) == text_list{"notice", "notice"});
    CHECK(fixture.received_texts(bob) == text_list{"cast"});
    CHECK(fixture.query_value(
              "select string_agg(key || ' ' || state, ', ' order by key) from telegram.messages"
              " where unconfirmed_at is not null") == "cast unconfirmed, lost unconfirmed, notice sent");
}

TEST_CASE("a message that may have arrived twice is not sent a third time")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann});
    fixture.call_sandbox_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "drop_after"}, {"count", 3}, {"path", "/sendMessage"}});
    add_to_send_queue(fixture, {make_notification_message(ann, "notice", "notice")});
    drain_send_queue(fixture);
    CHECK(fixture.received_texts(ann) == text_list{"notice", "notice"});
    CHECK(fixture.query_value("select state from telegram.messages where key = 'notice'") == "unconfirmed");
}

TEST_CASE("a Telegram outage loses no message")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann, bob, joe});
    // Three for each message, which is when one that Telegram itself fails at would be given up.
    fixture.call_sandbox_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "status_500"}, {"count", 9}, {"path", "/sendMessage"}});
    add_to_send_queue(
        fixture, {make_notification_message(ann, "1", "one"), make_notification_message(bob, "2", "two"),
                     make_notification_message(joe, "3", "three")});
    instance_options options;
    options.polls = false;
    options.attempt_count = 3;
    fixture.add_instance(options);
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.wait_until(
            [&] {
                return fixture.query_number("select count(*) from telegram.messages where done_at is null") ==
                       0;
            },
            40s);
    });
    CHECK(fixture.query_number("select count(*) from telegram.messages where state = 'sent'") == 3);
}

TEST_CASE("no message is used to probe whether Telegram is back")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann});
    std::vector<new_message> messages;
    for (std::int64_t i = 0; i < 15; ++i) {
        const auto chat_id = 7'100'000'000 + i;
        fixture.call_sandbox_control("POST", "telegram/users", {{"user", chat_id}});
        fixture.send_text_as_user(chat_id, "/start");
        messages.push_back(make_broadcast_message(chat_id, std::to_string(i), "cast"));
    }
    // Such a call has an unknown outcome; five in a row count as an outage.
    fixture.call_sandbox_control(
        "POST", "faults", {{"target", "telegram"}, {"kind", "bad_gateway_html"}, {"count", 9}});
    add_to_send_queue(fixture, messages);
    drain_send_queue(fixture, 1, {5, 0, 0}); // one call is over before the next begins
    const auto lost =
        fixture.query_number("select count(*) from telegram.messages where state = 'unconfirmed'");
    CHECK(lost >= 5);
    CHECK(lost < 8);
    CHECK(fixture.query_number("select count(*) from telegram.messages where state = 'sent'") == 15 - lost);
}

TEST_CASE("a message delayed in the evening is not sent during quiet hours")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann, bob});
    auto late = make_notification_message(ann, "late", "late");
    auto other = make_notification_message(bob, "other", "other");
    late.priority = other.priority = message_priority::notification;
    add_to_send_queue(fixture, {late, other});
    fixture.sql("update telegram.messages set quiet_from = now() - interval '1 minute',"
                " quiet_until = now() + interval '8 hours' where key = 'late'");
    instance_options sender;
    sender.polls = false;
    fixture.add_instance(sender);
    const auto count = [&](const std::string& condition) {
        return fixture.query_number("select count(*) from telegram.messages where " + condition);
    };
    fixture.run_scenario([&]() -> async::task<void> {
        co_await fixture.wait_until([&] { return count("done_at is not null") > 0; });
        CHECK(count("key = 'late' and state = 'waiting' and not_before = quiet_until") == 1);
        fixture.sql("update telegram.messages set quiet_until = quiet_until - interval '8 hours',"
                    " not_before = not_before - interval '8 hours' where key = 'late'");
        co_await fixture.wait_until([&] { return count("done_at is null") == 0; });
    });
    CHECK(fixture.received_texts(ann) == text_list{"late"});
    CHECK(fixture.received_texts(bob) == text_list{"other"});
}

TEST_CASE("only the last of several edits is applied, and a deleted message is sent again")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann});
    const auto change = [](const std::string& key, const std::string& text) {
        auto m = make_notification_message(ann, key, text);
        m.edited_message_key = "check";
        return m;
    };
    add_to_send_queue(fixture, {make_notification_message(ann, "check", "reading …")});
    add_to_send_queue(fixture, {change("1", "half")});
    add_to_send_queue(fixture, {change("2", "done")});
    drain_send_queue(fixture);
    CHECK(fixture.received_texts(ann) == text_list{"reading …", "done"});
    CHECK(fixture.query_value("select state from telegram.messages where key = '1'") == "dropped");

    add_to_send_queue(fixture, {change("3", "done")}); // as it is: no failure
    drain_send_queue(fixture);
    CHECK(fixture.query_value("select state from telegram.messages where key = '3'") == "sent");

    fixture.sql("update telegram.messages set message_id = 999999 where key = 'check'");
    add_to_send_queue(fixture, {change("4", "anew")});
    drain_send_queue(fixture);
    add_to_send_queue(fixture, {change("5", "changed")});
    drain_send_queue(fixture);
    const auto entries = fixture.telegram_log()["entries"];
    REQUIRE(entries.size() == 4);
    CHECK(entries[2]["action"] == "sent");
    CHECK(entries[3]["action"] == "edited");
    CHECK(entries[3]["message_id"] == entries[2]["message_id"]);
}

TEST_CASE("a group that became a supergroup is followed")
{
    sandbox_fixture fixture;
    const auto group = create_group_chat(fixture);
    const auto supergroup_id = fixture.call_sandbox_control(
        "POST", "telegram/groups/upgrade", {{"user", ann}, {"chat", group}})["chat"];
    add_to_send_queue(fixture, {make_notification_message(group, "1", "one")});
    drain_send_queue(fixture);
    add_to_send_queue(fixture, {make_notification_message(group, "2", "two")});
    drain_send_queue(fixture);
    CHECK(fixture.received_texts(supergroup_id.get<std::int64_t>()) == text_list{"one", "two"});
}

TEST_CASE("a sign-in link is encrypted while queued, arrives intact, and is then erased")
{
    sandbox_fixture fixture;
    start_chats(fixture, {ann});
    auto outgoing =
        make_notification_message(ann, "site/1", "Here is \"https://sealed.invalid/\" and your link");
    outgoing.content.rows = {
        {{"Open", button::kind::secret, "https://site.example/login/link?token=0123456789"}}};
    CHECK_THROWS_AS(add_to_send_queue(fixture, {outgoing}), std::logic_error);
    encrypt_message_secret(outgoing, &instance::keys());
    add_to_send_queue(fixture, {outgoing});
    const std::string dump_query = "select string_agg(m::text, '') from telegram.messages m";
    CHECK(!fixture.query_value(dump_query).contains("0123456789"));
    CHECK(fixture.query_number(
              "select count(*) from telegram.messages where secret_ciphertext is not null") == 1);

    drain_send_queue(fixture);
    CHECK(fixture.call_sandbox_control("GET", "telegram/chat?user=" + std::to_string(ann))
            .dump()
            .contains("https://site.example/login/link?token=0123456789"));
    CHECK(fixture.query_number(
              "select count(*) from telegram.messages where secret_ciphertext is not null") == 0);
    CHECK(fixture.query_number("select count(*) from telegram.messages where state = 'sent'") == 1);
}
