#include "handlers/crypto_pay/api.hpp"

#include "domain/payments/provider_formats.hpp"
#include "domain/telegram/api_error.hpp"
#include "handlers/crypto_pay/object_json.hpp"
#include "handlers/images/placeholder_image.hpp"
#include "handlers/telegram/arguments.hpp"

#include <algorithm>
#include <array>
#include <map>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using crypto_pay_arguments = telegram_arguments; // both APIs parse equally loosely

namespace {

crypto_pay::api_error bad_argument(const std::string& name)
{
    return {400, name};
}

http::response crypto_pay_response(int status, const json& body)
{
    return http::response::text(
        status, body.dump(-1, ' ', false, json::error_handler_t::replace), "application/json; charset=utf-8");
}

http::response crypto_pay_error(int status, const std::string& name)
{
    return crypto_pay_response(status, json{{"ok", false}, {"error", {{"code", status}, {"name", name}}}});
}

// Reads "USDT,TON". A JSON list gives a 500, as in the real API.
std::vector<std::string> read_list(const crypto_pay_arguments& input, const std::string& name)
{
    std::vector<std::string> out;
    const auto text = input.text(name);
    if (text.starts_with('['))
        throw crypto_pay::api_error(500, "APP_ERROR");
    if (!text.empty())
        for (const auto item : split(text, ','))
            out.emplace_back(item);
    return out;
}

std::int64_t read_coins(const crypto_pay_arguments& input, const std::string& name)
{
    const auto out = parse_decimal(input.text(name), coin_digits);
    if (!out || *out < 1)
        throw bad_argument("AMOUNT_INVALID");
    return *out;
}

std::string read_bounded_text(const crypto_pay_arguments& input, const std::string& name,
    std::size_t max_value, const std::string& refused_as)
{
    auto out = input.text(name);
    if (out.size() > max_value)
        throw bad_argument(refused_as);
    return out;
}

bool read_flag(const crypto_pay_arguments& input, const std::string& name, bool when_absent)
{
    return input.has(name) ? input.flag(name) : when_absent;
}

json get_me(world&, crypto_pay::app& by, const http::request&, const crypto_pay_arguments&)
{
    return json{{"app_id", by.id}, {"name", by.name},
        {"payment_processing_bot_username",
            by.token.contains(":testnet") ? "CryptoTestnetBot" : "CryptoBot"}};
}

json create_invoice(
    world& state, crypto_pay::app& by, const http::request& request, const crypto_pay_arguments& input)
{
    static constexpr std::array buttons{"viewItem", "openChannel", "openBot", "callback"};
    crypto_pay::invoice_params out;
    const auto type = input.text("currency_type");
    if (!type.empty() && type != "crypto" && type != "fiat")
        throw bad_argument("CURRENCY_TYPE_INVALID");
    out.is_fiat = type == "fiat";
    out.currency = input.text(out.is_fiat ? "fiat" : "asset");
    if (!usd_rate_of(out.is_fiat ? crypto_pay::fiats() : crypto_pay::assets(), out.currency))
        throw bad_argument(out.is_fiat ? "UNSUPPORTED_FIAT" : "UNSUPPORTED_ASSET");
    out.amount = read_coins(input, "amount");
    if (out.is_fiat)
        out.accepted = read_list(input, "accepted_assets");
    for (const auto& asset : out.accepted)
        if (!usd_rate_of(crypto_pay::assets(), asset))
            throw bad_argument("UNSUPPORTED_ASSET");
    if (out.is_fiat && out.accepted.empty())
        for (const auto& asset : crypto_pay::assets())
            out.accepted.emplace_back(asset.code);
    out.description = read_bounded_text(input, "description", 1024, "DESCRIPTION_TOO_LONG");
    out.hidden_message = read_bounded_text(input, "hidden_message", 2048, "HIDDEN_MESSAGE_TOO_LONG");
    out.payload = read_bounded_text(input, "payload", 4096, "PAYLOAD_TOO_LONG");
    out.button = input.text("paid_btn_name");
    out.button_url = input.text("paid_btn_url");
    if (!out.button.empty() && std::ranges::find(buttons, out.button) == buttons.end())
        throw bad_argument("PAID_BTN_NAME_INVALID");
    if (!out.button.empty() && !out.button_url.starts_with("http"))
        throw bad_argument("PAID_BTN_URL_REQUIRED");
    out.allows_comments = read_flag(input, "allow_comments", true);
    out.allows_anonymous = read_flag(input, "allow_anonymous", true);
    if (input.has("expires_in")) {
        out.expires_in = to_integer(input.text("expires_in")).value_or(0);
        if (out.expires_in < 1 || out.expires_in > 2'678'400)
            throw bad_argument("EXPIRES_IN_INVALID");
    }
    out.pay_page = absolute_url(request, "/crypto-pay/pay/");
    return json_of(state.crypto_pay.create_invoice(by, std::move(out)));
}

// Returns `count` objects, newest first. An invalid count or offset fails as in the real API.
template <typename Objects, typename Wanted>
json page_newest_first(const Objects& all, const crypto_pay_arguments& input, const Wanted& is_wanted)
{
    const auto count = input.has("count") ? to_integer(input.text("count")).value_or(-1) : 100;
    auto offset = input.has("offset") ? to_integer(input.text("offset")).value_or(-1) : 0;
    if (count < 0 || offset < 0)
        throw crypto_pay::api_error(500, "APP_ERROR");
    if (count < 1 || count > 1000)
        throw bad_argument("COUNT_INVALID");
    auto items = json::array();
    for (auto at = all.rbegin(); at != all.rend() && items.size() < static_cast<std::size_t>(count); ++at)
        if (is_wanted(*at) && offset-- <= 0)
            items.push_back(json_of(*at));
    return json{{"items", items}};
}

json get_invoices(world& state, crypto_pay::app& by, const http::request&, const crypto_pay_arguments& input)
{
    const auto ids = read_list(input, "invoice_ids"), assets = read_list(input, "asset"),
               fiats = read_list(input, "fiat");
    using crypto_pay::invoice_status;
    const auto status = base::find_enum<invoice_status>(input.text("status"));
    if (!input.text("status").empty() && status != invoice_status::active && status != invoice_status::paid)
        throw bad_argument("STATUS_INVALID");
    const auto matches_filter = [](const std::vector<std::string>& filter, const std::string& value) {
        return filter.empty() || std::ranges::find(filter, value) != filter.end();
    };
    return page_newest_first(state.crypto_pay.invoices(), input, [&](const crypto_pay::invoice& invoice) {
        return invoice.app == by.id && matches_filter(ids, std::to_string(invoice.id)) &&
               (!status || invoice.status == status) && matches_filter(assets, invoice.params.currency) &&
               matches_filter(fiats, invoice.params.currency); // no code is both an asset and a fiat currency
    });
}

json delete_invoice(
    world& state, crypto_pay::app& by, const http::request&, const crypto_pay_arguments& input)
{
    state.crypto_pay.delete_invoice(by, to_integer(input.text("invoice_id")).value_or(0));
    return true;
}

json send_coins(world& state, crypto_pay::app& by, const http::request&, const crypto_pay_arguments& input)
{
    crypto_pay::transfer out;
    out.user = to_integer(input.text("user_id")).value_or(0);
    out.asset = input.text("asset");
    out.spend_id = read_bounded_text(input, "spend_id", 64, "SPEND_ID_INVALID");
    if (out.spend_id.empty())
        throw bad_argument("SPEND_ID_REQUIRED");
    out.comment = read_bounded_text(input, "comment", 1024, "COMMENT_TOO_LONG");
    const auto* const recipient = state.find_telegram_account(out.user);
    if (recipient == nullptr || recipient->is_bot)
        throw bad_argument("USER_NOT_FOUND");
    out.amount = read_coins(input, "amount");
    return json_of(state.crypto_pay.create_transfer(by, std::move(out)));
}

json get_transfers(world& state, crypto_pay::app& by, const http::request&, const crypto_pay_arguments& input)
{
    const auto ids = read_list(input, "transfer_ids");
    const auto asset = input.text("asset"), spend_id = input.text("spend_id");
    return page_newest_first(state.crypto_pay.transfers(), input, [&](const crypto_pay::transfer& transfer) {
        return transfer.app == by.id &&
               (ids.empty() || std::ranges::find(ids, std::to_string(transfer.id)) != ids.end()) &&
               (asset.empty() || transfer.asset == asset) &&
               (spend_id.empty() || transfer.spend_id == spend_id);
    });
}

json get_balance(world&, crypto_pay::app& by, const http::request&, const crypto_pay_arguments&)
{
    auto out = json::array();
    for (const auto& [asset, parts] : by.coins)
        out.push_back(json{{"currency_code", asset},
            {"available", format_trimmed_decimal(parts, coin_digits)}, {"onhold", "0"}});
    return out;
}

using crypto_pay_method = json (*)(
    world&, crypto_pay::app&, const http::request&, const crypto_pay_arguments&);

const std::map<std::string, crypto_pay_method>& crypto_pay_methods()
{
    static const std::map<std::string, crypto_pay_method> all{{"getMe", get_me},
        {"createInvoice", create_invoice}, {"getInvoices", get_invoices}, {"deleteInvoice", delete_invoice},
        {"transfer", send_coins}, {"getTransfers", get_transfers}, {"getBalance", get_balance}};
    return all;
}

} // namespace

http::response handle_crypto_pay_request(world& state, const http::request& request, response_info& info)
try {
    auto* const by = state.crypto_pay.find_app(request.headers.get("Crypto-Pay-API-Token").value_or(""));
    if (by == nullptr)
        throw crypto_pay::api_error(401, "UNAUTHORIZED");
    info.detail = "app " + std::to_string(by->id);
    const auto method = crypto_pay_methods().find(request.path_parameters.at("method"));
    if (method == crypto_pay_methods().end())
        throw crypto_pay::api_error(405, "METHOD_NOT_FOUND");
    state.crypto_pay.expire_overdue_invoices();
    return crypto_pay_response(200,
        json{{"ok", true},
            {"result", method->second(state, *by, request, crypto_pay_arguments::from_request(request))}});
}
catch (const crypto_pay::api_error& error) {
    return crypto_pay_error(error.code, error.what());
}
catch (const telegram::api_error&) { // the arguments can't be parsed
    return crypto_pay_error(400, "BAD_REQUEST");
}

} // namespace coursegate::sandbox
