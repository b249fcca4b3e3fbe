// Account linking in the bot, against a stub gateway. The gateway's own decisions are tested in
// services/web-gateway/tests/telegram_links_pgtest.cpp.
#include "clients/gateway_client.hpp"
#include "handlers/students/screens.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <map>

using namespace coursegate;
using namespace coursegate::telegram_bot;

namespace {

http::server_settings quiet_server_settings()
{
    http::server_settings s;
    s.access_log = false;
    return s;
}

struct chat_fixture : testkit::database
{
    boost::asio::io_context loop;
    std::map<std::string, http::response> responses; // by path; what is not here is 500
    std::vector<http::request> requests;
    http::server server{loop.get_executor(), quiet_server_settings(), gateway_routes()};
    http::client web{loop.get_executor()};
    db::pool db{loop.get_executor(), settings_as("telegram-bot")};
    texts::catalogue texts;
    std::optional<gateway_client> gateway;
    std::optional<bot_context> ctx;
    telegram_bot::bot our_bot{"main", 7, "course_bot", {}};
    std::int64_t updates = 0;

    chat_fixture()
    {
        testkit::run(loop, [&]() -> async::task<void> { co_await server.start(); });
        gateway_settings s{"http://127.0.0.1:" + std::to_string(server.port()), base::secret("token-of-bot")};
        gateway.emplace(web, std::move(s));
        ctx.emplace(bot_context{db, *gateway, texts, "https://watch.example.org", {our_bot}});
    }
    ~chat_fixture()
    {
        testkit::run(loop, [&]() -> async::task<void> { co_await server.stop(); });
    }

    std::vector<http::route> gateway_routes()
    {
        std::vector<http::route> out;
        for (const auto* path :
            {"/v1/telegram-links", "/v1/telegram-links/emails", "/v1/telegram-links/pages"})
            out.push_back({"POST", path, [this](http::request& request) -> async::task<http::response> {
                               requests.push_back(request);
                               const auto found = responses.find(request.path);
                               co_return found == responses.end() ? http::response::text(500, "")
                                                                  : found->second;
                           }});
        return out;
    }

    void stub_error(const std::string& path, int status, const std::string& slug)
    {
        responses[path] = http::response::error(status, slug, "No.");
    }

    update_context make_update(const std::string& language = "en")
    {
        update_context out{our_bot, {}, {}, {}, texts::localizer(texts, {language, "UTC"}), ""};
        out.update.id = ++updates;
        out.update.kind = update_kind::message;
        out.update.chat_id = out.update.from.id = 42;
        out.update.from.username = "ann";
        return out;
    }

    update_context text_update(
        const std::string& text, const std::string& step, const std::string& language = "en")
    {
        auto out = make_update(language);
        out.update.text = text;
        chat_prompt d;
        d.step = step;
        out.prompt = d;
        return out;
    }

    message run_handler(update_handler handler, const update_context& update)
    {
        const auto out = testkit::run(loop, [&]() -> async::task<response> { return handler(*ctx, update); });
        REQUIRE(out.replies.size() == 1);
        has_changed_prompt = !out.writes.empty();
        return out.replies[0].content;
    }

    bool has_changed_prompt = false; // the last response started or cleared a prompt
};

bool mentions(const std::string& text, const std::string& part)
{
    return text.contains(part);
}

// The values of all buttons, in order.
std::vector<std::string> button_values(const message& message)
{
    std::vector<std::string> out;
    for (const auto& row : message.rows)
        for (const auto& b : row)
            out.push_back(b.action == button::kind::contact ? "contact" : b.value);
    return out;
}

http::response link_options_response(
    const nlohmann::json& page, bool can_link_by_email, bool can_link_by_phone)
{
    nlohmann::json out;
    out["url"] = page;
    out["can_link_by_email"] = can_link_by_email;
    out["can_link_by_phone"] = can_link_by_phone;
    return http::response::json(201, out);
}

using list = std::vector<std::string>;

} // namespace

TEST_CASE("an unlinked user is offered the available linking methods")
{
    chat_fixture fixture;
    fixture.responses["/v1/telegram-links/pages"] = link_options_response(
        "https://watch.example.org/x?token=1", /*can_link_by_email=*/true, /*can_link_by_phone=*/true);
    const auto update = fixture.make_update();
    CHECK(button_values(fixture.run_handler(show_link_options, update)) ==
          list{"https://watch.example.org/x?token=1", "link_email", "link_phone", "courses"});
    REQUIRE(fixture.requests.size() == 1);
    CHECK(fixture.requests[0].headers.get("Authorization") == "Bearer token-of-bot");
    CHECK(fixture.requests[0].headers.get("Idempotency-Key") == update.idempotency_key());
    CHECK_FALSE(fixture.requests[0].headers.has("X-Actor"));
    const auto body = nlohmann::json::parse(fixture.requests[0].body);
    CHECK(body == nlohmann::json{{"telegram_id", 42}, {"bot", "course_bot"}});

    fixture.responses["/v1/telegram-links/pages"] =
        link_options_response(nullptr, /*can_link_by_email=*/false, /*can_link_by_phone=*/false);
    const auto alone = fixture.run_handler(show_link_options, fixture.make_update());
    CHECK(button_values(alone) == list{"courses"});
    CHECK(mentions(alone.html, "Ask the course author for an invite link"));

    auto in_group = fixture.make_update();
    in_group.update.is_group = true;
    CHECK(button_values(fixture.run_handler(show_link_options, in_group)) == list{"https://t.me/course_bot"});
    auto linked_update = fixture.make_update();
    linked_update.account.emplace();
    CHECK(mentions(fixture.run_handler(show_link_options, linked_update).html, "already linked"));
    CHECK(fixture.requests.size() == 2);

    fixture.responses["/v1/telegram-links/pages"] =
        http::response::json(201, {{"url", "https://watch.example.org/x"}, {"has_return_link", true}});
    const auto returned = fixture.run_handler(handle_start, fixture.make_update());
    CHECK(returned.html.starts_with("One step is left."));
    CHECK(button_values(returned).front() == "https://watch.example.org/x");
}

TEST_CASE("the bot asks for an email address and then its verification code, in the user's language")
{
    chat_fixture fixture;
    auto button_update = fixture.make_update("uk");
    button_update.update.kind = update_kind::button_pressed;
    button_update.update.data = "link_email";
    fixture.run_handler(show_link_options, button_update);
    CHECK(fixture.has_changed_prompt);

    CHECK(mentions(fixture.run_handler(handle_linking_input, fixture.text_update("anna", "link.email")).html,
        "The email address must contain an @"));
    fixture.responses["/v1/telegram-links/emails"] = http::response::json(202, {{"expires_at", "x"}});
    const auto sent = fixture.run_handler(
        handle_linking_input, fixture.text_update("a&b@example.org\u00A0", "link.email", "uk"));
    CHECK(mentions(sent.html, "a&amp;b@example.org"));
    CHECK(nlohmann::json::parse(fixture.requests.back().body).at("language") == "uk");
    CHECK(button_values(sent) == list{"link_resend", "link"});
    fixture.stub_error("/v1/telegram-links/emails", 429, "too_many_requests");
    CHECK(mentions(
        fixture.run_handler(handle_linking_input, fixture.text_update("a@example.org", "link.email")).html,
        "in an hour"));

    fixture.stub_error("/v1/telegram-links", 409, "wrong_code");
    CHECK(mentions(fixture.run_handler(handle_linking_input, fixture.text_update("1", "link.code")).html,
        "Incorrect code"));
    fixture.stub_error("/v1/telegram-links", 404, "proof_not_found");
    CHECK(button_values(fixture.run_handler(handle_linking_input, fixture.text_update("1", "link.code"))) ==
          list{"link_resend", "link"});
    fixture.responses["/v1/telegram-links"] =
        http::response::json(200, {{"user_id", "x"}, {"first_name", "Anna & Co"}, {"is_new", true}});
    const auto result =
        fixture.run_handler(handle_linking_input, fixture.text_update("1234 5678", "link.code"));
    CHECK(mentions(result.html, "Your account is linked, Anna &amp; Co"));
    CHECK(button_values(result) == list{"courses"});
    CHECK(nlohmann::json::parse(fixture.requests.back().body).at("code") == "1234 5678");
}

TEST_CASE("a link or a phone number verifies an account, and every rejection says what to do")
{
    chat_fixture fixture;
    auto by_link = fixture.make_update();
    by_link.argument = "link_5f0c";
    auto by_phone = fixture.make_update();
    by_phone.update.phone = "380501234567";
    auto linked_update = by_link;
    linked_update.account.emplace();
    auto button_update = fixture.make_update();
    button_update.update.kind = update_kind::button_pressed;
    button_update.update.data = "link_phone";
    CHECK(button_values(fixture.run_handler(show_link_options, button_update)) == list{"contact"});

    // Neither links anything before the user has seen whose account it is and who created it.
    fixture.responses["/v1/telegram-links"] =
        http::response::json(202, nlohmann::json::parse(R"({"question": "q1", "accounts": [
        {"name": "<Vera>", "email": "mine@bob.example", "made_by": "Bob, bob@example.net", "is_self_registered": false,
         "has_stepik": true, "purchases": ["<Go>"]}]})"));
    for (const auto& question :
        {fixture.run_handler(link_by_token, by_link), fixture.run_handler(link_by_phone, by_phone)})
    {
        CHECK(mentions(question.html, "&lt;Vera&gt;"));
        CHECK(mentions(question.html, "Created by Bob"));
        CHECK(mentions(question.html, "It is linked to Stepik. It has a purchase in “&lt;Go&gt;”."));
        CHECK(button_values(question) == list{"link_yes_q1", "link"});
    }
    for (const auto& call : fixture.requests)
        CHECK(nlohmann::json::parse(call.body).at("require_confirmation") == true);
    fixture.responses["/v1/telegram-links"] =
        http::response::json(200, {{"first_name", "Vera"}, {"is_new", true}});
    button_update.update.data = "link_yes_q1";
    CHECK(
        mentions(fixture.run_handler(show_link_options, button_update).html, "Your account is linked, Vera"));
    CHECK(nlohmann::json::parse(fixture.requests.back().body).at("question") == "q1");

    fixture.responses["/v1/telegram-links"] =
        http::response::json(202, nlohmann::json::parse(R"({"question": "q2",
        "accounts": [{"name": "Max"}, {"name": "Vera"}], "ending_sign_in_methods": ["email", "google"]})"));
    CHECK(mentions(
        fixture.run_handler(link_by_token, linked_update).html, "will stop working: Email, Google."));

    fixture.stub_error("/v1/telegram-links", 404, "proof_not_found");
    CHECK(mentions(fixture.run_handler(link_by_token, by_link).html, "already used"));
    CHECK(nlohmann::json::parse(fixture.requests.back().body).at("token") == "5f0c");
    CHECK(button_values(fixture.run_handler(link_by_token, linked_update)) == list{"link_other"});
    CHECK(mentions(fixture.run_handler(link_by_token, by_link).html, "sign in again"));
    CHECK(
        mentions(fixture.run_handler(link_by_phone, by_phone).html, "No new student has this phone number"));
    CHECK(nlohmann::json::parse(fixture.requests.back().body).at("phone") == "380501234567");
    fixture.stub_error("/v1/telegram-links", 409, "duplicate");
    CHECK(mentions(fixture.run_handler(link_by_token, linked_update).html, "Merge them"));
    CHECK(button_values(fixture.run_handler(link_by_token, linked_update)) ==
          list{"link_other", "https://watch.example.org/profile/identities", "courses"});
    fixture.stub_error("/v1/telegram-links", 409, "has_another_account");
    CHECK(mentions(
        fixture.run_handler(link_by_phone, by_phone).html, "linked to a different Telegram account"));

    // Wrong settings and an unavailable gateway are not user errors, so the update is retried.
    fixture.stub_error("/v1/telegram-links", 401, "unauthorized");
    CHECK_THROWS_AS(fixture.run_handler(link_by_token, by_link), base::dependency_down);
    fixture.responses.clear();
    CHECK_THROWS_AS(fixture.run_handler(link_by_token, by_link), base::dependency_down);
}
