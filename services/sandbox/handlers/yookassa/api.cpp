#include "handlers/yookassa/api.hpp"

#include "domain/payments/provider_formats.hpp"
#include "domain/yookassa/api_error.hpp"
#include "handlers/images/placeholder_image.hpp"
#include "handlers/yookassa/object_json.hpp"
#include "handlers/yookassa/request_validation.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"

#include <algorithm>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using yookassa::invalid_parameter;

namespace {

http::response yookassa_response(int status, const json& body)
{
    return http::response::text(
        status, body.dump(-1, ' ', false, json::error_handler_t::replace), "application/json;charset=UTF-8");
}

http::response yookassa_error(const yookassa::api_error& why)
{
    json body{{"type", "error"}, {"id", base::to_string(base::new_uuid())}, {"code", why.code},
        {"description", why.what()}};
    if (!why.parameter.empty())
        body["parameter"] = why.parameter;
    return yookassa_response(why.status, body);
}

const yookassa::shop& authenticate_shop(const world& w, const http::request& r)
{
    const auto header = r.headers.get("Authorization").value_or("");
    const auto decoded = base::from_base64(header.starts_with("Basic ") ? header.substr(6) : "");
    const auto plain = decoded ? *decoded : std::string();
    const auto colon = std::min(plain.find(':'), plain.size());
    const auto known = w.yookassa.shops.find(plain.substr(0, colon));
    if (known == w.yookassa.shops.end() || colon == plain.size() ||
        !base::equal_in_constant_time(plain.substr(colon + 1), known->second.secret_key))
        throw yookassa::api_error(401, "invalid_credentials",
            "Error in shopId or secret key: check their validity", "Authorization");
    return known->second;
}

// Another shop's payment is reported as not found.
yookassa::payment& require_payment(world& w, const yookassa::shop& s, const std::string& id)
{
    auto* const p = w.yookassa.find_payment(id);
    if (p == nullptr || p->shop != s.id)
        throw yookassa::api_error(404, "not_found", "Payment " + id + " doesn't exist", "payment_id");
    return *p;
}

// Makes a call idempotent by its key: the same data get the first response, whatever has happened since. A rejection
// also uses up its key.
http::response run_idempotently(world& w, const yookassa::shop& s, const http::request& r,
    const std::function<json(const nlohmann::json&)>& act)
{
    const auto key = r.headers.get("Idempotence-Key").value_or("");
    if (key.empty() || key.size() > 64)
        throw invalid_parameter("Idempotence-Key", "Idempotence key is missing or longer than 64 characters");
    const auto body = parse_json_body(r.body);
    const auto asked = r.path + " " + body.dump();
    if (const auto* const known = w.yookassa.find_cached_response(s.id, key)) {
        if (known->request != asked)
            throw invalid_parameter("Idempotence-Key", "Idempotence key duplicated");
        return http::response::text(known->status, known->response, "application/json;charset=UTF-8");
    }
    http::response out;
    try {
        out = yookassa_response(200, act(body));
    }
    catch (const yookassa::api_error& why) {
        out = yookassa_error(why);
    }
    w.yookassa.cache_response(s.id, key, {asked, out.status, out.body, {}});
    return out;
}

struct time_filter
{
    std::optional<base::time_point> from, after, until, before;

    time_filter(const http::request& r, const std::string& name)
        : from(read_time_parameter(r, name + ".gte")), after(read_time_parameter(r, name + ".gt")),
          until(read_time_parameter(r, name + ".lte")), before(read_time_parameter(r, name + ".lt"))
    {}
    static std::optional<base::time_point> read_time_parameter(
        const http::request& r, const std::string& name)
    {
        const auto text = r.query.get(name);
        if (!text)
            return std::nullopt;
        const auto at = base::parse_iso8601(*text);
        if (!at)
            throw invalid_parameter(name, "A time like 2018-07-18T10:51:18.139Z is expected");
        return *at;
    }
    bool matches(base::time_point t) const
    {
        return (!from || t >= *from) && (!after || t > *after) && (!until || t <= *until) &&
               (!before || t < *before);
    }
};

// The newest first. A page's cursor is the id of its last object.
template <typename Objects, typename Wanted, typename Print>
json yookassa_list_page_json(
    const Objects& all, const http::request& r, const Wanted& is_wanted, const Print& print)
{
    const auto limit = to_integer(r.query.get("limit").value_or("10"));
    if (!limit || *limit < 1 || *limit > 100)
        throw invalid_parameter("limit", "A number from 1 to 100 is expected");
    auto at = all.rbegin();
    if (const auto cursor = r.query.get("cursor")) {
        at = std::find_if(at, all.rend(), [&](const auto& one) { return one.id == *cursor; });
        if (at == all.rend())
            throw invalid_parameter("cursor", "Cursor is unknown");
        ++at;
    }
    json out{{"type", "list"}, {"items", json::array()}};
    for (; at != all.rend(); ++at) {
        if (!is_wanted(*at))
            continue;
        auto& items = out["items"];
        if (items.size() == static_cast<std::size_t>(*limit)) {
            out["next_cursor"] = items.back()["id"];
            break;
        }
        items.push_back(print(*at));
    }
    return out;
}

json list_payments(const world& w, const yookassa::shop& s, const http::request& r)
{
    const time_filter created(r, "created_at"), captured(r, "captured_at");
    const bool needs_capture = captured.from || captured.after || captured.until || captured.before;
    const auto status = r.query.get("status");
    return yookassa_list_page_json(
        w.yookassa.payments(), r,
        [&](const yookassa::payment& p) {
            return p.shop == s.id && created.matches(p.created_at) &&
                   (!status || base::name_of(p.state) == *status) &&
                   (!needs_capture || (p.captured_at && captured.matches(*p.captured_at)));
        },
        [&](const yookassa::payment& p) { return json_of(p, s); });
}

json list_refunds(const world& w, const yookassa::shop& s, const http::request& r)
{
    const time_filter created(r, "created_at");
    const auto payment = r.query.get("payment_id"), status = r.query.get("status");
    return yookassa_list_page_json(
        w.yookassa.refunds(), r,
        [&](const yookassa::refund& one) {
            return one.shop == s.id && created.matches(one.created_at) &&
                   (!payment || one.payment == *payment) && (!status || base::name_of(one.state) == *status);
        },
        [](const yookassa::refund& one) { return json_of(one); });
}

json read_receipts(const world& w, const yookassa::shop& s, const http::request& r)
{
    const auto& all = w.yookassa.receipts();
    if (const auto item = r.path_parameters.find("item"); item != r.path_parameters.end()) {
        const auto one = std::ranges::find(all, item->second, &yookassa::receipt::id);
        if (one == all.end() || one->shop != s.id)
            throw yookassa::api_error(
                404, "not_found", "Receipt " + item->second + " doesn't exist", "receipt_id");
        return json_of(*one);
    }
    const auto payment = r.query.get("payment_id"), refund = r.query.get("refund_id");
    return yookassa_list_page_json(
        all, r,
        [&](const yookassa::receipt& one) {
            return one.shop == s.id && (!payment || one.payment == *payment) &&
                   (!refund || one.refund == *refund);
        },
        [](const yookassa::receipt& one) { return json_of(one); });
}

// The response says "pending", because the cash register has not answered yet. A second call with another key makes a
// second receipt.
json add_receipt(world& w, const yookassa::shop& s, const nlohmann::json& body)
{
    auto params = read_receipt(body, s);
    if (const auto* const refund = w.yookassa.find_refund(params.refund))
        params.payment = refund->payment;
    if (require_payment(w, s, params.payment).state != yookassa::state::succeeded)
        throw invalid_parameter("payment_id", "Only a succeeded payment can have a receipt");
    auto out = json_of(w.yookassa.add_receipt(std::move(params)));
    out["status"] = base::name_of(yookassa::state::pending);
    return out;
}

json handle_yookassa_get(world& w, const yookassa::shop& s, const http::request& r, const std::string& object)
{
    const auto item = r.path_parameters.find("item");
    if (object == "me")
        return json{{"account_id", s.id}, {"test", s.secret_key.starts_with("test_")},
            {"fiscalization", {{"enabled", s.sends_receipts}, {"provider", "avanpost"}}},
            {"fiscalization_enabled", s.sends_receipts},
            {"payment_methods", {"bank_card", "yoo_money", "sbp"}}, {"status", "enabled"}};
    if (object == "receipts")
        return read_receipts(w, s, r);
    if (object == "payments")
        return item == r.path_parameters.end() ? list_payments(w, s, r)
                                               : json_of(require_payment(w, s, item->second), s);
    if (item == r.path_parameters.end())
        return list_refunds(w, s, r);
    const auto* const one = w.yookassa.find_refund(item->second);
    if (one == nullptr || one->shop != s.id)
        throw yookassa::api_error(404, "not_found", "Refund " + item->second + " doesn't exist", "refund_id");
    return json_of(*one);
}

json post_payment(world& w, const yookassa::shop& s, const http::request& r, const nlohmann::json& body)
{
    auto params = read_payment(body, s);
    params.pay_url = absolute_url(r, "/yookassa/pay/");
    return json_of(w.yookassa.create_payment(s, std::move(params)), s);
}

json refund_payment(world& w, const yookassa::shop& s, const nlohmann::json& body)
{
    const auto id = body.find("payment_id");
    if (id == body.end() || !id->is_string())
        throw invalid_parameter("payment_id", "A payment's id is expected");
    auto& p = require_payment(w, s, id->get<std::string>());
    const auto amount = read_amount(body, "amount");
    const auto why = body.find("description");
    // For a full refund, YooKassa derives the receipt from the payment's receipt.
    auto items =
        amount == p.amount && !body.contains("receipt") ? p.params.items : check_receipt(body, s, amount);
    return json_of(w.yookassa.create_refund(p, amount,
        why == body.end() || !why->is_string() ? std::string() : why->get<std::string>(), std::move(items),
        "api"));
}

json capture_or_cancel(world& w, const yookassa::shop& s, const http::request& r, const nlohmann::json& body)
{
    auto& p = require_payment(w, s, r.path_parameters.at("item"));
    if (r.path_parameters.at("action") == "cancel") {
        w.yookassa.cancel_payment(p);
        return json_of(p, s);
    }
    const auto amount = body.contains("amount") ? read_amount(body, "amount") : p.amount;
    auto items =
        body.contains("receipt") || amount != p.amount ? check_receipt(body, s, amount) : p.params.items;
    w.yookassa.capture_payment(p, amount, std::move(items));
    return json_of(p, s);
}

} // namespace

http::response handle_yookassa_request(world& w, const http::request& r, response_info& info)
try {
    const auto object = r.path_parameters.contains("object") ? r.path_parameters.at("object") : std::string();
    const auto action = r.path_parameters.contains("action") ? r.path_parameters.at("action") : std::string();
    const bool has_item = r.path_parameters.contains("item");
    const auto& s = authenticate_shop(w, r);
    info.detail = "shop " + s.id;
    w.yookassa.expire_overdue_payments();

    const bool is_known =
        object == "payments" || object == "refunds" || object == "receipts" || (object == "me" && !has_item);
    const bool ends = object == "payments" && (action == "capture" || action == "cancel");
    if (!is_known || (!action.empty() && !ends))
        throw yookassa::api_error(404, "not_found", "There is nothing at this address");
    if (r.method == "GET" && action.empty())
        return yookassa_response(200, handle_yookassa_get(w, s, r, object));
    if (r.method != "POST" || (has_item && !ends) || object == "me")
        return http::response::text(405, "", "application/json");
    if (!r.body.empty() && !r.headers.get("Content-Type").value_or("").starts_with("application/json"))
        return http::response::text(415, "", "application/json");
    return run_idempotently(w, s, r, [&](const nlohmann::json& body) {
        return ends                   ? capture_or_cancel(w, s, r, body)
               : object == "payments" ? post_payment(w, s, r, body)
               : object == "receipts" ? add_receipt(w, s, body)
                                      : refund_payment(w, s, body);
    });
}
catch (const yookassa::api_error& why) {
    return yookassa_error(why);
}

} // namespace coursegate::sandbox
