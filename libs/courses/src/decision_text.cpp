// Reasons as words, and as sentences for staff.
#include "coursegate/courses/access_verdict.hpp"

#include <stdexcept>

namespace coursegate::courses {

std::string_view to_string(reason value)
{
    return base::name_of(value);
}

std::optional<reason> parse_reason(std::string_view word)
{
    return base::find_enum<reason>(word);
}

std::string describe_decision(reason status, const reason_details& details)
{
    if (details.has_lost_access) {
        auto other_details = details;
        other_details.has_lost_access = false;
        return "The entitlement that granted access has ended. " + describe_decision(status, other_details);
    }
    const auto previous = "the previous lesson (" + std::to_string(details.previous_id) + ")";
    switch (status) {
    case reason::passed:
        return "All tasks in the lesson are passed.";
    case reason::sent_for_review:
        return "The remaining tasks are waiting for review, which is enough in this course.";
    case reason::always:
        return "Unlocked for everyone with an account.";
    case reason::enrolled:
        return "Unlocked for everyone enrolled in the course.";
    case reason::with_previous:
        return "Unlocked together with " + previous + ".";
    case reason::days_passed:
        return std::to_string(details.days) + " days have passed since joining the course.";
    case reason::granted_manually:
        return "granted by " + details.by + ": " + details.note;
    case reason::entitled:
        return "unlocked by " + details.by + (details.note.empty() ? "" : ": " + details.note);
    case reason::stays_open:
        return "Unlocked earlier and remains unlocked.";
    case reason::purchase_required:
        return "The course requires a purchase, and the student has not bought it.";
    case reason::not_passed:
        return "Unlocks when all tasks in the lesson are passed on Stepik.";
    case reason::cannot_be_passed:
        return "The lesson has no tasks, so it cannot be passed. Select another rule.";
    case reason::previous_not_open:
        return "Unlocks together with " + previous + ", which is still locked.";
    case reason::module_not_open:
        return "The lesson has no tasks, and its module has not begun on Stepik.";
    case reason::not_enrolled:
        return "Unlocks after enrolling in the course on Stepik.";
    case reason::too_early:
        return "Unlocks " + std::to_string(details.days) + " days after joining the course" +
               (details.opens_at ? ", at " + base::to_iso8601(*details.opens_at) : "") + ".";
    case reason::scheduled:
        return "The rule is met. Unlocks on its date" +
               (details.opens_at ? ", at " + base::to_iso8601(*details.opens_at) : "") + ".";
    case reason::waits_for_author:
        return "The author unlocks this lesson manually.";
    case reason::locked_manually:
        return "revoked by " + details.by + ": " + details.note;
    case reason::not_in_course:
        return "The lesson is not part of the course as of the last Stepik sync.";
    case reason::no_stepik_account:
        return "The account is not linked to a Stepik account.";
    case reason::left_course:
        return "The student has left the course on Stepik. No new lessons will unlock.";
    case reason::teaches:
        return "The user teaches the course, so Stepik does not track their progress.";
    case reason::access_ended:
        return "Access to the course videos has expired.";
    case reason::course_closed:
        return "The course is closed for this student.";
    case reason::no_video:
        return "No video is attached to the lesson yet.";
    case reason::no_subscription:
        return "The lesson videos have no Boomstream subscription, and the course has no default subscription.";
    case reason::no_account:
        return "The student has no account here.";
    case reason::no_code:
        return "The account has no Boomstream code.";
    case reason::course_paused:
        return "The course is paused. No new lessons will unlock.";
    }
    throw std::logic_error("courses: unhandled reason");
}

} // namespace coursegate::courses
