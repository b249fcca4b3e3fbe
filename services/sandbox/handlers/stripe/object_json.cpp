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
std::string derived_id(const stripe::session& session, const char* prefix)
{
    return prefix + session.intent.substr(3);
}

json charge_json(const stripe::session& session, bool is_expanded)
{
    json out{{"id", derived_id(session, "ch_")}, {"object", "charge"}, {"amount", session.amount},
        {"amount_refunded", session.refunded}, {"currency", session.currency}, {"paid", true},
        {"payment_method_details", {{"type", "card"}, {"card", {{"brand", "visa"}, {"last4", "4242"}}}}},
        {"balance_transaction", derived_id(session, "txn_")}};
    const auto fee = session.amount * 29 / 1000 + 30;
    if (is_expanded)
        out["balance_transaction"] = json{{"id", derived_id(session, "txn_")},
            {"object", "balance_transaction"}, {"amount", session.amount}, {"currency", session.currency},
            {"fee", fee}, {"net", session.amount - fee}};
    return out;
}

} // namespace

json payment_intent_json(const stripe::session& session, std::string_view expand)
{
    const auto* const status = session.paid_at ? "succeeded"
                               : session.status == stripe::session_status::expired
                                   ? "canceled"
                                   : "requires_payment_method";
    json out{{"id", session.intent}, {"object", "payment_intent"}, {"amount", session.amount},
        {"currency", session.currency}, {"description", text_or_null(session.description)},
        {"status", status}, {"last_payment_error", nullptr}, {"latest_charge", nullptr},
        {"customer", text_or_null(session.customer)}, {"payment_method", text_or_null(session.card)},
        {"metadata", session.is_off_session ? session.metadata : stripe::metadata()},
        {"created", unix_seconds(session.created_at)}, {"livemode", stripe::is_live_key(session.account)}};
    if (!session.decline_code.empty())
        out["last_payment_error"] =
            json{{"type", "card_error"}, {"code", "card_declined"}, {"decline_code", session.decline_code}};
    if (session.paid_at)
        out["latest_charge"] = expand.find("latest_charge") != expand.npos
                                   ? charge_json(session, expand.ends_with(".balance_transaction"))
                                   : json(derived_id(session, "ch_"));
    return out;
}

std::int64_t unix_seconds(base::time_point time)
{
    return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

json json_of(const stripe::session& session, std::string_view expand)
{
    const bool has_intent = expand.starts_with("payment_intent") && !session.intent.empty();
    return json{{"id", session.id}, {"object", "checkout.session"}, {"mode", "payment"},
        {"status", base::name_of(session.status)}, {"payment_status", session.paid_at ? "paid" : "unpaid"},
        {"amount_subtotal", session.amount}, {"amount_total", session.amount}, {"currency", session.currency},
        {"client_reference_id", text_or_null(session.reference)},
        {"customer_email", text_or_null(session.email)}, {"metadata", session.metadata},
        {"payment_intent", has_intent ? payment_intent_json(session, expand) : text_or_null(session.intent)},
        {"success_url", session.success_url}, {"cancel_url", text_or_null(session.cancel_url)},
        {"url", text_or_null(session.status == stripe::session_status::open ? session.url : "")},
        {"created", unix_seconds(session.created_at)}, {"expires_at", unix_seconds(session.expires_at)},
        {"livemode", stripe::is_live_key(session.account)}};
}

json json_of(const stripe::reversal& reversal, const stripe::session& session)
{
    const bool is_refund = reversal.id.starts_with("re_");
    json out{{"id", reversal.id}, {"object", is_refund ? "refund" : "dispute"}, {"amount", reversal.amount},
        {"currency", session.currency}, {"charge", derived_id(session, "ch_")},
        {"payment_intent", session.intent}, {"status", base::name_of(reversal.status)},
        {"metadata", reversal.metadata}, {"created", unix_seconds(reversal.created_at)}};
    if (!reversal.reason.empty())
        out[is_refund ? "failure_reason" : "reason"] = reversal.reason;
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
