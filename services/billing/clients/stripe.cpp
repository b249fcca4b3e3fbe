#include "clients/stripe.hpp"

#include "clients/lenient_json_readers.hpp"
#include "clients/receipt_issuer_validation.hpp"
#include "clients/stripe_serialization.hpp"
#include "domain/input_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <array>
#include <charconv>

namespace coursegate::billing {
namespace {

// The API version that this client was written for. Without it, each seller's account would choose a version.
constexpr auto stripe_version = "2025-08-27.basil";
constexpr std::chrono::seconds stripe_timeout{30};
constexpr std::chrono::hours stripe_idempotency_ttl{23}; // 24 h by Stripe's own clock
constexpr std::chrono::minutes stripe_tolerance{5};      // the allowed clock skew and signature age
// If Stripe's list lacks a session this long after the first call, the payment counts as failed. That is safe even if
// the session appears later, because nobody has its URL.
constexpr std::chrono::minutes session_listing_delay{1};
constexpr std::chrono::days max_dispute_duration{180};

// 409: a call with the same key is still running.
bool is_final_rejection(const provider_reply& reply)
{
    return reply.is_rejected() && reply.status != 409;
}

std::string created_since_param(base::time_point time)
{
    return "?created%5Bgte%5D=" + stripe_objects::format_unix_time(time);
}

std::string starting_after_param(const std::string& cursor)
{
    return "&limit=100" + (cursor.empty() ? "" : "&starting_after=" + base::percent_encode(cursor));
}

// Empty: this was the last page.
std::string next_page_cursor(const nlohmann::json& page)
{
    const auto& objects = fields::json_member(page, "data");
    const bool has_more =
        fields::json_member(page, "has_more") == true && objects.is_array() && !objects.empty();
    return has_more ? fields::json_text(objects.back(), "id") : std::string();
}

} // namespace

bool is_signed_by_stripe(
    std::string_view header, std::string_view body, const base::secret& secret, base::time_point now)
{
    std::string_view time;
    std::vector<std::string_view> signatures; // several while the seller rolls the secret
    while (!header.empty()) {
        const auto part = header.substr(0, header.find(','));
        header.remove_prefix(std::min(header.size(), part.size() + 1));
        if (part.starts_with("t="))
            time = part.substr(2);
        else if (part.starts_with("v1="))
            signatures.push_back(part.substr(3));
    }
    std::int64_t seconds = 0;
    std::from_chars(time.data(), time.data() + time.size(), seconds);
    const auto oldest = std::chrono::floor<std::chrono::seconds>((now - stripe_tolerance).time_since_epoch());
    if (secret.empty() || seconds < oldest.count())
        return false;
    const auto expected_signature =
        base::to_hex(base::hmac_sha256(secret.expose(), std::string(time).append(".").append(body)));
    return std::ranges::any_of(
        signatures, [&](std::string_view s) { return base::equal_in_constant_time(s, expected_signature); });
}

stripe::stripe(http::client& web, std::string url) : web_(web), url_(std::move(url)) {}

bool stripe::supports_currency(currency currency) const
{
    return currency == currency::usd || currency == currency::eur || currency == currency::uah;
}

async::task<provider_reply> stripe::send(const provider_account& account, http::client_request request)
{
    request.headers.set("Authorization", "Bearer " + account.secret.expose());
    request.headers.set("Stripe-Version", stripe_version);
    request.deadline = stripe_timeout;
    request.upstream = "stripe";
    auto result = co_await web_.send(std::move(request));
    auto out = parse_provider_reply(std::move(result), "stripe");
    for (const auto* name : {"type", "code"}) // never the message, which may quote a part of the key
        if (auto error_code = fields::json_text(fields::json_member(out.body, "error"), name);
            !error_code.empty())
            out.problem = std::move(error_code);
    co_return out;
}

async::task<provider_reply> stripe::get(const provider_account& account, std::string path)
{
    http::client_request request;
    request.url = url_ + path;
    co_return co_await send(account, std::move(request));
}

async::task<provider_reply> stripe::post(
    const provider_account& account, std::string path, std::string body, base::uuid key)
{
    http::client_request request;
    request.method = "POST";
    request.url = url_ + path;
    request.body = std::move(body);
    request.headers.set("Content-Type", "application/x-www-form-urlencoded");
    request.headers.set("Idempotency-Key", base::to_string(key));
    co_return co_await send(account, std::move(request));
}

async::task<provider_reply> stripe::get_all_pages(const provider_account& account, std::string path)
{
    auto all = nlohmann::json::array();
    for (std::string cursor;;) {
        auto page = path + starting_after_param(cursor);
        auto reply = co_await get(account, std::move(page));
        if (!reply.is_ok())
            co_return reply;
        for (const auto& object : fields::json_member(reply.body, "data"))
            all.push_back(object);
        cursor = next_page_cursor(reply.body);
        if (cursor.empty()) {
            reply.body = std::move(all);
            co_return reply;
        }
    }
}

async::task<account_mode> stripe::verify_account(const provider_account& account)
{
    using texts::msg;
    const auto key = site::validate_key(account.secret.expose(), "secret");
    if (!key.starts_with("sk_") && !key.starts_with("rk_"))
        throw validation_error("secret",
            msg("A Stripe secret key starts with sk_. A key that starts with pk_ is a publishable key."));
    if (!account.webhook_secret.empty() &&
        !site::validate_key(account.webhook_secret.expose(), "webhook_secret").starts_with("whsec_"))
        throw validation_error("webhook_secret", msg("A signing secret starts with whsec_."));
    validate_receipt_issuer(account);
    const auto reply = co_await get(account, "/checkout/sessions?limit=1");
    if (reply.is_auth_error())
        throw validation_error(
            "secret", msg("Stripe does not recognize this key, or the key has no access to Checkout."));
    if (!reply.is_ok())
        throw base::dependency_down("Stripe did not respond: " + reply.problem);
    co_return account_mode{.is_test = key.starts_with("sk_test_") || key.starts_with("rk_test_")};
}

async::task<payment_response> stripe::create_payment(
    const provider_account& account, const payment_request& request)
{
    const auto age = base::now() - request.first_asked_at;
    if (age > stripe_objects::checkout_session_ttl)
        co_return co_await find_in_stripe_list(account, request, "not_found");
    auto body = stripe_objects::checkout_session_body(request);
    const auto reply =
        co_await post(account, "/checkout/sessions", std::move(body), request.provider_idempotency_key);
    if (reply.is_ok())
        co_return stripe_objects::parse_checkout_session(reply.body);
    // An earlier call may have created the session, whatever Stripe says of this call.
    if (request.is_retry && (is_final_rejection(reply) || reply.status == 500)) {
        const auto found = co_await find_in_stripe_list(account, request, reply.problem);
        if (found.transition != payment_trigger::refused || is_final_rejection(reply) ||
            age > session_listing_delay)
            co_return found;
    }
    auto out = unknown_outcome_response<payment_response>(reply);
    if (is_final_rejection(reply)) {
        out.is_known = true;
        out.transition = payment_trigger::refused;
    }
    co_return out;
}

async::task<payment_response> stripe::fetch_intent(const provider_account& account, std::string id)
{
    auto path =
        "/payment_intents/" + base::percent_encode(id) + "?expand%5B0%5D=latest_charge.balance_transaction";
    const auto reply = co_await get(account, std::move(path));
    co_return reply.is_ok() ? stripe_objects::parse_renewal_intent(reply.body)
                            : unknown_outcome_response<payment_response>(reply);
}

async::task<payment_response> stripe::find_charge(
    const provider_account& account, const payment_request& request)
{
    auto path =
        "/payment_intents" + created_since_param(request.chargeable_since - stripe_tolerance) +
        "&customer=" + base::percent_encode(stripe_objects::parse_saved_card(request.saved_method).customer);
    const auto reply = co_await get_all_pages(account, std::move(path));
    const payment_response none;
    if (!reply.is_ok()) // the seller may have deleted the customer
        co_return reply.problem == "resource_missing" ? none
                                                      : unknown_outcome_response<payment_response>(reply);
    for (const auto& intent : reply.body)
        if (fields::json_text(fields::json_member(intent, "metadata"), "reference") == request.reference())
            co_return co_await fetch_intent(account, fields::json_text(intent, "id"));
    co_return none;
}

// Only a problem with the buyer's card counts as a decline. Any other rejection is the seller's to fix, so the charge
// is retried until max_rejection_time has passed.
async::task<payment_response> stripe::charge_saved_method(
    const provider_account& account, const payment_request& request)
{
    auto body = stripe_objects::renewal_intent_body(request);
    const auto reply =
        co_await post(account, "/payment_intents", std::move(body), request.provider_idempotency_key);
    if (reply.is_ok())
        co_return stripe_objects::parse_renewal_intent(reply.body);
    const auto& declined = fields::json_member(fields::json_member(reply.body, "error"), "payment_intent");
    if (reply.status == 402 && declined.is_object())
        co_return stripe_objects::parse_renewal_intent(declined);
    auto out = unknown_outcome_response<payment_response>(reply);
    if (!is_final_rejection(reply) || reply.is_auth_error())
        co_return out;
    out.is_charge_rejected = true;
    // The error for a detached card has no code, so we ask for the card itself.
    const auto card = stripe_objects::parse_saved_card(request.saved_method);
    auto path = "/payment_methods/" + base::percent_encode(card.payment_method);
    const auto method = co_await get(account, std::move(path));
    if (method.status == 404 ||
        (method.is_ok() && fields::json_text(method.body, "customer") != card.customer))
    {
        out.is_known = true;
        out.transition = payment_trigger::refused;
        out.detail = method.is_ok() ? "permission_revoked" : "unknown_method";
    }
    co_return out;
}

// Stripe rejects the call if the card is detached already.
async::task<bool> stripe::release_saved_method(const provider_account& account, std::string token)
{
    auto path = "/payment_methods/" +
                base::percent_encode(stripe_objects::parse_saved_card(token).payment_method) + "/detach";
    const auto reply = co_await post(account, std::move(path), std::string(), base::new_uuid());
    co_return reply.is_ok() || (is_final_rejection(reply) && !reply.is_auth_error());
}

async::task<bool> stripe::knows_saved_method(const provider_account& account, std::string token, std::string)
{
    auto path =
        "/payment_methods/" + base::percent_encode(stripe_objects::parse_saved_card(token).payment_method);
    const auto reply = co_await get(account, std::move(path));
    if (!reply.is_ok() && !reply.is_rejected())
        throw base::dependency_down("Stripe did not respond: " + reply.problem);
    co_return reply.is_ok();
}

async::task<payment_response> stripe::fetch_payment(
    const provider_account& account, const payment_request& request)
{
    if (request.provider_object_id.starts_with("pi_"))
        co_return co_await fetch_intent(account, request.provider_object_id);
    auto path = "/checkout/sessions/" + base::percent_encode(request.provider_object_id) +
                "?expand%5B0%5D=payment_intent.latest_charge.balance_transaction";
    const auto reply = co_await get(account, std::move(path));
    const bool is_open =
        reply.is_ok() && fields::json_text(reply.body, "status") == "open"; // provider's word
    if (request.should_close && is_open) {
        // Stripe refuses if the buyer has paid meanwhile. Then, or after a crash, the next poll gets the result.
        auto expire = "/checkout/sessions/" + base::percent_encode(request.provider_object_id) + "/expire";
        const auto closed = co_await post(account, std::move(expire), std::string(), base::new_uuid());
        if (closed.is_ok())
            co_return stripe_objects::parse_checkout_session(closed.body);
    }
    co_return reply.is_ok() ? stripe_objects::parse_checkout_session(reply.body)
                            : unknown_outcome_response<payment_response>(reply);
}

async::task<payment_response> stripe::find_in_stripe_list(
    const provider_account& account, const payment_request& request, std::string reason)
{
    auto path = "/checkout/sessions" + created_since_param(request.first_asked_at - stripe_tolerance);
    const auto reply = co_await get_all_pages(account, std::move(path));
    if (!reply.is_ok())
        co_return unknown_outcome_response<payment_response>(reply);
    for (const auto& session : reply.body)
        if (fields::json_text(session, "client_reference_id") == request.reference())
            co_return stripe_objects::parse_checkout_session(session);
    payment_response out;
    out.transition = payment_trigger::refused;
    out.detail = std::move(reason);
    co_return out;
}

async::task<refund_response> stripe::refund(const provider_account& account, const refund_request& request)
{
    if (!request.provider_object_id.empty()) {
        auto path = "/refunds/" + base::percent_encode(request.provider_object_id);
        const auto reply = co_await get(account, std::move(path));
        co_return reply.is_ok() ? stripe_objects::parse_stripe_refund(reply.body)
                                : unknown_outcome_response<refund_response>(reply);
    }
    if (base::now() - request.first_asked_at > stripe_idempotency_ttl)
        co_return co_await find_in_stripe_list(account, request, "not_found");
    auto body = stripe_objects::stripe_refund_body(request);
    const auto reply = co_await post(account, "/refunds", std::move(body), request.provider_idempotency_key);
    if (reply.is_ok())
        co_return stripe_objects::parse_stripe_refund(reply.body);
    // An authentication error does not fail the refund: it goes through once the seller has corrected the keys.
    const bool is_refused = is_final_rejection(reply) && !reply.is_auth_error();
    if (!is_refused && !(reply.status == 500 && request.is_retry))
        co_return unknown_outcome_response<refund_response>(reply);
    auto found = co_await find_in_stripe_list(account, request, reply.problem);
    if (!found.is_known || !found.provider_object_id.empty())
        co_return found;
    if (!is_refused) // Stripe may still complete the call that it failed with 500
        co_return unknown_outcome_response<refund_response>(reply);
    if (reply.problem == "charge_already_refunded") // the seller refunded it all in Stripe's dashboard
        found.transition = refund_trigger::returned;
    co_return found;
}

async::task<refund_response> stripe::find_in_stripe_list(
    const provider_account& account, const refund_request& request, std::string reason)
{
    auto path = "/refunds?payment_intent=" + base::percent_encode(request.payment.provider_object_id);
    const auto reply = co_await get_all_pages(account, std::move(path));
    // The seller has since saved the API key of another Stripe account.
    const bool is_unknown_to_provider = is_final_rejection(reply) && !reply.is_auth_error();
    if (!reply.is_ok() && !is_unknown_to_provider)
        co_return unknown_outcome_response<refund_response>(reply);
    // A failed refund with our id may be an earlier request's, which staff have asked to repeat.
    for (const auto& object : reply.body)
        if (fields::json_text(fields::json_member(object, "metadata"), "refund") ==
            base::to_string(request.refund_id))
            if (auto response = stripe_objects::parse_stripe_refund(object);
                response.transition != refund_trigger::refused)
                co_return response;
    refund_response out;
    out.transition = refund_trigger::refused;
    out.detail = std::move(reason);
    co_return out;
}

async::task<transaction_page> stripe::list_reversals(
    const provider_account& account, const payment_request& request)
{
    static constexpr std::array lists{"/refunds", "/disputes"};
    transaction_page out;
    for (const auto* list_path : lists) {
        auto path = list_path + ("?payment_intent=" + base::percent_encode(request.provider_object_id));
        const auto reply = co_await get_all_pages(account, std::move(path));
        if (is_final_rejection(reply) &&
            !reply.is_auth_error()) // the API key now belongs to another Stripe account
            continue;
        if (!reply.is_ok())
            throw base::dependency_down("could not fetch refunds and disputes from Stripe: " + reply.problem);
        for (const auto& object : reply.body)
            stripe_objects::add_to_transaction_page(out, object);
    }
    co_return out;
}

std::optional<webhook_event> stripe::parse_webhook(
    const provider_account& account, const webhook_request& request) const
{
    if (!is_signed_by_stripe(request.headers.get("Stripe-Signature").value_or(""), request.body,
            account.webhook_secret, base::now()))
        return std::nullopt;
    const auto body = nlohmann::json::parse(request.body, nullptr, false);
    const auto event = fields::json_text(body, "type");
    if (event.empty())
        return std::nullopt;
    const auto& object = fields::json_member(fields::json_member(body, "data"), "object");
    webhook_event out;
    if (event.starts_with("checkout.session.")) {
        out.provider_object_id = fields::json_text(object, "id");
        out.reference = fields::json_text(object, "client_reference_id");
    }
    else if (event.starts_with("refund.") || event.starts_with("charge.refund") ||
             event.starts_with("charge.dispute."))
    {
        out.provider_object_id = fields::json_text(object, "payment_intent");
        out.refund_id = fields::json_text(object, "id");
    }
    return out;
}

// Sessions, renewals, refunds, then disputes: `from` is the list's index, a blank, and the cursor.
async::task<transaction_page> stripe::list_transactions(
    const provider_account& account, base::time_point since, const std::string& from)
{
    const std::array lists{"/checkout/sessions" + created_since_param(since) + "&status=complete",
        "/payment_intents" + created_since_param(since), "/refunds" + created_since_param(since),
        "/disputes" + created_since_param(since - max_dispute_duration)};
    const auto index = from.empty() ? 0 : std::stoul(from);
    auto path = lists.at(index) + starting_after_param(from.substr(from.find(' ') + 1));
    const auto reply = co_await get(account, std::move(path));
    if (!reply.is_ok())
        throw base::dependency_down("could not fetch a list from Stripe: " + reply.problem);
    transaction_page out;
    for (const auto& object : fields::json_member(reply.body, "data"))
        stripe_objects::add_to_transaction_page(out, object);
    if (const auto cursor = next_page_cursor(reply.body); !cursor.empty())
        out.next = std::to_string(index) + " " + cursor;
    else if (index + 1 < lists.size())
        out.next = std::to_string(index + 1) + " ";
    co_return out;
}

} // namespace coursegate::billing
