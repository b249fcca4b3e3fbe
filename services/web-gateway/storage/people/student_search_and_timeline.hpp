// Finds people for staff, and reads the timeline of one person.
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

struct student_record
{
    web_gateway::user user; // without phone and external accounts unless `is_own`
    bool is_own = false;    // the viewer's student, not just the recipient of a gift
    // The owner has signed in, and has not confirmed the Stepik ID that an author entered. That author sees the ID's
    // progress, but no phone and no Telegram account, and has no power over the account.
    bool is_unconfirmed_match = false;
    std::string telegram_username;
    bool has_linked_telegram = false;  // if false, a Telegram ID is unverified
    bool is_staff = false;             // has a role besides student
    bool has_signed_in = false;        // at least once, by any method
    std::string created_by;            // as the audit log has it; empty: not known
    std::vector<std::int64_t> courses; // where Stepik lists the person, of those the viewer sees
};

struct student_filter
{
    std::string search; // part of the email, the name or the Telegram name, or a whole Stepik ID; empty: all
    std::optional<std::string> email{}; // exact, case-insensitive
    std::optional<std::int64_t> stepik_user_id{};
    std::optional<base::uuid> before{}; // newest first: IDs are ordered by time of creation
    int limit = 50;
};
std::vector<student_record> search_students(
    db::transaction& tx, const student_scope& scope, const student_filter& filter);

// Nothing for a person out of scope, as for an unknown ID.
std::optional<student_record> find_student_in_scope(
    db::transaction& tx, const student_scope& scope, const base::uuid& id);
// The same; throws `request_error` (user_not_found, naming "id").
student_record require_student(db::transaction& tx, const student_scope& scope, const base::uuid& id);

// Whether the student has courses of several authors. For an author's scope: whether the student has a course
// of another author.
bool has_multiple_authors(db::transaction& tx, const student_scope& scope, const base::uuid& id);

// `id_or_email` is a user's ID or email. Throws `request_error`: invalid_value, user_not_found (also for somebody out of
// scope) naming `field`.
user require_student(db::transaction& tx, const student_scope& scope, const std::string& id_or_email,
    const std::string& field);

// A position in a timeline. The time alone is not enough, because many things happen at the same moment.
struct timeline_cursor
{
    base::time_point at{};
    bool is_audit_row = false; // a row of the audit log; else an event
    std::int64_t id = 0;       // of the row
};

struct timeline_item : timeline_cursor
{
    std::string action; // type of the event ("lesson_passed"), or of the change ("user.rotate_code")
    std::string actor;  // of the audit row
    std::string reason;
    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> lesson_id{};
    std::string lesson_title;
    int lessons = 0;                                // how many it concerns; a single lesson is named
    std::optional<base::time_point> access_until{}; // the access expiry that was set
};

// Newest first: events of the courses in scope, and what people did to or about this student. Returns up to
// `limit` items after the cursor `before`. The contact's page lists messages in a section of their own.
std::vector<timeline_item> load_student_timeline(db::transaction& tx, const student_scope& scope,
    const student_record& student, const std::optional<timeline_cursor>& before, int limit,
    bool with_messages = true);

} // namespace coursegate::web_gateway
