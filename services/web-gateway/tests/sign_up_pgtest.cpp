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

    static page_response request_code(browser& b, const std::string& email)
    {
        return b.post("/login/email", {{"csrf", b.get("/login?again=1").hidden_field("csrf")},
                                          {"email", email}, {"next", product_path}});
    }
    sign_in_email receive_email(browser& b, const std::string& email)
    {
        g.sql("delete from accounts.mail_queue");
        const auto asked = request_code(b, email);
        REQUIRE(asked.status == 303);
        const auto due = g.take_email();
        REQUIRE(due);
        CHECK(due->email == email);
        return {asked.header("Location"), due->token.substr(0, 8),
            "/login/email/link?token=" + due->token.substr(8)};
    }
    static page_response enter_code(browser& b, const sign_in_email& l, const std::string& digits)
    {
        const auto page = b.get(l.page);
        return b.post(
            "/login/email/code", {{"csrf", page.hidden_field("csrf")}, {"id", page.hidden_field("id")},
                                     {"next", page.hidden_field("next")}, {"code", digits}});
    }
    static page_response follow_email_link(
        browser& b, const sign_in_email& l, const std::string& create_new = {})
    {
        const auto page = b.get(l.link);
        return b.post("/login/email/link", {{"csrf", page.hidden_field("csrf")},
                                               {"token", page.hidden_field("token")}, {"anew", create_new}});
    }
    std::string signed_in_account(browser& b)
    {
        return g.query_value(
            "select user_id from accounts.sessions where token_hash = sha256('" + b.token() + "')");
    }
    int count_accounts() { return g.count_rows("accounts.users where deleted_at is null"); }
};

} // namespace

TEST_CASE("an address alone makes an account, claims one or signs in, and the page is the same each time",
    "[with-all]")
{
    sign_up_fixture s;
    const auto noted = s.add_account("noted@example.org", "123456789");
    std::vector<std::string> pages;
    std::vector<std::string> owners;
    for (const std::string email : {"fresh@example.org", "noted@example.org", "fresh@example.org"}) {
        auto b = s.new_browser();
        const auto l = s.receive_email(b, email);
        auto page = b.get(l.page);
        for (const auto& part : {email, page.hidden_field("csrf"), page.hidden_field("id")})
            for (auto at = page.text.find(part); at != std::string::npos; at = page.text.find(part))
                page.text.erase(at, part.size());
        pages.push_back(page.text);
        CHECK(s.enter_code(b, l, l.digits.substr(0, 4) + " " + l.digits.substr(4)).header("Location") ==
              product_path);
        owners.push_back(s.signed_in_account(b));
        CHECK(b.get(l.page).header("Location") == back_to_product); // the back button
        CHECK(b.get(back_to_product).header("Location") == product_path);
        CHECK(b.get(l.link).header("Location") == product_path);
        CHECK(s.new_browser().get(l.link).status == 404);
    }
    CHECK(pages[1] == pages[0]);
    CHECK(pages[2] == pages[0]);
    CHECK(owners == std::vector<std::string>{owners[0], noted, owners[0]});
    CHECK(s.g.count_rows(
              "accounts.users where email_verified_at is not null and initial_code_hmac is null") == 2);

    auto b = s.new_browser();
    const auto ended = s.receive_email(b, "fresh@example.org");
    auto owner = s.new_browser();
    s.follow_email_link(owner, s.receive_email(owner, "fresh@example.org"));
    REQUIRE(owner.post("/profile/sessions/end-all", {{"csrf", owner.csrf()}}).status == 303);
    CHECK(b.get(ended.link).status == 404);
    s.g.sql("update accounts.email_sign_ins set expires_at = now()");
    s.g.run([&]() -> async::task<void> { co_await purge_expired_rows(s.g.db()); });
    CHECK(s.g.count_rows("accounts.email_sign_ins") == 0);
}

TEST_CASE("a code allows five attempts in ten minutes in one browser, and nobody can invalidate the owner's "
          "link",
    "[with-all]")
{
    sign_up_fixture s;
    auto b = s.new_browser();
    const auto l = s.receive_email(b, "vera@example.org");
    auto other = s.new_browser();
    CHECK(other.get(l.page).header("Location") == back_to_product);
    CHECK(s.enter_code(b, l, "123").contains("has 8 digits"));
    for (int i = 1; i <= 5; ++i)
        CHECK(s.enter_code(b, l, l.digits == "00000000" ? "11111111" : "00000000")
                .contains(i < 5 ? "Incorrect verification code" : "This code has expired"));
    CHECK(s.enter_code(b, l, l.digits).status == 422);
    const auto late = s.receive_email(other, "vera@example.org");
    s.g.sql("update accounts.email_sign_ins set code_expires_at = now()");
    CHECK(s.enter_code(other, late, late.digits).status == 422);
    for (int i = 2; i < max_failures_per_account; ++i)
        CHECK(s.request_code(other, "vera@example.org").status == 303);
    CHECK(s.request_code(other, "Vera@example.org").status == 429);
    CHECK(s.request_code(other, "telegram-42@no-mail.invalid").status == 422);
    CHECK(s.count_accounts() == 0);
    auto phone = s.new_browser();
    CHECK(s.follow_email_link(phone, l).header("Location") == product_path);
    CHECK(phone.is_signed_in());
}

TEST_CASE("email cannot sign in to an account whose owner used another method", "[with-all]")
{
    sign_up_fixture s;
    const auto used = s.add_account("vera@example.org", "123456789");
    auto owner = s.new_browser();
    owner.sign_in("vera@example.org", "123456789");
    REQUIRE(s.link("telegram", owner, "vera").status == 303);
    auto b = s.new_browser();
    const auto l = s.receive_email(b, "vera@example.org");
    CHECK(s.enter_code(b, l, l.digits).header("Location") == l.link);
    CHECK(b.get(l.link).contains("has not been verified"));
    CHECK(s.follow_email_link(b, l).header("Location") == l.link);
    CHECK(s.follow_email_link(b, l, "on").header("Location") == product_path);
    CHECK(b.is_signed_in());
    CHECK(s.signed_in_account(b) != used);
}

TEST_CASE("every email form reports a Cyrillic character in the address", "[with-all]")
{
    sign_up_fixture s;
    auto b = s.new_browser();
    const std::string email = "анна@example.org";
    const auto at = [&](const std::string& path) {
        return b.post(path, {{"csrf", b.get(path).hidden_field("csrf")}, {"email", email}});
    };
    for (const auto& page : {s.request_code(b, email), b.sign_in(email, "123456789"), at("/login/password"),
             at("/login/password/email")})
    {
        CHECK(page.status == 422);
        CHECK(page.contains("Cyrillic"));
    }
}

TEST_CASE("the sign-in page says what is being bought, and no detour forgets it", "[with-all]")
{
    sign_up_fixture s;
    s.g.sql(R"(insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'School');
        insert into billing.provider_accounts (account_id, seller_id, provider, settings, currencies, payment_window, webhook_token)
          select gen_random_uuid(), seller_id, 'transfer', '{}', '{RUB}', '3 days', 'x' from billing.sellers;
        insert into billing.products (product_id, seller_id, title, term, state)
          select '00000000-0000-7000-8000-000000000001', seller_id, 'Python', 'forever', 'draft' from billing.sellers;
        insert into billing.prices select product_id, 'RUB', 150000 from billing.products)");
    auto b = s.new_browser();
    CHECK_FALSE(b.get(back_to_product).contains("Python"));
    s.g.sql("update billing.products set state = 'on_sale'");
    CHECK(b.get(back_to_product).contains("Sign in to buy “Python” for 1,500\u00a0₽."));
    CHECK(b.get(back_to_product + "%3Fcode%3DTEN").contains("Sign in to buy “Python”."));
    const auto three = b.get(back_to_product + "%3Fquantity%3D3%26payment_method%3Dtransfer%2520RUB%25201");
    CHECK(three.contains("Sign in to buy “Python” for 4,500\u00a0₽."));
    CHECK(three.text.find("Send code") < three.text.find("Sign in with Stepik"));

    const auto link = "href=\"" + back_to_product + "\"";
    for (const std::string provider : {"stepik", "telegram", "google"}) {
        const auto start = "/login/" + provider + "?next=" + base::percent_encode(product_path);
        const auto cancelled = s.complete_callback(provider, b.get(start), b, "&error=access_denied");
        CHECK(cancelled.contains("was cancelled"));
        CHECK(cancelled.contains(link));
        CHECK(b.get(s.last_callback).contains(link)); // loaded again
        CHECK(b.get("/login?resume=1").hidden_field("next") == product_path);
    }

    s.add_account("anna@example.org", "123456789");
    const auto page = b.get("/login/password/email?next=" + base::percent_encode(product_path));
    b.post("/login/password/email", {{"csrf", page.hidden_field("csrf")}, {"next", page.hidden_field("next")},
                                        {"email", "anna@example.org"}});
    CHECK(s.new_browser()
            .get("/login/password/set?token=" + s.g.take_email().value().token)
            .contains("action=\"/login/password/set?next=" + base::percent_encode(product_path) + "\""));
}

TEST_CASE("tabs for different products each keep their own, whichever comes back first", "[with-all]")
{
    sign_up_fixture s;
    auto b = s.new_browser();
    std::vector<std::string> products;
    std::vector<page_response> tabs;
    for (const auto* last : {"1", "2", "3"}) {
        products.push_back(product_path.substr(0, product_path.size() - 1) + last);
        tabs.push_back(b.get("/login/stepik?next=" + base::percent_encode(products.back())));
    }
    const auto link = "href=\"/login?next=" + base::percent_encode(products[1]) + "\"";
    CHECK(s.complete_callback("stepik", tabs[1], b, "&error=access_denied").contains(link));
    CHECK(b.get(s.last_callback).contains(link)); // loaded again
    CHECK(s.complete_callback("stepik", tabs[0], b, "902").header("Location") == products[0]);
    const auto session = b.token();
    CHECK(s.complete_callback("stepik", tabs[2], b, "902").header("Location") == products[2]);
    CHECK(b.token() == session); // the form in the first tab still works

    for (int i = 0; i < 6; ++i)
        b.get("/login/stepik?next=%2F" + std::string(999, 'a'));
    CHECK(b.cookies["__Host-attempt"].size() + b.cookies["__Host-next"].size() < 2300);
}

TEST_CASE(
    "an unknown Telegram account is linked on the way to the page that the person came for", "[with-all]")
{
    sign_up_fixture s;
    s.add_account("vera@example.org", "123456789");
    auto b = s.new_browser();
    const auto no = s.sign_in("telegram", b, "vera", "/lessons/7");
    const std::string offer = "/login/add-method?method=telegram&next=%2Flessons%2F7";
    REQUIRE(no.contains("/login?next=" + base::percent_encode(offer)));
    REQUIRE(b.sign_in("vera@example.org", "123456789", offer).header("Location") == offer);
    const auto page = b.get(offer);
    CHECK(page.contains("/profile/identities/telegram/link"));
    CHECK(page.hidden_field("next") == "/lessons/7");
    CHECK(b.get("/login/add-method?method=telegram&next=//evil.example.org").hidden_field("next") ==
          "/dashboard");
}

TEST_CASE("Telegram sign-in on the site asks before using a provisional account", "[with-all]")
{
    sign_up_fixture s;
    auto first = s.new_browser();
    s.sign_in("telegram", first, "vera", product_path);
    const auto blank = s.signed_in_account(first);
    s.g.sql(
        "update accounts.users set created_by = 'sign-in/mini_app', email = 'telegram-42@no-mail.invalid'");
    auto b = s.new_browser();
    CHECK(s.sign_in("telegram", b, "vera").contains("Already have an account?"));
    s.sign_in("stepik", b, "902", product_path);
    const auto older = s.signed_in_account(b);
    b.post("/logout", {{"csrf", b.csrf()}});
    CHECK(s.sign_in("telegram", b, "vera", product_path).contains("Already have an account?"));
    CHECK_FALSE(b.is_signed_in());

    SECTION("a new user signs in to it, and is asked once")
    {
        CHECK(s.complete_callback("telegram", b.get("/login/telegram?anew=1"), b, "vera").status == 303);
        CHECK(s.signed_in_account(b) == blank);
        CHECK(s.sign_in("telegram", b, "vera").status == 303);
    }
    SECTION("the older account takes its Telegram")
    {
        s.sign_in("stepik", b, "902");
        CHECK(s.link("telegram", b, "vera").status == 303);
        CHECK(s.count_accounts() == 1);
        auto phone = s.new_browser();
        s.sign_in("telegram", phone, "vera");
        CHECK(s.signed_in_account(phone) == older);
    }
}

TEST_CASE("a verified address or a password counts as a sign-in method only while that method is enabled",
    "[with-all]")
{
    sign_up_fixture s;
    const auto id = s.add_account("vera@example.org", "123456789");
    auto b = s.new_browser();
    b.sign_in("vera@example.org", "123456789");
    REQUIRE(s.link("telegram", b, "vera").status == 303);
    CHECK(s.unlink("telegram", b).status == 409); // the address is unverified
    s.g.sql("update accounts.users set email_verified_at = now(), email_sign_in_disabled_at = null;"
            "insert into accounts.password_hashes (user_id, hash) values ('" +
            id + "', 'x')");
    s.providers.disabled_methods = {"email", "password"};
    CHECK(s.unlink("telegram", b).status == 409);
    s.providers.disabled_methods = {"password"};
    CHECK(s.unlink("telegram", b).status == 303);

    CHECK_FALSE(b.get("/profile").contains("/profile/password"));
    CHECK(b.get("/profile/password").status == 404);
    for (const std::string action : {"", "/email", "/remove"})
        CHECK(b.post("/profile/password" + action, {{"csrf", b.csrf()}}).status == 404);
}

TEST_CASE("a browser that has been signed in is asked before each further account", "[with-all]")
{
    sign_up_fixture s;
    s.stubs.people["google"] = {{"sub", "g"}, {"email", "g@example.org"}, {"email_verified", true}};
    auto b = s.new_browser();
    REQUIRE(s.sign_in("stepik", b, "902", product_path).header("Location") == product_path);
    b.post("/logout", {{"csrf", b.csrf()}});
    const auto l = s.receive_email(b, "vera@example.org");
    CHECK(s.enter_code(b, l, l.digits).header("Location") == l.link);
    CHECK(b.get(l.link).contains("You last signed in with Stepik on this browser."));
    for (const auto& [provider, code] : fields{{"telegram", "vera"}, {"google", "google"}, {"stepik", "903"}})
    {
        const auto before = s.count_accounts();
        CHECK(s.sign_in(provider, b, code, product_path).contains("Already have an account?"));
        CHECK(s.count_accounts() == before);
        const auto away = b.get("/login/" + provider + "?anew=1&next=" + base::percent_encode(product_path));
        CHECK(s.complete_callback(provider, away, b, code).header("Location") == product_path);
        CHECK(s.count_accounts() == before + 1);
    }
}

TEST_CASE("a person merges two accounts after signing in to both, and only then", "[with-all]")
{
    sign_up_fixture s;
    auto desk = s.new_browser();
    s.sign_in("stepik", desk, "902", product_path);
    const auto older = s.signed_in_account(desk);
    auto b = s.new_browser();
    s.sign_in("telegram", b, "vera", product_path);
    const auto newer = s.signed_in_account(b);
    const auto begins = [&] {
        return b.post("/profile/merge/begin", {{"csrf", b.csrf()}}).header("Location");
    };
    const auto joins = [&] {
        return b.post("/profile/merge", {{"csrf", b.csrf()}, {"from", newer}}).header("Location");
    };
    s.g.sql("update accounts.sessions set created_at = now() - interval '11 minutes'");
    CHECK(begins() == "/login/reauthenticate");
    s.sign_in("telegram", b, "vera");
    REQUIRE(begins() == "/login?again=1&next=%2Fprofile%2Fmerge");

    SECTION("the older account is kept, and both methods sign in to it")
    {
        s.sign_in("stepik", b, "902");
        CHECK(b.get("/profile/merge").hidden_field("from") == newer);
        CHECK(joins() == "/profile/merge?done=1");
        CHECK(s.count_accounts() == 1);
        CHECK(s.signed_in_account(b) == older);
        auto phone = s.new_browser();
        s.sign_in("telegram", phone, "vera");
        CHECK(s.signed_in_account(phone) == older);
        return;
    }
    SECTION("a link from staff does not count")
    {
        b.sign_in_by_link(older);
        CHECK(b.get("/profile/merge").contains("You cannot merge accounts after signing in"));
    }
    SECTION("nor does a sign-in that its owner has ended")
    {
        auto owner = s.new_browser();
        s.sign_in("telegram", owner, "vera");
        REQUIRE(owner.post("/profile/sessions/end-all", {{"csrf", owner.csrf()}, {"keep-telegram", "on"}})
                    .status == 303);
        s.sign_in("stepik", b, "902");
    }
    CHECK(joins() == "/profile/merge");
    CHECK(s.count_accounts() == 2);
}

TEST_CASE("nobody merges two accounts that have each verified a Stepik ID", "[with-all]")
{
    sign_up_fixture s;
    auto desk = s.new_browser();
    s.sign_in("stepik", desk, "902", product_path);
    auto b = s.new_browser();
    s.sign_in("stepik", b, "903", product_path);
    const auto newer = s.signed_in_account(b);
    b.post("/profile/merge/begin", {{"csrf", b.csrf()}});
    s.sign_in("stepik", b, "902");
    CHECK(b.get("/profile/merge").contains("linked to different Stepik accounts"));
    CHECK(b.post("/profile/merge", {{"csrf", b.csrf()}, {"from", newer}}).status == 403);
    CHECK(s.count_accounts() == 2);
}

TEST_CASE("repeated sign-ins give the trusted browsers of an address no extra attempts", "[with-all]")
{
    sign_up_fixture s;
    std::set<std::string> cookies; // each has a count of its own
    for (int i = 0; i < 7; ++i) {
        auto b = s.new_browser();
        s.follow_email_link(b, s.receive_email(b, "vera@example.org"));
        cookies.insert(b.cookies.at("__Host-known"));
    }
    CHECK(cookies.size() <= 4);
}

TEST_CASE("each sign-in method can be disabled, and the others stay", "[with-all]")
{
    sign_up_fixture s;
    const fields marks{{"email", "action=\"/login/email\""}, {"code", "action=\"/login\""},
        {"password", "href=\"/login/password"}, {"stepik", "/login/stepik"}, {"telegram", "/login/telegram"},
        {"google", "/login/google"}};
    auto b = s.new_browser();
    for (const auto& [off, unused] : marks) {
        s.providers.disabled_methods = {off};
        const auto page = b.get("/login");
        for (const auto& [provider, mark] : marks)
            CHECK(page.contains(mark) == (provider != off));
        CHECK((off == "code" ? b.post("/login", {}) : b.get("/login/" + off)).status == 404);
    }
    s.providers.disabled_methods.clear();
    s.site.wiring().passwords.mail.reset();
    CHECK_FALSE(b.get("/login").contains("/login/email"));
    CHECK(s.request_code(b, "vera@example.org").status == 404);
}
