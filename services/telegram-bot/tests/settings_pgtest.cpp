// Student settings, which are changed through the gateway on the student's behalf.
#include "handlers/notifications/quiet_hours.hpp"
#include "student_fixture.hpp"

using namespace coursegate;
using namespace coursegate::telegram_bot;
using namespace coursegate::telegram_bot::tests;

namespace {

http::response account_response(
    const std::string& notifications, const std::string& time_zone = "Europe/Kyiv")
{
    return http::response::json(
        200, {{"time_zone", time_zone}, {"notifications", nlohmann::json::parse(notifications)}});
}

} // namespace

TEST_CASE("/lang changes the account's language, and is answered in it", "[telegram]")
{
    student_fixture fixture;
    CHECK(render_as_text(fixture.run_command(choose_language)) ==
          "🌍 Select your language.\n[Русский](lang_ru)[Українська](lang_uk)[✓ English](lang_en)");
    CHECK(fixture.calls.empty());

    CHECK(render_as_text(fixture.press_button("lang_uk")) ==
          "Готово: далі українською.\n\n🌍 Виберіть мову.\n"
          "[Русский](lang_ru)[✓ Українська](lang_uk)[English](lang_en)");
    REQUIRE(fixture.calls.size() == 1);
    CHECK(fixture.calls[0].route == "PATCH /v1/me");
    CHECK(fixture.calls[0].actor_id == base::to_string(fixture.anna_id));
    CHECK(fixture.calls[0].body == R"({"locale":"uk"})");
    CHECK_FALSE(fixture.calls[0].key.empty());
}

TEST_CASE("an unlinked user's language is kept here", "[telegram]")
{
    student_fixture fixture;
    const auto t = fixture.make_update(unlinked_user);
    const auto a = fixture.press_button("lang_ru", t);
    fixture.commit_response(t, a);
    CHECK(
        fixture.query_value("select language from telegram.telegram_users where telegram_id = 701") == "ru");
    CHECK(fixture.calls.empty());
}

TEST_CASE("/notify shows and changes the notification settings", "[telegram][with-all]")
{
    student_fixture fixture;
    fixture.responses.push_back(account_response(
        R"({"by_telegram": true, "by_email": false, "quiet_from": "22:00", "quiet_to": "08:00"})"));
    CHECK(render_as_text(fixture.run_command(configure_notifications)) ==
          "🔔 <b>Notifications</b>\n"
          "I notify you here about unlocked videos and other updates. Email is used only if Telegram "
          "notifications are off or cannot be delivered.\n"
          "\n"
          "Quiet hours: 22:00 to 08:00 (Kyiv). Notifications are delayed until 08:00.\n"
          "[🔔 What to notify me about](notify_topic)\n"
          "[💬 Telegram: on](notify_telegram_0)\n"
          "[✉️ Email: off](notify_email_1)\n"
          "[✓ 🌙 22:00–08:00](notify_quiet_22)[🌙 23:00–07:00](notify_quiet_23)\n"
          "[No quiet hours](notify_quiet_none)\n"
          "[🕒 Time zone](notify_zone)");

    fixture.responses.push_back(account_response(
        R"({"by_telegram": true, "by_email": false, "quiet_from": "12:00", "quiet_to": "15:00"})",
        "Europe/Kiev"));
    CHECK_THAT(render_as_text(fixture.run_command(configure_notifications)),
        Contains("(Kyiv). Notifications are delayed until 15:00."));

    fixture.responses.push_back(account_response(
        R"({"by_telegram": true, "by_email": false, "quiet_from": null, "quiet_to": null})"));
    CHECK_THAT(render_as_text(fixture.press_button("notify_quiet_none")), Contains("[✓ No quiet hours]"));
    CHECK(fixture.calls.back().body == R"({"notifications":{"quiet_from":null,"quiet_to":null}})");

    fixture.responses.push_back(account_response(R"({"topics": {"streams": false, "events": true}})"));
    CHECK_THAT(render_as_text(fixture.press_button("notify_topic_0_streams")),
        Contains("[🔕 Live streams and recordings](notify_topic_1_streams)") &&
            Contains("[✅ Event reminders](notify_topic_0_events)"));
    CHECK(fixture.calls.back().body == R"({"notifications":{"topics":{"streams":false}}})");
}

TEST_CASE("enabling quiet hours without a time zone prompts for one", "[telegram]")
{
    student_fixture fixture;
    const std::string quiet =
        R"({"by_telegram": true, "by_email": true, "quiet_from": "22:00", "quiet_to": "08:00"})";
    fixture.responses.push_back(account_response(quiet, "UTC"));
    const auto t = fixture.make_update(anna);
    const auto in_moscow = "[Moscow " + format_local_time("Europe/Moscow", t.tr.now()) + "]";
    const auto cities = render_as_text(fixture.press_button("notify_quiet_22", t));
    CHECK_THAT(cities, Contains("Select your local time"));
    CHECK_THAT(cities, Contains(in_moscow + "(notify_zone_Europe/Moscow)"));
    CHECK_THAT(cities, Contains("[← Notifications](notify)"));

    fixture.responses.push_back(account_response(quiet, "Europe/Moscow"));
    CHECK_THAT(render_as_text(fixture.press_button("notify_zone_Europe/Moscow")),
        Contains("Quiet hours: 22:00 to 08:00 (Moscow)"));
    CHECK(fixture.calls.back().route == "PATCH /v1/me");
    CHECK(fixture.calls.back().body == R"({"time_zone":"Europe/Moscow"})");

    // Later the menu marks the current zone; a forged zone changes nothing.
    fixture.sql("update accounts.users set time_zone = 'Europe/Moscow'");
    for (const auto* data : {"notify_zone", "notify_zone_Europe/Atlantis"})
        CHECK_THAT(render_as_text(fixture.press_button(data)), Contains("[✓ Moscow "));
    CHECK(fixture.calls.size() == 2);
}

TEST_CASE(
    "/stop ends the notifications here, and says that emails go on until they are stopped, too", "[telegram]")
{
    student_fixture fixture;
    fixture.responses.push_back(account_response(R"({"by_telegram": false, "by_email": true})"));
    CHECK(render_as_text(fixture.run_command(disable_notifications)) ==
          "🔕 Telegram notifications are off. Email notifications are still on.\n"
          "[✉️ Turn off emails too](notify_email_0)\n"
          "[🔔 Turn notifications back on](notify_telegram_1)\n"
          "[← Home](courses)");
    CHECK(fixture.calls.back().body == R"({"notifications":{"by_telegram":false}})");

    fixture.responses.push_back(account_response(R"({"by_telegram": false, "by_email": false})"));
    const auto silent = render_as_text(fixture.run_command(disable_notifications));
    CHECK_THAT(silent, Contains("Notifications are off."));
    CHECK_THAT(silent, !Contains("notify_email_0"));
}

TEST_CASE("the menu button is localized when a user starts the bot or selects a language", "[telegram]")
{
    student_fixture fixture;
    std::vector<std::string> named;
    fixture.ctx->localize_menu_button = [&](const update_context&, const std::string& language) {
        named.push_back(language);
    };
    fixture.run_command(handle_start);
    fixture.press_button("lang_uk");
    CHECK(named == std::vector<std::string>{"en", "uk"});
}

TEST_CASE("a sign-in link is shown only to its owner", "[telegram]")
{
    student_fixture fixture;
    fixture.responses.push_back(
        http::response::json(201, {{"url", "https://site.example/login/link?token=x"}}));
    const auto a = fixture.run_command(send_sign_in_link);
    CHECK_THAT(render_as_text(a), Contains("[Open website](https://site.example/login/link?token=x)"));
    CHECK_THAT(a.replies.front().content.html, !Contains("token"));
    CHECK(fixture.calls.back().route == "POST /v1/me/sign-in-links");

    auto in_group = fixture.make_update(anna);
    in_group.update.is_group = true;
    CHECK_THAT(render_as_text(fixture.run_command(send_sign_in_link, std::move(in_group))),
        Contains("(https://t.me/school_bot?start=site)"));
    CHECK(fixture.calls.size() == 1);
}
