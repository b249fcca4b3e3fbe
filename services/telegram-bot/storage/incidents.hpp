// telegram.incidents: what is broken in which course, since when, and who was told. One incident is open at a
// time for each (course, kind).
//
// A fault must last a minute to be told, and be gone for two to be over: what comes and goes is one incident,
// or none.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/faults/faults.hpp"
#include "coursegate/texts/voice.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct incident
{
    std::int64_t incident_id = 0;
    std::int64_t course_id = 0; // 0: the whole installation
    std::string kind;           // of its fault
    base::time_point began_at{};
    base::time_point well_since{}; // of one that is over
    int told = 0;                  // how often, with this time
};

// Compares the faults of this moment, one for each course and kind, with the open incidents.
void note_faults(db::transaction& tx, const std::vector<faults::fault>& now);

// Each is given out once, and noted as told in the caller's transaction.
std::vector<incident> incidents_to_tell(db::transaction& tx);      // new ones
std::vector<incident> incidents_that_changed(db::transaction& tx); // at most once a minute each
std::vector<incident> incidents_that_ended(db::transaction& tx);

struct listening_chat
{
    std::string bot;
    std::int64_t chat_id = 0;
    texts::listener speaks;
};
// The course's authors (course 0 has none), ops and admins, as far as they talk with a bot and want notices in Telegram: one
// entry for each bot they talk with.
std::vector<listening_chat> staff_of_course(db::transaction& tx, std::int64_t course_id);
// Its authors whom no chat reaches: they hear by mail.
std::vector<base::uuid> authors_without_chat(db::transaction& tx, std::int64_t course_id);
void remember_chat(db::transaction& tx, std::int64_t incident_id, const listening_chat& c);
std::vector<listening_chat> chats_of_incident(db::transaction& tx, std::int64_t incident_id);

// Telegram shows the message `key`, which waits in the ledger, as an answer to the one called `first`;
// without that one it is a message like any other.
void answer_in_thread(
    db::transaction& tx, const std::string& bot, const std::string& key, const std::string& first);

} // namespace coursegate::telegram_bot
