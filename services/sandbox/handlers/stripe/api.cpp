#include "handlers/stripe/api.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/images/placeholder_image.hpp"
#include "handlers/stripe/object_json.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// A call's parameters. Like Stripe, reject_unknown() refuses any parameter that nobody has read.
class stripe_parameters
{
public:
    explicit stripe_parameters(const http::query& query) : left_(query.all().begin(), query.all().end()) {}

    bool has(const std::string& name) const { return left_.contains(name); }
    std::string text(const std::string& name)
    {
        const auto found = left_.extract(name);
        return found ? found.mapped() : std::string();
    }
    std::string required(const std::string& name)
    {
        auto out = text(name);
        if (out.empty())
            throw stripe::api_error(400, "parameter_missing", "Missing required param: " + name + ".", name);
        return out;
    }
    std::int64_t number(const std::string& name, std::int64_t max_value)
    {
        const auto out = to_integer(required(name));
        if (!out || *out < 0 || *out > max_value)
            throw stripe::api_error(400, "parameter_invalid_integer", "Invalid integer.", name);
        return *out;
    }
    base::time_point time(const std::string& name)
    {
        return base::time_point(std::chrono::seconds(number(name, 100'000'000'000)));
    }
    stripe::metadata metadata()
    {
        stripe::metadata out;
        for (const auto& [name, value] : stripe::metadata(left_))
            if (name.starts_with("metadata[") && name.ends_with(']'))
                out[name.substr(9, name.size() - 10)] = text(name);
        return out;
    }
    void reject_unknown() const
    {
        if (!left_.empty())
            throw stripe::api_error(400, "parameter_unknown",
                "Received unknown parameter: " + left_.begin()->first, left_.begin()->first);
    }

private:
    std::map<std::string, std::string> left_;
};

http::response stripe_response(int status, std::string body)
{
    auto out = http::response::text(status, std::move(body), "application/json");
    out.headers.set("Request-Id", "req_" + base::to_hex(base::random_bytes(7)));
    return out;
}

std::string format_stripe_json(const json& body)
{
    return body.dump(2, ' ', false, json::error_handler_t::replace);
}

// Another account's session is reported as missing.
stripe::session& require_session(
    world& state, const std::string& account, const std::string& id, std::string_view prefix)
{
    auto* const session = state.stripe.find_session(id);
    if (session == nullptr || session->account != account || !id.starts_with(prefix))
        throw stripe::api_error(404, "resource_missing", "No such object: '" + id + "'");
    return *session;
}

json create_checkout_session(
    world& state, const std::string& account, const http::request& request, stripe_parameters& input)
{
    stripe::session session;
    session.account = account;
    if (input.required("mode") != "payment") // provider's word
        throw stripe::api_error(400, "", "The sandbox supports the mode `payment` only.", "mode");
    for (int i = 0; i == 0 || input.has("line_items[" + std::to_string(i) + "][quantity]"); ++i) {
        const auto item = "line_items[" + std::to_string(i) + "]";
        session.amount += input.number(item + "[quantity]", 999'999) *
                          input.number(item + "[price_data][unit_amount]", 9'999'999'999);
        session.currency = input.required(item + "[price_data][currency]");
        session.title += (i == 0 ? "" : ", ") + input.required(item + "[price_data][product_data][name]");
    }
    if (session.currency != "usd" && session.currency != "eur" && session.currency != "uah")
        throw stripe::api_error(
            400, "", "The sandbox supports usd, eur and uah only.", "line_items[0][price_data][currency]");
    session.success_url = input.required("success_url");
    session.cancel_url = input.text("cancel_url");
    if (!session.success_url.starts_with("http") ||
        !(session.cancel_url.empty() || session.cancel_url.starts_with("http")))
        throw stripe::api_error(400, "url_invalid", "Not a valid URL", "success_url");
    session.reference = input.text("client_reference_id");
    session.email = input.text("customer_email");
    session.description = input.text("payment_intent_data[description]");
    input.text("payment_intent_data[capture_method]"); // every payment is captured at once
    input.text("payment_method_types[0]");             // and by card
    const bool creates_customer = input.text("customer_creation") == "always";
    session.saves_card =
        input.text("payment_intent_data[setup_future_usage]") == "off_session" && creates_customer;
    session.metadata = input.metadata();
    if (input.has("expires_at"))
        session.expires_at = input.time("expires_at");
    input.reject_unknown();
    session.url = absolute_url(request, "/stripe/pay/");
    return json_of(state.stripe.create_session(std::move(session)));
}

// A decline is an error that carries the PaymentIntent.
json create_payment_intent(world& state, const std::string& account, stripe_parameters& input)
{
    stripe::session session;
    session.account = account;
    session.amount = input.number("amount", 999'999'99);
    session.currency = input.required("currency");
    session.customer = input.required("customer");
    session.card = input.required("payment_method");
    session.title = session.description = input.text("description");
    session.metadata = input.metadata();
    if (input.required("confirm") != "true" || input.required("off_session") != "true")
        throw stripe::api_error(400, "", "The sandbox only charges saved cards off session.", "off_session");
    input.text("payment_method_types[0]");
    input.text("capture_method");
    const auto expand = input.text("expand[0]");
    input.reject_unknown();
    auto intent = payment_intent_json(state.stripe.charge_saved_card(std::move(session)), expand);
    if (intent["last_payment_error"].is_null())
        return intent;
    json out;
    out["error"] = intent["last_payment_error"];
    out["error"]["payment_intent"] = intent;
    return out;
}

json saved_card_json(world& state, const std::string& account, const std::string& id)
{
    const auto& customer = state.stripe.require_card(account, id).customer;
    return {{"id", id}, {"object", "payment_method"}, {"type", "card"},
        {"customer", customer.empty() ? json() : json(customer)}};
}

json handle_stripe_post(
    world& state, const std::string& account, const http::request& request, stripe_parameters input)
{
    if (request.path.ends_with("/sessions"))
        return create_checkout_session(state, account, request, input);
    if (request.path.ends_with("/payment_intents"))
        return create_payment_intent(state, account, input);
    if (request.path.ends_with("/detach")) {
        state.stripe.detach_card(account, request.path_parameters.at("item"));
        return saved_card_json(state, account, request.path_parameters.at("item"));
    }
    if (request.path.ends_with("/expire")) {
        auto& session = require_session(state, account, request.path_parameters.at("item"), "cs_");
        if (!state.stripe.expire_session(session))
            throw stripe::api_error(400, "", "Only Checkout Sessions with a status of open can be expired.");
        return json_of(session);
    }
    auto& session = require_session(state, account, input.required("payment_intent"), "pi_");
    const auto amount =
        input.has("amount") ? std::optional(input.number("amount", 9'999'999'999)) : std::nullopt;
    auto metadata = input.metadata();
    input.text("reason");
    input.reject_unknown();
    return json_of(state.stripe.create_refund(session, amount, std::move(metadata), "api"), session);
}

// With a key, the same parameters get the first response, whatever has happened since. A rejection does not use up the
// key.
http::response post_idempotently(world& state, const std::string& account, const http::request& request)
{
    const auto key = request.headers.get("Idempotency-Key").value_or("");
    const auto fingerprint = request.path + " " + request.body;
    if (const auto* const cached = key.empty() ? nullptr : state.stripe.find_cached_response(account, key)) {
        if (cached->request != fingerprint) {
            stripe::api_error reused(
                400, "", "Keys for idempotent requests can only be used with the same parameters.");
            reused.type = "idempotency_error";
            throw reused;
        }
        auto out = stripe_response(cached->status, cached->response);
        out.headers.set("Idempotent-Replayed", "true");
        return out;
    }
    const auto result =
        handle_stripe_post(state, account, request, stripe_parameters(http::query::parse(request.body)));
    const int status = result.contains("error") ? 402 : 200;
    const auto body = format_stripe_json(result);
    if (!key.empty())
        state.stripe.cache_response(account, key, {fingerprint, body, {}, status});
    return stripe_response(status, body);
}

bool has_id(const stripe::session& session, const std::string& id)
{
    return session.id == id || session.intent == id;
}
bool has_id(const stripe::reversal& reversal, const std::string& id)
{
    return reversal.id == id;
}

// The newest first. `print` returns null for an object that the call's other parameters leave out.
template <typename Objects, typename Print>
json stripe_list_page_json(
    const Objects& all, const std::string& account, stripe_parameters& input, const Print& print)
{
    const auto limit = static_cast<std::size_t>(
        input.has("limit") ? std::max<std::int64_t>(1, input.number("limit", 100)) : 10);
    const auto since = input.has("created[gte]") ? input.time("created[gte]") : base::time_point{};
    const auto cursor = input.text("starting_after");
    input.reject_unknown();
    auto at = all.rbegin();
    if (!cursor.empty()) {
        at = std::find_if(at, all.rend(), [&](const auto& item) { return has_id(item, cursor); });
        if (at == all.rend())
            throw stripe::api_error(
                400, "resource_missing", "No such object: '" + cursor + "'", "starting_after");
        ++at;
    }
    json out{{"object", "list"}, {"data", json::array()}, {"has_more", false}};
    for (; at != all.rend() && out["has_more"] == false; ++at) {
        const auto item = at->account == account && at->created_at >= since ? print(*at) : json();
        if (!item.is_null() && out["data"].size() == limit)
            out["has_more"] = true;
        else if (!item.is_null())
            out["data"].push_back(item);
    }
    return out;
}

json handle_stripe_get(world& state, const std::string& account, const http::request& request)
{
    stripe_parameters input(request.query);
    const auto item = request.path_parameters.find("item");
    const bool are_sessions = request.path.starts_with("/stripe/v1/checkout/");
    const bool are_intents = request.path.starts_with("/stripe/v1/payment_intents");
    if (item != request.path_parameters.end()) {
        const auto expand = input.text("expand[0]") + input.text("expand[]");
        input.reject_unknown();
        if (are_sessions)
            return json_of(require_session(state, account, item->second, "cs_"), expand);
        if (are_intents)
            return payment_intent_json(require_session(state, account, item->second, "pi_"), expand);
        if (request.path.starts_with("/stripe/v1/payment_methods/"))
            return saved_card_json(state, account, item->second);
        const auto* const refund = state.stripe.find_refund(item->second);
        if (refund == nullptr || refund->account != account)
            throw stripe::api_error(404, "resource_missing", "No such refund: '" + item->second + "'");
        return json_of(*refund, *state.stripe.find_session(refund->session));
    }
    if (are_sessions) {
        const auto status = input.text("status");
        return stripe_list_page_json(
            state.stripe.sessions(), account, input, [&](const stripe::session& session) {
                return !session.is_off_session && (status.empty() || base::name_of(session.status) == status)
                           ? json_of(session)
                           : json();
            });
    }
    if (are_intents) {
        const auto customer = input.text("customer");
        return stripe_list_page_json(
            state.stripe.sessions(), account, input, [&](const stripe::session& session) {
                return !session.intent.empty() && (customer.empty() || session.customer == customer)
                           ? payment_intent_json(session)
                           : json();
            });
    }
    const auto* const session_filter =
        input.has("payment_intent") ? &require_session(state, account, input.text("payment_intent"), "pi_")
                                    : nullptr;
    return stripe_list_page_json(
        request.path.ends_with("/refunds") ? state.stripe.refunds() : state.stripe.disputes(), account, input,
        [&](const stripe::reversal& reversal) {
            return session_filter == nullptr || session_filter->id == reversal.session
                       ? json_of(reversal, *state.stripe.find_session(reversal.session))
                       : json();
        });
}

} // namespace

http::response handle_stripe_request(world& state, const http::request& request)
try {
    const auto header = request.headers.get("Authorization").value_or("");
    const auto found = std::ranges::find_if(state.stripe.accounts,
        [&](const auto& entry) { return header == "Bearer " + entry.second.secret_key; });
    if (found == state.stripe.accounts.end())
        throw stripe::api_error(401, "", "Invalid API Key provided.");
    const auto& account = found->first; // its first key, which stays its name when the key is rotated
    state.stripe.expire_overdue_sessions();
    return request.method == "POST"
               ? post_idempotently(state, account, request)
               : stripe_response(200, format_stripe_json(handle_stripe_get(state, account, request)));
}
catch (const stripe::api_error& error) {
    json out;
    out["error"] = json{{"type", error.type}, {"message", error.what()}};
    if (!error.code.empty())
        out["error"]["code"] = error.code;
    if (!error.param.empty())
        out["error"]["param"] = error.param;
    return stripe_response(error.status, format_stripe_json(out));
}

} // namespace coursegate::sandbox
