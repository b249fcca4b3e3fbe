#include "clients/yookassa.hpp"

#include "clients/lenient_json_readers.hpp"
#include "domain/card_label.hpp"
#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/http/trusted_proxies.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {
namespace {

constexpr std::chrono::seconds yookassa_timeout{32};  // YooKassa responds with 500 after at most 30 s
constexpr std::chrono::hours idempotency_key_ttl{23}; // YooKassa keeps a key for 24 h, by its own clock
constexpr std::chrono::minutes max_clock_skew{5};
constexpr std::size_t max_title_length = 128;

money amount_after_fee(const nlohmann::json& payment, const money& otherwise)
{
    const auto& income = fields::json_member(payment, "income_amount");
    return fields::parse_amount(fields::json_text(income, "value"), fields::json_text(income, "currency"))
        .value_or(otherwise);
}

std::optional<money> parse_amount_object(const nlohmann::json& object, const char* name = "amount")
{
    const auto& amount = fields::json_member(object, name);
    return fields::parse_amount(fields::json_text(amount, "value"), fields::json_text(amount, "currency"));
}

nlohmann::json amount_json(const money& amount)
{
    return {{"value", to_decimal_string(amount)}, {"currency", to_string(amount.currency)}};
}

std::string cancellation_reason(const nlohmann::json& cancelled)
{
    return fields::json_text(fields::json_member(cancelled, "cancellation_details"), "reason");
}

// `fiscalization` replaces the deprecated `fiscalization_enabled`.
account_mode parse_account_mode(const provider_account& account, const nlohmann::json& me)
{
    const auto& enabled = fields::json_member(fields::json_member(me, "fiscalization"), "enabled");
    return {
        .is_test = fields::json_member(me, "test") == true || account.secret.expose().starts_with("test_"),
        .issues_receipts =
            (enabled.is_boolean() ? enabled : fields::json_member(me, "fiscalization_enabled")) == true};
}

receipt_status receipt_status_of(const provider_account& account, const nlohmann::json& payment_or_refund)
{
    const auto registration = fields::json_text(payment_or_refund, "receipt_registration");
    if (registration == "pending")
        return receipt_status::pending;
    if (registration == "canceled")
        return receipt_status::canceled;
    return registration.empty() && !account.mode.issues_receipts ? receipt_status::not_requested
                                                                 : receipt_status::fine;
}

payment_response parse_payment(const provider_account& account, const nlohmann::json& object)
{
    payment_response out;
    const auto status = fields::json_text(object, "status");
    if (status == "succeeded") // provider's word
        out.transition = payment_trigger::succeeded;
    else if (status == "canceled") // provider's word
        out.transition = payment_trigger::cancelled;
    else if (status == "pending" || status == "waiting_for_capture") // provider's word
        out.transition = payment_trigger::accepted;
    else {
        out.is_known = false;
        return out;
    }
    out.provider_object_id = fields::json_text(object, "id");
    out.pay_url = fields::json_safe_url(fields::json_member(object, "confirmation"), "confirmation_url");
    out.amount = parse_amount_object(object);
    out.reference = fields::json_text(fields::json_member(object, "metadata"), "reference");
    out.detail = cancellation_reason(object);
    out.is_test = fields::json_member(object, "test") == true;
    out.receipt = receipt_status_of(account, object);
    if (const auto& method = fields::json_member(object, "payment_method");
        fields::json_member(method, "saved") == true)
    {
        const auto& card = fields::json_member(method, "card");
        out.saved_method = fields::json_text(method, "id");
        out.saved_method_label =
            card.is_object()
                ? card_label(fields::json_text(card, "card_type"), fields::json_text(card, "last4"))
                : fields::truncate_utf8(fields::json_text(method, "title"), max_title_length);
    }
    if (out.amount && out.transition == payment_trigger::succeeded) {
        const auto income = amount_after_fee(object, *out.amount);
        if (income.currency == out.amount->currency && income.parts < out.amount->parts)
            out.fee = money{out.amount->parts - income.parts, income.currency};
    }
    return out;
}

refund_response parse_refund(const provider_account& account, const nlohmann::json& object)
{
    refund_response out;
    const auto status = fields::json_text(object, "status");
    out.provider_object_id = fields::json_text(object, "id");
    out.detail = cancellation_reason(object);
    out.receipt = receipt_status_of(account, object);
    if (status == "succeeded") // provider's word
        out.transition = refund_trigger::returned;
    else if (status == "canceled") // provider's word
        out.transition = refund_trigger::refused;
    else
        out.is_known = status == "pending"; // provider's word
    return out;
}

bool is_self_employed_account(const provider_account& account)
{
    return fields::json_text(account.settings, "tax_system") == "self_employed";
}

// A prepayment includes its VAT, so its receipt names the calculated rate: 22/122 instead of 22 %.
int vat_code_of_prepayment(int vat_code)
{
    // YooKassa's codes for 10, 20, 5, 7 and 22 %, each with the code of its calculated rate.
    for (const auto& [plain, calculated_code] : {std::pair{3, 5}, {4, 6}, {7, 9}, {8, 10}, {11, 12}})
        if (vat_code == plain)
            return calculated_code;
    return vat_code;
}

// A receipt under law 54-FZ, for `quantity` items that cost `amount` together. The self-employed (law 422-FZ) have
// neither a tax system nor VAT.
nlohmann::json fiscal_receipt_json(
    const provider_account& account, const payment_request& request, const money& amount, int quantity)
{
    const int vat_code =
        is_self_employed_account(account) ? 1 : std::stoi(fields::json_text(account.settings, "vat_code"));
    auto out = nlohmann::json::object();
    out["customer"]["email"] = request.email;
    if (!is_self_employed_account(account))
        out["tax_system_code"] = std::stoi(fields::json_text(account.settings, "tax_system"));
    out["items"] = nlohmann::json::array();
    for (const auto& line : split_into_receipt_lines(amount, quantity))
        out["items"].push_back({{"description", fields::truncate_utf8(request.title, max_title_length)},
            {"quantity", line.quantity}, {"amount", amount_json(line.unit_price)},
            {"vat_code", request.is_prepayment ? vat_code_of_prepayment(vat_code) : vat_code},
            {"payment_mode", request.is_prepayment ? "full_prepayment" : "full_payment"},
            {"payment_subject", "service"}});
    return out;
}

std::string create_payment_body(const provider_account& account, const payment_request& request)
{
    const auto number = std::to_string(request.order_number);
    nlohmann::json out{{"amount", amount_json(request.amount)}, {"capture", true},
        {"description", fields::truncate_utf8("№ " + number + " · " + request.title, max_title_length)},
        {"metadata", {{"order", number}, {"reference", request.reference()}}}};
    if (request.saved_method.empty())
        out["confirmation"] = {{"type", "redirect"}, {"return_url", request.return_url}};
    else
        out["payment_method_id"] = request.saved_method;
    if (request.saves_method)
        out["save_payment_method"] = true;
    if (account.mode.issues_receipts)
        out["receipt"] = fiscal_receipt_json(account, request, request.amount, request.quantity);
    return fields::serialize_json(out);
}

// We find the refund in YooKassa's list by this description.
std::string refund_description(const refund_request& request)
{
    return "№ " + std::to_string(request.payment.order_number) + " · " + base::to_string(request.refund_id);
}

// A full refund needs no receipt from us: YooKassa derives it from the payment's receipt. That matters because the
// buyer's account, and with it the email address, may be gone. After a final receipt, the payment's receipt names the
// wrong mode, and after a change of address the wrong recipient.
std::string create_refund_body(const provider_account& account, const refund_request& request)
{
    nlohmann::json out{{"payment_id", request.payment.provider_object_id},
        {"amount", amount_json(request.amount)}, {"description", refund_description(request)}};
    if (account.mode.issues_receipts &&
        (request.amount != request.payment.amount ||
            ((request.is_after_final_receipt || request.has_new_email) && !request.payment.email.empty())))
        out["receipt"] = fiscal_receipt_json(account, request.payment, request.amount, request.quantity);
    return fields::serialize_json(out);
}

std::string final_receipt_body(const provider_account& account, const payment_request& request)
{
    auto out = fiscal_receipt_json(account, request, request.amount, request.quantity);
    out.update({{"type", "payment"}, {"payment_id", request.provider_object_id}, {"send", true}});
    out["settlements"].push_back({{"type", "prepayment"}, {"amount", amount_json(request.amount)}});
    return fields::serialize_json(out);
}

bool settles_prepayment(const nlohmann::json& receipt)
{
    for (const auto& settlement : fields::json_member(receipt, "settlements"))
        if (fields::json_text(settlement, "type") == "prepayment")
            return fields::json_text(receipt, "type") == "payment";
    return false;
}

receipt_response parse_final_receipt(const nlohmann::json& object)
{
    receipt_response out;
    const auto status = fields::json_text(object, "status");
    out.provider_object_id = fields::json_text(object, "id");
    out.is_issued = status == "succeeded";                // provider's word
    out.is_known = out.is_issued || status == "canceled"; // provider's word
    out.detail = out.is_issued ? "" : status;
    return out;
}

// One page of a list: "/payments?created_at.gte=…".
std::string list_page_path(const char* resource_path, base::time_point since, const std::string& cursor)
{
    const auto time = base::to_iso8601(since).substr(0, 23) + "Z"; // milliseconds
    std::string out = std::string(resource_path) + "?limit=100&created_at.gte=" + base::percent_encode(time);
    return cursor.empty() ? out : out + "&cursor=" + base::percent_encode(cursor);
}

base::time_point parse_time_field(const nlohmann::json& object, const char* name)
{
    const auto time = base::parse_iso8601(fields::json_text(object, name));
    return time.has_value() ? *time : base::time_point{};
}

provider_refund parse_provider_refund(const nlohmann::json& object)
{
    provider_refund out{fields::json_text(object, "id"), fields::json_text(object, "payment_id"),
        parse_amount_object(object), parse_time_field(object, "created_at")};
    // refund_description() ends with our id
    const auto description = fields::json_text(object, "description");
    if (const auto id = base::parse_uuid(description.substr(description.rfind(' ') + 1)); id.has_value())
        out.refund_id = *id;
    return out;
}

void validate_tax_settings(const provider_account& account)
{
    using texts::msg;
    const auto vat_code = fields::json_text(account.settings, "vat_code");
    if (is_self_employed_account(account)) {
        if (!vat_code.empty() && vat_code != "1")
            throw validation_error("vat_code", msg("Self-employed sellers do not pay VAT. Select “No VAT”."));
        return;
    }
    if (fields::json_text(account.settings, "tax_system").empty())
        throw validation_error("tax_system", msg("Select your tax system. It appears on every receipt."));
    // YooKassa numbers the tax systems from 1 to 6, and the VAT rates from 1 to 12.
    site::validate_number(fields::json_text(account.settings, "tax_system"), "tax_system", 1, 6);
    if (vat_code.empty())
        throw validation_error("vat_code", msg("Select a VAT rate. It appears on every receipt."));
    site::validate_number(vat_code, "vat_code", 1, 12);
}

// Whether YooKassa has seen this idempotency key with another request body.
bool is_idempotency_key_reused(const provider_reply& reply)
{
    return reply.status == 400 && fields::json_text(reply.body, "parameter") == "Idempotence-Key";
}

// Whether a webhook from this address may be YooKassa's. Private networks are allowed because a proxy of ours that is
// not configured as trusted has a private address.
bool is_allowed_webhook_ip(std::string_view address)
{
    static const http::trusted_proxies senders({"185.71.76.0/27", "185.71.77.0/27", "77.75.153.0/25",
        "77.75.154.128/25", "77.75.156.11", "77.75.156.35", "2a02:5180::/32", "10.0.0.0/8", "172.16.0.0/12",
        "192.168.0.0/16", "127.0.0.0/8", "::1", "fc00::/7"});
    return address.empty() || senders.contains(address);
}

} // namespace

yookassa::yookassa(http::client& web, std::string url) : web_(web), url_(std::move(url)) {}

async::task<provider_reply> yookassa::send(const provider_account& account, http::client_request request)
{
    request.headers.set("Authorization",
        "Basic " +
            base::to_base64(fields::json_text(account.settings, "shop_id") + ":" + account.secret.expose()));
    request.deadline = yookassa_timeout;
    request.upstream = "yookassa";
    auto result = co_await web_.send(std::move(request));
    auto out = parse_provider_reply(std::move(result), "yookassa");
    if (auto error_code = fields::json_text(out.body, "code"); !error_code.empty())
        out.problem = std::move(error_code);
    co_return out;
}

async::task<provider_reply> yookassa::get(const provider_account& account, std::string path)
{
    http::client_request request;
    request.url = url_ + path;
    co_return co_await send(account, std::move(request));
}

async::task<provider_reply> yookassa::post(
    const provider_account& account, std::string path, std::string body, base::uuid key)
{
    http::client_request request;
    request.method = "POST";
    request.url = url_ + path;
    request.body = std::move(body);
    request.headers.set("Content-Type", "application/json");
    request.headers.set("Idempotence-Key", base::to_string(key));
    co_return co_await send(account, std::move(request));
}

async::task<account_mode> yookassa::verify_account(const provider_account& account)
{
    using texts::msg;
    site::validate_number(fields::json_text(account.settings, "shop_id"), "shop_id", 1, 999'999'999'999);
    validate_tax_settings(account);
    site::validate_key(account.secret.expose(), "secret");
    const auto me = co_await get(account, "/me");
    if (me.is_auth_error())
        throw validation_error("secret", msg("YooKassa does not recognize this shop ID and secret key."));
    if (!me.is_ok())
        throw base::dependency_down("YooKassa did not respond: " + me.problem);
    if (fields::json_text(me.body, "status") == "disabled") // provider's word
        throw validation_error("shop_id", msg("YooKassa has disabled this shop."));
    co_return parse_account_mode(account, me.body);
}

async::task<payment_response> yookassa::create_payment(
    const provider_account& account, const payment_request& request)
{
    if (base::now() - request.first_asked_at > idempotency_key_ttl)
        co_return co_await find_in_yookassa_list(account, request);
    auto body = create_payment_body(account, request);
    const auto reply = co_await post(account, "/payments", std::move(body), request.provider_idempotency_key);
    if (reply.is_ok())
        co_return parse_payment(account, reply.body);
    if (is_idempotency_key_reused(reply)) // our settings or texts changed since the first call
        co_return co_await find_in_yookassa_list(account, request);
    auto out = unknown_outcome_response<payment_response>(reply);
    if (reply.is_rejected()) {
        out.is_known = true;
        out.is_mode_outdated = fields::json_text(reply.body, "parameter") == "receipt";
        out.transition = payment_trigger::refused;
    }
    if (request.saves_method && reply.status == 403) {
        // A live shop needs its manager's approval for recurring payments.
        out.is_renewal_rejected = true;
        out.detail = "renewal_unavailable";
        out.last_error.clear();
    }
    co_return out;
}

async::task<payment_response> yookassa::find_charge(
    const provider_account& account, const payment_request& request)
{
    return search_payments(account, request, request.chargeable_since);
}

// Only a problem with the buyer's card counts as a decline. Any other rejection is the seller's to fix, so the charge
// is retried until max_rejection_time has passed.
async::task<payment_response> yookassa::charge_saved_method(
    const provider_account& account, const payment_request& request)
{
    auto body = create_payment_body(account, request);
    const auto reply = co_await post(account, "/payments", std::move(body), request.provider_idempotency_key);
    if (reply.is_ok())
        co_return parse_payment(account, reply.body);
    const auto parameter = fields::json_text(reply.body, "parameter");
    auto out = unknown_outcome_response<payment_response>(reply);
    out.is_mode_outdated = reply.is_rejected() && parameter == "receipt";
    out.is_charge_rejected = reply.is_rejected() && !reply.is_auth_error();
    if (out.is_charge_rejected && parameter == "payment_method_id") {
        out.is_known = true;
        out.transition = payment_trigger::refused;
        out.detail = "unknown_method";
    }
    co_return out;
}

async::task<bool> yookassa::knows_saved_method(
    const provider_account& account, std::string, std::string payment)
{
    auto path = "/payments/" + base::percent_encode(payment);
    const auto reply = co_await get(account, std::move(path));
    if (!reply.is_ok() && !reply.is_rejected())
        throw base::dependency_down("YooKassa did not respond: " + reply.problem);
    co_return reply.is_ok();
}

async::task<payment_response> yookassa::fetch_payment(
    const provider_account& account, const payment_request& request)
{
    auto path = "/payments/" + base::percent_encode(request.provider_object_id);
    const auto reply = co_await get(account, std::move(path));
    co_return reply.is_ok() ? parse_payment(account, reply.body)
                            : unknown_outcome_response<payment_response>(reply);
}

async::task<payment_response> yookassa::search_payments(
    const provider_account& account, const payment_request& request, base::time_point since)
{
    const auto reference = request.reference();
    std::string cursor;
    do {
        auto path = list_page_path("/payments", since - max_clock_skew, cursor);
        const auto reply = co_await get(account, std::move(path));
        if (!reply.is_ok())
            co_return unknown_outcome_response<payment_response>(reply);
        for (const auto& item : fields::json_member(reply.body, "items"))
            if (fields::json_text(fields::json_member(item, "metadata"), "reference") == reference)
                co_return parse_payment(account, item);
        cursor = fields::json_text(reply.body, "next_cursor");
    } while (!cursor.empty());
    const payment_response none;
    co_return none;
}

async::task<payment_response> yookassa::find_in_yookassa_list(
    const provider_account& account, const payment_request& request)
{
    auto out = co_await search_payments(account, request, request.first_asked_at);
    if (out.is_known && !out.transition) {
        out.transition = payment_trigger::refused;
        out.detail = "not_found";
    }
    co_return out;
}

async::task<refund_response> yookassa::refund(const provider_account& account, const refund_request& request)
{
    if (!request.provider_object_id.empty()) {
        auto path = "/refunds/" + base::percent_encode(request.provider_object_id);
        const auto reply = co_await get(account, std::move(path));
        co_return reply.is_ok() ? parse_refund(account, reply.body)
                                : unknown_outcome_response<refund_response>(reply);
    }
    const bool lacks_email = account.mode.issues_receipts && request.payment.email.empty() &&
                             request.amount != request.payment.amount;
    if (lacks_email || base::now() - request.first_asked_at > idempotency_key_ttl)
        co_return co_await find_in_yookassa_list(account, request);
    auto body = create_refund_body(account, request);
    const auto reply = co_await post(account, "/refunds", std::move(body), request.provider_idempotency_key);
    if (reply.is_ok())
        co_return parse_refund(account, reply.body);
    if (is_idempotency_key_reused(reply))
        co_return co_await find_in_yookassa_list(account, request);
    // An authentication error does not fail the refund: it goes through once the seller has corrected the keys.
    if (!reply.is_rejected() || reply.is_auth_error())
        co_return unknown_outcome_response<refund_response>(reply);
    co_return co_await handle_refund_rejection(account, request, reply.problem);
}

// Handles a rejected refund. If the whole payment was refunded in YooKassa's dashboard, the buyer already has this
// amount, and the refund counts as returned.
async::task<refund_response> yookassa::handle_refund_rejection(
    const provider_account& account, const refund_request& request, std::string reason)
{
    auto path = "/payments/" + base::percent_encode(request.payment.provider_object_id);
    const auto reply = co_await get(account, std::move(path));
    // The account now points to another shop.
    const bool is_unknown_to_provider = reply.is_rejected() && !reply.is_auth_error();
    if (!reply.is_ok() && !is_unknown_to_provider)
        co_return unknown_outcome_response<refund_response>(reply);
    const auto amount = parse_amount_object(reply.body);
    refund_response out;
    const bool is_fully_refunded = amount && amount == parse_amount_object(reply.body, "refunded_amount");
    out.transition = is_fully_refunded ? refund_trigger::returned : refund_trigger::refused;
    out.detail = std::move(reason);
    co_return out;
}

async::task<refund_response> yookassa::find_in_yookassa_list(
    const provider_account& account, const refund_request& request)
{
    auto path = "/refunds?limit=100&payment_id=" + base::percent_encode(request.payment.provider_object_id);
    const auto reply = co_await get(account, std::move(path));
    if (!reply.is_ok())
        co_return unknown_outcome_response<refund_response>(reply);
    const auto description = refund_description(request);
    for (const auto& item : fields::json_member(reply.body, "items"))
        if (fields::json_text(item, "description") == description)
            co_return parse_refund(account, item);
    refund_response out;
    out.transition = refund_trigger::refused;
    out.detail = "not_found";
    co_return out;
}

// A retry reads the payment's receipts first, because the key may have expired.
async::task<receipt_response> yookassa::issue_final_receipt(
    const provider_account& account, const payment_request& request)
{
    receipt_response manual_receipt;
    if (request.is_retry) {
        auto path = "/receipts?limit=100&payment_id=" + base::percent_encode(request.provider_object_id);
        const auto existing = co_await get(account, std::move(path));
        if (!existing.is_ok() && (!existing.is_rejected() || existing.is_auth_error()))
            co_return unknown_outcome_response<receipt_response>(existing);
        for (const auto& receipt : fields::json_member(existing.body, "items"))
            if (settles_prepayment(receipt))
                co_return parse_final_receipt(receipt);
    }
    if (!account.mode.issues_receipts || request.email.empty()) // no email: the buyer's account is gone
        co_return manual_receipt;
    auto body = final_receipt_body(account, request);
    const auto reply = co_await post(account, "/receipts", std::move(body), request.payment_id);
    if (reply.is_ok())
        co_return parse_final_receipt(reply.body);
    if (!reply.is_rejected() || reply.is_auth_error())
        co_return unknown_outcome_response<receipt_response>(reply);
    manual_receipt.detail = reply.problem;
    co_return manual_receipt;
}

async::task<receipt_status> yookassa::fetch_receipt_status(
    const provider_account& account, std::string provider_object_id, bool is_refund)
{
    auto path = (is_refund ? "/refunds/" : "/payments/") + base::percent_encode(provider_object_id);
    const auto reply = co_await get(account, std::move(path));
    co_return reply.is_ok() ? receipt_status_of(account, reply.body) : receipt_status::pending;
}

// YooKassa reports disputes by email only.
async::task<transaction_page> yookassa::list_reversals(
    const provider_account& account, const payment_request& request)
{
    transaction_page out;
    std::string cursor;
    do {
        auto path = "/refunds?limit=100&payment_id=" + base::percent_encode(request.provider_object_id);
        if (!cursor.empty())
            path += "&cursor=" + base::percent_encode(cursor);
        const auto reply = co_await get(account, std::move(path));
        if (reply.is_rejected() && !reply.is_auth_error()) // the account now points to another shop
            break;
        if (!reply.is_ok())
            throw base::dependency_down("could not fetch refunds from YooKassa: " + reply.problem);
        for (const auto& item : fields::json_member(reply.body, "items"))
            if (fields::json_text(item, "status") == "succeeded") // provider's word
                out.refunds.push_back(parse_provider_refund(item));
        cursor = fields::json_text(reply.body, "next_cursor");
    } while (!cursor.empty());
    co_return out;
}

std::optional<webhook_event> yookassa::parse_webhook(
    const provider_account&, const webhook_request& request) const
{
    if (url_ == yookassa_url && !is_allowed_webhook_ip(request.sender_ip))
        return std::nullopt;
    const auto body = nlohmann::json::parse(request.body, nullptr, false);
    if (fields::json_text(body, "type") != "notification")
        return std::nullopt;
    const auto event = fields::json_text(body, "event");
    const auto& object = fields::json_member(body, "object");
    webhook_event out;
    if (event.starts_with("payment.")) {
        out.provider_object_id = fields::json_text(object, "id");
        out.reference = fields::json_text(fields::json_member(object, "metadata"), "reference");
    }
    else if (event.starts_with("refund.")) {
        out.provider_object_id = fields::json_text(object, "payment_id");
        out.refund_id = fields::json_text(object, "id");
    }
    else
        return out; // an event that does not concern us
    return out.provider_object_id.empty() ? std::nullopt : std::optional(out);
}

// Payments first, and then refunds: `from` is "payments <cursor>" or "refunds <cursor>".
async::task<transaction_page> yookassa::list_transactions(
    const provider_account& account, base::time_point since, const std::string& from)
{
    const bool is_listing_refunds = from.starts_with("refunds ");
    const auto cursor = from.substr(std::min(from.size(), from.find(' ') + 1));
    auto path =
        list_page_path(is_listing_refunds ? "/refunds" : "/payments", since, cursor) + "&status=succeeded";
    const auto reply = co_await get(account, std::move(path));
    if (!reply.is_ok())
        throw base::dependency_down("could not fetch a list from YooKassa: " + reply.problem);
    transaction_page out;
    for (const auto& item : fields::json_member(reply.body, "items")) {
        if (is_listing_refunds)
            out.refunds.push_back(parse_provider_refund(item));
        else
            out.payments.push_back({fields::json_text(item, "id"),
                fields::json_text(fields::json_member(item, "metadata"), "reference"),
                payment_state::succeeded, parse_amount_object(item), parse_time_field(item, "created_at")});
    }
    const auto next = fields::json_text(reply.body, "next_cursor");
    if (!next.empty())
        out.next = (is_listing_refunds ? "refunds " : "payments ") + next;
    else if (!is_listing_refunds)
        out.next = "refunds ";
    co_return out;
}

} // namespace coursegate::billing
