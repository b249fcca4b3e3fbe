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
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    const auto boris = g.add_user_with_code("boris@example.org", "223456789");
    browser b(g);
    const auto csrf = b.get("/login").hidden_field("csrf");
    const auto number = b.cookies["__Host-login"];
    // A token somebody planted is not taken over.
    b.cookies["__Host-session"] = std::string(64, 'a');
    CHECK(b.post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}}).status ==
          303);
    const auto first = b.token();
    CHECK(first != std::string(64, 'a'));

    // The same browser signs in as somebody else, by a form from before.
    b.cookies["__Host-login"] = number;
    CHECK(b.post("/login", {{"csrf", csrf}, {"email", "boris@example.org"}, {"code", "223456789"}}).status ==
          303);
    CHECK(b.token() != first);
    CHECK(g.count_rows("accounts.sessions") == 1);
    CHECK(g.last_audit().has("/after/replaces"));
    CHECK(g.last_audit().at("/target") == "user/" + boris);
    browser thief(g);
    thief.cookies["__Host-session"] = first;
    CHECK_FALSE(thief.is_signed_in());
}

TEST_CASE("a session lasts 30 days from its last use, and is written at most once an hour")
{
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    browser b(g);
    b.sign_in("anna@example.org", "123456789");
    const auto age = [&](const std::string& by) {
        g.sql("update accounts.sessions set last_seen_at = last_seen_at - interval '" + by +
              "', expires_at = expires_at - interval '" + by + "'");
    };
    const auto lasts = [&] {
        return g.query_value(
            "select round(extract(epoch from expires_at - now()) / 3600) from accounts.sessions");
    };
    CHECK(lasts() == "720");
    age("59 minutes");
    auto page = b.get("/dashboard");
    CHECK(page.status == 200);
    CHECK_FALSE(page.headers.has("Set-Cookie"));
    CHECK(lasts() == "719");
    age("1 minute");
    page = b.get("/dashboard");
    REQUIRE(page.cookies().size() == 1);
    CHECK(page.cookies()[0] ==
          "__Host-session=" + b.token() + "; Path=/; Max-Age=2592000; HttpOnly; Secure; SameSite=Lax");
    CHECK(lasts() == "720");
    CHECK_FALSE(b.get("/dashboard").headers.has("Set-Cookie"));
    age("29 days 23 hours");
    CHECK(b.is_signed_in());
    CHECK(lasts() == "720");
    age("30 days");
    CHECK_FALSE(b.is_signed_in());
    CHECK(b.get("/login").status == 200);
}

TEST_CASE("a form without this session's csrf field changes nothing")
{
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    g.add_user_with_code("boris@example.org", "223456789");
    browser b(g);
    b.sign_in("anna@example.org", "123456789");
    const auto csrf = b.csrf();
    browser other(g);
    other.sign_in("boris@example.org", "223456789");
    browser same_person(g);
    same_person.sign_in("anna@example.org", "123456789");
    const auto before = g.database_snapshot();
    for (const auto* path : {"/logout", "/profile/sessions/end", "/profile/sessions/end-all"}) {
        INFO(path);
        for (const auto& form : std::vector<fields>{{}, {{"csrf", ""}}, {{"csrf", other.csrf()}},
                 {{"csrf", same_person.csrf()}}, {{"csrf", csrf + "0"}}, {{"csrf", b.token()}}})
            CHECK(b.post(path, form).status == 403);
        // In the query, in a header, twice, or in a body that a page could send without asking.
        CHECK(b.send("POST", std::string(path) + "?csrf=" + csrf, "").status == 403);
        CHECK(b.post(path, {}, {{"X-CSRF-Token", csrf}}).status == 403);
        CHECK(b.post(path, {{"csrf", csrf}, {"csrf", csrf}}).status == 403);
        CHECK(b.send("POST", path, "csrf=" + csrf, {{"Content-Type", "text/plain"}}).status == 403);
    }
    CHECK(g.database_snapshot() == before);
    CHECK(b.is_signed_in());
}

TEST_CASE("signing out ends this session and no other")
{
    running_gateway g;
    const auto id = g.add_user_with_code("anna@example.org", "123456789");
    browser phone(g);
    browser desk(g);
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
    CHECK(g.last_audit().at("/action") == "session.end");
    CHECK(g.last_audit().at("/actor") == "user/" + id);
    // Again, now signed out.
    CHECK(phone.post("/logout", {{"csrf", "x"}}).header("Location") == "/login");
}

TEST_CASE("users can end one or all of their own sessions, and no others")
{
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    g.add_user_with_code("boris@example.org", "223456789");
    browser phone(g);
    browser desk(g);
    browser other(g);
    phone.sign_in("anna@example.org", "123456789");
    const auto phones = g.query_value("select session_id from accounts.sessions");
    desk.sign_in("anna@example.org", "123456789");
    other.sign_in("boris@example.org", "223456789");
    const auto others =
        g.query_value("select s.session_id from accounts.sessions s join accounts.users u on u.id = s.user_id"
                      " where u.email like 'boris%'");
    const auto csrf = desk.csrf();

    const auto before = g.database_snapshot();
    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}, {"session", others}}).header("Location") ==
          "/profile");
    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}, {"session", "5"}}).status == 400);
    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}}).status == 400);
    CHECK(g.database_snapshot() == before);

    CHECK(desk.post("/profile/sessions/end", {{"csrf", csrf}, {"session", phones}}).header("Location") ==
          "/profile");
    CHECK_FALSE(phone.is_signed_in());
    CHECK(desk.is_signed_in());
    CHECK(other.is_signed_in());
    CHECK(g.last_audit().at("/action") == "session.end");
    CHECK(g.last_audit().at("/before/session_id") == phones);

    phone.sign_in("anna@example.org", "123456789");
    const auto all = desk.post("/profile/sessions/end-all", {{"csrf", csrf}});
    CHECK(all.header("Location") == "/login");
    CHECK(desk.token().empty());
    CHECK_FALSE(phone.is_signed_in());
    CHECK(other.is_signed_in());
    CHECK(g.last_audit().at("/action") == "session.end_all");
    CHECK(g.last_audit().at("/before/sessions") == "2");
}

TEST_CASE("a new code ends the sessions of the old one")
{
    running_gateway g;
    const auto id = g.add_user_with_code("anna@example.org", "123456789");
    browser b(g);
    b.sign_in("anna@example.org", "123456789");
    const auto rotated = g.call("POST", "/v1/users/" + id + "/rotate-code");
    CHECK(rotated.status == 200);
    CHECK(g.last_audit().at("/after/sessions_ended") == "1");
    CHECK_FALSE(b.is_signed_in());
    CHECK(b.sign_in("anna@example.org", "123456789").status == 422);
    CHECK(b.sign_in("anna@example.org", rotated.at("/boom_code")).status == 303);
}

TEST_CASE("a sign-in concurrent with a code rotation does not outlive it")
{
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    browser b(g);
    const auto csrf = b.get("/login").hidden_field("csrf");
    // The change is written, and committed once the sign-in waits for it.
    std::thread change([&] {
        g.sql(R"(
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
        int n = 0;
        g.run([&]() -> async::task<void> {
            n = co_await g.db().transact(
                [](db::transaction& tx) { return db::get<int>(tx.exec(being_changed)[0], "n"); });
        });
        return n > 0;
    });
    const auto response =
        b.post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}});
    change.join();
    CHECK(begun);
    CHECK(response.status == 422);
    CHECK(g.count_rows("accounts.sessions") == 0);
}

TEST_CASE("multiple gateways share sessions, limits and sign-outs")
{
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    second_gateway another(g);
    browser here(g);
    here.sign_in("anna@example.org", "123456789");
    browser there(g, another.port());
    there.cookies = here.cookies;
    CHECK(there.is_signed_in());
    CHECK(there.post("/logout", {{"csrf", here.csrf()}}).status == 303); // the form of one, sent to the other
    CHECK_FALSE(here.is_signed_in());

    const auto csrf = here.get("/login").hidden_field("csrf");
    there.cookies = here.cookies;
    // The address has ten attempts, and a browser that has signed in to the account has ten of its own.
    for (int i = 0; i < 10; ++i)
        for (auto* b : {&here, &there})
            CHECK(b->post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "999999999"}})
                      .status == 422);
    for (auto* b : {&here, &there})
        CHECK(b->post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}})
                  .status == 429);
}

TEST_CASE("while the database is down nobody is signed in or out, and it recovers by itself")
{
    running_gateway g;
    g.add_user_with_code("anna@example.org", "123456789");
    browser b(g);
    b.sign_in("anna@example.org", "123456789");
    const auto token = b.token();
    browser outsider(g);
    const auto csrf = outsider.get("/login").hidden_field("csrf");
    g.cut_connections(true);
    auto away = b.get("/dashboard");
    CHECK(away.status == 503);
    CHECK(away.header("Retry-After") == "5");
    CHECK(b.token() == token);
    away = outsider.post("/login", {{"csrf", csrf}, {"email", "anna@example.org"}, {"code", "123456789"}});
    CHECK(away.status == 503);
    CHECK(away.header("Retry-After") == "5");
    CHECK(outsider.get("/login").status == 200);
    g.allow_connections();
    CHECK(testkit::eventually(std::chrono::seconds(20), [&] { return b.is_signed_in(); }));
}

TEST_CASE("a page for given roles is shown to those who have one, from the next request on")
{
    running_gateway g;
    const auto id = g.add_user_with_code("anna@example.org", "123456789");
    g.add_course(5);
    const auto seen = [](gateway&, http::request& r, const visitor& who) -> async::task<http::response> {
        std::string text = who.email + (who.has_role("student") ? " student" : "");
        for (const auto course : who.authors_of)
            text += " author of " + std::to_string(course);
        co_return http::response::text(200, text + " acting as " + who.as_actor(r).who);
    };
    second_gateway staff(g, {{"GET", "/for-some", [&](gateway& wiring) {
                                  return with_role_auth(wiring, {"author", "admin"}, seen);
                              }}});
    browser b(g, staff.port());
    CHECK(b.get("/for-some").header("Location") == "/login?next=%2Ffor-some");
    b.sign_in("anna@example.org", "123456789");
    CHECK(b.get("/for-some").status == 403);
    const auto roles = "/v1/users/" + id + "/roles";
    g.call("PUT", roles, R"({"role": "author", "course_id": 5})");
    const auto page = b.get("/for-some");
    CHECK(page.status == 200);
    CHECK(page.text == "anna@example.org student author of 5 acting as user/" + id);
    g.call("DELETE", roles + "?role=author&course_id=5");
    CHECK(b.get("/for-some").status == 403);
    g.call("PUT", roles, R"({"role": "support"})");
    CHECK(b.get("/for-some").status == 403);
    g.call("PUT", roles, R"({"role": "admin"})");
    CHECK(b.get("/for-some").status == 200);
}
