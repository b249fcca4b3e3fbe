// Handles Telegram updates about the members of a channel or group.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/membership_queue.hpp"

namespace coursegate::telegram_bot {

// Handles update_kind::join_requested and update_kind::member_changed. The update has no `account`, and only the
// response's writes count: they commit with the update, in the order of the chat's updates.
inline async::task<response> handle_member_update(bot_context&, const update_context& update)
{
    response out;
    out.writes.emplace_back([b = update.bot, u = update.update](db::transaction& tx) {
        if (u.kind == update_kind::join_requested)
            record_join_request(tx, b.name, u);
        else if (!u.member.is_bot)
            record_membership(tx, b.name, u, /*is_by_bot=*/u.from.id == b.id);
    });
    co_return out;
}

} // namespace coursegate::telegram_bot
