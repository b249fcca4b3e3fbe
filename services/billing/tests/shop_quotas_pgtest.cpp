#include "shop_fixture.hpp"

#include "storage/catalog/landing_page_content.hpp"
#include "storage/products.hpp"
#include "storage/sellers/seller_terms.hpp"

#include "coursegate/base/encoding.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::billing;
using namespace coursegate::billing::tests;
using Catch::Contains;

TEST_CASE("a seller at the product and promo code quotas can still edit existing ones")
{
    shop_fixture shop;
    shop.sql(R"(
    insert into billing.products (product_id, seller_id, title, term)
      select gen_random_uuid(), seller_id, 'p', 'forever' from billing.sellers, generate_series(6, 1000);
    insert into billing.promo_codes (code_id, seller_id, code, percent)
      select gen_random_uuid(), seller_id, 'CODE' || n, 1 from billing.sellers, generate_series(4, 20000) n)");
    auto product = shop.transact(
        [&](db::transaction& tx) { return find_product(tx, shop.products.at("course")).value(); });
    product.product_id = base::new_uuid();
    CHECK_THROWS_WITH(shop.transact([&](db::transaction& tx) { save_product(tx, staff_actor(), product); }),
        Contains("1000 products"));
    auto code =
        shop.transact([&](db::transaction& tx) { return find_promo_code(tx, shop.seller, "TEN").value(); });
    const auto save = [&] {
        shop.transact([&](db::transaction& tx) { save_promo_code(tx, staff_actor(), code); });
    };
    code.code = "ELEVEN";
    save();
    code.code_id = base::new_uuid();
    code.code = "TWELVE";
    CHECK_THROWS_WITH(save(), Contains("20000 promo codes"));
}

TEST_CASE("a seller's images and versions of the terms are limited")
{
    shop_fixture shop;
    const auto dot = base::from_base64(
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGNgYGAAAAAEAAH2FzhVAAAAAElFTkSuQmCC")
                         .value();
    const auto upload = [&](const std::string& product, const std::string& file) {
        shop.transact([&](db::transaction& tx) {
            save_product_image(tx, shop.products.at(product), picture_kind::cover, file);
        });
    };
    upload("course", dot);
    shop.sql("update billing.product_pictures set jpeg = repeat('x', 30000000)::bytea");
    CHECK_THROWS_WITH(upload("module", dot), Contains("30 MB"));
    upload("course", dot); // replaces the big image
    upload("module", dot);

    const seller_terms terms{business_type::person, "Clara", "", "An offer", "Never", "Little"};
    const auto save = [&] {
        shop.transact([&](db::transaction& tx) { save_seller_terms(tx, staff_actor(), shop.seller, terms); });
    };
    for (int i = 0; i < 20; ++i)
        save();
    CHECK_THROWS_WITH(save(), Contains("20 times per day"));
    shop.sql("update billing.seller_terms set since = since - interval '1 day'");
    save();
}

TEST_CASE("gifts, free orders and payment attempts are limited")
{
    shop_fixture shop;
    const auto anna = shop.add_buyer();
    const auto add_orders = [&](const std::string& granted_free_by, int count) {
        shop.sql(
            "insert into billing.orders (order_id, seller_id, product_id, user_id, email, title, term, contents, currency,"
            " full_price, total, granted_free_by, state, expires_at, paid_at) select gen_random_uuid(), seller_id, product_id, '" +
            shop.uuid_text(anna) + "', '', '', 'forever', '[]', 'RUB', 0, 0, " + granted_free_by +
            ", 'refunded', now(), now() from billing.products, generate_series(1, " + std::to_string(count) +
            ") where title = 'course'");
    };
    add_orders("null", 50);
    CHECK(shop.try_place_order(shop.make_order_input(anna, "lesson", "FREE")).refusal ==
          order_error::too_many_orders);
    const auto order = shop.place_order_or_throw(anna, "lesson");

    const auto pay = [&] {
        shop.transact([&](db::transaction& tx) {
            find_or_create_payment(tx, order.order_id, provider_kind::transfer);
        });
    };
    shop.sql(
        "insert into billing.payments (payment_id, order_id, account_id, currency, amount, provider_idempotency_key)"
        " select gen_random_uuid(), '" +
        shop.uuid_text(order.order_id) +
        "', account_id, 'RUB', n, gen_random_uuid()"
        " from billing.provider_accounts, generate_series(1, 50) n");
    CHECK_THROWS_WITH(pay(), Contains("50 payment attempts"));

    add_orders("'user/clara'", 2000);
    const auto gift = shop.make_order_input(shop.add_buyer(), "course");
    const auto give_gift = [&] {
        shop.transact([&](db::transaction& tx) { gift_product(tx, staff_actor(), gift); });
    };
    CHECK_THROWS_WITH(give_gift(), Contains("2000 gifts per day"));
    shop.advance_time("25 hours");
    give_gift();
    CHECK(
        shop.query_value(
            "select body::json->'data'->>'sender_course_id' from billing.outbox where type = 'notification_requested'"
            " and body::json->'data'->>'deduplication_key' like 'order/%/paid' order by id desc limit 1") ==
        "5");
}
