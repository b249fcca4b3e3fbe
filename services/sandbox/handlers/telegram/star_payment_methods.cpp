// Bot API methods for invoices, payments and refunds in Telegram Stars.
#include "handlers/telegram/methods.hpp"

#include "domain/telegram/api_error.hpp"
#include "handlers/telegram/object_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using telegram::bad_request;

namespace {

using telegram::bot;
using arguments = telegram_arguments;

constexpr std::int64_t max_user_id = (1LL << 52) - 1;
constexpr std::int64_t max_transactions = 1'000'000'000;

// The one price that an invoice in Stars has.
std::int64_t read_price(const arguments& input)
{
    const auto prices = input.object("prices");
    if (!prices.is_array() || prices.size() != 1 || !prices[0].is_object())
        throw bad_request("STARS_INVOICE_INVALID");
    const auto amount = prices[0].find("amount");
    if (amount == prices[0].end() || !amount->is_number_integer())
        throw bad_request("CURRENCY_TOTAL_AMOUNT_INVALID");
    return amount->get<std::int64_t>();
}

std::shared_ptr<const telegram::invoice> read_invoice(world& state, bot& caller, const arguments& input)
{
    if (input.text("currency") != "XTR" || !input.text("provider_token").empty())
        throw bad_request("the sandbox supports only payments in Stars");
    telegram::invoice out;
    out.is_subscription = input.has("subscription_period");
    if (out.is_subscription &&
        input.integer("subscription_period", 0, 0, max_transactions) != telegram::subscription_period.count())
        throw bad_request("SUBSCRIPTION_PERIOD_INVALID");
    out.title = input.text("title");
    out.description = input.text("description");
    out.payload = input.text("payload");
    out.stars = read_price(input);
    return state.messenger.store_invoice(caller, std::move(out));
}

json create_invoice_link(world& state, bot& caller, const arguments& input)
{
    // The real link is https://t.me/$…
    return input.server_url() + "/$" + read_invoice(state, caller, input)->slug;
}

json send_invoice(world& state, bot& caller, const arguments& input)
{
    if (input.has("subscription_period"))
        throw bad_request("SUBSCRIPTION_EXPORT_MISSING");
    telegram::messenger::draft draft;
    draft.invoice = read_invoice(state, caller, input);
    return send_draft(state, caller, input, std::move(draft));
}

json answer_checkout(world& state, bot& caller, const arguments& input)
{
    state.messenger.answer_checkout(
        caller, input.text("pre_checkout_query_id"), input.flag("ok"), input.text("error_message"));
    return true;
}

json refund_star_payment(world& state, bot& caller, const arguments& input)
{
    state.messenger.refund_stars(
        caller, input.integer("user_id", 0, 0, max_user_id), input.text("telegram_payment_charge_id"));
    return true;
}

json edit_star_subscription(world& state, bot& caller, const arguments& input)
{
    if (!input.flag("is_canceled"))
        throw bad_request("the sandbox cannot restore a subscription");
    state.messenger.cancel_subscription(
        caller, input.integer("user_id", 0, 0, max_user_id), input.text("telegram_payment_charge_id"));
    return true;
}

json get_star_transactions(world& state, bot& caller, const arguments& input)
{
    const auto from = std::min(
        static_cast<std::size_t>(input.integer("offset", 0, 0, max_transactions)), caller.stars.size());
    const auto to =
        std::min(from + static_cast<std::size_t>(input.integer("limit", 100, 1, 100)), caller.stars.size());
    const telegram_json renderer(state.messenger);
    auto out = json::array();
    for (auto i = from; i < to; ++i)
        out.push_back(renderer.transaction_json(caller.stars[i], caller));
    return {{"transactions", out}};
}

json get_star_balance(world&, bot& caller, const arguments&)
{
    return {{"amount", caller.balance()}};
}

} // namespace

const bot_methods& star_methods()
{
    static const bot_methods all{
        {"createinvoicelink", create_invoice_link},
        {"sendinvoice", send_invoice},
        {"answerprecheckoutquery", answer_checkout},
        {"refundstarpayment", refund_star_payment},
        {"edituserstarsubscription", edit_star_subscription},
        {"getstartransactions", get_star_transactions},
        {"getmystarbalance", get_star_balance},
    };
    return all;
}

} // namespace coursegate::sandbox
