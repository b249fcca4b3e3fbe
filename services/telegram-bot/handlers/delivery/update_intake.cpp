#include "handlers/delivery/update_intake.hpp"

#include "storage/star_payments.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {

namespace {

constexpr std::chrono::seconds callback_timeout{8};

bool needs_handler(const update& update)
{
    return update.kind != update_kind::other && update.kind != update_kind::checkout && update.chat_id != 0;
}

std::function<void(db::transaction&)> payment_side_effect(const std::string& bot, const update& update)
{
    if (update.kind == update_kind::refunded)
        return [charge = update.payment.charge_id](db::transaction& tx) { record_star_refund(tx, charge); };
    const auto payment_id = base::parse_uuid(update.payment.payload);
    if (update.kind == update_kind::subscription_cancelled && payment_id)
        return [id = *payment_id, payer = update.from.id](
                   db::transaction& tx) { record_payer_cancellation(tx, id, payer); };
    if (update.kind != update_kind::paid || !payment_id) // another program may sell through this bot
        return {};
    const auto paid_at = update.payment.paid_at > 0
                             ? base::time_point(std::chrono::seconds(update.payment.paid_at))
                             : base::now();
    const star_payment payment{
        update.payment.charge_id, bot, update.from.id, *payment_id, update.payment.amount, paid_at};
    return [payment](db::transaction& tx) { add_star_payment(tx, payment); };
}

} // namespace

update_intake::update_intake(
    async::executor ex, telegram_client& telegram, checkout_handler& checkouts, dispatcher& dispatcher)
    : telegram_(telegram), checkouts_(checkouts), dispatcher_(dispatcher), calls_(std::move(ex))
{}

void update_intake::answer_urgent_queries(const std::string& bot, const std::vector<received_update>& updates)
{
    static auto& received_count =
        metrics::get_counter("coursegate_telegram_updates_total", "Updates received from Telegram");
    received_count.increment(static_cast<double>(updates.size()));
    for (const auto& received : updates)
        if (received.parsed.kind == update_kind::button_pressed) {
            auto body = [this, bot, id = received.parsed.query_id] { return answer_callback_query(bot, id); };
            calls_.spawn("answer callback query", std::move(body));
        }
        else if (received.parsed.kind == update_kind::checkout) {
            auto body = [this, bot, u = received.parsed] {
                return checkouts_.answer_pre_checkout_query(bot, u);
            };
            calls_.spawn("answer pre-checkout query", std::move(body));
        }
}

async::task<void> update_intake::answer_callback_query(std::string bot, std::string query_id)
{
    static auto& seconds =
        metrics::get_histogram("coursegate_telegram_response_seconds", "Time to answer a callback query");
    const metrics::stopwatch watch(seconds);
    const nlohmann::json parameters{{"callback_query_id", query_id}};
    const auto api_result =
        co_await telegram_.call(bot, "answerCallbackQuery", parameters.dump(), callback_timeout);
    // "Query is too old" is fine: the button was pressed while we were down.
    if (!api_result)
        log::info("could not answer callback query", {{"bot", bot}, {"error", api_result.error().detail}});
}

std::vector<new_update> update_intake::updates_to_store(
    const std::string& bot, const std::vector<received_update>& updates)
{
    std::vector<new_update> out;
    for (const auto& received : updates)
        if (needs_handler(received.parsed))
            out.push_back({received.parsed.id, received.parsed.chat_id, received.json,
                payment_side_effect(bot, received.parsed)});
    return out;
}

void update_intake::dispatch_claimed(
    const std::string& bot, std::vector<received_update> updates, const stored_updates& stored)
{
    std::vector<claimed_update> claimed_updates;
    for (auto& received : updates)
        if (stored.claimed.contains(received.parsed.id)) {
            claimed_update claimed;
            claimed.row = {.bot = bot,
                .id = received.parsed.id,
                .chat_id = received.parsed.chat_id,
                .body = {}, // already parsed
                .received_at = base::now()};
            claimed.parsed = std::move(received.parsed);
            claimed_updates.push_back(std::move(claimed));
        }
    dispatcher_.dispatch(std::move(claimed_updates));
    if (stored.has_unclaimed)
        dispatcher_.wake();
}

} // namespace coursegate::telegram_bot
