#include "storage/permissions/cross_author_privacy_checks.hpp"
#include "storage/sellers/sale_notifications.hpp"
#include "tests/payments_fixture.hpp"

#include "coursegate/testkit/avoid_midnight.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <nlohmann/json.hpp>

using namespace coursegate;
using namespace coursegate::billing;

namespace {

// The payments fixture with the seller pages and API: Clara sells course 5, and Egor, the author of course 6, sells
// nothing yet.
class seller_fixture : public tests::payments_fixture
{
public:
    using fields = testkit::fake_gateway::fields;

    seller_fixture()
    {
        sql("insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " values (6, 'Course 6', 'admin', 'x', 'x')");
        author = add_author("clara@example.org", 5);
        egor = add_author("egor@example.org", 6);
        testkit::run(loop, [this] { return seller_server.start(); });
        gateway.forward_to(seller_server);
    }
    ~seller_fixture()
    {
        testkit::run(loop, [this] { return seller_server.stop(); });
    }

    site::visitor add_author(const std::string& email, std::int64_t course_id)
    {
        site::visitor out;
        out.user_id = base::new_uuid();
        out.email = email;
        out.language = "en";
        out.time_zone = "UTC";
        out.roles = {"author"};
        out.authors_of = {course_id};
        const auto id = base::to_string(out.user_id);
        sql("insert into accounts.users (id, email) values ('" + id + "', '" + email + "');" +
            "insert into accounts.user_roles (user_id, role, course_id) values ('" + id + "', 'author', " +
            std::to_string(course_id) + ")");
        return out;
    }

    static std::string new_id() { return base::to_string(base::new_uuid()); }

    int post_sales_form(const site::visitor& viewer, const std::string& path, const fields& form)
    {
        last = gateway.post(viewer, "/admin/sales" + path, form);
        return last.status;
    }
    std::string get_page(const site::visitor& viewer, const std::string& path)
    {
        return gateway.get(viewer, "/admin/sales" + path).text;
    }
    // Posts Clara's product form; `other` overrides the default fields.
    int post_product(const std::string& id, const fields& other = {})
    {
        fields all{{"seller", base::to_string(seller)}, {"title", "All of it"}, {"description", ""},
            {"term", "forever"}, {"price-RUB", "1 500,50"}, {"content-5.0.0", "on"}};
        for (const auto& [name, value] : other) {
            std::erase_if(all, [&, field = name](const auto& f) { return f.first == field; });
            all.emplace_back(name, value);
        }
        return post_sales_form(author, "/products/" + id, all);
    }

    site::visitor author, egor;
    testkit::fake_gateway::test_response last;
    site::inner_server seller_server{
        loop.get_executor(), seller_slice(), gateway.settings(), pages, route_table()};

private:
    std::vector<site::inner_route> route_table()
    {
        auto out = seller_routes(shared);
        for (auto& route : api_routes(shared))
            out.push_back(std::move(route));
        return out;
    }
    static const slices::slice& seller_slice()
    {
        static const slices::slice out = [] {
            auto slice = slices::find("billing");
            std::erase_if(slice.routes, [](const auto& route) {
                return !route.path.starts_with("/admin/") &&
                       (!route.path.starts_with("/v1/") || route.path.starts_with("/v1/me"));
            });
            return slice;
        }();
        return out;
    }
};

bool page_has(const std::string& page, std::string_view text)
{
    const bool is_found = page.find(text) != page.npos;
    if (!is_found)
        UNSCOPED_INFO(page);
    return is_found;
}

} // namespace

TEST_CASE("the Stars total shows what the seller's bot has spent on gifts", "[seller][gifts]")
{
    seller_fixture shop;
    shop.sql(
        "insert into telegram.bots (name, bot_id, username) values ('main', 1, 'school_bot');"
        "insert into billing.prices (product_id, currency, amount) select product_id, 'XTR', 250 from billing.products;"
        "insert into telegram.gift_calls (purchase_id, bot, gift_id, stars, message, state, requested_at)"
        " select gen_random_uuid(), bot, '7', 37, '', state, now()"
        " from (values ('main', 'done'), ('main', 'done'), ('main', 'refused'), ('other', 'done')) c (bot, state)");
    shop.connect_provider(provider_kind::stars, {{"receipts", "nobody"}}, "");
    const auto order = shop.add_order(currency::stars);
    const auto payment = base::to_string(shop.add_payment(order, provider_kind::stars).payment_id);
    shop.sql("insert into telegram.star_invoices values ('" + payment +
             "', 'https://t.me/$x', '');"
             "insert into telegram.star_payments values ('c', 'main', 7, '" +
             payment + "', 250, now())");
    shop.run_worker_until([&] { return shop.query_order_state(order) == "paid"; });
    const auto page = shop.get_page(shop.author, "?currency=XTR");
    CHECK_THAT(page, !Catch::Contains(">XTR<"));
    CHECK(page_has(page, "Gifts sent by the bot</dt><dd><strong>74"));
}

TEST_CASE(
    "a duplicate purchase from two accounts is shown to the seller and refunded with one button", "[seller]")
{
    seller_fixture shop;
    const auto buy_by_transfer = [&] {
        const auto order = shop.add_order();
        const auto payment = shop.add_payment(order, provider_kind::transfer);
        shop.poll_payment_once(payment);
        const auto path = "/orders/" + base::to_string(order);
        REQUIRE(shop.post_sales_form(shop.author, path + "/mark-paid",
                    {{"nonce", seller_fixture::new_id()}, {"payment", base::to_string(payment.payment_id)},
                        {"amount", "1500"}}) == 303);
        return path;
    };
    const auto first = buy_by_transfer();
    const auto second = buy_by_transfer();
    shop.sql(
        "insert into access.grants (grant_id, user_id, course_id, lesson_id, subscription_code, boom_media, state,"
        " cause, priority, playable_scopes, entitled_by) select gen_random_uuid(), user_id, 5, 501, 'x', 'x',"
        " 'confirmed', 'entitled', 'fresh', '{a,b}', 'billing' from billing.orders");
    CHECK(page_has(shop.get_page(shop.author, second), "the buyer will lose 2 videos."));
    CHECK(shop.get_page(shop.author, "").find("Duplicate purchase") == std::string::npos);
    const auto kept_user_id = shop.query_value("select user_id from billing.orders order by number limit 1");
    shop.sql("update accounts.users set deleted_at = now(), merged_into = '" + kept_user_id +
             "' where id <> '" + kept_user_id +
             "' and id in (select user_id from billing.orders); update billing.orders set user_id = '" +
             kept_user_id + "'; update billing.entitlements set user_id = '" + kept_user_id + "'");
    CHECK(page_has(shop.get_page(shop.author, ""), "Duplicate purchase: orders"));
    CHECK_THAT(shop.get_page(shop.author, second), !Catch::Contains("the buyer will lose"));
    shop.sql(
        "insert into accounts.lesson_views (course_id, lesson_id, user_id, plays_of_kept_account, plays_of_merged_account) values"
        " (5, 501, '" +
        kept_user_id + "', 9, 1), (5, 502, '" + kept_user_id + "', 0, 1), (6, 601, '" + kept_user_id +
        "', 9, 9)");
    CHECK(shop.get_page(shop.author, "").find("Duplicate purchase") == std::string::npos); // both were opened
    // Only the payment confirmation page has played it.
    shop.sql("delete from accounts.lesson_views where lesson_id = 502");
    CHECK(page_has(shop.get_page(shop.author, ""), "Duplicate purchase: orders"));
    CHECK(page_has(shop.get_page(shop.author, second), "the same product from two accounts"));
    CHECK(shop.get_page(shop.author, first).find("from two accounts") == std::string::npos);
    CHECK(shop.post_sales_form(shop.author, second + "/refund",
              {{"nonce", seller_fixture::new_id()}, {"amount", "1500"}, {"reason", "Duplicate purchase"}}) ==
          303);
    CHECK(shop.get_page(shop.author, "").find("Duplicate purchase") == std::string::npos);
    CHECK(shop.query_value("select state from billing.orders order by number limit 1") == "paid");
}

TEST_CASE("gift lookups of unrelated people are limited and audited, and skip addresses that another author "
          "entered",
    "[seller]")
{
    seller_fixture shop;
    const auto product = seller_fixture::new_id();
    REQUIRE(shop.post_product(product) == 303);
    const auto gift_to = [&](const std::string& email) {
        const nlohmann::json payload{{"product_id", product}, {"email", email}};
        return shop.gateway.call(shop.author, "POST", "/v1/orders", payload.dump()).status;
    };
    shop.sql(
        "insert into accounts.users (id, email, created_by) values (gen_random_uuid(), 'trap@example.org', '" +
        shop.egor.name() + "'), (gen_random_uuid(), 'own@example.org', '" + shop.author.name() + "')");
    CHECK(gift_to("trap@example.org") == 400);
    for (int i = 1; i < max_gift_lookups_per_day; ++i)
        CHECK(gift_to("nobody@example.org") == 400);
    CHECK(gift_to("nobody@example.org") == 429);
    CHECK(gift_to("egor@example.org") == 429);
    CHECK(shop.post_sales_form(shop.author, "/orders",
              {{"seller", base::to_string(shop.seller)}, {"email", "egor@example.org"}, {"product", product},
                  {"nonce", seller_fixture::new_id()}}) == 422);
    CHECK(shop.query_value("select count(*) from billing.outbox where body like '%order.look_up%'") == "10");
    CHECK(gift_to("own@example.org") == 201);
    shop.sql("update billing.gift_lookups set requested_at = requested_at - interval '1 day'");
    CHECK(gift_to("egor@example.org") == 201);
}

TEST_CASE("an author sets up a shop, and each setup step is checked off automatically", "[seller]")
{
    seller_fixture shop;
    CHECK(page_has(shop.get_page(shop.egor, ""), "Start selling"));
    const seller_fixture::fields entries{
        {"nonce", seller_fixture::new_id()}, {"name", "Egor"}, {"contact", "egor@example.org"}};
    auto with = [&](const std::string& course) {
        auto out = entries;
        out.emplace_back("course-" + course, "on");
        return out;
    };
    CHECK(shop.post_sales_form(shop.egor, "", entries) == 422);   // no course selected
    CHECK(shop.post_sales_form(shop.egor, "", with("5")) == 404); // Clara's
    CHECK(shop.post_sales_form(shop.egor, "", with("6")) == 303);
    CHECK(shop.post_sales_form(shop.egor, "", with("6")) == 303); // a double click
    CHECK(shop.query_value("select count(*) from billing.sellers") == "2");
    CHECK(page_has(shop.get_page(shop.egor, ""), "4 steps to your first sale"));

    const auto seller = shop.query_value("select seller_id from billing.seller_courses where course_id = 6");
    const auto path = "/products/" + seller_fixture::new_id();
    seller_fixture::fields product{{"seller", seller}, {"title", "All of it"}, {"description", ""},
        {"term", "forever"}, {"price-RUB", ""}, {"content-6.0.0", "on"}};
    CHECK(shop.post_sales_form(shop.egor, path, product) == 303);
    CHECK(shop.post_sales_form(shop.egor, path + "/state", {{"state", "on_sale"}}) == 422); // no price
    product[4].second = "1 500,50";
    CHECK(shop.post_sales_form(shop.egor, path, product) == 303);
    CHECK(shop.post_sales_form(shop.egor, path + "/state", {{"state", "on_sale"}}) == 422); // no terms
    seller_fixture::fields terms{{"seller", seller}, {"kind", "self_employed"}, {"legal_name", "Egor Orlov"},
        {"tax_number", "500100732259"}, {"offer", "https://egor.test/offer"}, {"privacy", "We keep little."}};
    CHECK(shop.post_sales_form(shop.egor, "/terms", terms) == 422); // no refund policy
    terms.insert(terms.end(), {{"days-1", "7"}, {"percent-1", "100"}});
    CHECK(shop.post_sales_form(shop.author, "/terms", terms) == 404);
    CHECK(shop.post_sales_form(shop.egor, "/terms", terms) == 303);
    CHECK(shop.post_sales_form(shop.egor, path + "/state", {{"state", "on_sale"}}) == 303);
    CHECK(page_has(shop.get_page(shop.egor, path), "value=\"https://site.test/shop/"));
    // Clara sold before there were terms.
    CHECK(page_has(shop.get_page(shop.author, ""), "Buyers check your terms of sale"));
    CHECK(
        shop.query_value(
            "select amount from billing.prices r join billing.products p using (product_id) where p.seller_id = '" +
            seller + "'") == "150050");
    CHECK(page_has(shop.get_page(shop.egor, ""), "1 step to your first sale"));
    // Clara cannot change Egor's product.
    CHECK(shop.post_sales_form(shop.author, path + "/state", {{"state", "withdrawn"}}) == 404);

    const seller_fixture::fields keys{
        {"seller", seller}, {"details", "Card 2200 0000 0000 0000"}, {"receipts", "nobody"}};
    CHECK(shop.post_sales_form(shop.egor, "/payment-methods/transfer", keys) == 303);
    CHECK(page_has(shop.get_page(shop.egor, ""), "No sales yet today"));
    CHECK(shop.get_page(shop.egor, "").find("first sale") == std::string::npos);

    CHECK(shop.post_sales_form(shop.egor, "/courses/6", {{"seller", seller}, {"for_buyers", "yes"}}) == 200);
    CHECK(page_has(shop.last.text, "All of it · 0 buyers"));
    CHECK(shop.query_value("select count(*) from access.v_reserved_courses") == "0");
    CHECK(shop.post_sales_form(shop.egor, "/courses/6",
              {{"seller", seller}, {"for_buyers", "yes"}, {"answered", "yes"},
                  {"passing-" + path.substr(path.rfind('/') + 1), "on"}}) == 303);
    CHECK(page_has(shop.get_page(shop.egor, path), "value=\"on_progress\" checked"));
    CHECK(shop.query_value("select course_id from access.v_reserved_courses") == "6");
    shop.sql(
        "insert into learning.stepik_modules (course_id, module_id, position, title) values (6, 61, 1, 'One');"
        "insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,"
        " gradable_steps, first_seen_at) values (6, 601, 61, 1, 'To try it', 1, 1, now())");
    CHECK(page_has(shop.get_page(shop.egor, "/products"), "free-601"));
    const seller_fixture::fields free{{"seller", seller}, {"for_buyers", "yes"}, {"free-601", "on"}};
    CHECK(shop.post_sales_form(shop.egor, "/courses/6", free) == 303);
    CHECK(shop.query_value("select free_lessons from access.v_reserved_courses") == "{601}");
    CHECK(page_has(shop.get_page(shop.egor, "/products"), "1 free lesson"));
}

TEST_CASE("an author's second course joins the shop with its first product", "[seller]")
{
    seller_fixture shop;
    CHECK(page_has(shop.get_page(shop.egor, "/new-product"), "Seller name"));
    CHECK_THAT(shop.get_page(shop.author, "/new-product"), !Catch::Contains("Course 6"));
    shop.sql("update billing.sellers set contact = 'clara@example.org'");
    shop.author.authors_of.insert(6);
    CHECK(page_has(shop.get_page(shop.author, "/new-product"), "name=\"content-6.0.0\">"));
    CHECK(page_has(shop.get_page(shop.author, "/new-product?course=6"), "name=\"content-6.0.0\" checked>"));

    const auto courses = [&] { return shop.query_value("select count(*) from billing.seller_courses"); };
    CHECK(shop.post_product(seller_fixture::new_id(), {{"content-6.0.0", "on"}, {"title", ""}}) == 422);
    CHECK(courses() == "1");
    CHECK(shop.post_product(seller_fixture::new_id(), {{"content-6.0.0", "on"}}) == 303);
    CHECK(courses() == "2");
}

TEST_CASE("validation errors of a product or promo code appear in the form, and nothing changes", "[seller]")
{
    seller_fixture shop;
    const std::vector<std::pair<seller_fixture::fields, std::string>> invalid_forms{
        {{{"title", ""}}, "Enter a product title"},
        {{{"price-RUB", "cheap"}}, "“cheap” is not a valid amount"},
        {{{"price-RUB", "0"}, {"price-USD", "5"}}, "A price of 0 makes the product free"},
        {{{"opening", "on_progress"}}, "only if the course is restricted to buyers"},
        {{{"term", "days"}}, "Enter an access duration"},
        {{{"term", "until"}}, "Enter the last day of access"},
        {{{"content-6.0.0", "on"}}, "not in your courses"},
    };
    for (const auto& [form, sentence] : invalid_forms) {
        CHECK(shop.post_product(seller_fixture::new_id(), form) == 422);
        CHECK(page_has(shop.last.text, sentence));
    }
    CHECK(shop.query_value("select count(*) from billing.products") == "1"); // the fixture's own

    const auto post_promo_code = [&](const std::string& code, const std::string& amount_off,
                                     const std::string& unit, const std::string& until = "") {
        return shop.post_sales_form(shop.author, "/codes/" + seller_fixture::new_id(),
            {{"seller", base::to_string(shop.seller)}, {"code", code}, {"amount_off", amount_off},
                {"in", unit}, {"product", ""}, {"max_redemptions", ""}, {"max_per_person", "1"},
                {"until", until}});
    };
    CHECK(post_promo_code("весна 20", "20", "percent") == 303);
    CHECK(post_promo_code("ВЕСНА20", "10", "percent") == 422); // the same one
    CHECK(post_promo_code("SPRING", "101", "percent") == 422);
    CHECK(post_promo_code("SPRING", "0", "RUB") == 422);
    CHECK(post_promo_code("A!", "10", "percent") == 422);
    CHECK(post_promo_code("SPRING", "10", "percent", "2020-01-31") == 422); // over before it begins
    CHECK(page_has(shop.last.text, "<strong>ВЕСНА20</strong>"));
    CHECK_FALSE(page_has(shop.last.text, "until 2020-01-31")); // the day in the form is not the listed code's
    CHECK(shop.query_value("select string_agg(code, ' ') from billing.promo_codes") == "ВЕСНА20");
}

TEST_CASE(
    "a transfer is confirmed and refunded manually, and each figure is the sum of its entries", "[seller]")
{
    seller_fixture shop;
    testkit::avoid_midnight();
    const auto order = shop.add_order();
    const auto payment = shop.add_payment(order, provider_kind::transfer);
    shop.poll_payment_once(payment);
    CHECK(page_has(shop.get_page(shop.author, ""), "Have you received 1,500"));
    const auto path = "/orders/" + base::to_string(order);
    const seller_fixture::fields arrived{{"nonce", seller_fixture::new_id()},
        {"payment", base::to_string(payment.payment_id)}, {"amount", "1500"}};
    CHECK(shop.post_sales_form(shop.egor, path + "/mark-paid", arrived) == 404);
    CHECK(shop.post_sales_form(shop.author, path + "/mark-paid", arrived) == 303);
    CHECK(shop.query_order_state(order) == "paid");
    CHECK(page_has(shop.get_page(shop.author, ""), "Today: 1,500"));
    CHECK(page_has(shop.get_page(shop.author, "/ledger?account=sales&currency=RUB"), "1,500"));

    const seller_fixture::fields refund{
        {"nonce", seller_fixture::new_id()}, {"amount", "500"}, {"reason", "it was too dear"}};
    CHECK(shop.post_sales_form(shop.author, path + "/refund", refund) == 303);
    CHECK(shop.post_sales_form(shop.author, path + "/refund", refund) == 303); // a double click
    CHECK(page_has(shop.get_page(shop.author, path), "data-waits"));           // the page follows the refund
    CHECK(shop.ledger_balance("sales") == "-100000");
    CHECK(shop.query_order_state(order) == "paid");
    seller_fixture::fields too_much{
        {"nonce", seller_fixture::new_id()}, {"amount", "1500"}, {"reason", "again"}};
    CHECK(shop.post_sales_form(shop.author, path + "/refund", too_much) == 422);
    CHECK(page_has(shop.last.text, "value=\"again\"")); // nobody types it twice
    CHECK(!shop.last.text.contains("data-from"));

    shop.run_worker_until([&] { return shop.query_value("select state from billing.refunds") == "stuck"; });
    CHECK(page_has(shop.get_page(shop.author, ""), "must be refunded manually"));
    shop.sql("update billing.refunds set detail = 'insufficient_funds'");
    CHECK_THAT(
        shop.get_page(shop.author, path), Catch::Contains("Your balance with the provider is too low.</p>") &&
                                              Catch::Contains(">insufficient_funds<"));
    CHECK(shop.post_sales_form(shop.author, path + "/returned",
              {{"nonce", seller_fixture::new_id()},
                  {"refund", shop.query_value("select refund_id from billing.refunds")}, {"intent", "sent"},
                  {"proof", "transfer 42"}}) == 303);
    CHECK(shop.ledger_balance("buyer") == "0");

    const auto overpaid_order = shop.add_order();
    const auto doubled = shop.add_payment(overpaid_order, provider_kind::transfer);
    shop.poll_payment_once(doubled);
    const auto overpaid_path = "/orders/" + base::to_string(overpaid_order);
    CHECK(shop.post_sales_form(shop.author, overpaid_path + "/mark-paid",
              {{"nonce", seller_fixture::new_id()}, {"payment", base::to_string(doubled.payment_id)},
                  {"amount", "3000"}}) == 303);
    auto reads_russian = shop.author;
    reads_russian.language = "ru";
    CHECK(page_has(shop.get_page(reads_russian, overpaid_path), "Заплатили больше, чем нужно"));

    const auto table = shop.gateway.get(shop.author, "/admin/sales/csv?from=2020-01-01&to=2090-01-01").text;
    CHECK(page_has(table, ",1500.00,,RUB"));
    CHECK(page_has(table, ",,500.00,RUB"));

    // The 3,000 was a typing error.
    const std::string surplus = "select refund_id from billing.refunds where state = 'stuck'";
    shop.run_worker_until(
        [&] { return shop.query_value("select count(*) from (" + surplus + ") r") == "1"; });
    CHECK_THAT(shop.get_page(shop.author, overpaid_path),
        Catch::Contains("never arrived") && !Catch::Contains("Retry"));
    CHECK(shop.post_sales_form(shop.author, overpaid_path + "/returned",
              {{"nonce", shop.new_id()}, {"refund", shop.query_value(surplus)},
                  {"intent", "never_arrived"}}) == 303);
    CHECK(page_has(shop.get_page(shop.author, overpaid_path), "was recorded by mistake"));
    CHECK(shop.query_value("select count(*) from billing.outbox where body like '%by mistake%'") == "1");
    CHECK(shop.query_order_state(overpaid_order) == "paid");
    CHECK(shop.ledger_balance("provider") == "250000");
}

TEST_CASE("the seller refunds the rest after a partial refund that revoked access", "[seller]")
{
    seller_fixture shop;
    const auto order = shop.add_order();
    shop.fake_api.simulate_payment(shop.begin_payment(order, provider_kind::yookassa));
    shop.run_worker_until([&] { return shop.query_order_state(order) == "paid"; });
    const auto path = "/orders/" + base::to_string(order);
    for (const auto* amount : {"500", "1000"}) {
        CHECK_THAT(shop.get_page(shop.author, path), Catch::Contains("Issue refund"));
        CHECK(shop.post_sales_form(shop.author, path + "/refund",
                  {{"nonce", shop.new_id()}, {"amount", amount}, {"reason", "asked"},
                      {"revokes_access", "on"}}) == 303);
    }
    CHECK_THAT(shop.get_page(shop.author, path), !Catch::Contains("id=\"refund\""));
    CHECK(shop.ledger_balance("sales") == "0");
}

TEST_CASE("a product that has ended is not offered as a gift", "[seller]")
{
    seller_fixture shop;
    const auto is_offered = [&] {
        return shop.get_page(shop.author, "/orders").contains("name=\"product\"");
    };
    CHECK(is_offered());
    shop.sql("update billing.products set term = 'until', days = null, until = now()");
    CHECK(!is_offered());
}

TEST_CASE("the seller records the rest of a short transfer, once", "[seller]")
{
    seller_fixture shop;
    const auto order = shop.add_order();
    const auto payment = shop.add_payment(order, provider_kind::transfer);
    shop.poll_payment_once(payment);
    const auto path = "/orders/" + base::to_string(order);
    const auto receive = [&](const std::string& payment_id, const std::string& amount) {
        return shop.post_sales_form(shop.author, path + "/mark-paid",
            {{"nonce", seller_fixture::new_id()}, {"payment", payment_id}, {"amount", amount}});
    };
    CHECK(receive("", "1500") != 303);
    CHECK(receive(base::to_string(payment.payment_id), "1400") == 303);
    CHECK_THAT(shop.get_page(shop.author, path), Catch::Contains("name=\"payment\" value=\"\""));
    CHECK(receive("", "100") == 303);
    CHECK(shop.query_order_state(order) == "paid");
    CHECK(receive("", "100") != 303);
    CHECK(shop.ledger_balance("provider") == "150000");
}

TEST_CASE("a buyer is told not to send the transfer for a cancelled order", "[seller]")
{
    seller_fixture shop;
    const auto order = shop.add_order();
    shop.begin_payment(order, provider_kind::transfer);
    const auto path = "/orders/" + base::to_string(order);
    CHECK(shop.post_sales_form(shop.author, path + "/cancel", {{"nonce", shop.new_id()}}) == 303);
    CHECK(shop.query_value("select count(*) from billing.outbox where body like '%Do not send%'") == "1");
    CHECK(page_has(shop.get_page(shop.author, path), "you will have to refund this money"));
}

TEST_CASE("a transfer is due by the product's last day", "[seller]")
{
    seller_fixture shop;
    shop.sql("update billing.products set term = 'until', until = now() + interval '5 hours';"
             "update billing.provider_accounts set payment_window = interval '3 days'");
    shop.add_payment(shop.add_order(), provider_kind::transfer);
    CHECK(shop.query_value("select expires_at = until from billing.orders") == "t");
}

TEST_CASE("a new product's form begins with the shop's usual currency, in every language", "[seller]")
{
    seller_fixture shop;
    shop.sql("update billing.provider_accounts set currencies = '{RUB,USD}' where provider = 'transfer';"
             "update billing.prices set currency = 'USD' where currency = 'RUB'");
    for (const auto* language : {"en", "ru"}) {
        shop.author.language = language;
        const auto page = shop.get_page(shop.author, "/new-product");
        CHECK(page.find("price-USD") < page.find("price-RUB"));
    }
}

TEST_CASE("a seller must choose each tax setting, and enables Crypto Pay below its warning", "[seller]")
{
    seller_fixture shop;
    const auto seller = base::to_string(shop.seller);
    shop.sql("delete from billing.provider_accounts");
    for (const auto& p : shop.shared_worker.all_providers()) {
        const auto page =
            shop.get_page(shop.author, "/payment-methods/" + std::string(base::name_of(p->kind())));
        CHECK(page_has(page, "><option value=\"\">Not selected</option>"));
        CHECK(page.find(" selected>") == page.npos);
    }
    CHECK(shop.post_sales_form(shop.author, "/payment-methods/transfer",
              {{"seller", seller}, {"details", "Card"}, {"receipts", ""}}) == 422);
    CHECK(shop.post_sales_form(shop.author, "/payment-methods/stripe",
              {{"seller", seller}, {"secret", "pk_test_key"}, {"receipts", "nobody"}}) == 422);
    CHECK(shop.post_sales_form(shop.author, "/payment-methods/stripe",
              {{"seller", seller}, {"secret", "sk_live_key "}, {"receipts", "nobody"}}) == 303);

    const seller_fixture::fields token{
        {"seller", seller}, {"secret", tests::fake_providers::crypto_token}, {"receipts", "nobody"}};
    const auto is_enabled = [&] {
        return shop.query_value(
            "select is_enabled::text from billing.provider_accounts where provider = 'crypto_pay'");
    };
    for (int saves = 0; saves < 2; ++saves)
        CHECK(shop.post_sales_form(shop.author, "/payment-methods/crypto_pay", token) == 303);
    CHECK(is_enabled() == "false");
    CHECK(page_has(shop.get_page(shop.author, "/payment-methods/crypto_pay"), "Russian law prohibits"));
    CHECK(shop.post_sales_form(shop.author, "/payment-methods/crypto_pay/state",
              {{"seller", seller}, {"state", "on"}}) == 303);
    CHECK(shop.post_sales_form(shop.author, "/payment-methods/crypto_pay", token) == 303);
    CHECK(is_enabled() == "true");
}

TEST_CASE("a seller is warned about a price or code outside a payment method's limits", "[seller]")
{
    seller_fixture shop;
    const auto id = seller_fixture::new_id();
    for (const auto* price : {"0.50", "800000", "50"}) {
        CHECK(shop.post_product(id, {{"price-RUB", price}}) == 303);
        CHECK((shop.get_page(shop.author, "/products/" + id).find("YooKassa accepts amounts from 1") ==
                  std::string::npos) == (price == std::string("50")));
    }
    shop.sql(
        "insert into billing.promo_codes (code_id, seller_id, code, percent) select gen_random_uuid(), seller_id, 'ALMOST', 99 from billing.sellers");
    CHECK(page_has(shop.get_page(shop.author, "/codes"), "“All of it” cannot be purchased for 0.50"));
    shop.sql("update billing.promo_codes set percent = 100");
    CHECK(shop.get_page(shop.author, "/codes").find("cannot be purchased") == std::string::npos);
}

TEST_CASE(
    "after a partial refund the forms offer what is left, and only the rejected form unfolds", "[seller]")
{
    seller_fixture shop;
    shop.connect_provider(provider_kind::transfer, {{"details", "Card"}, {"receipts", "self_employed"}}, "");
    const auto order = shop.add_order();
    const auto payment = shop.add_payment(order, provider_kind::transfer);
    shop.poll_payment_once(payment);
    shop.transact([&](db::transaction& tx) {
        confirm_bank_transfer(tx, shop.clara, payment.payment_id, payment.amount);
    });
    const auto path = "/orders/" + base::to_string(order);
    CHECK(shop.post_sales_form(shop.author, path + "/refund",
              {{"nonce", seller_fixture::new_id()}, {"amount", "500"}, {"reason", ""}}) == 303);
    const auto page = shop.get_page(shop.author, path);
    CHECK(page_has(page, " started</div>"));
    CHECK(page_has(page, "Issue a receipt for 1,500"));
    CHECK(page.find("value=\"1500\"") == page.npos);
    CHECK(page.find("value=\"1000\"") != page.rfind("value=\"1000\"")); // in both forms

    CHECK(shop.post_sales_form(shop.author, path + "/dispute",
              {{"nonce", seller_fixture::new_id()}, {"intent", "open"},
                  {"id", base::to_string(payment.payment_id)}, {"amount", "1200"}, {"note", "letter 12"}}) ==
          422);
    const auto& again = shop.last.text;
    CHECK(again.find("<details open>") == again.rfind("<details"));
    for (const auto* text : {"remaining balance of this payment", "value=\"1200\"", "value=\"letter 12\""})
        CHECK(page_has(again, text));
}

TEST_CASE("shop staff are notified of each paid order, or get an evening digest", "[seller]")
{
    seller_fixture shop;
    const auto notified = [&] {
        return shop.query_value("select count(*) from billing.outbox where body like '%\"sale%'");
    };
    const auto set_frequency = [&](const std::string& frequency) {
        CHECK(shop.post_sales_form(shop.author, "/notifications",
                  {{"seller", base::to_string(shop.seller)}, {"notifications", frequency}}) == 303);
    };
    const auto pay_by_transfer = [&] {
        const auto order = shop.add_order();
        const auto payment = shop.add_payment(order, provider_kind::transfer);
        shop.poll_payment_once(payment);
        CHECK(shop.post_sales_form(shop.author, "/orders/" + base::to_string(order) + "/mark-paid",
                  {{"nonce", seller_fixture::new_id()}, {"payment", base::to_string(payment.payment_id)},
                      {"amount", "1500"}}) == 303);
    };
    pay_by_transfer();
    CHECK(notified() == "0"); // nobody asked for it
    set_frequency("each");
    pay_by_transfer();
    CHECK(notified() == "1");
    set_frequency("daily");
    pay_by_transfer();
    CHECK(notified() == "1");
    shop.sql("update billing.sale_notification_settings set notified_until = now() - interval '1 day'");
    shop.transact(send_daily_sales_digests);
    shop.transact(send_daily_sales_digests); // the evening is over
    CHECK(notified() == "2");
    shop.sql("delete from accounts.user_roles"); // they are no author any more
    shop.sql("update billing.sale_notification_settings set notified_until = now() - interval '1 day'");
    shop.transact(send_daily_sales_digests);
    CHECK(notified() == "2");
}

TEST_CASE("free orders reach shop staff in one evening digest", "[seller]")
{
    seller_fixture shop;
    const auto frequency = GENERATE(notification_frequency::each, notification_frequency::daily);
    shop.transact([&](db::transaction& tx) {
        set_notification_frequency(tx, shop.seller, shop.author.user_id, frequency);
    });
    shop.sql("update billing.prices set amount = 0");
    shop.add_order();
    shop.add_order();
    const std::string notifications = " from billing.outbox where body like '%\"sale%'";
    CHECK(shop.query_value("select count(*)" + notifications) == "0");
    shop.sql("update billing.sale_notification_settings set notified_until = now() - interval '1 day'");
    shop.transact(send_daily_sales_digests);
    shop.transact(send_daily_sales_digests);
    REQUIRE(shop.query_value("select count(*)" + notifications) == "1");
    CHECK_THAT(shop.query_value("select body" + notifications),
        Catch::Contains("Free orders today") && Catch::Contains(R"("orders":"2")"));
}

TEST_CASE("the seller API's responses match openapi.yaml", "[seller]")
{
    seller_fixture shop;
    const testkit::openapi api("services/billing/openapi.yaml");
    const auto call = [&](const std::string& method, const std::string& route, std::string path, int status,
                          const nlohmann::json& request_body = nullptr) {
        INFO(method + " " + path);
        const auto response =
            shop.gateway.call(shop.author, method, path, request_body.is_null() ? "" : request_body.dump());
        CHECK(response.status == status);
        auto body = nlohmann::json::parse(response.text);
        CHECK(api.validate_response(method, route, response.status, body) == "");
        return body;
    };
    call("GET", "/v1/sellers", "/v1/sellers", 200);
    const auto product = "/v1/products/" + seller_fixture::new_id();
    nlohmann::json payload{{"title", "Half of it"}, {"state", "on_sale"}};
    payload["contents"] = {{{"course_id", 5}}};
    payload["prices"] = {{{"currency", "RUB"}, {"amount", "750"}}};
    call("PUT", "/v1/products/{product_id}", product, 200, payload);
    payload["prices"] = nlohmann::json::array();
    CHECK(call("PUT", "/v1/products/{product_id}", product, 400, payload)["field"] == "prices");
    CHECK(call("GET", "/v1/products", "/v1/products", 200)["products"].size() == 2);
    call("PUT", "/v1/promo-codes/{code_id}", "/v1/promo-codes/" + seller_fixture::new_id(), 200,
        {{"code", "spring"}, {"percent", 20}});
    CHECK(call("PUT", "/v1/promo-codes/{code_id}", "/v1/promo-codes/" + seller_fixture::new_id(), 400,
              {{"code", "autumn"}, {"percent", 20},
                  {"amount_off", {{"currency", "RUB"}, {"amount", "5"}}}})["field"] == "amount_off");
    call("GET", "/v1/promo-codes", "/v1/promo-codes", 200);

    const auto given = call("POST", "/v1/orders", "/v1/orders", 201,
        {{"product_id", product.substr(13)}, {"email", "egor@example.org"}});
    const auto order = "/v1/orders/" + given["order_id"].get<std::string>();
    call("GET", "/v1/orders/{order_id}", order, 200);
    CHECK(call("GET", "/v1/orders", "/v1/orders?q=egor", 200)["orders"].size() == 1);
    const std::string largest = "9223372036854775807";
    CHECK(call("GET", "/v1/orders", "/v1/orders?cursor=" + largest, 200)["orders"].size() == 1);
    CHECK(shop.gateway.get(shop.author, "/admin/sales/orders?before=" + largest).status == 200);
    CHECK(call("POST", "/v1/orders/{order_id}/refund", order + "/refund", 200,
              {{"amount", "0"}, {"reason", "a mistake"}})["state"] == "refunded");
    call("GET", "/v1/ledger", "/v1/ledger", 200);
    CHECK(shop.gateway.call(shop.egor, "GET", order).status == 404);
}

TEST_CASE("an uploaded image is re-encoded as JPEG, and a broken one changes nothing", "[seller]")
{
    seller_fixture shop;
    const auto upload_field = [&](const site::visitor& viewer, const std::string& field,
                                  const std::string& file) {
        const auto part = [](const std::string& name, const std::string& content) {
            return "--cut\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + content +
                   "\r\n";
        };
        return shop.gateway.call(viewer, "POST",
            "/admin/sales/products/" + base::to_string(shop.product) + "/page",
            part("csrf", viewer.csrf) + part("trailer", "") + part("teacher", "") + part("teacher_bio", "") +
                part("questions", "") + part(field, file) + "--cut--\r\n",
            {{"Content-Type", "multipart/form-data; boundary=cut"}});
    };
    const auto stored = [&] {
        return shop.query_value(
            "select coalesce(max(encode(substr(jpeg, 1, 2), 'hex')), '') from billing.product_pictures");
    };
    const auto dot = base::from_base64(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGNgYGAAAAAEAAH2FzhVAAAAAElFTkSuQmCC")
                         .value();
    CHECK(upload_field(shop.egor, "cover", dot).status >= 403);
    CHECK_THAT(
        upload_field(shop.author, "cover", "<svg>").text, Catch::Contains("SVG files are not supported"));
    CHECK(stored().empty());
    CHECK(upload_field(shop.author, "cover", dot).status == 303);
    CHECK(stored() == "ffd8");
    CHECK(upload_field(shop.author, "remove-cover", "on").status == 303);
    CHECK(stored().empty());
}

TEST_CASE("a team member sells in the owner's shop, and gives away only what their permissions allow",
    "[seller][team]")
{
    seller_fixture fixture;
    const auto shop = base::to_string(fixture.seller), sold = base::to_string(fixture.product);
    const auto member = testkit::team_member(fixture, 5, {"sales"});
    const auto with = [&](const std::string& permission) {
        return testkit::team_member(fixture, 5, {"sales", permission});
    };
    const auto api = [&](const site::visitor& viewer, const std::string& method, const std::string& path,
                         const std::string& body = "") {
        fixture.last = fixture.gateway.call(viewer, method, path, body);
        return fixture.last.status;
    };
    const auto check_page_lacks = [&](const std::string& path,
                                      std::initializer_list<std::string_view> texts) {
        const auto page = fixture.get_page(member, path);
        for (const auto text : texts)
            CHECK_THAT(page, !Catch::Contains(std::string(text)));
    };

    CHECK(page_has(fixture.get_page(member, ""), "team member of the shop “School”"));
    CHECK(page_has(fixture.get_page(member, "/new-product"), "team member of the shop “School”"));
    check_page_lacks("", {"/payment-methods", "/terms", "/csv", "/admin/sales/shop", "seller=new"});
    CHECK(fixture.post_sales_form(member, "",
              {{"nonce", fixture.new_id()}, {"name", "Mine"}, {"contact", "me"}, {"course-5", "on"}}) == 404);

    // Egor is let in to the owners' routes as an author, and is a member here.
    auto egor = fixture.egor;
    egor.teams[5] = {slices::grantable_rights.begin(), slices::grantable_rights.end()};
    for (const auto* page : {"/payment-methods", "/payment-methods/yookassa", "/terms"})
        CHECK(
            fixture.gateway.get(egor, "/admin/sales" + std::string(page) + "?seller=" + shop).status == 403);
    CHECK(fixture.post_sales_form(egor, "/shop", {{"seller", shop}, {"name", "Mine"}, {"contact", "me"}}) ==
          403);
    CHECK(page_has(fixture.get_page(egor, ""), "seller=new"));
    CHECK_THAT(
        fixture.get_page(egor, "?seller=new"), Catch::Contains("course-6") && !Catch::Contains("course-5"));
    CHECK(fixture.post_sales_form(egor, "",
              {{"nonce", fixture.new_id()}, {"name", "Mine"}, {"contact", "me"}, {"course-6", "on"}}) == 303);
    CHECK_THAT(fixture.get_page(egor, ""),
        Catch::Contains("?seller=" + shop) && !Catch::Contains("team member of the shop"));

    const auto code_id = fixture.new_id();
    const auto code = [&](const site::visitor& viewer, const std::string& amount_off,
                          const std::string& unit) {
        return fixture.post_sales_form(viewer, "/codes/" + code_id,
            {{"seller", shop}, {"code", "SECRET"}, {"amount_off", amount_off}, {"in", unit}, {"product", ""},
                {"max_redemptions", ""}, {"max_per_person", "1"}, {"until", ""}});
    };
    const auto price = [&](const site::visitor& viewer, const std::string& roubles) {
        return fixture.post_sales_form(viewer, "/products/" + sold,
            {{"seller", shop}, {"title", "Algebra"}, {"description", ""}, {"term", "forever"},
                {"price-RUB", roubles}, {"content-5.0.0", "on"}});
    };
    CHECK(code(member, "50", "percent") == 303);
    CHECK(code(member, "51", "percent") == 422);
    CHECK(price(member, "99") == 422);
    CHECK(price(with("free_access"), "99") == 303);
    CHECK(price(member, "1500") == 303);
    CHECK(code(member, "751", "RUB") == 422);
    CHECK(code(member, "750", "RUB") == 303);
    CHECK(price(member, "1400") == 422);
    CHECK(fixture.query_value("select amount from billing.prices") == "150000");
    CHECK(api(member, "PUT", "/v1/promo-codes/" + fixture.new_id(), R"({"code": "ALL", "percent": 100})") ==
          400);
    CHECK(
        api(member, "PUT", "/v1/products/" + sold,
            R"({"title": "A", "contents": [{"course_id": 5}], "prices": [{"currency": "RUB", "amount": "800"}]})") ==
        400);
    CHECK(page_has(fixture.last.text, "more than 50%"));
    CHECK(code(with("large_codes"), "90", "percent") == 303);
    check_page_lacks("/codes", {"SECRET"});
    CHECK(api(member, "GET", "/v1/promo-codes") == 200);
    CHECK(fixture.last.text == R"({"codes":[]})");

    const auto order_id = fixture.add_order();
    const auto order = "/orders/" + base::to_string(order_id);
    const auto payment = fixture.add_payment(order_id, provider_kind::transfer);
    fixture.poll_payment_once(payment);
    check_page_lacks(order, {"/mark-paid", "/admin/new-message"});
    // The order still links to its buyer's page, where the member sees only the orders.
    CHECK(page_has(fixture.get_page(member, order), "/admin/students/"));
    const auto arrived = [&](const site::visitor& viewer, const std::string& amount) {
        return fixture.post_sales_form(viewer, order + "/mark-paid",
            {{"nonce", fixture.new_id()}, {"payment", base::to_string(payment.payment_id)},
                {"amount", amount}});
    };
    CHECK(arrived(member, "1500") == 403);
    CHECK(arrived(with("free_access"), "1500") == 303);
    fixture.sql("update billing.orders set full_price = 10 * total, code_id = '" + code_id + "'");
    check_page_lacks(order, {"/refund", "/dispute", "SECRET"});
    CHECK(page_has(fixture.get_page(with("large_codes"), order), "SECRET"));
    const seller_fixture::fields refund{
        {"nonce", fixture.new_id()}, {"amount", "100"}, {"reason", "requested"}};
    CHECK(fixture.post_sales_form(member, order + "/refund", refund) == 403);
    CHECK(
        api(member, "POST", "/v1" + order + "/refund", R"({"amount": "100", "reason": "requested"})") == 403);
    CHECK(fixture.post_sales_form(testkit::team_member(fixture, 5, {"refunds"}), order + "/refund", refund) ==
          404);
    CHECK(fixture.post_sales_form(with("refunds"), order + "/refund", refund) == 303);

    const auto gift = R"({"email": "egor@example.org", "product_id": ")" + sold + "\"}";
    check_page_lacks("/orders", {"Grant a product"});
    CHECK(api(member, "POST", "/v1/orders", gift) == 403);
    CHECK(api(with("free_access"), "POST", "/v1/orders", gift) == 201);
    fixture.sql("update billing.seller_courses set purchase_required_since = now()");
    check_page_lacks("/products", {"for_buyers"});
    CHECK(fixture.post_sales_form(member, "/courses/5", {{"seller", shop}, {"for_buyers", "no"}}) == 403);
    CHECK(fixture.post_sales_form(
              with("free_access"), "/courses/5", {{"seller", shop}, {"for_buyers", "no"}}) == 303);
    for (const auto* table : {"/admin/sales/csv", "/v1/ledger"}) {
        CHECK(api(member, "GET", table) == 403);
        CHECK(api(with("exports"), "GET", table) == 200);
    }

    CHECK(fixture.post_sales_form(member, "/notifications", {{"seller", shop}, {"notifications", "each"}}) ==
          303);
    const auto notified = [&] {
        fixture.transact([&](db::transaction& tx) { notify_staff_of_order(tx, order_id, {}); });
        return fixture.query_value("select count(*) from billing.outbox where body like '%" +
                                   base::to_string(member.user_id) +
                                   "%sale/%'"
                                   " or body like '%sale/%" +
                                   base::to_string(member.user_id) + "%'");
    };
    CHECK(notified() == "1");
    fixture.sql("delete from accounts.team_members");
    CHECK(notified() == "1");
}

TEST_CASE("without a cash register at YooKassa the seller is reminded of each receipt", "[seller][receipts]")
{
    const bool is_self_employed = GENERATE(true, false);
    seller_fixture shop;
    shop.fake_api.shop["fiscalization_enabled"] = false;
    shop.connect_provider(provider_kind::yookassa,
        {{"shop_id", "100500"}, {"tax_system", is_self_employed ? "self_employed" : "2"}, {"vat_code", "1"}},
        "");
    const auto order = shop.add_order();
    shop.fake_api.simulate_payment(shop.begin_payment(order, provider_kind::yookassa));
    shop.poll_payments();
    const auto path = "/orders/" + base::to_string(order);
    CHECK(shop.post_sales_form(shop.author, path + "/refund",
              {{"nonce", seller_fixture::new_id()}, {"amount", "500"}, {"reason", "late"}}) == 303);
    shop.poll_payments();
    REQUIRE(shop.fake_api.refunds.size() == 1);
    CHECK(shop.fake_api.refunds.begin()->second.at("receipt_was").is_null());
    const auto page = shop.get_page(shop.author, path);
    for (const auto* text : {"in the “My Tax” app and send it", "Correct the receipt in the “My Tax” app"})
        CHECK((page.find(text) != page.npos) == is_self_employed);
    for (const auto* text :
        {"Issue the 1,500", "payment receipt manually", "Issue the 500", "refund receipt manually"})
        CHECK((page.find(text) == page.npos) == is_self_employed);
}

TEST_CASE("the seller learns of a receipt that fails after the money has moved", "[seller][receipts]")
{
    const std::string outcome = GENERATE("succeeded", "canceled", "pending");
    CAPTURE(outcome);
    seller_fixture shop;
    const auto order = shop.add_order();
    const auto object = shop.begin_payment(order, provider_kind::yookassa);
    shop.fake_api.payments.at(object)["receipt_registration"] = "pending";
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    const auto path = "/orders/" + base::to_string(order);
    CHECK(shop.post_sales_form(shop.author, path + "/refund",
              {{"nonce", seller_fixture::new_id()}, {"amount", "500"}, {"reason", "late"}}) == 303);
    shop.poll_payments();
    const auto pending = [&] {
        return shop.query_value("select count(*) from billing.missing_receipts where status = 'pending'");
    };
    REQUIRE(pending() == "2");
    CHECK(shop.get_page(shop.author, path).find("could not register") == std::string::npos);

    // One worker crashes after it has taken the checks, and the calls of the next one fail.
    const std::string make_checks_due_sql = "update billing.missing_receipts set check_at = now()";
    shop.sql(make_checks_due_sql);
    CHECK(
        shop.transact([&](db::transaction& tx) { return claim_receipt_checks(tx, shop.keys, 10); }).size() ==
        2);
    shop.sql(make_checks_due_sql);
    shop.fake_api.silent_calls = 2;
    shop.run_worker_until([&] { return shop.fake_api.silent_calls == 0; });
    CHECK(pending() == "2");

    shop.fake_api.payments.at(object)["receipt_registration"] = outcome;
    shop.fake_api.refunds.begin()->second["receipt_registration"] = outcome;
    shop.sql(make_checks_due_sql + (outcome == "pending" ? ", since = now() - interval '73 hours'" : ""));
    shop.run_worker_until([&] { return pending() == "0"; });
    const auto page = shop.get_page(shop.author, path);
    for (const auto* text : {"could not register", "Issue the 1,500", "payment receipt manually",
             "Issue the 500", "refund receipt manually"})
        CHECK((page.find(text) == page.npos) == (outcome == "succeeded"));
    CHECK(shop.query_value("select count(*) from billing.v_today where kind = 'failed_receipts'") ==
          (outcome == "succeeded" ? "0" : "2"));
}

TEST_CASE("a transferred course keeps its paywall, and brings its new author nothing of the former shop",
    "[lifecycle]")
{
    seller_fixture shop;
    const auto sold = shop.add_order();
    shop.add_payment(sold, provider_kind::transfer);
    shop.sql(
        R"(update billing.products set state = 'withdrawn'; update billing.seller_courses set purchase_required_since = now();
    insert into billing.subscriptions (subscription_id, payment_id, paid_until, renews_at)
    select order_id, payment_id, now(), now() from billing.payments limit 1)");
    CHECK(shop.query_value("select course_id || reason from catalog.v_transfer_obstacles") == "5renewing");
    shop.sql(
        "delete from billing.subscriptions; update catalog.courses set transferred_at = now() where course_id = 5;"
        "update accounts.user_roles set course_id = 5");
    shop.egor.authors_of = {5};
    auto admin = shop.author;
    admin.roles = {"admin"};
    const auto path = "/admin/sales/orders/" + base::to_string(sold);
    CHECK(shop.gateway.get(shop.egor, path).status == 404);
    CHECK(shop.gateway.get(admin, path).status == 200);
    CHECK(
        shop.query_value(
            "select count(*) from accounts.users, billing.sellers where billing.can_manage_shop(id, seller_id, '{sales}')") ==
        "0");

    CHECK(shop.post_sales_form(shop.egor, "",
              {{"nonce", shop.new_id()}, {"name", "Egor"}, {"contact", "@egor"}, {"course-5", "on"}}) == 303);
    CHECK(shop.query_value("select name from billing.v_seller_names where course_id = 5") == "Egor");
    CHECK(shop.gateway.get(shop.egor, path).status == 404);
    CHECK(shop.query_value("select course_id from billing.v_reserved_courses") == "5");
}
