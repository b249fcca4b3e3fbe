// What Telegram tells of the people in a channel or group.
#pragma once

#include "handlers/conversation/turn.hpp"
#include "storage/member_steps.hpp"

namespace coursegate::telegram_bot {

// Handles happened::asked_to_join and happened::member_changed. The turn has no `known` person, and only the
// response's writes count: they commit with the update, in the order of the chat's updates.
inline async::task<response> note_member(tools&, const turn& t)
{
    response out;
    out.writes.emplace_back([b = t.bot, u = t.update](db::transaction& tx) {
        if (u.what == happened::asked_to_join)
            note_join_request(tx, b.name, u);
        else if (!u.member.is_bot)
            note_membership(tx, b.name, u, u.from.id == b.id);
    });
    co_return out;
}

} // namespace coursegate::telegram_bot
