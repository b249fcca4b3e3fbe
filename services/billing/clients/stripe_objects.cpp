#include "clients/stripe_objects.hpp"

#include "clients/fields.hpp"
#include "domain/pieces.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace coursegate::billing::stripe_objects {
namespace {

using form_fields = std::vector<std::pair<std::string, std::string>>;

constexpr std::size_t longest_name = 250;

std::string encoded(const form_fields& all)
{
    std::string out;
    for (const auto& [name, value] : all)
        out += (out.empty() ? "" : "&") + base::percent_encode(name) + "=" + base::percent_encode(value);
    return out;
}

std::optional<money> cents_in(const nlohmann::json& object, const char* name)
{
    const auto& cents = fields::member(object, name);
    for (const auto c : {currency::usd, currency::eur, currency::uah})
        if (cents.is_number_integer() && base::lowered(to_string(c)) == fields::text(object, "currency"))
            return money{cents.get<std::int64_t>(), c};
    return std::nullopt;
}

base::time_point created_at(const nlohmann::json& object)
{
    const auto& seconds = fields::member(object, "created");
    return base::time_point(
        std::chrono::seconds(seconds.is_number_integer() ? seconds.get<std::uint32_t>() : 0));
}

std::string intent_of(const nlohmann::json& object)
{
    const auto& intent = fields::member(object, "payment_intent");
    return intent.is_object() ? fields::text(intent, "id") : fields::text(object, "payment_intent");
}

// Statuses that begin with "warning_" are the bank's inquiries, which may become disputes.
dispute_state state_of_dispute(const std::string& status)
{
    if (status == "lost")
        return dispute_state::lost;
    const bool is_over = status == "won" || status == "warning_closed" || status == "prevented";
    return is_over ? dispute_state::won : dispute_state::opened;
}

} // namespace

std::string seconds_of(base::time_point t)
{
    return std::to_string(std::chrono::floor<std::chrono::seconds>(t.time_since_epoch()).count());
}

std::string session_form(const payment_request& p)
{
    const auto number = std::to_string(p.order_number);
    form_fields out{{"mode", "payment"}, {"success_url", p.return_url},
        {"cancel_url", p.return_url + "?cancelled=1"}, {"client_reference_id", p.reference()},
        {"expires_at", seconds_of(p.first_asked_at + session_lives)}, {"metadata[order]", number},
        {"payment_intent_data[description]",
            fields::shortened("№ " + number + " · " + p.title, longest_name)},
        // With Stripe's default, the fee may still be unknown when the payment has succeeded.
        {"payment_intent_data[capture_method]", "automatic"}};
    int nth = 0;
    for (const auto& line : receipt_lines(p.amount, p.pieces)) {
        const auto item = "line_items[" + std::to_string(nth++) + "]";
        out.emplace_back(item + "[quantity]", std::to_string(line.quantity));
        out.emplace_back(item + "[price_data][currency]", base::lowered(to_string(p.amount.currency)));
        out.emplace_back(item + "[price_data][unit_amount]", std::to_string(line.each.parts));
        out.emplace_back(item + "[price_data][product_data][name]", fields::shortened(p.title, longest_name));
    }
    // Stripe may refuse an address with other letters. Without an address its page asks the buyer.
    if (!p.email.empty() && std::ranges::all_of(p.email, [](unsigned char c) { return c < 0x80; }))
        out.emplace_back("customer_email", p.email);
    return encoded(out);
}

std::string refund_form(const refund_request& r)
{
    return encoded({{"payment_intent", r.payment.object_id}, {"amount", std::to_string(r.amount.parts)},
        {"metadata[refund]", base::to_string(r.refund_id)}});
}

payment_answer answer_of_session(const nlohmann::json& session)
{
    payment_answer out;
    const auto status = fields::text(session, "status");
    const auto& intent = fields::member(session, "payment_intent");
    const auto intent_status = fields::text(intent, "status");
    out.object_id = fields::text(session, "id");
    out.pay_url = fields::link(session, "url");
    out.is_test = fields::member(session, "livemode") == false;
    out.amount = cents_in(session, "amount_total");
    out.reference = fields::text(session, "client_reference_id");
    if (fields::text(session, "payment_status") == "paid") {
        out.news = payment_news::succeeded;
        out.object_id = intent_of(session);
        out.is_known = !out.object_id.empty();
        // A fee in the currency of the seller's payouts can't be booked with an order in another currency.
        const auto fee =
            cents_in(fields::member(fields::member(intent, "latest_charge"), "balance_transaction"), "fee");
        if (fee && out.amount && fee->currency == out.amount->currency && fee->parts > 0)
            out.fee = fee;
    }
    else if (status == "expired") {
        out.news = payment_news::cancelled;
        out.detail = "expired";
    }
    else if (status == "complete" &&
             (intent_status == "requires_payment_method" || intent_status == "canceled")) {
        out.news = payment_news::cancelled; // a bank debit that failed after the buyer had left the page
        out.detail = fields::text(fields::member(intent, "last_payment_error"), "decline_code");
    }
    else if (status == "open" || status == "complete")
        out.news = payment_news::accepted;
    else
        out.is_known = false;
    return out;
}

refund_answer answer_of_refund(const nlohmann::json& refund)
{
    refund_answer out;
    const auto status = fields::text(refund, "status");
    out.object_id = fields::text(refund, "id");
    out.detail = fields::text(refund, "failure_reason");
    if (status == "succeeded")
        out.news = refund_news::returned;
    else if (status == "failed" || status == "canceled")
        out.news = refund_news::refused;
    else
        out.is_known = status == "pending" || status == "requires_action";
    return out;
}

void add_listed(listed_page& page, const nlohmann::json& object)
{
    const auto kind = fields::text(object, "object");
    const auto id = fields::text(object, "id");
    const auto status = fields::text(object, "status");
    const auto intent = intent_of(object);
    if (intent.empty()) // the seller's other business, such as a subscription
        return;
    if (kind == "checkout.session" && fields::text(object, "payment_status") == "paid")
        page.payments.push_back({intent, fields::text(object, "client_reference_id"),
            payment_state::succeeded, cents_in(object, "amount_total"), created_at(object), id});
    else if (kind == "refund" && status == "succeeded") {
        const auto ours = base::parse_uuid(fields::text(fields::member(object, "metadata"), "refund"));
        page.refunds.push_back({id, intent, cents_in(object, "amount"), created_at(object),
            ours.has_value() ? std::optional(*ours) : std::nullopt});
    }
    else if (kind == "dispute")
        page.disputes.push_back({id, intent, cents_in(object, "amount"), state_of_dispute(status),
            fields::text(object, "reason")});
}

} // namespace coursegate::billing::stripe_objects
