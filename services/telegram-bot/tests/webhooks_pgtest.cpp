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
    profile_settings settings;
    settings.commands = {{"help", texts::msg("Sign in")}};
    settings.retry_interval = 100ms;
    return settings;
}

} // namespace

TEST_CASE("a bot profile is set in three languages, and an invalid token is reported without stopping the "
          "daemon")
{
    sandbox_fixture fixture;
    auto& good = fixture.add_instance();
    instance_options options;
    options.token = "8090000001:wrong";
    options.polls = false;
    auto& bad = fixture.add_instance(options);
    bot_profile good_profile(fixture.loop.get_executor(), good.ctx, good.telegram, sample_profile());
    bot_profile bad_profile(fixture.loop.get_executor(), bad.ctx, bad.telegram, sample_profile());
    fixture.run_scenario([&]() -> async::task<void> {
        co_await good_profile.start();
        co_await bad_profile.start();
        co_await fixture.wait_until([&] { return good_profile.check().ok; });
        CHECK(good.ctx.bots[0].id == 8090000001);
        CHECK(good.ctx.bots[0].username == "sandbox_bot");
        for (const auto& [language, description] : {std::pair{"ru", "Войти"}, std::pair{"uk", "Увійти"},
                 std::pair{"en", "Sign in"}, std::pair{"de", "Sign in"}})
        {
            fixture.call_sandbox_control(
                "POST", "telegram/users", {{"user", ann}, {"language_code", language}});
            const auto chat =
                fixture.call_sandbox_control("GET", "telegram/chat?user=" + std::to_string(ann));
            CHECK(chat["commands"][0]["description"] == description);
        }
        co_await fixture.wait_until([&] { return bad_profile.check().detail.contains("an invalid token"); });
        co_await good_profile.stop();
        co_await bad_profile.stop();
    });
}

TEST_CASE("the menu button is named in the language of each chat, or else of the school")
{
    sandbox_fixture fixture;
    fixture.sql(
        "insert into accounts.users (id, email, locale) values (gen_random_uuid(), 'admin@example.org', 'en');"
        "insert into accounts.user_roles (user_id, role) select id, 'admin' from accounts.users where locale = 'en'");
    auto& daemon = fixture.add_instance();
    daemon.ctx.has_mini_app = true;
    bot_profile profile(fixture.loop.get_executor(), daemon.ctx, daemon.telegram, sample_profile());
    const auto shown = [&](std::int64_t telegram_id) {
        return fixture
            .call_sandbox_control("GET", "telegram/chat?user=" + std::to_string(telegram_id))["menu_button"]
            .value("text", "");
    };
    fixture.run_scenario([&]() -> async::task<void> {
        co_await profile.start();
        co_await fixture.wait_until([&] { return profile.check().ok; });
        for (const auto telegram_id : {ann, bob})
            fixture.send_text_as_user(telegram_id, "/start");
        co_await fixture.wait_until(
            [&] { return fixture.received_texts(ann).size() + fixture.received_texts(bob).size() == 2; });
        CHECK(shown(ann) == "Course");

        update incoming;
        incoming.chat_id = ann;
        const update_context t{daemon.ctx.bots[0], incoming, {}, {},
            texts::localizer(daemon.catalogue, texts::user_locale{}), {}};
        daemon.ctx.localize_menu_button(t, "ru");
        co_await fixture.wait_until([&] { return shown(ann) == "Курс"; });
        CHECK(shown(bob) == "Course");
        co_await profile.stop();
    });
}

TEST_CASE("the webhook accepts updates only with Telegram's secret token")
{
    sandbox_fixture fixture;
    instance_options options;
    options.polls = false;
    auto& daemon = fixture.add_instance(options);
    const base::keyring keys{base::secret(base::to_base64(std::string(32, 'k')))};
    const auto secret = webhook_secret(keys, "main");
    webhooks calls(fixture.loop.get_executor(), daemon.pool, daemon.intake, {{"main", secret}});
    http::server server(fixture.loop.get_executor(), {}, calls.routes());
    fixture.run_scenario([&]() -> async::task<void> {
        co_await server.start();
        auto settings = sample_profile();
        const auto url = "http://127.0.0.1:" + std::to_string(server.port()) + "/telegram/main";
        settings.webhooks["main"] = {url, secret};
        bot_profile profile(fixture.loop.get_executor(), daemon.ctx, daemon.telegram, settings);
        co_await profile.start();
        co_await fixture.wait_until([&] { return profile.check().ok; });
        fixture.send_text_as_user(ann, "by webhook");
        co_await fixture.wait_until([&] { return fixture.received_texts(ann) == text_list{"by webhook"}; });

        http::client_request forged;
        forged.method = "POST";
        forged.url = url;
        forged.body = R"({"update_id":1,"message":{"message_id":1,"text":"forged","from":{"id":7000000001,)"
                      R"("first_name":"A"},"chat":{"id":7000000001,"type":"private"}}})";
        for (const auto& [given, status] :
            {std::pair{std::string(), 401}, std::pair{secret + "0", 401}, std::pair{secret, 200}})
        {
            forged.headers.set("X-Telegram-Bot-Api-Secret-Token", given);
            const auto response = co_await daemon.web.send(forged);
            CHECK(response->status == status);
            auto large = forged; // the same update again, which changes nothing
            large.body += std::string(5000, ' ');
            const auto to_large = co_await daemon.web.send(large);
            CHECK(to_large->status == (status == 200 ? 200 : 413));
        }
        CHECK(fixture.query_number("select count(*) from telegram.updates where update_id = 1") == 1);
        co_await profile.stop();
        co_await server.stop();
    });
}

TEST_CASE("a bot that had a webhook is polled once the settings say so")
{
    sandbox_fixture fixture;
    instance_options options;
    options.polls = false;
    auto& first_daemon = fixture.add_instance(options);
    fixture.run_scenario([&]() -> async::task<void> {
        const auto set = co_await first_daemon.telegram.call(
            "main", "setWebhook", R"({"url":"http://127.0.0.1:1/telegram/main"})");
        CHECK(set->ok);
    });
    fixture.add_instance();
    fixture.run_scenario([&]() -> async::task<void> {
        fixture.send_text_as_user(ann, "polled");
        co_await fixture.wait_until([&] { return fixture.received_texts(ann) == text_list{"polled"}; });
    });
}
