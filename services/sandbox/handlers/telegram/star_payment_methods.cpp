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
std::int64_t read_price(const arguments& a)
{
    const auto prices = a.object("prices");
    if (!prices.is_array() || prices.size() != 1 || !prices[0].is_object())
        throw bad_request("STARS_INVOICE_INVALID");
    const auto amount = prices[0].find("amount");
    if (amount == prices[0].end() || !amount->is_number_integer())
        throw bad_request("CURRENCY_TOTAL_AMOUNT_INVALID");
    return amount->get<std::int64_t>();
}

std::shared_ptr<const telegram::invoice> read_invoice(world& w, bot& b, const arguments& a)
{
    if (a.text("currency") != "XTR" || !a.text("provider_token").empty())
        throw bad_request("the sandbox supports only payments in Stars");
    telegram::invoice out;
    out.is_subscription = a.has("subscription_period");
    if (out.is_subscription &&
        a.integer("subscription_period", 0, 0, max_transactions) != telegram::subscription_period.count())
        throw bad_request("SUBSCRIPTION_PERIOD_INVALID");
    out.title = a.text("title");
    out.description = a.text("description");
    out.payload = a.text("payload");
    out.stars = read_price(a);
    return w.messenger.store_invoice(b, std::move(out));
}

json create_invoice_link(world& w, bot& b, const arguments& a)
{
    return a.server_url() + "/$" + read_invoice(w, b, a)->slug; // the real link is https://t.me/$…
}

json send_invoice(world& w, bot& b, const arguments& a)
{
    if (a.has("subscription_period"))
        throw bad_request("SUBSCRIPTION_EXPORT_MISSING");
    telegram::messenger::draft d;
    d.invoice = read_invoice(w, b, a);
    return send_draft(w, b, a, std::move(d));
}

json answer_checkout(world& w, bot& b, const arguments& a)
{
    w.messenger.answer_checkout(b, a.text("pre_checkout_query_id"), a.flag("ok"), a.text("error_message"));
    return true;
}

json refund_star_payment(world& w, bot& b, const arguments& a)
{
    w.messenger.refund_stars(
        b, a.integer("user_id", 0, 0, max_user_id), a.text("telegram_payment_charge_id"));
    return true;
}

json edit_star_subscription(world& w, bot& b, const arguments& a)
{
    if (!a.flag("is_canceled"))
        throw bad_request("the sandbox cannot restore a subscription");
    w.messenger.cancel_subscription(
        b, a.integer("user_id", 0, 0, max_user_id), a.text("telegram_payment_charge_id"));
    return true;
}

json get_star_transactions(world& w, bot& b, const arguments& a)
{
    const auto from =
        std::min(static_cast<std::size_t>(a.integer("offset", 0, 0, max_transactions)), b.stars.size());
    const auto to =
        std::min(from + static_cast<std::size_t>(a.integer("limit", 100, 1, 100)), b.stars.size());
    const telegram_json renderer(w.messenger);
    auto out = json::array();
    for (auto i = from; i < to; ++i)
        out.push_back(renderer.transaction_json(b.stars[i], b));
    return {{"transactions", out}};
}

json get_star_balance(world&, bot& b, const arguments&)
{
    return {{"amount", b.balance()}};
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
