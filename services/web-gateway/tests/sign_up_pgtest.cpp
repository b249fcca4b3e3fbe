// Sign-up: by email alone, keeping the return path, with a prompt before a second account, and self-service merging.
#include "fake_identity_providers.hpp"

#include "domain/sign_in/account_lockout.hpp"
#include "purge.hpp"

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace coursegate::web_gateway::tests;

namespace {

const std::string product_path = "/shop/00000000-0000-7000-8000-000000000001";
const std::string back_to_product = "/login?next=" + base::percent_encode(product_path);

struct sign_up_fixture : site_with_providers
{
    sign_up_fixture()
    {
        mail::settings nowhere;
        nowhere.url = base::secret("smtp://127.0.0.1:1");
        nowhere.from = "site@example.org";
        site.wiring().passwords.mail = nowhere;
        stubs.people["vera"] = {{"sub", "t-vera"}, {"id", 42}};
    }

    struct sign_in_email
    {
        std::string page; // where the digits are typed
        std::string digits;
        std::string link;
    };

    static page_response request_code(test_browser& browser, const std::string& email)
    {
        return browser.post("/login/email", {{"csrf", browser.get("/login?again=1").hidden_field("csrf")},
                                                {"email", email}, {"next", product_path}});
    }
    sign_in_email receive_email(test_browser& browser, const std::string& email)
    {
        gateway.sql("delete from accounts.mail_queue");
        const auto response = request_code(browser, email);
        REQUIRE(response.status == 303);
        const auto due = gateway.take_email();
        REQUIRE(due);
        CHECK(due->email == email);
        return {response.header("Location"), due->token.substr(0, 8),
            "/login/email/link?token=" + due->token.substr(8)};
    }
    static page_response enter_code(
        test_browser& browser, const sign_in_email& mail, const std::string& digits)
    {
        const auto page = browser.get(mail.page);
        return browser.post(
            "/login/email/code", {{"csrf", page.hidden_field("csrf")}, {"id", page.hidden_field("id")},
                                     {"next", page.hidden_field("next")}, {"code", digits}});
    }
    static page_response follow_email_link(
        test_browser& browser, const sign_in_email& mail, const std::string& create_new = {})
    {
        const auto page = browser.get(mail.link);
        return browser.post(
            "/login/email/link", {{"csrf", page.hidden_field("csrf")}, {"token", page.hidden_field("token")},
                                     {"new_account", create_new}});
    }
    std::string signed_in_account(test_browser& browser)
    {
        return gateway.query_value(
            "select user_id from accounts.sessions where token_hash = sha256('" + browser.token() + "')");
    }
    int count_accounts() { return gateway.count_rows("accounts.users where deleted_at is null"); }
};

} // namespace

TEST_CASE("an address alone makes an account, claims one or signs in, and the page is the same each time",
    "[with-all]")
{
    sign_up_fixture fixture;
    const auto noted = fixture.add_account("noted@example.org", "123456789");
    std::vector<std::string> pages;
    std::vector<std::string> owners;
    for (const std::string email : {"fresh@example.org", "noted@example.org", "fresh@example.org"}) {
        auto browser = fixture.new_browser();
        const auto mail = fixture.receive_email(browser, email);
        auto page = browser.get(mail.page);
        for (const auto& part : {email, page.hidden_field("csrf"), page.hidden_field("id")})
            for (auto at = page.text.find(part); at != std::string::npos; at = page.text.find(part))
                page.text.erase(at, part.size());
        pages.push_back(page.text);
        CHECK(fixture.enter_code(browser, mail, mail.digits.substr(0, 4) + " " + mail.digits.substr(4))
                  .header("Location") == product_path);
        owners.push_back(fixture.signed_in_account(browser));
        CHECK(browser.get(mail.page).header("Location") == back_to_product); // the back button
        CHECK(browser.get(back_to_product).header("Location") == product_path);
        CHECK(browser.get(mail.link).header("Location") == product_path);
        CHECK(fixture.new_browser().get(mail.link).status == 404);
    }
    CHECK(pages[1] == pages[0]);
    CHECK(pages[2] == pages[0]);
    CHECK(owners == std::vector<std::string>{owners[0], noted, owners[0]});
    CHECK(fixture.gateway.count_rows(
              "accounts.users where email_verified_at is not null and initial_code_hmac is null") == 2);

    auto browser = fixture.new_browser();
    const auto ended = fixture.receive_email(browser, "fresh@example.org");
    auto owner = fixture.new_browser();
    fixture.follow_email_link(owner, fixture.receive_email(owner, "fresh@example.org"));
    REQUIRE(owner.post("/profile/sessions/end-all", {{"csrf", owner.csrf()}}).status == 303);
    CHECK(browser.get(ended.link).status == 404);
    fixture.gateway.sql("update accounts.email_sign_ins set expires_at = now()");
    fixture.gateway.run([&]() -> async::task<void> { co_await purge_expired_rows(fixture.gateway.db()); });
    CHECK(fixture.gateway.count_rows("accounts.email_sign_ins") == 0);
}

TEST_CASE("a code allows five attempts in ten minutes in one browser, and nobody can invalidate the owner's "
          "link",
    "[with-all]")
{
    sign_up_fixture fixture;
    auto browser = fixture.new_browser();
    const auto mail = fixture.receive_email(browser, "vera@example.org");
    auto other = fixture.new_browser();
    CHECK(other.get(mail.page).header("Location") == back_to_product);
    CHECK(fixture.enter_code(browser, mail, "123").contains("has 8 digits"));
    for (int i = 1; i <= 5; ++i)
        CHECK(fixture.enter_code(browser, mail, mail.digits == "00000000" ? "11111111" : "00000000")
                .contains(i < 5 ? "Incorrect verification code" : "This code has expired"));
    CHECK(fixture.enter_code(browser, mail, mail.digits).status == 422);
    const auto late = fixture.receive_email(other, "vera@example.org");
    fixture.gateway.sql("update accounts.email_sign_ins set code_expires_at = now()");
    CHECK(fixture.enter_code(other, late, late.digits).status == 422);
    for (int i = 2; i < max_failures_per_account; ++i)
        CHECK(fixture.request_code(other, "vera@example.org").status == 303);
    CHECK(fixture.request_code(other, "Vera@example.org").status == 429);
    CHECK(fixture.request_code(other, "telegram-42@no-mail.invalid").status == 422);
    CHECK(fixture.count_accounts() == 0);
    auto phone = fixture.new_browser();
    CHECK(fixture.follow_email_link(phone, mail).header("Location") == product_path);
    CHECK(phone.is_signed_in());
}

TEST_CASE("email cannot sign in to an account whose owner used another method", "[with-all]")
{
    sign_up_fixture fixture;
    const auto used = fixture.add_account("vera@example.org", "123456789");
    auto owner = fixture.new_browser();
    owner.sign_in("vera@example.org", "123456789");
    REQUIRE(fixture.link("telegram", owner, "vera").status == 303);
    auto browser = fixture.new_browser();
    const auto mail = fixture.receive_email(browser, "vera@example.org");
    CHECK(fixture.enter_code(browser, mail, mail.digits).header("Location") == mail.link);
    CHECK(browser.get(mail.link).contains("has not been verified"));
    CHECK(fixture.follow_email_link(browser, mail).header("Location") == mail.link);
    CHECK(fixture.follow_email_link(browser, mail, "on").header("Location") == product_path);
    CHECK(browser.is_signed_in());
    CHECK(fixture.signed_in_account(browser) != used);
}

TEST_CASE("every email form reports a Cyrillic character in the address", "[with-all]")
{
    sign_up_fixture fixture;
    auto browser = fixture.new_browser();
    const std::string email = "анна@example.org";
    const auto at = [&](const std::string& path) {
        return browser.post(path, {{"csrf", browser.get(path).hidden_field("csrf")}, {"email", email}});
    };
    for (const auto& page : {fixture.request_code(browser, email), browser.sign_in(email, "123456789"),
             at("/login/password"), at("/login/password/email")})
    {
        CHECK(page.status == 422);
        CHECK(page.contains("Cyrillic"));
    }
}

TEST_CASE("the sign-in page says what is being bought, and no detour forgets it", "[with-all]")
{
    sign_up_fixture fixture;
    fixture.gateway.sql(R"(insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
        insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
          select gen_random_uuid(), seller_id, 'transfer', '{}', '{RUB}', '3 days', 'x' from billing.sellers;
        insert into billing.products (product_id, seller_id, title, term, state)
          select '00000000-0000-7000-8000-000000000001', seller_id, 'Python', 'forever', 'draft' from billing.sellers;
        insert into billing.prices select product_id, 'RUB', 150000 from billing.products)");
    auto browser = fixture.new_browser();
    CHECK_FALSE(browser.get(back_to_product).contains("Python"));
    fixture.gateway.sql("update billing.products set state = 'on_sale'");
    CHECK(browser.get(back_to_product).contains("Sign in to buy “Python” for 1,500\u00a0₽."));
    CHECK(browser.get(back_to_product + "%3Fcode%3DTEN").contains("Sign in to buy “Python”."));
    const auto three =
        browser.get(back_to_product + "%3Fquantity%3D3%26payment_method%3Dtransfer%2520RUB%25201");
    CHECK(three.contains("Sign in to buy “Python” for 4,500\u00a0₽."));
    CHECK(three.text.find("Send code") < three.text.find("Sign in with Stepik"));

    const auto link = "href=\"" + back_to_product + "\"";
    for (const std::string provider : {"stepik", "telegram", "google"}) {
        const auto start = "/login/" + provider + "?next=" + base::percent_encode(product_path);
        const auto cancelled =
            fixture.complete_callback(provider, browser.get(start), browser, "&error=access_denied");
        CHECK(cancelled.contains("was cancelled"));
        CHECK(cancelled.contains(link));
        CHECK(browser.get(fixture.last_callback).contains(link)); // loaded again
        CHECK(browser.get("/login?resume=1").hidden_field("next") == product_path);
    }

    fixture.add_account("anna@example.org", "123456789");
    const auto page = browser.get("/login/password/email?next=" + base::percent_encode(product_path));
    browser.post(
        "/login/password/email", {{"csrf", page.hidden_field("csrf")}, {"next", page.hidden_field("next")},
                                     {"email", "anna@example.org"}});
    CHECK(fixture.new_browser()
            .get("/login/password/set?token=" + fixture.gateway.take_email().value().token)
            .contains("action=\"/login/password/set?next=" + base::percent_encode(product_path) + "\""));
}

TEST_CASE("tabs for different products each keep their own, whichever comes back first", "[with-all]")
{
    sign_up_fixture fixture;
    auto browser = fixture.new_browser();
    std::vector<std::string> products;
    std::vector<page_response> tabs;
    for (const auto* last : {"1", "2", "3"}) {
        products.push_back(product_path.substr(0, product_path.size() - 1) + last);
        tabs.push_back(browser.get("/login/stepik?next=" + base::percent_encode(products.back())));
    }
    const auto link = "href=\"/login?next=" + base::percent_encode(products[1]) + "\"";
    CHECK(fixture.complete_callback("stepik", tabs[1], browser, "&error=access_denied").contains(link));
    CHECK(browser.get(fixture.last_callback).contains(link)); // loaded again
    CHECK(fixture.complete_callback("stepik", tabs[0], browser, "902").header("Location") == products[0]);
    const auto session = browser.token();
    CHECK(fixture.complete_callback("stepik", tabs[2], browser, "902").header("Location") == products[2]);
    CHECK(browser.token() == session); // the form in the first tab still works

    for (int i = 0; i < 6; ++i)
        browser.get("/login/stepik?next=%2F" + std::string(999, 'a'));
    CHECK(browser.cookies["__Host-attempt"].size() + browser.cookies["__Host-next"].size() < 2300);
}

TEST_CASE(
    "an unknown Telegram account is linked on the way to the page that the person came for", "[with-all]")
{
    sign_up_fixture fixture;
    fixture.add_account("vera@example.org", "123456789");
    auto browser = fixture.new_browser();
    const auto refusal = fixture.sign_in("telegram", browser, "vera", "/lessons/7");
    const std::string offer = "/login/add-method?method=telegram&next=%2Flessons%2F7";
    REQUIRE(refusal.contains("/login?next=" + base::percent_encode(offer)));
    REQUIRE(browser.sign_in("vera@example.org", "123456789", offer).header("Location") == offer);
    const auto page = browser.get(offer);
    CHECK(page.contains("/profile/identities/telegram/link"));
    CHECK(page.hidden_field("next") == "/lessons/7");
    CHECK(browser.get("/login/add-method?method=telegram&next=//evil.example.org").hidden_field("next") ==
          "/dashboard");
}

TEST_CASE("Telegram sign-in on the site asks before using a provisional account", "[with-all]")
{
    sign_up_fixture fixture;
    auto first = fixture.new_browser();
    fixture.sign_in("telegram", first, "vera", product_path);
    const auto blank = fixture.signed_in_account(first);
    fixture.gateway.sql(
        "update accounts.users set created_by = 'sign-in/mini_app', email = 'telegram-42@no-mail.invalid'");
    auto browser = fixture.new_browser();
    CHECK(fixture.sign_in("telegram", browser, "vera").contains("Already have an account?"));
    fixture.sign_in("stepik", browser, "902", product_path);
    const auto older = fixture.signed_in_account(browser);
    browser.post("/logout", {{"csrf", browser.csrf()}});
    CHECK(fixture.sign_in("telegram", browser, "vera", product_path).contains("Already have an account?"));
    CHECK_FALSE(browser.is_signed_in());

    SECTION("a new user signs in to it, and is asked once")
    {
        CHECK(
            fixture
                .complete_callback("telegram", browser.get("/login/telegram?new_account=1"), browser, "vera")
                .status == 303);
        CHECK(fixture.signed_in_account(browser) == blank);
        CHECK(fixture.sign_in("telegram", browser, "vera").status == 303);
    }
    SECTION("the older account takes its Telegram")
    {
        fixture.sign_in("stepik", browser, "902");
        CHECK(fixture.link("telegram", browser, "vera").status == 303);
        CHECK(fixture.count_accounts() == 1);
        auto phone = fixture.new_browser();
        fixture.sign_in("telegram", phone, "vera");
        CHECK(fixture.signed_in_account(phone) == older);
    }
}

TEST_CASE("a verified address or a password counts as a sign-in method only while that method is enabled",
    "[with-all]")
{
    sign_up_fixture fixture;
    const auto id = fixture.add_account("vera@example.org", "123456789");
    auto browser = fixture.new_browser();
    browser.sign_in("vera@example.org", "123456789");
    REQUIRE(fixture.link("telegram", browser, "vera").status == 303);
    CHECK(fixture.unlink("telegram", browser).status == 409); // the address is unverified
    fixture.gateway.sql(
        "update accounts.users set email_verified_at = now(), email_sign_in_disabled_at = null;"
        "insert into accounts.password_hashes (user_id, hash) values ('" +
        id + "', 'x')");
    fixture.providers.disabled_methods = {sign_in_option::email, sign_in_option::password};
    CHECK(fixture.unlink("telegram", browser).status == 409);
    fixture.providers.disabled_methods = {sign_in_option::password};
    CHECK(fixture.unlink("telegram", browser).status == 303);

    CHECK_FALSE(browser.get("/profile").contains("/profile/password"));
    CHECK(browser.get("/profile/password").status == 404);
    for (const std::string action : {"", "/email", "/remove"})
        CHECK(browser.post("/profile/password" + action, {{"csrf", browser.csrf()}}).status == 404);
}

TEST_CASE("a browser that has been signed in is asked before each further account", "[with-all]")
{
    sign_up_fixture fixture;
    fixture.stubs.people["google"] = {{"sub", "g"}, {"email", "g@example.org"}, {"email_verified", true}};
    auto browser = fixture.new_browser();
    REQUIRE(fixture.sign_in("stepik", browser, "902", product_path).header("Location") == product_path);
    browser.post("/logout", {{"csrf", browser.csrf()}});
    const auto sent_email = fixture.receive_email(browser, "vera@example.org");
    CHECK(fixture.enter_code(browser, sent_email, sent_email.digits).header("Location") == sent_email.link);
    CHECK(browser.get(sent_email.link).contains("You last signed in with Stepik on this browser."));
    for (const auto& [provider, code] : fields{{"telegram", "vera"}, {"google", "google"}, {"stepik", "903"}})
    {
        const auto before = fixture.count_accounts();
        CHECK(fixture.sign_in(provider, browser, code, product_path).contains("Already have an account?"));
        CHECK(fixture.count_accounts() == before);
        const auto away =
            browser.get("/login/" + provider + "?new_account=1&next=" + base::percent_encode(product_path));
        CHECK(fixture.complete_callback(provider, away, browser, code).header("Location") == product_path);
        CHECK(fixture.count_accounts() == before + 1);
    }
}

TEST_CASE("a person merges two accounts after signing in to both, and only then", "[with-all]")
{
    sign_up_fixture fixture;
    auto desk = fixture.new_browser();
    fixture.sign_in("stepik", desk, "902", product_path);
    const auto older = fixture.signed_in_account(desk);
    auto browser = fixture.new_browser();
    fixture.sign_in("telegram", browser, "vera", product_path);
    const auto newer = fixture.signed_in_account(browser);
    const auto begin_merge = [&] {
        return browser.post("/profile/merge/begin", {{"csrf", browser.csrf()}}).header("Location");
    };
    const auto confirm_merge = [&] {
        return browser.post("/profile/merge", {{"csrf", browser.csrf()}, {"from", newer}}).header("Location");
    };
    fixture.gateway.sql("update accounts.sessions set created_at = now() - interval '11 minutes'");
    CHECK(begin_merge() == "/login/reauthenticate");
    fixture.sign_in("telegram", browser, "vera");
    REQUIRE(begin_merge() == "/login?again=1&next=%2Fprofile%2Fmerge");

    SECTION("the older account is kept, and both methods sign in to it")
    {
        fixture.sign_in("stepik", browser, "902");
        CHECK(browser.get("/profile/merge").hidden_field("from") == newer);
        CHECK(confirm_merge() == "/profile/merge?done=1");
        CHECK(fixture.count_accounts() == 1);
        CHECK(fixture.signed_in_account(browser) == older);
        auto phone = fixture.new_browser();
        fixture.sign_in("telegram", phone, "vera");
        CHECK(fixture.signed_in_account(phone) == older);
        return;
    }
    SECTION("a link from staff does not count")
    {
        browser.sign_in_by_link(older);
        CHECK(browser.get("/profile/merge").contains("You cannot merge accounts after signing in"));
    }
    SECTION("nor does a sign-in that its owner has ended")
    {
        auto owner = fixture.new_browser();
        fixture.sign_in("telegram", owner, "vera");
        REQUIRE(owner.post("/profile/sessions/end-all", {{"csrf", owner.csrf()}, {"keep-telegram", "on"}})
                    .status == 303);
        fixture.sign_in("stepik", browser, "902");
    }
    CHECK(confirm_merge() == "/profile/merge");
    CHECK(fixture.count_accounts() == 2);
}

TEST_CASE("nobody merges two accounts that have each verified a Stepik ID", "[with-all]")
{
    sign_up_fixture fixture;
    auto desk = fixture.new_browser();
    fixture.sign_in("stepik", desk, "902", product_path);
    auto browser = fixture.new_browser();
    fixture.sign_in("stepik", browser, "903", product_path);
    const auto newer = fixture.signed_in_account(browser);
    browser.post("/profile/merge/begin", {{"csrf", browser.csrf()}});
    fixture.sign_in("stepik", browser, "902");
    CHECK(browser.get("/profile/merge").contains("linked to different Stepik accounts"));
    CHECK(browser.post("/profile/merge", {{"csrf", browser.csrf()}, {"from", newer}}).status == 403);
    CHECK(fixture.count_accounts() == 2);
}

TEST_CASE("repeated sign-ins give the trusted browsers of an address no extra attempts", "[with-all]")
{
    sign_up_fixture fixture;
    std::set<std::string> cookies; // each has a count of its own
    for (int i = 0; i < 7; ++i) {
        auto browser = fixture.new_browser();
        fixture.follow_email_link(browser, fixture.receive_email(browser, "vera@example.org"));
        cookies.insert(browser.cookies.at("__Host-known"));
    }
    CHECK(cookies.size() <= 4);
}

TEST_CASE("each sign-in method can be disabled, and the others stay", "[with-all]")
{
    sign_up_fixture fixture;
    const fields marks{{"email", "action=\"/login/email\""}, {"code", "action=\"/login\""},
        {"password", "href=\"/login/password"}, {"stepik", "/login/stepik"}, {"telegram", "/login/telegram"},
        {"google", "/login/google"}};
    auto browser = fixture.new_browser();
    for (const auto& [off, unused] : marks) {
        fixture.providers.disabled_methods = {base::find_enum<sign_in_option>(off).value()};
        const auto page = browser.get("/login");
        for (const auto& [provider, mark] : marks)
            CHECK(page.contains(mark) == (provider != off));
        CHECK((off == "code" ? browser.post("/login", {}) : browser.get("/login/" + off)).status == 404);
    }
    fixture.providers.disabled_methods.clear();
    fixture.site.wiring().passwords.mail.reset();
    CHECK_FALSE(browser.get("/login").contains("/login/email"));
    CHECK(fixture.request_code(browser, "vera@example.org").status == 404);
}
