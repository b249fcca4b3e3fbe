#include "classroom_fixture.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("users edit their name, language and time zone")
{
    classroom c;
    c.sign_in();
    const auto page = c.b.get("/profile");
    CHECK(page.status == 200);
    CHECK(page.contains("value=\"Anna\""));
    CHECK(page.contains("<option selected>UTC</option>"));
    CHECK(page.contains("<option>Europe/Kyiv</option>"));
    const auto csrf = page.hidden_field("csrf");
    const fields params{{"csrf", csrf}, {"first_name", "Ганна"}, {"last_name", "K."}, {"language", "uk"},
        {"time_zone", "Europe/Kyiv"}};
    CHECK(c.b.post("/profile", params).header("Location") == "/profile?saved=1");
    CHECK(c.g.query_value(
              "select first_name || last_name || locale || time_zone from accounts.users where id = '" +
              c.anna + "'") == "ГаннаK.ukEurope/Kyiv");
    const auto row = c.g.last_audit();
    CHECK(row.at("/action") == "user.change");
    CHECK(row.at("/actor") == "user/" + c.anna);
    CHECK(row.at("/before/first_name") == "Anna");
    CHECK(c.b.get("/profile?saved=1").contains("Збережено."));

    const auto before = c.g.database_snapshot();
    CHECK(c.b.post("/profile", params).status == 303); // the same again is no change
    for (const auto& [field, value] : fields{{"time_zone", "../../etc/passwd"}, {"time_zone", "Nowhere/Land"},
             {"language", "fr"}, {"first_name", std::string(101, 'a')}})
    {
        auto wrong = params;
        for (auto& [name, given] : wrong)
            if (name == field)
                given = value;
        const auto refused = c.b.post("/profile", wrong);
        CHECK(refused.status == 422);
        CHECK(refused.contains("role=\"alert\" id=\"" + field + "-wrong\"")); // beside its field
        CHECK(refused.contains("aria-describedby=\"" + field + "-wrong\" autofocus"));
        CHECK(refused.contains("value=\"K.\""));
    }
    CHECK(c.b.post("/profile", {{"csrf", "guessed"}}).status == 403);
    CHECK(c.g.database_snapshot() == before);
}

TEST_CASE("users edit their notification settings, and other slices read them")
{
    classroom c;
    c.sign_in();
    const auto csrf = c.b.csrf();
    const auto published = [&] {
        return c.g.query_value(
            "select concat_ws(' ', by_telegram, by_email, quiet_from, quiet_to, time_zone) from "
            "accounts.v_notification_settings where user_id = '" +
            c.anna + "'");
    };
    CHECK(published() == "t t UTC");
    const fields quiet{{"csrf", csrf}, {"by_email", "on"}, {"topic_news", "on"}, {"quiet_from", "22:00"},
        {"quiet_to", "07:30"}};
    CHECK(c.b.post("/profile/notifications", quiet).status == 303);
    CHECK(published() == "f t 22:00:00 07:30:00 UTC");
    CHECK(c.g.last_audit().at("/action") == "user.notifications");
    CHECK(c.g.last_audit().at("/after/quiet") == "22:00-07:30");
    const auto page = c.b.get("/profile");
    CHECK(page.contains("name=\"by_email\" checked"));
    CHECK_FALSE(page.contains("name=\"by_telegram\" checked"));
    CHECK(page.contains("value=\"22:00\""));
    CHECK(page.contains("name=\"topic_news\" checked"));
    CHECK(page.contains("name=\"topic_lessons\">"));

    const auto before = c.g.database_snapshot();
    for (const auto& [from, to] : fields{{"22:00", ""}, {"", "07:00"}, {"24:00", "07:00"}, {"22:60", "07:00"},
             {"2200", "07:00"}, {"07:00", "07:00"}})
        CHECK(c.b.post("/profile/notifications", {{"csrf", csrf}, {"quiet_from", from}, {"quiet_to", to}})
                  .status == 422);
    CHECK(c.g.database_snapshot() == before);
    const fields half{{"csrf", csrf}, {"quiet_from", "21:15"}, {"quiet_to", ""}};
    const auto refused = c.b.post("/profile/notifications", half);
    CHECK(refused.contains("value=\"21:15\" aria-invalid=\"true\"")); // what was typed is still there
    CHECK(refused.contains("id=\"quiet-wrong\">Enter both a start time and an end time."));
    CHECK(c.b.post("/profile/notifications", {{"csrf", csrf}, {"quiet_from", ""}, {"quiet_to", ""}}).status ==
          303);
    CHECK(published() == "f f UTC");
}

TEST_CASE("users list and end their sessions")
{
    classroom c;
    c.sign_in();
    browser phone(c.g);
    REQUIRE(phone.sign_in("anna@example.org", "123456789").status == 303);
    const auto page = c.b.get("/profile");
    CHECK(page.contains(
        "<strong>This device</strong> Signed in with email and access code, last active just now"));
    const auto others =
        c.g.query_value("select session_id from accounts.sessions order by created_at desc limit 1");
    CHECK(page.contains("name=\"session\" value=\"" + others + "\""));
    CHECK(c.b.post("/profile/sessions/end", {{"csrf", page.hidden_field("csrf")}, {"session", others}})
              .header("Location") == "/profile");
    CHECK(phone.get("/profile").status == 302);
    CHECK_FALSE(c.b.get("/profile").contains(others));
}

TEST_CASE("the data export has all personal data and no secrets")
{
    classroom c;
    c.sign_in();
    REQUIRE(
        c.g.call("POST", "/v1/users", R"({"email": "boris@example.org", "stepik_user_id": 901})").status ==
        201);
    REQUIRE(c.g.call("PUT", "/v1/users/" + c.anna + "/roles", R"({"role": "support"})").status == 200);
    REQUIRE(c.g.call("POST", "/v1/grants",
                   R"({"user": ")" + c.anna + R"(", "course": 5, "lesson": 504, "reason": "ill"})")
                .status == 202);
    const auto file = c.b.get("/profile/export");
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
    browser outsider(c.g);
    CHECK(outsider.get("/profile/export").status == 302);
}

TEST_CASE("the profile API offers the same actions as the profile pages", "[with-all]")
{
    classroom c;
    c.sign_in();
    const auto key = c.create_api_key(c.anna, {"me"});
    c.g.sql("update accounts.users set google_sub = 'g', google_email = 'anna@example.net'");
    const auto me = c.call_with_key(key, "GET", "/v1/me");
    REQUIRE(me.status == 200);
    CHECK(me.at("/email") == "anna@example.org");
    CHECK(me.pluck("/identities", "account") == std::vector<std::string>{"anna@example.net", "900"});
    CHECK(
        me.at("/notifications") ==
        R"({"by_email":true,"by_telegram":true,"quiet_from":null,"quiet_to":null,"topics":{)"
        R"("certificates":true,"events":true,"expiry":true,"homework":true,"lessons":true,"news":true,"streams":true}})");
    CHECK(me.size("/api_keys") == 1);
    CHECK(c.b.get("/v1/me").text == me.text);

    const auto changed = c.call_with_key(key, "PATCH", "/v1/me",
        R"({"last_name": "K", "time_zone": "Europe/Kyiv", "notifications": {"quiet_from": "22:00", "quiet_to": "07:30", "topics": {"news": false}}})");
    CHECK(changed.at("/notifications/topics/news") == "false");
    CHECK(changed.at("/notifications/topics/lessons") == "true");
    CHECK(changed.at("/first_name") == "Anna"); // what is left out stays
    CHECK(changed.at("/last_name") == "K");
    CHECK(changed.at("/notifications/by_email") == "true");
    CHECK(changed.at("/notifications/quiet_from") == "22:00");
    CHECK(c.g.count_rows(
              "accounts.audit_log where action in ('user.change', 'user.notifications') and api_key_id ="
              " (select key_id from accounts.api_keys)") == 2);
    // The page shows current zone names, and city names for major cities.
    for (const auto& [zone, shown] : fields{{"Europe/Kiev", "Kyiv"}, {"Europe/Amsterdam", "Europe/Amsterdam"},
             {"US/Pacific", "America/Los_Angeles"}, {"Etc/GMT+3", "Etc/GMT+3"},
             {"Asia/Calcutta", "Asia/Kolkata"},
             {"America/Argentina/Buenos_Aires", "America/Argentina/Buenos_Aires"}, {"Europe/Kyiv", "Kyiv"}})
    {
        CHECK(c.call_with_key(key, "PATCH", "/v1/me", R"({"time_zone": ")" + zone + "\"}").at("/time_zone") ==
              (shown == "Kyiv" ? "Europe/Kyiv" : shown));
        CHECK(c.b.get("/profile").contains("selected>" + shown + "<"));
    }
    for (const std::string none :
        {"posix/Europe/Kiev", "localtime", "/etc/localtime", "Europe", "zone.tab", ""})
        CHECK(c.call_with_key(key, "PATCH", "/v1/me", R"({"time_zone": ")" + none + "\"}").status == 400);
    const auto before = c.g.database_snapshot();
    CHECK(c.call_with_key(key, "PATCH", "/v1/me", R"({"notifications": {"topics": {"purchases": false}}})")
              .error_summary() == "400 unknown_field notifications.topics.purchases");
    for (const auto& [params, field] : fields{{R"({"time_zone": "Nowhere/Land"})", "time_zone"},
             {R"({"locale": "fr"})", "locale"}, {R"({"notifications": {"quiet_to": null}})", "quiet_from"},
             {R"({"notifications": {"quiet_to": "22:00"}})", "quiet_from"}})
        CHECK(
            c.call_with_key(key, "PATCH", "/v1/me", params).error_summary() == "400 invalid_value " + field);
    CHECK(c.call_with_key(key, "PATCH", "/v1/me", R"({"email": "x@example.org"})").error_summary() ==
          "400 unknown_field email");
    CHECK(
        c.call_with_key(key, "PATCH", "/v1/me", R"({"notifications": {"by_mail": true}})").error_summary() ==
        "400 unknown_field notifications.by_mail");
    // Cookies may be sent by any site's form.
    CHECK(c.b.send("PATCH", "/v1/me", R"({"last_name": "X"})").status == 401);
    CHECK(c.b.send("DELETE", "/v1/me/sessions", "").status == 401);
    CHECK(c.g.database_snapshot() == before);

    browser phone(c.g);
    REQUIRE(phone.sign_in("anna@example.org", "123456789").status == 303);
    const auto first = c.call_with_key(key, "GET", "/v1/me/sessions?limit=1");
    const auto second =
        c.call_with_key(key, "GET", "/v1/me/sessions?limit=1&cursor=" + first.at("/next_cursor"));
    CHECK(second.at("/next_cursor") == "null");
    const auto phones = "/v1/me/sessions/" + first.at("/sessions/0/session_id");
    CHECK(c.call_with_key(key, "DELETE", phones).status == 204);
    CHECK(c.call_with_key(key, "DELETE", phones).error_summary() == "404 not_found id");
    CHECK(phone.get("/profile").status == 302);
    CHECK(c.b.get("/profile").status == 200);
    CHECK(c.call_with_key(key, "DELETE", "/v1/me/sessions").at("/ended") == "1");
    CHECK(c.b.get("/profile").status == 302);

    CHECK(c.call_with_key(key, "GET", "/v1/me/data").at("/user/last_name") == "K");
    const auto own = "/v1/me/api-keys/" + me.at("/api_keys/0/key_id");
    CHECK(c.call_with_key(key, "DELETE", own).status == 204);
    CHECK(c.call_with_key(key, "GET", "/v1/me").error_summary() == "401 unauthorized ");
}

TEST_CASE("deleting an account erases all personal data", "[with-webhook-sender]")
{
    classroom c;
    c.sign_in();
    REQUIRE(c.g.call("PUT", "/v1/users/" + c.anna + "/roles", R"({"role": "support"})").status == 200);
    c.g.sql(
        "update accounts.users set google_sub = 'g', google_email = 'anna@example.net', telegram_username = "
        "'anna'");
    REQUIRE(c.g.call("POST", "/v1/sign-in-links", R"({"user": ")" + c.anna + "\"}").status == 201);
    c.g.sql(
        "insert into webhooks.webhooks (webhook_id, user_id, url, types, secret_ciphertext) values (gen_random_uuid(), '" +
        c.anna + "', 'https://anna.example.net/', '{lesson_passed}', '')");
    CHECK(c.b.get("/profile/export").contains("anna@example.net"));
    CHECK(c.b.get("/profile/export").contains("https://anna.example.net/"));
    const auto csrf = c.b.csrf();
    const auto before = c.g.database_snapshot();
    const auto refused = c.b.post("/profile/delete", {{"csrf", csrf}, {"email", "anna@example.com"}});
    CHECK(refused.status == 422);
    CHECK(refused.contains("id=\"delete-wrong\">Your account was not deleted"));
    CHECK(refused.contains("id=\"more\" open>"));
    CHECK(c.b.post("/profile/delete", {{"csrf", "guessed"}, {"email", "anna@example.org"}}).status == 403);
    CHECK(c.g.database_snapshot() == before);

    // The last admin would leave nobody who could make another one.
    const auto roles = "/v1/users/" + c.anna + "/roles";
    REQUIRE(c.g.call("PUT", roles, R"({"role": "admin"})").status == 200);
    CHECK(c.b.post("/profile/delete", {{"csrf", csrf}, {"email", "anna@example.org"}})
            .contains("you are the only admin"));
    const auto other = c.g.add_user("boris@example.org");
    REQUIRE(c.g.call("PUT", "/v1/users/" + other + "/roles", R"({"role": "admin"})").status == 200);

    // For an account created by Google sign-in, the IP address is erased too.
    c.g.sql("update accounts.audit_log set actor = 'sign-in/google', address = '192.0.2.7' where action = "
            "'user.create'");
    const auto done = c.b.post("/profile/delete", {{"csrf", csrf}, {"email", "Anna@Example.org "}});
    CHECK(done.status == 200);
    CHECK(done.contains("Your account has been deleted"));
    CHECK(c.b.token().empty());
    CHECK(c.g.count_rows("accounts.sessions") == 0);
    CHECK(c.g.count_rows("accounts.user_roles where user_id = '" + c.anna + "'") == 0);
    CHECK(c.g.count_rows("accounts.sign_in_links") == 0);
    CHECK(c.g.call("POST", "/v1/sign-in-links", R"({"user": ")" + c.anna + "\"}").status == 404);
    CHECK(c.b.sign_in("anna@example.org", "123456789").status == 422);

    // Nothing that would name the person is left, in the account or in the log of what was done.
    CHECK(c.g.query_value("select email from accounts.users where id = '" + c.anna + "'") ==
          "deleted-" + c.anna + "@deleted.invalid");
    CHECK(
        c.g.query_value(R"(
    select concat(first_name, last_name, stepik_user_id, telegram_id,
        google_sub, google_email, telegram_username) from accounts.users where id = ')" +
                        c.anna + "'")
            .empty());
    CHECK(c.g.count_rows("accounts.v_notification_settings where user_id = '" + c.anna + "'") == 0);
    const auto log =
        c.g.query_value("select string_agg(a::text, ' ') from accounts.audit_log a where target = 'user/" +
                        c.anna + "' OR actor = 'user/" + c.anna + "'");
    for (const auto* personal : {"anna@", "Anna"})
        CHECK_FALSE(has(log, personal));
    CHECK(c.g.count_rows("accounts.audit_log where address is not null and actor = 'user/" + c.anna + "'") ==
          0);
    CHECK(c.g.count_rows(
              "accounts.audit_log where address = '192.0.2.7' and target = 'user/" + c.anna + "'") == 0);
    const auto row = c.g.last_audit();
    CHECK(row.at("/action") == "user.delete");
    CHECK(row.at("/actor") == "user/" + c.anna);
    CHECK(row.at("/reason") == "The account was deleted by its owner.");
    CHECK(row.at("/after/lessons_locked") == "2");

    // This event also makes boomstream-grant revoke the unlocked lessons.
    CHECK(c.g.count_events("account_linked") == 3); // at the beginning, boris's, and at the end
    CHECK(c.g.last_event("account_linked").at("/data/stepik_user_id") != "900");
    CHECK(c.g.call("POST", "/v1/users", R"({"email": "anna@example.org", "stepik_user_id": 900})").status ==
          201);
}
