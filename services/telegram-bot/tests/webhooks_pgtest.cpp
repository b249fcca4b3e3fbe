#include "coursegate/base/encoding.hpp"
#include "coursegate/http/server.hpp"
#include "handlers/delivery/bot_profile_sync.hpp"
#include "handlers/delivery/webhooks.hpp"
#include "sandbox_fixture.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::test;
using text_list = std::vector<std::string>;

namespace {

profile_settings sample_profile()
{
    profile_settings s;
    s.commands = {{"help", texts::say("Sign in")}};
    s.retry_interval = 100ms;
    return s;
}

} // namespace

TEST_CASE("a bot profile is set in three languages, and an invalid token is reported without stopping the "
          "daemon")
{
    sandbox_fixture p;
    auto& good = p.add_instance();
    instance_options w;
    w.token = "8090000001:wrong";
    w.polls = false;
    auto& bad = p.add_instance(w);
    bot_profile mine(p.loop.get_executor(), good.ctx, good.telegram, sample_profile());
    bot_profile other(p.loop.get_executor(), bad.ctx, bad.telegram, sample_profile());
    p.run_scenario([&]() -> async::task<void> {
        co_await mine.start();
        co_await other.start();
        co_await p.wait_until([&] { return mine.check().ok; });
        CHECK(good.ctx.bots[0].id == 8090000001);
        CHECK(good.ctx.bots[0].username == "sandbox_bot");
        for (const auto& [language, about] : {std::pair{"ru", "Войти"}, std::pair{"uk", "Увійти"},
                 std::pair{"en", "Sign in"}, std::pair{"de", "Sign in"}})
        {
            p.call_sandbox_control("POST", "telegram/users", {{"user", ann}, {"language_code", language}});
            const auto chat = p.call_sandbox_control("GET", "telegram/chat?user=" + std::to_string(ann));
            CHECK(chat["commands"][0]["description"] == about);
        }
        co_await p.wait_until(
            [&] { return other.check().detail.find("an invalid token") != std::string::npos; });
        co_await mine.stop();
        co_await other.stop();
    });
}

TEST_CASE("the menu button is named in the language of each chat, or else of the school")
{
    sandbox_fixture p;
    p.sql(
        "insert into accounts.users (id, email, locale) values (gen_random_uuid(), 'admin@example.org', 'en');"
        "insert into accounts.user_roles (user_id, role) select id, 'admin' from accounts.users where locale = 'en'");
    auto& one = p.add_instance();
    one.ctx.has_mini_app = true;
    bot_profile profile(p.loop.get_executor(), one.ctx, one.telegram, sample_profile());
    const auto shown = [&](std::int64_t who) {
        return p.call_sandbox_control("GET", "telegram/chat?user=" + std::to_string(who))["menu_button"]
            .value("text", "");
    };
    p.run_scenario([&]() -> async::task<void> {
        co_await profile.start();
        co_await p.wait_until([&] { return profile.check().ok; });
        for (const auto who : {ann, bob})
            p.send_text_as_user(who, "/start");
        co_await p.wait_until(
            [&] { return p.received_texts(ann).size() + p.received_texts(bob).size() == 2; });
        CHECK(shown(ann) == "Course");

        update u;
        u.chat_id = ann;
        const update_context t{
            one.ctx.bots[0], u, {}, {}, texts::localizer(one.catalogue, texts::user_locale{}), {}};
        one.ctx.localize_menu_button(t, "ru");
        co_await p.wait_until([&] { return shown(ann) == "Курс"; });
        CHECK(shown(bob) == "Course");
        co_await profile.stop();
    });
}

TEST_CASE("Telegram calls the webhook, and nobody else does")
{
    sandbox_fixture p;
    instance_options w;
    w.polls = false;
    auto& one = p.add_instance(w);
    const base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    const auto secret = webhook_secret(keys, "main");
    webhooks calls(p.loop.get_executor(), one.pool, one.intake, {{"main", secret}});
    http::server server(p.loop.get_executor(), {}, calls.routes());
    p.run_scenario([&]() -> async::task<void> {
        co_await server.start();
        auto settings = sample_profile();
        const auto url = "http://127.0.0.1:" + std::to_string(server.port()) + "/telegram/main";
        settings.webhooks["main"] = {url, secret};
        bot_profile profile(p.loop.get_executor(), one.ctx, one.telegram, settings);
        co_await profile.start();
        co_await p.wait_until([&] { return profile.check().ok; });
        p.send_text_as_user(ann, "by webhook");
        co_await p.wait_until([&] { return p.received_texts(ann) == text_list{"by webhook"}; });

        http::client_request forged;
        forged.method = "POST";
        forged.url = url;
        forged.body = R"({"update_id":1,"message":{"message_id":1,"text":"forged","from":{"id":7000000001,)"
                      R"("first_name":"A"},"chat":{"id":7000000001,"type":"private"}}})";
        for (const auto& [given, status] :
            {std::pair{std::string(), 401}, std::pair{secret + "0", 401}, std::pair{secret, 200}})
        {
            forged.headers.set("X-Telegram-Bot-Api-Secret-Token", given);
            const auto response = co_await one.web.send(forged);
            CHECK(response->status == status);
            auto large = forged; // the same update again, which changes nothing
            large.body += std::string(5000, ' ');
            const auto to_large = co_await one.web.send(large);
            CHECK(to_large->status == (status == 200 ? 200 : 413));
        }
        CHECK(p.query_number("select count(*) from telegram.updates where update_id = 1") == 1);
        co_await profile.stop();
        co_await server.stop();
    });
}

TEST_CASE("a bot that had a webhook is polled once the settings say so")
{
    sandbox_fixture p;
    instance_options w;
    w.polls = false;
    auto& before = p.add_instance(w);
    p.run_scenario([&]() -> async::task<void> {
        const auto set = co_await before.telegram.call(
            "main", "setWebhook", R"({"url":"http://127.0.0.1:1/telegram/main"})");
        CHECK(set->ok);
    });
    p.add_instance();
    p.run_scenario([&]() -> async::task<void> {
        p.send_text_as_user(ann, "polled");
        co_await p.wait_until([&] { return p.received_texts(ann) == text_list{"polled"}; });
    });
}
