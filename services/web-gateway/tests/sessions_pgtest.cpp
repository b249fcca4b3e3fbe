// How sessions begin, last and end.
#include "browser.hpp"

#include "handlers/middleware/page_auth.hpp"

#include "coursegate/db/transaction.hpp"

#include <thread>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

TEST_CASE("each sign-in has a token of its own and ends the session the browser had before")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    const auto boris = gateway.add_user_with_code("boris@example.org", "223456789");
    test_browser browser(gateway);
    const auto csrf = browser.get("/login").hidden_field("csrf");
    const auto login_cookie_value = browser.cookies["__Host-login"];
    // A token somebody planted is not taken over.
    browser.cookies["__Host-session"] = std::string(64, 'a');
    CHECK(browser.post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}})
              .status == 303);
    const auto first = browser.token();
    CHECK(first != std::string(64, 'a'));

    // The same browser signs in as somebody else, by a form from before.
    browser.cookies["__Host-login"] = login_cookie_value;
    CHECK(browser.post("/login", {{"csrf", csrf}, {"email", "boris@example.org"}, {"code", "223456789"}})
              .status == 303);
    CHECK(browser.token() != first);
    CHECK(gateway.count_rows("accounts.sessions") == 1);
    CHECK(gateway.last_audit().has("/after/replaces"));
    CHECK(gateway.last_audit().at("/target") == "user/" + boris);
    test_browser thief(gateway);
    thief.cookies["__Host-session"] = first;
    CHECK_FALSE(thief.is_signed_in());
}

TEST_CASE("a session lasts 30 days from its last use, and is written at most once an hour")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    browser.sign_in("anna@example.org", "123456789");
    const auto age = [&](const std::string& by) {
        gateway.sql("update accounts.sessions set last_seen_at = last_seen_at - interval '" + by +
                    "', expires_at = expires_at - interval '" + by + "'");
    };
    const auto hours_left = [&] {
        return gateway.query_value(
            "select round(extract(epoch from expires_at - now()) / 3600) from accounts.sessions");
    };
    CHECK(hours_left() == "720");
    age("59 minutes");
    auto page = browser.get("/dashboard");
    CHECK(page.status == 200);
    CHECK_FALSE(page.headers.has("Set-Cookie"));
    CHECK(hours_left() == "719");
    age("1 minute");
    page = browser.get("/dashboard");
    REQUIRE(page.cookies().size() == 1);
    CHECK(page.cookies()[0] ==
          "__Host-session=" + browser.token() + "; Path=/; Max-Age=2592000; HttpOnly; Secure; SameSite=Lax");
    CHECK(hours_left() == "720");
    CHECK_FALSE(browser.get("/dashboard").headers.has("Set-Cookie"));
    age("29 days 23 hours");
    CHECK(browser.is_signed_in());
    CHECK(hours_left() == "720");
    age("30 days");
    CHECK_FALSE(browser.is_signed_in());
    CHECK(browser.get("/login").status == 200);
}

TEST_CASE("a form without this session's csrf field changes nothing")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    gateway.add_user_with_code("boris@example.org", "223456789");
    test_browser browser(gateway);
    browser.sign_in("anna@example.org", "123456789");
    const auto csrf = browser.csrf();
    test_browser other(gateway);
    other.sign_in("boris@example.org", "223456789");
    test_browser same_person(gateway);
    same_person.sign_in("anna@example.org", "123456789");
    const auto before = gateway.database_snapshot();
    for (const auto* path : {"/logout", "/profile/sessions/end", "/profile/sessions/end-all"}) {
        INFO(path);
        for (const auto& form : std::vector<fields>{{}, {{"csrf", ""}}, {{"csrf", other.csrf()}},
                 {{"csrf", same_person.csrf()}}, {{"csrf", csrf + "0"}}, {{"csrf", browser.token()}}})
            CHECK(browser.post(path, form).status == 403);
        // In the query, in a header, twice, or in a body that a page could send without asking.
        CHECK(browser.send("POST", std::string(path) + "?csrf=" + csrf, "").status == 403);
        CHECK(browser.post(path, {}, {{"X-CSRF-Token", csrf}}).status == 403);
        CHECK(browser.post(path, {{"csrf", csrf}, {"csrf", csrf}}).status == 403);
        CHECK(browser.send("POST", path, "csrf=" + csrf, {{"Content-Type", "text/plain"}}).status == 403);
    }
    CHECK(gateway.database_snapshot() == before);
    CHECK(browser.is_signed_in());
}

TEST_CASE("signing out ends this session and no other")
{
    running_gateway gateway;
    const auto id = gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser phone(gateway);
    test_browser desk(gateway);
    phone.sign_in("anna@example.org", "123456789");
    desk.sign_in("anna@example.org", "123456789");
    const auto token = phone.token();
    const auto done = phone.post("/logout", {{"csrf", phone.csrf()}});
    CHECK(done.status == 303);
    CHECK(done.header("Location") == "/login");
    CHECK(done.cookies() ==
          std::vector<std::string>{"__Host-session=; Path=/; Max-Age=0; HttpOnly; Secure; SameSite=Lax"});
    CHECK(done.header("Clear-Site-Data") == "\"storage\""); // what pages have kept in the browser
    CHECK(phone.token().empty());
    phone.cookies["__Host-session"] = token;
    CHECK_FALSE(phone.is_signed_in());
    CHECK(desk.is_signed_in());
    CHECK(gateway.last_audit().at("/action") == "session.end");
    CHECK(gateway.last_audit().at("/actor") == "user/" + id);
    // Again, now signed out.
    CHECK(phone.post("/logout", {{"csrf", "x"}}).header("Location") == "/login");
}

TEST_CASE("users can end one or all of their own sessions, and no others")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    gateway.add_user_with_code("boris@example.org", "223456789");
    test_browser phone(gateway);
    test_browser desk(gateway);
    test_browser other(gateway);
    phone.sign_in("anna@example.org", "123456789");
    const auto phones = gateway.query_value("select session_id from accounts.sessions");
    desk.sign_in("anna@example.org", "123456789");
    other.sign_in("boris@example.org", "223456789");
    const auto others = gateway.query_value(
        "select s.session_id from accounts.sessions s join accounts.users u on u.id = s.user_id"
        " where u.email like 'boris%'");
    const auto csrf = desk.csrf();

    const auto before = gateway.database_snapshot();
    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}, {"session", others}}).header("Location") ==
          "/profile");
    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}, {"session", "5"}}).status == 400);
    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}}).status == 400);
    CHECK(gateway.database_snapshot() == before);

    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}, {"session", phones}}).header("Location") ==
          "/profile");
    CHECK_FALSE(phone.is_signed_in());
    CHECK(desk.is_signed_in());
    CHECK(other.is_signed_in());
    CHECK(gateway.last_audit().at("/action") == "session.end");
    CHECK(gateway.last_audit().at("/before/session_id") == phones);

    phone.sign_in("anna@example.org", "123456789");
    const auto all = desk.post("/profile/sessions/end-all", {{"csrf", csrf}});
    CHECK(all.header("Location") == "/login");
    CHECK(desk.token().empty());
    CHECK_FALSE(phone.is_signed_in());
    CHECK(other.is_signed_in());
    CHECK(gateway.last_audit().at("/action") == "session.end_all");
    CHECK(gateway.last_audit().at("/before/sessions") == "2");
}

TEST_CASE("a new code ends the sessions of the old one")
{
    running_gateway gateway;
    const auto id = gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    browser.sign_in("anna@example.org", "123456789");
    const auto rotated = gateway.call("POST", "/v1/users/" + id + "/rotate-code");
    CHECK(rotated.status == 200);
    CHECK(gateway.last_audit().at("/after/sessions_ended") == "1");
    CHECK_FALSE(browser.is_signed_in());
    CHECK(browser.sign_in("anna@example.org", "123456789").status == 422);
    CHECK(browser.sign_in("anna@example.org", rotated.at("/boom_code")).status == 303);
}

TEST_CASE("a sign-in concurrent with a code rotation does not outlive it")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    const auto csrf = browser.get("/login").hidden_field("csrf");
    // The change is written, and committed once the sign-in waits for it.
    std::thread change([&] {
        gateway.sql(R"(
    update accounts.users set initial_code_hmac = sha256('another');
      do $$ begin for i in 1..1000 LOOP
      EXIT when exists (select from pg_locks where not granted and pid <> pg_backend_pid()
        and transactionid = pg_current_xact_id()::xid);
      PERFORM pg_sleep(0.01); end LOOP; end $$)");
    });
    static constexpr db::statement being_changed{"test.being_changed",
        "select count(*) as n from pg_locks where relation = "
        "'accounts.users'::regclass and mode = 'RowExclusiveLock'"};
    const auto begun = testkit::eventually(std::chrono::seconds(20), [&] {
        int count = 0;
        gateway.run([&]() -> async::task<void> {
            count = co_await gateway.db().transact(
                [](db::transaction& tx) { return db::get<int>(tx.exec(being_changed)[0], "n"); });
        });
        return count > 0;
    });
    const auto response =
        browser.post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}});
    change.join();
    CHECK(begun);
    CHECK(response.status == 422);
    CHECK(gateway.count_rows("accounts.sessions") == 0);
}

TEST_CASE("multiple gateways share sessions, limits and sign-outs")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    second_gateway another(gateway);
    test_browser here(gateway);
    here.sign_in("anna@example.org", "123456789");
    test_browser second_browser(gateway, another.port());
    second_browser.cookies = here.cookies;
    CHECK(second_browser.is_signed_in());
    // The form of one, sent to the other.
    CHECK(second_browser.post("/logout", {{"csrf", here.csrf()}}).status == 303);
    CHECK_FALSE(here.is_signed_in());

    const auto csrf = here.get("/login").hidden_field("csrf");
    second_browser.cookies = here.cookies;
    // The address has ten attempts, and a browser that has signed in to the account has ten of its own.
    for (int i = 0; i < 10; ++i)
        for (auto* browser : {&here, &second_browser})
            CHECK(browser
                      ->post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "999999999"}})
                      .status == 422);
    for (auto* browser : {&here, &second_browser})
        CHECK(browser->post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}})
                  .status == 429);
}

TEST_CASE("while the database is down nobody is signed in or out, and it recovers by itself")
{
    running_gateway gateway;
    gateway.add_user_with_code("anna@example.org", "123456789");
    test_browser browser(gateway);
    browser.sign_in("anna@example.org", "123456789");
    const auto token = browser.token();
    test_browser outsider(gateway);
    const auto csrf = outsider.get("/login").hidden_field("csrf");
    gateway.cut_connections(/*shut_out=*/true);
    auto away = browser.get("/dashboard");
    CHECK(away.status == 503);
    CHECK(away.header("Retry-After") == "5");
    CHECK(browser.token() == token);
    away = outsider.post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}});
    CHECK(away.status == 503);
    CHECK(away.header("Retry-After") == "5");
    CHECK(outsider.get("/login").status == 200);
    gateway.allow_connections();
    CHECK(testkit::eventually(std::chrono::seconds(20), [&] { return browser.is_signed_in(); }));
}

TEST_CASE("a page for given roles is shown to those who have one, from the next request on")
{
    running_gateway gateway;
    const auto id = gateway.add_user_with_code("anna@example.org", "123456789");
    gateway.add_course(5);
    const auto seen = [](web_gateway::gateway&, http::request& request,
                          const visitor& viewer) -> async::task<http::response> {
        std::string text = viewer.email + (viewer.has_role("student") ? " student" : "");
        for (const auto course : viewer.authors_of)
            text += " author of " + std::to_string(course);
        co_return http::response::text(200, text + " acting as " + viewer.as_actor(request).principal);
    };
    second_gateway staff(gateway, {{"GET", "/for-some", [&](web_gateway::gateway& wiring) {
                                        return with_role_auth(wiring, {"author", "admin"}, seen);
                                    }}});
    test_browser browser(gateway, staff.port());
    CHECK(browser.get("/for-some").header("Location") == "/login?next=%2Ffor-some");
    browser.sign_in("anna@example.org", "123456789");
    CHECK(browser.get("/for-some").status == 403);
    const auto roles = "/v1/users/" + id + "/roles";
    gateway.call("PUT", roles, R"({"role": "author", "course_id": 5})");
    const auto page = browser.get("/for-some");
    CHECK(page.status == 200);
    CHECK(page.text == "anna@example.org student author of 5 acting as user/" + id);
    gateway.call("DELETE", roles + "?role=author&course_id=5");
    CHECK(browser.get("/for-some").status == 403);
    gateway.call("PUT", roles, R"({"role": "support"})");
    CHECK(browser.get("/for-some").status == 403);
    gateway.call("PUT", roles, R"({"role": "admin"})");
    CHECK(browser.get("/for-some").status == 200);
}
