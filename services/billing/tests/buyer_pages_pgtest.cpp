#include "storage/checkout/order_maintenance.hpp"
#include "storage/receipts/prepayment_final_receipts.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/refunds/refunds.hpp"
#include "tests/payments_fixture.hpp"

#include "coursegate/testkit/pdf_text.hpp"

using namespace coursegate;
using namespace coursegate::billing;

namespace {

// The payments fixture with the buyer pages and one buyer.
class storefront_fixture : public tests::payments_fixture
{
public:
    storefront_fixture()
    {
        anna = add_visitor("anna@example.org");
        testkit::run(loop, [this] { return front.start(); });
        gateway.forward_to(front);
    }
    ~storefront_fixture()
    {
        testkit::run(loop, [this] { return front.stop(); });
    }

    site::visitor add_visitor(const std::string& email)
    {
        site::visitor out;
        out.user_id = base::new_uuid();
        out.email = email;
        out.language = "en";
        out.time_zone = "UTC";
        sql("insert into accounts.users (id, email) values ('" + base::to_string(out.user_id) + "', '" +
            email + "')");
        return out;
    }

    // The value of a form field: form_field_value(page, "nonce").
    static std::string form_field_value(const std::string& page, const std::string& name)
    {
        const auto field = page.find("name=\"" + name + "\"");
        REQUIRE(field != page.npos);
        const auto from = page.find("value=\"", field) + 7;
        return page.substr(from, page.find('"', from) - from);
    }
    // Posts the order form with the terms that `page` shows.
    testkit::fake_gateway::test_response post_order(
        const std::string& page, testkit::fake_gateway::fields form)
    {
        for (const auto* name : {"terms_version", "unlock_mode"})
            form.emplace_back(name, form_field_value(page, name));
        return gateway.post(anna, "/shop/" + base::to_string(product) + "/order", form);
    }
    // Submits the "Buy" form; returns the redirect target.
    std::string submit_checkout(const std::string& page, const std::string& code = "")
    {
        const auto response =
            post_order(page, {{"nonce", form_field_value(page, "nonce")},
                                 {"payment_method", form_field_value(page, "payment_method")},
                                 {"email", "anna@example.org"}, {"code", code}});
        CHECK(response.status == 303);
        return response.headers.get("Location").value_or("");
    }
    void sell_monthly_subscription()
    {
        sql("insert into learning.stepik_modules (course_id, module_id, position, title) values (5, 51, 1, 'One');"
            "insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,"
            " gradable_steps, first_seen_at) values (5, 501, 51, 1, 'Lesson', 1, 1, now());"
            "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media) values (5, 501, 1, 'aaaaaaaa')");
        sql("update billing.products set term = 'month'; "
            "update billing.provider_accounts set renewal = 'on' where provider = 'yookassa'");
    }
    testkit::fake_gateway::test_response subscribe(const std::string& page)
    {
        const auto field = [&](const std::string& name) {
            return std::pair(name, form_field_value(page, name));
        };
        return post_order(page, {field("nonce"), field("payment_method"), field("email"), field("code"),
                                    field("renewal_terms"), {"renews", "on"}});
    }
    // As a browser does it.
    testkit::fake_gateway::test_response follow_redirect(const testkit::fake_gateway::test_response& response)
    {
        return response.status == 303 ? gateway.get(anna, response.headers.get("Location").value())
                                      : response;
    }
    // Clears the lease first, because a payment that was just polled is not polled again.
    std::string get_page_after_poll(const std::string& path)
    {
        sql("update billing.payments set claimed_until = null");
        return get_page(path);
    }
    std::string get_page(const std::string& path) { return gateway.get(anna, path).text; }
    std::string last_provider_payment_id()
    {
        return query_value(
            "select provider_object_id from billing.payments order by created_at desc limit 1");
    }

    site::visitor anna;
    site::inner_server front{
        loop.get_executor(), buyer_slice(), gateway.settings(), pages, buyer_routes(shared)};

private:
    static const slices::slice& buyer_slice()
    {
        static const slices::slice out = [] {
            auto slice = slices::find("billing");
            std::erase_if(slice.routes, [](const auto& route) {
                return !route.path.starts_with("/shop") && !route.path.starts_with("/purchases") &&
                       !route.path.starts_with("/v1/me/");
            });
            return slice;
        }();
        return out;
    }
};

bool page_contains(const std::string& page, std::string_view text)
{
    const bool is_found = page.find(text) != page.npos;
    if (!is_found)
        UNSCOPED_INFO(page);
    return is_found;
}

} // namespace

TEST_CASE(
    "in a session issued by another author, the buyer must first choose their own sign-in method", "[buyer]")
{
    storefront_fixture shop;
    const auto bob = base::to_string(shop.add_visitor("bob@example.net").user_id);
    shop.anna.session_id = base::new_uuid();
    shop.anna.auth.signed_in_by = site::sign_in_kind::code;
    shop.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values ('" + bob +
        "', 'author', 6);"
        "insert into accounts.sessions (session_id, token_hash, user_id, signed_in_by, expires_at, delegated_by) values ('" +
        base::to_string(shop.anna.session_id) + "', sha256('x'), '" + base::to_string(shop.anna.user_id) +
        "', 'code', now() + interval '1 hour', 'user/" + bob + "')");
    const auto page = shop.get_page("/shop?course=5&lesson=501");
    CHECK(shop.submit_checkout(page).starts_with("/profile/sign-in-methods?needed=1&next=%2Fshop%2F"));
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");
    shop.sql("update accounts.user_roles set course_id = 5"); // the seller's own code
    const auto location = shop.submit_checkout(page);
    CHECK(location.ends_with("?pay=1"));

    // Nor does the session pay an order that is open already, by any method or in any currency.
    shop.sql("update accounts.user_roles set course_id = 6");
    const auto purchase = location.substr(0, location.find('?'));
    const auto setup_path =
        "/profile/sign-in-methods?needed=1&next=%2Fpurchases%2F" + purchase.substr(purchase.rfind('/') + 1);
    for (const std::string method : {"yookassa", "transfer", "crypto_pay USDT 20"})
        CHECK(shop.gateway.post(shop.anna, purchase + "/pay", {{"payment_method", method}})
                  .headers.get("Location") == setup_path);
    for (const auto& path : {location, purchase, purchase + "?again=1"})
        CHECK(shop.gateway.get(shop.anna, path).headers.get("Location") == setup_path);
    CHECK(shop.query_value("select count(*) from billing.payments") == "1");
    shop.sql("update accounts.sessions set delegated_by = null"); // the buyer has chosen a sign-in method
    CHECK(page_contains(shop.get_page(location), "https://pay.test/" + shop.last_provider_payment_id()));
}

TEST_CASE("a buyer is redirected to the provider, pays, and returns to unlocked videos", "[buyer]")
{
    storefront_fixture shop;
    // The buy link of a locked lesson: there is one product.
    const auto page = shop.get_page("/shop?course=5&lesson=501");
    CHECK(page_contains(page, "Buy for 1,500"));
    const auto location = shop.submit_checkout(page);
    CHECK(shop.submit_checkout(page) == location); // a double click
    CHECK(shop.query_value("select count(*) from billing.orders") == "1");
    CHECK(page_contains(shop.get_page(location),
        "content=\"0;url=https://pay.test/" + shop.last_provider_payment_id() + "\""));

    const auto purchase = location.substr(0, location.find('?'));
    CHECK(page_contains(shop.get_page(purchase + "?again=1"), "Waiting for your payment"));
    shop.fake_api.simulate_payment(shop.last_provider_payment_id()); // and the provider's webhook is lost
    CHECK(page_contains(shop.get_page_after_poll(purchase), "All videos unlock immediately."));
    CHECK(page_contains(shop.get_page("/purchases"), "Algebra"));
    CHECK(page_contains(shop.get_page("/shop"), "Purchased"));
    CHECK(shop.gateway.get(shop.add_visitor("eve@example.org"), purchase).status == 404);

    shop.sql(
        "insert into billing.seller_terms select seller_id, now() - interval '1 day', 'company', 'School Ltd', '7707083893',"
        " '-', 'None', '-', '{}', '{}' from billing.sellers");
    auto reads_russian = shop.anna;
    reads_russian.language = "ru";
    const auto receipt = testkit::text_of_pdf(shop.gateway.get(reads_russian, purchase + "/receipt").text);
    CHECK(page_contains(receipt, "Одна тысяча пятьсот рублей 00 коп."));
    CHECK(page_contains(receipt, "anna@example.org"));
    CHECK_THAT(receipt, Catch::Contains("School Ltd") && Catch::Contains("7707083893"));
    CHECK(std::count(receipt.begin(), receipt.end(), '\f') ==
          1); // one page: pdftotext ends each with a form feed
}

TEST_CASE(
    "page, notification and receipt show the same unlock mode, and a change needs confirmation", "[buyer]")
{
    storefront_fixture shop;
    const auto path = "/shop/" + base::to_string(shop.product);
    const auto before = shop.get_page(path);
    CHECK(page_contains(before, "All videos unlock immediately."));
    shop.sql("update billing.seller_courses set purchase_required_since = now()");
    const auto response =
        shop.post_order(before, {{"nonce", shop.form_field_value(before, "nonce")},
                                    {"payment_method", shop.form_field_value(before, "payment_method")},
                                    {"email", "anna@example.org"}});
    const std::string sentence = "Videos unlock one by one as lessons are passed on Stepik.";
    CHECK(response.status == 422);
    CHECK(page_contains(response.text, "The seller has changed how videos unlock."));
    CHECK(page_contains(response.text, sentence));
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");

    const auto location = shop.submit_checkout(response.text);
    shop.sql("update billing.products set on_progress = false"); // the order keeps its unlock mode
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    const auto notification =
        shop.query_value("select body from billing.outbox where type = 'notification_requested'"
                         " and body::json->'data'->>'deduplication_key' like 'order/%/paid'");
    CHECK(page_contains(notification, "Payment successful. {how}"));
    CHECK(page_contains(notification, "Видео открываются по одному")); // in the language of the account
    const auto receipt =
        testkit::text_of_pdf(shop.get_page(location.substr(0, location.find('?')) + "/receipt"));
    CHECK(page_contains(receipt, "Videos unlock one by one"));
}

TEST_CASE("a promo code shows the discounted price before payment, and an invalid one shows why", "[buyer]")
{
    storefront_fixture shop;
    shop.sql(
        "insert into billing.promo_codes (code_id, seller_id, code, percent) values (gen_random_uuid(), '" +
        base::to_string(shop.seller) + "', 'SPRING', 20)");
    const auto path = "/shop/" + base::to_string(shop.product);
    const auto try_code = [&](const std::string& code) {
        const auto response =
            shop.gateway.post(shop.anna, path + "/order", {{"nonce", "x"}, {"email", ""}, {"code", code}});
        CHECK(response.headers.get("Location") == path + "?code=" + code); // so the back button finds a page
        return shop.follow_redirect(response);
    };
    CHECK(page_contains(try_code("SUMMER").text, "This promo code is invalid."));
    const auto page = try_code("spring").text;
    CHECK(page_contains(page, "Buy for 1,200"));
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");
    shop.submit_checkout(page, "spring");
    CHECK(shop.query_value("select total from billing.orders") == "120000");

    // Entered and not applied: nobody pays a price that they have not seen.
    const auto unseen =
        shop.post_order(shop.get_page(path), {{"nonce", "y"}, {"payment_method", "yookassa RUB 150000"},
                                                 {"email", "anna@example.org"}, {"code", "spring"}});
    CHECK(unseen.status == 303);
    CHECK(page_contains(shop.follow_redirect(unseen).text, "Buy for 1,200"));
}

TEST_CASE("promo codes can't be guessed: after ten invalid ones even a valid one is not checked", "[buyer]")
{
    storefront_fixture shop;
    shop.sql(
        "insert into billing.promo_codes (code_id, seller_id, code, percent) values (gen_random_uuid(), '" +
        base::to_string(shop.seller) + "', 'SPRING', 20)");
    const auto path = "/shop/" + base::to_string(shop.product);
    const auto try_code = [&](const std::string& code, const std::string& method = "") {
        testkit::fake_gateway::fields form{{"nonce", "x"}, {"email", "anna@example.org"}, {"code", code}};
        if (!method.empty())
            form.emplace_back("payment_method", method);
        return shop.follow_redirect(shop.gateway.post(shop.anna, path + "/order", form));
    };
    for (int i = 0; i < 20; ++i)
        CHECK(try_code("SPRING").status == 200);
    for (int i = 0; i < 4; ++i) {
        CHECK(try_code("SUMMER").status == 422);
        CHECK(try_code("SUMMER", "yookassa RUB 120000").status == 422);
    }
    CHECK(shop.gateway.get(shop.anna, path + "?code=SUMMER").status == 422);
    CHECK(shop.gateway.get(shop.anna, path + "?code=SUMMER").status == 422);
    const auto refused = try_code("SPRING");
    CHECK(refused.status == 429);
    CHECK(page_contains(refused.text, "Too many invalid promo codes. Try again in an hour."));
    CHECK(try_code("SPRING", "yookassa RUB 120000").status == 429);
    CHECK(shop.gateway.get(shop.anna, path + "?code=SPRING").status == 429);
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");
    CHECK(shop.gateway.get(shop.anna, path).status == 200);

    site::visitor outsider; // anonymous, so attempts can't be counted
    outsider.language = "en";
    const auto page = shop.gateway.get(outsider, path + "?code=SPRING").text;
    CHECK_THAT(page, Catch::Contains("Continue with promo code") && !Catch::Contains("1,500") &&
                         !Catch::Contains("1,200"));
    CHECK(page_contains(page, "Your promo code will be applied after you sign in."));
    shop.sql("update billing.promo_code_attempts set since = now() - interval '1 hour'");
    CHECK(try_code("SPRING").status == 200);
}

TEST_CASE("the page of a withdrawn product says so, and a draft has none", "[buyer]")
{
    storefront_fixture shop;
    const auto path = "/shop/" + base::to_string(shop.product);
    shop.sql("update billing.products set state = 'withdrawn'");
    CHECK_THAT(shop.get_page(path),
        Catch::Contains("no longer on sale") && !Catch::Contains("1,500") && !Catch::Contains("Only you"));
    shop.sql("update billing.products set state = 'draft'");
    CHECK(shop.gateway.get(shop.anna, path).status == 404);
}

TEST_CASE("no URL places an order, and a buyer's choice survives sign-in and a second tab", "[buyer]")
{
    storefront_fixture shop;
    shop.sql(
        "insert into learning.stepik_modules (course_id, module_id, position, title) values (5, 51, 1, 'One');"
        "insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,"
        " gradable_steps, first_seen_at) select 5, 500 + n, 51, n, 'Lesson', 1, 1, now() from generate_series(1, 2) n;"
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media)"
        " values (5, 501, 1, 'AAAAAAA1'), (5, 502, 1, 'AAAAAAA2')");
    const auto path = "/shop/" + base::to_string(shop.product);
    site::visitor outsider;
    outsider.language = "en";
    const auto next = path + "?lesson=502&payment_method=" + base::percent_encode("crypto_pay USDT 20000000");
    CHECK(page_contains(shop.gateway.get(outsider, "/shop?course=5&lesson=502").text,
        "/login?next=" + base::percent_encode(next)));
    const auto page = shop.get_page(next);
    CHECK(page_contains(page, "data-may-go-on"));
    CHECK(shop.form_field_value(page, "payment_method") == "crypto_pay USDT 20000000");
    CHECK(shop.get_page(next + "&code=WRONG").find("data-may-go-on") == std::string::npos);
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");

    shop.post_order(page, {{"nonce", "x"}, {"payment_method", "crypto_pay USDT 20000000"},
                              {"lesson", shop.form_field_value(page, "lesson")}, {"wants_offers", "on"}});
    const auto location = shop.submit_checkout(shop.get_page(path)); // in a tab that knows no lesson
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    CHECK(page_contains(
        shop.get_page(location), "href=\"/lessons/502?course=5\" data-plays=\"lesson\" data-starts"));
    // The marketing checkbox starts unchecked, and only the order in which it was checked stores the consent text.
    CHECK(page_contains(page, "name=\"wants_offers\">"));
    CHECK(shop.query_value("select string_agg(left(consent_text, 25), '') from billing.v_offer_consents") ==
          "I agree to receive offers");
}

TEST_CASE("an API order reports its unlock mode, and is rejected if the mode has changed", "[buyer]")
{
    storefront_fixture shop;
    const auto order_in_mode = [&](const std::string& mode) {
        return shop.gateway
            .call(shop.anna, "POST", "/v1/me/purchases",
                R"({"payment_method": "yookassa", "currency": "RUB", "amount": "1500", "product_id": ")" +
                    base::to_string(shop.product) + R"(", "unlock_mode": ")" + mode + "\"}")
            .text;
    };
    CHECK(page_contains(order_in_mode("on_progress"), "unlock_mode_changed"));
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");
    CHECK(page_contains(order_in_mode("immediate"), "All videos unlock immediately."));
}

TEST_CASE("a refund request uses the schedule in force at the order, and is refunded once", "[buyer]")
{
    storefront_fixture shop;
    const auto set_refund_schedule = [&](const std::string& days, const std::string& percents) {
        shop.sql(
            "insert into billing.seller_terms select seller_id, clock_timestamp(), 'company', 'School Ltd', '7707083893',"
            " 'https://school.test/offer', '', 'We keep **little**.', '" +
            days + "', '" + percents + "' from billing.sellers");
    };
    set_refund_schedule("{7,30}", "{100,50}");
    const auto page = shop.get_page("/shop/" + base::to_string(shop.product));
    for (const auto* line :
        {"School Ltd", "tax ID 7707083893", "https://school.test/offer", "Full refund within 7 days"})
        CHECK(page_contains(page, line));
    CHECK(page_contains(
        shop.get_page("/shops/" + base::to_string(shop.seller) + "/terms"), "<strong>little</strong>"));
    const auto location = shop.submit_checkout(page);
    const auto purchase = location.substr(0, location.find('?'));
    const auto request_refund = [&](const site::visitor& viewer) {
        return shop.gateway.post(viewer, purchase + "/refund-request", {{"reason", "Too hard"}}).status;
    };
    CHECK(request_refund(shop.anna) == 422); // nothing is paid
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    set_refund_schedule("{1}", "{10}");
    shop.sql("update billing.orders set paid_at = now() - interval '8 days', ends_at = now()");
    CHECK(request_refund(shop.anna) == 422); // the access has ended
    shop.sql("update billing.orders set ends_at = null");
    CHECK(page_contains(shop.get_page(purchase), "Under the refund policy for this order, 750"));
    const auto paid = base::parse_uuid(shop.query_value("select payment_id from billing.payments")).value();
    const auto disputed = shop.transact(
        [&](db::transaction& tx) { return open_dispute(tx, shop.clara, paid, {150000, currency::rub}, ""); });
    CHECK(!shop.get_page(purchase).contains("/refund-request"));
    shop.transact([&](db::transaction& tx) {
        close_dispute(tx, shop.clara, disputed.dispute_id, dispute_outcome::won);
    });
    CHECK(request_refund(shop.add_visitor("eve@example.org")) == 404);
    CHECK(request_refund(shop.anna) == 303);
    CHECK(request_refund(shop.anna) == 303);
    CHECK(page_contains(shop.get_page(purchase), "You have requested a refund."));

    const auto order_id = base::parse_uuid(purchase.substr(purchase.rfind('/') + 1)).value();
    for (int times = 0; times < 2; ++times)
        shop.transact([&](db::transaction& tx) {
            approve_refund(tx, shop.clara, order_id, {75000, currency::rub}, "requested");
        });
    CHECK(shop.query_value("select sum(amount) from billing.refunds") == "75000");
    CHECK(shop.query_value("select state from billing.orders") == "refunded");
    CHECK(page_contains(shop.query_value("select data from billing.v_personal_data"), "Too hard"));
    shop.transact([&](db::transaction& tx) { anonymize_buyer(tx, shop.anna.user_id); });
    CHECK(shop.query_value("select count(*) from billing.refund_requests where reason <> ''") == "0");
}

TEST_CASE("homework that was used has no refund button, and a declined request notifies its buyer once",
    "[buyer][with-fulfilment]")
{
    storefront_fixture shop;
    const auto location = shop.submit_checkout(shop.get_page("/shop?course=5"));
    const auto purchase = location.substr(0, location.find('?'));
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    const auto has_button = [&] { return shop.get_page(purchase).contains("/refund-request"); };
    const auto request_refund = [&] {
        return shop.gateway.post(shop.anna, purchase + "/refund-request", {{"reason", "Too hard"}}).status;
    };
    shop.sql(R"(
    insert into fulfilment.packages (package_id, course_id, title, submissions_per_day, lease_seconds, max_attempts, retry_seconds)
      values (gen_random_uuid(), 5, 'Homework', 1, 60, 1, 0);
    insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day)
      select gen_random_uuid(), package_id, order_id, user_id, current_date from fulfilment.packages, billing.orders;
    update billing.orders set contents = contents || (select jsonb_build_object('course_id', 5, 'item_id', package_id)
      from fulfilment.packages))");
    CHECK(has_button());                                               // the order has lessons, too
    CHECK(page_contains(shop.get_page(purchase), "Go to “Homework”")); // which the product does not include
    shop.sql("update billing.orders set contents = contents - 0");
    CHECK(!has_button());
    CHECK(!shop.get_page(purchase).contains("Go to videos"));
    CHECK(request_refund() == 422);
    shop.sql("update fulfilment.tasks set state = 'cancelled', ended_at = now()");
    CHECK(has_button());
    CHECK(request_refund() == 303);

    const auto order_id = base::parse_uuid(purchase.substr(purchase.rfind('/') + 1)).value();
    const auto decline_request = [&](const std::string& reason_for_buyer) {
        shop.transact(
            [&](db::transaction& tx) { decline_refund(tx, shop.clara, order_id, reason_for_buyer); });
    };
    CHECK_THROWS_WITH(decline_request(" "), Catch::Contains("reason for the buyer"));
    decline_request("The work was checked");
    decline_request("A resent form");
    shop.transact([&](db::transaction& tx) {
        approve_refund(tx, shop.clara, order_id, {100, currency::rub}, "stale tab");
    });
    CHECK(page_contains(shop.get_page(purchase), "The work was checked"));
    CHECK(!has_button());
    CHECK(
        shop.query_value(
            "select count(*) from billing.outbox where body::json->'data'->>'deduplication_key' like '%/refund-declined'") ==
        "1");
    CHECK(shop.query_value("select count(*) from billing.refunds") == "0");
    CHECK(shop.query_order_state(order_id) == "paid");
}

TEST_CASE("a refund by other means counts towards a request, and a stale page pays nothing twice", "[buyer]")
{
    storefront_fixture shop;
    shop.sql(
        "insert into billing.seller_terms select seller_id, clock_timestamp(), 'company', 'School Ltd', '7707083893',"
        " 'https://school.test/offer', '', 'Little', '{30}', '{50}' from billing.sellers");
    const auto location = shop.submit_checkout(shop.get_page("/shop/" + base::to_string(shop.product)));
    const auto purchase = location.substr(0, location.find('?'));
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    REQUIRE(
        shop.gateway.post(shop.anna, purchase + "/refund-request", {{"reason", "Too hard"}}).status == 303);
    const auto order_id = base::parse_uuid(purchase.substr(purchase.rfind('/') + 1)).value();
    const auto refund_and_count_requests = [&](std::int64_t parts) {
        std::size_t waiting = 0;
        shop.transact([&](db::transaction& tx) {
            issue_refund(
                tx, shop.clara, {order_id, {parts, currency::rub}, /*revokes_access=*/false, "by the form"});
            waiting = pending_refund_requests(tx, shop.seller).size();
        });
        return waiting;
    };
    const auto approve_stale_request = [&] {
        shop.transact([&](db::transaction& tx) {
            approve_refund(tx, shop.clara, order_id, {75000, currency::rub}, "stale tab");
        });
    };
    CHECK(refund_and_count_requests(25000) == 1);
    CHECK_THROWS_WITH(approve_stale_request(), Catch::Contains("amount has changed"));
    CHECK(refund_and_count_requests(50000) == 0);
    approve_stale_request();
    CHECK(shop.query_value("select sum(amount) from billing.refunds") == "75000");
    CHECK(!page_contains(shop.get_page(purchase), "You have requested a refund."));
}

TEST_CASE(
    "a product paid in two tabs is granted once, and the buyer sees the second payment refunded", "[buyer]")
{
    storefront_fixture shop;
    const auto path = "/shop/" + base::to_string(shop.product);
    shop.submit_checkout(shop.get_page(path));
    const auto first = shop.last_provider_payment_id();
    const auto location = shop.submit_checkout(shop.get_page(path));
    const auto second = shop.last_provider_payment_id();
    shop.fake_api.simulate_payment(first);
    shop.poll_payments();
    const auto purchase = location.substr(0, location.find('?'));
    CHECK(shop.get_page("/purchases").find("awaiting payment") == std::string::npos);
    shop.fake_api.simulate_payment(second);
    const auto page = shop.get_page_after_poll(purchase);
    CHECK(page_contains(page, "You already own this"));
    CHECK(page_contains(page, "1,500"));
    CHECK(page_contains(page, "is on its way. It may take a few days to arrive"));
    CHECK(page_contains(page, "Go to videos"));
    for (const auto* wrong : {"The buyer", "Buy again"})
        CHECK(page.find(wrong) == page.npos);

    const auto again = shop.gateway.get(shop.anna, path + "/order"); // a tab that the phone has restored
    CHECK(again.status == 303);
    CHECK(again.headers.get("Location") == path);
}

TEST_CASE(
    "a buyer who abandons the provider's page sees that immediately, and can use any other method", "[buyer]")
{
    storefront_fixture shop;
    shop.enable_stripe();
    // Anna reads English, so the price in dollars is preselected.
    CHECK(shop.form_field_value(shop.get_page("/shop?course=5"), "payment_method").ends_with(" USD 2000"));
    const auto location = shop.submit_checkout(
        shop.get_page("/shop/" + base::to_string(shop.product) + "?payment_method=yookassa%20RUB%20150000"));
    const auto purchase = location.substr(0, location.find('?'));
    const auto card = shop.last_provider_payment_id();
    CHECK(page_contains(shop.get_page_after_poll(purchase), "Not paid yet"));
    const auto page = shop.get_page_after_poll(purchase + "?cancelled=1");
    for (const auto* text : {"Payment not completed", "again=1&amp;cancelled=1", "<details open>",
             "value=\"transfer\"", "value=\"stripe USD 2000\"", "value=\"crypto_pay USDT 20000000\""})
        CHECK(page_contains(page, text));

    const auto choose_method = [&](const std::string& method) {
        return shop.gateway.post(shop.anna, purchase + "/pay", {{"payment_method", method}})
            .headers.get("Location")
            .value_or("");
    };
    choose_method("transfer");
    // Back to the first choice.
    CHECK(page_contains(shop.get_page(choose_method("yookassa")), "url=https://pay.test/" + card));
    CHECK(choose_method("stripe USD 1") == purchase); // not a price of ours
    const auto in_dollars = choose_method("stripe USD 2000");
    CHECK(choose_method("stripe USD 2000") == in_dollars); // a double click
    CHECK(page_contains(shop.get_page(in_dollars), "url=https://checkout.test/cs_0"));
    CHECK(shop.query_value(
              "select string_agg(currency || ' ' || state, ', ' order by number) from billing.orders") ==
          "RUB expired, USD open");

    shop.stripe_api.objects.at("cs_0")["status"] = "expired"; // within a second of our last poll
    CHECK(page_contains(shop.get_page(in_dollars.substr(0, in_dollars.find('?'))), "Payment failed"));
}

TEST_CASE("a payment method is not offered outside its limits or when it is disabled", "[buyer]")
{
    storefront_fixture shop;
    shop.enable_stripe();
    const auto path = "/shop/" + base::to_string(shop.product);
    for (const std::string method : {"yookassa", "stripe", "crypto_pay", "transfer"}) {
        CHECK(page_contains(shop.get_page(path), "value=\"" + method + " "));
        shop.sql("update billing.provider_accounts set is_enabled = provider <> '" + method + "'");
        const auto page = shop.get_page(path);
        CHECK(page.find("value=\"" + method + " ") == page.npos);
        CHECK(page_contains(page, "name=\"payment_method\""));
    }
    shop.sql(
        "update billing.prices set amount = 5000 where currency = 'RUB';" // transfers stay off
        "insert into billing.promo_codes (code_id, seller_id, code, percent) select gen_random_uuid(), seller_id, 'ALMOST', 99 from billing.sellers");
    shop.sql("insert into billing.promo_codes (code_id, seller_id, code, amount, currency)"
             " select gen_random_uuid(), seller_id, 'TEN', 1000, 'RUB' from billing.sellers");
    // The other currencies have no discount.
    CHECK(shop.form_field_value(shop.get_page(path + "?code=TEN"), "payment_method") == "yookassa RUB 4000");
    const auto reduced = shop.get_page(path + "?code=ALMOST"); // 0.50 rubles, 20 cents, 0.2 USDT
    CHECK(page_contains(reduced, "value=\"crypto_pay USDT 200000\""));
    for (const auto* method : {"value=\"yookassa", "value=\"stripe"})
        CHECK(reduced.find(method) == reduced.npos);
    shop.sql("update billing.provider_accounts set is_enabled = provider = 'yookassa'");
    CHECK(page_contains(shop.get_page(path + "?code=ALMOST"), "below the minimum for every payment method"));
    const auto forged =
        shop.post_order(shop.get_page(path), {{"nonce", "x"}, {"payment_method", "yookassa RUB 50"},
                                                 {"email", "anna@example.org"}, {"code", "ALMOST"}});
    CHECK(forged.status >= 400);
    CHECK(shop.query_value("select count(*) from billing.payments") == "0");
}

TEST_CASE("a buyer who renews monthly access sees that the remaining days are kept", "[buyer]")
{
    storefront_fixture shop;
    shop.sql("update billing.products set term = 'month'");
    const auto path = "/shop/" + base::to_string(shop.product);
    shop.submit_checkout(shop.get_page(path));
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    CHECK(page_contains(shop.get_page(path), "you keep your remaining days"));
    const auto page = shop.get_page(path);
    const auto from = page.find("Renew until ");
    REQUIRE(from != page.npos);
    const auto promised = page.substr(from + 12, page.find(" for 1,500", from) - from - 12);
    shop.submit_checkout(page);
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    CHECK(page_contains(shop.get_page(path), "Paid until " + promised));
}

TEST_CASE("a subscription is sold as one wherever its price is shown, and the choice survives the sign-in",
    "[buyer]")
{
    storefront_fixture shop;
    shop.sell_monthly_subscription();
    site::visitor guest;
    guest.language = "en";
    guest.time_zone = "UTC";
    const auto path = "/shop/" + base::to_string(shop.product);
    const std::vector<std::string> pages{path, path + "?box=1", "/shop", "/shop?front=1",
        "/shops/" + base::to_string(shop.seller),
        "/shop?course=" + shop.query_value("select min(course_id) from billing.product_contents")};
    for (const auto& page_path : pages)
        CHECK_THAT(shop.gateway.get(guest, page_path).text,
            Catch::Contains("₽ a month") && !Catch::Contains("Buy for"));
    CHECK_THAT(shop.gateway.get(guest, path).text,
        Catch::Contains("plan%3Dsubscription") && Catch::Contains("plan%3Donce"));
    CHECK(shop.query_value("select renewal_terms ->> 'RUB' from billing.v_storefront") == "month");

    const auto chosen = path + "?payment_method=yookassa%20RUB%20150000&plan=";
    const auto asks_consent = Catch::Contains("name=\"renews\" required");
    const auto continues_by_itself = Catch::Contains("data-may-go-on");
    CHECK_THAT(shop.get_page(chosen + "subscription"), asks_consent && !continues_by_itself);
    CHECK_THAT(shop.get_page(chosen + "once"), !asks_consent && continues_by_itself);

    shop.sql("update billing.provider_accounts set renewal = 'off'");
    CHECK_THAT(shop.get_page(chosen + "subscription"), !asks_consent && !continues_by_itself);
    for (const auto& page_path : pages)
        CHECK_THAT(shop.gateway.get(guest, page_path).text, !Catch::Contains("₽ a month"));
}

TEST_CASE("a checkout asks again if any term has changed since it was shown", "[buyer]")
{
    storefront_fixture shop;
    shop.sell_monthly_subscription();
    shop.sql("insert into billing.promo_codes (code_id, seller_id, code, amount, currency, max_per_person) "
             "select gen_random_uuid(), seller_id, 'LESS', 50000, 'RUB', 1 from billing.products");
    const auto path = "/shop/" + base::to_string(shop.product) + "?code=LESS";
    for (const auto* change :
        {"update billing.products set term = 'year'", "update billing.products set title = 'Something else'",
            "update billing.product_contents set lesson_id = 1",
            "insert into billing.seller_terms select seller_id, now(), 'person', 'C', '', '-', 'None', '-', '{}', '{}' from billing.products",
            // The first payment stays the same.
            "update billing.prices set amount = amount + 100; update billing.promo_codes set amount = amount + 100",
            "update billing.products set term = 'days', days = 7"})
    {
        CAPTURE(change);
        const auto page = shop.get_page(path);
        shop.sql(change);
        CHECK_THAT(shop.subscribe(page).text,
            Catch::Contains("The seller has changed this offer.") && !Catch::Contains(" checked"));
    }
    const auto order_by_api = [&](nlohmann::json fields) {
        fields.update({{"product_id", base::to_string(shop.product)}, {"payment_method", "yookassa"},
            {"currency", "RUB"}, {"amount", "1501"}});
        return shop.gateway.call(shop.anna, "POST", "/v1/me/purchases", fields.dump());
    };
    const auto week = shop.form_field_value(shop.get_page(path), "terms_version");
    shop.sql("update billing.products set days = 6");
    CHECK(page_contains(order_by_api({{"terms_version", week}}).text, "terms_changed"));
    shop.sql("update billing.products set term = 'month', days = null");
    CHECK(page_contains(order_by_api({{"renews", true}, {"term", "year"}}).text, "terms_changed"));
    CHECK(order_by_api({{"renews", true}}).status == 400);
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");

    CHECK(order_by_api({{"renews", true}, {"term", "month"}}).status == 201);
    const auto order = shop.subscribe(shop.get_page(path)).headers.get("Location").value();
    CHECK(order.starts_with("/purchases/"));
}

TEST_CASE("a form that names no terms orders nothing, and the buyer is asked to review them", "[buyer]")
{
    storefront_fixture shop;
    const auto path = "/shop/" + base::to_string(shop.product);
    const auto page = shop.get_page(path);
    testkit::fake_gateway::fields form;
    for (const auto* name : {"nonce", "payment_method", "email", "unlock_mode"})
        form.emplace_back(name, shop.form_field_value(page, name));
    const auto review = shop.gateway.post(shop.anna, path + "/order", form).text;
    CHECK(page_contains(review, "The seller has changed this offer."));
    CHECK(shop.query_value("select count(*) from billing.orders") == "0");
    CHECK(shop.submit_checkout(review).starts_with("/purchases/"));
}

TEST_CASE("later receipts follow the account, unless the buyer entered another address", "[buyer]")
{
    const std::string change = GENERATE("address", "merge", "separate");
    CAPTURE(change);
    storefront_fixture shop;
    shop.sell_monthly_subscription();
    if (change == "separate")
        shop.anna.email = "accountant@example.org"; // fills the form's field
    shop.subscribe(shop.get_page("/shop/" + base::to_string(shop.product)));
    shop.fake_api.payments.at(shop.last_provider_payment_id())["payment_method"] = {
        {"id", "card"}, {"saved", true}};
    shop.fake_api.simulate_payment(shop.last_provider_payment_id());
    shop.poll_payments();
    const auto first =
        base::parse_uuid(shop.query_value("select subscription_id from billing.subscriptions")).value();
    if (change == "merge") {
        const auto other = shop.add_visitor("new@example.org");
        shop.transact([&](db::transaction& tx) { reassign_orders(tx, shop.anna.user_id, other.user_id); });
        shop.anna = other;
    }
    else
        shop.sql("update accounts.users set email = 'new@example.org' where email = 'anna@example.org'");

    shop.gateway.post(shop.anna, "/purchases/" + base::to_string(first) + "/subscription/payment-method",
        {{"period", "2"}, {"payment_method", "yookassa"}});
    REQUIRE(shop.fake_api.payments.size() == 2);
    const auto recipient = "/receipt_was/customer/email"_json_pointer;
    CHECK(shop.fake_api.payments.at(shop.last_provider_payment_id()).at(recipient) ==
          (change == "separate" ? "accountant@example.org" : "new@example.org"));

    shop.transact([&](db::transaction& tx) {
        return issue_refund(
            tx, shop.clara, {first, {150000, currency::rub}, /*revokes_access=*/false, "asked"});
    });
    shop.run_worker_until([&] { return !shop.fake_api.refunds.empty(); });
    // Without a receipt of ours, YooKassa uses the payment's address.
    CHECK(shop.fake_api.refunds.begin()->second.value(recipient, "") ==
          (change == "separate" ? "" : "new@example.org"));

    shop.sql("insert into billing.final_receipts (payment_id, product_id, state, amount, next_check_at)"
             " select payment_id, product_id, 'due', amount, now()"
             " from billing.payments join billing.orders using (order_id) where period = 1");
    const auto due = shop.transact([&](db::transaction& tx) { return claim_due_receipts(tx, shop.keys, 1); });
    CHECK(due.at(0).payment.email == (change == "separate" ? "accountant@example.org" : "new@example.org"));
}

TEST_CASE("a failed payment shows why and can be retried; a partial payment asks for the rest", "[buyer]")
{
    storefront_fixture shop;
    const auto location = shop.submit_checkout(shop.get_page("/shop?course=5"));
    const auto purchase = location.substr(0, location.find('?'));
    auto& first = shop.fake_api.payments.at(shop.last_provider_payment_id());
    first["status"] = "canceled";
    first["cancellation_details"] = {{"party", "payment_network"}, {"reason", "insufficient_funds"}};
    const auto refused = shop.get_page_after_poll(purchase);
    CHECK(page_contains(refused, "The card has insufficient funds."));
    const auto again = shop.gateway.post(
        shop.anna, purchase + "/pay", {{"payment_method", shop.form_field_value(refused, "payment_method")}});
    CHECK(again.headers.get("Location") == location);
    CHECK(shop.fake_api.payments.size() == 2);

    const auto order_id = base::parse_uuid(purchase.substr(purchase.rfind('/') + 1)).value();
    const auto transfer = shop.add_payment(order_id, provider_kind::transfer);
    shop.poll_payment_once(transfer);
    CHECK(page_contains(shop.get_page(purchase), "Card 2200 0000 0000 0000"));
    shop.transact([&](db::transaction& tx) {
        confirm_bank_transfer(tx, shop.clara, transfer.payment_id, {50000, currency::rub});
    });
    CHECK(page_contains(shop.get_page(purchase), "still due"));
}

TEST_CASE(
    "the purchase box says what a product adds, and the shop promotes none that adds nothing", "[buyer]")
{
    storefront_fixture shop;
    shop.sql(
        "insert into learning.stepik_modules (course_id, module_id, position, title) values (5, 51, 1, 'One');"
        "insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,"
        " gradable_steps, first_seen_at) select 5, 500 + n, 51, n, 'Lesson', 1, 1, now() from generate_series(1, 3) n;"
        "insert into catalog.lesson_media (course_id, lesson_id, part, boom_media)"
        " values (5, 501, 1, 'aaaaaaaa'), (5, 502, 1, 'bbbbbbbb'), (5, 502, 2, 'cccccccc')");
    const auto unlock = [&](const std::string& lesson) {
        shop.sql(
            "insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,"
            " cause, priority) values (gen_random_uuid(), '" +
            base::to_string(shop.anna.user_id) + "', 5, " + lesson +
            ", 'x', 'x', 'confirmed', 'passed', 'fresh')");
    };
    const auto box_has = [&](std::string_view text) {
        return page_contains(shop.get_page("/shop/" + base::to_string(shop.product) +
                                           "?payment_method=yookassa%20RUB%20150000"),
            text);
    };
    const auto is_promoted = [&] { return page_contains(shop.get_page("/shop"), "1,500"); };
    CHECK_FALSE(box_has("You already have"));
    unlock("501");
    CHECK(box_has("New videos for you: 2 of 3."));
    CHECK(box_has("data-may-go-on"));
    CHECK(is_promoted());

    unlock("502");
    shop.sql("update access.grants set end_date = now() + interval '10 years'"); // Boomstream always has one
    CHECK(box_has("This purchase adds no new ones."));
    CHECK_FALSE(box_has("data-may-go-on"));
    CHECK_FALSE(box_has("buy-bar"));
    CHECK_FALSE(is_promoted());
    CHECK(page_contains(shop.gateway.get(shop.add_visitor("eve@example.org"), "/shop").text, "1,500"));

    // Lesson 503 will get a video.
    shop.sql("update billing.seller_courses set purchase_required_since = now()");
    CHECK(is_promoted());
    shop.sql(
        "update billing.seller_courses set purchase_required_since = null;"
        "insert into accounts.student_expiries select id, 5, now() + interval '1 day' from accounts.users");
    CHECK(box_has("This purchase covers future access."));
    CHECK(is_promoted());
    shop.sql(
        "update access.grants set state = 'revoked', revoked_by = 'x', revocation_kind = 'manual' where lesson_id = 501");
    CHECK(box_has("New videos for you: 1 of 3."));
}
