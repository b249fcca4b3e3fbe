#include "handlers/stripe/object_json.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

json text_or_null(const std::string& text)
{
    return text.empty() ? json(nullptr) : json(text);
}

// A PaymentIntent's charge and balance transaction have ids that end like its own.
std::string derived_id(const stripe::session& s, const char* prefix)
{
    return prefix + s.intent.substr(3);
}

json charge_json(const stripe::session& s, bool is_expanded)
{
    json out{{"id", derived_id(s, "ch_")}, {"object", "charge"}, {"amount", s.amount},
        {"amount_refunded", s.refunded}, {"currency", s.currency}, {"paid", true},
        {"payment_method_details", {{"type", "card"}, {"card", {{"brand", "visa"}, {"last4", "4242"}}}}},
        {"balance_transaction", derived_id(s, "txn_")}};
    const auto fee = s.amount * 29 / 1000 + 30;
    if (is_expanded)
        out["balance_transaction"] = json{{"id", derived_id(s, "txn_")}, {"object", "balance_transaction"},
            {"amount", s.amount}, {"currency", s.currency}, {"fee", fee}, {"net", s.amount - fee}};
    return out;
}

} // namespace

json payment_intent_json(const stripe::session& s, std::string_view expand)
{
    const auto* const status = s.paid_at                                     ? "succeeded"
                               : s.status == stripe::session_status::expired ? "canceled"
                                                                             : "requires_payment_method";
    json out{{"id", s.intent}, {"object", "payment_intent"}, {"amount", s.amount}, {"currency", s.currency},
        {"description", text_or_null(s.description)}, {"status", status}, {"last_payment_error", nullptr},
        {"latest_charge", nullptr}, {"customer", text_or_null(s.customer)},
        {"payment_method", text_or_null(s.card)},
        {"metadata", s.is_off_session ? s.metadata : stripe::metadata()},
        {"created", unix_seconds(s.created_at)}, {"livemode", stripe::is_live_key(s.account)}};
    if (!s.decline_code.empty())
        out["last_payment_error"] =
            json{{"type", "card_error"}, {"code", "card_declined"}, {"decline_code", s.decline_code}};
    if (s.paid_at)
        out["latest_charge"] = expand.find("latest_charge") != expand.npos
                                   ? charge_json(s, expand.ends_with(".balance_transaction"))
                                   : json(derived_id(s, "ch_"));
    return out;
}

std::int64_t unix_seconds(base::time_point t)
{
    return std::chrono::floor<std::chrono::seconds>(t.time_since_epoch()).count();
}

json json_of(const stripe::session& s, std::string_view expand)
{
    const bool has_intent = expand.starts_with("payment_intent") && !s.intent.empty();
    return json{{"id", s.id}, {"object", "checkout.session"}, {"mode", "payment"},
        {"status", base::name_of(s.status)}, {"payment_status", s.paid_at ? "paid" : "unpaid"},
        {"amount_subtotal", s.amount}, {"amount_total", s.amount}, {"currency", s.currency},
        {"client_reference_id", text_or_null(s.reference)}, {"customer_email", text_or_null(s.email)},
        {"metadata", s.metadata},
        {"payment_intent", has_intent ? payment_intent_json(s, expand) : text_or_null(s.intent)},
        {"success_url", s.success_url}, {"cancel_url", text_or_null(s.cancel_url)},
        {"url", text_or_null(s.status == stripe::session_status::open ? s.url : "")},
        {"created", unix_seconds(s.created_at)}, {"expires_at", unix_seconds(s.expires_at)},
        {"livemode", stripe::is_live_key(s.account)}};
}

json json_of(const stripe::reversal& r, const stripe::session& of)
{
    const bool is_refund = r.id.starts_with("re_");
    json out{{"id", r.id}, {"object", is_refund ? "refund" : "dispute"}, {"amount", r.amount},
        {"currency", of.currency}, {"charge", derived_id(of, "ch_")}, {"payment_intent", of.intent},
        {"status", base::name_of(r.status)}, {"metadata", r.metadata},
        {"created", unix_seconds(r.created_at)}};
    if (!r.reason.empty())
        out[is_refund ? "failure_reason" : "reason"] = r.reason;
    return out;
}

json stripe_event(std::string_view type, const json& object, base::time_point at, bool is_live)
{
    json out{{"id", "evt_" + base::to_hex(base::random_bytes(12))}, {"object", "event"},
        {"api_version", "2025-08-27.basil"}, {"created", unix_seconds(at)}, {"livemode", is_live},
        {"pending_webhooks", 1}, {"request", nullptr}, {"type", type}};
    out["data"]["object"] = object;
    return out;
}

} // namespace coursegate::sandbox
