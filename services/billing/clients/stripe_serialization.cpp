#include "clients/stripe_serialization.hpp"

#include "clients/lenient_json_readers.hpp"
#include "domain/card_label.hpp"
#include "domain/quantity_proration.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace coursegate::billing::stripe_objects {
namespace {

using form_fields = std::vector<std::pair<std::string, std::string>>;

constexpr std::size_t max_item_name_length = 250;

std::string url_encode_form(const form_fields& all)
{
    std::string out;
    for (const auto& [name, value] : all)
        out += (out.empty() ? "" : "&") + base::percent_encode(name) + "=" + base::percent_encode(value);
    return out;
}

std::optional<money> parse_cents(const nlohmann::json& object, const char* name)
{
    const auto& cents = fields::json_member(object, name);
    for (const auto candidate : {currency::usd, currency::eur, currency::uah})
        if (cents.is_number_integer() &&
            base::to_lower(to_string(candidate)) == fields::json_text(object, "currency"))
            return money{cents.get<std::int64_t>(), candidate};
    return std::nullopt;
}

base::time_point parse_created_at(const nlohmann::json& object)
{
    const auto& seconds = fields::json_member(object, "created");
    return base::time_point(
        std::chrono::seconds(seconds.is_number_integer() ? seconds.get<std::uint32_t>() : 0));
}

std::string payment_intent_id(const nlohmann::json& object)
{
    const auto& intent = fields::json_member(object, "payment_intent");
    return intent.is_object() ? fields::json_text(intent, "id") : fields::json_text(object, "payment_intent");
}

// A fee in the currency of the seller's payouts can't be booked with an order in another currency.
std::optional<money> parse_fee(const nlohmann::json& intent, const std::optional<money>& amount)
{
    const auto fee = parse_cents(
        fields::json_member(fields::json_member(intent, "latest_charge"), "balance_transaction"), "fee");
    return fee && amount && fee->currency == amount->currency && fee->parts > 0 ? fee : std::nullopt;
}

std::string payment_description(const payment_request& request)
{
    return fields::truncate_utf8(
        "#" + std::to_string(request.order_number) + " · " + request.title, max_item_name_length);
}

// Statuses that begin with "warning_" are the bank's inquiries, which may become disputes.
dispute_state parse_dispute_status(const std::string& status)
{
    if (status == "lost") // provider's word
        return dispute_state::lost;
    const bool is_over =
        status == "won" || status == "warning_closed" || status == "prevented"; // provider's word
    return is_over ? dispute_state::won : dispute_state::opened;
}

} // namespace

std::string format_unix_time(base::time_point time)
{
    return std::to_string(std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count());
}

std::string checkout_session_body(const payment_request& request)
{
    const auto number = std::to_string(request.order_number);
    form_fields out{{"mode", "payment"}, {"success_url", request.return_url},
        {"cancel_url", request.return_url + "?cancelled=1"}, {"client_reference_id", request.reference()},
        {"expires_at", format_unix_time(request.first_asked_at + checkout_session_ttl)},
        {"metadata[order]", number}, {"payment_intent_data[description]", payment_description(request)},
        // With Stripe's default, the fee may still be unknown when the payment has succeeded.
        {"payment_intent_data[capture_method]", "automatic"}};
    int ordinal = 0;
    for (const auto& line : split_into_receipt_lines(request.amount, request.quantity)) {
        const auto item = "line_items[" + std::to_string(ordinal++) + "]";
        out.emplace_back(item + "[quantity]", std::to_string(line.quantity));
        out.emplace_back(item + "[price_data][currency]", base::to_lower(to_string(request.amount.currency)));
        out.emplace_back(item + "[price_data][unit_amount]", std::to_string(line.unit_price.parts));
        out.emplace_back(item + "[price_data][product_data][name]",
            fields::truncate_utf8(request.title, max_item_name_length));
    }
    // Only cards, which include Apple Pay and Google Pay, can be saved. Bank debits would need mandates.
    if (request.saves_method)
        out.insert(out.end(), {{"customer_creation", "always"}, {"payment_method_types[0]", "card"},
                                  {"payment_intent_data[setup_future_usage]", "off_session"}});
    // Stripe may reject a non-ASCII email address. Without an address its page asks the buyer.
    if (!request.email.empty() &&
        std::ranges::all_of(request.email, [](unsigned char c) { return c < 0x80; }))
        out.emplace_back("customer_email", request.email);
    return url_encode_form(out);
}

saved_card parse_saved_card(const std::string& token)
{
    const auto slash = token.find('/');
    return {token.substr(0, slash), token.substr(slash + 1)};
}

std::string renewal_intent_body(const payment_request& request)
{
    const auto card = parse_saved_card(request.saved_method);
    return url_encode_form({{"amount", std::to_string(request.amount.parts)},
        {"currency", base::to_lower(to_string(request.amount.currency))}, {"customer", card.customer},
        {"payment_method", card.payment_method}, {"payment_method_types[0]", "card"}, {"off_session", "true"},
        {"confirm", "true"}, {"capture_method", "automatic"}, {"description", payment_description(request)},
        {"metadata[order]", std::to_string(request.order_number)},
        {"metadata[reference]", request.reference()}, {"expand[0]", "latest_charge.balance_transaction"}});
}

payment_response parse_renewal_intent(const nlohmann::json& intent)
{
    payment_response out;
    const auto status = fields::json_text(intent, "status");
    out.provider_object_id = fields::json_text(intent, "id");
    out.is_test = fields::json_member(intent, "livemode") == false;
    out.amount = parse_cents(intent, "amount");
    out.reference = fields::json_text(fields::json_member(intent, "metadata"), "reference");
    if (status == "succeeded") { // provider's word
        out.transition = payment_trigger::succeeded;
        out.fee = parse_fee(intent, out.amount);
    }
    else if (status == "processing") // provider's word
        out.transition = payment_trigger::accepted;
    else if (status == "requires_payment_method" || status == "requires_action" || // provider's word
             status == "canceled")                                                 // provider's word
    {
        out.transition = payment_trigger::cancelled;
        const auto& error = fields::json_member(intent, "last_payment_error");
        for (const auto* name : {"code", "decline_code"})
            if (auto error_code = fields::json_text(error, name); !error_code.empty())
                out.detail = std::move(error_code);
        if (fields::json_text(error, "advice_code") == "do_not_try_again")
            out.detail = "do_not_try_again";
    }
    else
        out.is_known = false;
    return out;
}

std::string stripe_refund_body(const refund_request& request)
{
    return url_encode_form({{"payment_intent", request.payment.provider_object_id},
        {"amount", std::to_string(request.amount.parts)},
        {"metadata[refund]", base::to_string(request.refund_id)}});
}

payment_response parse_checkout_session(const nlohmann::json& session)
{
    payment_response out;
    const auto status = fields::json_text(session, "status");
    const auto& intent = fields::json_member(session, "payment_intent");
    const auto intent_status = fields::json_text(intent, "status");
    out.provider_object_id = fields::json_text(session, "id");
    out.pay_url = fields::json_safe_url(session, "url");
    out.is_test = fields::json_member(session, "livemode") == false;
    out.amount = parse_cents(session, "amount_total");
    out.reference = fields::json_text(session, "client_reference_id");
    if (fields::json_text(session, "payment_status") == "paid") { // provider's word
        out.transition = payment_trigger::succeeded;
        out.provider_object_id = payment_intent_id(session);
        out.is_known = !out.provider_object_id.empty();
        out.fee = parse_fee(intent, out.amount);
        const auto customer = fields::json_text(intent, "customer");
        const auto method = fields::json_text(intent, "payment_method");
        if (!customer.empty() && !method.empty())
            out.saved_method = customer + "/" + method;
        const auto& card = fields::json_member(
            fields::json_member(fields::json_member(intent, "latest_charge"), "payment_method_details"),
            "card");
        out.saved_method_label =
            card_label(fields::json_text(card, "brand"), fields::json_text(card, "last4"));
    }
    else if (status == "expired") { // provider's word
        out.transition = payment_trigger::cancelled;
        out.detail = "expired";
    }
    else if (status == "complete" &&                                                      // provider's word
             (intent_status == "requires_payment_method" || intent_status == "canceled")) // provider's word
    {
        // A bank debit that failed after the buyer had left the page.
        out.transition = payment_trigger::cancelled;
        out.detail = fields::json_text(fields::json_member(intent, "last_payment_error"), "decline_code");
    }
    else if (status == "open" || status == "complete") // provider's word
        out.transition = payment_trigger::accepted;
    else
        out.is_known = false;
    return out;
}

refund_response parse_stripe_refund(const nlohmann::json& refund)
{
    refund_response out;
    const auto status = fields::json_text(refund, "status");
    out.provider_object_id = fields::json_text(refund, "id");
    out.detail = fields::json_text(refund, "failure_reason");
    if (status == "succeeded") // provider's word
        out.transition = refund_trigger::returned;
    else if (status == "failed" || status == "canceled") // provider's word
        out.transition = refund_trigger::refused;
    else
        out.is_known = status == "pending" || status == "requires_action"; // provider's word
    return out;
}

void add_to_transaction_page(transaction_page& page, const nlohmann::json& object)
{
    const auto kind = fields::json_text(object, "object");
    const auto id = fields::json_text(object, "id");
    const auto status = fields::json_text(object, "status");
    // Only a renewal has our reference on its PaymentIntent; any other payment is listed with its session.
    const auto reference = fields::json_text(fields::json_member(object, "metadata"), "reference");
    if (kind == "payment_intent" && status == "succeeded" && !reference.empty()) // provider's word
        page.payments.push_back({id, reference, payment_state::succeeded, parse_cents(object, "amount"),
            parse_created_at(object)});
    const auto intent = payment_intent_id(object);
    if (intent.empty()) // the seller's other business, such as an invoice
        return;
    if (kind == "checkout.session" &&                          // provider's word
        fields::json_text(object, "payment_status") == "paid") // provider's word
        page.payments.push_back({intent, fields::json_text(object, "client_reference_id"),
            payment_state::succeeded, parse_cents(object, "amount_total"), parse_created_at(object), id});
    else if (kind == "refund" && status == "succeeded") { // provider's word
        const auto refund_id =
            base::parse_uuid(fields::json_text(fields::json_member(object, "metadata"), "refund"));
        page.refunds.push_back({id, intent, parse_cents(object, "amount"), parse_created_at(object),
            refund_id.has_value() ? std::optional(*refund_id) : std::nullopt});
    }
    else if (kind == "dispute") // provider's word
        page.disputes.push_back({id, intent, parse_cents(object, "amount"), parse_dispute_status(status),
            fields::json_text(object, "reason")});
}

} // namespace coursegate::billing::stripe_objects
