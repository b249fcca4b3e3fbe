#include "domain/generated_settings.hpp"
#include "domain/settings_file.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::ctl;

namespace {

const std::map<std::string, std::vector<std::string>> two_daemons{
    {"billing",
        {"HOST", "ADMIN_PORT", "DATABASE_URL", "AMQP_URL", "SECRET_KEY", "INTERNAL_PORT", "GATEWAY_TOKEN"}},
    {"web-gateway",
        {"HOST", "ADMIN_PORT", "DATABASE_URL", "AMQP_URL", "SECRET_KEY", "DAEMON_TOKENS", "DAEMON_URLS"}}};

} // namespace

TEST_CASE("settings round-trip through their file with any characters")
{
    const setting_values odd{{"A", "plain"}, {"B", "postgresql://u:p@h/d?sslmode=require&x=1"},
        {"C", R"(a "quoted" $HOME `id` \ back)"}, {"D", " blanks "}, {"E", "it's"}, {"F", "Основы"}};
    CHECK(parse_settings(render_settings_file(odd)) == odd);
    CHECK(parse_settings("# X=1\n  Y = 2 \r\nZ='a b'\nno setting\nlower=3") ==
          setting_values{{"Y", "2"}, {"Z", "a b"}});
    CHECK_THROWS_WITH(
        render_settings_file({{"A", "two\nlines"}}), Catch::Contains("A must be a single line"));
}

TEST_CASE("a settings file has the school's own settings before the generated ones, and keeps unknown ones")
{
    const auto text = render_settings_file(
        {{"AMQP_URL_BILLING", "a"}, {"MINE", "1"}, {"PORT", "80"}, {"SMTP_URL_FILE", "/smtp"}, {"EMPTY", ""}},
        {{"Ports.", {"PORT", "HTTP_PORT"}}});
    CHECK_THAT(text, Catch::Contains(".\nSMTP_URL_FILE=/smtp\n#MAIL_FROM=\n"));
    CHECK_THAT(text, Catch::Contains("# Ports.\nPORT=80\n#HTTP_PORT=\n\n# Your other settings.\nMINE=1\n\n"));
    CHECK_THAT(text, Catch::EndsWith(".\nAMQP_URL_BILLING=a\n"));
}

TEST_CASE("a value is updated in place, and the rest of the file is unchanged")
{
    CHECK(update_settings_text("# key\nSECRET_KEY=a\n#PORT=\nOLD=1\nHOST=::",
              {{"SECRET_KEY", "b,a"}, {"OLD", ""}, {"NEW", "x y"}}) ==
          "# key\nSECRET_KEY=b,a\n#PORT=\nHOST=::\nNEW=\"x y\"\n");
}

TEST_CASE("a daemon gets only the settings it reads, and no other daemon's secrets")
{
    setting_values all;
    generate_missing_settings(all, two_daemons);
    all["HOST"] = "::";
    all["HOST_BILLING"] = "127.0.0.2";
    build_daemon_lists(all, {"billing", "web-gateway"});

    const auto billing = select_daemon_settings("billing", two_daemons.at("billing"), all);
    CHECK(billing.size() == 7);
    CHECK(billing.at("HOST") == "127.0.0.2");
    CHECK(billing.at("AMQP_URL") == all["AMQP_URL_BILLING"]);
    CHECK(billing.at("AMQP_URL") != all["AMQP_URL"]);
    const auto gateway = select_daemon_settings("web-gateway", two_daemons.at("web-gateway"), all);
    CHECK(gateway.at("HOST") == "::");
    CHECK(gateway.at("DAEMON_TOKENS") == "billing:" + billing.at("GATEWAY_TOKEN"));
    CHECK(gateway.at("DAEMON_URLS") == "billing=http://127.0.0.1:" + billing.at("INTERNAL_PORT"));

    all.erase("AMQP_URL_BILLING"); // the administrator's login is never a fallback
    CHECK_FALSE(select_daemon_settings("billing", two_daemons.at("billing"), all).contains("AMQP_URL"));
    all["AMQP_URL_BILLING_FILE"] = "/run/secrets/broker";
    CHECK(select_daemon_settings("billing", two_daemons.at("billing"), all).at("AMQP_URL_FILE") ==
          "/run/secrets/broker");
}

TEST_CASE("an installation keeps its secrets, and a daemon that is new gets its own")
{
    setting_values all{{"MIGRATE_DATABASE_URL", "postgresql://me:old@db.example/school?sslmode=require"},
        {"AMQP_URL", "amqps://a:b@one,amqps://a:b@two"}};
    CHECK_FALSE(generate_missing_settings(all, two_daemons).empty());
    const auto before = all;
    CHECK(generate_missing_settings(all, two_daemons).empty());
    CHECK(all == before);
    const auto login = all["DATABASE_URL_WEB_GATEWAY"];
    CHECK(login.starts_with("postgresql://coursegate_web_gateway:"));
    CHECK(login.ends_with("@db.example/school?sslmode=require"));
    CHECK(url_with_login(all["AMQP_URL"], "x", "y") == "amqps://x:y@one,amqps://x:y@two");

    const auto broker = all["AMQP_URL_BILLING"];
    change_server_url(all, "MIGRATE_DATABASE_URL", "postgresql://me:old@new.example:6432/school");
    const auto password = login.substr(0, login.find('@'));
    CHECK(all["DATABASE_URL_WEB_GATEWAY"] == password + "@new.example:6432/school");
    CHECK(all["AMQP_URL_BILLING"] == broker);
    all["DATABASE_URL_WEB_GATEWAY"] = password + "@127.0.0.1/school"; // by a proxy
    change_server_url(all, "MIGRATE_DATABASE_URL", "postgresql://me:old@third.example/school");
    CHECK(all["DATABASE_URL_WEB_GATEWAY"] == password + "@127.0.0.1/school");
    change_server_url(all, "AMQP_URL", "amqps://a:b@three");
    CHECK(all["AMQP_URL_BILLING"] == broker.substr(0, broker.find('@')) + "@three");

    auto three = two_daemons;
    three["tickets"] = {"ADMIN_PORT", "DATABASE_URL"};
    CHECK(generate_missing_settings(all, three) ==
          std::vector<std::string>{"ADMIN_PORT_TICKETS", "DATABASE_URL_TICKETS"});
    CHECK(all["ADMIN_PORT_TICKETS"] != all["ADMIN_PORT_BILLING"]);
    CHECK(all["ADMIN_PORT_TICKETS"] != all["ADMIN_PORT_WEB_GATEWAY"]);
}
