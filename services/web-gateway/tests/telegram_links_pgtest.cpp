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
    http::client web{g.executor()};
    std::string boris = add_member("boris@example.net", "222222222");
    std::string clara = add_member("clara@example.net", "333333333", R"({"role": "author", "course_id": 5})");
    std::string emil = add_member("emil@example.net", "555555555", R"({"role": "admin"})");

    telegram_links_fixture()
    {
        g.set_up_providers(settings());
        g.wiring().urls.telegram_bot = "course_bot";
        g.set_up_passwords();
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
        return g.query_value("select telegram_id from accounts.users where id = '" + user + "'");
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
    telegram_links_fixture w;
    w.g.set_api_rate_limit(1); // not for daemons
    w.sign_in();               // her code ends when she has Telegram
    for (const auto& who : {w.anna, w.clara, w.emil})
        w.link_telegram(who);
    w.g.sql("update accounts.user_roles set bot_unlocked_until = 'infinity'"); // opened on the site
    CHECK(w.call_as_bot("GET", "/v1/me", {}, w.anna).at("/email") == "anna@example.org");
    CHECK(w.call_as_bot("PATCH", "/v1/me", R"({"locale": "uk"})", w.anna).at("/locale") == "uk");
    auto row = w.g.last_audit();
    CHECK(row.at("/actor") == "user/" + w.anna);
    CHECK(row.at("/via_daemon") == "telegram-bot");
    CHECK(row.at("/address") == "null"); // is the bot's

    CHECK(w.call_as_bot("GET", "/v1/users", {}, w.anna).error_summary() == "403 forbidden ");
    CHECK(w.call_as_bot("GET", "/v1/users/" + w.anna, {}, w.clara).at("/email") == "anna@example.org");
    CHECK(w.call_as_bot("PUT", "/v1/users/" + w.clara + "/roles", R"({"role": "admin"})", w.emil)
              .error_summary() == "403 forbidden "); // nor by any key
    const auto asked = w.call_as_bot("POST", "/v1/grants",
        R"({"user": "anna@example.org", "course": 5, "lesson": 504, "reason": "was ill"})", w.clara);
    CHECK(asked.status == 202);
    CHECK(w.g.last_event("grant_requested").at("/data/actor") == "user/" + w.clara);
    const auto log = w.g.call("GET", "/v1/audit-log?action=grant");
    CHECK(log.at("/rows/0/via_daemon") == "telegram-bot");
    REQUIRE(w.g.call("DELETE", "/v1/users/" + w.clara + "/roles?role=author&course_id=5").status == 200);
    CHECK(w.call_as_bot("GET", "/v1/users", {}, w.clara).error_summary() == "403 forbidden ");

    const auto before = w.g.database_snapshot();
    CHECK(w.call_as_bot("GET", "/v1/me").error_summary() == "403 forbidden ");
    CHECK(w.call_as_bot("GET", "/v1/users").error_summary() == "403 forbidden ");
    CHECK(w.call_as_bot("GET", "/v1/me", {}, "anna@example.org").error_summary() == "401 unauthorized ");
    CHECK(w.call_as_bot("GET", "/v1/me", {}, base::to_string(base::new_uuid())).error_summary() ==
          "401 unauthorized ");
    CHECK(w.call_with_key(std::string(token_of_bot) + "x", "GET", "/v1/me", {}, {{"X-Actor", w.anna}})
              .error_summary() == "401 unauthorized ");
    CHECK(
        w.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": 1})", w.anna).error_summary() ==
        "403 forbidden ");
    CHECK(w.g.database_snapshot() == before);

    REQUIRE(w.b.post("/profile/delete", {{"csrf", w.b.csrf()}, {"email", "anna@example.org"}}).status == 200);
    CHECK(w.call_as_bot("GET", "/v1/me", {}, w.anna).error_summary() == "401 unauthorized ");
}

TEST_CASE("the bot gets a link that signs its person in on the site; a key gets none")
{
    telegram_links_fixture w;
    CHECK(w.call_with_key(w.create_api_key(w.anna, {"me"}), "POST", "/v1/me/sign-in-links").error_summary() ==
          "403 forbidden ");
    w.link_telegram(w.anna);
    const auto made = w.call_as_bot("POST", "/v1/me/sign-in-links", "{}", w.anna);
    REQUIRE(made.status == 201);
    CHECK(made.at("/url") == "https://watch.example.org" + made.at("/path"));
    const auto page = w.b.get(made.at("/path"));
    const fields form{{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}};
    CHECK(w.b.post("/login/link", form).status == 303);
    CHECK(w.b.get("/profile").contains("anna@example.org"));
}

TEST_CASE("a Telegram ID entered by staff grants no access, and moves to its verified owner")
{
    telegram_links_fixture w;
    REQUIRE(w.g.call("PATCH", "/v1/users/" + w.boris, R"({"telegram_id": 42})").status == 200);
    const auto seen = [&](const char* view) {
        return w.g.count_rows("accounts." + std::string(view) + " where telegram_id is not null");
    };
    CHECK(seen("v_students") == 0); // so the bot knows nobody by it
    CHECK(seen("v_notification_settings") == 0);
    auto boris = w.signed_in_browser("boris@example.net", "222222222");
    CHECK(boris.get("/profile/identities").contains("Link Telegram with the bot"));
    w.sign_in();
    const auto made = w.b.post("/profile/identities/telegram/bot", {{"csrf", w.b.csrf()}});
    CHECK(w.post_telegram_link(42, "token", extract_link_token(made)).at("/user_id") == w.anna);
    CHECK(w.g.count_rows("accounts.users where telegram_id is not null") == 1);
    CHECK(seen("v_students") == 1);
}

TEST_CASE("a profile link opened in Telegram links that account, once")
{
    telegram_links_fixture w;
    w.sign_in();
    CHECK(w.b.get("/profile/identities").contains("Link Telegram with the bot"));
    CHECK(w.b.post("/profile/identities/telegram/bot", {}).status == 403);
    const auto make = [&] {
        return extract_link_token(w.b.post("/profile/identities/telegram/bot", {{"csrf", w.b.csrf()}}));
    };
    const auto old = make();
    const auto token = make(); // replaces the first link
    CHECK(w.g.database_snapshot().find(token) == std::string::npos);
    CHECK(w.post_telegram_link(42, "token", old).error_summary() == "404 proof_not_found token");

    w.g.sql("update accounts.users set telegram_id = 66, telegram_verified_at = now() where id = '" +
            w.boris + "'");
    const auto before = w.g.database_snapshot();
    CHECK(w.post_telegram_link(66, "token", token).error_summary() ==
          "409 duplicate telegram_id"); // Boris opened it
    CHECK(w.g.database_snapshot() == before);

    const auto events = w.g.count_events("account_linked");
    const auto linked = w.post_telegram_link(42, "token", token, {{"Idempotency-Key", "telegram/main/1"}});
    REQUIRE(linked.status == 200);
    CHECK(linked.at("/user_id") == w.anna);
    CHECK(linked.at("/first_name") == "Anna");
    CHECK(linked.at("/is_new") == "true");
    CHECK(w.telegram_id_of(w.anna) == "42");
    CHECK(w.g.count_events("account_linked") == events + 1);
    CHECK(w.g.last_event("account_linked").at("/data/stepik_user_id") == "900");
    const auto row = w.g.last_audit();
    CHECK(row.at("/action") == "identity.link");
    CHECK(row.at("/actor") == "user/" + w.anna);
    CHECK(row.at("/via_daemon") == "telegram-bot");
    CHECK(w.b.get("/profile/identities").contains("ann"));

    // The bot asks again after a crash; somebody else finds the link in a chat.
    CHECK(w.post_telegram_link(42, "token", token, {{"Idempotency-Key", "telegram/main/1"}}).text ==
          linked.text);
    CHECK(w.post_telegram_link(43, "token", token).error_summary() == "404 proof_not_found token");
    // Anna taps it again: the bot knows already.
    const auto again = w.post_telegram_link(42, "token", token, {{"Idempotency-Key", "telegram/main/2"}});
    CHECK(again.status == 200);
    CHECK(again.at("/user_id") == w.anna);
    CHECK(again.at("/is_new") == "false");

    // Another account of hers does not take the first one's place.
    CHECK(w.post_telegram_link(44, "token", make()).error_summary() == "409 has_another_account telegram_id");
    CHECK(w.post_telegram_link(42, "token", make()).at("/is_new") == "false");
    const auto late = make();
    w.g.sql("update accounts.telegram_links set expires_at = now()");
    CHECK(w.post_telegram_link(45, "token", late).error_summary() == "404 proof_not_found token");
    const auto stolen = make();
    REQUIRE(
        w.b.post("/profile/sessions/end-all", {{"csrf", w.b.csrf()}, {"keep-telegram", "on"}}).status < 400);
    CHECK(w.post_telegram_link(45, "token", stolen).error_summary() == "404 proof_not_found token");
}

TEST_CASE("an author can invite a student whom they created, until the student signs in")
{
    telegram_links_fixture w;
    auto author = w.signed_in_browser("clara@example.net", "333333333");
    const auto claras = w.create_api_key(w.clara, {"people"});
    const auto made = w.call_with_key(
        claras, "POST", "/v1/users", R"({"email": "nina@example.net", "boom_code": "777777777"})");
    REQUIRE(made.status == 201);
    const auto nina = made.at("/id");
    const auto page = "/admin/students/" + nina;
    const auto invite = [&](browser& b, const std::string& student) {
        return b.post("/admin/students/" + student + "/invitation",
            {{"csrf", b.csrf()}, {"once", base::to_string(base::new_uuid())}});
    };
    CHECK(author.get(page).contains("Invite to Telegram bot"));
    CHECK_FALSE(author.get("/admin/students/" + w.anna).contains("Invite to Telegram bot"));
    CHECK(invite(author, w.anna).status == 403); // not created by the author
    const fields form{{"csrf", author.csrf()}, {"once", base::to_string(base::new_uuid())}};
    const auto shown = author.post(page + "/invitation", form);
    CHECK(shown.header("Cache-Control") == "no-store");
    const auto token = extract_link_token(shown);
    CHECK(extract_link_token(author.post(page + "/invitation", form)) == token); // pressed twice
    CHECK(w.g.last_audit().at("/action") == "telegram_link.create");
    CHECK(w.g.last_audit().at("/actor") == "user/" + w.clara);

    auto student = w.signed_in_browser("nina@example.net", "777777777");
    CHECK(w.post_telegram_link(50, "token", token).error_summary() == "404 proof_not_found token");
    CHECK(invite(author, nina).status == 403);
    auto admin = w.signed_in_browser("emil@example.net", "555555555");
    const auto good = extract_link_token(invite(admin, nina));
    w.g.sql("update accounts.telegram_links set expires_at = expires_at - interval '167 hours'");
    CHECK(w.post_telegram_link(50, "token", good).at("/user_id") == nina);
    CHECK_FALSE(admin.get(page).contains("Invite to Telegram bot"));

    // Linking through the bot counts as signing in.
    const auto other = w.call_with_key(claras, "POST", "/v1/users",
                            R"({"email": "oleg@example.net", "boom_code": "888888888"})")
                           .at("/id");
    REQUIRE(w.post_telegram_link(51, "token", extract_link_token(invite(author, other))).status == 200);
    CHECK(w.call_with_key(claras, "PATCH", "/v1/users/" + other, R"({"telegram_id": 66})").error_summary() ==
          "404 user_not_found id"); // Oleg has none of the author's courses
}

TEST_CASE("an emailed code verifies account ownership, and guesses are limited")
{
    telegram_links_fixture w;
    const auto known = w.request_code(42, "Anna@example.org");
    const auto unknown = w.request_code(43, "nobody@example.org");
    CHECK(known.status == 202);
    CHECK(unknown.status == 202);
    CHECK(known.text.size() == unknown.text.size());
    CHECK(w.g.count_rows("accounts.mail_queue") == 2);
    const auto due = w.g.take_email();
    const auto to_newcomer = w.g.take_email().value();
    REQUIRE(due);
    CHECK(due->kind == "telegram_code");
    CHECK(due->email == "Anna@example.org");
    CHECK(due->language == "uk"); // as the student speaks with the bot
    const auto code = due->token;
    REQUIRE(code.size() == 8);
    CHECK(w.g.database_snapshot().find(code) == std::string::npos);

    CHECK(w.post_telegram_link(43, "code", code).error_summary() ==
          "409 wrong_code code"); // is for another Telegram account
    CHECK(w.post_telegram_link(44, "code", code).error_summary() == "404 proof_not_found code");
    CHECK(w.post_telegram_link(42, "code", "00000000").error_summary() == "409 wrong_code code");
    const auto spaced = code.substr(0, 4) + " " + code.substr(4);
    CHECK(w.post_telegram_link(42, "code", spaced).at("/user_id") == w.anna);
    CHECK(w.post_telegram_link(42, "code", code).at("/is_new") == "false");
    CHECK(w.post_telegram_link(43, "code", to_newcomer.token).at("/is_new") == "true");
    CHECK(w.g.query_value("select email from accounts.users where telegram_id = 43") == "nobody@example.org");

    REQUIRE(w.request_code(45, "boris@example.net").status == 202);
    const auto second = w.g.take_email();
    REQUIRE(second);
    for (int i = 0; i < 5; ++i)
        CHECK(w.post_telegram_link(45, "code", "00000000").error_summary() == "409 wrong_code code");
    CHECK(w.post_telegram_link(45, "code", second->token).error_summary() == "404 proof_not_found code");

    REQUIRE(w.request_code(45, "boris@example.net").status == 202);
    const auto late = w.g.take_email();
    REQUIRE(late);
    w.g.sql("update accounts.telegram_codes set expires_at = now()");
    CHECK(w.post_telegram_link(45, "code", late->token).error_summary() == "404 proof_not_found code");
}

TEST_CASE("the bot cannot flood a mailbox, registered or not")
{
    telegram_links_fixture w;
    for (const std::string email : {"boris@example.net", "nobody@example.net"}) {
        INFO(email);
        for (int i = 0; i < 50; ++i)
            REQUIRE(w.request_code(100 + i, email).status == 202);
        const auto over = w.request_code(150, email);
        CHECK(over.error_summary() == "429 too_many_requests ");
        CHECK(std::stoi(over.headers.get("Retry-After").value_or("0")) > 0);
    }
    for (int i = 0; i < 10; ++i)
        REQUIRE(w.request_code(200, "x" + std::to_string(i) + "@example.net").status == 202);
    CHECK(w.request_code(200, "one.more@example.net").error_summary() == "429 too_many_requests ");
    CHECK(w.request_code(201, "one.more@example.net").status == 202);
}

TEST_CASE("a phone number that staff entered and Telegram vouches for is a proof")
{
    telegram_links_fixture w;
    CHECK(w.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": 42})")
              .at("/can_link_by_phone") == "false");
    const auto set = w.g.call("PATCH", "/v1/users/" + w.anna, R"({"phone": "+38 (050) 123-45-67"})");
    CHECK(set.at("/phone") == "380501234567");
    CHECK(w.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": 42})")
              .at("/can_link_by_phone") == "true");
    CHECK(w.g.call("PATCH", "/v1/users/" + w.boris, R"({"phone": "050 123 45 67"})").error_summary() ==
          "400 invalid_value phone");
    CHECK(w.call_with_key(w.create_api_key(w.anna, {"me"}), "PATCH", "/v1/me", R"({"phone": "380501234568"})")
              .error_summary() == "400 unknown_field phone");
    auto admin = w.signed_in_browser("emil@example.net", "555555555");
    CHECK(admin.get("/admin/students/" + w.anna).contains("+380501234567"));

    CHECK(w.post_telegram_link(42, "phone", "380501234568").error_summary() == "404 proof_not_found phone");
    CHECK(w.post_telegram_link(42, "phone", "380501234567").at("/user_id") == w.anna);
    REQUIRE(w.b.sign_in_by_link(w.anna).status == 303); // the code has ended with it
    CHECK(w.b.get("/profile").contains("+380501234567"));
    CHECK(w.call_as_bot(
               "POST", "/v1/telegram-links", R"({"telegram_id": 42, "phone": "380501234567", "code": "1"})")
              .error_summary() == "400 missing_field token");
}

TEST_CASE("a phone number stops working for sign-in once the student has signed in")
{
    telegram_links_fixture w;
    REQUIRE(w.g.call("PATCH", "/v1/users/" + w.anna, R"({"phone": "380501234567"})").status == 200);
    w.sign_in();
    CHECK(w.post_telegram_link(42, "phone", "380501234567").error_summary() == "404 proof_not_found phone");
    CHECK(w.telegram_id_of(w.anna) == "(none)");
}

TEST_CASE("a sign-in from the bot links only the Telegram account that began it, when that returns")
{
    telegram_links_fixture w;
    const auto made = [&](int telegram_id) {
        return w
            .call_as_bot("POST", "/v1/telegram-links/pages",
                R"({"bot": "own_bot", "lesson_id": 501, "telegram_id": )" + std::to_string(telegram_id) + "}")
            .at("/path");
    };
    const auto return_token = [&](browser& b, int telegram_id) {
        const std::string before = "https://t.me/own_bot?start=link_";
        const auto page = b.get(made(telegram_id));
        REQUIRE(page.contains(before));
        return page.text.substr(page.text.find(before) + before.size(), 32);
    };
    auto path = made(42);
    CHECK(w.b.get(path).header("Location").starts_with("/login?next=%2Fconnect%2Ftelegram"));
    CHECK(w.b.sign_in("anna@example.org", "123456789", path).header("Location") == path);
    CHECK(w.b.get(path.replace(path.find("own_bot"), 3, "bad")).status == 404);
    const auto made_before = [&](int minutes) {
        return connect_telegram_path(
            w.g.wiring(), 41, "own_bot", {}, base::now() - std::chrono::minutes(minutes));
    };
    CHECK(w.b.get(made_before(55)).status == 200);
    CHECK(w.b.get(made_before(61)).status == 404);

    const auto forwarded = return_token(w.b, 42);
    CHECK(w.post_telegram_link(43, "token", forwarded).error_summary() == "404 proof_not_found token");
    CHECK(w.post_telegram_link(42, "token", forwarded).status == 404); // it was used up
    const auto late = return_token(w.b, 42);
    const auto awaits_return = [&](const std::string& telegram_id) {
        return w.call_as_bot("POST", "/v1/telegram-links/pages", R"({"telegram_id": )" + telegram_id + "}")
                   .at("/has_return_link") == "true";
    };
    CHECK((awaits_return("42") && !awaits_return("43")));
    w.g.sql("update accounts.telegram_links set expires_at = now()");
    CHECK_FALSE(awaits_return("42"));
    CHECK(w.post_telegram_link(42, "token", late).status == 404);
    CHECK(w.telegram_id_of(w.anna) == "(none)");
    CHECK(w.post_telegram_link(42, "token", return_token(w.b, 42)).at("/lesson_id") == "501");
    CHECK(w.telegram_id_of(w.anna) == "42");

    // An access code proves nothing for a merge.
    auto other = w.signed_in_browser("boris@example.net", "222222222");
    CHECK(w.post_telegram_link(42, "token", return_token(other, 42)).error_summary() ==
          "409 duplicate telegram_id");
    CHECK(w.post_telegram_link(44, "token", return_token(w.b, 44)).error_summary() ==
          "409 has_another_account telegram_id");

    w.g.sql("update accounts.sessions set signed_in_by = 'password', delegated_by = null");
    w.g.sql("delete from accounts.telegram_links");
    CHECK(w.post_telegram_link(42, "token", return_token(other, 42)).at("/ending_sign_in_methods/0") ==
          "email");
    w.g.sql("update accounts.sessions set created_at = now() - interval '11 minutes'");
    CHECK(other.get(made(45)).header("Location") == "/login/reauthenticate");
}
