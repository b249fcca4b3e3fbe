#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

struct stars_fixture : sandbox_fixture
{
    stars_fixture()
    {
        for (const auto user_id : {ann, bob})
            call_control("POST", "telegram/users", {{"user", user_id}, {"first_name", "Ann"}});
    }

    json invoice_body(json changes = json::object())
    {
        json out{{"title", "Drawing"}, {"description", "Drawing from life"}, {"payload", "order-1"},
            {"provider_token", ""}, {"currency", "XTR"},
            {"prices", json::array({{{"label", "Drawing"}, {"amount", 250}}})}};
        out.update(changes);
        return out;
    }
    std::string error_of(const std::string& method, const json& body)
    {
        const auto response = call_bot(method, body);
        CHECK(response.status == response.value.value("error_code", 200));
        return response.value.value("description", "");
    }
    // The bot's next update, with its type.
    json next_update()
    {
        clock.advance(1s);
        auto u = call_bot("getUpdates", {{"offset", update_offset}}).value.at("result").at(0);
        update_offset = u.at("update_id").get<std::int64_t>() + 1;
        return u;
    }
    std::string pay(std::int64_t user_id, const std::string& link)
    {
        return call_control("POST", "telegram/pay", {{"user", user_id}, {"invoice", link}})
            .value.at("checkout");
    }
    json fetch_checkout(const std::string& id)
    {
        return call_control("GET", "telegram/checkouts/" + id).value;
    }

    std::int64_t update_offset = 0;
};

} // namespace

TEST_CASE("a person pays an invoice once the bot agrees, and gets the Stars back")
{
    stars_fixture sandbox;
    const std::string link = sandbox.call_bot("createInvoiceLink", sandbox.invoice_body()).value.at("result");
    CHECK_THAT(link, Catch::Contains("/$"));
    const auto id = sandbox.pay(ann, link);
    const auto query = sandbox.next_update().at("pre_checkout_query");
    CHECK(query.at("from").at("id") == ann);
    CHECK(query.at("invoice_payload") == "order-1");
    CHECK(query.at("total_amount") == 250);
    CHECK(sandbox.fetch_checkout(id).at("state") == "pending");
    CHECK(
        sandbox.call_bot("answerPreCheckoutQuery", {{"pre_checkout_query_id", query.at("id")}, {"ok", true}})
            .value.at("result") == true);
    CHECK(sandbox.fetch_checkout(id).at("state") == "paid");
    const auto paid = sandbox.next_update().at("message").at("successful_payment");
    CHECK(paid.at("total_amount") == 250);
    CHECK(sandbox.call_bot("getMyStarBalance", json::object()).value.at("result").at("amount") == 250);

    json refund{{"user_id", bob}, {"telegram_payment_charge_id", paid.at("telegram_payment_charge_id")}};
    CHECK(sandbox.error_of("refundStarPayment", refund) == "Bad Request: USER_ID_INVALID");
    refund["user_id"] = ann;
    CHECK(sandbox.error_of("refundStarPayment", refund).empty());
    CHECK(sandbox.error_of("refundStarPayment", refund) == "Bad Request: CHARGE_ALREADY_REFUNDED");
    CHECK(sandbox.next_update().at("message").at("refunded_payment").at("invoice_payload") == "order-1");

    const auto all =
        sandbox.call_bot("getStarTransactions", json::object()).value.at("result").at("transactions");
    REQUIRE(all.size() == 2);
    CHECK(all[0].at("source").at("invoice_payload") == "order-1"); // the oldest first
    CHECK(all[1].at("receiver").at("user").at("id") == ann);
    CHECK(all[0].at("id") == all[1].at("id"));
    CHECK(sandbox.call_bot("getStarTransactions", {{"offset", 1}})
              .value.at("result")
              .at("transactions")
              .size() == 1);
}

TEST_CASE("nothing is paid when the bot declines, or does not answer within ten seconds")
{
    stars_fixture sandbox;
    const std::string link = sandbox.call_bot("createInvoiceLink", sandbox.invoice_body()).value.at("result");
    const auto refused = sandbox.pay(ann, link);
    json rejection{
        {"pre_checkout_query_id", sandbox.next_update().at("pre_checkout_query").at("id")}, {"ok", false}};
    CHECK_FALSE(sandbox.error_of("answerPreCheckoutQuery", rejection).empty()); // without a reason
    rejection["error_message"] = "Sold out.";
    CHECK(sandbox.error_of("answerPreCheckoutQuery", rejection).empty());
    CHECK(sandbox.fetch_checkout(refused).at("error") == "Sold out.");

    const auto late = sandbox.pay(bob, link);
    const auto id = sandbox.next_update().at("pre_checkout_query").at("id");
    sandbox.clock.advance(10s);
    CHECK_THAT(sandbox.error_of("answerPreCheckoutQuery", {{"pre_checkout_query_id", id}, {"ok", true}}),
        Catch::Contains("query is too old"));
    CHECK(sandbox.fetch_checkout(late).at("state") == "pending");
    CHECK(sandbox.call_bot("getMyStarBalance", json::object()).value.at("result").at("amount") == 0);
}

TEST_CASE("an invoice in a chat has a button to pay, and a wrong one is rejected")
{
    stars_fixture sandbox;
    sandbox.call_control("POST", "telegram/send", {{"user", ann}, {"text", "/start"}});
    auto params = sandbox.invoice_body({{"chat_id", ann}});
    const auto sent = sandbox.call_bot("sendInvoice", params).value.at("result");
    CHECK(sent.at("invoice").at("total_amount") == 250);
    CHECK(sent.at("reply_markup").at("inline_keyboard")[0][0].at("pay") == true);
    const auto pressed = sandbox.call_control(
        "POST", "telegram/press", {{"user", ann}, {"message", sent.at("message_id")}, {"row", 0}});
    CHECK(sandbox.call_control("GET", "telegram/invoices/" + pressed.value.at("invoice").get<std::string>())
              .value.at("title") == "Drawing");

    const auto two = json::array({{{"label", "a"}, {"amount", 1}}, {{"label", "b"}, {"amount", 1}}});
    CHECK(sandbox.error_of("createInvoiceLink", sandbox.invoice_body({{"prices", two}})) ==
          "Bad Request: STARS_INVOICE_INVALID");
    CHECK(sandbox.error_of("createInvoiceLink", sandbox.invoice_body({{"title", std::string(33, 'a')}})) ==
          "Bad Request: STARS_INVOICE_INVALID");
    CHECK(sandbox.error_of("createInvoiceLink", sandbox.invoice_body({{"payload", std::string(129, 'a')}})) ==
          "Bad Request: INVOICE_PAYLOAD_INVALID");
    CHECK(sandbox.error_of("createInvoiceLink",
              sandbox.invoice_body({{"prices", json::array({{{"label", "a"}, {"amount", 0}}})}})) ==
          "Bad Request: CURRENCY_TOTAL_AMOUNT_INVALID");
    const json pays{{"inline_keyboard", json::array({json::array({{{"text", "Pay"}, {"pay", true}}})})}};
    CHECK(sandbox.error_of("sendMessage", {{"chat_id", ann}, {"text", "Pay"}, {"reply_markup", pays}}) ==
          "Bad Request: BUTTON_TYPE_INVALID");
}

TEST_CASE("a bot sees and buys only the gifts that Telegram sells to it", "[gifts]")
{
    stars_fixture sandbox;
    sandbox.call_control("POST", "telegram/send", {{"user", ann}, {"text", "/start"}});
    sandbox.call_control("POST", "telegram/channels", {{"username", "school"}});
    sandbox.call_control("PUT", "telegram/balance", {{"stars", 100}});
    const auto offer = [&](const json& fields) {
        return sandbox.call_control("PUT", "telegram/gifts/7", fields).status;
    };
    const auto last = [&] {
        return sandbox.call_bot("getAvailableGifts").value.at("result").at("gifts").back();
    };
    const auto buy = [&](json extra_fields = json::object()) {
        extra_fields.update({{"user_id", ann}, {"gift_id", "7"}});
        return sandbox.error_of("sendGift", extra_fields);
    };
    offer({{"stars", 10}, {"total", 3}, {"per_user_limit", 2}, {"upgrade_stars", 5}});
    CHECK(last().at("personal_remaining_count") == 2);
    CHECK(buy({{"chat_id", "@school"}}) == "Bad Request: STARGIFT_PEER_INVALID");
    CHECK(buy({{"text", std::string(129, 'a')}}) == "Bad Request: MESSAGE_TOO_LONG");
    CHECK(buy({{"text", "<b>Hi</b>"}, {"text_parse_mode", "HTML"}, {"pay_for_upgrade", true}}).empty());
    CHECK(sandbox.call_control("GET", "telegram/chat?user=7000000001")
              .value["messages"]
              .back()["gift"]["text"] == "Hi");
    CHECK(last().at("remaining_count") == 2);
    CHECK(offer({{"hidden_as", "sale"}}) == 400);
    offer({{"hidden_as", "auction"}});
    CHECK(last().at("id") != "7");
    CHECK(buy() == "Bad Request: STARGIFT_INVALID");
    offer({{"hidden_as", ""}});

    sandbox.call_control("POST", "faults", {{"target", "telegram"}, {"kind", "drop_late"}, {"count", 1}});
    CHECK_FALSE(sandbox.call_bot("sendGift", {{"user_id", ann}, {"gift_id", "7"}}).arrived);
    sandbox.clock.advance(119s);
    CHECK(sandbox.call_bot("getMyStarBalance").value.at("result").at("amount") == 85);
    sandbox.clock.advance(1s);
    const auto paid =
        sandbox.call_bot("getStarTransactions", {{"offset", 1}}).value.at("result").at("transactions").at(0);
    CHECK(paid.at("receiver").at("transaction_type") == "gift_purchase");
    CHECK(paid.at("amount") == 10);
    CHECK(last().at("id") != "7");
    CHECK(buy() == "Bad Request: STARGIFT_USER_USAGE_LIMITED");
    offer({{"per_user_limit", 0}, {"remaining", 0}});
    CHECK(buy() == "Bad Request: STARGIFT_USAGE_LIMITED");
}
