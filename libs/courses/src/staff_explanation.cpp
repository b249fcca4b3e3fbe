#include "coursegate/courses/staff_explanation.hpp"

#include "coursegate/courses/access_explanation.hpp"

#include <algorithm>

namespace coursegate::courses {
namespace {

using texts::msg;

std::string_view staff_sentence_for_queue(const access_trail& trail)
{
    if (trail.provider && trail.provider->is_paused)
        return msg("The video is waiting, because Boomstream updates are paused.");
    if (trail.provider && !trail.provider->ok)
        return msg("The video is waiting for a connection to Boomstream.");
    return msg("The video for “{lesson}” is queued and will unlock soon.");
}

// Empty where the student's sentence addresses nobody, and so suits staff too.
std::string_view staff_sentence_for_stage(stage current_stage, const access_trail& trail)
{
    switch (current_stage) {
    case stage::open:
        return std::ranges::any_of(trail.grants, &trail_grant::has_no_devices)
                   ? msg("The video is unlocked, but the student has reached the device limit.")
                   : std::string_view();
    case stage::course_closed:
        return msg("The course is closed for this student.");
    case stage::no_account:
        return msg("The student is on Stepik, but has no account on this site.");
    case stage::no_stepik_account:
    case stage::not_connected:
        return msg("The student has not connected Stepik, so we cannot see which lessons they have passed.");
    case stage::no_code:
        return msg("The student has no Boomstream code yet.");
    case stage::not_enrolled:
        return msg("The student is not enrolled in the course on Stepik.");
    case stage::not_checked:
        return msg("The student’s progress on Stepik has not been checked yet.");
    case stage::left_course:
        return msg("The student has left the course on Stepik, so no new videos will unlock.");
    case stage::teaches:
        return msg("This person teaches the course, so Stepik does not track their progress.");
    case stage::stepik_unreadable:
        return msg("Progress cannot be synced from Stepik, so newly passed lessons do not unlock videos.");
    case stage::purchase_required:
        return msg("The video requires a purchase.");
    case stage::steps_missing:
        return msg("The video unlocks when the student solves all tasks in “{lesson}”.");
    case stage::waiting_for_review:
        return msg(
            "The student’s work is waiting for review on Stepik. The video unlocks when it is accepted.");
    case stage::no_attempts_left:
        return msg(
            "The student has no attempts left for a task, so the video can only be unlocked manually.");
    case stage::scheduled:
        return trail.course.has_ended(trail.verdict.not_before.value_or(trail.now))
                   ? msg("The student’s access ends before the unlock date of this video.")
                   : std::string_view();
    case stage::waits_for_previous:
        return msg("The video for “{lesson}” unlocks together with “{previous}”.");
    case stage::waits_for_author:
        return msg("The author unlocks the video for “{lesson}” manually.");
    case stage::cannot_be_passed:
        return msg("“{lesson}” has no tasks, so only the author can unlock its video.");
    case stage::pending:
    case stage::being_decided:
        return staff_sentence_for_queue(trail);
    case stage::revoked:
    case stage::access_ended:
    case stage::no_video:
    case stage::no_subscription:
    case stage::course_paused:
    case stage::tasks_not_open:
    case stage::tasks_closed:
    case stage::waits_for_days:
    case stage::not_in_course:
    case stage::requested:
    case stage::retrying:
    case stage::needs_author:
    case stage::video_unavailable:
        break;
    }
    return {};
}

bool is_generated_reason(const std::string& reason)
{
    return reason.ends_with('.') && texts::catalogue().has(reason);
}

} // namespace

std::string explain_access_to_staff(const texts::localizer& tr, access_trail trail, stage current_stage)
{
    std::string out;
    if (!trail.closure && trail.verdict.has_lost_access)
        out = tr.text(msg("The student’s access has ended.")) + " ";
    trail.verdict.has_lost_access = false; // else explain_access() says so again, to the student
    const auto sentence = staff_sentence_for_stage(current_stage, trail);
    if (sentence.empty())
        return out + explain_access(tr, trail, current_stage, [&](base::time_point day) {
            return tr.format_day(day);
        }).sentence;
    out += tr.text(sentence,
        {{"lesson", trail.lesson.name()}, {"previous", trail.previous ? trail.previous->name() : ""}});
    if (const auto note = unlock_date_note(tr, trail);
        !note.empty() && current_stage != stage::no_attempts_left)
        out += " " + note;
    return out;
}

std::string describe_stored_reason(const texts::localizer& tr, const std::string& reason)
{
    return is_generated_reason(reason) && reason.find('{') == reason.npos ? tr.text(reason) : reason;
}

std::string describe_access_change(
    const texts::localizer& tr, bool is_unlocked, const std::string& by, const std::string& reason)
{
    if (is_generated_reason(reason) && by.find('@') == by.npos)
        return describe_stored_reason(tr, reason);
    return tr.text(is_unlocked ? msg("Unlocked by {who}: {why}") : msg("Locked by {who}: {why}"),
        {{"who", by}, {"why", describe_stored_reason(tr, reason)}});
}

} // namespace coursegate::courses
