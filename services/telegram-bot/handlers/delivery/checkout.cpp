#include "handlers/delivery/checkout.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <string_view>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

constexpr std::chrono::seconds telegram_waits{8}; // ten seconds, less two for the network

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
    checkout_decision decision{say("There is nothing to buy here. Nothing was paid.")};
    try {
        const auto body = [&](db::transaction& tx) { return with_.hooks.decide_checkout(tx, u); };
        if (with_.hooks.decide_checkout != nullptr)
            decision = co_await db_.read_once(body);
    }
    catch (const base::dependency_down& e) {
        log::warning("an order to be paid can't be looked up", {{"error", e.what()}});
        decision.objection =
            say("We can't look up this order right now. Please try again in a minute. Nothing was paid.");
    }
    if (decision.language.empty())
        decision.language = texts::preferred_language(u.from.language_code).value_or("en");
    co_return decision.objection.empty() ? std::string()
                                         : with_.texts.text(decision.language, decision.objection);
}

} // namespace coursegate::telegram_bot
