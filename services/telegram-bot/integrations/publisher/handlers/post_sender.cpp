#include "integrations/publisher/handlers/post_sender.hpp"

#include "domain/message.hpp"
#include "storage/send_queue.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

// A call starts at most max_post_call_delay after its claim and lasts at most post_call_deadline, so it ends well
// before the claim expires.
constexpr std::chrono::seconds max_post_call_delay{5}, post_call_deadline{10};
static_assert(max_post_call_delay + post_call_deadline < send_claim_duration);

constexpr std::chrono::milliseconds min_post_poll_delay{20}, max_post_poll_delay{5000};

bool is_copy_of(const post_call& call, const nlohmann::json& forwarded)
{
    if (!call.link.empty())
        return forwarded.dump().contains(call.link);
    return has_same_text(
        call.sent_html, forwarded.value(nlohmann::json::json_pointer("/result/text"), std::string()));
}

post_call_result parse_post_response(const post_call& call, const base::result<telegram_response>& api_result)
{
    using enum post_call_outcome;
    if (!api_result)
        return {http::is_definitely_unsent(api_result.error()) ? later : unknown, api_result.error().detail};
    const auto& text = api_result->description;
    const auto contains = [&](std::string_view part) { return text.contains(part); };
    if (api_result->ok && call.method == post_method::forwardMessage)
        return {is_copy_of(call, nlohmann::json::parse(api_result->body)) ? done : other};
    if (api_result->ok || contains("message is not modified"))
        return {done, "", api_result->message_id};
    if (api_result->status == 429)
        return {later, text, 0, api_result->retry_after.count()};
    if (api_result->is_token_rejected())
        return {later, text};
    // After a 5xx a new post may have been sent, so the chat is searched for it.
    if (api_result->status >= 500)
        return {call.method == post_method::sendMessage ? unknown : later, text};
    const bool is_absent =
        (contains("message to ") && contains(" not found")) || contains("MESSAGE_ID_INVALID");
    return {is_absent ? absent : refused, text};
}

struct on_post_requested
{
    db::pool& database;

    async::task<events::verdict> operator()(
        const events::post_requested& event, events::message_context&) const
    {
        co_await database.transact([&](db::transaction& tx) { save_post_request(tx, event); });
        co_return events::verdict::ack();
    }
};

} // namespace

post_sender::post_sender(async::executor ex, db::pool& database, telegram_client& telegram,
    const std::vector<bot>& bots, const rate_limits& limits)
    : database_(database), telegram_(telegram), limits_(limits),
      loop_(ex, "posts", [this] { return process_due_calls(); }), calls_(ex)
{
    for (const auto& b : bots)
        bots_.push_back(b.name);
    database.on_commit(posts_topic, loop_.waker());
}

void post_sender::subscribe(events::subscriptions& subscriptions)
{
    subscriptions.on<events::post_requested>(
        "telegram-bot.posts", "telegram_bot.on_post_requested", on_post_requested{database_});
}

async::task<void> post_sender::stop()
{
    co_await loop_.stop();
    co_await calls_.close(/*cancel=*/false);
}

async::task<std::chrono::microseconds> post_sender::process_due_calls()
{
    const auto wait = co_await database_.read_once(
        [this](db::transaction& tx) { return time_until_next_post_call(tx, bots_, limits_); });
    if (!wait || wait->count() > 0)
        co_return std::min<std::chrono::microseconds>(
            wait.value_or(max_post_poll_delay), max_post_poll_delay);
    for (const auto& name : bots_) {
        const auto claimed_at = std::chrono::steady_clock::now();
        const auto calls = co_await database_.transact(
            [&](db::transaction& tx) { return claim_post_calls(tx, name, limits_); });
        for (const auto& call : calls)
            calls_.spawn(
                "send post", [this, call, claimed_at] { return execute_post_call(call, claimed_at); });
    }
    co_return min_post_poll_delay;
}

async::task<void> post_sender::execute_post_call(
    post_call call, std::chrono::steady_clock::time_point claimed_at)
{
    post_call_result call_result;
    const std::string method(base::name_of(call.method));
    if (std::chrono::steady_clock::now() - claimed_at < max_post_call_delay) {
        const auto api_result =
            co_await telegram_.call(call.bot, method, call.parameters, post_call_deadline);
        call_result = parse_post_response(call, api_result);
        if (api_result && api_result->ok && call.method == post_method::forwardMessage) {
            // The search has forwarded a copy to the person who added the bot. Delete it; a crash leaves it there.
            nlohmann::json copy;
            copy["chat_id"] = nlohmann::json::parse(call.parameters)["chat_id"];
            copy["message_id"] = api_result->message_id;
            co_await telegram_.call(call.bot, "deleteMessage", copy.dump(), max_post_call_delay);
        }
    }
    const std::string outcome(base::name_of(call_result.outcome));
    metrics::get_counter("coursegate_telegram_post_calls_total",
        "Telegram API calls for channel posts, by result", {{"method", method}, {"result", outcome}})
        .increment();
    if (call_result.outcome == post_call_outcome::refused ||
        call_result.outcome == post_call_outcome::unknown)
        log::warning("channel post call failed",
            {{"placement", base::to_string(call.placement_id)}, {"method", method}, {"result", outcome},
                {"error", call_result.description}});
    const auto store = [&](db::transaction& tx) { record_post_call_result(tx, call, call_result); };
    try {
        co_await database_.transact(store);
    }
    catch (const std::exception& error) {
        if (async::is_cancellation(error))
            throw;
        log::warning("could not store post result; its claim will expire", {{"error", error.what()}});
    }
}

} // namespace coursegate::telegram_bot
