#include "clients/crypto_pay.hpp"
#include "clients/stripe.hpp"
#include "domain/payment_limits.hpp"
#include "domain/poll_backoff.hpp"

#include "coursegate/base/encoding.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::billing;

TEST_CASE("Crypto Pay's signature is verified against the raw body")
{
    boost::asio::io_context loop;
    http::client web(loop.get_executor());
    const crypto_pay provider(web, "http://127.0.0.1");
    provider_account account;
    account.secret = base::secret("42:QWERTY");
    const std::string body =
        R"({"update_id":1,"update_type":"invoice_paid","request_date":"2026-01-01T00:00:00.000Z","payload":{"invoice_id":7,"status":"paid"}})";
    http::headers headers;
    const auto received = [&](const std::string& text) {
        return provider.parse_webhook(account, {headers, text, ""});
    };
    CHECK_FALSE(received(body)); // not signed
    headers.set(
        "crypto-pay-api-signature", "0572d420109ee169481976fca18c6abdc29a877d117d9ab0c688ef96afc07827");
    REQUIRE(received(body));
    CHECK(received(body)->provider_object_id == "7");
    CHECK_FALSE(received(body + " "));
    CHECK_FALSE(received(""));
}

TEST_CASE("Stripe's signature covers the timestamp and the body, and is valid for five minutes")
{
    const std::string body = R"({"id":"evt_1","object":"event","type":"checkout.session.completed"})";
    // Computed with Stripe's own library for Node.js.
    const std::string valid_signature = "670e223f19f12fb09ef0441261722546140dc296175e11939853a461c6642659";
    const auto is_accepted = [&](const std::string& header, const std::string& text, int age = 0,
                                 const char* secret = "whsec_test") {
        return is_signed_by_stripe(
            header, text, base::secret(secret), base::time_point(std::chrono::seconds(1'700'000'000 + age)));
    };
    const auto header = "t=1700000000,v1=" + valid_signature;
    CHECK(is_accepted(header, body, 300));
    CHECK(is_accepted("t=1700000000,v1=00,v1=" + valid_signature + ",v0=00", body));
    CHECK_FALSE(is_accepted(header, body, 301));
    CHECK_FALSE(is_accepted(header, body + " "));
    CHECK_FALSE(is_accepted(header, body, 0, "whsec_other"));
    for (const auto& other : {"t=1700000001,v1=" + valid_signature, "t=1700000000,v0=" + valid_signature,
             "v1=" + valid_signature, std::string(",")})
        CHECK_FALSE(is_accepted(other, body));
    // Anybody can sign with no secret.
    CHECK_FALSE(is_accepted(
        "t=1700000000,v1=" + base::to_hex(base::hmac_sha256("", "1700000000." + body)), body, 0, ""));
}

TEST_CASE("a payment method accepts its minimum and maximum, and nothing beyond")
{
    CHECK_FALSE(is_within_limits(provider_kind::yookassa, {99, currency::rub}));
    CHECK(is_within_limits(provider_kind::yookassa, {100, currency::rub}));
    CHECK_FALSE(is_within_limits(provider_kind::stripe, {49, currency::eur}));
    CHECK(is_within_limits(provider_kind::stripe, {99'999'999, currency::usd}));
    CHECK_FALSE(is_within_limits(provider_kind::stripe, {100'000'000, currency::usd}));
    CHECK(is_within_limits(provider_kind::transfer, {1, currency::rub}));
}

TEST_CASE("the poll interval stays under a minute while a buyer may pay")
{
    using namespace std::chrono_literals;
    CHECK(next_poll_delay(1, /*is_buyer_waiting=*/true) == 2s);
    CHECK(next_poll_delay(1000, /*is_buyer_waiting=*/true) <= 60s);
    CHECK(next_poll_delay(1000, /*is_buyer_waiting=*/false) == 1h);
}
