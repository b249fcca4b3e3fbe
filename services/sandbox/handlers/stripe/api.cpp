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
    explicit stripe_parameters(const http::query& q) : left_(q.all().begin(), q.all().end()) {}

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
    world& w, const std::string& account, const std::string& id, std::string_view prefix)
{
    auto* const s = w.stripe.find_session(id);
    if (s == nullptr || s->account != account || !id.starts_with(prefix))
        throw stripe::api_error(404, "resource_missing", "No such object: '" + id + "'");
    return *s;
}

json create_checkout_session(
    world& w, const std::string& account, const http::request& r, stripe_parameters& p)
{
    stripe::session s;
    s.account = account;
    if (p.required("mode") != "payment")
        throw stripe::api_error(400, "", "The sandbox supports the mode `payment` only.", "mode");
    for (int i = 0; i == 0 || p.has("line_items[" + std::to_string(i) + "][quantity]"); ++i) {
        const auto item = "line_items[" + std::to_string(i) + "]";
        s.amount += p.number(item + "[quantity]", 999'999) *
                    p.number(item + "[price_data][unit_amount]", 9'999'999'999);
        s.currency = p.required(item + "[price_data][currency]");
        s.title += (i == 0 ? "" : ", ") + p.required(item + "[price_data][product_data][name]");
    }
    if (s.currency != "usd" && s.currency != "eur" && s.currency != "uah")
        throw stripe::api_error(
            400, "", "The sandbox supports usd, eur and uah only.", "line_items[0][price_data][currency]");
    s.success_url = p.required("success_url");
    s.cancel_url = p.text("cancel_url");
    if (!s.success_url.starts_with("http") || !(s.cancel_url.empty() || s.cancel_url.starts_with("http")))
        throw stripe::api_error(400, "url_invalid", "Not a valid URL", "success_url");
    s.reference = p.text("client_reference_id");
    s.email = p.text("customer_email");
    s.description = p.text("payment_intent_data[description]");
    p.text("payment_intent_data[capture_method]"); // every payment is captured at once
    p.text("payment_method_types[0]");             // and by card
    const bool makes_customer = p.text("customer_creation") == "always";
    s.saves_card = p.text("payment_intent_data[setup_future_usage]") == "off_session" && makes_customer;
    s.metadata = p.metadata();
    if (p.has("expires_at"))
        s.expires_at = p.time("expires_at");
    p.reject_unknown();
    s.url = absolute_url(r, "/stripe/pay/");
    return json_of(w.stripe.create_session(std::move(s)));
}

// A decline is an error that carries the PaymentIntent.
json create_payment_intent(world& w, const std::string& account, stripe_parameters& p)
{
    stripe::session s;
    s.account = account;
    s.amount = p.number("amount", 999'999'99);
    s.currency = p.required("currency");
    s.customer = p.required("customer");
    s.card = p.required("payment_method");
    s.title = s.description = p.text("description");
    s.metadata = p.metadata();
    if (p.required("confirm") != "true" || p.required("off_session") != "true")
        throw stripe::api_error(400, "", "The sandbox only charges saved cards off session.", "off_session");
    p.text("payment_method_types[0]");
    p.text("capture_method");
    const auto expand = p.text("expand[0]");
    p.reject_unknown();
    auto intent = payment_intent_json(w.stripe.charge_saved_card(std::move(s)), expand);
    if (intent["last_payment_error"].is_null())
        return intent;
    json out;
    out["error"] = intent["last_payment_error"];
    out["error"]["payment_intent"] = intent;
    return out;
}

json saved_card_json(world& w, const std::string& account, const std::string& id)
{
    const auto& customer = w.stripe.require_card(account, id).customer;
    return {{"id", id}, {"object", "payment_method"}, {"type", "card"},
        {"customer", customer.empty() ? json() : json(customer)}};
}

json handle_stripe_post(world& w, const std::string& account, const http::request& r, stripe_parameters p)
{
    if (r.path.ends_with("/sessions"))
        return create_checkout_session(w, account, r, p);
    if (r.path.ends_with("/payment_intents"))
        return create_payment_intent(w, account, p);
    if (r.path.ends_with("/detach")) {
        w.stripe.detach_card(account, r.path_parameters.at("item"));
        return saved_card_json(w, account, r.path_parameters.at("item"));
    }
    if (r.path.ends_with("/expire")) {
        auto& s = require_session(w, account, r.path_parameters.at("item"), "cs_");
        if (!w.stripe.expire_session(s))
            throw stripe::api_error(400, "", "Only Checkout Sessions with a status of open can be expired.");
        return json_of(s);
    }
    auto& s = require_session(w, account, p.required("payment_intent"), "pi_");
    const auto amount = p.has("amount") ? std::optional(p.number("amount", 9'999'999'999)) : std::nullopt;
    auto metadata = p.metadata();
    p.text("reason");
    p.reject_unknown();
    return json_of(w.stripe.create_refund(s, amount, std::move(metadata), "api"), s);
}

// With a key, the same parameters get the first response, whatever has happened since. A rejection does not use up the
// key.
http::response post_idempotently(world& w, const std::string& account, const http::request& r)
{
    const auto key = r.headers.get("Idempotency-Key").value_or("");
    const auto asked = r.path + " " + r.body;
    if (const auto* const known = key.empty() ? nullptr : w.stripe.find_cached_response(account, key)) {
        if (known->request != asked) {
            stripe::api_error reused(
                400, "", "Keys for idempotent requests can only be used with the same parameters.");
            reused.type = "idempotency_error";
            throw reused;
        }
        auto out = stripe_response(known->status, known->response);
        out.headers.set("Idempotent-Replayed", "true");
        return out;
    }
    const auto result = handle_stripe_post(w, account, r, stripe_parameters(http::query::parse(r.body)));
    const int status = result.contains("error") ? 402 : 200;
    const auto body = format_stripe_json(result);
    if (!key.empty())
        w.stripe.cache_response(account, key, {asked, body, {}, status});
    return stripe_response(status, body);
}

bool has_id(const stripe::session& s, const std::string& id)
{
    return s.id == id || s.intent == id;
}
bool has_id(const stripe::reversal& r, const std::string& id)
{
    return r.id == id;
}

// The newest first. `print` returns null for an object that the call's other parameters leave out.
template <typename Objects, typename Print>
json stripe_list_page_json(
    const Objects& all, const std::string& account, stripe_parameters& p, const Print& print)
{
    const auto limit =
        static_cast<std::size_t>(p.has("limit") ? std::max<std::int64_t>(1, p.number("limit", 100)) : 10);
    const auto since = p.has("created[gte]") ? p.time("created[gte]") : base::time_point{};
    const auto cursor = p.text("starting_after");
    p.reject_unknown();
    auto at = all.rbegin();
    if (!cursor.empty()) {
        at = std::find_if(at, all.rend(), [&](const auto& one) { return has_id(one, cursor); });
        if (at == all.rend())
            throw stripe::api_error(
                400, "resource_missing", "No such object: '" + cursor + "'", "starting_after");
        ++at;
    }
    json out{{"object", "list"}, {"data", json::array()}, {"has_more", false}};
    for (; at != all.rend() && out["has_more"] == false; ++at) {
        const auto one = at->account == account && at->created_at >= since ? print(*at) : json();
        if (!one.is_null() && out["data"].size() == limit)
            out["has_more"] = true;
        else if (!one.is_null())
            out["data"].push_back(one);
    }
    return out;
}

json handle_stripe_get(world& w, const std::string& account, const http::request& r)
{
    stripe_parameters p(r.query);
    const auto item = r.path_parameters.find("item");
    const bool are_sessions = r.path.starts_with("/stripe/v1/checkout/");
    const bool are_intents = r.path.starts_with("/stripe/v1/payment_intents");
    if (item != r.path_parameters.end()) {
        const auto expand = p.text("expand[0]") + p.text("expand[]");
        p.reject_unknown();
        if (are_sessions)
            return json_of(require_session(w, account, item->second, "cs_"), expand);
        if (are_intents)
            return payment_intent_json(require_session(w, account, item->second, "pi_"), expand);
        if (r.path.starts_with("/stripe/v1/payment_methods/"))
            return saved_card_json(w, account, item->second);
        const auto* const one = w.stripe.find_refund(item->second);
        if (one == nullptr || one->account != account)
            throw stripe::api_error(404, "resource_missing", "No such refund: '" + item->second + "'");
        return json_of(*one, *w.stripe.find_session(one->session));
    }
    if (are_sessions) {
        const auto status = p.text("status");
        return stripe_list_page_json(w.stripe.sessions(), account, p, [&](const stripe::session& s) {
            return !s.is_off_session && (status.empty() || base::name_of(s.status) == status) ? json_of(s)
                                                                                              : json();
        });
    }
    if (are_intents) {
        const auto customer = p.text("customer");
        return stripe_list_page_json(w.stripe.sessions(), account, p, [&](const stripe::session& s) {
            return !s.intent.empty() && (customer.empty() || s.customer == customer) ? payment_intent_json(s)
                                                                                     : json();
        });
    }
    const auto* const only =
        p.has("payment_intent") ? &require_session(w, account, p.text("payment_intent"), "pi_") : nullptr;
    return stripe_list_page_json(r.path.ends_with("/refunds") ? w.stripe.refunds() : w.stripe.disputes(),
        account, p, [&](const stripe::reversal& one) {
            return only == nullptr || only->id == one.session
                       ? json_of(one, *w.stripe.find_session(one.session))
                       : json();
        });
}

} // namespace

http::response handle_stripe_request(world& w, const http::request& r)
try {
    const auto header = r.headers.get("Authorization").value_or("");
    const auto found = std::ranges::find_if(
        w.stripe.accounts, [&](const auto& one) { return header == "Bearer " + one.second.secret_key; });
    if (found == w.stripe.accounts.end())
        throw stripe::api_error(401, "", "Invalid API Key provided.");
    const auto& account = found->first; // its first key, which stays its name when the key is rotated
    w.stripe.expire_session();
    return r.method == "POST" ? post_idempotently(w, account, r)
                              : stripe_response(200, format_stripe_json(handle_stripe_get(w, account, r)));
}
catch (const stripe::api_error& why) {
    json out;
    out["error"] = json{{"type", why.type}, {"message", why.what()}};
    if (!why.code.empty())
        out["error"]["code"] = why.code;
    if (!why.param.empty())
        out["error"]["param"] = why.param;
    return stripe_response(why.status, format_stripe_json(out));
}

} // namespace coursegate::sandbox
