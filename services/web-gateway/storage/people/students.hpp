// Finding people for staff, and everything that happened around one of them.
#pragma once

#include "domain/user.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct found_student
{
    web_gateway::user user; // of those who are not `is_own` without phone and accounts elsewhere
    bool is_own = false;    // a student of who looks, who may have given a stranger something
    std::string telegram_username;
    bool has_linked_telegram = false;  // else its number, where there is one, is a note of staff's
    bool is_staff = false;             // has a role besides student
    bool has_signed_in = false;        // at least once, by whatever way
    std::string created_by;            // as the audit log has it; empty: not known
    std::vector<std::int64_t> courses; // where Stepik lists them, of those the one who looks sees
};

struct student_filter
{
    std::string words; // part of the e-mail, the name or the Telegram name, or a whole Stepik id; empty: all
    std::optional<std::string> email{}; // exact, whatever its case
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<base::uuid> before{}; // newest first: ids are ordered by time of creation
    int limit = 50;
};
std::vector<found_student> search_students(
    db::transaction& tx, const student_scope& scope, const student_filter& filter);

// Nothing for somebody out of scope, as for nobody.
std::optional<found_student> student_in(
    db::transaction& tx, const student_scope& scope, const base::uuid& id);
// The same; throws `refused` (user_not_found, naming "id").
found_student student_named(db::transaction& tx, const student_scope& scope, const base::uuid& id);

// Whether the student has to do with courses of several authors: for an author, with one that is not theirs.
bool is_shared(db::transaction& tx, const student_scope& scope, const base::uuid& id);

// `who` is a user's id or e-mail. Throws `refused`: invalid_value, user_not_found (also for somebody out of
// scope) naming `field`.
user student_named(
    db::transaction& tx, const student_scope& scope, const std::string& who, const std::string& field);

// Where something stands in a timeline: many things happen at the same moment.
struct timeline_place
{
    base::time_point at{};
    bool by_somebody = false; // a row of the audit log; else an event
    std::int64_t id = 0;      // of the row
};

struct timeline_item : timeline_place
{
    std::string what; // type of the event ("lesson_passed"), or of the change ("user.rotate_code")
    std::string who;  // of the audit row
    std::string why;
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> lesson_id{};
    std::string lesson_title;
    int lessons = 0; // that it is about; one is named
};

// Newest first: events of the courses in scope, and what people did with or about this student. `limit` of
// them, behind `before`.
std::vector<timeline_item> timeline_of(db::transaction& tx, const student_scope& scope,
    const found_student& who, const std::optional<timeline_place>& before, int limit);

} // namespace coursegate::web_gateway
