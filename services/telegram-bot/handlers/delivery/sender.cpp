#include "handlers/delivery/sender.hpp"

#include "storage/chat_reachability.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/send_queue.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/images/qr_code.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace coursegate::telegram_bot {

using steady = std::chrono::steady_clock;
using std::chrono::milliseconds;

namespace {

constexpr std::chrono::seconds call_timeout{10}; // send_claim_duration is longer
constexpr std::chrono::seconds recovery_interval{5};
constexpr std::chrono::seconds invalid_token_delay{30};
constexpr std::chrono::seconds stall_timeout{60};
// The whole bot is paused if this many chats, and at least a tenth of its messages per second, get a 429 within
// rate_limit_window.
constexpr std::size_t rate_limited_chat_threshold = 3;
// After this many failures in a row, Telegram is at fault, not the message.
constexpr int outage_failure_threshold = 5;
constexpr std::chrono::seconds rate_limit_window{1};

void count_send_attempt(int priority, message_state outcome)
{
    // By message_priority. The metric calls a reply "answer", and a notification "notice".
    static constexpr std::array priority_labels{"answer", "notice", "broadcast"};
    metrics::get_counter("coursegate_telegram_messages_total", "Message send attempts, by outcome",
        {{"priority", priority_labels.at(static_cast<std::size_t>(priority))},
            {"outcome", std::string(base::name_of(outcome))}})
        .increment();
}

bool error_contains_any(const telegram_response& response, std::initializer_list<std::string_view> fragments)
{
    return std::ranges::any_of(
        fragments, [&](std::string_view fragment) { return response.description.contains(fragment); });
}

// Puts chat_id, and message_id for an edit, in front of the members of the JSON object `body`.
std::string send_parameters_json(const outgoing_message& outgoing, const std::string& body)
{
    auto out = "{\"chat_id\":" + std::to_string(outgoing.chat_id);
    if (outgoing.is_edit())
        out += ",\"message_id\":" + std::to_string(outgoing.edited_message_id);
    return out + "," + body.substr(body.find('{') + 1);
}

send_outcome make_outcome(const outgoing_message& outgoing, message_state state, std::string failure = {})
{
    send_outcome out;
    out.id = outgoing.id;
    out.is_edit_by_key = outgoing.is_edit_by_key;
    out.state = state;
    out.failure = std::move(failure);
    return out;
}

} // namespace

struct sender::send_result
{
    send_outcome outcome;
    std::function<void(db::transaction&)> side_effect{}; // in the same transaction
};

struct sender::bot_state
{
    bot_state(async::executor ex, std::string bot_name)
        : bot(std::move(bot_name)), wake(std::make_shared<async::signal>(ex))
    {}

    std::string bot;
    std::shared_ptr<async::signal> wake;
    std::size_t running_calls = 0;
    std::vector<send_result> unsaved_results; // finished calls whose outcome is not stored yet
    std::set<std::int64_t> in_flight;         // claimed messages, until their outcome is stored
    bool may_have_stale_claims = false;       // the database may hold claims of ours beyond in_flight
    steady::time_point polled_at = steady::now();
    int consecutive_failures = 0;
    bool is_probing = false;           // sending is paused until Telegram answers a probe
    steady::time_point paused_until{}; // set when the token is rejected
    base::backoff backoff;             // between probes
    std::string last_error;
    std::map<std::int64_t, steady::time_point> rate_limited_chats; // when each got its last 429
};

sender::sender(async::executor ex, bot_context& ctx, telegram_client& telegram, sender_settings settings)
    : executor_(ex), ctx_(ctx), telegram_(telegram), settings_(std::move(settings)), loops_(ex),
      orphan_recovery_(ex, "recover orphaned messages", [this] { return recover_orphaned(); }),
      database_seen_at_(steady::now()), recovery_starts_at_(database_seen_at_ + recovery_interval),
      probes_(ex), calls_(ex)
{
    for (const auto& app : ctx.bots) {
        bots_.push_back(std::make_shared<bot_state>(ex, app.name));
        const auto wake = [signal = bots_.back()->wake] { signal->set(); };
        ctx.db.on_commit(messages_topic + app.name, wake);
        ctx.db.wake_when(message_is_pending, wake);
    }
}

sender::~sender() = default;

async::task<void> sender::start()
{
    // Quiet hours may have begun, and notifications may have expired, while no instance was running.
    co_await ctx_.db.transact([](db::transaction& tx) { apply_quiet_hours_and_expiry(tx); });
    for (const auto& entry : bots_)
        loops_.spawn("sending", [this, &state = *entry] { return run_send_loop(state); });
    if (!bots_.empty())
        co_await orphan_recovery_.start();
}

async::task<void> sender::stop()
{
    stopping_ = true;
    for (const auto& state : bots_)
        state->wake->set();
    co_await probes_.close();
    co_await orphan_recovery_.stop();
    co_await loops_.close(/*cancel=*/false); // a loop ends when its outcomes are stored
    co_await calls_.close(/*cancel=*/false);
}

async::health sender::check() const
{
    async::health out;
    for (const auto& state : bots_)
        if (!state->last_error.empty() || (!stopping_ && steady::now() - state->polled_at > stall_timeout)) {
            out.ok = false;
            out.detail = "the bot '" + state->bot + "' cannot send: " +
                         (state->last_error.empty() ? "message queue has not been polled for a minute"
                                                    : state->last_error);
        }
    return out;
}

// Each transaction stores the outcomes of finished calls and claims the next messages. If the commit's result is
// unknown, the outcomes are stored again. That is idempotent, because only a message that we still claim is updated.
async::task<void> sender::run_send_loop(bot_state& state)
{
    base::backoff database_backoff;
    // Claim more only when a quarter of the call slots are free, so that each claim takes a batch.
    const auto refill_threshold = settings_.max_concurrent_calls * 3 / 4;
    while (!stopping_ || state.running_calls > 0 || !state.unsaved_results.empty()) {
        const auto now = state.polled_at = steady::now();
        const bool is_outage = state.consecutive_failures >= outage_failure_threshold;
        const bool can_claim = !stopping_ && !state.is_probing && state.paused_until <= now &&
                               state.running_calls <= (is_outage ? 0 : refill_threshold);
        if (!can_claim && state.unsaved_results.empty()) { // the end of a call wakes us
            co_await state.wake->wait_for(std::chrono::seconds(1));
            continue;
        }
        const auto results = std::exchange(state.unsaved_results, {});
        std::chrono::microseconds pause{0};
        bool is_database_down = false;
        try {
            if (state.may_have_stale_claims)
                co_await release_claims(state);
            // After failures, a single message tests whether Telegram has recovered.
            const auto capacity = is_outage ? 1 : settings_.max_concurrent_calls - state.running_calls;
            auto batch = co_await ctx_.db.transact([&](db::transaction& tx) {
                record_results(tx, results);
                return can_claim
                           ? claim_due_messages(tx, state.bot, settings_.instance, capacity, settings_.limits)
                           : claimed_batch();
            });
            for (const auto& result : results)
                state.in_flight.erase(result.outcome.id);
            pause = batch.next_check;
            for (auto& outgoing : batch.messages) {
                ++state.running_calls;
                state.in_flight.insert(outgoing.id);
                const auto shared_message = std::make_shared<outgoing_message>(std::move(outgoing));
                calls_.spawn("send message", [this, &state, shared_message] {
                    return send_message(state, std::move(*shared_message));
                });
            }
            database_backoff.reset();
        }
        catch (const std::exception& error) {
            if (async::is_cancellation(error))
                throw;
            if (database_backoff.failures() == 0)
                log::warning(
                    "sending paused by database error", {{"bot", state.bot}, {"error", error.what()}});
            is_database_down = state.may_have_stale_claims = true;
            state.unsaved_results.insert(state.unsaved_results.begin(), results.begin(), results.end());
        }
        if (is_database_down && stopping_)
            co_return; // their outcomes will count as unconfirmed
        if (is_database_down)
            co_await sleep_ignoring_wakeups(state, steady::now() + database_backoff.next());
        else if (pause.count() > 0 && state.unsaved_results.empty())
            co_await state.wake->wait_for(pause);
    }
}

void sender::record_results(db::transaction& tx, const std::vector<send_result>& results)
{
    std::vector<send_outcome> outcomes;
    for (const auto& result : results) {
        outcomes.push_back(result.outcome);
        if (result.side_effect)
            result.side_effect(tx);
    }
    if (!outcomes.empty())
        record_send_outcomes(tx, settings_.instance, outcomes);
}

// Only stop() ends this sleep early. New messages do not, so that they cannot cut a backoff short.
async::task<void> sender::sleep_ignoring_wakeups(bot_state& state, steady::time_point until)
{
    while (!stopping_ && steady::now() < until)
        co_await state.wake->wait_for(
            std::chrono::duration_cast<std::chrono::microseconds>(until - steady::now()));
}

// After a database error, a claim may have been committed without our learning of it. Messages that are claimed in our
// name but are not in `in_flight` were never sent, so release them.
async::task<void> sender::release_claims(bot_state& state)
{
    const std::vector<std::int64_t> in_flight(state.in_flight.begin(), state.in_flight.end());
    co_await ctx_.db.transact([&](db::transaction& tx) {
        release_message_claims(tx, state.bot, settings_.instance, in_flight);
        apply_quiet_hours_and_expiry(tx); // quiet hours may have begun
    });
    state.may_have_stale_claims = false;
}

// Settles the messages whose sender has died. During a database outage the claims of live senders expire too, so after
// an outage this waits for send_claim_duration, in which those senders store their outcomes.
async::task<std::chrono::microseconds> sender::recover_orphaned()
{
    const auto body = [this](db::transaction& tx) {
        const auto now = steady::now();
        if (now - database_seen_at_ > 2 * recovery_interval)
            recovery_starts_at_ = now + send_claim_duration;
        apply_quiet_hours_and_expiry(tx);
        return now < recovery_starts_at_ ? 0 : recover_orphaned_messages(tx);
    };
    int recovered_count = 0;
    const bool has_pending_messages = co_await ctx_.db.is_due(message_is_pending);
    if (has_pending_messages)
        recovered_count = co_await ctx_.db.transact(body);
    database_seen_at_ = steady::now();
    if (recovered_count > 0) {
        log::warning("recovered messages from terminated instance", {{"messages", recovered_count}});
        for (const auto& state : bots_)
            state->wake->set();
    }
    co_return recovery_interval;
}

async::task<void> sender::send_message(bot_state& state, outgoing_message outgoing)
{
    if (outgoing.send_delay.count() > 0)
        co_await async::sleep_for(outgoing.send_delay);
    const auto* const method = outgoing.is_edit() ? "editMessageText" : "sendMessage";
    const auto body =
        decrypt_message_secret(ctx_.keys, state.bot, outgoing.key, outgoing.secret_ciphertext, outgoing.body);
    if (!body) {
        --state.running_calls;
        state.unsaved_results.push_back({make_outcome(outgoing, message_state::refused,
            "could not decrypt link: encryption key is no longer available")});
        state.wake->set();
        co_return;
    }
    const auto qr = parse_qr_image(*body);
    auto call = qr ? telegram_.send_photo(state.bot, outgoing.chat_id,
                         images::encode_png(images::make_qr_code(qr->text)), qr->parameters, call_timeout)
                   : telegram_.call(state.bot, method, send_parameters_json(outgoing, *body), call_timeout);
    const auto api_response = co_await std::move(call);
    --state.running_calls;

    send_result result;
    if (!api_response)
        result = handle_network_error(state, outgoing, api_response.error());
    else if (api_response->ok) {
        result.outcome = make_outcome(outgoing, message_state::sent);
        result.outcome.message_id = api_response->message_id;
    }
    else
        result = handle_api_error(state, outgoing, *api_response);
    if (api_response && !api_response->is_token_rejected()) {
        state.last_error.clear();
        if (api_response->status < 500) {
            state.consecutive_failures = 0;
            state.backoff.reset();
        }
    }
    count_send_attempt(outgoing.priority,
        result.outcome.is_delivery_unknown ? message_state::unconfirmed : result.outcome.state);
    state.unsaved_results.push_back(std::move(result));
    state.wake->set();
}

sender::send_result sender::handle_network_error(
    bot_state& state, const outgoing_message& outgoing, const base::error& error)
{
    if (!http::is_definitely_unsent(error))
        return retry_or_fail(state, outgoing, error.detail, /*is_delivery_unknown=*/!outgoing.is_edit());
    if (state.backoff.failures() == 0)
        log::warning("Telegram is unreachable", {{"bot", state.bot}, {"error", error.detail}});
    pause_until_reachable(state);
    return {make_outcome(outgoing, message_state::waiting)};
}

// The calls in flight fail together, so only the first failure starts a probe.
void sender::pause_until_reachable(bot_state& state)
{
    if (!state.is_probing)
        state.is_probing =
            probes_.spawn("waiting for Telegram", [this, &state] { return probe_until_reachable(state); });
}

// Probes with getMe and not with a message, because a message whose delivery is unknown may have to be given up.
async::task<void> sender::probe_until_reachable(bot_state& state)
{
    for (bool is_reachable = false; !is_reachable;) {
        co_await async::sleep_for(state.backoff.next());
        const auto api_result = co_await telegram_.call(state.bot, "getMe", "{}", call_timeout);
        is_reachable = api_result && api_result->status < 500;
    }
    state.is_probing = false;
    state.wake->set();
}

// Handles a try that failed at Telegram or in the network. The chat is paused, to keep its order. A message
// that may have arrived is sent at most once more. A message that surely did not arrive is not given up
// during an outage of Telegram.
sender::send_result sender::retry_or_fail(
    bot_state& state, const outgoing_message& outgoing, std::string reason, bool is_delivery_unknown)
{
    const bool is_outage = ++state.consecutive_failures >= outage_failure_threshold;
    if (is_outage)
        pause_until_reachable(state);
    const bool may_risk_duplicate = outgoing.resend_if_unconfirmed && !outgoing.may_have_arrived;
    const bool has_attempts_left = is_outage || outgoing.attempt_count + 1 < settings_.max_attempts;
    const bool will_retry = is_delivery_unknown ? may_risk_duplicate : has_attempts_left;
    const auto final_state = is_delivery_unknown ? message_state::unconfirmed : message_state::refused;
    send_result out{
        make_outcome(outgoing, will_retry ? message_state::waiting : final_state, std::move(reason))};
    out.outcome.counts_as_attempt = !is_outage;
    out.outcome.is_delivery_unknown = is_delivery_unknown;
    // Exponential backoff, from half a second to 32 seconds.
    const milliseconds pause(500 * (1 << std::min(outgoing.attempt_count, 6)));
    if (will_retry)
        out.side_effect = [bot = state.bot, chat = outgoing.chat_id, pause](
                              db::transaction& tx) { pause_chat(tx, bot, chat, pause); };
    return out;
}

sender::send_result sender::handle_api_error(
    bot_state& state, const outgoing_message& outgoing, const telegram_response& api_response)
{
    const auto bot = state.bot;
    const auto chat = outgoing.chat_id;
    if (api_response.status == 429)
        return handle_rate_limit(state, outgoing, api_response.retry_after);
    // After a 502 or 504 from Telegram's gateway, a new message may have arrived. An edit is idempotent, so it is
    // simply retried.
    if (api_response.status >= 500)
        return retry_or_fail(state, outgoing, api_response.description,
            /*is_delivery_unknown=*/!outgoing.is_edit() &&
                (api_response.status == 502 || api_response.status == 504));
    if (api_response.is_token_rejected()) {
        state.last_error = api_response.description;
        state.paused_until = steady::now() + invalid_token_delay;
        return {make_outcome(outgoing, message_state::waiting)};
    }
    if (outgoing.is_edit() && error_contains_any(api_response, {"message is not modified"})) {
        send_result out{make_outcome(outgoing, message_state::sent)};
        out.outcome.message_id = outgoing.edited_message_id;
        return out;
    }
    if (outgoing.is_edit() &&
        error_contains_any(
            api_response, {"message to edit not found", "message can't be edited", "MESSAGE_ID_INVALID"}))
    {
        send_result out{make_outcome(outgoing, message_state::waiting)};
        out.outcome.resend_as_new = true;
        return out;
    }
    if (api_response.migrate_to != 0) {
        send_result out{make_outcome(outgoing, message_state::waiting)};
        out.outcome.chat_id = api_response.migrate_to;
        out.side_effect = [=, to = api_response.migrate_to](
                              db::transaction& tx) { migrate_chat(tx, bot, chat, to); };
        return out;
    }
    if (api_response.status == 403 || error_contains_any(api_response, {"chat not found"}))
        return {make_outcome(outgoing, message_state::dropped, api_response.description),
            [=](db::transaction& tx) { mark_chat_unreachable(tx, bot, chat); }};
    log::error("Telegram rejected message",
        {{"bot", state.bot}, {"message", outgoing.id}, {"error", api_response.description}});
    return {make_outcome(outgoing, message_state::refused, api_response.description)};
}

// Handles a 429: pauses the chat, and also the bot if several chats are rejected within a moment.
sender::send_result sender::handle_rate_limit(
    bot_state& state, const outgoing_message& outgoing, milliseconds pause)
{
    const auto now = steady::now();
    std::erase_if(
        state.rate_limited_chats, [now](const auto& r) { return now - r.second > rate_limit_window; });
    state.rate_limited_chats[outgoing.chat_id] = now;
    const auto tenth_of_rate = static_cast<std::size_t>(settings_.limits.per_second / 10);
    const bool is_bot_limited =
        state.rate_limited_chats.size() >= std::max(rate_limited_chat_threshold, tenth_of_rate);
    log::warning("rate limited by Telegram",
        {{"bot", state.bot}, {"scope", is_bot_limited ? "bot" : "chat"}, {"ms", pause.count()}});
    return {make_outcome(outgoing, message_state::waiting),
        [=, bot = state.bot, chat = outgoing.chat_id](db::transaction& tx) {
            pause_chat(tx, bot, chat, pause);
            if (is_bot_limited)
                pause_bot(tx, bot, pause);
        }};
}

} // namespace coursegate::telegram_bot
