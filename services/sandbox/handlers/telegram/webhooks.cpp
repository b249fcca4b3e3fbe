#include "handlers/telegram/webhooks.hpp"

#include "coursegate/async/gate.hpp"
#include "handlers/telegram/json.hpp"

#include <chrono>
#include <limits>
#include <map>

namespace coursegate::sandbox {

using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds patience{60}; // timeout for a webhook that does not answer

std::string key_of(std::int64_t bot)
{
    return "webhook " + std::to_string(bot);
}

http::client_settings client_settings()
{
    http::client_settings out;
    out.connections_per_host = 100;
    out.circuit_after = std::numeric_limits<int>::max(); // delivery_plan schedules the retries
    return out;
}

} // namespace

struct telegram_webhooks::impl : std::enable_shared_from_this<telegram_webhooks::impl>
{
    impl(async::executor ex, world& the_world, waits& the_waits, telegram_webhooks& o)
        : w(the_world), waiting(the_waits), owner(o), client(ex, client_settings()), running(ex)
    {}

    // The deliveries to one webhook, until the webhook changes.
    struct run
    {
        telegram::delivery_plan plan;
        int under_way = 0;
        bool is_over = false;
    };

    void begin(const telegram::bot& b)
    {
        if (auto& old = runs[b.id]) {
            old->is_over = true;
            waiting.ring(key_of(b.id));
            old.reset();
        }
        if (!b.webhook)
            return;
        const auto mine = runs[b.id] = std::make_shared<run>();
        running.spawn("telegram webhook",
            [self = shared_from_this(), id = b.id, mine] { return self->deliver_all(id, mine); });
    }

    async::task<void> deliver_all(std::int64_t id, std::shared_ptr<run> mine)
    {
        while (!mine->is_over) {
            auto* const b = w.messenger.find_bot(id);
            if (b == nullptr || !b->webhook)
                co_return;
            const auto now = steady_clock::now();
            const auto& queue = b->updates.waiting();
            for (auto at = queue.upper_bound(mine->plan.last_added()); at != queue.end(); ++at)
                mine->plan.add(at->first, at->second.lane(), now);
            while (mine->under_way < b->webhook->max_connections) {
                const auto update = mine->plan.take(now);
                if (!update)
                    break;
                ++mine->under_way;
                running.spawn("telegram webhook", [self = shared_from_this(), id, mine, update = *update] {
                    return self->deliver(id, mine, update);
                });
            }
            std::chrono::milliseconds until_next = std::chrono::hours(1);
            if (const auto due = mine->plan.next_due())
                until_next = std::chrono::ceil<std::chrono::milliseconds>(*due - now);
            if (mine->under_way >= b->webhook->max_connections)
                until_next = std::chrono::hours(1); // until a delivery finishes
            const auto how = co_await waiting.wait(until_next, key_of(id));
            if (how == waits::outcome::stopped)
                co_return;
        }
    }

    async::task<void> deliver(std::int64_t id, std::shared_ptr<run> mine, std::int32_t number)
    {
        auto* b = w.messenger.find_bot(id);
        if (b != nullptr)
            b->updates.drop_expired(w.now());
        if (b == nullptr || !b->webhook || !b->updates.waiting().contains(number)) {
            finish(id, *mine);
            mine->plan.done(number, steady_clock::now());
            co_return;
        }
        const auto scale = w.settings.telegram_time_scale;
        http::client_request r;
        r.method = "POST";
        r.url = b->webhook->url;
        r.headers.set("Content-Type", "application/json");
        if (!b->webhook->secret.empty())
            r.headers.set("X-Telegram-Bot-Api-Secret-Token", b->webhook->secret);
        r.body = telegram_json(w.messenger).update(b->updates.waiting().at(number), *b).dump();
        r.deadline = std::chrono::milliseconds(patience) / scale;
        const auto answer = co_await client.send(std::move(r));

        finish(id, *mine);
        b = w.messenger.find_bot(id);
        if (mine->is_over || b == nullptr || !b->webhook)
            co_return;
        auto& hook = *b->webhook;
        const bool is_taken = answer && answer->status >= 200 && answer->status < 300;
        if (answer && hook.is_given_up(answer->status, w.now())) {
            b->webhook.reset();
            begin(*b);
            co_return;
        }
        if (is_taken) {
            b->updates.drop(number);
            mine->plan.done(number, steady_clock::now());
            if (owner.on_reply && !answer->body.empty())
                owner.on_reply(*b, answer->body);
            co_return;
        }
        hook.last_error_at = w.now();
        hook.last_error = answer ? "Wrong response from the webhook: " + std::to_string(answer->status)
                          : answer.error().code == http::errc::not_sent ? "Connection refused"
                                                                        : "Read timeout expired";
        const auto asked = answer ? answer->retry_after() : std::nullopt;
        const auto seconds = asked ? std::chrono::ceil<std::chrono::seconds>(*asked).count() : 0;
        const auto wait = mine->plan.failed(number, steady_clock::now(), static_cast<int>(seconds), scale);
        // Drop an update that would expire before its retry.
        const auto update = b->updates.waiting().find(number);
        if (update != b->updates.waiting().end() && update->second.expires_at < w.now() + wait)
            b->updates.drop(number);
    }

    void finish(std::int64_t id, run& mine)
    {
        --mine.under_way;
        waiting.ring(key_of(id));
    }

    world& w;
    waits& waiting;
    telegram_webhooks& owner;
    http::client client;
    async::gate running;
    std::map<std::int64_t, std::shared_ptr<run>> runs;
};

telegram_webhooks::telegram_webhooks(async::executor ex, world& w, waits& waiting)
    : impl_(std::make_shared<impl>(std::move(ex), w, waiting, *this))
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

void telegram_webhooks::changed(const telegram::bot& b)
{
    impl_->begin(b);
}

void telegram_webhooks::wake(const telegram::bot& b)
{
    if (b.webhook)
        impl_->waiting.ring(key_of(b.id));
}

} // namespace coursegate::sandbox
