#include "coursegate/base/encoding.hpp"
#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

json rouble_amount(const std::string& value)
{
    return {{"value", value}, {"currency", "RUB"}};
}

json receipt_for(const std::string& sum)
{
    return {{"customer", {{"email", "ann@example.org"}}}, {"tax_system_code", 2},
        {"items",
            {{{"description", "Course"}, {"quantity", 1}, {"amount", rouble_amount(sum)}, {"vat_code", 1}}}}};
}

json payment_body(const std::string& sum = "1500.00")
{
    return {{"amount", rouble_amount(sum)}, {"capture", true}, {"description", "Order 7"},
        {"metadata", {{"order", "7"}}},
        {"confirmation", {{"type", "redirect"}, {"return_url", "https://shop.example/back"}}},
        {"receipt", receipt_for(sum)}};
}

// A shop that uses both providers and has its own webhook endpoint.
struct shop_fixture : sandbox_fixture
{
    shop_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await hook.start(); });
        const auto address = "http://127.0.0.1:" + std::to_string(hook.port()) + "/";
        call_control("PUT", "payments/yookassa", {{"webhook_url", address + "yookassa"}});
        call_control("PUT", "payments/crypto-pay", {{"webhook_url", address + "crypto-pay"}});
        call_control("PUT", "settings", {{"webhook_retry_ms", 1}});
    }
    ~shop_fixture()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await hook.stop(); });
    }

    test_response call_yookassa(const std::string& method, const std::string& path,
        const json& body = nullptr, const std::string& key = base::to_hex(base::random_bytes(8)))
    {
        return send(method, "/yookassa/v3/" + path, body.is_null() ? std::string() : body.dump(),
            {{"Authorization", "Basic " + base::to_base64("100500:live_sandbox-shop-key")},
                {"Idempotence-Key", key}, {"Content-Type", "application/json"}});
    }
    std::string create_paid_payment(const json& body = payment_body())
    {
        const auto id = call_yookassa("POST", "payments", body).value["id"].get<std::string>();
        call_control("POST", "payments/" + id + "/pay");
        return id;
    }
    test_response call_crypto_pay(const std::string& method, const json& arguments = json::object())
    {
        return send("POST", "/crypto-pay/api/" + method, arguments.dump(),
            {{"Crypto-Pay-API-Token", crypto_pay::crypto_pay_app::first_token},
                {"Content-Type", "application/json"}});
    }

    struct received_webhook
    {
        std::string body, signature;
        json value;
    };
    void wait_for_webhooks(std::size_t count)
    {
        const auto enough = [&] { return received.size() >= count; };
        CHECK(testkit::run(loop, [&] { return testkit::eventually_async(5s, enough); }));
        REQUIRE(received.size() == count);
    }

    std::vector<received_webhook> received;
    int refusals = 0; // this many webhooks get a 500
    http::server hook{loop.get_executor(), {},
        {{"POST", "/{provider}", [this](http::request& request) -> async::task<http::response> {
              received.push_back({request.body, request.headers.get("crypto-pay-api-signature").value_or(""),
                  json::parse(request.body, nullptr, false)});
              co_return http::response::text(
                  refusals-- > 0 || received.back().value.is_discarded() ? 500 : 200, "");
          }}}};
};

} // namespace

TEST_CASE("a YooKassa idempotency key returns its first response for a day")
{
    shop_fixture sandbox;
    const auto first = sandbox.call_yookassa("POST", "payments", payment_body(), "key-1");
    CHECK(first.value["status"] == "pending");
    sandbox.call_control("POST", "payments/" + first.value["id"].get<std::string>() + "/pay");
    CHECK(sandbox.call_yookassa("POST", "payments", payment_body(), "key-1").body == first.body);
    const auto other = sandbox.call_yookassa("POST", "payments", payment_body("2.00"), "key-1");
    CHECK(other.status == 400);
    CHECK(other.value["parameter"] == "Idempotence-Key");
    CHECK(sandbox.call_yookassa("POST", "payments", payment_body(), "").status == 400);
    CHECK(sandbox.state.yookassa.payments().size() == 1);
    sandbox.clock.advance(25h);
    CHECK(sandbox.call_yookassa("POST", "payments", payment_body("2.00"), "key-1").status == 200);
    CHECK(sandbox.send("GET", "/yookassa/v3/me").value["code"] == "invalid_credentials");
}

TEST_CASE("YooKassa names what is wrong with a receipt")
{
    shop_fixture sandbox;
    const auto refused = [&](auto change) {
        auto body = payment_body();
        change(body);
        const auto response = sandbox.call_yookassa("POST", "payments", body);
        CHECK(response.status == 400);
        return response.value["parameter"].get<std::string>();
    };
    CHECK(refused([](json& r) { r.erase("receipt"); }) == "receipt");
    CHECK(refused([](json& r) { r["receipt"] = receipt_for("1499.99"); }) == "receipt.items");
    CHECK(refused([](json& r) { r["receipt"]["customer"] = json::object(); }) == "receipt.customer");
    CHECK(refused([](json& r) { r["receipt"]["tax_system_code"] = 7; }) == "receipt.tax_system_code");
    CHECK(
        refused([](json& r) { r["receipt"]["items"][0].erase("vat_code"); }) == "receipt.items[0].vat_code");
    CHECK(refused([](json& r) { r["amount"]["value"] = "1500.5"; }) == "amount.value");
    CHECK(sandbox.state.yookassa.payments().empty());
}

TEST_CASE("partial refunds are limited to the amount paid")
{
    shop_fixture sandbox;
    const auto id = sandbox.create_paid_payment();
    const auto refund_sum = [&](const std::string& sum) {
        return sandbox.call_yookassa("POST", "refunds",
            {{"payment_id", id}, {"amount", rouble_amount(sum)}, {"receipt", receipt_for(sum)}});
    };
    CHECK(refund_sum("500.00").value["status"] == "succeeded");
    CHECK(refund_sum("1000.01").value["parameter"] == "amount");
    sandbox.call_control("POST", "payments/" + id + "/refund", {{"amount", "999.99"}});
    CHECK(refund_sum("0.01").status == 200);
    CHECK(refund_sum("0.01").value["description"] == "Payment is already refunded");
    CHECK(sandbox.call_yookassa("GET", "payments/" + id).value["refunded_amount"]["value"] == "1500.00");
    CHECK(sandbox.call_yookassa("GET", "refunds?payment_id=" + id).value["items"].size() == 3);
}

TEST_CASE("a second receipt adds up to its settlements, and only its key makes it idempotent")
{
    shop_fixture sandbox;
    const auto id = sandbox.create_paid_payment();
    auto second = receipt_for("1500.00");
    second.update({{"type", "payment"}, {"payment_id", id}, {"send", true}});
    second["settlements"].push_back({{"type", "prepayment"}, {"amount", rouble_amount("1400.00")}});
    CHECK(sandbox.call_yookassa("POST", "receipts", second, "key-1").value["parameter"] == "items");
    second["settlements"][0]["amount"] = rouble_amount("1500.00");
    for (const auto* key : {"key-2", "key-2", "key-3"})
        CHECK(sandbox.call_yookassa("POST", "receipts", second, key).value["status"] == "pending");
    CHECK(sandbox.call_yookassa("GET", "receipts?payment_id=" + id).value["items"].size() == 3);
    second["payment_id"] = sandbox.call_yookassa("POST", "payments", payment_body()).value["id"];
    CHECK(sandbox.call_yookassa("POST", "receipts", second, "key-4").value["parameter"] == "payment_id");
}

TEST_CASE("unpaid and uncaptured payments expire; lists continue from their cursor")
{
    shop_fixture sandbox;
    auto later = payment_body();
    later["capture"] = false;
    const auto unpaid =
        sandbox.call_yookassa("POST", "payments", payment_body()).value["id"].get<std::string>();
    const auto held = sandbox.create_paid_payment(later), taken = sandbox.create_paid_payment(later),
               freed = sandbox.create_paid_payment(later);
    CHECK(sandbox
              .call_yookassa("POST", "payments/" + taken + "/capture",
                  {{"amount", rouble_amount("700.00")}, {"receipt", receipt_for("700.00")}})
              .value["amount"]["value"] == "700.00");
    CHECK(sandbox.call_yookassa("POST", "payments/" + freed + "/cancel")
              .value["cancellation_details"]["party"] == "merchant");
    sandbox.clock.advance(2h);
    CHECK(sandbox.call_yookassa("GET", "payments/" + unpaid).value["cancellation_details"]["reason"] ==
          "expired_on_confirmation");
    CHECK(sandbox.call_yookassa("GET", "payments/" + held).value["status"] == "waiting_for_capture");

    const auto page = sandbox.call_yookassa("GET", "payments?limit=3").value;
    CHECK(page["items"][0]["id"] == freed);
    const auto rest =
        sandbox.call_yookassa("GET", "payments?limit=3&cursor=" + page["next_cursor"].get<std::string>())
            .value;
    CHECK(rest["items"].size() == 1);
    CHECK(rest["items"][0]["id"] == unpaid);
    CHECK_FALSE(rest.contains("next_cursor"));
}

TEST_CASE("Crypto Pay takes a call in any form, and names what is wrong")
{
    shop_fixture sandbox;
    const std::vector<std::pair<std::string, std::string>> token{
        {"Crypto-Pay-API-Token", crypto_pay::crypto_pay_app::first_token}};
    auto form = token;
    form.emplace_back("Content-Type", "application/x-www-form-urlencoded");
    const auto first =
        sandbox.send("GET", "/crypto-pay/api/createInvoice?asset=USDT&amount=2.60&payload=7", {}, token);
    CHECK(first.value["result"]["amount"] == "2.6");
    CHECK(sandbox.send("POST", "/crypto-pay/api/createInvoice", "asset=TON&amount=1", form).value["ok"] ==
          true);
    CHECK(sandbox.call_crypto_pay("getInvoices", {{"invoice_ids", "1,2"}}).value["result"]["items"].size() ==
          2);
    CHECK(sandbox.call_crypto_pay("getInvoices", {{"invoice_ids", {1, 2}}}).value["error"]["name"] ==
          "APP_ERROR");
    CHECK(sandbox.call_crypto_pay("deleteInvoice", {{"invoice_id", 2}}).value["result"] == true);
    CHECK(sandbox.call_crypto_pay("createInvoice", {{"asset", "DOGE"}, {"amount", "1"}})
              .value["error"]["name"] == "UNSUPPORTED_ASSET");
    CHECK(sandbox.call_crypto_pay("getme").status == 405);
    CHECK(sandbox.send("GET", "/crypto-pay/api/getMe").status == 401);

    const auto user = sandbox.call_control("POST", "telegram/users", {{"first_name", "Ann"}}).value["user"];
    const json back{{"user_id", user}, {"asset", "USDT"}, {"amount", "2.6"}, {"spend_id", "refund-7"}};
    CHECK(sandbox.call_crypto_pay("transfer", back).value["result"]["status"] == "completed");
    CHECK(sandbox.call_crypto_pay("transfer", back).status == 400);
    CHECK(sandbox.state.crypto_pay.transfers().size() == 1);
}

TEST_CASE("a payment webhook is retried until it gets 200, with the injected faults")
{
    shop_fixture sandbox;
    sandbox.refusals = 2;
    const auto id = sandbox.create_paid_payment();
    sandbox.wait_for_webhooks(3);
    CHECK(sandbox.received[2].value["event"] == "payment.succeeded");
    CHECK(sandbox.received[2].value["object"]["id"] == id);
    CHECK(sandbox.received[2].body == sandbox.received[0].body);

    const auto inject_webhook_fault = [&](const std::string& kind) {
        sandbox.received.clear();
        const auto set = sandbox.call_control(
            "POST", "faults", {{"target", "yookassa"}, {"kind", "webhook_" + kind}, {"count", 1}});
        REQUIRE(set.status == 201);
    };
    inject_webhook_fault("doubled");
    sandbox.create_paid_payment();
    sandbox.wait_for_webhooks(2);
    CHECK(sandbox.received[0].body == sandbox.received[1].body);
    inject_webhook_fault("truncated");
    sandbox.create_paid_payment();
    sandbox.wait_for_webhooks(2);
    CHECK(sandbox.received[1].body.starts_with(sandbox.received[0].body));
    inject_webhook_fault("forged");
    sandbox.create_paid_payment();
    sandbox.wait_for_webhooks(2);
    CHECK((sandbox.received[0].value["object"]["amount"]["value"] == "15000.00" ||
           sandbox.received[1].value["object"]["amount"]["value"] == "15000.00"));
    inject_webhook_fault("reordered");
    const auto first = sandbox.create_paid_payment(), second = sandbox.create_paid_payment();
    sandbox.wait_for_webhooks(2);
    CHECK(sandbox.received[0].value["object"]["id"] == second);
    CHECK(sandbox.received[1].value["object"]["id"] == first);
    inject_webhook_fault("lost");
    sandbox.create_paid_payment();
    const auto last = sandbox.create_paid_payment();
    sandbox.wait_for_webhooks(1);
    CHECK(sandbox.received[0].value["object"]["id"] == last);
}

TEST_CASE("Crypto Pay signs webhooks with its app's token")
{
    shop_fixture sandbox;
    sandbox.call_crypto_pay("createInvoice", {{"asset", "USDT"}, {"amount", "2.6"}, {"payload", "order 7"}});
    sandbox.call_control("POST", "payments/1/pay", {{"twice", true}});
    sandbox.wait_for_webhooks(2);
    const auto& webhook = sandbox.received[0];
    CHECK(webhook.value["payload"]["payload"] == "order 7");
    const auto key = base::sha256(crypto_pay::crypto_pay_app::first_token);
    CHECK(webhook.signature == base::to_hex(base::hmac_sha256(key, webhook.body)));
    sandbox.call_control("POST", "payments/1/forge");
    sandbox.wait_for_webhooks(3);
    CHECK(sandbox.received[2].signature != base::to_hex(base::hmac_sha256(key, sandbox.received[2].body)));
}
