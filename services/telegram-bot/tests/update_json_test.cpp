#include "clients/update_json.hpp"

#include <catch2/catch.hpp>

#include <stdexcept>

using namespace coursegate::telegram_bot;

TEST_CASE("a message, a pressed button, a blocked bot and a moved group are understood")
{
    const auto reply = parse_update(R"({"update_id":5,"message":{"message_id":7,"date":1,"text":"/start x",
        "from":{"id":9007199254740993,"is_bot":false,"first_name":"Ann","username":"ann","language_code":"uk"},
        "chat":{"id":9007199254740993,"type":"private"}}})");
    CHECK(reply.kind == update_kind::message);
    CHECK(reply.chat_id == 9007199254740993);
    CHECK(reply.from.language_code == "uk");
    CHECK(reply.text == "/start x");
    CHECK_FALSE(reply.is_group);

    const auto pressed = parse_update(R"({"update_id":6,"callback_query":{"id":"123","data":"lesson_1",
        "from":{"id":5,"is_bot":false,"first_name":"B"},
        "message":{"message_id":70,"date":0,"chat":{"id":-100,"type":"supergroup"}}}})");
    CHECK(pressed.kind == update_kind::button_pressed);
    CHECK(pressed.query_id == "123");
    CHECK(pressed.message_id == 70);
    CHECK(pressed.chat_id == -100);
    CHECK(pressed.is_group);

    const auto blocked = parse_update(R"({"update_id":7,"my_chat_member":{"chat":{"id":5,"type":"private"},
        "from":{"id":5,"first_name":"B"},"new_chat_member":{"status":"kicked"}}})");
    CHECK(blocked.kind == update_kind::blocked);

    const auto moved = parse_update(R"({"update_id":8,"message":{"message_id":1,"migrate_to_chat_id":-1005,
        "chat":{"id":-5,"type":"group"},"from":{"id":5,"first_name":"B"}}})");
    CHECK(moved.kind == update_kind::chat_migrated);
    CHECK(moved.migrated_to_chat_id == -1005);
}

TEST_CASE("only one's own phone number counts")
{
    const auto shared = [](const std::string& card) {
        return parse_update(R"({"update_id":5,"message":{"message_id":7,"from":{"id":5,"first_name":"A"},
            "chat":{"id":5,"type":"private"},"contact":)" +
                            card + "}}");
    };
    CHECK(shared(R"({"phone_number":"+7 900 111-22-33","user_id":5})").phone == "79001112233");
    CHECK_FALSE(shared(R"({"phone_number":"+79001112233","user_id":6})").phone);
    CHECK_FALSE(shared(R"({"phone_number":"+79001112233"})").phone);
}

TEST_CASE("a photo is a message without text, and service messages are ignored")
{
    const auto with = [](const std::string& fields) {
        return parse_update(R"({"update_id":5,"message":{"message_id":7,"from":{"id":5,"first_name":"A"},
            "chat":{"id":5,"type":"private"},)" +
                            fields + "}}");
    };
    const auto photo = with(R"("photo":[{"file_id":"x"}],"caption":"look","media_group_id":"13")");
    CHECK(photo.kind == update_kind::message);
    CHECK(photo.text == "look");
    CHECK(photo.is_caption);
    CHECK(with(R"("document":{"file_id":"x"},"caption":"log")").text == "log");
    CHECK(photo.album == "13");
    CHECK(with(R"("voice":{"file_id":"x"})").kind == update_kind::message);
    CHECK(with(R"("pinned_message":{"message_id":6})").kind == update_kind::other);
    CHECK(with(R"("new_chat_members":[{"id":6}])").kind == update_kind::other);
}

TEST_CASE("unknown update kinds are ignored, and invalid updates are rejected")
{
    CHECK(parse_update(R"({"update_id":5,"poll":{"id":"1"}})").kind == update_kind::other);
    CHECK(parse_update(R"({"update_id":5,"message":"?"})").kind == update_kind::other);
    CHECK(parse_update(R"({"update_id":5,"message":{"message_id":1,"chat":7}})").kind == update_kind::other);
    CHECK_THROWS_AS(parse_update("[]"), std::invalid_argument);
    CHECK_THROWS_AS(parse_update("{}"), std::invalid_argument);
    CHECK_THROWS_AS(parse_update(R"({"update_id":5)"), std::invalid_argument);
    CHECK_THROWS_AS(parse_updates(R"({"ok":true,"result":{}})"), std::invalid_argument);

    const auto updates =
        parse_updates(R"({"ok":true,"result":[{"update_id":1,"x":"a\n\"б"},{"update_id":2}]})");
    REQUIRE(updates.size() == 2);
    CHECK(updates[0].json == R"({"update_id":1,"x":"a\n\"б"})");
}
