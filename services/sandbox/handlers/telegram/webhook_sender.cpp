#include "handlers/telegram/webhook_sender.hpp"

#include "coursegate/async/task_group.hpp"
#include "handlers/telegram/object_json.hpp"

#include <chrono>
#include <limits>
#include <map>

namespace coursegate::sandbox {

using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds delivery_timeout{60}; // timeout for a webhook that does not respond

std::string webhook_wait_key(std::int64_t bot)
{
    return "webhook " + std::to_string(bot);
}

http::client_settings client_settings()
{
    http::client_settings out;
    out.connections_per_host = 100;
    out.circuit_after = std::numeric_limits<int>::max(); // delivery_scheduler schedules the retries
    return out;
}

} // namespace

struct telegram_webhooks::impl : std::enable_shared_from_this<telegram_webhooks::impl>
{
    impl(async::executor ex, world& simulated, wait_registry& waits, telegram_webhooks& webhooks)
        : state(simulated), waiting(waits), owner(webhooks), client(ex, client_settings()), running(ex)
    {}

    // The deliveries to one webhook, until the webhook changes.
    struct delivery_run
    {
        telegram::delivery_scheduler plan;
        int in_flight = 0;
        bool is_over = false;
    };

    void restart_delivery_loop(const telegram::bot& bot)
    {
        if (auto& old = runs[bot.id]) {
            old->is_over = true;
            waiting.notify(webhook_wait_key(bot.id));
            old.reset();
        }
        if (!bot.webhook)
            return;
        const auto run = runs[bot.id] = std::make_shared<delivery_run>();
        running.spawn("telegram webhook",
            [self = shared_from_this(), id = bot.id, run] { return self->run_delivery_loop(id, run); });
    }

    async::task<void> run_delivery_loop(std::int64_t id, std::shared_ptr<delivery_run> run)
    {
        while (!run->is_over) {
            auto* const bot = state.messenger.find_bot(id);
            if (bot == nullptr || !bot->webhook)
                co_return;
            const auto now = steady_clock::now();
            const auto& queue = bot->updates.waiting();
            for (auto at = queue.upper_bound(run->plan.last_added()); at != queue.end(); ++at)
                run->plan.add(at->first, at->second.ordering_key(), now);
            while (run->in_flight < bot->webhook->max_connections) {
                const auto update = run->plan.take_next_due(now);
                if (!update)
                    break;
                ++run->in_flight;
                running.spawn("telegram webhook", [self = shared_from_this(), id, run, update = *update] {
                    return self->deliver_update(id, run, update);
                });
            }
            std::chrono::milliseconds until_next = std::chrono::hours(1);
            if (const auto due = run->plan.next_due())
                until_next = std::chrono::ceil<std::chrono::milliseconds>(*due - now);
            if (run->in_flight >= bot->webhook->max_connections)
                until_next = std::chrono::hours(1); // until a delivery finishes
            const auto outcome = co_await waiting.wait(until_next, webhook_wait_key(id));
            if (outcome == wait_registry::outcome::stopped)
                co_return;
        }
    }

    async::task<void> deliver_update(std::int64_t id, std::shared_ptr<delivery_run> run, std::int32_t number)
    {
        auto* bot = state.messenger.find_bot(id);
        if (bot != nullptr)
            bot->updates.drop_expired(state.now());
        if (bot == nullptr || !bot->webhook || !bot->updates.waiting().contains(number)) {
            finish_delivery(id, *run);
            run->plan.mark_done(number, steady_clock::now());
            co_return;
        }
        const auto scale = state.settings.telegram_time_scale;
        http::client_request request;
        request.method = "POST";
        request.url = bot->webhook->url;
        request.headers.set("Content-Type", "application/json");
        if (!bot->webhook->secret.empty())
            request.headers.set("X-Telegram-Bot-Api-Secret-Token", bot->webhook->secret);
        request.body =
            telegram_json(state.messenger).update_json(bot->updates.waiting().at(number), *bot).dump();
        request.deadline = std::chrono::milliseconds(delivery_timeout) / scale;
        const auto response = co_await client.send(std::move(request));

        finish_delivery(id, *run);
        bot = state.messenger.find_bot(id);
        if (run->is_over || bot == nullptr || !bot->webhook)
            co_return;
        auto& hook = *bot->webhook;
        const bool is_taken = response && response->status >= 200 && response->status < 300;
        if (response && hook.should_disable(response->status, state.now())) {
            bot->webhook.reset();
            restart_delivery_loop(*bot);
            co_return;
        }
        if (is_taken) {
            bot->updates.drop(number);
            run->plan.mark_done(number, steady_clock::now());
            if (owner.on_reply && !response->body.empty())
                owner.on_reply(*bot, response->body);
            co_return;
        }
        hook.last_error_at = state.now();
        hook.last_error = response ? "Wrong response from the webhook: " + std::to_string(response->status)
                          : response.error().code == http::errc::not_sent ? "Connection refused"
                                                                          : "Read timeout expired";
        const auto retry_after = response ? response->retry_after() : std::nullopt;
        const auto seconds = retry_after ? std::chrono::ceil<std::chrono::seconds>(*retry_after).count() : 0;
        const auto wait =
            run->plan.schedule_retry(number, steady_clock::now(), static_cast<int>(seconds), scale);
        // Drop an update that would expire before its retry.
        const auto update = bot->updates.waiting().find(number);
        if (update != bot->updates.waiting().end() && update->second.expires_at < state.now() + wait)
            bot->updates.drop(number);
    }

    void finish_delivery(std::int64_t id, delivery_run& run)
    {
        --run.in_flight;
        waiting.notify(webhook_wait_key(id));
    }

    world& state;
    wait_registry& waiting;
    telegram_webhooks& owner;
    http::client client;
    async::task_group running;
    std::map<std::int64_t, std::shared_ptr<delivery_run>> runs;
};

telegram_webhooks::telegram_webhooks(async::executor ex, world& state, wait_registry& waiting)
    : impl_(std::make_shared<impl>(std::move(ex), state, waiting, *this))
{}

telegram_webhooks::~telegram_webhooks() = default;

async::task<void> telegram_webhooks::start()
{
    co_return;
}

async::task<void> telegram_webhooks::stop()
{
    co_await impl_->running.close();
}

void telegram_webhooks::on_webhook_changed(const telegram::bot& bot)
{
    impl_->restart_delivery_loop(bot);
}

void telegram_webhooks::wake(const telegram::bot& bot)
{
    if (bot.webhook)
        impl_->waiting.notify(webhook_wait_key(bot.id));
}

} // namespace coursegate::sandbox
