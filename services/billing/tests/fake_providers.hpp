// Fake HTTP servers for the YooKassa and Crypto Pay calls that billing makes, with fault injection.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/testkit/run.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::billing::tests {

class fake_providers
{
public:
    explicit fake_providers(boost::asio::io_context& loop)
        : loop_(loop), server_(loop.get_executor(), quiet_server_settings(), routes())
    {
        testkit::run(loop_, [this] { return server_.start(); });
    }
    ~fake_providers()
    {
        testkit::run(loop_, [this] { return server_.stop(); });
    }

    std::string url() const { return "http://127.0.0.1:" + std::to_string(server_.port()); }

    // Objects as the APIs have them, by their id.
    std::map<std::string, nlohmann::json> payments, refunds, invoices;
    std::vector<nlohmann::json> transfers;
    nlohmann::json shop{
        {"account_id", "100500"}, {"status", "enabled"}, {"fiscalization_enabled", true}}; // /me
    int silent_calls = 0; // this many of the next calls take effect, but their responses are lost

    // Simulates the buyer's payment.
    void simulate_payment(const std::string& id)
    {
        if (const auto found = payments.find(id); found != payments.end()) {
            found->second["status"] = "succeeded";
            found->second["income_amount"] = {{"value", "1450.00"}, {"currency", "RUB"}};
        }
        else
            invoices.at(id)["status"] = "paid";
    }
    const nlohmann::json& find_object(const std::string& id) const
    {
        const auto found = payments.find(id);
        return found == payments.end() ? invoices.at(id) : found->second;
    }

    // A provider's webhook, signed if the provider signs them.
    struct webhook
    {
        std::string body;
        std::vector<std::pair<std::string, std::string>> headers{{"Content-Type", "application/json"}};
    };
    webhook webhook_for(const std::string& id) const
    {
        webhook out;
        if (payments.contains(id)) {
            out.body = nlohmann::json{{"type", "notification"}, {"event", "payment.succeeded"},
                {"object", payments.at(id)}}
                           .dump();
            return out;
        }
        out.body =
            nlohmann::json{{"update_id", 1}, {"update_type", "invoice_paid"}, {"payload", invoices.at(id)}}
                .dump();
        out.headers.emplace_back("crypto-pay-api-signature",
            base::to_hex(base::hmac_sha256(base::sha256(crypto_token), out.body)));
        return out;
    }

    static constexpr const char* crypto_token = "42:QWERTY";

private:
    using json = nlohmann::json;

    static http::server_settings quiet_server_settings()
    {
        http::server_settings s;
        s.access_log = false;
        return s;
    }

    std::vector<http::route> routes()
    {
        const auto route = [this](const char* method, const char* path,
                               json (fake_providers::*use)(http::request&)) {
            return http::route{
                method, path, [this, use](http::request& request) -> async::task<http::response> {
                    return respond(request, use);
                }};
        };
        return {route("GET", "/v3/me", &fake_providers::get_shop_info),
            route("POST", "/v3/payments", &fake_providers::create_payment),
            route("GET", "/v3/payments", &fake_providers::list_payments),
            route("GET", "/v3/payments/{id}", &fake_providers::get_payment),
            route("POST", "/v3/refunds", &fake_providers::create_refund),
            route("GET", "/v3/refunds", &fake_providers::list_refunds),
            route("GET", "/v3/refunds/{id}", &fake_providers::get_refund),
            route("POST", "/api/{method}", &fake_providers::handle_crypto_pay)};
    }

    async::task<http::response> respond(http::request& request, json (fake_providers::*use)(http::request&))
    {
        const auto body = (this->*use)(request);
        if (silent_calls > 0) {
            --silent_calls;
            co_return http::response::json(500, {{"type", "error"}, {"code", "internal_server_error"}});
        }
        const bool is_error = body.value("type", "") == "error";
        co_return http::response::json(is_error ? body.value("status", 400) : 200, body);
    }

    // Runs `work` once per Idempotence-Key.
    json run_idempotent(http::request& request, const std::function<json(const json&)>& work)
    {
        const auto key = request.headers.get("Idempotence-Key").value_or("");
        const auto existing = calls_.find(key);
        if (existing == calls_.end())
            return calls_.emplace(key, std::pair(request.body, work(json::parse(request.body))))
                .first->second.second;
        if (existing->second.first != request.body)
            return {{"type", "error"}, {"code", "invalid_request"}, {"parameter", "Idempotence-Key"}};
        return existing->second.second;
    }

    json get_shop_info(http::request& request)
    {
        const auto expected = "Basic " + base::to_base64("100500:live_key");
        if (request.headers.get("Authorization") != expected)
            return {{"type", "error"}, {"code", "invalid_credentials"}, {"status", 401}};
        return shop;
    }
    // Payments and refunds keep the receipt of their request in "receipt_was", which the real API does not have.
    json create_payment(http::request& request)
    {
        return run_idempotent(request, [this](const json& payload) {
            const auto id = base::to_string(base::new_uuid());
            return payments[id] = {{"id", id}, {"status", "pending"}, {"amount", payload.at("amount")},
                       {"metadata", payload.at("metadata")}, {"created_at", base::to_iso8601(base::now())},
                       {"confirmation",
                           {{"type", "redirect"}, {"confirmation_url", "https://pay.test/" + id}}},
                       {"receipt_was", payload.value("receipt", json())}};
        });
    }
    json get_payment(http::request& request)
    {
        const auto found = payments.find(request.path_parameters.at("id"));
        return found == payments.end() ? json{{"type", "error"}, {"code", "not_found"}, {"status", 404}}
                                       : found->second;
    }
    json filtered_list(const std::map<std::string, json>& all, const http::request& request, const char* by)
    {
        json out{{"type", "list"}, {"items", json::array()}};
        for (const auto& [id, object] : all)
            if (request.query.get(by).value_or(object.value(by, "")) == object.value(by, ""))
                out["items"].push_back(object);
        return out;
    }
    json list_payments(http::request& request) { return filtered_list(payments, request, "status"); }
    json get_refund(http::request& request) { return refunds.at(request.path_parameters.at("id")); }
    json list_refunds(http::request& request) { return filtered_list(refunds, request, "payment_id"); }
    json create_refund(http::request& request)
    {
        return run_idempotent(request, [this](const json& payload) -> json {
            if (!payments.contains(payload.at("payment_id")))
                return {{"type", "error"}, {"code", "not_found"}, {"status", 404}};
            auto& paid = payments.at(payload.at("payment_id"));
            const auto roubles = [](const json& j) {
                return std::stod(j.at("amount").at("value").get<std::string>());
            };
            auto left = roubles(paid);
            for (const auto& [known_id, existing] : refunds)
                left -= existing.at("payment_id") == payload.at("payment_id") ? roubles(existing) : 0;
            if (roubles(payload) > left)
                return {{"type", "error"}, {"code", "invalid_request"}};
            const auto id = base::to_string(base::new_uuid());
            paid["refunded_amount"] = payload.at("amount");
            return refunds[id] = {{"id", id}, {"payment_id", payload.at("payment_id")},
                       {"status", "succeeded"}, {"amount", payload.at("amount")},
                       {"description", payload.at("description")},
                       {"receipt_was", payload.value("receipt", json())},
                       {"receipt_registration", paid.value("receipt_registration", json())},
                       {"created_at", base::to_iso8601(base::now())}};
        });
    }

    json handle_crypto_pay(http::request& request)
    {
        if (request.headers.get("Crypto-Pay-API-Token") != crypto_token)
            return {{"type", "error"}, {"status", 401}, {"ok", false}, {"error", {{"name", "UNAUTHORIZED"}}}};
        const auto payload = json::parse(request.body);
        const auto method = request.path_parameters.at("method");
        json out{{"ok", true}, {"result", {{"items", json::array()}}}};
        if (method == "createInvoice") {
            const auto id = std::to_string(7000 + invoices.size());
            out["result"] = invoices[id] = {{"invoice_id", std::stoi(id)}, {"status", "active"},
                {"currency_type", "crypto"}, {"asset", payload.at("asset")}, {"amount", payload.at("amount")},
                {"payload", payload.at("payload")}, {"created_at", base::to_iso8601(base::now())},
                {"bot_invoice_url", "https://t.me/CryptoBot?start=" + id}};
        }
        else if (method == "getInvoices") {
            for (const auto& [id, object] : invoices)
                if (payload.value("invoice_ids", id) == id)
                    out["result"]["items"].push_back(object);
        }
        else if (method == "transfer") {
            transfers.push_back(payload);
            out["result"] = payload;
            out["result"]["transfer_id"] = transfers.size();
        }
        else if (method == "getTransfers") {
            for (const auto& object : transfers)
                if (object.at("spend_id") == payload.at("spend_id"))
                    out["result"]["items"].push_back(object);
        }
        return out;
    }

    boost::asio::io_context& loop_;
    std::map<std::string, std::pair<std::string, json>> calls_;
    http::server server_;
};

} // namespace coursegate::billing::tests
