#include "config.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;

namespace {

using settings = std::vector<std::pair<std::string, std::string>>;

settings valid_settings()
{
    return {{"ADMIN_API_TOKEN", "0123456789abcdef"}};
}

settings with_overrides(settings values, const settings& more)
{
    values.insert(values.end(), more.begin(), more.end());
    return values;
}

std::string config_errors(const settings& values)
{
    runtime::environment env(values);
    read_config(env);
    try {
        env.throw_if_errors();
    }
    catch (const base::bad_configuration& e) {
        return e.what();
    }
    return "";
}

bool mentions(const std::string& text, const char* part)
{
    return text.contains(part);
}

} // namespace

TEST_CASE("only one setting is required")
{
    CHECK(config_errors(valid_settings()).empty());
    runtime::environment env(valid_settings());
    const auto cfg = read_config(env);
    CHECK(cfg.port == 8080);
    CHECK_FALSE(cfg.environment_course);
    CHECK(cfg.play_url == "https://play.boomstream.com");
    CHECK(mentions(config_errors({}), "ADMIN_API_TOKEN"));
}

TEST_CASE("a course may be given by the environment alone")
{
    const auto values = with_overrides(
        valid_settings(), {{"STEPIK_COURSE_ID", "247644"}, {"STEPIK_CLIENT_ID", "id"},
                              {"STEPIK_CLIENT_SECRET", "stepik-secret"}, {"BOOMSTREAM_API_KEY", "boom-key"},
                              {"BOOMSTREAM_SUBSCRIPTION", "SBXGROUP"}});
    CHECK(config_errors(values).empty());
    runtime::environment env(values);
    const auto cfg = read_config(env);
    REQUIRE(cfg.environment_course);
    CHECK(cfg.environment_course->id == 247644);
    CHECK(cfg.environment_course->stepik_client_secret == base::secret("stepik-secret"));
    CHECK(**cfg.environment_course->default_subscription == "SBXGROUP");
}

TEST_CASE("incomplete course settings are rejected without echoing secrets")
{
    CHECK(
        mentions(config_errors(with_overrides(valid_settings(), {{"STEPIK_CLIENT_SECRET", "stepik-secret"}})),
            "STEPIK_COURSE_ID"));
    const auto problems = config_errors(
        with_overrides(valid_settings(), {{"STEPIK_COURSE_ID", "247644"}, {"BOOMSTREAM_API_KEY", "boom key"},
                                             {"BOOMSTREAM_SUBSCRIPTION", "a b"}}));
    for (const auto* name :
        {"STEPIK_CLIENT_ID", "STEPIK_CLIENT_SECRET", "BOOMSTREAM_API_KEY", "BOOMSTREAM_SUBSCRIPTION"})
        CHECK(mentions(problems, name));
    CHECK_FALSE(mentions(problems, "boom key"));
}

TEST_CASE("trusted proxies must be addresses or networks, and an invalid entry is named at startup")
{
    const auto proxies = [](const char* setting) {
        runtime::environment env(with_overrides(valid_settings(), {{"TRUSTED_PROXIES", setting}}));
        return read_config(env).trusted_proxies;
    };
    CHECK(proxies("").empty());
    CHECK(proxies("10.0.0.2") == std::vector<std::string>{"10.0.0.2"});
    CHECK(proxies(" 172.18.0.0/16 , ::1/128") == std::vector<std::string>{"172.18.0.0/16", "::1/128"});
    CHECK(config_errors(with_overrides(valid_settings(), {{"TRUSTED_PROXIES", "10.0.0.2, 172.18.0.0/16"}}))
            .empty());
    for (const auto& [setting, named] : std::vector<std::pair<const char*, const char*>>{
             {"proxy.example", "'proxy.example'"}, {"10.0.0.2,", "''"}, {",", "''"},
             {"10.0.0.2, 10.0.0.0/33", "'10.0.0.0/33'"}, {"10.0.0.2 10.0.0.3", "'10.0.0.2 10.0.0.3'"}})
        CHECK(mentions(config_errors(with_overrides(valid_settings(), {{"TRUSTED_PROXIES", setting}})),
            (std::string("TRUSTED_PROXIES: ") + named).c_str()));
}

TEST_CASE("proxied daemons need a URL and a token")
{
    const auto urls = [](const std::string& setting) {
        return with_overrides(valid_settings(),
            {{"DAEMON_TOKENS", "guest-list:0123456789abcdef01234567"}, {"DAEMON_URLS", setting}});
    };
    runtime::environment env(urls(" guest-list=http://10.0.0.3:8094 "));
    CHECK(read_config(env).daemon_urls ==
          std::map<std::string, std::string>{{"guest-list", "http://10.0.0.3:8094"}});
    CHECK(config_errors(urls("")).empty());
    for (const auto* wrong : {"guest-list", "guest-list=10.0.0.3:8094", "guest-list=http://",
             "=http://10.0.0.3", "guest-list=http://10.0.0.3/path"})
        CHECK(mentions(config_errors(urls(wrong)), "must have the form <daemon>=http://host:port"));
    CHECK(mentions(
        config_errors(urls("shop=http://10.0.0.4:8095")), "DAEMON_TOKENS: the token of shop is missing"));
    CHECK(mentions(config_errors(urls("guest-list=http://a,guest-list=http://b")), "lists guest-list twice"));
}

TEST_CASE("a token that can be guessed is rejected")
{
    auto s = valid_settings();
    s.back().second = "secret";
    CHECK(mentions(config_errors(s), "ADMIN_API_TOKEN"));
}

TEST_CASE("the public secrets in compose.yaml are accepted only with the sandbox")
{
    const settings known{{"ADMIN_API_TOKEN", "development-token-0123456789"},
        {"DAEMON_TOKENS", "telegram-bot:development-token-of-the-bot"},
        {"TELEGRAM_BOT_TOKEN", "8090000001:sandbox-bot-token-known-to-everyone"}};
    CHECK(config_errors(with_overrides(known, {{"STEPIK_URL", "http://sandbox:8090"}})).empty());
    const auto problems = config_errors(known);
    for (const auto* name : {"ADMIN_API_TOKEN", "DAEMON_TOKENS", "TELEGRAM_BOT_TOKEN"})
        CHECK(mentions(problems, name));

    // Without a configured sign-in application, the site has no such button.
    const auto stepik = [](const char* url) {
        runtime::environment env(
            with_overrides(valid_settings(), {{"APP_URL", "https://watch.example.org"}, {"STEPIK_URL", url},
                                                 {"STEPIK_LOGIN_CLIENT_ID", "sandbox-client"},
                                                 {"STEPIK_LOGIN_CLIENT_SECRET", "sandbox-secret"}}));
        auto out = read_config(env).providers.stepik;
        env.throw_if_errors();
        return out.has_value();
    };
    CHECK(stepik("http://sandbox.localhost:8090"));
    CHECK_FALSE(stepik("https://stepik.org"));
}

TEST_CASE("bot links point to Telegram or to its simulator")
{
    const auto link = [](const char* web) {
        runtime::environment env(with_overrides(valid_settings(), {{"TELEGRAM_WEB_URL", web}}));
        auto urls = make_site_urls(read_config(env).providers, "");
        urls.telegram_bot = "course_bot";
        return urls.bot_link();
    };
    CHECK(link("") == "https://t.me/course_bot");
    CHECK(link("https://webk.telegram.org/k/") == "https://t.me/course_bot");
    CHECK(link("http://127.0.0.1:8090") == "http://127.0.0.1:8090/course_bot");
}

TEST_CASE("a sign-in method is enabled by its settings, and incomplete settings are rejected")
{
    {
        runtime::environment env(valid_settings());
        const auto providers = read_config(env).providers;
        CHECK_FALSE(providers.google);
        CHECK_FALSE(providers.telegram);
        CHECK_FALSE(providers.stepik);
        CHECK(providers.telegram_bot_token.empty());
        CHECK(providers.telegram_web_url == "https://web.telegram.org");
        CHECK(providers.telegram_widget_url == "https://telegram.org");
        CHECK(providers.telegram_frame_url == "https://oauth.telegram.org");
    }
    const auto values = with_overrides(valid_settings(),
        {{"APP_URL", "https://watch.example.org/"}, {"GOOGLE_CLIENT_ID", "google"},
            {"GOOGLE_CLIENT_SECRET", "google-secret"}, {"TELEGRAM_LOGIN_CLIENT_ID", "123456"},
            {"TELEGRAM_LOGIN_CLIENT_SECRET", "telegram-secret"},
            {"TELEGRAM_LOGIN_ISSUER", "http://127.0.0.1:9"}, {"STEPIK_LOGIN_CLIENT_ID", "stepik"},
            {"STEPIK_LOGIN_CLIENT_SECRET", "stepik-secret"}});
    CHECK(config_errors(values).empty());
    runtime::environment env(values);
    const auto providers = read_config(env).providers;
    CHECK(providers.site == "https://watch.example.org");
    REQUIRE(providers.google);
    CHECK(providers.google->issuer == "https://accounts.google.com");
    CHECK(providers.google->scope == "openid email profile");
    CHECK_FALSE(providers.google->secret_in_header);
    REQUIRE(providers.telegram);
    CHECK(providers.telegram->issuer == "http://127.0.0.1:9");
    CHECK(providers.telegram->secret_in_header);
    CHECK(providers.telegram->may_omit_nonce);
    CHECK_FALSE(providers.google->may_omit_nonce);
    REQUIRE(providers.stepik);
    CHECK(providers.stepik->url == "https://stepik.org");

    for (const auto* name : {"GOOGLE", "TELEGRAM_LOGIN", "STEPIK_LOGIN"}) {
        const settings site{{"APP_URL", "https://watch.example.org"}};
        const std::string id = std::string(name) + "_CLIENT_ID";
        const std::string secret = std::string(name) + "_CLIENT_SECRET";
        CHECK(mentions(config_errors(with_overrides(with_overrides(valid_settings(), site), {{id, "x"}})),
            secret.c_str()));
        const auto half =
            config_errors(with_overrides(with_overrides(valid_settings(), site), {{secret, "hush-hush"}}));
        CHECK(mentions(half, id.c_str()));
        CHECK_FALSE(mentions(half, "hush-hush"));
        CHECK(mentions(
            config_errors(with_overrides(valid_settings(), {{id, "x"}, {secret, "hush-hush"}})), "APP_URL"));
    }
}

TEST_CASE("password sign-in needs a mail server, and incomplete settings are rejected")
{
    runtime::environment none(valid_settings());
    CHECK_FALSE(read_config(none).mail);
    const settings site{{"APP_URL", "https://watch.example.org"}};
    const auto values = with_overrides(with_overrides(valid_settings(), site),
        {{"SMTP_URL", "smtps://user:hush-hush@mail.example.org"}, {"MAIL_FROM", "site@example.org"}});
    CHECK(config_errors(values).empty());
    runtime::environment env(values);
    const auto cfg = read_config(env);
    REQUIRE(cfg.mail);
    CHECK(cfg.mail->url == base::secret("smtps://user:hush-hush@mail.example.org"));
    CHECK(cfg.mail->from == "site@example.org");

    CHECK(mentions(
        config_errors(with_overrides(valid_settings(), {{"MAIL_FROM", "site@example.org"}})), "SMTP_URL"));
    const auto half = config_errors(
        with_overrides(valid_settings(), {{"SMTP_URL", "https://user:hush-hush@mail.example.org"}}));
    for (const auto* name : {"SMTP_URL", "MAIL_FROM", "APP_URL"})
        CHECK(mentions(half, name));
    CHECK_FALSE(mentions(half, "hush-hush"));
    CHECK(mentions(config_errors(with_overrides(values, {{"MAIL_FROM", "nobody"}})), "MAIL_FROM"));
}

TEST_CASE("each daemon has its own token, or two during rotation")
{
    const std::string first(24, 'a');
    const std::string second(30, 'b');
    runtime::environment env(with_overrides(
        valid_settings(), {{"DAEMON_TOKENS", "telegram-bot:" + first + ", telegram-bot:" + second + "\n"}}));
    const auto cfg = read_config(env);
    env.throw_if_errors();
    REQUIRE(cfg.daemons.size() == 2);
    CHECK(cfg.daemons[0].daemon == "telegram-bot");
    CHECK(cfg.daemons[0].token.expose() == first);
    CHECK(cfg.daemons[1].token.expose() == second);

    const auto problems = config_errors(with_overrides(valid_settings(),
        {{"DAEMON_TOKENS", "telegram-bot:" + first + "," + second + ",telegram-bot:c0ffee,T:" + first}}));
    for (const auto* entry : {"entry 2", "entry 3", "entry 4"})
        CHECK(mentions(problems, entry));
    CHECK_FALSE(mentions(problems, "entry 1"));
    for (const auto& secret : {first, second, std::string("c0ffee")})
        CHECK_FALSE(mentions(problems, secret.c_str()));
}
