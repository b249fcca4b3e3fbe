// telegram.automated_messages: for each course and trigger, whether a message goes out by itself, and its content.
#pragma once

#include "domain/broadcast_audience_and_pacing.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>

namespace coursegate::telegram_bot {

struct automated_message
{
    std::int64_t course_id = 0;
    audience::kind trigger = audience::kind::stuck;
    bool is_enabled = false;
    std::optional<std::string> subject{}, text{}; // nullopt: the default, in each recipient's language
    bool is_offer = false;
    base::uuid changed_by{}; // counts as the author
};

// A message that nobody has set is off, and has the default content.
automated_message load_automated_message(db::transaction& tx, std::int64_t course_id, audience::kind segment);
// Also writes to the audit log. An enabled message becomes due at once.
void save_automated_message(db::transaction& tx, const site::actor& by, const automated_message& automated);

// Claims an enabled message that has not been checked for ten minutes, so that no other instance checks it; nullopt if
// there is none.
std::optional<automated_message> claim_due_automated_message(db::transaction& tx);

bool is_course_archived(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::telegram_bot
