// Support questions: a conversation between one asker and the staff of a course, or of the school.
//
// A message and the notifications about it are one transaction: a crash before COMMIT leaves neither, and after COMMIT
// the outbox sends the notifications. Callers make a repeated request harmless with site::run_idempotent.
//
// Messages are plain text, which looks the same on a page, in a chat and in an email. Only the answers of the
// public FAQ are rendered as Markdown. A notification only refers to a message, so the event log keeps no
// text after the asker's account is erased.
#pragma once

#include "domain/staff_permissions.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct question_message
{
    bool is_answer = false;
    std::string writer; // the name below an answer; may be empty
    std::string text;
    base::time_point written_at{};
};
BOOST_DESCRIBE_STRUCT(question_message, (), (is_answer, writer, text, written_at))

struct question_thread
{
    base::uuid question_id{};
    base::uuid user_id{};
    std::string asker;                       // name, else Telegram name, else email
    std::optional<std::int64_t> course_id{}; // nullopt: a question to the school
    std::string course;                      // the title
    bool replies_in_bot = false;             // the answer goes to the bot's chat
    std::optional<base::time_point> waiting_since{};
    bool is_student = false; // the course lists the asker, or has opened a video for the asker
    int passed = 0;          // lessons of the course
    int lessons = 0;         // that can be passed
    std::optional<std::int64_t> lesson_id{}, homework_number{};
    std::string lesson; // the title
    std::vector<question_message> messages{};
};
BOOST_DESCRIBE_STRUCT(question_thread, (),
    (question_id, user_id, asker, course_id, course, replies_in_bot, waiting_since, is_student, passed,
        lessons, lesson_id, homework_number, lesson))

// Each member that is set narrows the search.
struct question_search
{
    std::optional<base::uuid> question_id{};
    std::optional<base::uuid> asker{};
    std::optional<std::vector<std::int64_t>> courses{};
    std::optional<bool> is_unanswered{};
    int limit = 50;
    int skipped = 0;
};
// Those that wait come first, the oldest on top; then the others, the newest on top.
std::vector<question_thread> find_questions(db::transaction& tx, const question_search& search);

// These two throw `request_error` (not_found) for a question that the caller may not see.
question_thread load_own_question(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& question_id);
question_thread question_for_staff(
    db::transaction& tx, const staff_rights& rights, const base::uuid& question_id);

struct question_course
{
    std::int64_t course_id = 0;
    std::string title;
};
// What a question of this person can be about: `requested_course` if that course exists, else the person's own courses, else all
// connected ones. A course that is neither the person's nor listed has no title, and is left out unless it is the only
// choice. `user_id` is nil for an anonymous visitor.
std::vector<question_course> list_question_courses(
    db::transaction& tx, const base::uuid& user_id, const std::optional<std::int64_t>& requested_course = {});

// The lesson's title, if the course is one of the person's own and has that lesson.
std::optional<std::string> find_own_lesson_title(db::transaction& tx, const base::uuid& user_id,
    std::optional<std::int64_t> course_id, std::int64_t lesson_id);

struct new_question
{
    base::uuid user_id{};
    std::optional<base::uuid> follows{};     // the asker's question that this message continues
    std::optional<std::int64_t> course_id{}; // of a new question
    std::string bot{};                       // where the message was written; empty: not in a chat
    std::string text{};
    std::optional<std::int64_t> lesson_id{}, homework_number{}; // of a new question
};
// Stores the message and, unless the question waits already, notifies the staff. Returns the question's id. Throws
// `request_error`: naming "text" (also limit_reached), or not_found.
base::uuid ask_question(db::transaction& tx, const new_question& params);

// Support and ops read questions, and answer none.
bool may_answer(const staff_rights& rights, const question_thread& question);

// Stores the answer and notifies the asker; without `text` the question only stops waiting. `seen_messages`: how many messages
// the writer has read. If the asker has written more since, the question goes on waiting. Throws `request_error`:
// naming "text", not_found or forbidden.
void answer_question(db::transaction& tx, const actor& by, const staff_member& staff,
    const base::uuid& question_id, const std::optional<std::string>& text,
    const std::optional<int>& seen_messages);

// For an account merge.
void move_questions(db::transaction& tx, const base::uuid& target_id, const base::uuid& source_id);
// For a deleted account: deletes its questions, and its FAQ list as an author. Its answers stay, unsigned.
void delete_user_questions(db::transaction& tx, const base::uuid& user_id);

// Deletes up to `limit` questions without a message for 180 days; returns how many.
int purge_questions(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
