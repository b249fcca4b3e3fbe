// telegram.wanted_notices: notices that other daemons request, from their event until the notice is sent.
//
// They are sent when the listener is due (notices.hpp); the listener's row lock also protects these rows.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/notice_wanted.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Changes nothing if the fact is already stored.
void note_wanted(db::transaction& tx, const events::notice_wanted& what);

struct wanted_notice
{
    events::notice_wanted what;
    bool tried_telegram = false; // Telegram was tried and refused the notice
};
// The oldest first.
std::vector<wanted_notice> waiting_wanted(db::transaction& tx, const base::uuid& user_id);
void drop_wanted(db::transaction& tx, const events::notice_wanted& what, const std::string& why);
void tell_by(db::transaction& tx, const events::notice_wanted& what, const base::uuid& notice_id);

// Erases the texts of these notices, which were sent or can't be sent.
void forget_wanted(db::transaction& tx, const std::vector<base::uuid>& notices);
// Requeues notices that Telegram did not deliver; those in `refused` go by mail. See settle_messages.
void tell_wanted_anew(
    db::transaction& tx, const std::vector<base::uuid>& notices, const std::vector<base::uuid>& refused);

} // namespace coursegate::telegram_bot
