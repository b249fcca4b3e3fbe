#include "handlers/delivery/pre_checkout_responder.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <string_view>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr std::chrono::seconds checkout_timeout{8}; // ten seconds, less two for the network

} // namespace

async::task<void> checkout_handler::answer_pre_checkout_query(std::string bot, update update)
{
    static auto& seconds =
        metrics::get_histogram("coursegate_telegram_checkout_seconds", "Time to answer a pre-checkout query");
    const metrics::stopwatch watch(seconds);
    const auto rejection_reason = co_await find_rejection_reason(update);
    nlohmann::json parameters{{"pre_checkout_query_id", update.query_id}, {"ok", rejection_reason.empty()}};
    if (!rejection_reason.empty())
        parameters["error_message"] = rejection_reason;
    const auto api_result =
        co_await telegram_.call(bot, "answerPreCheckoutQuery", parameters.dump(), checkout_timeout);
    if (!api_result || !api_result->ok)
        log::warning("could not answer pre-checkout query",
            {{"bot", bot}, {"error", api_result ? api_result->description : api_result.error().detail}});
}

async::task<std::string> checkout_handler::find_rejection_reason(update update)
{
    checkout_decision decision{msg("Order not found. You have not been charged.")};
    try {
        const auto body = [&](db::transaction& tx) { return ctx_.hooks.decide_checkout(tx, update); };
        if (ctx_.hooks.decide_checkout != nullptr)
            decision = co_await db_.read_once(body);
    }
    catch (const base::dependency_down& error) {
        log::warning("could not look up order for checkout", {{"error", error.what()}});
        decision.rejection =
            msg("We cannot verify this order right now. Please try again in a minute. You have not been "
                "charged.");
    }
    if (decision.language.empty())
        decision.language = texts::preferred_language(update.from.language_code).value_or("en");
    co_return decision.rejection.empty() ? std::string()
                                         : ctx_.texts.text(decision.language, decision.rejection);
}

} // namespace coursegate::telegram_bot
