// The part of account linking that /start shares.
#pragma once

#include "clients/account_linking_api.hpp"
#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// Offers the ways to link an account, or says how to finish a sign-in. Ends the active prompt.
response link_options_reply(const update_context& update, const link_options& options);

} // namespace coursegate::telegram_bot
