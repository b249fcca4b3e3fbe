#include "handlers/yookassa/object_json.hpp"

#include "domain/payments/provider_formats.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using yookassa::state;

namespace {

json confirmation_json(const yookassa::payment_params& params)
{
    json out{{"type", params.confirmation}};
    if (!params.return_url.empty())
        out["return_url"] = params.return_url;
    if (params.confirmation == "redirect" || params.confirmation == "mobile_application")
        out["confirmation_url"] = params.pay_url;
    else if (params.confirmation == "qr")
        out["confirmation_data"] = params.pay_url;
    else if (params.confirmation == "embedded")
        out["confirmation_token"] = "ct-" + params.pay_url.substr(params.pay_url.rfind('/') + 1);
    return out;
}

json bank_card_json(const yookassa::payment& payment)
{
    const bool is_saved = payment.params.saves_method || !payment.params.saved_method.empty();
    return json{{"type", "bank_card"},
        {"id", payment.params.saved_method.empty() ? payment.id : payment.params.saved_method},
        {"saved", is_saved}, {"status", is_saved ? "active" : "inactive"}, {"title", "Bank card *4444"},
        {"card", {{"first6", "555555"}, {"last4", "4444"}, {"expiry_year", "2030"}, {"expiry_month", "12"},
                     {"card_type", "MasterCard"}, {"issuer_country", "US"}}}};
}

// The receipt's registration status at the tax office.
std::string registration_status(state status)
{
    return std::string(base::name_of(status == state::waiting_for_capture ? state::pending : status));
}

} // namespace

json rouble_amount_json(std::int64_t kopecks)
{
    return json{{"value", format_decimal(kopecks, rouble_digits)}, {"currency", "RUB"}};
}

json json_of(const yookassa::payment& payment, const yookassa::shop& shop)
{
    const bool is_paid = payment.paid_at.has_value();
    const bool is_done = payment.state == state::succeeded;
    json out{{"id", payment.id}, {"status", base::name_of(payment.state)},
        {"amount", rouble_amount_json(payment.amount)}};
    if (is_done)
        out["income_amount"] = rouble_amount_json(payment.amount - payment.amount * 35 / 1000);
    if (!payment.params.description.empty())
        out["description"] = payment.params.description;
    out["recipient"] = json{{"account_id", payment.shop}, {"gateway_id", "100700"}};
    if (is_paid)
        out["payment_method"] = bank_card_json(payment);
    if (payment.captured_at)
        out["captured_at"] = to_iso8601_millis(*payment.captured_at);
    out["created_at"] = to_iso8601_millis(payment.created_at);
    if (payment.state == state::waiting_for_capture)
        out["expires_at"] = to_iso8601_millis(payment.expires_at);
    if (payment.state == state::pending)
        out["confirmation"] = confirmation_json(payment.params);
    out["test"] = shop.secret_key.starts_with("test_");
    if (is_done)
        out["refunded_amount"] = rouble_amount_json(payment.refunded);
    out["paid"] = is_paid;
    out["refundable"] = is_done && payment.refunded < payment.amount;
    if (!payment.params.items.empty())
        out["receipt_registration"] = registration_status(payment.state);
    out["metadata"] = json::object();
    for (const auto& [name, value] : payment.params.metadata)
        out["metadata"][name] = value;
    if (payment.state == state::canceled)
        out["cancellation_details"] = json{{"party", payment.canceled_by}, {"reason", payment.cancel_reason}};
    if (is_paid)
        out["authorization_details"] =
            json{{"rrn", "603668680243"}, {"auth_code", "000000"}, {"three_d_secure", {{"applied", true}}}};
    return out;
}

json json_of(const yookassa::refund& refund)
{
    json out{{"id", refund.id}, {"payment_id", refund.payment}, {"status", base::name_of(refund.state)},
        {"created_at", to_iso8601_millis(refund.created_at)}, {"amount", rouble_amount_json(refund.amount)}};
    if (!refund.description.empty())
        out["description"] = refund.description;
    if (!refund.items.empty())
        out["receipt_registration"] = registration_status(refund.state);
    if (refund.state == state::canceled)
        out["cancellation_details"] = json{{"party", "yoo_money"}, {"reason", refund.cancel_reason}};
    return out;
}

json json_of(const yookassa::receipt& receipt)
{
    json out{{"id", receipt.id}, {"type", receipt.refund.empty() ? "payment" : "refund"},
        {"payment_id", receipt.payment}};
    if (!receipt.refund.empty())
        out["refund_id"] = receipt.refund;
    out["status"] = base::name_of(state::succeeded);
    for (const auto& i : receipt.items)
        out["items"].push_back(
            {{"description", i.description}, {"quantity", static_cast<double>(i.thousandths) / 1000},
                {"amount", rouble_amount_json(i.price)}, {"vat_code", i.vat_code},
                {"payment_mode", i.payment_mode}, {"payment_subject", i.payment_subject}});
    for (const auto& [type, amount] : receipt.settlements)
        out["settlements"].push_back({{"type", type}, {"amount", rouble_amount_json(amount)}});
    return out;
}

} // namespace coursegate::sandbox
