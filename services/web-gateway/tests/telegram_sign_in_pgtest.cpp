// Sign-in through Telegram: OpenID Connect, the login widget, and links from the bot.
#include "fake_identity_providers.hpp"

#include "domain/sign_in/telegram_widget.hpp"
#include "purge.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/testkit/captured_log.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

using sign_in_fixture = site_with_providers;

// What Telegram adds to the callback URL.
std::string signed_widget_query(std::int64_t telegram_id, std::chrono::seconds age = std::chrono::minutes(1))
{
    const auto at = std::chrono::duration_cast<std::chrono::seconds>(base::now().time_since_epoch()) - age;
    const auto date = std::to_string(at.count());
    const auto id = std::to_string(telegram_id);
    const auto hash =
        base::to_hex(base::hmac_sha256(base::sha256(bot_token), "auth_date=" + date + "\nid=" + id));
    return "id=" + id + "&auth_date=" + date + "&hash=" + hash;
}

std::string widget_callback_url(std::int64_t telegram_id, std::chrono::seconds age)
{
    return "/login/telegram/callback?" + signed_widget_query(telegram_id, age);
}

// The widget's page, to which `away` leads at once or by way of Telegram's page of consent.
page_response follow_to_widget(test_browser& browser, const page_response& away)
{
    auto to = away.header("Location");
    if (to.starts_with("https://oauth.telegram.org/auth?bot_id="))
        to = http::query::parse(to.substr(to.find('?') + 1)).get("return_to").value();
    return browser.get(to.substr(to.find("/login/telegram/widget?state=")));
}

// Where the widget on the page that `away` leads to sends the browser.
std::string widget_auth_url(test_browser& browser, const page_response& away)
{
    const auto page = follow_to_widget(browser, away);
    const std::string before = "data-auth-url=\"";
    const auto at = page.text.find(before);
    INFO(page.text);
    REQUIRE(at != std::string::npos);
    const auto from = at + before.size();
    return page.text.substr(from, page.text.find('"', from) - from) + "&";
}

} // namespace

TEST_CASE("a Telegram user is identified by ID, not by the token's subject")
{
    sign_in_fixture fixture;
    fixture.add_account("anna@example.org", "123456789");
    fixture.stubs.people["anna"] = {{"sub", "1"}, {"id", 424242}, {"preferred_username", "anna_tg"}};
    fixture.stubs.people["none"] = {{"sub", "424242"}};
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("telegram", browser, "anna").status == 403);
    CHECK(fixture.gateway.count_rows("accounts.users") == 1);
    browser.sign_in("anna@example.org", "123456789");
    CHECK(fixture.link("telegram", browser, "anna").status == 303);
    CHECK(browser.get("/profile/identities").contains("anna_tg"));
    CHECK(fixture.gateway.query_value("select telegram_id from accounts.users") == "424242");
    auto phone = fixture.new_browser();
    CHECK(fixture.sign_in("telegram", phone, "none").status == 502);
    CHECK(fixture.sign_in("telegram", phone, "anna").status == 303);
    CHECK(fixture.gateway.last_audit().at("/after/signed_in_by") == "telegram");
}

TEST_CASE("Telegram's token needs no nonce, but that of another attempt is refused")
{
    sign_in_fixture fixture;
    fixture.add_account("anna@example.org", "123456789");
    fixture.gateway.sql("update accounts.users set telegram_id = 424242, telegram_verified_at = now()");
    fixture.stubs.people["anna"] = {{"sub", "1"}, {"id", 424242}};
    fixture.stubs.people["replayed"] = {{"sub", "1"}, {"id", 424242}, {"nonce", "other"}};
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("telegram", browser, "replayed").status == 502);
    CHECK_FALSE(browser.is_signed_in());
    CHECK(fixture.sign_in("telegram", browser, "anna").status == 303);
    CHECK(browser.is_signed_in());
}

TEST_CASE("an error that Telegram sends with the status 200 is told as Google's is")
{
    sign_in_fixture fixture;
    fixture.stubs.rejects_client = GENERATE(false, true);
    const testkit::captured_log log;
    auto browser = fixture.new_browser();
    const auto status = fixture.sign_in("telegram", browser, "unknown").status;
    CHECK(log.has(fixture.stubs.rejects_client ? "invalid_client" : "invalid_grant"));
    CHECK(status == fixture.sign_in("google", browser, "unknown").status);
}

TEST_CASE("the widget's signed data becomes a link whose button signs in, once for each consent")
{
    sign_in_fixture fixture;
    fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    const auto fresh = widget_callback_url(424242, std::chrono::minutes(1));
    CHECK(browser.get(fresh).contains("This Telegram account is not linked to any user"));
    fixture.gateway.sql("update accounts.users set telegram_id = 424242, telegram_verified_at = now()");
    CHECK(browser.get(widget_callback_url(424242, std::chrono::minutes(61))).status == 403);
    CHECK(browser.get(fresh + "&username=boris").status == 403);
    CHECK(browser.get(fresh + "&id=424242").status == 403);
    CHECK(fixture.gateway.count_rows("accounts.sign_in_links") == 0);

    const auto on = browser.get(fresh);
    REQUIRE(on.status == 303);
    CHECK(browser.get(fresh).header("Location") == on.header("Location")); // opened again
    CHECK(fixture.new_browser().get(fresh).status == 403);                 // the same consent, somewhere else
    const auto page = browser.get(on.header("Location"));
    CHECK_FALSE(browser.is_signed_in());
    CHECK(
        browser
            .post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
            .status == 303);
    CHECK(browser.is_signed_in());
    CHECK(fixture.gateway.last_audit().at("/after/signed_in_by") == "telegram");
    CHECK(browser.get(fresh).header("Location") == "/dashboard");
    CHECK(fixture.new_browser().get(fresh).status == 403);
}

TEST_CASE("the widget has a page of its own, and what it brings belongs to the browser that asked")
{
    sign_in_fixture fixture;
    fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    CHECK(browser.get("/login/telegram/widget").status == 404); // there is OpenID Connect
    fixture.providers.telegram.reset();
    CHECK_FALSE(browser.get("/login").contains("/login/telegram"));
    fixture.site.wiring().urls.telegram_bot = "course_bot";
    CHECK(browser.get("/login?next=%2Fme").contains("href=\"/login/telegram?next=%2Fme\""));
    CHECK(browser.get("/login/telegram/widget").status == 403); // nothing was begun

    // Linking: by the session that asked, and no other.
    browser.sign_in("anna@example.org", "123456789");
    const auto link = [&] {
        return widget_auth_url(
            browser, browser.post("/profile/identities/telegram/link", {{"csrf", browser.csrf()}}));
    };
    const auto page = follow_to_widget(
        browser, browser.post("/profile/identities/telegram/link", {{"csrf", browser.csrf()}}));
    auto back = link();
    // A link from elsewhere does not know the state.
    CHECK(browser.get("/login/telegram/widget").status == 403);
    CHECK(page.contains("src=\"https://telegram.org/js/telegram-widget.js?22\""));
    CHECK(page.contains("data-telegram-login=\"course_bot\""));
    CHECK_FALSE(page.contains("csrf"));
    CHECK(page.header("Cross-Origin-Opener-Policy") == "same-origin-allow-popups");
    CHECK(page.header("Content-Security-Policy") ==
          "default-src 'none'; object-src 'none'; base-uri 'none'; frame-ancestors 'none'; style-src 'self'; "
          "font-src 'self'; img-src 'self'; form-action 'self'; script-src https://telegram.org; "
          "frame-src https://oauth.telegram.org");
    CHECK(browser.get("/login").header("Content-Security-Policy").find("telegram") == std::string::npos);
    auto other = fixture.new_browser();
    CHECK(other.get(back + signed_widget_query(424242)).status == 403); // another browser
    auto gone = browser;
    gone.cookies.erase("__Host-session");
    CHECK(gone.get(back + signed_widget_query(424242)).status == 403); // not signed in any more
    CHECK(fixture.gateway.count_rows("accounts.users where telegram_id is not null") == 0);
    back = link();
    CHECK(
        browser.get(back + signed_widget_query(424242, std::chrono::minutes(2)) + "&username=evil").status ==
        403);
    back = link();
    const auto agreed = signed_widget_query(424242, std::chrono::minutes(3));
    CHECK(browser.get(back + agreed).header("Location") == "/profile/identities");
    CHECK(fixture.gateway.query_value("select telegram_id from accounts.users") == "424242");
    CHECK(fixture.gateway.last_audit().at("/action") == "identity.link");

    // Signing in. A consent is single-use.
    const auto begin = [&](test_browser& user_browser) {
        return widget_auth_url(user_browser, user_browser.get("/login/telegram?next=%2Fme"));
    };
    CHECK(other.get("/login/telegram")
            .header("Location")
            .starts_with("https://oauth.telegram.org/auth?bot_id="));
    CHECK(other.get(begin(other) + agreed).status == 403);
    CHECK(other.get("/login/telegram/callback?" + agreed).status == 403);
    CHECK_FALSE(other.is_signed_in());
    back = begin(other);
    const auto fresh = signed_widget_query(424242, std::chrono::minutes(4));
    CHECK(other.get(back + fresh).header("Location") == "/me");
    CHECK(other.is_signed_in());
    CHECK(other.get(back + fresh).header("Location") == "/me");
    CHECK(fixture.gateway.last_audit().at("/after/signed_in_by") == "telegram");

    fixture.gateway.sql("update accounts.telegram_consents set purge_at = now()");
    fixture.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(fixture.gateway.db()); });
    CHECK(fixture.gateway.count_rows("accounts.telegram_consents") == 0);
}

TEST_CASE("unlinking Telegram ends its sessions and sign-in links")
{
    sign_in_fixture fixture;
    const auto id = fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    browser.sign_in("anna@example.org", "123456789"); // before Telegram is linked, which disables the code
    fixture.gateway.sql("update accounts.users set telegram_id = 424242, telegram_verified_at = now();"
                        "insert into accounts.password_hashes (user_id, hash) values ('" +
                        id + "', 'x')");
    const auto by_link = [&](test_browser& user_browser, const std::string& path) {
        const auto page = user_browser.get(path);
        return user_browser
            .post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
            .status;
    };
    const auto link_of_bot = [&] {
        const header_list as_bot{{"Authorization", std::string("Bearer ") + token_of_bot}, {"X-Actor", id}};
        return fixture.gateway.call("POST", "/v1/me/sign-in-links", "{}", as_bot, /*with_token=*/false)
            .at("/path");
    };
    auto thief = fixture.new_browser();
    REQUIRE(by_link(thief, link_of_bot()) == 303);
    const auto kept = link_of_bot();
    const auto one_more =
        browser.get(widget_callback_url(424242, std::chrono::minutes(1))).header("Location");
    CHECK(fixture.unlink("telegram", browser).status == 303);
    CHECK_FALSE(thief.is_signed_in());
    CHECK(thief.get(kept).status == 404);
    CHECK(thief.get(one_more).status == 404);
    CHECK(browser.is_signed_in());
}

TEST_CASE("signing out everywhere revokes all sign-in links")
{
    sign_in_fixture fixture;
    const auto id = fixture.add_account("anna@example.org", "123456789");
    auto browser = fixture.new_browser();
    browser.sign_in("anna@example.org", "123456789");
    const auto kept =
        fixture.gateway.call("POST", "/v1/sign-in-links", R"({"user": ")" + id + "\"}").at("/path");
    auto thief = fixture.new_browser();
    const auto page = thief.get(kept);
    REQUIRE(page.status == 200);
    REQUIRE(browser.post("/profile/sessions/end-all", {{"csrf", browser.csrf()}}).status == 303);
    CHECK(
        thief
            .post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
            .status == 404);
    CHECK_FALSE(thief.is_signed_in());
}

TEST_CASE("a link from the bot only shows a button when opened, and signs in once")
{
    const testkit::captured_log log;
    std::string token;
    {
        sign_in_fixture fixture;
        const auto id = fixture.add_account("anna@example.org", "123456789");
        CHECK(fixture.gateway.call("POST", "/v1/sign-in-links", R"({"user": "nobody@example.org"})").status ==
              404);
        CHECK(fixture.gateway.call("POST", "/v1/sign-in-links", "{}").status == 400);
        CHECK(fixture.gateway.call("POST", "/v1/sign-in-links", R"({"user": "x"})", {}, /*with_token=*/false)
                  .status == 401);
        const auto created = fixture.gateway.call(
            "POST", "/v1/sign-in-links", R"({"user": "anna@example.org"})", {{"X-Actor", "telegram/424242"}});
        REQUIRE(created.status == 201);
        CHECK(fixture.gateway.last_audit().at("/action") == "sign_in_link.create");
        CHECK(fixture.gateway.last_audit().at("/on_behalf_of") == "telegram/424242");
        CHECK(fixture.gateway.last_audit().at("/target") == "user/" + id);
        CHECK(created.at("/url") == "null"); // this gateway has no site URL configured
        const auto path = created.at("/path");
        token = path.substr(path.find('=') + 1);
        CHECK(token.size() == 64);
        CHECK(!fixture.gateway.database_snapshot().contains(token));

        auto preview = fixture.new_browser();
        for (int i = 0; i < 3; ++i)
            CHECK(preview.get(path).status == 200);
        auto browser = fixture.new_browser();
        const auto page = browser.get(path);
        const fields form{{"csrf", page.hidden_field("csrf")}, {"token", token}};
        CHECK(preview.post("/login/link", form).status == 403); // another browser's form
        CHECK(fixture.new_browser().post("/login/link", form).status == 403);
        CHECK(browser.post("/login/link", {{"token", token}}).status == 403);
        auto statuses = browser.post_concurrently("/login/link", form, 4);
        std::sort(statuses.begin(), statuses.end());
        CHECK(statuses == std::vector<int>(4, 303)); // pressed several times: one session
        CHECK(fixture.gateway.count_rows("accounts.sessions where signed_in_by = 'staff_link'") == 1);
        CHECK(fixture.gateway.last_audit().at("/after/signed_in_by") == "staff_link");
        CHECK(fixture.new_browser().get(path).status == 404);

        const auto late =
            fixture.gateway.call("POST", "/v1/sign-in-links", R"({"user": ")" + id + "\"}").at("/path");
        fixture.gateway.sql("update accounts.sign_in_links set expires_at = now(), purge_at = now()");
        const auto gone = browser.get(late);
        CHECK(gone.status == 404);
        CHECK(gone.contains("The link has already been used or has expired."));
        CHECK(browser.get("/login/link?token=x").status == 404);
        fixture.gateway.run(
            [&]() -> async::task<void> { co_await purge_expired_rows(fixture.gateway.db()); });
        CHECK(fixture.gateway.count_rows("accounts.sign_in_links") == 0);
    }
    CHECK(log.has("/login/link"));
    CHECK_FALSE(log.has(token));
}
