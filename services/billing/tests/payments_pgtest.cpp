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
    payments_fixture t;
    const auto id = t.add_order();
    const auto object = t.begin_payment(id, "yookassa");
    const auto p = t.transact([&](db::transaction& tx) { return list_order_payments(tx, id); }).at(0);
    CHECK(p.pay_url == "https://pay.test/" + object);
    CHECK(t.add_payment(id, "yookassa").payment_id == p.payment_id); // the same again
    const auto& asked = t.fake_api.payments.at(object);
    CHECK(asked["receipt_was"]["tax_system_code"] == 2);
    CHECK(asked["receipt_was"]["items"][0]["vat_code"] == 1);
    CHECK(asked["receipt_was"]["items"][0]["quantity"] == 1);
    t.poll_payments();
    CHECK(t.query_order_state(id) == "open");
    t.fake_api.simulate_payment(object);
    t.poll_payments();
    t.poll_payments();
    CHECK(t.query_order_state(id) == "paid");
    CHECK(t.query_value("select count(*) from billing.entitlements") == "1");
    CHECK(t.ledger_balance("sales") == "-150000");
    CHECK(t.ledger_balance("fees") == "5000");
    CHECK(t.ledger_balance("buyer") == "0");
}

TEST_CASE("a self-employed seller's receipt has no tax system and no VAT", "[payments]")
{
    payments_fixture t;
    t.connect_provider(
        "yookassa", {{"shop_id", "100500"}, {"tax_system", "self_employed"}, {"vat_code", ""}}, "");
    const auto& receipt = t.fake_api.payments.at(t.begin_payment(t.add_order(), "yookassa"))["receipt_was"];
    CHECK_FALSE(receipt.contains("tax_system_code"));
    CHECK(receipt["items"][0]["vat_code"] == 1);
    CHECK(receipt["customer"]["email"] == "buyer@example.org");
}

TEST_CASE("YooKassa gets a receipt only while it reports a cash register", "[payments][receipts]")
{
    payments_fixture t;
    const auto sends_receipt = [&] {
        t.sql("update billing.payments set next_check_at = null");
        t.reconcile_payments();
        return t.fake_api.payments.at(t.begin_payment(t.add_order(), "yookassa"))["receipt_was"].is_object();
    };
    t.fake_api.shop.erase("fiscalization_enabled");
    CHECK_FALSE(sends_receipt());
    t.fake_api.shop["fiscalization"]["enabled"] = true;
    CHECK(sends_receipt());
    t.fake_api.shop["fiscalization"]["enabled"] = false;
    CHECK_FALSE(sends_receipt());
}

TEST_CASE("test money pays no order that a buyer began while the account was live", "[payments][test_mode]")
{
    payments_fixture t;
    const auto id = t.add_order();
    const auto object = t.begin_payment(id, "yookassa");
    SECTION("the account is saved in test mode")
    {
        t.fake_api.shop["test"] = true;
        t.connect_provider("yookassa", {{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "1"}}, "");
    }
    SECTION("only the payment says that it is a test")
    {
        t.fake_api.payments.at(object)["test"] = true;
    }
    t.fake_api.simulate_payment(object);
    t.poll_payments();
    CHECK(t.query_order_state(id) == "open");
    CHECK(t.query_value("select state || ' ' || detail from billing.payments") == "failed test_mode");
    CHECK(t.ledger_balance("provider") == "0");
    CHECK_THROWS_AS(t.add_payment(id, "yookassa"), site::request_error);
}

TEST_CASE("Stripe: a call that always returns 500 creates one session and one refund", "[payments]")
{
    payments_fixture t;
    t.enable_stripe();
    const auto id = t.add_order(currency::usd);
    t.stripe_api.broken_calls = 1;
    CHECK(t.begin_payment(id, "stripe") == "(none)");
    t.poll_payments();
    REQUIRE(t.stripe_api.objects.size() == 1);
    CHECK(t.query_value("select pay_url from billing.payments") == "https://checkout.test/cs_0");

    const auto intent = t.stripe_api.simulate_payment("cs_0");
    CHECK(t.post_webhook("stripe",
              t.stripe_api.webhook_for("checkout.session.completed", "cs_0", "whsec_other")) == 403);
    t.sql("update billing.payments set next_check_at = null"); // no polling
    SECTION("by its webhook")
    {
        CHECK(
            t.post_webhook("stripe", t.stripe_api.webhook_for("checkout.session.completed", "cs_0")) == 200);
        t.poll_payments();
    }
    SECTION("by the hourly reconciliation")
    {
        t.reconcile_payments();
    }
    CHECK(t.query_order_state(id) == "paid");
    CHECK(t.query_value("select provider_object_id from billing.payments") == intent);
    CHECK(t.query_value("select count(*) from billing.discrepancies") == "0");

    t.stripe_api.broken_calls = 1;
    const refund_decision d{id, {500, currency::usd}, false, "late"};
    t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, d); });
    t.poll_payments();
    t.reconcile_payments(); // lists the refund while we don't know its id
    t.poll_payments();
    CHECK(t.stripe_api.objects.size() == 2);
    CHECK(t.query_value("select string_agg(state || ' ' || amount, ', ') from billing.refunds") ==
          "returned 500");
}

TEST_CASE("a webhook whose id the database can't store is rejected", "[payments]")
{
    payments_fixture t;
    const auto object = t.begin_payment(t.add_order(), "yookassa");
    auto n = t.fake_api.webhook_for(object);
    n.body.insert(n.body.find("\"id\":\"" + object) + 6, "\\u0000");
    CHECK(t.post_webhook("yookassa", n) == 403);
}

TEST_CASE("web-gateway can check whether a webhook URL is ours", "[payments]")
{
    payments_fixture t;
    const auto secret =
        t.query_value("select webhook_token from billing.provider_accounts where provider = 'yookassa'");
    const auto status_of = [&](const std::string& rest) {
        return t.gateway.call({}, "OPTIONS", "/billing/webhooks/" + rest).status;
    };
    CHECK(status_of("yookassa/" + secret) == 204);
    CHECK(status_of("yookassa/" + secret + "0") == 404);
    CHECK(status_of("transfer/" + secret) == 404);
}

TEST_CASE("a lost response creates no second payment", "[payments]")
{
    payments_fixture t;
    t.fake_api.silent_calls = 1;
    const auto by_card = t.add_order();
    CHECK(t.begin_payment(by_card, "yookassa") == "(none)");
    t.poll_payments();
    CHECK(t.fake_api.payments.size() == 1);
    t.fake_api.silent_calls = 1;
    const auto by_coin = t.add_order(currency::usdt);
    CHECK(t.begin_payment(by_coin, "crypto_pay") == "(none)");
    t.poll_payments();
    CHECK(t.fake_api.invoices.size() == 1);
    CHECK(
        t.query_value("select count(*) from billing.payments where state = 'open' and pay_url <> ''") == "2");

    // After a day the key has expired, so YooKassa's list is searched.
    t.fake_api.silent_calls = 1;
    const auto late = t.add_order();
    t.begin_payment(late, "yookassa");
    t.sql("update billing.payments set requested_at = now() - interval '25 hours' where state = 'requested'");
    CHECK(t.transact(oldest_unsettled_ages).payments >= std::chrono::hours(25));
    t.poll_payments();
    CHECK(t.transact(oldest_unsettled_ages).payments.count() == 0); // what is open waits for its buyer
    CHECK(t.fake_api.payments.size() == 2);
    CHECK(t.query_value("select count(*) from billing.payments where state = 'open'") == "3");
}

TEST_CASE("a payment with a different amount is not credited until staff resolve it", "[payments]")
{
    payments_fixture t;
    const auto id = t.add_order();
    const auto object = t.begin_payment(id, "yookassa");
    t.fake_api.payments.at(object)["amount"]["value"] = "1600.00";
    t.fake_api.simulate_payment(object);
    t.poll_payments();
    CHECK(t.query_order_state(id) == "open");
    CHECK(t.query_value("select count(*) from billing.ledger") == "0");
    const auto found = t.transact([&](db::transaction& tx) { return list_discrepancies(tx, t.seller); });
    REQUIRE(found.size() == 1);
    CHECK(found[0].theirs == money{160000, currency::rub});
    t.transact([&](db::transaction& tx) {
        resolve_discrepancy(tx, t.clara, found[0].discrepancy_id, resolution::credit);
    });
    CHECK(t.query_order_state(id) == "paid");
    CHECK(t.ledger_balance("buyer") == "-10000"); // the overpayment is being refunded
    t.poll_payments();
    CHECK(t.ledger_balance("buyer") == "0");
    CHECK(t.fake_api.refunds.begin()->second["amount"]["value"] == "100.00");
}

TEST_CASE("a refund is sent once, and one that can't be sent automatically waits for staff", "[payments]")
{
    payments_fixture t;
    const auto by_card = t.add_order();
    t.fake_api.simulate_payment(t.begin_payment(by_card, "yookassa"));
    const auto by_coin = t.add_order(currency::usdt); // without Telegram
    t.fake_api.simulate_payment(t.begin_payment(by_coin, "crypto_pay"));
    t.poll_payments();
    t.fake_api.silent_calls = 1;
    for (const auto& [id, amount] : {std::pair(by_card, money{150000, currency::rub}),
             std::pair(by_coin, money{20'000'000, currency::usdt})})
    {
        refund_decision d;
        d.order_id = id;
        d.amount = amount;
        t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, d); });
        CHECK(t.query_order_state(id) == "refunded");
        CHECK_THROWS_AS(t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, d); }),
            site::request_error);
    }
    t.poll_payments();
    t.poll_payments();
    CHECK(t.fake_api.refunds.size() == 1);
    CHECK(t.ledger_balance("buyer") == "0");
    const auto stuck = t.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, t.seller); });
    REQUIRE(stuck.size() == 1);
    CHECK(stuck[0].refund.detail == "manual");
    t.transact([&](db::transaction& tx) {
        mark_refunded_manually(tx, t.clara, stuck[0].refund.refund_id, "tx 0xabc");
    });
    CHECK(t.ledger_balance("buyer", "USDT") == "0");
    CHECK(t.ledger_balance("provider", "USDT") == "0");
}

TEST_CASE("a refund of a payment unknown to the provider account waits for staff", "[payments]")
{
    payments_fixture t;
    const auto id = t.add_order();
    const auto object = t.begin_payment(id, "yookassa");
    t.fake_api.simulate_payment(object);
    t.poll_payments();
    t.fake_api.payments.erase(object); // the account has another shop's keys by now
    refund_decision d;
    d.order_id = id;
    d.amount = {150000, currency::rub};
    t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, d); });
    t.poll_payments();
    const auto stuck = t.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, t.seller); });
    REQUIRE(stuck.size() == 1);
    CHECK(stuck[0].refund.detail == "not_found");
}

TEST_CASE("a bank transfer is credited with the amount received", "[payments]")
{
    payments_fixture t;
    const auto id = t.add_order();
    t.begin_payment(id, "transfer");
    const auto awaited =
        t.transact([&](db::transaction& tx) { return list_pending_transfers(tx, t.seller); });
    REQUIRE(awaited.size() == 1);
    CHECK(awaited[0].payment.payment_instructions == "Card 2200 0000 0000 0000");
    const auto confirm = [&](const base::uuid& payment_id, std::int64_t parts) {
        t.transact([&](db::transaction& tx) {
            confirm_bank_transfer(tx, t.clara, payment_id, {parts, currency::rub});
        });
    };
    confirm(awaited[0].payment.payment_id, 100000);
    CHECK(t.query_order_state(id) == "open");
    const auto rest = t.add_payment(id, "transfer");
    CHECK(rest.amount.parts == 50000);
    t.poll_payment_once(rest);
    confirm(rest.payment_id, 50000);
    CHECK(t.query_order_state(id) == "paid");
    CHECK_THROWS_AS(confirm(rest.payment_id, 50000), site::request_error);
}

TEST_CASE("a refund made in the provider's dashboard is recorded once", "[payments]")
{
    payments_fixture t;
    const auto id = t.add_order();
    const auto object = t.begin_payment(id, "yookassa");
    t.fake_api.simulate_payment(object);
    t.poll_payments();
    refund_decision d;
    d.order_id = id;
    for (const auto part : {50000, 100000}) {
        d.amount = money{part, currency::rub};
        t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, d); });
    }
    t.sql("update billing.refunds set state = 'stuck', next_check_at = null");
    const auto first =
        t.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, t.seller); }).at(0).refund;
    t.transact(
        [&](db::transaction& tx) { mark_refunded_manually(tx, t.clara, first.refund_id, "at YooKassa"); });
    for (const auto* const part : {"500.00", "1000.00"}) // the second one is not recorded here
        t.fake_api.refunds[part] = {{"id", part}, {"payment_id", object}, {"status", "succeeded"},
            {"amount", {{"value", part}, {"currency", "RUB"}}},
            {"created_at", t.fake_api.payments.at(object)["created_at"]}};
    t.reconcile_payments();
    CHECK(t.transact([&](db::transaction& tx) { return list_discrepancies(tx, t.seller); }).empty());
    CHECK(t.transact([&](db::transaction& tx) { return list_stuck_refunds(tx, t.seller); }).empty());
    CHECK(t.query_value("select sum(amount) from billing.refunds where state = 'returned'") == "150000");
    CHECK(t.ledger_balance("buyer") == "0");
}

TEST_CASE("a key that can't be decrypted does not block other payments", "[payments]")
{
    payments_fixture t;
    const auto shut = t.add_order(currency::usdt);
    t.begin_payment(shut, "crypto_pay");
    const auto id = t.add_order();
    t.fake_api.simulate_payment(t.begin_payment(id, "yookassa"));
    t.sql("update billing.provider_accounts set secret_ciphertext = '\\x0102' where provider = 'crypto_pay'");
    t.poll_payments();
    CHECK(t.query_order_state(id) == "paid");
    CHECK(t.query_order_state(shut) == "open");
}

TEST_CASE("a working key resumes the payments and refunds that waited for it", "[payments]")
{
    payments_fixture t;
    const auto lose_and_replace_key = [&](const std::string& table) {
        t.sql(
            "update billing.provider_accounts set secret_ciphertext = '\\x0102' where provider = 'yookassa'");
        t.poll_payments();
        t.sql("update billing." + table + " set next_check_at = now() + interval '1 hour'");
        t.connect_provider(
            "yookassa", {{"shop_id", "100500"}, {"tax_system", "2"}, {"vat_code", "1"}}, "live_key");
        REQUIRE(
            t.query_value("select next_check_at < now() + interval '1 minute' from billing." + table) == "t");
    };
    const auto id = t.add_order();
    t.fake_api.simulate_payment(t.begin_payment(id, "yookassa"));

    lose_and_replace_key("payments");
    t.run_worker_until([&] { return t.query_order_state(id) == "paid"; });

    const refund_decision d{id, {500, currency::rub}, false, "late"};
    t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, d); });
    lose_and_replace_key("refunds");
    t.run_worker_until([&] { return t.query_value("select state from billing.refunds") == "returned"; });
}

TEST_CASE(
    "hourly reconciliation finds unreported payments, external refunds and duplicate payments", "[payments]")
{
    payments_fixture t;
    const auto id = t.add_order();
    const auto object = t.begin_payment(id, "yookassa");
    t.fake_api.simulate_payment(object);
    t.sql("update billing.payments set next_check_at = null"); // no polling
    t.reconcile_payments();
    CHECK(t.query_order_state(id) == "paid");

    auto twin = t.fake_api.payments.at(object);
    twin["id"] = "twin";
    t.fake_api.payments["twin"] = twin;
    t.fake_api.refunds["theirs"] = {{"id", "theirs"}, {"payment_id", object}, {"status", "succeeded"},
        {"amount", twin["amount"]}, {"created_at", twin["created_at"]}};
    t.reconcile_payments();
    const auto found = t.transact([&](db::transaction& tx) { return list_discrepancies(tx, t.seller); });
    REQUIRE(found.size() == 1); // the duplicate; the refund needs no decision
    CHECK(t.query_order_state(id) == "refunded");
    for (const auto& d : found)
        t.transact([&](db::transaction& tx) {
            resolve_discrepancy(tx, t.clara, d.discrepancy_id, resolution::credit);
        });
    t.poll_payments();
    CHECK(t.query_order_state(id) == "refunded");
    CHECK(t.ledger_balance("buyer") == "0");
    CHECK(t.ledger_balance("sales") == "0");
    CHECK(t.fake_api.refunds.size() == 2); // ours refunds the duplicate
}

TEST_CASE("a lost dispute deducts the money and revokes access", "[payments]")
{
    payments_fixture t;
    const auto id = t.add_order();
    t.fake_api.simulate_payment(t.begin_payment(id, "yookassa"));
    t.poll_payments();
    const auto paid = t.transact([&](db::transaction& tx) { return list_order_payments(tx, id); }).at(0);
    const auto d = t.transact([&](db::transaction& tx) {
        return open_dispute(tx, t.clara, paid.payment_id, paid.amount, "letter 12");
    });
    refund_decision back;
    back.order_id = id;
    back.amount = paid.amount;
    CHECK_THROWS_AS(t.transact([&](db::transaction& tx) { return issue_refund(tx, t.clara, back); }),
        site::request_error);
    t.transact([&](db::transaction& tx) { close_dispute(tx, t.clara, d.dispute_id, dispute_outcome::lost); });
    CHECK(t.query_order_state(id) == "refunded");
    CHECK(t.ledger_balance("disputes") == "150000");
}

TEST_CASE("an account that fails verification is not saved, and the error names the field", "[payments]")
{
    payments_fixture t;
    const auto field_of = [&](nlohmann::json settings, const std::string& secret) {
        try {
            t.connect_provider("yookassa", std::move(settings), secret);
            return std::string("none");
        }
        catch (const site::request_error& no) {
            return no.field();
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
    CHECK(field_of({{"shop_id", "100500"}, {"tax_system", "3"}, {"vat_code", "1"}}, "") ==
          "none"); // the key stays
    const auto there = t.transact([&](db::transaction& tx) { return list_provider_accounts(tx, t.seller); });
    CHECK(there.at(0).settings["tax_system"] == "3");
}

TEST_CASE("a provider's key is re-encrypted with a new SECRET_KEY", "[payments]")
{
    payments_fixture t;
    const auto old = base::to_base64(std::string(32, 'k')), fresh = base::to_base64(std::string(32, 'n'));
    const base::keyring both{base::secret(fresh + "," + old)}, one{base::secret(fresh)};
    testkit::run(t.loop, [&] { return slices::reencrypt_columns(t.pool, slices::find("billing"), both); });
    account_input w;
    w.seller_id = t.seller;
    w.provider = "yookassa";
    CHECK(t.transact([&](db::transaction& tx) {
               return build_candidate_account(tx, one, w);
           }).secret.expose() == "live_key");
}

TEST_CASE(
    "a payment that the provider does not list is reported after the same key is saved again", "[payments]")
{
    payments_fixture t;
    const auto object = t.begin_payment(t.add_order(), "yookassa");
    t.fake_api.simulate_payment(object);
    t.poll_payments();
    t.fake_api.payments.erase(object);
    t.sql("update billing.payments set succeeded_at = now() - interval '2 hours';"
          "update billing.provider_accounts set created_at = now() - interval '9 days'");
    t.connect_provider(
        "yookassa", {{"shop_id", "100500"}, {"tax_system", "1"}, {"vat_code", "1"}}, "live_key");
    t.reconcile_payments();
    CHECK(t.query_value("select string_agg(kind, ' ') from billing.discrepancies") == "not_paid");
}
