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

http::response yookassa_error(const yookassa::api_error& error)
{
    json body{{"type", "error"}, {"id", base::to_string(base::new_uuid())}, {"code", error.code},
        {"description", error.what()}};
    if (!error.parameter.empty())
        body["parameter"] = error.parameter;
    return yookassa_response(error.status, body);
}

const yookassa::shop& authenticate_shop(const world& state, const http::request& request)
{
    const auto header = request.headers.get("Authorization").value_or("");
    const auto decoded = base::from_base64(header.starts_with("Basic ") ? header.substr(6) : "");
    const auto plain = decoded ? *decoded : std::string();
    const auto colon = std::min(plain.find(':'), plain.size());
    const auto known = state.yookassa.shops.find(plain.substr(0, colon));
    if (known == state.yookassa.shops.end() || colon == plain.size() ||
        !base::equal_in_constant_time(plain.substr(colon + 1), known->second.secret_key))
        throw yookassa::api_error(401, "invalid_credentials",
            "Error in shopId or secret key: check their validity", "Authorization");
    return known->second;
}

// Another shop's payment is reported as not found.
yookassa::payment& require_payment(world& state, const yookassa::shop& shop, const std::string& id)
{
    auto* const payment = state.yookassa.find_payment(id);
    if (payment == nullptr || payment->shop != shop.id)
        throw yookassa::api_error(404, "not_found", "Payment " + id + " doesn't exist", "payment_id");
    return *payment;
}

// Makes a call idempotent by its key: the same data get the first response, whatever has happened since. A rejection
// also uses up its key.
http::response run_idempotently(world& state, const yookassa::shop& shop, const http::request& request,
    const std::function<json(const nlohmann::json&)>& act)
{
    const auto key = request.headers.get("Idempotence-Key").value_or("");
    if (key.empty() || key.size() > 64)
        throw invalid_parameter("Idempotence-Key", "Idempotence key is missing or longer than 64 characters");
    const auto body = parse_json_body(request.body);
    const auto fingerprint = request.path + " " + body.dump();
    if (const auto* const cached = state.yookassa.find_cached_response(shop.id, key)) {
        if (cached->request != fingerprint)
            throw invalid_parameter("Idempotence-Key", "Idempotence key duplicated");
        return http::response::text(cached->status, cached->response, "application/json;charset=UTF-8");
    }
    http::response out;
    try {
        out = yookassa_response(200, act(body));
    }
    catch (const yookassa::api_error& error) {
        out = yookassa_error(error);
    }
    state.yookassa.cache_response(shop.id, key, {fingerprint, out.status, out.body, {}});
    return out;
}

struct time_filter
{
    std::optional<base::time_point> from, after, until, before;

    time_filter(const http::request& request, const std::string& name)
        : from(read_time_parameter(request, name + ".gte")),
          after(read_time_parameter(request, name + ".gt")),
          until(read_time_parameter(request, name + ".lte")),
          before(read_time_parameter(request, name + ".lt"))
    {}
    static std::optional<base::time_point> read_time_parameter(
        const http::request& request, const std::string& name)
    {
        const auto text = request.query.get(name);
        if (!text)
            return std::nullopt;
        const auto at = base::parse_iso8601(*text);
        if (!at)
            throw invalid_parameter(name, "A time like 2018-07-18T10:51:18.139Z is expected");
        return *at;
    }
    bool matches(base::time_point time) const
    {
        return (!from || time >= *from) && (!after || time > *after) && (!until || time <= *until) &&
               (!before || time < *before);
    }
};

// The newest first. A page's cursor is the id of its last object.
template <typename Objects, typename Wanted, typename Print>
json yookassa_list_page_json(
    const Objects& all, const http::request& request, const Wanted& is_wanted, const Print& print)
{
    const auto limit = to_integer(request.query.get("limit").value_or("10"));
    if (!limit || *limit < 1 || *limit > 100)
        throw invalid_parameter("limit", "A number from 1 to 100 is expected");
    auto at = all.rbegin();
    if (const auto cursor = request.query.get("cursor")) {
        at = std::find_if(at, all.rend(), [&](const auto& item) { return item.id == *cursor; });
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

json list_payments(const world& state, const yookassa::shop& shop, const http::request& request)
{
    const time_filter created(request, "created_at"), captured(request, "captured_at");
    const bool needs_capture = captured.from || captured.after || captured.until || captured.before;
    const auto status = request.query.get("status");
    return yookassa_list_page_json(
        state.yookassa.payments(), request,
        [&](const yookassa::payment& payment) {
            return payment.shop == shop.id && created.matches(payment.created_at) &&
                   (!status || base::name_of(payment.state) == *status) &&
                   (!needs_capture || (payment.captured_at && captured.matches(*payment.captured_at)));
        },
        [&](const yookassa::payment& payment) { return json_of(payment, shop); });
}

json list_refunds(const world& state, const yookassa::shop& shop, const http::request& request)
{
    const time_filter created(request, "created_at");
    const auto payment = request.query.get("payment_id"), status = request.query.get("status");
    return yookassa_list_page_json(
        state.yookassa.refunds(), request,
        [&](const yookassa::refund& refund) {
            return refund.shop == shop.id && created.matches(refund.created_at) &&
                   (!payment || refund.payment == *payment) &&
                   (!status || base::name_of(refund.state) == *status);
        },
        [](const yookassa::refund& refund) { return json_of(refund); });
}

json read_receipts(const world& state, const yookassa::shop& shop, const http::request& request)
{
    const auto& all = state.yookassa.receipts();
    if (const auto item = request.path_parameters.find("item"); item != request.path_parameters.end()) {
        const auto receipt = std::ranges::find(all, item->second, &yookassa::receipt::id);
        if (receipt == all.end() || receipt->shop != shop.id)
            throw yookassa::api_error(
                404, "not_found", "Receipt " + item->second + " doesn't exist", "receipt_id");
        return json_of(*receipt);
    }
    const auto payment = request.query.get("payment_id"), refund = request.query.get("refund_id");
    return yookassa_list_page_json(
        all, request,
        [&](const yookassa::receipt& receipt) {
            return receipt.shop == shop.id && (!payment || receipt.payment == *payment) &&
                   (!refund || receipt.refund == *refund);
        },
        [](const yookassa::receipt& receipt) { return json_of(receipt); });
}

// The response says "pending", because the cash register has not answered yet. A second call with another key makes a
// second receipt.
json add_receipt(world& state, const yookassa::shop& shop, const nlohmann::json& body)
{
    auto params = read_receipt(body, shop);
    if (const auto* const refund = state.yookassa.find_refund(params.refund))
        params.payment = refund->payment;
    if (require_payment(state, shop, params.payment).state != yookassa::state::succeeded)
        throw invalid_parameter("payment_id", "Only a succeeded payment can have a receipt");
    auto out = json_of(state.yookassa.add_receipt(std::move(params)));
    out["status"] = base::name_of(yookassa::state::pending);
    return out;
}

json handle_yookassa_get(
    world& state, const yookassa::shop& shop, const http::request& request, const std::string& object)
{
    const auto item = request.path_parameters.find("item");
    if (object == "me")
        return json{{"account_id", shop.id}, {"test", shop.secret_key.starts_with("test_")},
            {"fiscalization", {{"enabled", shop.sends_receipts}, {"provider", "avanpost"}}},
            {"fiscalization_enabled", shop.sends_receipts},
            {"payment_methods", {"bank_card", "yoo_money", "sbp"}}, {"status", "enabled"}};
    if (object == "receipts")
        return read_receipts(state, shop, request);
    if (object == "payments")
        return item == request.path_parameters.end()
                   ? list_payments(state, shop, request)
                   : json_of(require_payment(state, shop, item->second), shop);
    if (item == request.path_parameters.end())
        return list_refunds(state, shop, request);
    const auto* const refund = state.yookassa.find_refund(item->second);
    if (refund == nullptr || refund->shop != shop.id)
        throw yookassa::api_error(404, "not_found", "Refund " + item->second + " doesn't exist", "refund_id");
    return json_of(*refund);
}

json post_payment(
    world& state, const yookassa::shop& shop, const http::request& request, const nlohmann::json& body)
{
    auto params = read_payment(body, shop);
    params.pay_url = absolute_url(request, "/yookassa/pay/");
    return json_of(state.yookassa.create_payment(shop, std::move(params)), shop);
}

json refund_payment(world& state, const yookassa::shop& shop, const nlohmann::json& body)
{
    const auto id = body.find("payment_id");
    if (id == body.end() || !id->is_string())
        throw invalid_parameter("payment_id", "A payment's id is expected");
    auto& payment = require_payment(state, shop, id->get<std::string>());
    const auto amount = read_amount(body, "amount");
    const auto description = body.find("description");
    // For a full refund, YooKassa derives the receipt from the payment's receipt.
    auto items = amount == payment.amount && !body.contains("receipt") ? payment.params.items
                                                                       : check_receipt(body, shop, amount);
    return json_of(state.yookassa.create_refund(payment, amount,
        description == body.end() || !description->is_string() ? std::string()
                                                               : description->get<std::string>(),
        std::move(items), "api"));
}

json capture_or_cancel(
    world& state, const yookassa::shop& shop, const http::request& request, const nlohmann::json& body)
{
    auto& payment = require_payment(state, shop, request.path_parameters.at("item"));
    if (request.path_parameters.at("action") == "cancel") {
        state.yookassa.cancel_payment(payment);
        return json_of(payment, shop);
    }
    const auto amount = body.contains("amount") ? read_amount(body, "amount") : payment.amount;
    auto items = body.contains("receipt") || amount != payment.amount ? check_receipt(body, shop, amount)
                                                                      : payment.params.items;
    state.yookassa.capture_payment(payment, amount, std::move(items));
    return json_of(payment, shop);
}

} // namespace

http::response handle_yookassa_request(world& state, const http::request& request, response_info& info)
try {
    const auto object =
        request.path_parameters.contains("object") ? request.path_parameters.at("object") : std::string();
    const auto action =
        request.path_parameters.contains("action") ? request.path_parameters.at("action") : std::string();
    const bool has_item = request.path_parameters.contains("item");
    const auto& shop = authenticate_shop(state, request);
    info.detail = "shop " + shop.id;
    state.yookassa.expire_overdue_payments();

    const bool is_known =
        object == "payments" || object == "refunds" || object == "receipts" || (object == "me" && !has_item);
    const bool ends = object == "payments" && (action == "capture" || action == "cancel");
    if (!is_known || (!action.empty() && !ends))
        throw yookassa::api_error(404, "not_found", "There is nothing at this address");
    if (request.method == "GET" && action.empty())
        return yookassa_response(200, handle_yookassa_get(state, shop, request, object));
    if (request.method != "POST" || (has_item && !ends) || object == "me")
        return http::response::text(405, "", "application/json");
    if (!request.body.empty() &&
        !request.headers.get("Content-Type").value_or("").starts_with("application/json"))
        return http::response::text(415, "", "application/json");
    return run_idempotently(state, shop, request, [&](const nlohmann::json& body) {
        return ends                   ? capture_or_cancel(state, shop, request, body)
               : object == "payments" ? post_payment(state, shop, request, body)
               : object == "receipts" ? add_receipt(state, shop, body)
                                      : refund_payment(state, shop, body);
    });
}
catch (const yookassa::api_error& error) {
    return yookassa_error(error);
}

} // namespace coursegate::sandbox
