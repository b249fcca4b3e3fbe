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

json bank_card_json(const yookassa::payment& p)
{
    const bool is_saved = p.params.saves_method || !p.params.saved_method.empty();
    return json{{"type", "bank_card"}, {"id", p.params.saved_method.empty() ? p.id : p.params.saved_method},
        {"saved", is_saved}, {"status", is_saved ? "active" : "inactive"}, {"title", "Bank card *4444"},
        {"card", {{"first6", "555555"}, {"last4", "4444"}, {"expiry_year", "2030"}, {"expiry_month", "12"},
                     {"card_type", "MasterCard"}, {"issuer_country", "US"}}}};
}

// The receipt's registration status at the tax office.
std::string registration_status(state s)
{
    return std::string(base::name_of(s == state::waiting_for_capture ? state::pending : s));
}

} // namespace

json rouble_amount_json(std::int64_t kopecks)
{
    return json{{"value", format_decimal(kopecks, rouble_digits)}, {"currency", "RUB"}};
}

json json_of(const yookassa::payment& p, const yookassa::shop& s)
{
    const bool is_paid = p.paid_at.has_value();
    const bool is_done = p.state == state::succeeded;
    json out{{"id", p.id}, {"status", base::name_of(p.state)}, {"amount", rouble_amount_json(p.amount)}};
    if (is_done)
        out["income_amount"] = rouble_amount_json(p.amount - p.amount * 35 / 1000);
    if (!p.params.description.empty())
        out["description"] = p.params.description;
    out["recipient"] = json{{"account_id", p.shop}, {"gateway_id", "100700"}};
    if (is_paid)
        out["payment_method"] = bank_card_json(p);
    if (p.captured_at)
        out["captured_at"] = to_iso8601_millis(*p.captured_at);
    out["created_at"] = to_iso8601_millis(p.created_at);
    if (p.state == state::waiting_for_capture)
        out["expires_at"] = to_iso8601_millis(p.expires_at);
    if (p.state == state::pending)
        out["confirmation"] = confirmation_json(p.params);
    out["test"] = s.secret_key.starts_with("test_");
    if (is_done)
        out["refunded_amount"] = rouble_amount_json(p.refunded);
    out["paid"] = is_paid;
    out["refundable"] = is_done && p.refunded < p.amount;
    if (!p.params.items.empty())
        out["receipt_registration"] = registration_status(p.state);
    out["metadata"] = json::object();
    for (const auto& [name, value] : p.params.metadata)
        out["metadata"][name] = value;
    if (p.state == state::canceled)
        out["cancellation_details"] = json{{"party", p.canceled_by}, {"reason", p.cancel_reason}};
    if (is_paid)
        out["authorization_details"] =
            json{{"rrn", "603668680243"}, {"auth_code", "000000"}, {"three_d_secure", {{"applied", true}}}};
    return out;
}

json json_of(const yookassa::refund& r)
{
    json out{{"id", r.id}, {"payment_id", r.payment}, {"status", base::name_of(r.state)},
        {"created_at", to_iso8601_millis(r.created_at)}, {"amount", rouble_amount_json(r.amount)}};
    if (!r.description.empty())
        out["description"] = r.description;
    if (!r.items.empty())
        out["receipt_registration"] = registration_status(r.state);
    if (r.state == state::canceled)
        out["cancellation_details"] = json{{"party", "yoo_money"}, {"reason", r.cancel_reason}};
    return out;
}

json json_of(const yookassa::receipt& r)
{
    json out{{"id", r.id}, {"type", r.refund.empty() ? "payment" : "refund"}, {"payment_id", r.payment}};
    if (!r.refund.empty())
        out["refund_id"] = r.refund;
    out["status"] = base::name_of(state::succeeded);
    for (const auto& i : r.items)
        out["items"].push_back(
            {{"description", i.description}, {"quantity", static_cast<double>(i.thousandths) / 1000},
                {"amount", rouble_amount_json(i.price)}, {"vat_code", i.vat_code},
                {"payment_mode", i.payment_mode}, {"payment_subject", i.payment_subject}});
    for (const auto& [type, amount] : r.settlements)
        out["settlements"].push_back({{"type", type}, {"amount", rouble_amount_json(amount)}});
    return out;
}

} // namespace coursegate::sandbox
