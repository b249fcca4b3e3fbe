// telegram.incidents: the problems of each course, their start, and the chats that were notified. One incident is open
// at a time for each (course, kind).
//
// Staff are notified of a problem after it has lasted a minute. The incident ends when the problem has been gone for
// two minutes. So a problem that comes and goes makes at most one incident.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/faults/faults.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct incident
{
    std::int64_t incident_id = 0;
    std::int64_t course_id = 0; // 0: the whole installation
    std::string kind;           // the problem's kind
    base::time_point started_at{};
    base::time_point recovered_at{}; // when the problem went away; only for an ended incident
    int report_count = 0;            // the number of messages and edits, including this one
};

// Compares the problems of this moment, one for each course and kind, with the open incidents.
void sync_incidents(db::transaction& tx, const std::vector<faults::fault>& problems);

// These functions return each incident once, and mark it as notified in the caller's transaction.
std::vector<incident> claim_new_incidents(db::transaction& tx);
std::vector<incident> claim_changed_incidents(db::transaction& tx); // each at most once a minute
std::vector<incident> claim_resolved_incidents(db::transaction& tx);
// The incidents that have been announced and are still open, the oldest first.
std::vector<incident> list_reported_incidents(db::transaction& tx, const std::string& kind);

struct staff_chat
{
    std::string bot;
    std::int64_t chat_id = 0;
    texts::user_locale locale;
};
// The chats of the course's authors (course 0 has none), of ops and of admins who want notifications in Telegram. A
// person has one entry for each bot that they use. Nullopt stands for all courses.
std::vector<staff_chat> list_staff_chats(db::transaction& tx, std::optional<std::int64_t> course_id);
struct email_recipient
{
    base::uuid user_id{};
    std::string language;
    std::string time_zone;
};
// The course's authors, and optionally ops and admins, who have no such chat. They get an email.
std::vector<email_recipient> staff_without_chat(
    db::transaction& tx, std::optional<std::int64_t> course_id, bool with_operators);
void add_incident_chat(db::transaction& tx, std::int64_t incident_id, const staff_chat& chat);
std::vector<staff_chat> chats_of_incident(db::transaction& tx, std::int64_t incident_id);

// Makes the waiting message `key` a reply to the message `first`. If `first` was never sent, `key` stays an
// ordinary message.
void set_reply_target(
    db::transaction& tx, const std::string& bot, const std::string& key, const std::string& first);

} // namespace coursegate::telegram_bot
