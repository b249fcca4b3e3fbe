// Connects the parts of delivery/: updates come in, are handled, and messages go out.
#pragma once

#include "clients/api_clients.hpp"
#include "config.hpp"
#include "handlers/delivery/bot_profile_sync.hpp"
#include "handlers/delivery/poller.hpp"
#include "handlers/delivery/pre_checkout_responder.hpp"
#include "handlers/delivery/sender.hpp"
#include "handlers/delivery/update_dispatcher.hpp"
#include "handlers/delivery/update_intake.hpp"
#include "handlers/delivery/webhooks.hpp"

#include "coursegate/runtime/slice_daemon.hpp"

namespace coursegate::telegram_bot {

class pipeline
{
public:
    // `ctx.hooks` must be complete, because the list of commands for Telegram is made here.
    pipeline(runtime::slice_daemon& daemon, bot_context& ctx, api_clients& clients, const config& cfg);

    // In the order of their start. The sender stops last, so that the last replies still go out. The webhook
    // listener opens before the webhook is registered with Telegram.
    runtime::daemon::components components();

private:
    db::pool intake_database_;
    sender sender_;
    dispatcher dispatcher_;
    checkout_handler checkout_;
    update_intake intake_;
    poller poller_;
    webhooks webhooks_;
    http::server server_;
    bot_profile profile_;
};

} // namespace coursegate::telegram_bot
