#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "tests/payments_fixture.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/slices/key_rotation.hpp"

using namespace coursegate;
using namespace coursegate::billing;
using tests::payments_fixture;

TEST_CASE("a card payment is credited once, however often it is polled, and grants access", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    const auto object = shop.begin_payment(id, provider_kind::yookassa);
    const auto p = shop.transact([&](db::transaction& tx) { return list_order_payments(tx, id); }).at(0);
    CHECK(p.pay_url == "https://pay.test/" + object);
    CHECK(shop.add_payment(id, provider_kind::yookassa).payment_id == p.payment_id); // the same again
    const auto& request = shop.fake_api.payments.at(object);
    CHECK(request["receipt_was"]["tax_system_code"] == 2);
    CHECK(request["receipt_was"]["items"][0]["vat_code"] == 1);
    CHECK(request["receipt_was"]["items"][0]["quantity"] == 1);
    shop.poll_payments();
    CHECK(shop.query_order_state(id) == "open");
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    shop.poll_payments();
    CHECK(shop.query_order_state(id) == "paid");
    CHECK(shop.query_value("select count(*) from billing.entitlements") == "1");
    CHECK(shop.ledger_balance("sales") == "-150000");
    CHECK(shop.ledger_balance("fees") == "5000");
    CHECK(shop.ledger_balance("buyer") == "0");
}

TEST_CASE("a self-employed seller's receipt has no tax system and no VAT", "[payments]")
{
    payments_fixture shop;
    shop.connect_provider(provider_kind::yookassa,
        {{"shop_id", "100500"}, {"tax_system", "self_employed"}, {"vat_code", ""}}, "");
    const auto& receipt = shop.fake_api.payments.at(
        shop.begin_payment(shop.add_order(), provider_kind::yookassa))["receipt_was"];
    CHECK_FALSE(receipt.contains("tax_system_code"));
    CHECK(receipt["items"][0]["vat_code"] == 1);
    CHECK(receipt["customer"]["email"] == "buyer@example.org");
}

TEST_CASE("YooKassa gets a receipt only while it reports a cash register", "[payments][receipts]")
{
    payments_fixture shop;
    const auto sends_receipt = [&] {
        shop.sql("update billing.payments set next_check_at = null");
        shop.reconcile_payments();
        return shop.fake_api.payments
            .at(shop.begin_payment(shop.add_order(), provider_kind::yookassa))["receipt_was"]
            .is_object();
    };
    shop.fake_api.shop.erase("fiscalization_enabled");
    CHECK_FALSE(sends_receipt());
    shop.fake_api.shop["fiscalization"]["enabled"] = true;
    CHECK(sends_receipt());
    shop.fake_api.shop["fiscalization"]["enabled"] = false;
    CHECK_FALSE(sends_receipt());
}

TEST_CASE("test money pays no order that a buyer began while the account was live", "[payments][test_mode]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    const auto object = shop.begin_payment(id, provider_kind::yookassa);
    SECTION("the account is saved in test mode")
    {
        shop.fake_api.shop["test"] = true;
        shop.connect_provider(
            provider_kind::yookassa, {{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "1"}}, "");
    }
    SECTION("only the payment says that it is a test")
    {
        shop.fake_api.payments.at(object)["test"] = true;
    }
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    CHECK(shop.query_order_state(id) == "open");
    CHECK(shop.query_value("select state || ' ' || detail from billing.payments") == "failed test_mode");
    CHECK(shop.ledger_balance("provider") == "0");
    CHECK_THROWS_AS(shop.add_payment(id, provider_kind::yookassa), site::request_error);
}

TEST_CASE("Stripe: a call that always returns 500 creates one session and one refund", "[payments]")
{
    payments_fixture shop;
    shop.enable_stripe();
    const auto id = shop.add_order(currency::usd);
    shop.stripe_api.broken_calls = 1;
    CHECK(shop.begin_payment(id, provider_kind::stripe) == "(none)");
    shop.poll_payments();
    REQUIRE(shop.stripe_api.objects.size() == 1);
    CHECK(shop.query_value("select pay_url from billing.payments") == "https://checkout.test/cs_0");

    const auto intent = shop.stripe_api.simulate_payment("cs_0");
    CHECK(shop.post_webhook(provider_kind::stripe,
              shop.stripe_api.webhook_for("checkout.session.completed", "cs_0", "whsec_other")) == 403);
    shop.sql("update billing.payments set next_check_at = null"); // no polling
    SECTION("by its webhook")
    {
        CHECK(shop.post_webhook(provider_kind::stripe,
                  shop.stripe_api.webhook_for("checkout.session.completed", "cs_0")) == 200);
        shop.poll_payments();
    }
    SECTION("by the hourly reconciliation")
    {
        shop.reconcile_payments();
    }
    CHECK(shop.query_order_state(id) == "paid");
    CHECK(shop.query_value("select provider_object_id from billing.payments") == intent);
    CHECK(shop.query_value("select count(*) from billing.discrepancies") == "0");

    shop.stripe_api.broken_calls = 1;
    const refund_decision decision{id, {500, currency::usd}, /*revokes_access=*/false, "late"};
    shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); });
    shop.poll_payments();
    shop.reconcile_payments(); // lists the refund while we don't know its id
    shop.poll_payments();
    CHECK(shop.stripe_api.objects.size() == 2);
    CHECK(shop.query_value("select string_agg(state || ' ' || amount, ', ') from billing.refunds") ==
          "returned 500");
}

TEST_CASE("a webhook whose id the database can't store is rejected", "[payments]")
{
    payments_fixture shop;
    const auto object = shop.begin_payment(shop.add_order(), provider_kind::yookassa);
    auto webhook = shop.fake_api.webhook_for(object);
    webhook.body.insert(webhook.body.find("\"id\":\"" + object) + 6, "\\u0000");
    CHECK(shop.post_webhook(provider_kind::yookassa, webhook) == 403);
}

TEST_CASE("web-gateway can check whether a webhook URL is ours", "[payments]")
{
    payments_fixture shop;
    const auto secret =
        shop.query_value("select webhook_token from billing.provider_accounts where provider = 'yookassa'");
    const auto status_of = [&](const std::string& rest) {
        return shop.gateway.call({}, "OPTIONS", "/billing/webhooks/" + rest).status;
    };
    CHECK(status_of("yookassa/" + secret) == 204);
    CHECK(status_of("yookassa/" + secret + "0") == 404);
    CHECK(status_of("transfer/" + secret) == 404);
}

TEST_CASE("a lost response creates no second payment", "[payments]")
{
    payments_fixture shop;
    shop.fake_api.silent_calls = 1;
    const auto by_card = shop.add_order();
    CHECK(shop.begin_payment(by_card, provider_kind::yookassa) == "(none)");
    shop.poll_payments();
    CHECK(shop.fake_api.payments.size() == 1);
    shop.fake_api.silent_calls = 1;
    const auto by_coin = shop.add_order(currency::usdt);
    CHECK(shop.begin_payment(by_coin, provider_kind::crypto_pay) == "(none)");
    shop.poll_payments();
    CHECK(shop.fake_api.invoices.size() == 1);
    CHECK(shop.query_value("select count(*) from billing.payments where state = 'open' and pay_url <> ''") ==
          "2");

    // After a day the key has expired, so YooKassa's list is searched.
    shop.fake_api.silent_calls = 1;
    const auto late = shop.add_order();
    shop.begin_payment(late, provider_kind::yookassa);
    shop.sql(
        "update billing.payments set requested_at = now() - interval '25 hours' where state = 'requested'");
    CHECK(shop.transact(oldest_unsettled_ages).payments >= std::chrono::hours(25));
    shop.poll_payments();
    CHECK(shop.transact(oldest_unsettled_ages).payments.count() == 0); // what is open waits for its buyer
    CHECK(shop.fake_api.payments.size() == 2);
    CHECK(shop.query_value("select count(*) from billing.payments where state = 'open'") == "3");
}

TEST_CASE("a payment with a different amount is not credited until staff resolve it", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    const auto object = shop.begin_payment(id, provider_kind::yookassa);
    shop.fake_api.payments.at(object)["amount"]["value"] = "1600.00";
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    CHECK(shop.query_order_state(id) == "open");
    CHECK(shop.query_value("select count(*) from billing.ledger") == "0");
    const auto found =
        shop.transact([&](db::transaction& tx) { return list_discrepancies(tx, shop.seller); });
    REQUIRE(found.size() == 1);
    CHECK(found[0].provider_amount == money{160000, currency::rub});
    shop.transact([&](db::transaction& tx) {
        resolve_discrepancy(tx, shop.clara, found[0].discrepancy_id, resolution::credit);
    });
    CHECK(shop.query_order_state(id) == "paid");
    CHECK(shop.ledger_balance("buyer") == "-10000"); // the overpayment is being refunded
    shop.poll_payments();
    CHECK(shop.ledger_balance("buyer") == "0");
    CHECK(shop.fake_api.refunds.begin()->second["amount"]["value"] == "100.00");
}

TEST_CASE("a refund is sent once, and one that can't be sent automatically waits for staff", "[payments]")
{
    payments_fixture shop;
    const auto by_card = shop.add_order();
    shop.fake_api.simulate_payment(shop.begin_payment(by_card, provider_kind::yookassa));
    const auto by_coin = shop.add_order(currency::usdt); // without Telegram
    shop.fake_api.simulate_payment(shop.begin_payment(by_coin, provider_kind::crypto_pay));
    shop.poll_payments();
    shop.fake_api.silent_calls = 1;
    for (const auto& [id, amount] : {std::pair(by_card, money{150000, currency::rub}),
             std::pair(by_coin, money{20'000'000, currency::usdt})})
    {
        refund_decision decision;
        decision.order_id = id;
        decision.amount = amount;
        shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); });
        CHECK(shop.query_order_state(id) == "refunded");
        CHECK_THROWS_AS(
            shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); }),
            site::request_error);
    }
    shop.poll_payments();
    shop.poll_payments();
    CHECK(shop.fake_api.refunds.size() == 1);
    CHECK(shop.ledger_balance("buyer") == "0");
    const auto stuck =
        shop.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, shop.seller); });
    REQUIRE(stuck.size() == 1);
    CHECK(stuck[0].refund.detail == "manual");
    shop.transact([&](db::transaction& tx) {
        mark_refunded_manually(tx, shop.clara, stuck[0].refund.refund_id, "tx 0xabc");
    });
    CHECK(shop.ledger_balance("buyer", "USDT") == "0");
    CHECK(shop.ledger_balance("provider", "USDT") == "0");
}

TEST_CASE("a refund of a payment unknown to the provider account waits for staff", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    const auto object = shop.begin_payment(id, provider_kind::yookassa);
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    shop.fake_api.payments.erase(object); // the account has another shop's keys by now
    refund_decision decision;
    decision.order_id = id;
    decision.amount = {150000, currency::rub};
    shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); });
    shop.poll_payments();
    const auto stuck =
        shop.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, shop.seller); });
    REQUIRE(stuck.size() == 1);
    CHECK(stuck[0].refund.detail == "not_found");
}

TEST_CASE("a bank transfer is credited with the amount received", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    shop.begin_payment(id, provider_kind::transfer);
    const auto transfers =
        shop.transact([&](db::transaction& tx) { return list_pending_transfers(tx, shop.seller); });
    REQUIRE(transfers.size() == 1);
    CHECK(transfers[0].payment.payment_instructions == "Card 2200 0000 0000 0000");
    const auto confirm = [&](const base::uuid& payment_id, std::int64_t parts) {
        shop.transact([&](db::transaction& tx) {
            confirm_bank_transfer(tx, shop.clara, payment_id, {parts, currency::rub});
        });
    };
    confirm(transfers[0].payment.payment_id, 100000);
    CHECK(shop.query_order_state(id) == "open");
    const auto rest = shop.add_payment(id, provider_kind::transfer);
    CHECK(rest.amount.parts == 50000);
    shop.poll_payment_once(rest);
    confirm(rest.payment_id, 50000);
    CHECK(shop.query_order_state(id) == "paid");
    CHECK_THROWS_AS(confirm(rest.payment_id, 50000), site::request_error);
}

TEST_CASE("a refund made in the provider's dashboard is recorded once", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    const auto object = shop.begin_payment(id, provider_kind::yookassa);
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    refund_decision decision;
    decision.order_id = id;
    for (const auto part : {50000, 100000}) {
        decision.amount = money{part, currency::rub};
        shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); });
    }
    shop.sql("update billing.refunds set state = 'stuck', next_check_at = null");
    const auto first =
        shop.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, shop.seller); }).at(0).refund;
    shop.transact(
        [&](db::transaction& tx) { mark_refunded_manually(tx, shop.clara, first.refund_id, "at YooKassa"); });
    for (const auto* const part : {"500.00", "1000.00"}) // the second one is not recorded here
        shop.fake_api.refunds[part] = {{"id", part}, {"payment_id", object}, {"status", "succeeded"},
            {"amount", {{"value", part}, {"currency", "RUB"}}},
            {"created_at", shop.fake_api.payments.at(object)["created_at"]}};
    shop.reconcile_payments();
    CHECK(shop.transact([&](db::transaction& tx) { return list_discrepancies(tx, shop.seller); }).empty());
    CHECK(shop.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, shop.seller); }).empty());
    CHECK(shop.query_value("select sum(amount) from billing.refunds where state = 'returned'") == "150000");
    CHECK(shop.ledger_balance("buyer") == "0");
}

TEST_CASE("a key that can't be decrypted does not block other payments", "[payments]")
{
    payments_fixture shop;
    const auto undecryptable_order = shop.add_order(currency::usdt);
    shop.begin_payment(undecryptable_order, provider_kind::crypto_pay);
    const auto id = shop.add_order();
    shop.fake_api.simulate_payment(shop.begin_payment(id, provider_kind::yookassa));
    shop.sql(
        "update billing.provider_accounts set secret_ciphertext = '\\x0102' where provider = 'crypto_pay'");
    shop.poll_payments();
    CHECK(shop.query_order_state(id) == "paid");
    CHECK(shop.query_order_state(undecryptable_order) == "open");
}

TEST_CASE("a working key resumes the payments and refunds that waited for it", "[payments]")
{
    payments_fixture shop;
    const auto lose_and_replace_key = [&](const std::string& table) {
        shop.sql(
            "update billing.provider_accounts set secret_ciphertext = '\\x0102' where provider = 'yookassa'");
        shop.poll_payments();
        shop.sql("update billing." + table + " set next_check_at = now() + interval '1 hour'");
        shop.connect_provider(provider_kind::yookassa,
            {{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "1"}}, "live_key");
        REQUIRE(shop.query_value(
                    "select next_check_at < now() + interval '1 minute' from billing." + table) == "t");
    };
    const auto id = shop.add_order();
    shop.fake_api.simulate_payment(shop.begin_payment(id, provider_kind::yookassa));

    lose_and_replace_key("payments");
    shop.run_worker_until([&] { return shop.query_order_state(id) == "paid"; });

    const refund_decision decision{id, {500, currency::rub}, /*revokes_access=*/false, "late"};
    shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); });
    lose_and_replace_key("refunds");
    shop.run_worker_until(
        [&] { return shop.query_value("select state from billing.refunds") == "returned"; });
}

TEST_CASE(
    "hourly reconciliation finds unreported payments, external refunds and duplicate payments", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    const auto object = shop.begin_payment(id, provider_kind::yookassa);
    shop.fake_api.simulate_payment(object);
    shop.sql("update billing.payments set next_check_at = null"); // no polling
    shop.reconcile_payments();
    CHECK(shop.query_order_state(id) == "paid");

    auto twin = shop.fake_api.payments.at(object);
    twin["id"] = "twin";
    shop.fake_api.payments["twin"] = twin;
    shop.fake_api.refunds["theirs"] = {{"id", "theirs"}, {"payment_id", object}, {"status", "succeeded"},
        {"amount", twin["amount"]}, {"created_at", twin["created_at"]}};
    shop.reconcile_payments();
    const auto found =
        shop.transact([&](db::transaction& tx) { return list_discrepancies(tx, shop.seller); });
    REQUIRE(found.size() == 1); // the duplicate; the refund needs no decision
    CHECK(shop.query_order_state(id) == "refunded");
    for (const auto& d : found)
        shop.transact([&](db::transaction& tx) {
            resolve_discrepancy(tx, shop.clara, d.discrepancy_id, resolution::credit);
        });
    shop.poll_payments();
    CHECK(shop.query_order_state(id) == "refunded");
    CHECK(shop.ledger_balance("buyer") == "0");
    CHECK(shop.ledger_balance("sales") == "0");
    CHECK(shop.fake_api.refunds.size() == 2); // ours refunds the duplicate
}

TEST_CASE("a lost dispute deducts the money and revokes access", "[payments]")
{
    payments_fixture shop;
    const auto id = shop.add_order();
    shop.fake_api.simulate_payment(shop.begin_payment(id, provider_kind::yookassa));
    shop.poll_payments();
    const auto paid = shop.transact([&](db::transaction& tx) { return list_order_payments(tx, id); }).at(0);
    const auto dispute = shop.transact([&](db::transaction& tx) {
        return open_dispute(tx, shop.clara, paid.payment_id, paid.amount, "letter 12");
    });
    refund_decision decision;
    decision.order_id = id;
    decision.amount = paid.amount;
    CHECK_THROWS_AS(
        shop.transact([&](db::transaction& tx) { return issue_refund(tx, shop.clara, decision); }),
        site::request_error);
    shop.transact([&](db::transaction& tx) {
        close_dispute(tx, shop.clara, dispute.dispute_id, dispute_outcome::lost);
    });
    CHECK(shop.query_order_state(id) == "refunded");
    CHECK(shop.ledger_balance("disputes") == "150000");
}

TEST_CASE("an account that fails verification is not saved, and the error names the field", "[payments]")
{
    payments_fixture shop;
    const auto field_of = [&](nlohmann::json settings, const std::string& secret) {
        try {
            shop.connect_provider(provider_kind::yookassa, std::move(settings), secret);
            return std::string("none");
        }
        catch (const site::request_error& error) {
            return error.field();
        }
    };
    CHECK(field_of({{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "1"}}, "wrong") == "secret");
    CHECK(
        field_of({{"shop_id", "100500"}, {"tax_system", ""}, {"vat_code", "1"}}, "live_key") == "tax_system");
    CHECK(
        field_of({{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "13"}}, "live_key") == "vat_code");
    CHECK(field_of({{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", ""}}, "live_key") == "vat_code");
    CHECK(field_of({{"shop_id", "100500"}, {"tax_system", "self_employed"}, {"vat_code", "4"}}, "") ==
          "vat_code");
    // An empty secret keeps the stored key.
    CHECK(field_of({{"shop_id", "100500"}, {"tax_system", "3"}, {"vat_code", "1"}}, "") == "none");
    const auto accounts =
        shop.transact([&](db::transaction& tx) { return list_provider_accounts(tx, shop.seller); });
    CHECK(accounts.at(0).settings["tax_system"] == "3");
}

TEST_CASE("a provider's key is re-encrypted with a new SECRET_KEY", "[payments]")
{
    payments_fixture shop;
    const auto old = base::to_base64(std::string(32, 'k')), fresh = base::to_base64(std::string(32, 'n'));
    const base::keyring both{base::secret(fresh + "," + old)}, only_fresh{base::secret(fresh)};
    testkit::run(
        shop.loop, [&] { return slices::reencrypt_columns(shop.pool, slices::find("billing"), both); });
    account_input input;
    input.seller_id = shop.seller;
    input.provider = provider_kind::yookassa;
    CHECK(shop.transact([&](db::transaction& tx) { return build_candidate_account(tx, only_fresh, input); })
              .secret.expose() == "live_key");
}

TEST_CASE(
    "a payment that the provider does not list is reported after the same key is saved again", "[payments]")
{
    payments_fixture shop;
    const auto object = shop.begin_payment(shop.add_order(), provider_kind::yookassa);
    shop.fake_api.simulate_payment(object);
    shop.poll_payments();
    shop.fake_api.payments.erase(object);
    shop.sql("update billing.payments set succeeded_at = now() - interval '2 hours';"
             "update billing.provider_accounts set created_at = now() - interval '9 days'");
    shop.connect_provider(
        provider_kind::yookassa, {{"shop_id", "100500"}, {"tax_system", "1"}, {"vat_code", "1"}}, "live_key");
    shop.reconcile_payments();
    CHECK(shop.query_value("select string_agg(kind, ' ') from billing.discrepancies") == "not_paid");
}
