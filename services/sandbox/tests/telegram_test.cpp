#include "coursegate/async/task_group.hpp"
#include "coursegate/base/encoding.hpp"
#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>
#include <openssl/evp.h>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

// A user who has already written to the bot, which has received that update.
struct chat_fixture : sandbox_fixture
{
    chat_fixture()
    {
        call_control(
            "POST", "telegram/users", {{"user", ann}, {"first_name", "Ann"}, {"phone", "79001112233"}});
        // Where Telegram waits for seconds, a test does not.
        call_control("PUT", "settings", {{"telegram_time_scale", 100}, {"telegram_chat_at_once", 100}});
        send_as_user("/start");
        next = get_updates().value["result"][0]["update_id"].get<std::int64_t>() + 1;
        get_updates(next);
    }

    test_response send_as_user(const std::string& text)
    {
        return call_control("POST", "telegram/send", {{"user", ann}, {"text", text}});
    }
    test_response get_updates(std::int64_t offset = 0, json extra_fields = json::object())
    {
        clock.advance(1s); // avoids the throttle on calls with the same offset
        extra_fields["offset"] = offset;
        return call_bot("getUpdates", extra_fields);
    }
    std::vector<std::string> get_update_texts(std::int64_t offset, const json& extra_fields = json::object())
    {
        std::vector<std::string> out;
        const auto response = get_updates(offset, extra_fields);
        for (const auto& u : response.value.at("result"))
            out.push_back(u.at("message").at("text"));
        return out;
    }
    test_response send_as_bot(const std::string& text, json extra_fields = json::object())
    {
        extra_fields["chat_id"] = ann;
        extra_fields["text"] = text;
        return call_bot("sendMessage", extra_fields);
    }
    std::string error_of(const std::string& method, const json& body)
    {
        const auto response = call_bot(method, body);
        CHECK(response.status == response.value.value("error_code", 200));
        return response.value.value("description", "");
    }

    std::int64_t next = 0;
};

using strings = std::vector<std::string>;

json one_button_keyboard(const json& button)
{
    return {{"inline_keyboard", json::array({json::array({button})})}};
}
const json pick{{"reply_markup", one_button_keyboard({{"text", "A"}, {"callback_data", "a"}})}};

} // namespace

TEST_CASE("updates are redelivered until the bot confirms them")
{
    chat_fixture sandbox;
    sandbox.send_as_user("one");
    sandbox.send_as_user("two");
    sandbox.send_as_user("three");
    const auto updates = sandbox.get_updates().value["result"];
    REQUIRE(updates.size() == 3);
    const auto& message = updates[0]["message"];
    CHECK(updates[0]["update_id"] == sandbox.next);
    CHECK(message["from"]["id"] == ann);
    CHECK(message["from"]["is_bot"] == false);
    CHECK(message["chat"] == json{{"id", ann}, {"first_name", "Ann"}, {"type", "private"}});
    CHECK(message["date"] == 1767323045 + 2);

    CHECK(sandbox.get_update_texts(0, {{"limit", 0}}) == strings{"one"});         // at least 1
    CHECK(sandbox.get_update_texts(sandbox.next + 1) == strings{"two", "three"}); // "one" is confirmed …
    CHECK(sandbox.get_update_texts(0) == strings{"two", "three"});                // … permanently
    // An offset far beyond the newest update confirms nothing.
    CHECK(sandbox.get_update_texts(sandbox.next + 100'000) == strings{"two", "three"});
    CHECK(sandbox.get_update_texts(-1) == strings{"three"}); // only the newest is kept
    CHECK(sandbox.get_update_texts(0) == strings{"three"});

    // Confirmed even where the response is lost.
    sandbox.call_control("POST", "faults",
        {{"target", "telegram"}, {"kind", "drop_after"}, {"count", 1}, {"path", "/getUpdates"}});
    CHECK_FALSE(sandbox.get_updates(sandbox.next + 3).arrived);
    CHECK(sandbox.get_update_texts(0).empty());
}

TEST_CASE("a bot that keeps polling the same offset is throttled")
{
    chat_fixture sandbox;
    sandbox.send_as_user("one");
    sandbox.send_as_user("two");
    sandbox.clock.advance(1s);
    const auto poll = [&](std::int64_t offset) {
        return sandbox.call_bot("getUpdates", {{"offset", offset}}).value["result"].size();
    };
    CHECK(poll(sandbox.next) == 2);
    CHECK(poll(sandbox.next) == 1); // the same offset again within half a second gets one update
    CHECK(poll(sandbox.next + 1) == 1);
    const auto began = std::chrono::steady_clock::now();
    CHECK(poll(sandbox.next + 2) == 0);
    CHECK(poll(sandbox.next + 2) == 0); // within 3 seconds: it waits them out
    CHECK(std::chrono::steady_clock::now() - began >= 30ms);
}

TEST_CASE("a long poll ends with the first update, or by another call")
{
    chat_fixture sandbox;
    const auto poll = [&](int timeout) {
        auto request = sandbox.make_request("POST", sandbox_fixture::bot_method_path("getUpdates"),
            "offset=" + std::to_string(sandbox.next) + "&timeout=" + std::to_string(timeout));
        request.headers.set("Content-Type", "application/x-www-form-urlencoded");
        return request;
    };
    // What the waiting call says when `then` happens.
    const auto interrupted = [&](const std::function<async::task<void>()>& then) {
        return testkit::run(sandbox.loop, [&]() -> async::task<sandbox_fixture::test_response> {
            sandbox_fixture::test_response out;
            async::task_group side(sandbox.loop.get_executor());
            side.spawn("poll", [&]() -> async::task<void> { out = co_await sandbox.send_async(poll(99)); });
            const auto& state = sandbox.state.messenger.find_bot(telegram::messenger::first_bot)->polling;
            const auto is_waiting = [&] { return state.waiting != 0; };
            const bool waits = co_await testkit::eventually_async(5s, is_waiting);
            CHECK(waits);
            co_await then();
            co_await side.close(/*cancel=*/false);
            co_return out;
        });
    };

    const auto received = interrupted([&]() -> async::task<void> {
        const auto& account = *sandbox.state.find_telegram_account(ann);
        sandbox.state.messenger.send_user_message(
            sandbox.state.messenger.ensure_private_chat(
                account, *sandbox.state.messenger.find_bot(telegram::messenger::first_bot)),
            account, "now");
        co_return;
    });
    CHECK(received.value["result"][0]["message"]["text"] == "now");
    ++sandbox.next;

    sandbox.clock.advance(1s);
    const auto second = interrupted([&]() -> async::task<void> {
        const auto other = co_await sandbox.send_async(poll(1));
        CHECK(other.value["result"].empty());
    });
    CHECK(second.status == 409);
    CHECK(second.value["description"] ==
          "Conflict: terminated by other getUpdates request; make sure that only one bot "
          "instance is running");

    sandbox.clock.advance(1s);
    const auto hooked = interrupted([&]() -> async::task<void> {
        const auto set = co_await sandbox.send_async(sandbox.make_request(
            "GET", sandbox_fixture::bot_method_path("setWebhook?url=http%3A%2F%2F127.0.0.1%3A9")));
        CHECK(set.value["description"] == "Webhook was set");
    });
    CHECK(hooked.value["description"] == "Conflict: terminated by setWebhook request");
    CHECK(sandbox.error_of("getUpdates", json::object()) ==
          "Conflict: can't use getUpdates method while webhook is "
          "active; use deleteWebhook to delete the webhook first");
}

TEST_CASE("updates expire: a pressed button after 150 seconds, a message after a day")
{
    chat_fixture sandbox;
    const auto sent = sandbox.send_as_bot("pick", pick);
    REQUIRE(sent.status == 200);
    sandbox.send_as_user("hello");
    sandbox.call_control("POST", "telegram/press",
        {{"user", ann}, {"message", sent.value["result"]["message_id"]}, {"data", "a"}});
    sandbox.clock.advance(148s);
    CHECK(sandbox.get_updates().value["result"].size() == 2);
    sandbox.clock.advance(2s);
    CHECK(sandbox.get_update_texts(0) == strings{"hello"});
    sandbox.clock.advance(24h);
    CHECK(sandbox.get_update_texts(0).empty());
}

TEST_CASE("a bot may send its arguments in any supported encoding")
{
    chat_fixture sandbox;
    const auto id = std::to_string(ann);
    const auto text_of = [](const sandbox_fixture::test_response& response) {
        return response.value["result"].value("text", response.body);
    };
    CHECK(text_of(sandbox.send("GET",
              sandbox_fixture::bot_method_path("SENDMESSAGE?chat_id=" + id + "&text=a%20b"))) == "a b");
    CHECK(text_of(sandbox.send("POST", sandbox_fixture::bot_method_path("test/sendMessage"),
              "chat_id=" + id +
                  "&text=x&reply_markup=%7B%22inline_keyboard%22%3A%5B%5B%7B%22text%22%3A%22A%22%2C%22url%22%"
                  "3A%22x.org%22%7D%5D%5D%7D",
              {{"Content-Type", "application/x-www-form-urlencoded"}})) == "x");
    CHECK(text_of(sandbox.send("POST", sandbox_fixture::bot_method_path(""),
              R"({"method":"sendMessage","chat_id":")" + id + R"(","text":"in the body"})",
              {{"Content-Type", "application/json; charset=utf-8"}})) == "in the body");

    // Loose headers, a file named by another field.
    const auto png = "\x89PNG\r\n\x1A\n" + std::string("\0\0\0\rIHDR\0\0\0\x02\0\0\0\x03", 16);
    const auto photo = sandbox.send("POST", sandbox_fixture::bot_method_path("sendPhoto"),
        "--b\r\ncontent-disposition:form-data;name=\"chat_id\"\r\n\r\n" + id +
            "\r\n--b\r\ncontent-disposition:form-data;name=\"photo\"\r\n\r\nattach://one\r\n--b\r\n"
            "content-disposition:form-data;name=\"one\";filename=a.png\r\ncontent-type:image/png\r\n\r\n" +
            png + "\r\n--b--\r\n",
        {{"Content-Type", "multipart/form-data; boundary=b"}});
    REQUIRE(photo.status == 200);
    const auto size = photo.value["result"]["photo"][0];
    CHECK(size["width"] == 2);
    CHECK(size["height"] == 3);
    CHECK(sandbox.call_bot("sendPhoto", {{"chat_id", ann}, {"photo", size["file_id"]}, {"caption", "again"}})
              .value["result"]["caption"] == "again");
    const auto file = sandbox.call_bot("getFile", {{"file_id", size["file_id"]}})
                          .value["result"]["file_path"]
                          .get<std::string>();
    CHECK(sandbox.send("GET", "/file/bot" + std::string(telegram::messenger::first_bot_token) + "/" + file)
              .body == png);
    const auto shown =
        sandbox.call_control("GET", "calls").body + sandbox.call_control("GET", "counters").body;
    CHECK(!shown.contains("known-to-everyone"));
}

TEST_CASE("invalid bot calls get Telegram's error messages")
{
    chat_fixture sandbox;
    const auto send = [&](json extra_fields) {
        json body{{"chat_id", ann}, {"text", "x"}};
        body.update(extra_fields);
        return sandbox.error_of("sendMessage", body);
    };
    const auto button = [&](const json& b) { return send({{"reply_markup", one_button_keyboard(b)}}); };
    std::string ukrainian;
    for (int i = 0; i < 4096; ++i)
        ukrainian += "ї"; // 8192 bytes, 4096 characters
    CHECK(send({{"text", ukrainian}}).empty());
    CHECK(send({{"text", ukrainian + "!"}}) == "Bad Request: message is too long");
    CHECK(send({{"text", ""}}) == "Bad Request: message text is empty");
    CHECK(send({{"text", "  "}}) == "Bad Request: text must be non-empty");
    CHECK(send({{"chat_id", ""}}) == "Bad Request: chat_id is empty");
    CHECK(send({{"chat_id", 5}}) == "Bad Request: chat not found");
    CHECK(send({{"parse_mode", "odd"}}) == "Bad Request: unsupported parse_mode");
    CHECK(send({{"parse_mode", "html"}, {"text", "<b>"}}) ==
          "Bad Request: can't parse entities: Can't find end tag corresponding to start tag \"b\"");
    CHECK(send({{"entities", json::array({json{{"type", "bold"}, {"offset", 100}, {"length", 1}}})}}) ==
          "Bad Request: entity begins after the end of the text at UTF-16 offset 100");
    CHECK(send({{"reply_parameters", {{"message_id", 999}}}}) ==
          "Bad Request: message to be replied not found");
    CHECK(
        button({{"text", "A"}}) ==
        "Bad Request: can't parse inline keyboard button: Text buttons are unallowed in the inline keyboard");
    CHECK(button({{"callback_data", "a"}}) ==
          "Bad Request: can't parse inline keyboard button: Can't find field \"text\"");
    CHECK(button({{"text", "A"}, {"callback_data", std::string(64, 'x')}}).empty());
    CHECK(button({{"text", "A"}, {"callback_data", std::string(65, 'x')}}) ==
          "Bad Request: BUTTON_DATA_INVALID");
    CHECK(button({{"text", "A"}, {"url", "not-a-url"}}) ==
          "Bad Request: inline keyboard button URL 'not-a-url' is invalid: Wrong HTTP URL");
    CHECK(button({{"text", "A"}, {"pay", true}}) == "Bad Request: BUTTON_TYPE_INVALID");
    CHECK(button({{"text", "A"}, {"web_app", {{"url", "http://127.0.0.1:1/app"}}}}).empty());
    sandbox.call_control("PUT", "settings", {{"telegram_local", false}});
    CHECK(button({{"text", "A"}, {"web_app", {{"url", "http://127.0.0.1:1/app"}}}}) ==
          "Bad Request: inline keyboard button Web App URL 'http://127.0.0.1:1/app' is invalid: Only HTTPS "
          "links are allowed");
    CHECK(sandbox.error_of("setWebhook", {{"url", "http://x.org"}}) ==
          "Bad Request: bad webhook: An HTTPS URL must be provided for webhook");
    CHECK(sandbox.error_of("setWebhook", {{"url", "https://x.org:81"}}) ==
          "Bad Request: bad webhook: Webhook can be set up only on ports 80, 88, 443 or 8443");
    CHECK(sandbox.error_of("setWebhook", {{"url", "https://x.org"}, {"secret_token", "a b"}}) ==
          "Bad Request: secret token contains unallowed characters");

    CHECK(sandbox.error_of("sendVenue", json::object()) == "Not Found: method not found");
    CHECK(sandbox.send("POST", "/bot1:unknown/getMe").value["description"] == "Unauthorized");
    CHECK(sandbox.send("POST", "/botnone/getMe").value["description"] ==
          "Unauthorized: invalid token specified");
    CHECK(sandbox.error_of("deleteMessage", {{"chat_id", ann}, {"message_id", 999}}) ==
          "Bad Request: message to delete not found");
}

TEST_CASE("messages are edited and deleted, and the ledger knows when")
{
    chat_fixture sandbox;
    const auto id = sandbox.send_as_bot("one").value["result"]["message_id"];
    const json to{{"chat_id", ann}, {"message_id", id}};
    auto edit = to;
    edit["text"] = "two";
    const auto edited = sandbox.call_bot("editMessageText", edit).value["result"];
    CHECK(edited["text"] == "two");
    CHECK(edited.contains("edit_date"));
    CHECK(sandbox.error_of("editMessageText", edit).starts_with("Bad Request: message is not modified: "));
    auto marked = to;
    marked.update(pick);
    CHECK(sandbox.call_bot("editMessageReplyMarkup", marked)
              .value["result"]["reply_markup"]["inline_keyboard"][0][0]["text"] == "A");
    CHECK(sandbox.call_bot("deleteMessage", to).value["result"] == true);
    CHECK(sandbox.error_of("editMessageText", edit) == "Bad Request: message to edit not found");

    const auto ledger = sandbox.call_control("GET", "telegram/ledger?chat=" + std::to_string(ann)).value;
    strings actions;
    for (const auto& e : ledger["entries"])
        actions.push_back(e["action"].get<std::string>() + " " + e["text"].get<std::string>());
    CHECK(actions == strings{"sent one", "edited two", "edited two", "deleted "});
    CHECK(ledger["max"]["to_chat_in_a_second"] == 3);
}

TEST_CASE("a pressed button is answered in time, or not at all")
{
    chat_fixture sandbox;
    const auto sent = sandbox.send_as_bot("pick", pick);
    const auto press = [&] {
        return sandbox
            .call_control("POST", "telegram/press",
                {{"user", ann}, {"message", sent.value["result"]["message_id"]}, {"row", 0}})
            .value["press"];
    };
    const auto id = press();
    const auto query = sandbox.get_updates().value["result"][0]["callback_query"];
    CHECK(query["id"] == id);
    CHECK(query["data"] == "a");
    CHECK(query["message"]["text"] == "pick");
    CHECK(query["chat_instance"].is_string());
    CHECK(sandbox
              .call_bot("answerCallbackQuery",
                  {{"callback_query_id", id}, {"text", "Well done"}, {"show_alert", true}})
              .value["result"] == true);
    const auto seen = sandbox.call_control("GET", "telegram/presses/" + id.get<std::string>()).value;
    CHECK(seen["text"] == "Well done");
    CHECK(seen["alert"] == true);

    const auto late = press();
    sandbox.clock.advance(15s);
    CHECK(sandbox.error_of("answerCallbackQuery", {{"callback_query_id", late}}) ==
          "Bad Request: query is too old and response timeout expired or query ID is invalid");
}

TEST_CASE("a bot over the rate limit gets a retry_after, which is enforced")
{
    chat_fixture sandbox;
    sandbox.call_control("PUT", "settings", {{"telegram_time_scale", 1}, {"telegram_chat_at_once", 2}});
    CHECK(sandbox.send_as_bot("one").status == 200);
    CHECK(sandbox.send_as_bot("two").status == 200);
    const auto refused = sandbox.send_as_bot("three");
    CHECK(refused.status == 429);
    CHECK(refused.headers.get("Retry-After") == "1");
    CHECK(refused.value["description"] == "Too Many Requests: retry after 1");
    CHECK(refused.value["parameters"]["retry_after"] == 1);
    sandbox.clock.advance(500ms);
    CHECK(sandbox.send_as_bot("too early").status == 429);
    sandbox.clock.advance(1s);
    CHECK(sandbox.send_as_bot("three").status == 200);
    const auto ledger = sandbox.call_control("GET", "telegram/ledger").value;
    CHECK(ledger["refused"] == 2);
    CHECK(ledger["early_retries"] == 1);

    // The bot's own limit: 30 a second, here twenty times as fast.
    sandbox.call_control("PUT", "settings", {{"telegram_time_scale", 20}, {"telegram_chat_per_second", 0}});
    const auto burst = [&] {
        int taken = 0;
        while (sandbox.send_as_bot("x").status == 200)
            ++taken;
        return taken;
    };
    sandbox.clock.advance(1s);
    CHECK(burst() == 30 + 150); // allows a quarter of a second of network delay
    sandbox.clock.advance(50ms);
    CHECK(burst() == 30);
}

TEST_CASE("people block bots, leave Telegram, and have to speak first")
{
    chat_fixture sandbox;
    // The next free id.
    CHECK(sandbox.call_control("POST", "telegram/users", {{"first_name", "Bob"}}).value["user"] == bob);
    CHECK(
        sandbox.error_of("sendMessage", {{"chat_id", bob}, {"text", "x"}}) == "Bad Request: chat not found");

    sandbox.call_control("POST", "telegram/block", {{"user", ann}});
    CHECK(sandbox.error_of("sendMessage", {{"chat_id", ann}, {"text", "x"}}) ==
          "Forbidden: bot was blocked by the user");
    const auto published = sandbox.get_updates().value["result"][0]["my_chat_member"];
    CHECK(published["old_chat_member"]["status"] == "member");
    CHECK(published["new_chat_member"]["status"] == "kicked");
    CHECK(sandbox.send_as_user("x").status == 409);
    sandbox.call_control("POST", "telegram/block", {{"user", ann}, {"blocked", false}});
    CHECK(sandbox.send_as_bot("back").status == 200);
    sandbox.call_control("POST", "telegram/users", {{"user", ann}, {"deactivated", true}});
    CHECK(sandbox.error_of("sendMessage", {{"chat_id", ann}, {"text", "x"}}) ==
          "Forbidden: user is deactivated");
}

TEST_CASE("in a group a bot gets only messages meant for it; a group can be upgraded")
{
    chat_fixture sandbox;
    const auto group =
        sandbox.call_control("POST", "telegram/groups", {{"user", ann}, {"title", "Class"}}).value["chat"];
    CHECK(sandbox.get_updates(sandbox.next).value["result"].size() == 2); // it was added, in two ways
    const auto write = [&](const std::string& text, const json& to) {
        return sandbox.call_control("POST", "telegram/send", {{"user", ann}, {"chat", to}, {"text", text}});
    };
    write("among ourselves", group);
    write("/help@another_bot", group);
    write("/help", group);
    CHECK(sandbox.get_update_texts(sandbox.next + 2) == strings{"/help"});
    const json app{{"text", "A"}, {"web_app", {{"url", "https://x.org"}}}};
    CHECK(sandbox.error_of("sendMessage",
              {{"chat_id", group}, {"text", "x"}, {"reply_markup", one_button_keyboard(app)}}) ==
          "Bad Request: BUTTON_TYPE_INVALID");

    const auto moved =
        sandbox.call_control("POST", "telegram/groups/upgrade", {{"user", ann}, {"chat", group}})
            .value["chat"];
    const auto refused = sandbox.call_bot("sendMessage", {{"chat_id", group}, {"text", "x"}});
    CHECK(refused.status == 400);
    CHECK(refused.value["description"] == "Bad Request: group chat was upgraded to a supergroup chat");
    CHECK(refused.value["parameters"]["migrate_to_chat_id"] == moved);
    CHECK(sandbox.call_bot("sendMessage", {{"chat_id", moved}, {"text", "x"}})
              .value["result"]["chat"]["type"] == "supergroup");
    sandbox.call_control("POST", "telegram/groups/remove", {{"user", ann}, {"chat", moved}});
    CHECK(sandbox.error_of("sendMessage", {{"chat_id", moved}, {"text", "x"}}) ==
          "Forbidden: bot was kicked from the supergroup chat");
}

TEST_CASE("a phone shows keyboards, commands and the menu, and sees changes at once")
{
    chat_fixture sandbox;
    const auto user = sandbox.add_students(1)[0] + world::telegram_offset; // students have accounts
    const auto phone = [&](const std::string& extra_query = {}) {
        return sandbox.call_control("GET", "telegram/chat?user=" + std::to_string(user) + extra_query).value;
    };
    CHECK(phone()["messages"].empty());
    sandbox.call_control("POST", "telegram/send", {{"user", user}, {"text", "/start"}});
    const auto help = [](const std::string& text) {
        return json::array({json{{"command", "help"}, {"description", text}}});
    };
    sandbox.call_bot("setMyCommands", {{"commands", help("Help")}});
    sandbox.call_bot("setMyCommands", {{"commands", help("Помощь")}, {"language_code", "ru"}});
    sandbox.call_bot("setChatMenuButton",
        {{"menu_button",
            {{"type", "web_app"}, {"text", "Open"}, {"web_app", {{"url", "https://x.org/app"}}}}}});
    const json number{{"text", "My number"}, {"request_contact", true}};
    const json keyboard{{"keyboard", json::array({json::array({number})})}, {"one_time_keyboard", true}};
    sandbox.call_bot(
        "sendMessage", {{"chat_id", user}, {"text", "Who are you?"}, {"reply_markup", keyboard}});
    const auto seen = phone();
    CHECK(seen["commands"][0]["description"] == "Помощь");
    CHECK(seen["menu_button"]["web_app"]["url"] == "https://x.org/app");
    CHECK(seen["keyboard"]["rows"][0][0]["request_contact"] == true);
    sandbox.call_control("POST", "telegram/contact", {{"user", user}});
    CHECK(phone()["keyboard"].is_null());
    const auto contact = sandbox.get_updates(sandbox.next + 1).value["result"][0]["message"]["contact"];
    CHECK(contact["user_id"] == user);
    CHECK(contact["phone_number"].get<std::string>().starts_with("799"));

    const auto others = sandbox.add_students(2);
    CHECK(sandbox
              .call_control("POST", "telegram/send-many",
                  {{"users", {others[0] + world::telegram_offset, 1}}, {"text", "x"}})
              .value["field"] == "user"); // and nobody wrote
    CHECK(sandbox
              .call_control("POST", "telegram/send-many",
                  {{"users", {others[0] + world::telegram_offset, others[1] + world::telegram_offset}},
                      {"text", "x"}})
              .value["sent"] == 2);
    CHECK(sandbox.get_update_texts(sandbox.next + 2) == strings{"x", "x"});

    const auto changes = phone()["changes"].get<std::string>();
    const auto began = std::chrono::steady_clock::now();
    CHECK(phone("&wait=60&after=" + changes)["changes"] == changes); // nothing new
    CHECK(std::chrono::steady_clock::now() - began >= 60ms);
    sandbox.call_bot("sendChatAction", {{"chat_id", user}, {"action", "typing"}});
    CHECK(phone("&after=" + changes)["action"] == "typing");
}

TEST_CASE("a launch of a Mini App is signed with the bot's token, and for third parties")
{
    chat_fixture sandbox;
    const auto text =
        sandbox.call_control("POST", "telegram/init-data", {{"user", ann}, {"start_param", "a b"}})
            .value["init_data"]
            .get<std::string>();
    std::map<std::string, std::string> fields;
    const auto query = http::query::parse(text);
    for (const auto& [name, value] : query.all())
        fields[name] = value;
    CHECK(json::parse(fields["user"])["id"] == ann);
    CHECK(fields["start_param"] == "a b");
    const auto lines = [&] {
        std::string out;
        for (const auto& [name, value] : fields)
            out += (out.empty() ? "" : "\n") + name + "=" + value;
        return out;
    };
    const auto hash = fields.extract("hash").mapped();
    const auto secret = base::hmac_sha256("WebAppData", telegram::messenger::first_bot_token);
    CHECK(hash == base::to_hex(base::hmac_sha256(secret, lines())));

    const auto signature = base::from_base64(fields.extract("signature").mapped()).value();
    const auto hex =
        sandbox.call_control("GET", "telegram/bots").value["signature_public_key"].get<std::string>();
    std::string key;
    for (std::size_t i = 0; i < hex.size(); i += 2)
        key += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
    const auto bytes = [](const std::string& s) { return reinterpret_cast<const unsigned char*>(s.data()); };
    const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> public_key{
        EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, bytes(key), key.size()), &EVP_PKEY_free};
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context{EVP_MD_CTX_new(), &EVP_MD_CTX_free};
    const auto signed_text = std::to_string(telegram::messenger::first_bot) + ":WebAppData\n" + lines();
    REQUIRE(EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, public_key.get()) == 1);
    CHECK(EVP_DigestVerify(context.get(), bytes(signature), signature.size(), bytes(signed_text),
              signed_text.size()) == 1);
}
