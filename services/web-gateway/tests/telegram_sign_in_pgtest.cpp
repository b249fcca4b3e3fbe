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
page_response follow_to_widget(browser& b, const page_response& away)
{
    auto to = away.header("Location");
    if (to.starts_with("https://oauth.telegram.org/auth?bot_id="))
        to = http::query::parse(to.substr(to.find('?') + 1)).get("return_to").value();
    return b.get(to.substr(to.find("/login/telegram/widget?state=")));
}

// Where the widget on the page that `away` leads to sends the browser.
std::string widget_auth_url(browser& b, const page_response& away)
{
    const auto page = follow_to_widget(b, away);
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
    sign_in_fixture w;
    w.add_account("anna@example.org", "123456789");
    w.stubs.people["anna"] = {{"sub", "1"}, {"id", 424242}, {"preferred_username", "anna_tg"}};
    w.stubs.people["none"] = {{"sub", "424242"}};
    auto b = w.new_browser();
    CHECK(w.sign_in("telegram", b, "anna").status == 403);
    CHECK(w.g.count_rows("accounts.users") == 1);
    b.sign_in("anna@example.org", "123456789");
    CHECK(w.link("telegram", b, "anna").status == 303);
    CHECK(b.get("/profile/identities").contains("anna_tg"));
    CHECK(w.g.query_value("select telegram_id from accounts.users") == "424242");
    auto phone = w.new_browser();
    CHECK(w.sign_in("telegram", phone, "none").status == 502);
    CHECK(w.sign_in("telegram", phone, "anna").status == 303);
    CHECK(w.g.last_audit().at("/after/signed_in_by") == "telegram");
}

TEST_CASE("the widget's signed data becomes a link whose button signs in, once for each consent")
{
    sign_in_fixture w;
    w.add_account("anna@example.org", "123456789");
    auto b = w.new_browser();
    const auto fresh = widget_callback_url(424242, std::chrono::minutes(1));
    CHECK(b.get(fresh).contains("This Telegram account is not linked to any user"));
    w.g.sql("update accounts.users set telegram_id = 424242, telegram_verified_at = now()");
    CHECK(b.get(widget_callback_url(424242, std::chrono::minutes(61))).status == 403);
    CHECK(b.get(fresh + "&username=boris").status == 403);
    CHECK(b.get(fresh + "&id=424242").status == 403);
    CHECK(w.g.count_rows("accounts.sign_in_links") == 0);

    const auto on = b.get(fresh);
    REQUIRE(on.status == 303);
    CHECK(b.get(fresh).header("Location") == on.header("Location")); // opened again
    CHECK(w.new_browser().get(fresh).status == 403);                 // the same consent, somewhere else
    const auto page = b.get(on.header("Location"));
    CHECK_FALSE(b.is_signed_in());
    CHECK(b.post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
              .status == 303);
    CHECK(b.is_signed_in());
    CHECK(w.g.last_audit().at("/after/signed_in_by") == "telegram");
    CHECK(b.get(fresh).header("Location") == "/dashboard");
    CHECK(w.new_browser().get(fresh).status == 403);
}

TEST_CASE("the widget has a page of its own, and what it brings belongs to the browser that asked")
{
    sign_in_fixture w;
    w.add_account("anna@example.org", "123456789");
    auto b = w.new_browser();
    CHECK(b.get("/login/telegram/widget").status == 404); // there is OpenID Connect
    w.providers.telegram.reset();
    CHECK_FALSE(b.get("/login").contains("/login/telegram"));
    w.site.wiring().urls.telegram_bot = "course_bot";
    CHECK(b.get("/login?next=%2Fme").contains("href=\"/login/telegram?next=%2Fme\""));
    CHECK(b.get("/login/telegram/widget").status == 403); // nothing was begun

    // Linking: by the session that asked, and no other.
    b.sign_in("anna@example.org", "123456789");
    const auto link = [&] {
        return widget_auth_url(b, b.post("/profile/identities/telegram/link", {{"csrf", b.csrf()}}));
    };
    const auto page = follow_to_widget(b, b.post("/profile/identities/telegram/link", {{"csrf", b.csrf()}}));
    auto back = link();
    CHECK(b.get("/login/telegram/widget").status == 403); // a link from elsewhere does not know the state
    CHECK(page.contains("src=\"https://telegram.org/js/telegram-widget.js?22\""));
    CHECK(page.contains("data-telegram-login=\"course_bot\""));
    CHECK_FALSE(page.contains("csrf"));
    CHECK(page.header("Cross-Origin-Opener-Policy") == "same-origin-allow-popups");
    CHECK(page.header("Content-Security-Policy") ==
          "default-src 'none'; object-src 'none'; base-uri 'none'; frame-ancestors 'none'; style-src 'self'; "
          "font-src 'self'; img-src 'self'; form-action 'self'; script-src https://telegram.org; "
          "frame-src https://oauth.telegram.org");
    CHECK(b.get("/login").header("Content-Security-Policy").find("telegram") == std::string::npos);
    auto other = w.new_browser();
    CHECK(other.get(back + signed_widget_query(424242)).status == 403); // another browser
    auto gone = b;
    gone.cookies.erase("__Host-session");
    CHECK(gone.get(back + signed_widget_query(424242)).status == 403); // not signed in any more
    CHECK(w.g.count_rows("accounts.users where telegram_id is not null") == 0);
    back = link();
    CHECK(
        b.get(back + signed_widget_query(424242, std::chrono::minutes(2)) + "&username=evil").status == 403);
    back = link();
    const auto agreed = signed_widget_query(424242, std::chrono::minutes(3));
    CHECK(b.get(back + agreed).header("Location") == "/profile/identities");
    CHECK(w.g.query_value("select telegram_id from accounts.users") == "424242");
    CHECK(w.g.last_audit().at("/action") == "identity.link");

    // Signing in. A consent is single-use.
    const auto begin = [&](browser& who) {
        return widget_auth_url(who, who.get("/login/telegram?next=%2Fme"));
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
    CHECK(w.g.last_audit().at("/after/signed_in_by") == "telegram");

    w.g.sql("update accounts.telegram_consents set purge_at = now()");
    w.g.run([&]() -> async::task<void> { co_await purge_expired_rows(w.g.db()); });
    CHECK(w.g.count_rows("accounts.telegram_consents") == 0);
}

TEST_CASE("unlinking Telegram ends its sessions and sign-in links")
{
    sign_in_fixture w;
    const auto id = w.add_account("anna@example.org", "123456789");
    auto b = w.new_browser();
    b.sign_in("anna@example.org", "123456789"); // later the code has ended
    w.g.sql("update accounts.users set telegram_id = 424242, telegram_verified_at = now();"
            "insert into accounts.password_hashes (user_id, hash) values ('" +
            id + "', 'x')");
    const auto by_link = [&](browser& who, const std::string& path) {
        const auto page = who.get(path);
        return who
            .post("/login/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")}})
            .status;
    };
    const auto link_of_bot = [&] {
        const header_list as_bot{{"Authorization", std::string("Bearer ") + token_of_bot}, {"X-Actor", id}};
        return w.g.call("POST", "/v1/me/sign-in-links", "{}", as_bot, false).at("/path");
    };
    auto thief = w.new_browser();
    REQUIRE(by_link(thief, link_of_bot()) == 303);
    const auto kept = link_of_bot();
    const auto one_more = b.get(widget_callback_url(424242, std::chrono::minutes(1))).header("Location");
    CHECK(w.unlink("telegram", b).status == 303);
    CHECK_FALSE(thief.is_signed_in());
    CHECK(thief.get(kept).status == 404);
    CHECK(thief.get(one_more).status == 404);
    CHECK(b.is_signed_in());
}

TEST_CASE("signing out everywhere revokes all sign-in links")
{
    sign_in_fixture w;
    const auto id = w.add_account("anna@example.org", "123456789");
    auto b = w.new_browser();
    b.sign_in("anna@example.org", "123456789");
    const auto kept = w.g.call("POST", "/v1/sign-in-links", R"({"user": ")" + id + "\"}").at("/path");
    auto thief = w.new_browser();
    const auto page = thief.get(kept);
    REQUIRE(page.status == 200);
    REQUIRE(b.post("/profile/sessions/end-all", {{"csrf", b.csrf()}}).status == 303);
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
        sign_in_fixture w;
        const auto id = w.add_account("anna@example.org", "123456789");
        CHECK(w.g.call("POST", "/v1/sign-in-links", R"({"user": "nobody@example.org"})").status == 404);
        CHECK(w.g.call("POST", "/v1/sign-in-links", "{}").status == 400);
        CHECK(w.g.call("POST", "/v1/sign-in-links", R"({"user": "x"})", {}, false).status == 401);
        const auto made = w.g.call(
            "POST", "/v1/sign-in-links", R"({"user": "anna@example.org"})", {{"X-Actor", "telegram/424242"}});
        REQUIRE(made.status == 201);
        CHECK(w.g.last_audit().at("/action") == "sign_in_link.create");
        CHECK(w.g.last_audit().at("/on_behalf_of") == "telegram/424242");
        CHECK(w.g.last_audit().at("/target") == "user/" + id);
        CHECK(made.at("/url") == "null"); // this gateway has no site URL configured
        const auto path = made.at("/path");
        token = path.substr(path.find('=') + 1);
        CHECK(token.size() == 64);
        CHECK(w.g.database_snapshot().find(token) == std::string::npos);

        auto preview = w.new_browser();
        for (int i = 0; i < 3; ++i)
            CHECK(preview.get(path).status == 200);
        auto b = w.new_browser();
        const auto page = b.get(path);
        const fields form{{"csrf", page.hidden_field("csrf")}, {"token", token}};
        CHECK(preview.post("/login/link", form).status == 403); // another browser's form
        CHECK(w.new_browser().post("/login/link", form).status == 403);
        CHECK(b.post("/login/link", {{"token", token}}).status == 403);
        auto statuses = b.post_concurrently("/login/link", form, 4);
        std::sort(statuses.begin(), statuses.end());
        CHECK(statuses == std::vector<int>(4, 303)); // pressed several times: one session
        CHECK(w.g.count_rows("accounts.sessions where signed_in_by = 'staff_link'") == 1);
        CHECK(w.g.last_audit().at("/after/signed_in_by") == "staff_link");
        CHECK(w.new_browser().get(path).status == 404);

        const auto late = w.g.call("POST", "/v1/sign-in-links", R"({"user": ")" + id + "\"}").at("/path");
        w.g.sql("update accounts.sign_in_links set expires_at = now(), purge_at = now()");
        const auto gone = b.get(late);
        CHECK(gone.status == 404);
        CHECK(gone.contains("The link has already been used or has expired."));
        CHECK(b.get("/login/link?token=x").status == 404);
        w.g.run([&]() -> async::task<void> { co_await purge_expired_rows(w.g.db()); });
        CHECK(w.g.count_rows("accounts.sign_in_links") == 0);
    }
    CHECK(log.has("/login/link"));
    CHECK_FALSE(log.has(token));
}
