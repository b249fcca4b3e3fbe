// Verifying ownership grants only what was verified. An author loses access to an account when its owner verifies it,
// whatever the author entered or issued, and never shares an account with its owner and another author's course.
#include "fake_identity_providers.hpp"

#include "storage/accounts/unverified_stepik_ids.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

// All sign-in methods are enabled. Alice is the author of course 5, Bob of course 6, where Vera has Stepik ID 900.
struct two_authors_fixture : site_with_providers
{
    std::string alice = add_author("alice", 5);
    std::string bob = add_author("bob", 6);

    two_authors_fixture()
    {
        mail::settings nowhere;
        nowhere.url = base::secret("smtp://127.0.0.1:1");
        nowhere.from = "site@example.org";
        site.wiring().passwords.mail = nowhere;
        site.wiring().urls.telegram_bot = "course_bot";
        gateway.sql(
            "insert into fixture.v_enrollments (course_id, stepik_user_id, first_seen_at) values (6, 900, now())");
        stubs.people["vera"] = {
            {"sub", "g-vera"}, {"id", 42}, {"email", "vera@example.org"}, {"email_verified", true}};
        stubs.people["bob"] = {{"sub", "g-bob"}};
    }

    // Also creates the author's API key, which is key_of(name).
    std::string add_author(const std::string& name, int course)
    {
        const auto id = add_account(name + "@example.net", "333333333");
        gateway.add_course(course);
        gateway.sql("insert into accounts.user_roles (user_id, role, course_id) values ('" + id +
                    "', 'author', " + std::to_string(course) + ")");
        gateway.sql(
            "insert into accounts.api_keys (key_id, user_id, name, hint, key_hash, scopes) values (gen_random_uuid(), '" +
            id + "', 'x', 'cgk_', sha256('" + key_of(name) + "'), '{people}')");
        return id;
    }
    static std::string key_of(const std::string& name) { return "cgk_" + base::to_hex(base::sha256(name)); }

    // An account with the code 777777777.
    std::string create_student_as(
        const std::string& name, const std::string& email, const std::string& more = {})
    {
        const auto created = gateway.call("POST", "/v1/users",
            R"({"boom_code": "777777777", "locale": "en", "email": ")" + email + "\"" + more + "}",
            {{"Authorization", "Bearer " + key_of(name)}}, /*with_token=*/false);
        REQUIRE(created.status == 201);
        return created.at("/id");
    }

    page_response post_as_bob(const std::string& path)
    {
        auto browser = new_browser();
        REQUIRE(browser.sign_in_by_link("bob@example.net").status == 303);
        return browser.post(path, {{"csrf", browser.csrf()}, {"nonce", base::to_string(base::new_uuid())}});
    }
    static std::string extract_after(const page_response& page, const std::string& before, std::size_t length)
    {
        INFO(page.text);
        REQUIRE(page.contains(before));
        return page.text.substr(page.text.find(before) + before.size(), length);
    }
    std::string sign_in_link_from_bob(const std::string& id)
    {
        return extract_after(
            post_as_bob("/admin/students/" + id + "/sign-in-link"), "/login/link?token=", 64);
    }

    static bool try_sign_in_link(test_browser& browser, const std::string& link)
    {
        const auto page = browser.get("/login/link?token=" + link);
        return page.status == 200 &&
               browser.post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", link}}).status ==
                   303;
    }

    // The token of the email that `ask` causes; empty if the email has none.
    template <class F>
    std::string capture_email_token(F ask)
    {
        gateway.sql("delete from accounts.mail_queue");
        ask();
        const auto due = gateway.take_email();
        return due ? due->token : std::string();
    }
    std::string request_email_token(const std::string& email, const std::string& form = "/login/email")
    {
        return capture_email_token([&] {
            auto browser = new_browser();
            const auto page = browser.get(form == "/login/email" ? "/login" : form);
            CHECK(browser.post(form, {{"csrf", page.hidden_field("csrf")}, {"email", email}}).status < 400);
        });
    }
    // Whether the link of a sign-in email lets in. `secret`: the email's digits, then its token.
    static bool try_email_link(test_browser& browser, const std::string& secret)
    {
        const auto token = secret.substr(8);
        const auto page = browser.get("/login/email/link?token=" + token);
        if (page.status != 200)
            return false;
        const auto done =
            browser.post("/login/email/link", {{"csrf", page.hidden_field("csrf")}, {"token", token}});
        REQUIRE(done.status == 303);
        // Else the page asks for another sign-in method.
        return !done.header("Location").starts_with("/login/email/link");
    }
    bool try_email_sign_in(test_browser& browser, const std::string& email)
    {
        return try_email_link(browser, request_email_token(email));
    }
    void verify_email(test_browser& browser, const std::string& email)
    {
        const auto link = capture_email_token(
            [&] { browser.post("/profile/email", {{"csrf", browser.csrf()}, {"email", email}}); });
        REQUIRE(browser.post("/profile/email/confirm", {{"csrf", browser.csrf()}, {"token", link}}).status ==
                303);
    }

    reply link_via_bot(const std::string& members, int telegram_id = 42)
    {
        return gateway.call("POST", "/v1/telegram-links",
            R"({"telegram_id": )" + std::to_string(telegram_id) + ", " + members + "}",
            {{"Authorization", std::string("Bearer ") + token_of_bot}}, /*with_token=*/false);
    }
    reply confirm_link(const reply& link_request, int telegram_id = 42)
    {
        REQUIRE(link_request.status == 202);
        return link_via_bot(R"("question": ")" + link_request.at("/question") + "\"", telegram_id);
    }

    std::string session_user_id(test_browser& browser)
    {
        return gateway.query_value(
            "select user_id from accounts.sessions where token_hash = sha256('" + browser.token() + "')");
    }
    void add_purchase_from_alice(const std::string& id)
    {
        gateway.sql("create or replace view fulfilment.v_personal_data as select '" + id +
                    "'::uuid as user_id, '{}'::jsonb as data, array[5::bigint] as courses");
    }
};

const std::string veras_ids = R"(, "phone": "79061234567", "stepik_user_id": 900)";
const std::string shares_phone = R"("phone": "79061234567", "require_confirmation": true)";

} // namespace

TEST_CASE("author-issued credentials stop working once the owner signs in by any method", "[with-all][slow]")
{
    two_authors_fixture fixture;
    const std::string method = GENERATE("phone", "invitation", "stepik", "google", "email_code");
    INFO(method);
    const bool by_address = method == "google" || method == "email_code";
    const std::string email = by_address ? "vera@example.org" : "mine@bob.example";
    const auto trap = fixture.create_student_as("bob", email, veras_ids);
    const auto kept_link = fixture.sign_in_link_from_bob(trap);
    const auto saved_token = fixture.request_email_token(email);
    const auto invitation = fixture.extract_after(
        fixture.post_as_bob("/admin/students/" + trap + "/invitation"), "?start=link_", 32);
    const auto opens_invitation = R"("require_confirmation": true, "token": ")" + invitation + "\"";

    auto vera = fixture.new_browser();
    if (method == "phone" || method == "invitation") {
        const auto link_request = fixture.link_via_bot(method == "phone" ? shares_phone : opens_invitation);
        CHECK(link_request.at("/accounts/0/email") == "mine@bob.example");
        CHECK(link_request.at("/accounts/0/made_by") == "bob@example.net");
        CHECK(link_request.at("/accounts/0/has_stepik") == "false"); // Bob has only entered the ID
        CHECK(link_request.at("/accounts/0/purchases") == "[]");
        // Nothing is linked until she confirms.
        CHECK(fixture.gateway.count_rows("accounts.users where telegram_id is not null") == 0);
        CHECK(fixture.confirm_link(link_request, 43).error_summary() == "404 proof_not_found question");
        CHECK(fixture.confirm_link(link_request).at("/user_id") == trap);
        fixture.sign_in("telegram", vera, "vera");
    }
    else if (method == "email_code")
        CHECK(fixture.try_email_link(vera, saved_token));
    else
        fixture.sign_in(method, vera, method == "stepik" ? "900" : "vera");
    REQUIRE(fixture.session_user_id(vera) == trap);

    auto bob = fixture.new_browser();
    CHECK(bob.sign_in(email, "777777777").status == 422);
    CHECK_FALSE(fixture.try_sign_in_link(bob, kept_link));
    // After a Google sign-in the emailed link stays valid: it is unused, and lies in her own mailbox.
    CHECK(fixture.try_email_link(bob, saved_token) == (method == "google"));
    CHECK(fixture.link_via_bot(opens_invitation, 66).status == 404);
    CHECK(fixture.link_via_bot(shares_phone, 66).status == 404);
    auto reader = fixture.new_browser();
    CHECK(fixture.try_email_sign_in(reader, email) == by_address);
    CHECK(fixture.request_email_token(email, "/login/password/email").empty() == !by_address);
    CHECK(fixture.gateway.query_value(
              "select by_email from accounts.v_notification_settings where user_id = '" + trap + "'") ==
          (by_address ? "t" : "f"));
    if (method == "phone") { // if the address is hers after all
        fixture.verify_email(vera, email);
        CHECK(fixture.try_email_sign_in(bob, email));
    }
}

TEST_CASE(
    "an author is signed out of an account when its owner verifies any identity in it", "[with-all][slow]")
{
    two_authors_fixture fixture;
    const auto trap = fixture.create_student_as("bob", "mine@bob.example", veras_ids);
    auto bob = fixture.new_browser();
    const std::string sign_in_method = GENERATE("code", "email_code", "google");
    INFO(sign_in_method);
    if (sign_in_method == "email_code")
        REQUIRE(fixture.try_email_sign_in(bob, "mine@bob.example"));
    else
        REQUIRE(bob.sign_in("mine@bob.example", "777777777").status == 303);
    if (sign_in_method == "google")
        REQUIRE(fixture.link("google", bob, "bob").status == 303);
    // No proof claims it any more.
    CHECK(fixture.link_via_bot(shares_phone).error_summary() == "404 proof_not_found phone");
    fixture.gateway.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id) values (6, 501, '" + trap + "')");

    auto vera = fixture.new_browser();
    REQUIRE(fixture.try_sign_in_link(vera, fixture.sign_in_link_from_bob(trap)));
    // Billing sells nothing of Alice's there.
    CHECK(fixture.gateway.count_rows("accounts.v_delegated_sessions") == (sign_in_method == "code" ? 2 : 1));
    CHECK(vera.post("/profile/api-keys", {{"csrf", vera.csrf()}})
            .header("Location")
            .starts_with("/profile/sign-in-methods"));
    REQUIRE(fixture.link("telegram", vera, "vera").status == 303);
    CHECK(fixture.gateway.count_rows("accounts.v_delegated_sessions") == 0);
    CHECK_FALSE(bob.is_signed_in());
    CHECK_FALSE(fixture.try_email_sign_in(bob, "mine@bob.example"));
    CHECK(fixture.sign_in("google", bob, "bob").status == 403);
    fixture.add_purchase_from_alice(trap);
    CHECK(vera.is_signed_in());
}

TEST_CASE("a session from an author's link ends when the owner buys from another seller", "[with-all]")
{
    two_authors_fixture fixture;
    auto vera = fixture.new_browser();
    fixture.sign_in("stepik", vera, "900");
    const auto id = fixture.session_user_id(vera);
    auto bob = fixture.new_browser();
    REQUIRE(fixture.try_sign_in_link(bob, fixture.sign_in_link_from_bob(id)));
    const auto kept_link = fixture.sign_in_link_from_bob(id);
    const auto kept_for_bot = fixture.extract_after(
        bob.post("/profile/identities/telegram/bot", {{"csrf", bob.csrf()}}), "?start=link_", 32);
    fixture.add_purchase_from_alice(id);
    CHECK_FALSE(bob.is_signed_in());
    CHECK_FALSE(fixture.try_sign_in_link(bob, kept_link));
    CHECK(fixture.link_via_bot(R"("token": ")" + kept_for_bot + "\"", 66).status == 404);
    CHECK(vera.is_signed_in());
}

TEST_CASE("verifying a phone merges the unclaimed accounts that have it", "[with-all]")
{
    two_authors_fixture fixture;
    const std::string phone = R"(, "phone": "79061234567")";
    const auto alices = fixture.create_student_as("alice", "vera@example.org", phone);
    const auto bobs = fixture.create_student_as("bob", "mine@bob.example", veras_ids);
    fixture.create_student_as("alice", "entered@example.org", phone);
    REQUIRE(fixture.new_browser().sign_in("entered@example.org", "777777777").status == 303);
    fixture.gateway.sql(
        "insert into fixture.v_grants (user_id, course_id, lesson_id, state, cause) values ('" + alices +
        "', 5, 501, 'confirmed', 'on_pass'); insert into accounts.former_stepik_links values ('" + alices +
        "', 55)");
    const auto link_request = fixture.link_via_bot(shares_phone);
    CHECK(link_request.pluck("/accounts", "made_by") ==
          std::vector<std::string>{"bob@example.net", "alice@example.net"});
    // She was not asked about this one.
    const auto late = fixture.create_student_as("bob", "late@bob.example", phone);
    CHECK(fixture.confirm_link(link_request).at("/user_id") == bobs);
    CHECK(fixture.gateway.query_value(
              "select string_agg(user_id::text, ' ') from accounts.v_merged_accounts") == alices);
    CHECK(fixture.gateway.count_rows("accounts.v_unlocks where course_id = 5 and user_id = '" + bobs + "'") ==
          1);
    // It has Alice's lessons now.
    CHECK(fixture.post_as_bob("/admin/students/" + bobs + "/sign-in-link").status == 403);
    CHECK(fixture.confirm_link(fixture.link_via_bot(shares_phone)).at("/user_id") == bobs);
    CHECK(fixture.gateway.query_value("select merged_into from accounts.users where id = '" + late + "'") ==
          bobs);
}

TEST_CASE("an invitation leads into nobody's account, and takes effect when its owner comes to the author",
    "[with-all]")
{
    two_authors_fixture fixture;
    auto vera = fixture.new_browser();
    fixture.sign_in("google", vera, "vera");
    const auto id = fixture.session_user_id(vera);
    const auto invitation = fixture.create_student_as("bob", "Vera@example.org", veras_ids);
    const auto verified_at =
        fixture.gateway.query_value("select verified_at from accounts.v_emails where user_id = '" + id + "'");
    CHECK(fixture.gateway.call("GET", "/v1/users?email=vera%40example.org").pluck("/users", "id") ==
          std::vector<std::string>{id});
    fixture.gateway.sql(
        "insert into fixture.v_grants (user_id, course_id, lesson_id, state, cause) values ('" + invitation +
        "', 6, 501, 'confirmed', 'on_pass')");
    const auto entered = fixture.create_student_as("alice", "vera@example.org");
    auto alice = fixture.new_browser();
    REQUIRE(alice.sign_in("vera@example.org", "777777777").status == 303);
    CHECK(fixture.session_user_id(alice) == entered);

    auto again = fixture.new_browser();
    REQUIRE(fixture.try_email_sign_in(again, "vera@example.org"));
    CHECK(fixture.session_user_id(again) == id);
    fixture.sign_in("google", again, "vera");
    const auto minute_passes = [&] {
        fixture.gateway.run([&]() -> async::task<void> {
            co_await fixture.gateway.db().transact(
                [](db::transaction& tx) { activate_pending_stepik_ids(tx); });
        });
    };
    minute_passes();
    // An ordinary sign-in shows her to nobody.
    CHECK(fixture.gateway.count_rows("accounts.v_merged_accounts") == 0);
    CHECK(fixture.gateway.query_value("select verified_at from accounts.v_emails where user_id = '" + id +
                                      "'") == verified_at); // guests
    fixture.gateway.sql(
        "insert into fixture.v_grants (user_id, course_id, lesson_id, state, cause) values ('" + id +
        "', 6, 502, 'confirmed', 'on_pass')");
    if (GENERATE(true, false))
        minute_passes();
    else
        REQUIRE(fixture.try_email_sign_in(again, "vera@example.org"));
    CHECK(fixture.gateway.query_value(
              "select string_agg(user_id::text, ' ') from accounts.v_merged_accounts") == invitation);
    CHECK(fixture.gateway.count_rows(
              "accounts.v_unlocks where lesson_id <> 502 and user_id = '" + id + "'") == 1);
    CHECK(fixture.gateway
            .query_value("select concat(stepik_user_id, phone) from accounts.users where id = '" + id + "'")
            .empty());
    CHECK(fixture.session_user_id(alice) == entered);
}

TEST_CASE("the first verification of an email address accepts its invitations", "[with-all]")
{
    two_authors_fixture fixture;
    const auto first = fixture.create_student_as("alice", "vera@example.org");
    const auto second = fixture.create_student_as("bob", "vera@example.org");
    auto vera = fixture.new_browser();
    REQUIRE(fixture.try_email_sign_in(vera, "vera@example.org"));
    CHECK(fixture.session_user_id(vera) == first);
    CHECK(fixture.gateway.query_value(
              "select string_agg(user_id::text, ' ') from accounts.v_merged_accounts") == second);
    CHECK(fixture.gateway.query_value(
              "select notify_by_email from accounts.users where id = '" + first + "'") == "t");
}

TEST_CASE(
    "entering an email address first gives an author no permissions over an owner outside their courses",
    "[with-all]")
{
    two_authors_fixture fixture;
    const auto id = fixture.create_student_as("bob", "vera@example.org");
    fixture.gateway.sql("update accounts.api_keys set scopes = '{read,people}'");
    const auto calls = [&](const std::string& method, const std::string& body = {}) {
        return fixture.gateway.call(method, "/v1/users/" + id, body,
            {{"Authorization", "Bearer " + fixture.key_of("bob")}}, /*with_token=*/false);
    };
    const auto renames = [&] { return calls("PATCH", R"({"first_name": "X"})").status; };
    const auto takes_link = [&] {
        return fixture.post_as_bob("/admin/students/" + id + "/sign-in-link").status;
    };
    CHECK(renames() == 200);
    auto vera = fixture.new_browser();
    REQUIRE(fixture.try_email_sign_in(vera, "vera@example.org"));
    REQUIRE(fixture.link("telegram", vera, "vera").status == 303);
    CHECK(calls("GET").status == 404);
    CHECK(renames() == 404);
    CHECK(takes_link() == 404);
    CHECK(fixture.gateway.count_rows("accounts.v_emails where made_by = 'user/" + fixture.bob + "'") == 0);

    fixture.gateway.sql(
        "insert into fixture.v_grants (user_id, course_id, lesson_id, state, cause) values ('" + id +
        "', 6, 501, 'confirmed', 'manual')"); // any author can open it
    CHECK(calls("GET").status == 404);
    CHECK(renames() == 404);
    CHECK(takes_link() == 404);
    // By the rule `always`, which an admin has set.
    fixture.gateway.sql("update fixture.v_grants set cause = 'backfill'");
    CHECK(calls("GET").at("/telegram_id") == "null");
    CHECK(takes_link() == 403);
    fixture.gateway.sql(
        "update fixture.v_grants set cause = 'on_pass'; insert into accounts.former_stepik_links values ('" +
        id + "', 55)");
    CHECK(calls("GET").at("/telegram_id") == "42");
    CHECK(renames() == 200);
    CHECK(takes_link() == 200);
}

TEST_CASE("a Stepik id that an author noted gives no power over the account until its owner confirms it",
    "[with-all]")
{
    two_authors_fixture fixture;
    const auto id = fixture.create_student_as("bob", "vera@example.org", R"(, "stepik_user_id": 900)");
    fixture.gateway.sql("update accounts.api_keys set scopes = '{read,people}'");
    const auto check_bob_has_power = [&](bool expected) {
        const header_list key{{"Authorization", "Bearer " + fixture.key_of("bob")}};
        CHECK((fixture.gateway.call("GET", "/v1/users/" + id, "", key, /*with_token=*/false)
                      .at("/telegram_id") == "42") == expected);
        CHECK(fixture.gateway
                  .call("PATCH", "/v1/users/" + id, R"({"first_name": "X"})", key, /*with_token=*/false)
                  .status == (expected ? 200 : 403));
        CHECK(
            fixture.post_as_bob("/admin/students/" + id + "/sign-in-link").status == (expected ? 200 : 403));
    };
    fixture.gateway.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id, first_at, last_at, play_count)"
        " values (6, 501, '" +
        id + "', now(), now(), 1)"); // Bob, with the access code
    auto vera = fixture.new_browser();
    REQUIRE(fixture.try_email_sign_in(vera, "vera@example.org"));
    REQUIRE(fixture.link("telegram", vera, "vera").status == 303);
    check_bob_has_power(false);
    fixture.gateway.sql("update accounts.lesson_views set last_at = now()");
    check_bob_has_power(true);
}

TEST_CASE("an account with another user's email address gives no extra attempts at their password or mailbox",
    "[with-all]")
{
    two_authors_fixture fixture;
    const bool has_owner = GENERATE(true, false); // the author can't tell
    const std::string email = "vera@example.org", hers = "correct horse battery",
                      his = "quite another phrase";
    const auto by_password = [&](test_browser& browser, const std::string& password) {
        const auto csrf = browser.get("/login/password").hidden_field("csrf");
        return browser.post("/login/password", {{"csrf", csrf}, {"email", email}, {"password", password}})
            .status;
    };
    const auto set_password = [&](test_browser& browser,
                                  const std::string& password) { // as on a site without a mail server
        const auto mail = std::exchange(fixture.site.wiring().passwords.mail, std::nullopt);
        const auto page = browser.post("/profile/password",
            {{"csrf", browser.csrf()}, {"now", ""}, {"password", password}, {"again", password}});
        fixture.site.wiring().passwords.mail = mail;
        return page.status;
    };
    const auto with_known_cookie = [&](test_browser& browser) {
        auto out = fixture.new_browser();
        out.cookies["__Host-known"] = browser.cookies.at("__Host-known");
        return out;
    };
    auto vera = fixture.new_browser();
    if (has_owner) {
        auto first = fixture.new_browser();
        fixture.sign_in("google", first, "vera");
        REQUIRE(set_password(first, hers) == 303);
        REQUIRE(by_password(vera, hers) == 303);
    }
    fixture.create_student_as("bob", email);
    auto bob = fixture.new_browser();
    REQUIRE(bob.sign_in(email, "777777777").status == 303);
    auto outsider = fixture.new_browser();
    for (int i = 0; i < 10; ++i) {
        CHECK(outsider.sign_in(email, "000000000").status == 422);
        fixture.request_email_token(email);
    }
    CHECK(outsider.sign_in(email, "777777777").status == 429);

    auto known = with_known_cookie(bob);
    CHECK(known.post("/login/email", {{"csrf", known.get("/login").hidden_field("csrf")}, {"email", email}})
              .status == 429);
    CHECK(by_password(known, hers) == 422);
    REQUIRE(known.sign_in(email, "777777777").status == 303); // the own account stays open
    REQUIRE(set_password(known, his) == 303);
    auto again = with_known_cookie(known);
    REQUIRE(by_password(again, his) == 303);
    auto last = with_known_cookie(again);
    CHECK(by_password(last, hers) == 422);
    if (has_owner) {
        auto owner = with_known_cookie(vera);
        CHECK(by_password(owner, hers) == 303);
    }
}

TEST_CASE("a mailbox gets at most ten confirmation emails from all other accounts, without affecting its own "
          "emails",
    "[with-all]")
{
    two_authors_fixture fixture;
    for (const std::string name : {"alice", "bob"}) {
        auto browser = fixture.new_browser();
        REQUIRE(browser.sign_in_by_link(name + "@example.net").status == 303);
        for (int i = 0; i < 6; ++i)
            CHECK(browser.post("/profile/email", {{"csrf", browser.csrf()}, {"email", "vera@example.org"}})
                      .status == (name == "bob" && i >= 4 ? 429 : 200));
        CHECK(browser.post("/profile/email", {{"csrf", browser.csrf()}, {"email", "other@example.org"}})
                  .status == 200);
    }
    auto vera = fixture.new_browser();
    CHECK(vera.post("/login/email",
                  {{"csrf", vera.get("/login").hidden_field("csrf")}, {"email", "vera@example.org"}})
              .status == 303);
}

TEST_CASE("an author signed in to an account with another user's email address cannot lock out its owner",
    "[with-all]")
{
    two_authors_fixture fixture;
    const auto trap = fixture.create_student_as("bob", "vera@example.org");
    auto bob = fixture.new_browser();
    REQUIRE(bob.sign_in("vera@example.org", "777777777").status == 303);
    REQUIRE(fixture.link("google", bob, "bob").status == 303);
    auto vera = fixture.new_browser();
    CHECK(fixture.sign_in("google", vera, "vera").contains("href=\"/login/google?new_account=1"));
    REQUIRE(
        fixture.complete_callback("google", vera.get("/login/google?new_account=1"), vera, "vera").status ==
        303);
    const auto id = fixture.session_user_id(vera);
    CHECK(id != trap);
    auto again = fixture.new_browser();
    REQUIRE(fixture.try_email_sign_in(again, "vera@example.org"));
    CHECK(fixture.session_user_id(again) == id);
}

TEST_CASE("an owner can sign in whether the address is only unverified, verified or disabled", "[with-all]")
{
    two_authors_fixture fixture;
    struct account_case
    {
        std::string name;
        std::string columns;
        bool by_email;
    };
    const std::string proved = ", email_verified_at = now()";
    const std::string closed = ", email_sign_in_disabled_at = now()";
    const std::vector<account_case> kinds{
        {"never-came", "", true},
        {"code", "", true},
        {"shared", ", stepik_user_id = 905, stepik_id_scope_course_ids = null", false},
        {"telegram", ", telegram_id = 71, telegram_verified_at = now()" + proved, true},
        {"google-same", ", google_sub = 'g-same', google_email = email" + proved, true},
        {"self-made",
            ", created_by = 'sign-in/stepik', stepik_user_id = 906, stepik_verified_at = now()" + proved,
            true},
        {"role", ", created_by = 'admin-token', telegram_id = 74, telegram_verified_at = now()", true},
        {"google", ", google_sub = 'g-bob'" + closed, false},
        {"stepik", ", stepik_user_id = 900, stepik_verified_at = now()" + closed, false},
        {"phone", ", telegram_id = 42, telegram_verified_at = now()" + closed, false},
    };
    std::map<std::string, std::string> ids;
    for (const auto& k : kinds) {
        const auto id = ids[k.name] = fixture.create_student_as("bob", k.name + "@example.org");
        fixture.gateway.sql(
            "update accounts.users set updated_at = now()" + k.columns + " where id = '" + id + "'");
    }
    fixture.gateway.sql(
        "insert into accounts.audit_log (actor, target, request_id, action, after)"
        R"( select 'user/' || id, 'user/' || id, 'x', 'session.start', '{"signed_in_by": "code"}')"
        " from accounts.users where email = 'shared@example.org'");
    fixture.gateway.sql("insert into accounts.audit_log (actor, target, request_id, action)"
                        " select 'user/' || id, 'user/' || id, 'x', 'identity.link'"
                        " from accounts.users where email in ('google@example.org', 'phone@example.org')");
    fixture.gateway.sql(
        "insert into fixture.v_enrollments (course_id, stepik_user_id) values (5, 905), (6, 905);"
        "insert into accounts.user_roles (user_id, role) values ('" +
        ids["role"] + "', 'support')");
    auto by_code = fixture.new_browser();
    REQUIRE(by_code.sign_in("code@example.org", "777777777").status == 303);
    auto by_link = fixture.new_browser();
    REQUIRE(fixture.try_sign_in_link(by_link, fixture.sign_in_link_from_bob(ids["stepik"])));

    CHECK(by_code.is_signed_in());
    CHECK(by_link.is_signed_in());
    CHECK(
        fixture.gateway.count_rows("accounts.sessions where delegated_by = 'user/" + fixture.bob + "'") == 2);
    for (const auto& kind : kinds) {
        INFO(kind.name);
        auto browser = fixture.new_browser();
        const auto email = kind.name + "@example.org";
        CHECK(fixture.try_email_sign_in(browser, email) == kind.by_email);
        if (kind.name == "shared") // code and email count together
            fixture.try_sign_in_link(
                browser, fixture.capture_email_token([&] { browser.sign_in(email, "777777777"); }));
        else if (kind.name == "phone")
            fixture.sign_in("telegram", browser, "vera");
        else if (!kind.by_email)
            fixture.sign_in(kind.name, browser, kind.name == "google" ? "bob" : "900");
        CHECK(fixture.session_user_id(browser) == ids[kind.name]);
    }
}
