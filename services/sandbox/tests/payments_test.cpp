#include "coursegate/base/encoding.hpp"
#include "tests/playing.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

json rub(const std::string& value)
{
    return {{"value", value}, {"currency", "RUB"}};
}

json receipt_over(const std::string& sum)
{
    return {{"customer", {{"email", "ann@example.org"}}}, {"tax_system_code", 2},
        {"items", {{{"description", "Course"}, {"quantity", 1}, {"amount", rub(sum)}, {"vat_code", 1}}}}};
}

json wish(const std::string& sum = "1500.00")
{
    return {{"amount", rub(sum)}, {"capture", true}, {"description", "Order 7"},
        {"metadata", {{"order", "7"}}},
        {"confirmation", {{"type", "redirect"}, {"return_url", "https://shop.example/back"}}},
        {"receipt", receipt_over(sum)}};
}

// A shop that takes money by both, and hears of it at an address of its own.
struct selling : playing
{
    selling()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await hook.start(); });
        const auto address = "http://127.0.0.1:" + std::to_string(hook.port()) + "/";
        control("PUT", "payments/yookassa", {{"notice_url", address + "yookassa"}});
        control("PUT", "payments/crypto-pay", {{"notice_url", address + "crypto-pay"}});
        control("PUT", "settings", {{"notice_retry_ms", 1}});
    }
    ~selling()
    {
        testkit::run(loop, [this]() -> async::task<void> { co_await hook.stop(); });
    }

    answer yoo(const std::string& method, const std::string& path, const json& body = nullptr,
        const std::string& key = base::to_hex(base::random_bytes(8)))
    {
        return send(method, "/yookassa/v3/" + path, body.is_null() ? std::string() : body.dump(),
            {{"Authorization", "Basic " + base::to_base64("100500:live_sandbox-shop-key")},
                {"Idempotence-Key", key}, {"Content-Type", "application/json"}});
    }
    std::string paid(const json& what = wish())
    {
        const auto id = yoo("POST", "payments", what).value["id"].get<std::string>();
        control("POST", "payments/" + id + "/pay");
        return id;
    }
    answer crypto(const std::string& method, const json& arguments = json::object())
    {
        return send("POST", "/crypto-pay/api/" + method, arguments.dump(),
            {{"Crypto-Pay-API-Token", crypto_pay::crypto_pay_app::first_token},
                {"Content-Type", "application/json"}});
    }

    struct letter
    {
        std::string body, signature;
        json value;
    };
    void hear(std::size_t count)
    {
        const auto enough = [&] { return heard.size() >= count; };
        CHECK(testkit::run(loop, [&] { return testkit::eventually_async(5s, enough); }));
        REQUIRE(heard.size() == count);
    }

    std::vector<letter> heard;
    int refusals = 0; // so many letters are answered with 500
    http::server hook{loop.get_executor(), {},
        {{"POST", "/{provider}", [this](http::request& r) -> async::task<http::response> {
              heard.push_back({r.body, r.headers.get("crypto-pay-api-signature").value_or(""),
                  json::parse(r.body, nullptr, false)});
              co_return http::response::text(
                  refusals-- > 0 || heard.back().value.is_discarded() ? 500 : 200, "");
          }}}};
};

} // namespace

TEST_CASE("a key at YooKassa does one thing for a day, and its first answer stays")
{
    selling p;
    const auto first = p.yoo("POST", "payments", wish(), "key-1");
    CHECK(first.value["status"] == "pending");
    p.control("POST", "payments/" + first.value["id"].get<std::string>() + "/pay");
    CHECK(p.yoo("POST", "payments", wish(), "key-1").body == first.body);
    const auto other = p.yoo("POST", "payments", wish("2.00"), "key-1");
    CHECK(other.status == 400);
    CHECK(other.value["parameter"] == "Idempotence-Key");
    CHECK(p.yoo("POST", "payments", wish(), "").status == 400);
    CHECK(p.w.yookassa.payments().size() == 1);
    p.clock.advance(25h);
    CHECK(p.yoo("POST", "payments", wish("2.00"), "key-1").status == 200);
    CHECK(p.send("GET", "/yookassa/v3/me").value["code"] == "invalid_credentials");
}

TEST_CASE("YooKassa names what is wrong with a receipt")
{
    selling p;
    const auto refused = [&](auto change) {
        auto asked = wish();
        change(asked);
        const auto got = p.yoo("POST", "payments", asked);
        CHECK(got.status == 400);
        return got.value["parameter"].get<std::string>();
    };
    CHECK(refused([](json& r) { r.erase("receipt"); }) == "receipt");
    CHECK(refused([](json& r) { r["receipt"] = receipt_over("1499.99"); }) == "receipt.items");
    CHECK(refused([](json& r) { r["receipt"]["customer"] = json::object(); }) == "receipt.customer");
    CHECK(refused([](json& r) { r["receipt"]["tax_system_code"] = 7; }) == "receipt.tax_system_code");
    CHECK(
        refused([](json& r) { r["receipt"]["items"][0].erase("vat_code"); }) == "receipt.items[0].vat_code");
    CHECK(refused([](json& r) { r["amount"]["value"] = "1500.5"; }) == "amount.value");
    CHECK(p.w.yookassa.payments().empty());
}

TEST_CASE("money goes back in parts, up to what was paid, and not again")
{
    selling p;
    const auto id = p.paid();
    const auto back = [&](const std::string& sum) {
        return p.yoo(
            "POST", "refunds", {{"payment_id", id}, {"amount", rub(sum)}, {"receipt", receipt_over(sum)}});
    };
    CHECK(back("500.00").value["status"] == "succeeded");
    CHECK(back("1000.01").value["parameter"] == "amount");
    p.control("POST", "payments/" + id + "/refund", {{"amount", "999.99"}});
    CHECK(back("0.01").status == 200);
    CHECK(back("0.01").value["description"] == "Payment is already refunded");
    CHECK(p.yoo("GET", "payments/" + id).value["refunded_amount"]["value"] == "1500.00");
    CHECK(p.yoo("GET", "refunds?payment_id=" + id).value["items"].size() == 3);
}

TEST_CASE("a second receipt adds up to its settlements, and only its key keeps it single")
{
    selling p;
    const auto id = p.paid();
    auto second = receipt_over("1500.00");
    second.update({{"type", "payment"}, {"payment_id", id}, {"send", true}});
    second["settlements"].push_back({{"type", "prepayment"}, {"amount", rub("1400.00")}});
    CHECK(p.yoo("POST", "receipts", second, "key-1").value["parameter"] == "items");
    second["settlements"][0]["amount"] = rub("1500.00");
    for (const auto* key : {"key-2", "key-2", "key-3"})
        CHECK(p.yoo("POST", "receipts", second, key).value["status"] == "pending");
    CHECK(p.yoo("GET", "receipts?payment_id=" + id).value["items"].size() == 3);
    second["payment_id"] = p.yoo("POST", "payments", wish()).value["id"];
    CHECK(p.yoo("POST", "receipts", second, "key-4").value["parameter"] == "payment_id");
}

TEST_CASE("payments that nobody pays or captures end by themselves; lists go on from their cursor")
{
    selling p;
    auto later = wish();
    later["capture"] = false;
    const auto unpaid = p.yoo("POST", "payments", wish()).value["id"].get<std::string>();
    const auto held = p.paid(later), taken = p.paid(later), freed = p.paid(later);
    CHECK(p.yoo("POST", "payments/" + taken + "/capture",
               {{"amount", rub("700.00")}, {"receipt", receipt_over("700.00")}})
              .value["amount"]["value"] == "700.00");
    CHECK(
        p.yoo("POST", "payments/" + freed + "/cancel").value["cancellation_details"]["party"] == "merchant");
    p.clock.advance(2h);
    CHECK(p.yoo("GET", "payments/" + unpaid).value["cancellation_details"]["reason"] ==
          "expired_on_confirmation");
    CHECK(p.yoo("GET", "payments/" + held).value["status"] == "waiting_for_capture");

    const auto page = p.yoo("GET", "payments?limit=3").value;
    CHECK(page["items"][0]["id"] == freed);
    const auto rest = p.yoo("GET", "payments?limit=3&cursor=" + page["next_cursor"].get<std::string>()).value;
    CHECK(rest["items"].size() == 1);
    CHECK(rest["items"][0]["id"] == unpaid);
    CHECK_FALSE(rest.contains("next_cursor"));
}

TEST_CASE("Crypto Pay takes a call in any form, and names what is wrong")
{
    selling p;
    const std::vector<std::pair<std::string, std::string>> token{
        {"Crypto-Pay-API-Token", crypto_pay::crypto_pay_app::first_token}};
    auto form = token;
    form.emplace_back("Content-Type", "application/x-www-form-urlencoded");
    const auto first =
        p.send("GET", "/crypto-pay/api/createInvoice?asset=USDT&amount=2.60&payload=7", {}, token);
    CHECK(first.value["result"]["amount"] == "2.6");
    CHECK(p.send("POST", "/crypto-pay/api/createInvoice", "asset=TON&amount=1", form).value["ok"] == true);
    CHECK(p.crypto("getInvoices", {{"invoice_ids", "1,2"}}).value["result"]["items"].size() == 2);
    CHECK(p.crypto("getInvoices", {{"invoice_ids", {1, 2}}}).value["error"]["name"] == "APP_ERROR");
    CHECK(p.crypto("deleteInvoice", {{"invoice_id", 2}}).value["result"] == true);
    CHECK(p.crypto("createInvoice", {{"asset", "DOGE"}, {"amount", "1"}}).value["error"]["name"] ==
          "UNSUPPORTED_ASSET");
    CHECK(p.crypto("getme").status == 405);
    CHECK(p.send("GET", "/crypto-pay/api/getMe").status == 401);

    const auto user = p.control("POST", "telegram/users", {{"first_name", "Ann"}}).value["user"];
    const json back{{"user_id", user}, {"asset", "USDT"}, {"amount", "2.6"}, {"spend_id", "refund-7"}};
    CHECK(p.crypto("transfer", back).value["result"]["status"] == "completed");
    CHECK(p.crypto("transfer", back).status == 400);
    CHECK(p.w.crypto_pay.transfers().size() == 1);
}

TEST_CASE("a shop hears of a payment until it says 200, with the faults that were asked for")
{
    selling p;
    p.refusals = 2;
    const auto id = p.paid();
    p.hear(3);
    CHECK(p.heard[2].value["event"] == "payment.succeeded");
    CHECK(p.heard[2].value["object"]["id"] == id);
    CHECK(p.heard[2].body == p.heard[0].body);

    const auto with = [&](const std::string& kind) {
        p.heard.clear();
        const auto set =
            p.control("POST", "faults", {{"target", "yookassa"}, {"kind", "notice_" + kind}, {"count", 1}});
        REQUIRE(set.status == 201);
    };
    with("doubled");
    p.paid();
    p.hear(2);
    CHECK(p.heard[0].body == p.heard[1].body);
    with("truncated");
    p.paid();
    p.hear(2);
    CHECK(p.heard[1].body.starts_with(p.heard[0].body));
    with("forged");
    p.paid();
    p.hear(2);
    CHECK((p.heard[0].value["object"]["amount"]["value"] == "15000.00" ||
           p.heard[1].value["object"]["amount"]["value"] == "15000.00"));
    with("reordered");
    const auto first = p.paid(), second = p.paid();
    p.hear(2);
    CHECK(p.heard[0].value["object"]["id"] == second);
    CHECK(p.heard[1].value["object"]["id"] == first);
    with("lost");
    p.paid();
    const auto last = p.paid();
    p.hear(1);
    CHECK(p.heard[0].value["object"]["id"] == last);
}

TEST_CASE("Crypto Pay signs what it says with its app's token")
{
    selling p;
    p.crypto("createInvoice", {{"asset", "USDT"}, {"amount", "2.6"}, {"payload", "order 7"}});
    p.control("POST", "payments/1/pay", {{"twice", true}});
    p.hear(2);
    const auto& said = p.heard[0];
    CHECK(said.value["payload"]["payload"] == "order 7");
    const auto key = base::sha256(crypto_pay::crypto_pay_app::first_token);
    CHECK(said.signature == base::to_hex(base::hmac_sha256(key, said.body)));
    p.control("POST", "payments/1/forge");
    p.hear(3);
    CHECK(p.heard[2].signature != base::to_hex(base::hmac_sha256(key, p.heard[2].body)));
}
