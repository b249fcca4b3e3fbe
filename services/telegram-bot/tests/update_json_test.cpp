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

namespace {

update message_with(const std::string& content)
{
    return parse_update(R"({"update_id":5,"message":{"message_id":7,"from":{"id":5,"first_name":"A"},
        "chat":{"id":5,"type":"private"},)" +
                        content + "}}");
}

} // namespace

TEST_CASE("a formatted message is read as its text, with its links, lists and tables")
{
    const auto read = message_with(R"("rich_message":{"blocks":[
        {"type":"heading","size":1,"text":"Урок\u0000 2"},
        {"type":"paragraph","text":["Why ",{"type":"bold","text":[{"type":"italic","text":"not"}," "]},
            {"type":"mathematical_expression","expression":"x^2"},
            {"type":"custom_emoji","custom_emoji_id":"1","alternative_text":"🤔"}," ",
            {"type":"url","text":"here","url":"https://example.org/a"}," ",
            {"type":"url","text":"https://example.org/b","url":"https://example.org/b"}]},
        {"type":"divider"},
        {"type":"pre","language":"python","text":"if x:\n    pass"},
        {"type":"list","items":[{"label":"1.","blocks":[{"type":"paragraph","text":"one"}]},
            {"label":"2.","has_checkbox":true,"is_checked":true,"blocks":[{"type":"paragraph","text":"two"}]}]},
        {"type":"table","caption":"Results","cells":[[{},{"text":"b"}],[{"text":"1"},{"text":"2"}]]},
        {"type":"details","summary":"More","blocks":[
            {"type":"blockquote","credit":"Ann","blocks":[{"type":"of_a_later_version","text":"quoted"}]}]}]})");
    CHECK(read.kind == update_kind::message);
    CHECK(read.text == "Урок 2\nWhy not x^2🤔 here (https://example.org/a) https://example.org/b\n"
                       "if x:\n    pass\n1. one\n☑ two\n | b\n1 | 2\nResults\nMore\nquoted\nAnn");
    CHECK_FALSE(read.is_caption);

    CHECK(message_with(
              R"("checklist":{"title":"Plan","tasks":[{"id":1,"text":"read","completed_by_user":{"id":5}},
        {"id":2,"text":"ask"}]})")
              .text == "Plan\n☑ read\n☐ ask");
}

TEST_CASE("the text around a formatted message's photo counts as a caption")
{
    const auto read = message_with(R"("rich_message":{"blocks":[{"type":"collage","blocks":[
        {"type":"photo","photo":[],"caption":{"text":"My error","credit":"me"}}]}]})");
    CHECK(read.text == "My error\nme");
    CHECK(read.is_caption);
}

TEST_CASE("content without text is a message, and a service message is not")
{
    for (const auto* content : {R"("rich_message":{"blocks":[{"type":"photo","photo":[]}]})",
             R"("rich_message":{"blocks":7})", R"("live_photo":{})", R"("widget":{})"})
    {
        CAPTURE(content);
        CHECK(message_with(content).kind == update_kind::message);
        CHECK(message_with(content).text.empty());
    }
    CHECK(message_with(R"("checklist_tasks_done":{})").kind != update_kind::message);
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
