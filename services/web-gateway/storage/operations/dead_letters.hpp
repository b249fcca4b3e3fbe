// What the database knows of dead letters: which of them were handled all the same, whom they are about, and what was sent back.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct parked_letter
{
    std::string message_id, type;
    std::string reason;  // why it was put aside
    std::string handler; // that failed; empty: none was found
    std::string error;   // what it said last
    std::string body;    // its beginning, of the first ones only
    std::optional<base::time_point> failed_at{};
    std::optional<std::int64_t> course_id{}, lesson_id{}, stepik_user_id{};
    std::optional<base::uuid> user_id{};
    bool is_done = false; // what it was to do is there: see mark_done()
};

// Marks those whose effect is there already: the reader of the queue has handled the same message, or the lesson's video is open.
void mark_done(db::transaction& tx, const std::string& queue, std::vector<parked_letter>& letters);

// Those of `ids` that were redriven into this queue and handled since.
std::set<std::string> handled_after_redrive(
    db::transaction& tx, const std::string& queue, const std::vector<std::string>& ids);

// What people call those that a letter is about; empty: nothing is known.
struct letter_names
{
    std::string student, lesson, course;
};
// One for each letter.
std::vector<letter_names> names_in(db::transaction& tx, const std::vector<parked_letter>& letters);

// By the event log: of those that are no dead letters any more. What it does not know has an id and nothing else.
std::vector<parked_letter> letters_of(db::transaction& tx, const std::vector<std::string>& ids);

struct redrive
{
    base::uuid id{};
    std::string queue;
    std::string who; // as the audit log has it
    base::time_point at{};
    std::vector<std::string> sent;        // ids of messages
    std::vector<std::string> done_before; // were not sent, and are no dead letters any more
};
// Kept for 30 days; `at` is the database's now.
void keep_redrive(db::transaction& tx, const redrive& r);
std::optional<redrive> find_redrive(db::transaction& tx, const base::uuid& id);

} // namespace coursegate::web_gateway
