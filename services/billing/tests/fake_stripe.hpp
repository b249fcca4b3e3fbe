// A fake HTTP server for the Stripe calls that billing makes, with fault injection. The sandbox has the full
// simulation.
#pragma once

#include "tests/fake_providers.hpp"

namespace coursegate::billing::tests {

class fake_stripe
{
public:
    using json = nlohmann::json;

    explicit fake_stripe(boost::asio::io_context& loop)
        : loop_(loop), server_(loop.get_executor(), quiet_server_settings(), routes())
    {
        testkit::run(loop_, [this] { return server_.start(); });
    }
    ~fake_stripe()
    {
        testkit::run(loop_, [this] { return server_.stop(); });
    }

    std::string url() const { return "http://127.0.0.1:" + std::to_string(server_.port()); }

    std::map<std::string, json> objects; // sessions, refunds and disputes, by id
    int broken_calls = 0; // this many of the next POSTs take effect, and their keys return 500 forever

    // The buyer pays; the PaymentIntent's id.
    std::string simulate_payment(const std::string& session)
    {
        const auto intent = "pi_" + session;
        objects.at(session).update(
            {{"status", "complete"}, {"payment_status", "paid"}, {"payment_intent", intent}});
        return intent;
    }
    // A "refund" or a "dispute"; its id.
    std::string add_refund_or_dispute(
        const std::string& kind, const std::string& intent, std::int64_t cents, const std::string& status)
    {
        const auto id = kind + "_" + std::to_string(objects.size());
        objects[id] = {{"id", id}, {"object", kind}, {"payment_intent", intent}, {"amount", cents},
            {"currency", "usd"}, {"status", status}};
        return id;
    }
    fake_providers::webhook webhook_for(
        const std::string& event, const std::string& id, const std::string& secret = signing_secret) const
    {
        json body{{"type", event}};
        body["data"]["object"] = objects.at(id);
        fake_providers::webhook out;
        out.body = body.dump(2);
        const auto time =
            std::to_string(std::chrono::floor<std::chrono::seconds>(base::now().time_since_epoch()).count());
        out.headers.emplace_back("Stripe-Signature",
            "t=" + time + ",v1=" + base::to_hex(base::hmac_sha256(secret, time + "." + out.body)));
        return out;
    }

    static constexpr const char* key = "sk_live_key";
    static constexpr const char* signing_secret = "whsec_test";

private:
    static http::server_settings quiet_server_settings()
    {
        http::server_settings s;
        s.access_log = false;
        return s;
    }

    std::vector<http::route> routes()
    {
        const auto handler = [this](http::request& request) -> async::task<http::response> {
            co_return respond(request);
        };
        std::vector<http::route> out;
        for (const auto* path :
            {"/checkout/sessions", "/checkout/sessions/{id}", "/payment_intents", "/refunds", "/disputes"})
            for (const auto* method : {"GET", "POST"})
                out.push_back({method, path, handler});
        return out;
    }

    http::response respond(const http::request& request)
    {
        if (request.headers.get("Authorization") != std::string("Bearer ") + key)
            return http::response::json(401, json::object());
        if (request.method == "GET")
            return http::response::json(200, request.path_parameters.contains("id")
                                                 ? objects.at(request.path_parameters.at("id"))
                                                 : list_objects(request));
        const auto [call, is_new] = calls_.try_emplace(request.headers.get("Idempotency-Key").value());
        if (is_new) {
            const auto form = http::query::parse(request.body);
            call->second = request.path == "/refunds" ? create_refund(form) : create_session(form);
            if (broken_calls > 0) {
                --broken_calls;
                call->second = nullptr;
            }
        }
        const auto& stored = call->second;
        return http::response::json(stored.is_null() ? 500 : stored.contains("error") ? 400 : 200, stored);
    }

    json list_objects(const http::request& request) const
    {
        json out{{"data", json::array()}, {"has_more", false}};
        if (request.path == "/payment_intents") // the sandbox has renewals
            return out;
        const auto kind = request.path == "/refunds"    ? "refund"
                          : request.path == "/disputes" ? "dispute"
                                                        : "checkout.session";
        const auto intent = request.query.get("payment_intent");
        for (const auto& [id, object] : objects)
            if (object.at("object") == kind && (!intent || object.value("payment_intent", "") == *intent))
                out["data"].push_back(object);
        return out;
    }

    json create_session(const http::query& form)
    {
        const auto id = "cs_" + std::to_string(objects.size());
        return objects[id] = {{"id", id}, {"object", "checkout.session"}, {"status", "open"},
                   {"payment_status", "unpaid"}, {"url", "https://checkout.test/" + id},
                   {"client_reference_id", form.get("client_reference_id").value()},
                   {"amount_total", std::stoll(form.get("line_items[0][price_data][unit_amount]").value())},
                   {"currency", form.get("line_items[0][price_data][currency]").value()}};
    }

    json create_refund(const http::query& form)
    {
        const auto intent = form.get("payment_intent").value();
        const auto cents = std::stoll(form.get("amount").value());
        auto left = objects.at(intent.substr(3)).at("amount_total").get<std::int64_t>();
        for (const auto& [id, object] : objects)
            if (object.at("object") == "refund" && object.at("payment_intent") == intent)
                left -= object.at("amount").get<std::int64_t>();
        json refusal;
        refusal["error"]["code"] = left == 0 ? "charge_already_refunded" : "amount_too_large";
        if (cents > left)
            return refusal;
        auto& created = objects.at(add_refund_or_dispute("refund", intent, cents, "succeeded"));
        created["metadata"]["refund"] = form.get("metadata[refund]").value();
        return created;
    }

    boost::asio::io_context& loop_;
    std::map<std::string, json> calls_; // the responses by key; null: 500
    http::server server_;
};

} // namespace coursegate::billing::tests
