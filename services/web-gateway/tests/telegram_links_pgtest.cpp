// The bot acting on behalf of users, and linking Telegram accounts.
#include "classroom_fixture.hpp"

#include "handlers/sign_in/connect_telegram.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"

#include "coursegate/http/client.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// A site with a bot and with mail. Anna is enrolled in course 5, Clara is its author, Emil may do everything.
struct telegram_links_fixture : classroom
{
    http::client web{gateway.executor()};
    std::string boris = add_member("boris@example.net", "222222222");
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    std::string emil = add_member("emil@example.net", "555555555", R"({"role": "admin"})");

    telegram_links_fixture()
    {
        gateway.set_up_providers(settings());
        gateway.wiring().urls.telegram_bot = "course_bot";
        gateway.set_up_passwords();
    }

    static provider_settings settings()
    {
        provider_settings out;
        out.site = "https://watch.example.org";
        return out;
    }

    // The bot, for itself or for somebody.
    reply call_as_bot(const std::string& method, const std::string& target, const std::string& body = {},
        const std::string& actor = {}, header_list headers = {})
    {
        if (!actor.empty())
            headers.emplace_back("X-Actor", actor);
        return call_with_key(token_of_bot, method, target, body, std::move(headers));
    }

    reply post_telegram_link(
        int telegram_id, const std::string& proof, const std::string& value, header_list headers = {})
    {
        return call_as_bot("POST", "/v1/telegram-links",
            R"({"telegram_id": )" + std::to_string(telegram_id) + R"(, "username": "ann", ")" + proof +
                R"(": ")" + value + "\"}",
            {}, std::move(headers));
    }

    reply request_code(int telegram_id, const std::string& email)
    {
        return call_as_bot("POST", "/v1/telegram-links/emails",
            R"({"telegram_id": )" + std::to_string(telegram_id) + R"(, "email": ")" + email +
                R"(", "language": "uk"})");
    }

    std::string telegram_id_of(const std::string& user)
    {
        return gateway.query_value("select telegram_id from accounts.users where id = '" + user + "'");
    }
};

// What follows start=link_ in the page's link.
std::string extract_link_token(const page_response& page)
{
    const std::string before = "https://t.me/course_bot?start=link_";
    const auto at = page.text.find(before);
    INFO(page.text);
    REQUIRE(at != std::string::npos);
    return page.text.substr(at + before.size(), 32);
}

} // namespace

TEST_CASE("the bot acts on behalf of a user with that user's current permissions")
{
    telegram_links_fixture school;
    school.gateway.set_api_rate_limit(1); // not for daemons
    school.sign_in();                     // her code ends when she has Telegram
    for (const auto& user_id : {school.anna, school.clara, school.emil})
        school.link_telegram(user_id);
    // As if the staff had unlocked the bot's commands on the site.
    school.gateway.sql("update accounts.user_roles set bot_unlocked_until = 'infinity'");
    CHECK(school.call_as_bot("GET", "/v1/me", {}, school.anna).at("/email") == "anna@example.org");
    CHECK(school.call_as_bot("PATCH", "/v1/me", R"({"locale": "uk"})", school.anna).at("/locale") == "uk");
    auto row = school.gateway.last_audit();
    CHECK(row.at("/actor") == "user/" + school.anna);
    CHECK(row.at("/via_daemon") == "telegram-bot");
    CHECK(row.at("/address") == "null"); // the request's IP address is the bot's, not the user's

    CHECK(school.call_as_bot("GET", "/v1/users", {}, school.anna).error_summary() == "403 forbidden ");
    CHECK(school.call_as_bot("GET", "/v1/users/" + school.anna, {}, school.clara).at("/email") ==
          "anna@example.org");
    CHECK(
        school.call_as_bot("PUT", "/v1/users/" + school.clara + "/roles", R"({"role": "admin"})", school.emil)
            .error_summary() == "403 forbidden "); // nor by any key
    const auto response = school.call_as_bot("POST", "/v1/grants",
        R"({"user": "anna@example.org", "course": 5, "lesson": 504, "reason": "was ill"})", school.clara);
    CHECK(response.status == 202);
    CHECK(school.gateway.last_event("grant_requested").at("/data/actor") == "user/" + school.clara);
    const auto log = school.gateway.call("GET", "/v1/audit-log?action=grant");
    CHECK(log.at("/rows/0/via_daemon") == "telegram-bot");
    REQUIRE(school.gateway.call("DELETE", "/v1/users/" + school.clara + "/roles?role=author&course_id=5")
                .status == 200);
    CHECK(school.call_as_bot("GET", "/v1/users", {}, school.clara).error_summary() == "403 forbidden ");

    const auto before = school.gateway.database_snapshot();
    CHECK(school.call_as_bot("GET", "/v1/me").error_summary() == "403 forbidden ");
    CHECK(school.call_as_bot("GET", "/v1/users").error_summary() == "403 forbidden ");
    CHECK(school.call_as_bot("GET", "/v1/me", {}, "anna@example.org").error_summary() == "401 unauthorized ");
    CHECK(school.call_as_bot("GET", "/v1/me", {}, base::to_string(base::new_uuid())).error_summary() ==
          "401 unauthorized ");
    CHECK(
        school.call_with_key(std::string(token_of_bot) + "x", "GET", "/v1/me", {}, {{"X-Actor", school.anna}})
            .error_summary() == "401 unauthorized ");
    CHECK(school.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": 1})", school.anna)
              .error_summary() == "403 forbidden ");
    CHECK(school.gateway.database_snapshot() == before);

    REQUIRE(school.browser
                .post("/profile/delete", {{"csrf", school.browser.csrf()}, {"email", "anna@example.org"}})
                .status == 200);
    CHECK(school.call_as_bot("GET", "/v1/me", {}, school.anna).error_summary() == "401 unauthorized ");
}

TEST_CASE("the bot gets a link that signs its person in on the site; a key gets none")
{
    telegram_links_fixture school;
    CHECK(school.call_with_key(school.create_api_key(school.anna, {"me"}), "POST", "/v1/me/sign-in-links")
              .error_summary() == "403 forbidden ");
    school.link_telegram(school.anna);
    const auto created = school.call_as_bot("POST", "/v1/me/sign-in-links", "{}", school.anna);
    REQUIRE(created.status == 201);
    CHECK(created.at("/url") == "https://watch.example.org" + created.at("/path"));
    const auto page = school.browser.get(created.at("/path"));
    const fields form{{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}};
    CHECK(school.browser.post("/login/link", form).status == 303);
    CHECK(school.browser.get("/profile").contains("anna@example.org"));
}

TEST_CASE("a Telegram ID entered by staff grants no access, and moves to its verified owner")
{
    telegram_links_fixture school;
    REQUIRE(
        school.gateway.call("PATCH", "/v1/users/" + school.boris, R"({"telegram_id": 42})").status == 200);
    const auto seen = [&](const char* view) {
        return school.gateway.count_rows("accounts." + std::string(view) + " where telegram_id is not null");
    };
    CHECK(seen("v_students") == 0); // so the bot knows nobody by it
    CHECK(seen("v_notification_settings") == 0);
    auto boris = school.signed_in_browser("boris@example.net", "222222222");
    CHECK(boris.get("/profile/identities").contains("Link Telegram with the bot"));
    school.sign_in();
    const auto created =
        school.browser.post("/profile/identities/telegram/bot", {{"csrf", school.browser.csrf()}});
    CHECK(school.post_telegram_link(42, "token", extract_link_token(created)).at("/user_id") == school.anna);
    CHECK(school.gateway.count_rows("accounts.users where telegram_id is not null") == 1);
    CHECK(seen("v_students") == 1);
}

TEST_CASE("a profile link opened in Telegram links that account, once")
{
    telegram_links_fixture school;
    school.sign_in();
    CHECK(school.browser.get("/profile/identities").contains("Link Telegram with the bot"));
    CHECK(school.browser.post("/profile/identities/telegram/bot", {}).status == 403);
    const auto new_link_token = [&] {
        return extract_link_token(
            school.browser.post("/profile/identities/telegram/bot", {{"csrf", school.browser.csrf()}}));
    };
    const auto old = new_link_token();
    const auto token = new_link_token(); // replaces the first link
    CHECK(!school.gateway.database_snapshot().contains(token));
    CHECK(school.post_telegram_link(42, "token", old).error_summary() == "404 proof_not_found token");

    school.gateway.sql(
        "update accounts.users set telegram_id = 66, telegram_verified_at = now() where id = '" +
        school.boris + "'");
    const auto before = school.gateway.database_snapshot();
    // Boris opened it.
    CHECK(school.post_telegram_link(66, "token", token).error_summary() == "409 duplicate telegram_id");
    CHECK(school.gateway.database_snapshot() == before);

    const auto events = school.gateway.count_events("account_linked");
    const auto linked =
        school.post_telegram_link(42, "token", token, {{"Idempotency-Key", "telegram/main/1"}});
    REQUIRE(linked.status == 200);
    CHECK(linked.at("/user_id") == school.anna);
    CHECK(linked.at("/first_name") == "Anna");
    CHECK(linked.at("/is_new") == "true");
    CHECK(school.telegram_id_of(school.anna) == "42");
    CHECK(school.gateway.count_events("account_linked") == events + 1);
    CHECK(school.gateway.last_event("account_linked").at("/data/stepik_user_id") == "900");
    const auto row = school.gateway.last_audit();
    CHECK(row.at("/action") == "identity.link");
    CHECK(row.at("/actor") == "user/" + school.anna);
    CHECK(row.at("/via_daemon") == "telegram-bot");
    CHECK(school.browser.get("/profile/identities").contains("ann"));

    // The bot asks again after a crash; somebody else finds the link in a chat.
    CHECK(school.post_telegram_link(42, "token", token, {{"Idempotency-Key", "telegram/main/1"}}).text ==
          linked.text);
    CHECK(school.post_telegram_link(43, "token", token).error_summary() == "404 proof_not_found token");
    // Anna taps it again: the bot knows already.
    const auto again =
        school.post_telegram_link(42, "token", token, {{"Idempotency-Key", "telegram/main/2"}});
    CHECK(again.status == 200);
    CHECK(again.at("/user_id") == school.anna);
    CHECK(again.at("/is_new") == "false");

    // Another account of hers does not take the first one's place.
    CHECK(school.post_telegram_link(44, "token", new_link_token()).error_summary() ==
          "409 has_another_account telegram_id");
    CHECK(school.post_telegram_link(42, "token", new_link_token()).at("/is_new") == "false");
    const auto late = new_link_token();
    school.gateway.sql("update accounts.telegram_links set expires_at = now()");
    CHECK(school.post_telegram_link(45, "token", late).error_summary() == "404 proof_not_found token");
    const auto stolen = new_link_token();
    REQUIRE(school.browser
                .post("/profile/sessions/end-all", {{"csrf", school.browser.csrf()}, {"keep-telegram", "on"}})
                .status < 400);
    CHECK(school.post_telegram_link(45, "token", stolen).error_summary() == "404 proof_not_found token");
}

TEST_CASE("an author can invite a student whom they created, until the student signs in")
{
    telegram_links_fixture school;
    auto author = school.signed_in_browser("clara@example.net", "333333333");
    const auto claras = school.create_api_key(school.clara, {"people"});
    const auto created = school.call_with_key(
        claras, "POST", "/v1/users", R"({"email": "nina@example.net", "boom_code": "777777777"})");
    REQUIRE(created.status == 201);
    const auto nina = created.at("/id");
    const auto page = "/admin/students/" + nina;
    const auto invite = [&](test_browser& browser, const std::string& student) {
        return browser.post("/admin/students/" + student + "/invitation",
            {{"csrf", browser.csrf()}, {"nonce", base::to_string(base::new_uuid())}});
    };
    CHECK(author.get(page).contains("Invite to Telegram bot"));
    CHECK_FALSE(author.get("/admin/students/" + school.anna).contains("Invite to Telegram bot"));
    CHECK(invite(author, school.anna).status == 403); // not created by the author
    const fields form{{"csrf", author.csrf()}, {"nonce", base::to_string(base::new_uuid())}};
    const auto shown = author.post(page + "/invitation", form);
    CHECK(shown.header("Cache-Control") == "no-store");
    const auto token = extract_link_token(shown);
    CHECK(extract_link_token(author.post(page + "/invitation", form)) == token); // pressed twice
    CHECK(school.gateway.last_audit().at("/action") == "telegram_link.create");
    CHECK(school.gateway.last_audit().at("/actor") == "user/" + school.clara);

    auto student = school.signed_in_browser("nina@example.net", "777777777");
    CHECK(school.post_telegram_link(50, "token", token).error_summary() == "404 proof_not_found token");
    CHECK(invite(author, nina).status == 403);
    auto admin = school.signed_in_browser("emil@example.net", "555555555");
    const auto good = extract_link_token(invite(admin, nina));
    school.gateway.sql("update accounts.telegram_links set expires_at = expires_at - interval '167 hours'");
    CHECK(school.post_telegram_link(50, "token", good).at("/user_id") == nina);
    CHECK_FALSE(admin.get(page).contains("Invite to Telegram bot"));

    // Linking through the bot counts as signing in.
    const auto other = school
                           .call_with_key(claras, "POST", "/v1/users",
                               R"({"email": "oleg@example.net", "boom_code": "888888888"})")
                           .at("/id");
    REQUIRE(school.post_telegram_link(51, "token", extract_link_token(invite(author, other))).status == 200);
    CHECK(school.call_with_key(claras, "PATCH", "/v1/users/" + other, R"({"telegram_id": 66})")
              .error_summary() == "404 user_not_found id"); // Oleg has none of the author's courses
}

TEST_CASE("an emailed code verifies account ownership, and guesses are limited")
{
    telegram_links_fixture school;
    const auto known = school.request_code(42, "Anna@example.org");
    const auto unknown = school.request_code(43, "nobody@example.org");
    CHECK(known.status == 202);
    CHECK(unknown.status == 202);
    CHECK(known.text.size() == unknown.text.size());
    CHECK(school.gateway.count_rows("accounts.mail_queue") == 2);
    const auto due = school.gateway.take_email();
    const auto to_newcomer = school.gateway.take_email().value();
    REQUIRE(due);
    CHECK(due->kind == "telegram_code");
    CHECK(due->email == "Anna@example.org");
    CHECK(due->language == "uk"); // as the student speaks with the bot
    const auto code = due->token;
    REQUIRE(code.size() == 8);
    CHECK(!school.gateway.database_snapshot().contains(code));

    // The code works only for the Telegram account that requested it.
    CHECK(school.post_telegram_link(43, "code", code).error_summary() == "409 wrong_code code");
    CHECK(school.post_telegram_link(44, "code", code).error_summary() == "404 proof_not_found code");
    CHECK(school.post_telegram_link(42, "code", "00000000").error_summary() == "409 wrong_code code");
    const auto spaced = code.substr(0, 4) + " " + code.substr(4);
    CHECK(school.post_telegram_link(42, "code", spaced).at("/user_id") == school.anna);
    CHECK(school.post_telegram_link(42, "code", code).at("/is_new") == "false");
    CHECK(school.post_telegram_link(43, "code", to_newcomer.token).at("/is_new") == "true");
    CHECK(school.gateway.query_value("select email from accounts.users where telegram_id = 43") ==
          "nobody@example.org");

    REQUIRE(school.request_code(45, "boris@example.net").status == 202);
    const auto second = school.gateway.take_email();
    REQUIRE(second);
    for (int i = 0; i < 5; ++i)
        CHECK(school.post_telegram_link(45, "code", "00000000").error_summary() == "409 wrong_code code");
    CHECK(school.post_telegram_link(45, "code", second->token).error_summary() == "404 proof_not_found code");

    REQUIRE(school.request_code(45, "boris@example.net").status == 202);
    const auto late = school.gateway.take_email();
    REQUIRE(late);
    school.gateway.sql("update accounts.telegram_codes set expires_at = now()");
    CHECK(school.post_telegram_link(45, "code", late->token).error_summary() == "404 proof_not_found code");
}

TEST_CASE("the bot cannot flood a mailbox, registered or not")
{
    telegram_links_fixture school;
    for (const std::string email : {"boris@example.net", "nobody@example.net"}) {
        INFO(email);
        for (int i = 0; i < 50; ++i)
            REQUIRE(school.request_code(100 + i, email).status == 202);
        const auto over = school.request_code(150, email);
        CHECK(over.error_summary() == "429 too_many_requests ");
        CHECK(std::stoi(over.headers.get("Retry-After").value_or("0")) > 0);
    }
    for (int i = 0; i < 10; ++i)
        REQUIRE(school.request_code(200, "x" + std::to_string(i) + "@example.net").status == 202);
    CHECK(school.request_code(200, "one.more@example.net").error_summary() == "429 too_many_requests ");
    CHECK(school.request_code(201, "one.more@example.net").status == 202);
}

TEST_CASE("a phone number that staff entered and Telegram vouches for is a proof")
{
    telegram_links_fixture school;
    CHECK(school.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": 42})")
              .at("/can_link_by_phone") == "false");
    const auto set =
        school.gateway.call("PATCH", "/v1/users/" + school.anna, R"({"phone": "+38 (050) 123-45-67"})");
    CHECK(set.at("/phone") == "380501234567");
    CHECK(school.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": 42})")
              .at("/can_link_by_phone") == "true");
    CHECK(school.gateway.call("PATCH", "/v1/users/" + school.boris, R"({"phone": "050 123 45 67"})")
              .error_summary() == "400 invalid_value phone");
    CHECK(school
              .call_with_key(school.create_api_key(school.anna, {"me"}), "PATCH", "/v1/me",
                  R"({"phone": "380501234568"})")
              .error_summary() == "400 unknown_field phone");
    auto admin = school.signed_in_browser("emil@example.net", "555555555");
    CHECK(admin.get("/admin/students/" + school.anna).contains("+380501234567"));

    CHECK(school.post_telegram_link(42, "phone", "380501234568").error_summary() ==
          "404 proof_not_found phone");
    CHECK(school.post_telegram_link(42, "phone", "380501234567").at("/user_id") == school.anna);
    REQUIRE(school.browser.sign_in_by_link(school.anna).status == 303); // the code has ended with it
    CHECK(school.browser.get("/profile").contains("+380501234567"));
    CHECK(school
              .call_as_bot("POST", "/v1/telegram-links",
                  R"({"telegram_id": 42, "phone": "380501234567", "code": "1"})")
              .error_summary() == "400 missing_field token");
}

TEST_CASE("a phone number stops working for sign-in once the student has signed in")
{
    telegram_links_fixture school;
    REQUIRE(school.gateway.call("PATCH", "/v1/users/" + school.anna, R"({"phone": "380501234567"})").status ==
            200);
    school.sign_in();
    CHECK(school.post_telegram_link(42, "phone", "380501234567").error_summary() ==
          "404 proof_not_found phone");
    CHECK(school.telegram_id_of(school.anna) == "(none)");
}

TEST_CASE("a sign-in from the bot links only the Telegram account that began it, when that returns")
{
    telegram_links_fixture school;
    const auto create_link = [&](int telegram_id) {
        return school
            .call_as_bot("POST", "/v1/telegram-links/pages",
                R"({"bot": "own_bot", "lesson_id": 501, "telegram_id": )" + std::to_string(telegram_id) + "}")
            .at("/path");
    };
    const auto return_token = [&](test_browser& browser, int telegram_id) {
        const std::string before = "https://t.me/own_bot?start=link_";
        const auto page = browser.get(create_link(telegram_id));
        REQUIRE(page.contains(before));
        return page.text.substr(page.text.find(before) + before.size(), 32);
    };
    auto path = create_link(42);
    CHECK(school.browser.get(path).header("Location").starts_with("/login?next=%2Fconnect%2Ftelegram"));
    CHECK(school.browser.sign_in("anna@example.org", "123456789", path).header("Location") == path);
    CHECK(school.browser.get(path.replace(path.find("own_bot"), 3, "bad")).status == 404);
    const auto link_with_age = [&](int minutes) {
        return connect_telegram_path(
            school.gateway.wiring(), 41, "own_bot", {}, base::now() - std::chrono::minutes(minutes));
    };
    CHECK(school.browser.get(link_with_age(55)).status == 200);
    CHECK(school.browser.get(link_with_age(61)).status == 404);

    const auto forwarded = return_token(school.browser, 42);
    CHECK(school.post_telegram_link(43, "token", forwarded).error_summary() == "404 proof_not_found token");
    CHECK(school.post_telegram_link(42, "token", forwarded).status == 404); // it was used up
    const auto late = return_token(school.browser, 42);
    const auto awaits_return = [&](const std::string& telegram_id) {
        return school
                   .call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": )" + telegram_id + "}")
                   .at("/has_return_link") == "true";
    };
    CHECK((awaits_return("42") && !awaits_return("43")));
    school.gateway.sql("update accounts.telegram_links set expires_at = now()");
    CHECK_FALSE(awaits_return("42"));
    CHECK(school.post_telegram_link(42, "token", late).status == 404);
    CHECK(school.telegram_id_of(school.anna) == "(none)");
    CHECK(school.post_telegram_link(42, "token", return_token(school.browser, 42)).at("/lesson_id") == "501");
    CHECK(school.telegram_id_of(school.anna) == "42");

    // An access code proves nothing for a merge.
    auto other = school.signed_in_browser("boris@example.net", "222222222");
    CHECK(school.post_telegram_link(42, "token", return_token(other, 42)).error_summary() ==
          "409 duplicate telegram_id");
    CHECK(school.post_telegram_link(44, "token", return_token(school.browser, 44)).error_summary() ==
          "409 has_another_account telegram_id");

    school.gateway.sql("update accounts.sessions set signed_in_by = 'password', delegated_by = null");
    school.gateway.sql("delete from accounts.telegram_links");
    CHECK(school.post_telegram_link(42, "token", return_token(other, 42)).at("/ending_sign_in_methods/0") ==
          "email");
    school.gateway.sql("update accounts.sessions set created_at = now() - interval '11 minutes'");
    CHECK(other.get(create_link(45)).header("Location") == "/login/reauthenticate");
}
