// Decides what one student is told now and by which channel, and stores the notice.
#pragma once

#include "handlers/conversation/turn.hpp"

namespace coursegate::telegram_bot {

// Notifies the most urgent student who is due and returns their id; nullopt if no student is due. `taken` is
// set as soon as the student is known, so that the caller can postpone a student whose notice fails.
// Everything happens in this transaction: a crash before the commit changes nothing, and after it the
// messages and letters are rows that any instance sends.
std::optional<base::uuid> tell_next_student(
    db::transaction& tx, const tools& with, bool has_mail, std::optional<base::uuid>& taken);

} // namespace coursegate::telegram_bot
