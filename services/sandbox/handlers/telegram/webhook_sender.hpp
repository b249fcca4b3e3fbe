// Sends updates to the webhooks of bots that have one.
//
// A crash loses all deliveries, like all state here. Webhooks may deliver an update more than once.
#pragma once

#include "coursegate/async/component.hpp"
#include "coursegate/http/client.hpp"
#include "domain/simulation/world.hpp"
#include "handlers/middleware/wait_registry.hpp"

#include <functional>
#include <memory>

namespace coursegate::sandbox {

// Lives on one executor; `state` and `waiting` must outlive it.
class telegram_webhooks final : public async::component
{
public:
    telegram_webhooks(async::executor ex, world& state, wait_registry& waiting);
    ~telegram_webhooks() override;

    std::string_view name() const override { return "telegram-webhooks"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override { return {}; }

    // The bot's webhook was set, changed or removed: abandons the deliveries to the old webhook.
    void on_webhook_changed(const telegram::bot& bot);
    void wake(const telegram::bot& bot); // the bot's queue has a new update

    // A webhook may respond with a call of its own ({"method":"sendMessage",…}).
    std::function<void(telegram::bot&, const std::string& body)> on_reply;

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::sandbox
