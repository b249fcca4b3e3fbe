// The part of billing that needs a bot's token: the shop in the chat, invoices in Stars, and refunds.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include "coursegate/runtime/slice_daemon.hpp"

namespace coursegate::telegram_bot {

// The arguments must live as long as the daemon runs.
void register_billing(runtime::slice_daemon& daemon, bot_context& ctx, telegram_client& telegram);

// The part of register_billing() that needs no daemon.
void add_billing_hooks(integration_hooks& hooks);

} // namespace coursegate::telegram_bot
