#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("users edit their name, language and time zone")
{
    classroom school;
    school.sign_in();
    const auto page = school.browser.get("/profile");
    CHECK(page.status == 200);
    CHECK(page.contains("value=\"Anna\""));
    CHECK(page.contains("<option selected>UTC</option>"));
    CHECK(page.contains("<option>Europe/Kyiv</option>"));
    const auto csrf = page.hidden_field("csrf");
    const fields params{{"csrf", csrf}, {"first_name", "Ганна"}, {"last_name", "K."}, {"language", "uk"},
        {"time_zone", "Europe/Kyiv"}};
    CHECK(school.browser.post("/profile", params).header("Location") == "/profile?saved=1");
    CHECK(school.gateway.query_value(
              "select first_name || last_name || locale || time_zone from accounts.users where id = '" +
              school.anna + "'") == "ГаннаK.ukEurope/Kyiv");
    const auto row = school.gateway.last_audit();
    CHECK(row.at("/action") == "user.change");
    CHECK(row.at("/actor") == "user/" + school.anna);
    CHECK(row.at("/before/first_name") == "Anna");
    CHECK(school.browser.get("/profile?saved=1").contains("Збережено."));

    const auto before = school.gateway.database_snapshot();
    CHECK(school.browser.post("/profile", params).status == 303); // the same again is no change
    for (const auto& [field, value] : fields{{"time_zone", "../../etc/passwd"}, {"time_zone", "Nowhere/Land"},
             {"language", "fr"}, {"first_name", std::string(101, 'a')}})
    {
        auto wrong = params;
        for (auto& [name, field_value] : wrong)
            if (name == field)
                field_value = value;
        const auto refused = school.browser.post("/profile", wrong);
        CHECK(refused.status == 422);
        CHECK(refused.contains("role=\"alert\" id=\"" + field + "-wrong\"")); // beside its field
        CHECK(refused.contains("aria-describedby=\"" + field + "-wrong\" autofocus"));
        CHECK(refused.contains("value=\"K.\""));
    }
    CHECK(school.browser.post("/profile", {{"csrf", "guessed"}}).status == 403);
    CHECK(school.gateway.database_snapshot() == before);
}

TEST_CASE("users edit their notification settings, and other slices read them")
{
    classroom school;
    school.sign_in();
    const auto csrf = school.browser.csrf();
    // "<by Telegram> <by email> [<quiet from> <quiet to>] <time zone>", with t and f for the flags.
    const auto published = [&] {
        return school.gateway.query_value(
            "select concat_ws(' ', by_telegram, by_email, quiet_from, quiet_to, time_zone) from "
            "accounts.v_notification_settings where user_id = '" +
            school.anna + "'");
    };
    CHECK(published() == "t t UTC");
    const fields quiet{{"csrf", csrf}, {"by_email", "on"}, {"topic_news", "on"}, {"quiet_from", "22:00"},
        {"quiet_to", "07:30"}};
    CHECK(school.browser.post("/profile/notifications", quiet).status == 303);
    CHECK(published() == "f t 22:00:00 07:30:00 UTC");
    CHECK(school.gateway.last_audit().at("/action") == "user.notifications");
    CHECK(school.gateway.last_audit().at("/after/quiet") == "22:00-07:30");
    const auto page = school.browser.get("/profile");
    CHECK(page.contains("name=\"by_email\" checked"));
    CHECK_FALSE(page.contains("name=\"by_telegram\" checked"));
    CHECK(page.contains("value=\"22:00\""));
    CHECK(page.contains("name=\"topic_news\" checked"));
    CHECK(page.contains("name=\"topic_lessons\">"));

    const auto before = school.gateway.database_snapshot();
    for (const auto& [from, to] : fields{{"22:00", ""}, {"", "07:00"}, {"24:00", "07:00"}, {"22:60", "07:00"},
             {"2200", "07:00"}, {"07:00", "07:00"}})
        CHECK(school.browser
                  .post("/profile/notifications", {{"csrf", csrf}, {"quiet_from", from}, {"quiet_to", to}})
                  .status == 422);
    CHECK(school.gateway.database_snapshot() == before);
    const fields half{{"csrf", csrf}, {"quiet_from", "21:15"}, {"quiet_to", ""}};
    const auto refused = school.browser.post("/profile/notifications", half);
    CHECK(refused.contains("value=\"21:15\" aria-invalid=\"true\"")); // what was typed is still there
    CHECK(refused.contains("id=\"quiet-wrong\">Enter both a start time and an end time."));
    CHECK(
        school.browser.post("/profile/notifications", {{"csrf", csrf}, {"quiet_from", ""}, {"quiet_to", ""}})
            .status == 303);
    CHECK(published() == "f f UTC");
}

TEST_CASE("users list and end their sessions")
{
    classroom school;
    school.sign_in();
    test_browser phone(school.gateway);
    REQUIRE(phone.sign_in("anna@example.org", "123456789").status == 303);
    const auto page = school.browser.get("/profile");
    CHECK(page.contains(
        "<strong>This device</strong> Signed in with email and access code, last active just now"));
    const auto others = school.gateway.query_value(
        "select session_id from accounts.sessions order by created_at desc limit 1");
    CHECK(page.contains("name=\"session\" value=\"" + others + "\""));
    CHECK(school.browser
              .post("/profile/sessions/end", {{"csrf", page.hidden_field("csrf")}, {"session", others}})
              .header("Location") == "/profile");
    CHECK(phone.get("/profile").status == 302);
    CHECK_FALSE(school.browser.get("/profile").contains(others));
}

TEST_CASE("the data export has all personal data and no secrets")
{
    classroom school;
    school.sign_in();
    REQUIRE(
        school.gateway.call("POST", "/v1/users", R"({"email": "boris@example.org", "stepik_user_id": 901})")
            .status == 201);
    REQUIRE(
        school.gateway.call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "support"})").status ==
        200);
    REQUIRE(school.gateway
                .call("POST", "/v1/grants",
                    R"({"user": ")" + school.anna + R"(", "course": 5, "lesson": 504, "reason": "ill"})")
                .status == 202);
    const auto file = school.browser.get("/profile/export");
    CHECK(file.status == 200);
    CHECK(file.header("Content-Disposition") == "attachment; filename=\"coursegate-about-me.json\"");
    CHECK(file.header("Cache-Control") == "no-store");
    json_document all;
    all.text = file.text;
    CHECK(all.at("/user/email") == "anna@example.org");
    CHECK(all.pluck("/roles", "role") == std::vector<std::string>{"support"});
    CHECK(all.size("/sessions") == 1);
    CHECK(all.size("/progress") == 3);
    CHECK(all.size("/grants") == 2);
    CHECK(all.size("/requests") == 1);
    CHECK(all.at("/notifications/muted_topics") == "[]");
    CHECK(all.at("/notifications/by_email") == "true");
    CHECK(all.pluck("/audit", "action") ==
          std::vector<std::string>{"user.create", "session.start", "role.assign", "grant.grant"});
    CHECK(all.pluck("/audit", "by_yourself") == std::vector<std::string>{"false", "true", "false", "false"});
    CHECK_FALSE(file.contains("123456789"));
    CHECK_FALSE(file.contains("boris"));
    CHECK_FALSE(file.contains("hmac"));
    CHECK_FALSE(file.contains("_ciphertext"));
    CHECK_FALSE(file.contains("token"));
    test_browser outsider(school.gateway);
    CHECK(outsider.get("/profile/export").status == 302);
}

TEST_CASE("the profile API offers the same actions as the profile pages", "[with-all]")
{
    classroom school;
    school.sign_in();
    const auto key = school.create_api_key(school.anna, {"me"});
    school.gateway.sql("update accounts.users set google_sub = 'g', google_email = 'anna@example.net'");
    const auto me = school.call_with_key(key, "GET", "/v1/me");
    REQUIRE(me.status == 200);
    CHECK(me.at("/email") == "anna@example.org");
    CHECK(me.pluck("/identities", "account") == std::vector<std::string>{"anna@example.net", "900"});
    CHECK(
        me.at("/notifications") ==
        R"({"by_email":true,"by_telegram":true,"quiet_from":null,"quiet_to":null,"topics":{)"
        R"("certificates":true,"events":true,"expiry":true,"homework":true,"lessons":true,"news":true,"streams":true}})");
    CHECK(me.size("/api_keys") == 1);
    CHECK(school.browser.get("/v1/me").text == me.text);

    const auto changed = school.call_with_key(key, "PATCH", "/v1/me",
        R"({"last_name": "K", "time_zone": "Europe/Kyiv", "notifications": {"quiet_from": "22:00", "quiet_to": "07:30", "topics": {"news": false}}})");
    CHECK(changed.at("/notifications/topics/news") == "false");
    CHECK(changed.at("/notifications/topics/lessons") == "true");
    CHECK(changed.at("/first_name") == "Anna"); // what is left out stays
    CHECK(changed.at("/last_name") == "K");
    CHECK(changed.at("/notifications/by_email") == "true");
    CHECK(changed.at("/notifications/quiet_from") == "22:00");
    CHECK(school.gateway.count_rows(
              "accounts.audit_log where action in ('user.change', 'user.notifications') and api_key_id ="
              " (select key_id from accounts.api_keys)") == 2);
    // The page shows current zone names, and city names for major cities.
    for (const auto& [zone, shown] : fields{{"Europe/Kiev", "Kyiv"}, {"Europe/Amsterdam", "Europe/Amsterdam"},
             {"US/Pacific", "America/Los_Angeles"}, {"Etc/GMT+3", "Etc/GMT+3"},
             {"Asia/Calcutta", "Asia/Kolkata"},
             {"America/Argentina/Buenos_Aires", "America/Argentina/Buenos_Aires"}, {"Europe/Kyiv", "Kyiv"}})
    {
        CHECK(school.call_with_key(key, "PATCH", "/v1/me", R"({"time_zone": ")" + zone + "\"}")
                  .at("/time_zone") == (shown == "Kyiv" ? "Europe/Kyiv" : shown));
        CHECK(school.browser.get("/profile").contains("selected>" + shown + "<"));
    }
    for (const std::string none :
        {"posix/Europe/Kiev", "localtime", "/etc/localtime", "Europe", "zone.tab", ""})
        CHECK(
            school.call_with_key(key, "PATCH", "/v1/me", R"({"time_zone": ")" + none + "\"}").status == 400);
    const auto before = school.gateway.database_snapshot();
    CHECK(
        school.call_with_key(key, "PATCH", "/v1/me", R"({"notifications": {"topics": {"purchases": false}}})")
            .error_summary() == "400 unknown_field notifications.topics.purchases");
    for (const auto& [params, field] : fields{{R"({"time_zone": "Nowhere/Land"})", "time_zone"},
             {R"({"locale": "fr"})", "locale"}, {R"({"notifications": {"quiet_to": null}})", "quiet_from"},
             {R"({"notifications": {"quiet_to": "22:00"}})", "quiet_from"}})
        CHECK(school.call_with_key(key, "PATCH", "/v1/me", params).error_summary() ==
              "400 invalid_value " + field);
    CHECK(school.call_with_key(key, "PATCH", "/v1/me", R"({"email": "x@example.org"})").error_summary() ==
          "400 unknown_field email");
    CHECK(school.call_with_key(key, "PATCH", "/v1/me", R"({"notifications": {"by_mail": true}})")
              .error_summary() == "400 unknown_field notifications.by_mail");
    // Cookies may be sent by any site's form.
    CHECK(school.browser.send("PATCH", "/v1/me", R"({"last_name": "X"})").status == 401);
    CHECK(school.browser.send("DELETE", "/v1/me/sessions", "").status == 401);
    CHECK(school.gateway.database_snapshot() == before);

    test_browser phone(school.gateway);
    REQUIRE(phone.sign_in("anna@example.org", "123456789").status == 303);
    const auto first = school.call_with_key(key, "GET", "/v1/me/sessions?limit=1");
    const auto second =
        school.call_with_key(key, "GET", "/v1/me/sessions?limit=1&cursor=" + first.at("/next_cursor"));
    CHECK(second.at("/next_cursor") == "null");
    const auto phones = "/v1/me/sessions/" + first.at("/sessions/0/session_id");
    CHECK(school.call_with_key(key, "DELETE", phones).status == 204);
    CHECK(school.call_with_key(key, "DELETE", phones).error_summary() == "404 not_found id");
    CHECK(phone.get("/profile").status == 302);
    CHECK(school.browser.get("/profile").status == 200);
    CHECK(school.call_with_key(key, "DELETE", "/v1/me/sessions").at("/ended") == "1");
    CHECK(school.browser.get("/profile").status == 302);

    CHECK(school.call_with_key(key, "GET", "/v1/me/data").at("/user/last_name") == "K");
    const auto own = "/v1/me/api-keys/" + me.at("/api_keys/0/key_id");
    CHECK(school.call_with_key(key, "DELETE", own).status == 204);
    CHECK(school.call_with_key(key, "GET", "/v1/me").error_summary() == "401 unauthorized ");
}

TEST_CASE("deleting an account erases all personal data", "[with-webhook-sender]")
{
    classroom school;
    school.sign_in();
    REQUIRE(
        school.gateway.call("PUT", "/v1/users/" + school.anna + "/roles", R"({"role": "support"})").status ==
        200);
    school.gateway.sql(
        "update accounts.users set google_sub = 'g', google_email = 'anna@example.net', telegram_username = "
        "'anna'");
    REQUIRE(school.gateway.call("POST", "/v1/sign-in-links", R"({"user": ")" + school.anna + "\"}").status ==
            201);
    school.gateway.sql(
        "insert into webhooks.webhooks (webhook_id, user_id, url, types, secret_ciphertext) values (gen_random_uuid(), '" +
        school.anna + "', 'https://anna.example.net/', '{lesson_passed}', '')");
    CHECK(school.browser.get("/profile/export").contains("anna@example.net"));
    CHECK(school.browser.get("/profile/export").contains("https://anna.example.net/"));
    const auto csrf = school.browser.csrf();
    const auto before = school.gateway.database_snapshot();
    const auto refused =
        school.browser.post("/profile/delete", {{"csrf", csrf}, {"email", "anna@example.com"}});
    CHECK(refused.status == 422);
    CHECK(refused.contains("id=\"delete-wrong\">Your account was not deleted"));
    CHECK(refused.contains("id=\"more\" open>"));
    CHECK(
        school.browser.post("/profile/delete", {{"csrf", "guessed"}, {"email", "anna@example.org"}}).status ==
        403);
    CHECK(school.gateway.database_snapshot() == before);

    // The last admin would leave nobody who could make another one.
    const auto roles = "/v1/users/" + school.anna + "/roles";
    REQUIRE(school.gateway.call("PUT", roles, R"({"role": "admin"})").status == 200);
    CHECK(school.browser.post("/profile/delete", {{"csrf", csrf}, {"email", "anna@example.org"}})
            .contains("you are the only admin"));
    const auto other = school.gateway.add_user("boris@example.org");
    REQUIRE(
        school.gateway.call("PUT", "/v1/users/" + other + "/roles", R"({"role": "admin"})").status == 200);

    // For an account created by Google sign-in, the IP address is erased too.
    school.gateway.sql(
        "update accounts.audit_log set actor = 'sign-in/google', address = '192.0.2.7' where action = "
        "'user.create'");
    const auto done =
        school.browser.post("/profile/delete", {{"csrf", csrf}, {"email", "Anna@Example.org "}});
    CHECK(done.status == 200);
    CHECK(done.contains("Your account has been deleted"));
    CHECK(school.browser.token().empty());
    CHECK(school.gateway.count_rows("accounts.sessions") == 0);
    CHECK(school.gateway.count_rows("accounts.user_roles where user_id = '" + school.anna + "'") == 0);
    CHECK(school.gateway.count_rows("accounts.sign_in_links") == 0);
    CHECK(school.gateway.call("POST", "/v1/sign-in-links", R"({"user": ")" + school.anna + "\"}").status ==
          404);
    CHECK(school.browser.sign_in("anna@example.org", "123456789").status == 422);

    // Nothing that would name the person is left, in the account or in the log of what was done.
    CHECK(school.gateway.query_value("select email from accounts.users where id = '" + school.anna + "'") ==
          "deleted-" + school.anna + "@deleted.invalid");
    CHECK(school.gateway
            .query_value(R"(
    select concat(first_name, last_name, stepik_user_id, telegram_id,
        google_sub, google_email, telegram_username) from accounts.users where id = ')" +
                         school.anna + "'")
            .empty());
    CHECK(school.gateway.count_rows(
              "accounts.v_notification_settings where user_id = '" + school.anna + "'") == 0);
    const auto log = school.gateway.query_value(
        "select string_agg(a::text, ' ') from accounts.audit_log a where target = 'user/" + school.anna +
        "' OR actor = 'user/" + school.anna + "'");
    for (const auto* personal : {"anna@", "Anna"})
        CHECK_FALSE(has(log, personal));
    CHECK(school.gateway.count_rows(
              "accounts.audit_log where address is not null and actor = 'user/" + school.anna + "'") == 0);
    CHECK(school.gateway.count_rows(
              "accounts.audit_log where address = '192.0.2.7' and target = 'user/" + school.anna + "'") == 0);
    const auto row = school.gateway.last_audit();
    CHECK(row.at("/action") == "user.delete");
    CHECK(row.at("/actor") == "user/" + school.anna);
    CHECK(row.at("/reason") == "The account was deleted by its owner.");
    CHECK(row.at("/after/lessons_locked") == "2");

    // This event also makes boomstream-grant revoke the unlocked lessons.
    CHECK(school.gateway.count_events("account_linked") == 3); // at the beginning, boris's, and at the end
    CHECK(school.gateway.last_event("account_linked").at("/data/stepik_user_id") != "900");
    CHECK(school.gateway.call("POST", "/v1/users", R"({"email": "anna@example.org", "stepik_user_id": 900})")
              .status == 201);
}
