#include "handlers/stars/checkout.hpp"

#include "storage/stars.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <string_view>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

constexpr std::chrono::seconds telegram_waits{8}; // ten seconds, less two for the network

// Empty: the order may be paid.
std::string_view objection_to(const payable& order, const payment& p)
{
    if (order.state.empty())
        return say("There is nothing to buy here. Nothing was paid.");
    if (!order.is_theirs)
        return say(
            "This is somebody else's order. Order it yourself, and it opens for you. Nothing was paid.");
    if (order.state == "paid")
        return say("This is paid already: you need not pay again.");
    if (order.state != "open")
        return say("The time to pay for this order is over. Please order again. Nothing was paid.");
    if (p.currency != "XTR" || p.amount != order.stars)
        return say("It costs something else by now. Please order again. Nothing was paid.");
    return {};
}

} // namespace

async::task<void> checkout::answer(std::string bot, update u)
{
    static auto& seconds = metrics::get_histogram(
        "coursegate_telegram_checkout_seconds", "How long somebody who wants to pay waits for our word");
    const metrics::stopwatch watch(seconds);
    const auto objection = co_await find_objection(u);
    nlohmann::json parameters{{"pre_checkout_query_id", u.query_id}, {"ok", objection.empty()}};
    if (!objection.empty())
        parameters["error_message"] = objection;
    const auto heard =
        co_await telegram_.call(bot, "answerPreCheckoutQuery", parameters.dump(), telegram_waits);
    if (!heard || !heard->ok)
        log::warning("who wants to pay has no answer",
            {{"bot", bot}, {"error", heard ? heard->description : heard.error().detail}});
}

async::task<std::string> checkout::find_objection(update u)
{
    auto language = std::string(texts::preferred_language(u.from.language_code).value_or("en"));
    std::string_view objection =
        say("We can't look up this order right now. Please try again in a minute. Nothing was paid.");
    try {
        payable order;
        if (const auto payment_id = base::parse_uuid(u.payment.payload)) {
            const auto body = [&](db::transaction& tx) { return find_payable(tx, *payment_id, u.from.id); };
            order = co_await db_.read_once(body);
        }
        if (!order.language.empty())
            language = order.language;
        objection = objection_to(order, u.payment);
    }
    catch (const base::dependency_down& e) {
        log::warning("an order to be paid can't be looked up", {{"error", e.what()}});
    }
    co_return objection.empty() ? std::string() : texts_.text(language, objection);
}

} // namespace coursegate::telegram_bot
