#include "handlers/delivery/poller.hpp"

#include "storage/bot_state.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace coursegate::telegram_bot {

using steady = std::chrono::steady_clock;
using std::chrono::milliseconds;

namespace {

constexpr int updates_per_poll = 100;                 // Telegram's limit
constexpr std::chrono::seconds poll_grace_period{10}; // after that the connection counts as dead
constexpr std::chrono::seconds poll_delay_after_invalid_token{30};

} // namespace

struct poller::bot_state
{
    bot_state(async::executor ex, std::string bot_name)
        : bot(std::move(bot_name)), polls(std::make_unique<async::task_group>(ex)),
          poll_age(metrics::get_gauge("coursegate_telegram_poll_age_seconds",
              "Time since the last successful Telegram poll", {{"bot", bot}}))
    {}

    std::string bot;
    std::optional<db::lease> lease;
    steady::time_point leader_until{}; // when the lease expires at the earliest
    std::unique_ptr<async::task_group> polls;
    std::int64_t offset = 0;
    steady::time_point last_response_at = steady::now();
    std::string last_error; // what was logged last
    base::backoff backoff;
    metrics::gauge& poll_age;
};

poller::poller(async::executor ex, db::pool& db, telegram_client& telegram, update_intake& intake,
    std::vector<std::string> bots, poll_settings settings)
    : executor_(ex), db_(db), telegram_(telegram), intake_(intake), settings_(std::move(settings)), loops_(ex)
{
    for (auto& b : bots)
        bots_.push_back(std::make_unique<bot_state>(ex, std::move(b)));
}

poller::~poller() = default;

async::task<void> poller::start()
{
    for (const auto& entry : bots_)
        loops_.spawn(
            "polling leader election", [this, &state = *entry] { return run_leader_election(state); });
    co_return;
}

async::task<void> poller::stop()
{
    co_await loops_.close();
    for (const auto& state : bots_) {
        co_await state->polls->close();
        if (!state->lease)
            continue;
        try {
            co_await db_.transact([&state](db::transaction& tx) { release_lease(tx, *state->lease); });
        }
        catch (const base::dependency_down& error) {
            log::info("could not release polling lease; it will expire",
                {{"bot", state->bot}, {"error", error.what()}});
        }
        state->lease.reset();
    }
}

std::chrono::seconds poller::time_since_last_poll(const bot_state& state) const
{
    return std::chrono::duration_cast<std::chrono::seconds>(steady::now() - state.last_response_at);
}

async::health poller::check() const
{
    async::health out;
    const auto max_delay = settings_.timeout + 3 * poll_grace_period;
    for (const auto& state : bots_) {
        // Only the leader polls, so the other instances report 0.
        const auto silence = state->lease ? time_since_last_poll(*state) : std::chrono::seconds(0);
        state->poll_age.set(static_cast<double>(silence.count()));
        if (silence > max_delay) {
            out.ok = false;
            out.detail = fmt::format("no successful Telegram poll for bot '{}' in {} s{}{}", state->bot,
                silence.count(), state->last_error.empty() ? "" : ": ", state->last_error);
        }
    }
    return out;
}

// Takes and renews the lease, and polls while holding it.
async::task<void> poller::run_leader_election(bot_state& state)
{
    while (true) {
        const auto requested_at = steady::now();
        std::optional<db::lease> acquired;
        std::int64_t offset = 0;
        bool is_database_up = true;
        try {
            acquired = co_await db_.autocommit([&](db::transaction& tx) {
                return db::acquire_lease(tx, "poll/" + state.bot, settings_.instance, settings_.lease);
            });
            const auto read_offset = [&](db::transaction& tx) { return load_poll_offset(tx, state.bot); };
            if (acquired && (!state.lease || state.lease->term != acquired->term))
                offset = co_await db_.transact(read_offset);
        }
        catch (const std::exception& error) {
            if (async::is_cancellation(error))
                throw;
            is_database_up = false;
        }
        if (is_database_up && acquired) {
            state.leader_until = requested_at + settings_.lease;
            const bool is_new_term = !state.lease || state.lease->term != acquired->term;
            state.lease = acquired;
            if (is_new_term) {
                co_await stop_polling(state);
                log::info("started polling", {{"bot", state.bot}, {"term", acquired->term}});
                state.offset = offset;
                state.last_response_at = steady::now();
                state.polls->spawn("polling", [this, &state] { return run_poll_loop(state); });
            }
        }
        else if (state.lease && (is_database_up || steady::now() > state.leader_until)) {
            log::warning("polling taken over by another instance", {{"bot", state.bot}});
            state.lease.reset();
            co_await stop_polling(state);
        }
        co_await async::sleep_for(settings_.lease / 3);
    }
}

async::task<void> poller::stop_polling(bot_state& state)
{
    co_await state.polls->close();
    state.polls = std::make_unique<async::task_group>(executor_);
}

async::task<void> poller::run_poll_loop(bot_state& state)
{
    while (true) {
        milliseconds pause{0};
        std::string error;
        try {
            pause = co_await poll_once(state);
        }
        catch (const std::exception& failure) { // Telegram keeps the updates that we could not store
            if (async::is_cancellation(failure))
                throw;
            error = failure.what();
        }
        if (!error.empty()) {
            state.last_error = error;
            log::warning("could not store updates", {{"bot", state.bot}, {"error", error}});
            pause = state.backoff.next();
        }
        if (pause.count() > 0)
            co_await async::sleep_for(pause);
    }
}

// Returns how long to wait before the next poll.
async::task<milliseconds> poller::poll_once(bot_state& state)
{
    const auto parameters = fmt::format(R"({{"offset":{},"limit":{},"timeout":{},"allowed_updates":{}}})",
        state.offset, updates_per_poll, settings_.timeout.count(), allowed_updates_json());
    const auto api_response =
        co_await telegram_.call(state.bot, "getUpdates", parameters, settings_.timeout + poll_grace_period);
    if (!api_response) {
        if (state.last_error.empty())
            log::warning(
                "Telegram is not responding", {{"bot", state.bot}, {"error", api_response.error().detail}});
        state.last_error = api_response.error().detail;
        co_return state.backoff.next();
    }
    if (!api_response->ok)
        co_return co_await handle_poll_error(state, *api_response);
    auto updates = parse_updates(api_response->body);
    state.last_response_at = steady::now();
    if (!state.last_error.empty())
        log::info("connection to Telegram restored", {{"bot", state.bot}});
    state.last_error.clear();
    if (updates.empty()) {
        // The offset is unchanged, but saving it records the time of the last successful poll.
        co_await db_.transact(
            [&state](db::transaction& tx) { save_poll_offset(tx, state.bot, state.offset); });
        state.backoff.reset();
        co_return milliseconds(0);
    }
    intake_.answer_urgent_queries(state.bot, updates);
    const bool holds_lease = co_await store_update_batch(state, std::move(updates));
    state.backoff.reset();
    // If the lease is lost, wait until run_leader_election() stops this loop.
    co_return holds_lease ? milliseconds(0) : settings_.lease;
}

async::task<bool> poller::store_update_batch(bot_state& state, std::vector<received_update> updates)
{
    // Update ids may restart from a lower value, so use the last id, not the highest.
    const auto next_offset = updates.back().parsed.id + 1;
    const auto new_updates = update_intake::updates_to_store(state.bot, updates);
    const auto claim_owner = intake_.claim_owner();
    const auto lease = *state.lease;
    const auto stored = co_await db_.transact([&](db::transaction& tx) -> std::optional<stored_updates> {
        if (!db::is_still_leader(tx, lease))
            return std::nullopt;
        auto out =
            new_updates.empty() ? stored_updates{} : store_updates(tx, state.bot, new_updates, claim_owner);
        save_poll_offset(tx, state.bot, next_offset);
        return out;
    });
    if (!stored)
        co_return false;
    state.offset = next_offset;
    intake_.dispatch_claimed(state.bot, std::move(updates), *stored);
    co_return true;
}

async::task<milliseconds> poller::handle_poll_error(bot_state& state, const telegram_response& api_response)
{
    if (api_response.status == 429)
        co_return api_response.retry_after;
    if (state.last_error != api_response.description)
        log::warning("Telegram rejected poll", {{"bot", state.bot}, {"error", api_response.description}});
    state.last_error = api_response.description;
    if (api_response.status == 409 && api_response.description.contains("webhook is active")) {
        // The bot had a webhook before, but the settings now say to poll it.
        const auto deleted = co_await telegram_.call(state.bot, "deleteWebhook", "{}");
        co_return deleted && deleted->ok ? milliseconds(0) : settings_.conflict_delay;
    }
    if (api_response.status == 409)
        co_return settings_.conflict_delay;
    if (api_response.is_token_rejected())
        co_return poll_delay_after_invalid_token;
    co_return state.backoff.next();
}

} // namespace coursegate::telegram_bot
