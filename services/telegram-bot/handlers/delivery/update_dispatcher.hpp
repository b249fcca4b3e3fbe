// The dispatcher takes updates from the inbox, in order within a chat and many chats at a time. It runs each update's
// handler and commits the response.
//
// Concurrent updates are batched: one statement identifies the senders in all active chats, and one transaction
// commits all updates that finish at the same moment.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/sender_identities.hpp"
#include "storage/update_inbox.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/batcher.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/task_group.hpp"

#include <chrono>
#include <list>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// An update that this instance has claimed.
struct claimed_update
{
    pending_update row;
    telegram_bot::update parsed;
};

struct dispatcher_settings
{
    std::string instance;
    std::size_t max_concurrent_chats = 256;
    std::chrono::milliseconds inbox_interval = db::fallback_interval; // poll for updates that sent no wake-up
    int max_attempts = 5;
    std::chrono::milliseconds initial_backoff{1000}; // after a failure; doubles
    // How long to wait for a dependency that is down.
    std::chrono::seconds dependency_timeout{600};
};

// A handler that throws is retried, five tries in all; then the update is given up and the person is notified. If a
// dependency is down (base::dependency_down), the retries go on longer, and the person is notified once. For crashes
// see storage/update_inbox.hpp.
class dispatcher final : public async::component
{
public:
    using handler_lookup = update_handler (*)(const bot_context&, update_context&); // handler_for

    dispatcher(async::executor ex, bot_context& ctx, handler_lookup find, dispatcher_settings settings);
    ~dispatcher() override;

    std::string_view name() const override { return "dispatcher"; }
    async::task<void> start() override;
    async::task<void> stop() override; // waits for the updates that are being handled
    async::health check() const override;

    // The name under which new updates may be stored as claimed and then passed to dispatch(); empty while the
    // dispatcher is full.
    std::string claim_owner() const;
    void dispatch(std::vector<claimed_update> updates); // in the order of their arrival
    void wake() { inbox_.wake(); }                      // makes it look for unclaimed updates

private:
    struct identity_lookup;

    // Claim more updates only at or below this many chats: a query for a single chat is not worth its cost.
    std::size_t refill_threshold() const { return settings_.max_concurrent_chats * 3 / 4; }
    async::task<std::chrono::microseconds> claim_and_dispatch_updates();
    async::task<std::chrono::microseconds> renew_claims();
    async::task<void> handle_chat_updates(std::vector<claimed_update> updates);
    async::task<bool> handle_update(claimed_update& claimed);
    async::task<update_result> run_handler(claimed_update& claimed);
    async::task<update_result> run_without_reply(const bot& app, const update& incoming, update_result out);
    async::task<bool> handle_failure(
        const claimed_update& claimed, const std::string& reason, bool is_dependency_down);
    async::task<void> commit_update_result(update_result result);
    async::task<void> identify_senders(std::vector<identity_lookup*> lookups);
    async::task<void> commit_batch(std::vector<const update_result*> results);
    texts::localizer localizer_for(const update& update, const identity& sender_identity) const;
    const bot* find_bot(const std::string& name) const;

    bot_context& ctx_;
    handler_lookup find_handler_;
    dispatcher_settings settings_;
    std::vector<std::string> bots_;
    // Without batches, 2 cores handle 600 replies a second instead of 2,600.
    async::batcher<identity_lookup*> identity_lookups_;
    // Without batches, 2 cores handle 1,100 replies a second instead of 2,600.
    async::batcher<const update_result*> results_;
    chat_cursor cursor_;
    std::list<const std::vector<claimed_update>*> in_flight_; // the claimed updates of each chat
    std::size_t chat_count_ = 0;
    bool stopping_ = false;
    async::loop inbox_;
    async::loop claims_;
    async::task_group active_chats_;
};

} // namespace coursegate::telegram_bot
