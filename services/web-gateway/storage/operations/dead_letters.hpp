// What the database knows of dead letters: which of them were handled anyway, whom they are about, and which
// were sent back.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/student_scope.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct failed_message
{
    std::string message_id, type;
    std::string reason;  // why it was dead-lettered
    std::string handler; // the handler that failed; empty: none was found
    std::string error;   // the handler's last error
    std::string body;    // truncated, and only for the first messages
    std::optional<base::time_point> failed_at{};
    std::optional<std::int64_t> course_id{}, lesson_id{}, stepik_user_id{};
    std::optional<base::uuid> user_id{};
    bool is_done = false; // its effect is already there: see mark_already_processed()
};

// Marks the messages whose effect is already there: the queue's reader has handled the same message, or the lesson's
// video is unlocked.
void mark_already_processed(
    db::transaction& tx, const std::string& queue, std::vector<failed_message>& messages);

// Those of `ids` that were redriven into this queue and handled since.
std::set<std::string> handled_after_redrive(
    db::transaction& tx, const std::string& queue, const std::vector<std::string>& ids);

// The names of the student, lesson and course that a message is about; empty: unknown.
struct subject_names
{
    std::string student, lesson, course;
};
// One for each message.
std::vector<subject_names> load_subject_names(
    db::transaction& tx, const student_scope& scope, const std::vector<failed_message>& messages);

// Rebuilds messages from the event log, for messages that are no longer dead letters. A message that the log does not
// have gets only its id.
std::vector<failed_message> load_logged_messages(db::transaction& tx, const std::vector<std::string>& ids);

struct redrive
{
    base::uuid id{};
    std::string queue;
    std::string actor; // as the audit log has it
    base::time_point at{};
    std::vector<std::string> requeued_message_ids; // ids of messages
    std::vector<std::string> previously_processed; // not sent, and no longer dead letters
};
// Kept for 30 days; `at` is the database's now.
void save_redrive(db::transaction& tx, const redrive& job);
std::optional<redrive> find_redrive(db::transaction& tx, const base::uuid& id);

} // namespace coursegate::web_gateway
