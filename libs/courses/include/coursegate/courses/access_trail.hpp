// "Why is it locked": all facts about one student and one lesson, in the order in which access comes about,
// and the current stage. Pure: facts and verdict in, stage out; the texts are in access_explanation.hpp.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/access_verdict.hpp"
#include "coursegate/courses/course.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::courses {

struct trail_student
{
    std::optional<base::uuid> user_id{}; // empty: known on Stepik only
    std::string email;
    std::optional<std::int64_t> stepik_user_id{};
    bool has_code = false;
    std::string locale;
    // The courses without a gradebook, if the student has no working Stepik connection; else empty.
    std::vector<std::int64_t> courses_to_connect{};
    // The courses for which we have asked Stepik whether the student is enrolled, and have no answer yet.
    // Without a Stepik ID, the question is whether a student there has this email.
    std::vector<std::int64_t> unchecked_courses{};

    bool must_connect_for(std::int64_t course_id) const;
    bool is_unchecked(std::int64_t course_id) const;
};

struct trail_enrollment
{
    std::optional<base::time_point> date_joined{};  // as Stepik says
    std::optional<base::time_point> joined_at{};    // date_joined, or when we first saw the student
    std::optional<base::time_point> last_viewed{};  // last activity on Stepik, as Stepik says
    std::optional<base::time_point> last_read_at{}; // when we last read this student's row
    std::optional<base::time_point> left_at{};      // since when the student is known to have left the course
    bool is_teacher = false;                        // staff of the course on Stepik

    bool is_student() const { return !left_at && !is_teacher; }
};

// Staff have closed the course for one student.
struct course_closure
{
    base::time_point closed_at{};
    std::optional<std::string> message_to_student{};
};

// An entitlement that has ended, and that nothing has replaced.
struct expired_access
{
    base::time_point expired_at{};
    std::string offer_path; // empty: nothing is for sale
    bool was_bought = false;
};

struct trail_progress
{
    bool passed = false;
    int steps_passed = 0;
    int steps_total = 0;
    struct missing_step
    {
        std::int64_t step_id = 0;
        std::optional<int> position{}; // in the lesson, from 1; empty where the structure does not say
        bool is_reviewed = false;      // it is solved only after a review
        int max_submissions = 0;       // 0: no limit
        // These two are known only in a course with a gradebook.
        int submissions = 0;
        bool is_in_review = false;
    };
    std::vector<missing_step> missing; // in the order of the lesson
    std::optional<base::time_point> earliest_passed_at{};
    std::optional<base::time_point> latest_passed_at{};
    std::optional<base::time_point> seen_at{};
    bool backfill = false;
    bool in_review = false; // as in `lesson_status`
};

// One grant of the lesson: one per subscription.
struct trail_grant
{
    base::uuid id{};
    std::string subscription_code;
    grant_state state = grant_state::pending;
    events::grant_cause cause{};
    events::call_priority priority{};
    int attempts = 0;
    std::optional<std::string> provider_reason{};
    std::optional<base::time_point> next_attempt_at{};
    std::optional<base::time_point> queued_at{};
    std::optional<base::time_point> requested_at{};
    std::optional<base::time_point> confirmed_at{};
    std::optional<base::time_point> revoked_at{};
    std::optional<std::string> revoked_by{};
    std::optional<std::string> revoke_reason{};
    std::optional<base::time_point> end_date{};
    bool is_revoked = false;            // also true while Boomstream has yet to delete its buyers
    bool has_entitlement_ended = false; // it is revoked because its entitlement has ended
    std::string entitled_by{};          // the slice with whose entitlement it ends; empty: it is permanent
    bool has_no_devices = false; // unlocked, but plays only on devices that the student has used before

    std::vector<std::string> videos{}; // the lesson's videos that have a working code through this grant
    bool has_group_code = true;        // its code also unlocks videos that join the subscription later
};

// The student's progress in one part of the lesson's video, across all devices.
struct trail_watching
{
    int part = 1;
    int position = 0; // seconds from the beginning: where to resume
    bool to_the_end = false;
    base::time_point last_at{};
};

// The last manual decision about the lesson. On staff pages, it is instead boomstream-grant's last decision.
struct trail_decision
{
    bool open = false;
    std::string reason;                              // courses::reason, as a word
    std::optional<std::string> by{};                 // who granted or closed it manually
    std::optional<std::string> note{};               // why, for staff
    std::optional<std::string> message_to_student{}; // what the student may read about it
    std::optional<base::time_point> decided_at{};
};

struct trail_health
{
    bool ok = true;
    std::vector<std::string> problems{}; // sentences an author understands
    bool is_paused = false; // Boomstream: an operator has paused all calls that change something there
};

struct trail_event
{
    base::uuid event_id{};
    std::string type;
    base::time_point recorded_at{};
};

struct access_trail
{
    base::time_point now{};
    trail_student student;
    courses::course course; // after evaluation, its access_until is that of this student and lesson
    courses::lesson lesson;
    std::optional<courses::lesson> previous{}; // the lesson before it in the course
    bool is_previous_blocked = false;          // the student can do nothing now to unlock `previous`
    governing_rule rule;
    courses::verdict verdict;                          // the verdict from the current facts
    std::optional<courses::entitlement> entitlement{}; // unlocks the lesson; access ends with it
    std::vector<media_part> media;                     // of this lesson, by part
    std::optional<trail_enrollment> enrollment{};
    std::vector<trail_watching> watching{}; // parts that have been begun
    std::optional<trail_progress> progress{};
    std::optional<trail_decision> decision{};
    std::vector<trail_grant> grants;
    bool may_open_own = false;              // the student is staff here, too, and may unlock lessons manually
    std::optional<trail_health> reading{};  // Stepik's health; empty: never read
    std::optional<trail_health> provider{}; // Boomstream
    std::vector<trail_event> events;        // newest first
    std::optional<course_closure> closure{};
    std::optional<expired_access> expired{}; // of the course; see find_expired_access()

    // Unlocked by an entitlement alone: the student has done nothing for it.
    bool is_entitlement_only() const { return entitlement && verdict.basis == reason::entitled; }
};

// The stage of one student's access to one lesson.
// API: AccessStatus.
enum class stage
{
    open,              // every part has its confirmed grant
    revoked,           // closed by a person
    access_ended,      // the course's access has ended, or the student's
    course_closed,     // staff have closed the course for this student
    no_video,          // the author attached none
    no_subscription,   // a part names no subscription and the course has no default one
    no_account,        // known on Stepik only
    no_stepik_account, // the account is not linked to Stepik
    no_code,           // the account has no Boomstream code
    course_paused,
    not_enrolled,      // Stepik does not list this student in the course
    not_connected,     // progress needs the student's own Stepik token, and there is none
    not_checked,       // Stepik has not said yet whether the student is enrolled
    left_course,       // Stepik listed the student earlier, but no longer does
    teaches,           // Stepik lists the user as staff, and keeps no progress for staff
    stepik_unreadable, // progress decides, and it can't be read now
    purchase_required, // the course is reserved: it unlocks only for buyers
    steps_missing,     // tasks are unsolved, and one of them can be solved now
    waiting_for_review,
    no_attempts_left,
    tasks_not_open, // the lesson has not begun on Stepik
    tasks_closed,
    waits_for_days,
    scheduled, // the rule is met, and the date in the author's calendar is ahead
    waits_for_previous,
    waits_for_author,  // rule `manual`
    cannot_be_passed,  // the author set on_pass on a lesson without tasks
    not_in_course,     // Stepik no longer lists the lesson
    pending,           // in the queue to Boomstream
    requested,         // the call to Boomstream is in flight
    retrying,          // refused; retried automatically
    needs_author,      // refused, and only a person can fix it
    video_unavailable, // earned, but Boomstream cannot play a part: see its video_status
    being_decided,     // all conditions are met; the next evaluation unlocks the lesson
};
BOOST_DESCRIBE_ENUM(stage, open, revoked, access_ended, course_closed, no_video, no_subscription, no_account,
    no_stepik_account, no_code, course_paused, not_enrolled, not_connected, not_checked, left_course, teaches,
    stepik_unreadable, purchase_required, steps_missing, waiting_for_review, no_attempts_left, tasks_not_open,
    tasks_closed, waits_for_days, scheduled, waits_for_previous, waits_for_author, cannot_be_passed,
    not_in_course, pending, requested, retrying, needs_author, video_unavailable, being_decided)
std::string_view to_string(stage current_stage);

stage stage_of(const access_trail& trail);

// The lesson is not passed, and none of its tasks can be solved now.
bool is_blocked_by_tasks(stage current_stage);

// What boomstream-grant decided last, in one English sentence for staff.
std::string describe_decision(const access_trail& trail, const trail_decision& decision);

// The queues where the next step of this stage waits; empty if no message is in flight.
std::vector<std::string> queues_for_stage(stage current_stage);

// When the rule after_days unlocks the lesson; empty without such a rule or a date of joining.
std::optional<base::time_point> unlock_date(const access_trail& trail);

// https://stepik.org/lesson/<id>/step/<position>, or the lesson's page where the position is not known.
std::string stepik_step_url(std::int64_t lesson_id, std::optional<int> position);
std::string stepik_course_link(std::int64_t course_id);

// The page of the site where a student connects Stepik. It takes `?next=`.
inline constexpr std::string_view connect_stepik_path = "/connect/stepik";

// The base URL of these links: https://stepik.org, unless Stepik is simulated. Set it once, before any thread
// starts.
void set_stepik_site(std::string url);
const std::string& stepik_site();

// The code of the video that plays for this student: the part's own, or one that it is about to replace.
const std::string& playing_video(const access_trail& trail, const media_part& part);

// Whether the part's status keeps this student from watching.
bool is_unavailable(const access_trail& trail, const media_part& part);

// The confirmed grant whose code plays a part; nullptr if there is none. It is the grant in the part's own
// subscription, or the one in the former subscription while the student is being moved.
const trail_grant* playing_grant(const access_trail& trail, const media_part& part);

// The subscription of playing_grant(), else the one that the author gave the part, or nothing.
std::optional<std::string> subscription_of(const access_trail& trail, const media_part& part);

} // namespace coursegate::courses
