// Receives updates from polling and webhooks. Urgent updates are answered at once; the rest go through the
// inbox to the dispatcher.
#pragma once

#include "clients/telegram_client.hpp"
#include "clients/update_json.hpp"
#include "handlers/delivery/pre_checkout_responder.hpp"
#include "handlers/delivery/update_dispatcher.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

class update_intake final : public async::component
{
public:
    update_intake(
        async::executor ex, telegram_client& telegram, checkout_handler& checkouts, dispatcher& dispatcher);

    std::string_view name() const override { return "update-intake"; }
    async::task<void> start() override { co_return; }
    async::task<void> stop() override { co_await calls_.close(/*cancel=*/false); }
    async::health check() const override { return {}; }

    // The fast path: answers a pressed button, so that its loading indicator stops, and accepts or rejects a checkout.
    // Neither call is retried: a person presses again, and an unanswered checkout fails by itself.
    void answer_urgent_queries(const std::string& bot, const std::vector<received_update>& updates);

    // The updates that need a handler, for the inbox. A payment or refund is stored together with its update.
    static std::vector<new_update> updates_to_store(
        const std::string& bot, const std::vector<received_update>& updates);

    // Call after storing the updates. Hands those that were stored as claimed to the dispatcher, and wakes it for the
    // rest.
    void dispatch_claimed(
        const std::string& bot, std::vector<received_update> updates, const stored_updates& stored);

    std::string claim_owner() const { return dispatcher_.claim_owner(); }
    void wake() { dispatcher_.wake(); }

private:
    async::task<void> answer_callback_query(std::string bot, std::string query_id);

    telegram_client& telegram_;
    checkout_handler& checkouts_;
    dispatcher& dispatcher_;
    async::task_group calls_;
};

} // namespace coursegate::telegram_bot
