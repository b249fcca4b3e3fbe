#include "clients/crypto_pay.hpp"

#include "clients/lenient_json_readers.hpp"
#include "clients/receipt_issuer_validation.hpp"
#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::billing {
namespace {

constexpr std::chrono::seconds crypto_pay_timeout{10};
constexpr std::int64_t max_invoice_seconds =
    2'678'400; // 31 days, Crypto Pay's longest lifetime of an invoice
constexpr int invoices_per_page = 1000;
constexpr std::chrono::minutes crypto_pay_clock_skew{5};

base::time_point invoice_created_at(const nlohmann::json& invoice)
{
    const auto created_at = base::parse_iso8601(fields::json_text(invoice, "created_at"));
    return created_at.has_value() ? *created_at : base::time_point{};
}

payment_response parse_invoice(const nlohmann::json& invoice)
{
    payment_response out;
    const auto status = fields::json_text(invoice, "status");
    if (status == "paid") // provider's word
        out.transition = payment_trigger::succeeded;
    else if (status == "expired") // provider's word
        out.transition = payment_trigger::cancelled;
    else if (status == "active") // provider's word
        out.transition = payment_trigger::accepted;
    else {
        out.is_known = false;
        return out;
    }
    out.provider_object_id = fields::json_text(invoice, "invoice_id");
    out.pay_url = fields::json_safe_url(invoice, "bot_invoice_url");
    out.amount =
        fields::parse_amount(fields::json_text(invoice, "amount"), fields::json_text(invoice, "asset"));
    out.reference = fields::json_text(invoice, "payload");
    const auto fee = fields::parse_amount(
        fields::json_text(invoice, "fee_amount"), fields::json_text(invoice, "fee_asset"));
    if (out.amount && fee && fee->currency == out.amount->currency && fee->parts > 0)
        out.fee = fee;
    return out;
}

nlohmann::json invoice_request_json(const payment_request& request)
{
    const auto seconds_left =
        std::chrono::duration_cast<std::chrono::seconds>(request.expires_at - base::now()).count();
    return {{"currency_type", "crypto"}, {"asset", to_string(request.amount.currency)},
        {"amount", to_decimal_string(request.amount)},
        {"description", fields::truncate_utf8(title_with_quantity(request.title, request.quantity), 1024)},
        {"payload", request.reference()}, {"paid_btn_name", "callback"}, {"paid_btn_url", request.return_url},
        {"allow_comments", false},
        {"expires_in", std::clamp<std::int64_t>(seconds_left, 60, max_invoice_seconds)}};
}

// Crypto Pay may leave spend_id out of a transfer, so the recipient and the amount are compared too.
bool matches_refund(const nlohmann::json& transfer, const refund_request& request)
{
    const auto key = fields::json_text(transfer, "spend_id");
    return (key.empty() || key == base::to_string(request.provider_idempotency_key)) &&
           fields::json_text(transfer, "user_id") ==
               std::to_string(request.payment.telegram_id.value_or(0)) &&
           fields::parse_amount(
               fields::json_text(transfer, "amount"), fields::json_text(transfer, "asset")) == request.amount;
}

refund_response completed_refund(const nlohmann::json& transfer)
{
    refund_response out;
    out.transition = refund_trigger::returned;
    out.provider_object_id = fields::json_text(transfer, "transfer_id");
    return out;
}

} // namespace

crypto_pay::crypto_pay(http::client& web, std::string url) : web_(web), url_(std::move(url)) {}

async::task<provider_reply> crypto_pay::call_api(
    const provider_account& account, std::string method, nlohmann::json parameters)
{
    http::client_request request;
    request.method = "POST";
    request.url = url_ + "/" + method;
    request.body = fields::serialize_json(parameters);
    request.headers.set("Content-Type", "application/json");
    request.headers.set("Crypto-Pay-API-Token", account.secret.expose());
    request.deadline = crypto_pay_timeout;
    request.upstream = "crypto-pay";
    auto http_result = co_await web_.send(std::move(request));
    auto out = parse_provider_reply(std::move(http_result), "crypto_pay");
    if (auto error_code = fields::json_text(fields::json_member(out.body, "error"), "name");
        !error_code.empty())
        out.problem = std::move(error_code);
    if (out.is_ok() && fields::json_member(out.body, "ok") != true)
        out.status = 0;
    if (out.is_ok()) {
        auto result = fields::json_member(out.body, "result");
        out.body = std::move(result);
    }
    co_return out;
}

async::task<account_mode> crypto_pay::verify_account(const provider_account& account)
{
    using texts::msg;
    site::validate_key(account.secret.expose(), "secret");
    validate_receipt_issuer(account);
    auto no_params = nlohmann::json::object();
    const auto me = co_await call_api(account, "getMe", std::move(no_params));
    if (me.is_auth_error())
        throw validation_error("secret", msg("Crypto Pay does not recognize this token."));
    if (!me.is_ok())
        throw base::dependency_down("Crypto Pay did not respond: " + me.problem);
    co_return account_mode{
        .is_test = fields::json_text(me.body, "payment_processing_bot_username") == "CryptoTestnetBot"};
}

async::task<payment_response> crypto_pay::create_payment(
    const provider_account& account, const payment_request& request)
{
    // On a retry, look for an invoice that the earlier call has created. The list has the newest invoices first.
    for (int offset = 0; request.is_retry; offset += invoices_per_page) {
        nlohmann::json params{{"offset", offset}, {"count", invoices_per_page}};
        const auto reply = co_await call_api(account, "getInvoices", std::move(params));
        if (!reply.is_ok())
            co_return unknown_outcome_response<payment_response>(reply);
        const auto& items = fields::json_member(reply.body, "items");
        for (const auto& invoice : items)
            if (fields::json_text(invoice, "payload") == request.reference())
                co_return parse_invoice(invoice);
        if (items.size() < invoices_per_page ||
            invoice_created_at(items.back()) < request.first_asked_at - crypto_pay_clock_skew)
            break;
    }
    auto payload = invoice_request_json(request);
    const auto reply = co_await call_api(account, "createInvoice", std::move(payload));
    if (reply.is_ok())
        co_return parse_invoice(reply.body);
    auto out = unknown_outcome_response<payment_response>(reply);
    if (reply.is_rejected()) {
        out.is_known = true;
        out.transition = payment_trigger::refused;
    }
    co_return out;
}

async::task<payment_response> crypto_pay::fetch_payment(
    const provider_account& account, const payment_request& request)
{
    nlohmann::json params{{"invoice_ids", request.provider_object_id}};
    const auto reply = co_await call_api(account, "getInvoices", std::move(params));
    if (reply.is_ok())
        for (const auto& invoice : fields::json_member(reply.body, "items"))
            if (fields::json_text(invoice, "invoice_id") == request.provider_object_id)
                co_return parse_invoice(invoice);
    co_return unknown_outcome_response<payment_response>(reply);
}

async::task<refund_response> crypto_pay::find_refund(
    const provider_account& account, const refund_request& request)
{
    nlohmann::json params{{"spend_id", base::to_string(request.provider_idempotency_key)}};
    const auto reply = co_await call_api(account, "getTransfers", std::move(params));
    if (!reply.is_ok())
        co_return unknown_outcome_response<refund_response>(reply);
    for (const auto& transfer : fields::json_member(reply.body, "items"))
        if (matches_refund(transfer, request))
            co_return completed_refund(transfer);
    refund_response out;
    co_return out;
}

async::task<refund_response> crypto_pay::refund(
    const provider_account& account, const refund_request& request)
{
    refund_response out;
    if (!request.payment.telegram_id) {
        out.transition = refund_trigger::refused;
        out.detail = manual_refund_detail;
        co_return out;
    }
    if (request.is_retry) {
        out = co_await find_refund(account, request);
        if (!out.is_known || out.transition)
            co_return out;
    }
    nlohmann::json payload{{"user_id", *request.payment.telegram_id},
        {"asset", to_string(request.amount.currency)}, {"amount", to_decimal_string(request.amount)},
        {"spend_id", base::to_string(request.provider_idempotency_key)},
        {"comment", "#" + std::to_string(request.payment.order_number)}};
    const auto reply = co_await call_api(account, "transfer", std::move(payload));
    if (reply.is_ok())
        co_return completed_refund(reply.body);
    if (!reply.is_rejected() || reply.is_auth_error())
        co_return unknown_outcome_response<refund_response>(reply);
    // Crypto Pay accepts a spend_id only once. An earlier call may have arrived after our search, so search
    // again.
    out = co_await find_refund(account, request);
    if (!out.is_known || out.transition)
        co_return out;
    out.transition = refund_trigger::refused;
    out.detail = reply.problem;
    co_return out;
}

std::optional<webhook_event> crypto_pay::parse_webhook(
    const provider_account& account, const webhook_request& request) const
{
    const auto signature = base::to_lower(request.headers.get("crypto-pay-api-signature").value_or(""));
    const auto expected_signature =
        base::to_hex(base::hmac_sha256(base::sha256(account.secret.expose()), request.body));
    if (account.secret.empty() || !base::equal_in_constant_time(signature, expected_signature))
        return std::nullopt;
    const auto body = nlohmann::json::parse(request.body, nullptr, false);
    webhook_event out;
    if (fields::json_text(body, "update_type") == "invoice_paid") {
        const auto& invoice = fields::json_member(body, "payload");
        out.provider_object_id = fields::json_text(invoice, "invoice_id");
        out.reference = fields::json_text(invoice, "payload");
    }
    return out;
}

async::task<transaction_page> crypto_pay::list_transactions(
    const provider_account& account, base::time_point since, const std::string& from)
{
    const int offset = from.empty() ? 0 : std::stoi(from);
    nlohmann::json params{{"status", "paid"}, {"offset", offset}, {"count", invoices_per_page}};
    const auto reply = co_await call_api(account, "getInvoices", std::move(params));
    if (!reply.is_ok())
        throw base::dependency_down("could not list Crypto Pay invoices: " + reply.problem);
    const auto& items = fields::json_member(reply.body, "items");
    transaction_page out;
    bool is_older = false;
    for (const auto& invoice : items) {
        const auto created_at = invoice_created_at(invoice);
        is_older = created_at < since;
        if (!is_older)
            out.payments.push_back({fields::json_text(invoice, "invoice_id"),
                fields::json_text(invoice, "payload"), payment_state::succeeded,
                fields::parse_amount(
                    fields::json_text(invoice, "amount"), fields::json_text(invoice, "asset")),
                created_at});
    }
    if (!is_older && items.size() == invoices_per_page)
        out.next = std::to_string(offset + invoices_per_page);
    co_return out;
}

} // namespace coursegate::billing
