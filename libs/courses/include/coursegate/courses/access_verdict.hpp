// Decides whether a lesson may be unlocked, and is the only code that does. boomstream-grant unlocks lessons by this
// verdict, pages and the bot explain it, and authors use it to preview which students a new rule would benefit.
// The decision is in find_basis() and decide_status() of access_verdict.cpp.
//
// Rules, structure and leaving the course never close an unlocked lesson, because its unlock is recorded
// (unlock_history.hpp). Only three things do: a person, the end of access, and the end of an entitlement (bought, given
// or won) if nothing else has unlocked the lesson. A grant that has not been sent to Boomstream yet is withdrawn if
// rules, structure or enrollment change.
//
// A paused course unlocks nothing new. A lesson that the student already has is treated as in a running course, so that
// its video can be replaced and repaired, and can move to another account.
//
// A lesson's date delays its rule, and nothing else: manual grants and entitlements that unlock at once ignore it.
//
// A student's own end of access replaces the course's, earlier or later, and never cuts an entitlement short:
// end_of_access().
//
// While staff have closed the course for a student, nothing is unlocked. The student's grants are kept for its
// reopening.
//
// For a student who joined a reserved course later and has no entitlement, nothing new unlocks except the free
// lessons. With an entitlement the lesson's rule may decide, as for everybody else, and the access that the rule
// unlocks ends with the entitlement.
//
// To add another cause of access, a daemon extends access.v_entitlements (see libs/slices). This code does not change.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/course.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::courses {

// Published as text in access.v_lesson_decision.
enum class reason
{
    passed,           // unlocked: every task is passed
    sent_for_review,  // unlocked: the remaining tasks wait for review, which is enough in this course
    always,           // unlocked: by rule, for every account
    enrolled,         // unlocked: by rule, enrolled on Stepik
    with_previous,    // unlocked: with the lesson before it
    days_passed,      // unlocked: enough days since joining
    granted_manually, // unlocked: a person granted it
    entitled,         // unlocked: bought, given or won, as another slice says
    stays_open,       // unlocked: was unlocked earlier, today's rule would not unlock it

    purchase_required, // the course is reserved, and the student has nothing that lets them in
    not_passed,        // tasks are missing
    cannot_be_passed,  // the rule says on_pass, and the lesson has no task
    previous_not_open, // waits for the lesson before it
    module_not_open,   // would follow the lesson before it, but has not begun on Stepik
    not_enrolled,      // not enrolled in the course on Stepik, as far as we have read
    too_early,         // after_days: the day has not come
    scheduled,         // the rule is met, and the date of this lesson or its predecessor is ahead
    waits_for_author,  // the rule is `manual`
    locked_manually,   // a person closed it
    not_in_course,     // the lesson is not part of the course (any more)
    no_stepik_account, // the account is not linked to Stepik, so there is no progress to look at
    left_course,       // the student has left the course on Stepik: nothing new unlocks
    teaches,           // the account is the course's staff on Stepik: there is no progress to look at
    access_ended,      // the course's access has ended, or the student's
    course_closed,     // staff have closed the course for this student; a locked lesson stays locked_manually

    no_video,        // no video is attached
    no_subscription, // videos are attached, but neither they nor the course name a Boomstream subscription
    no_account,      // the student has no account here
    no_code,         // the account has no Boomstream code
    course_paused,   // the author paused the course
};
BOOST_DESCRIBE_ENUM(reason, passed, sent_for_review, always, enrolled, with_previous, days_passed,
    granted_manually, entitled, stays_open, purchase_required, not_passed, cannot_be_passed,
    previous_not_open, module_not_open, not_enrolled, too_early, scheduled, waits_for_author, locked_manually,
    not_in_course, no_stepik_account, left_course, teaches, access_ended, course_closed, no_video,
    no_subscription, no_account, no_code, course_paused)
std::string_view to_string(reason value);
std::optional<reason> parse_reason(std::string_view word);

// --- Input ------------------------------------------------------------------------------------------

// The conditions for unlocking a lesson. They are the same for all students, and computed once per course.
struct unlock_conditions
{
    std::int64_t lesson_id = 0;
    bool is_removed = false; // not part of the course (any more)
    bool has_tasks = false;  // a lesson without tasks can't be passed
    rule_kind rule = rule_kind::on_pass;
    int days = 0; // for after_days
    // The rule is the default: a pass on Stepik counts even under with_previous.
    bool pass_also_unlocks = false;
    bool has_video = false;
    bool names_subscription = false; // some video names a subscription; else the course's default is needed
    // A lesson without tasks does not follow its predecessor before it begins on Stepik. Empty for other lessons.
    std::optional<base::time_point> begins_at{};
    std::optional<base::time_point> not_before{}; // the date in the author's calendar
};

// Lessons in course order, vanished ones included.
std::vector<unlock_conditions> unlock_conditions_of(const std::vector<lesson>& structure,
    const std::vector<access_rule>& rules, const std::vector<media_part>& media);

// A slice's record that the student has bought, was given or has won a course or a lesson.
struct entitlement
{
    std::int64_t lesson_id = 0; // 0: the whole course
    base::time_point since{};
    std::optional<base::time_point> until{}; // empty: until the slice says otherwise
    std::string slice;                       // the slice that reports it: "guest-list"
    std::string source; // the reference that staff look up in that slice: an order, a ticket
    std::string cause;  // a translatable text: "guest list"; may be empty
    // True: the lesson's rule applies, too; false: the lesson unlocks at once.
    bool follows_unlock_rules = false;

    bool is_active_at(base::time_point now) const { return since <= now && (!until || *until > now); }
};

// One reason why a student has a lesson: a row of access.unlocks, or what the verdict would record now.
struct unlock
{
    std::int64_t lesson_id = 0; // in which it was earned; its video may have moved since
    reason basis = reason::stays_open;
    std::optional<std::int64_t>
        stepik_user_id{}; // the Stepik ID that earned it and keeps it; empty: the account does
    std::optional<base::uuid> request_id{}; // it is void if this manual grant is undone
    // It lasts only while an entitlement covers `lesson_id`: for the basis `entitled`, one that unlocks at once. The
    // value is the slice that reported the entitlement. Empty: it is permanent.
    std::string entitled_by{};
    base::time_point unlocked_at{};
    bool is_sent = true; // false: Boomstream has not been asked yet, so the author can still take a rule back
    std::int64_t id = 0; // 0: not recorded

    bool is_permanent() const { return entitled_by.empty(); }
};

// The last decision of staff about one student and lesson.
enum class manual_override
{
    none,
    granted,
    locked,
};

// The facts about one student in one lesson that affect the verdict.
struct lesson_status
{
    bool passed = false;
    bool in_review = false; // every task that is not solved waits for its review
    bool confirmed = false; // a grant is confirmed, and is not being revoked
    // These three come from replay_unlocks().
    std::vector<unlock> unlocks{}; // those with `is_sent`
    manual_override manual = manual_override::none;
    std::optional<base::uuid> request_id{}; // of `manual`

    bool is_held_permanently() const { return std::ranges::any_of(unlocks, &unlock::is_permanent); }
};

// The facts about one student in one course that affect the verdict.
struct student_status
{
    bool has_account = true;
    std::optional<std::int64_t> stepik_user_id{}; // empty: the account is not linked to Stepik
    bool has_code = true;                         // at Boomstream; a deleted account has none
    std::optional<base::time_point> joined_at{};  // empty: not enrolled as a student
    bool has_left = false;                        // was a student of the course, but is no longer
    bool teaches = false;               // staff of the course on Stepik, which keeps no progress for staff
    std::vector<lesson_status> lessons; // one for each lesson of the course
    std::vector<entitlement> entitlements;
    std::optional<base::time_point> own_end{}; // the end of access that staff have set for this student
    bool is_closed = false;                    // staff have closed the course for this student
};

// --- Output ----------------------------------------------------------------------------------------

// What boomstream-grant does with the lesson's grants.
enum class access_action
{
    deliver, // makes its videos play
    keep,    // leaves what was sent as it is, and sends nothing new
    suspend, // deletes the buyers, and keeps the grants for the course's reopening
    revoke,
};

struct verdict
{
    bool open = false; // the lesson is unlocked, or all conditions for unlocking it are met
    courses::reason reason = courses::reason::not_passed; // why it is open or locked; pages explain it
    access_action action = access_action::revoke;

    // While something unlocks the lesson:
    std::optional<courses::reason> basis{};   // what unlocks it, once no prerequisite is missing
    std::optional<std::size_t> entitlement{}; // index of the entitlement with which the access ends
    std::vector<unlock> earned{};             // all that unlocks it now, apart from what is recorded

    // While nothing unlocks it:
    bool has_lost_access = false;               // an entitlement had unlocked it, and has ended
    std::optional<base::time_point> opens_at{}; // the future day that this lesson or its predecessor awaits
    // The date ahead in the author's calendar, if the student waits for it or can meet the rule before it.
    std::optional<base::time_point> not_before{};

    // In every case:
    std::optional<courses::reason> missing{};  // the first missing prerequisite
    std::optional<std::size_t> previous{};     // index of the previous lesson, skipping vanished lessons
    std::optional<base::time_point> ends_at{}; // end_of_access() of the lesson
};

// When access to a lesson ends for a student; empty: never. That is `own_end`, or else the course's end. Entitlements
// to the lesson put `own_end` off for as long as they follow each other without a gap, up to the later of the two
// dates. `lesson_id` 0 stands for a lesson that only entitlements to the whole course cover.
std::optional<base::time_point> end_of_access(const course& course, std::optional<base::time_point> own_end,
    const std::vector<entitlement>& entitlements, std::int64_t lesson_id, base::time_point now);

// One verdict for each of `lessons`.
std::vector<verdict> evaluate_access(const course& course, const std::vector<unlock_conditions>& lessons,
    const student_status& student, base::time_point now);

// When after_days unlocks a lesson to a student who joined at `joined_at`.
inline base::time_point add_days(base::time_point joined_at, int days)
{
    return joined_at + std::chrono::hours(24) * days;
}

// --- For staff ---------------------------------------------------------------------------------------------

// The details that a reason's sentence may mention.
struct reason_details
{
    std::int64_t previous_id = 0;
    int days = 0;
    std::optional<base::time_point> opens_at{};
    std::string by{}; // the person who granted or closed the lesson, or the slice that unlocked it
    std::string note{};
    bool has_lost_access = false;
};

// One English sentence. Students get more detail, in their language: access_explanation.hpp.
std::string describe_decision(reason status, const reason_details& details);

} // namespace coursegate::courses
