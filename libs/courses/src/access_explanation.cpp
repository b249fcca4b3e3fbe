#include "coursegate/courses/access_explanation.hpp"

#include "coursegate/courses/author_contact.hpp"
#include "coursegate/courses/next_action.hpp"
#include "coursegate/courses/task_state.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace coursegate::courses {
namespace {

using texts::msg;

constexpr auto solve_tasks = msg("Solve the tasks in this lesson on Stepik.");
constexpr auto write_to_author = msg("Contact the course author: {contact}");
constexpr auto ask_for_code = msg("Ask the course author for a code: {contact}");
constexpr auto closed_course = msg("The author has closed “{course}” for you.");
constexpr auto ask_admin = msg("Ask a site admin to link your Stepik account.");

struct explanation_texts
{
    std::string_view sentence, action;
};

constexpr explanation_texts no_devices{
    msg("The video for “{lesson}” is unlocked, but you have reached the device limit. It plays "
        "only on devices you have already used."),
    msg("Watch on one of those devices, or ask the course author to allow more.")};

constexpr explanation_texts no_connection{
    msg("The video for “{lesson}” is waiting for a connection to Boomstream. The author can see this problem."),
    msg("The video will unlock automatically when the connection is restored.")};

explanation_texts texts_for_unavailable_video(const access_trail& trail)
{
    const auto status = std::ranges::find_if(trail.media, [&](const media_part& part) {
        return is_unavailable(trail, part);
    })->status;
    if (status == video_status::processing)
        return {msg("Boomstream is still processing the video for “{lesson}”."),
            msg("Check back in a few minutes.")};
    return {
        status == video_status::missing
            ? msg("The video for “{lesson}” is missing from Boomstream.")
            : msg("The video for “{lesson}” cannot play, because the author has to add it to the course in Boomstream."),
        msg("You keep your access. The author can see this problem.")};
}

// NOLINTNEXTLINE(readability-function-size): this is a table.
explanation_texts texts_for_stage(stage current_stage, const access_trail& trail)
{
    switch (current_stage) {
    case stage::open:
        if (std::any_of(trail.grants.begin(), trail.grants.end(),
                [](const trail_grant& g) { return g.has_no_devices; }))
            return {no_devices.sentence, write_to_author};
        return {msg("The video for “{lesson}” is unlocked."), msg("Open the lesson to watch it.")};
    case stage::revoked:
        return {trail.decision && trail.decision->message_to_student
                    ? msg("Access to the video for “{lesson}” was revoked: {reason}")
                    : msg("The video for “{lesson}” is locked."),
            write_to_author};
    case stage::access_ended:
        return {msg("Access to the videos in “{course}” expired on {date}."), write_to_author};
    case stage::course_closed:
        return {closed_course, write_to_author};
    case stage::no_video:
        if (trail.course.archived_at && !trail.verdict.open)
            return {msg("“{lesson}” has no video yet."),
                msg("You can watch the videos that you have already unlocked.")};
        return {msg("“{lesson}” has no video yet."),
            msg("Continue the course. The video will unlock automatically when the author adds it.")};
    case stage::no_subscription:
        return {msg("The author has not finished setting up the video for “{lesson}”."),
            msg("No action is needed. The author can see this problem.")};
    case stage::no_account:
        return {msg("You are on Stepik, but you also need an account on this site to unlock videos."),
            msg("Sign up to automatically unlock every lesson you have already passed.")};
    case stage::no_stepik_account:
        return {msg("Your Stepik account is not linked, so we cannot see which lessons you have passed."),
            msg("Connect Stepik")};
    case stage::no_code:
        return {
            msg("You do not have a Boomstream code yet. It is required to unlock the video."), ask_for_code};
    case stage::course_paused:
        if (trail.course.archived_at)
            return {msg("“{course}” is archived, so no new videos unlock."),
                msg("You can watch the videos that you have already unlocked.")};
        return {msg("The author has paused “{course}”."),
            msg("Lessons you have passed will unlock automatically when the course resumes.")};
    case stage::not_enrolled:
        return {msg("You are not enrolled in “{course}” on Stepik."),
            msg("Enroll in the course on Stepik with your linked account.")};
    case stage::not_checked:
        return {msg("Checking your progress on Stepik…"),
            msg("Your progress is safe. Lessons you have passed will unlock automatically.")};
    case stage::not_connected:
        return {
            trail.enrollment
                ? msg("We cannot sync your progress until you connect Stepik. Your unlocked videos remain "
                      "available.")
                : msg("Connect Stepik once so we can see which lessons you have passed."),
            msg("Connect Stepik")};
    case stage::left_course:
        return {msg("You have left “{course}” on Stepik. Unlocked videos remain available, but no new ones "
                    "will unlock."),
            msg("Enroll in the course again to pick up where you left off.")};
    case stage::teaches:
        return {msg("You teach this course, so Stepik does not track your progress."),
            trail.may_open_own ? msg("Grant yourself access to the lessons you need.")
                               : msg("Ask the course author to unlock lessons for you.")};
    case stage::stepik_unreadable:
        return {msg("We cannot sync your progress from Stepik right now. The author can see this problem."),
            msg("Your progress is safe. Lessons you have passed will unlock automatically.")};
    case stage::purchase_required:
        return {msg("Buy to unlock the video for “{lesson}”."), msg("Buy")};
    case stage::steps_missing:
        if (!trail.progress)
            return {msg("The video unlocks when you solve all tasks in “{lesson}”."), solve_tasks};
        return {msg("The video unlocks when you solve all tasks in “{lesson}”: {passed} of {total} so far."),
            msg("Solve step {step} of this lesson on Stepik.")};
    case stage::waiting_for_review:
        return {
            msg("Your work in “{lesson}” is waiting for review on Stepik. The video unlocks when it is accepted."),
            msg("Check the review on Stepik")};
    case stage::no_attempts_left:
        return {
            msg("You have no attempts left for a task in “{lesson}”, so only the author can unlock its video."),
            write_to_author};
    case stage::tasks_not_open:
        return {msg("“{lesson}” opens on Stepik on {day} at {time}."), msg("Check back on that date.")};
    case stage::tasks_closed:
        return {
            msg("The tasks in “{lesson}” closed on Stepik on {day}, so only the author can unlock its video."),
            write_to_author};
    case stage::waits_for_days:
        return {msg("The video for “{lesson}” unlocks on {date}."), msg("Check back on that date.")};
    case stage::scheduled:
        if (trail.course.has_ended(trail.verdict.not_before.value_or(trail.now)))
            return {msg("The video for “{lesson}” unlocks on {time}, but your access ends before that."),
                write_to_author};
        return {msg("The video for “{lesson}” unlocks on {time}."), msg("It will unlock automatically.")};
    case stage::waits_for_previous:
        return {msg("The video for “{lesson}” unlocks together with “{previous}”."),
            trail.is_previous_blocked ? msg("The page of “{previous}” says what it is waiting for.")
                                      : msg("Pass “{previous}” on Stepik.")};
    case stage::waits_for_author:
        return {msg("The author unlocks the video for “{lesson}” manually."), write_to_author};
    case stage::cannot_be_passed:
        return {msg("“{lesson}” has no tasks, so only the author can unlock its video."), write_to_author};
    case stage::not_in_course:
        return {msg("“{lesson}” is no longer part of “{course}” on Stepik."),
            msg("Continue with the next lesson.")};
    case stage::pending:
        if (trail.is_entitlement_only())
            return {msg("The video for “{lesson}” is queued and will unlock soon."),
                msg("Your videos unlock one at a time, in course order. Open a lesson to unlock its video "
                    "first.")};
        if (!trail.progress || !trail.progress->passed) { // the texts below speak of a pass
            if (trail.provider && !trail.provider->ok)
                return no_connection;
            return {msg("The video for “{lesson}” is queued and will unlock soon."),
                msg("Your video will unlock automatically.")};
        }
        if (trail.provider && trail.provider->is_paused)
            return {msg("You passed “{lesson}”. New videos are delayed today due to Boomstream maintenance."),
                msg("Your video will unlock automatically.")};
        if (trail.provider && !trail.provider->ok)
            return {
                msg("You passed “{lesson}”, but Boomstream is not responding. The author can see this problem."),
                msg("The video will unlock automatically when the connection is restored.")};
        return {msg("You passed “{lesson}”. Its video is queued and will unlock soon."),
            msg("Check back in a few minutes.")};
    case stage::requested:
        return {msg("The video for “{lesson}” is unlocking now."), msg("Reload the page in a minute.")};
    case stage::retrying:
        return {msg("The video for “{lesson}” failed to unlock. The next attempt is in {minutes} min."),
            msg("We will retry automatically.")};
    case stage::needs_author:
        return {msg("The video for “{lesson}” could not be unlocked. The author needs to fix this."),
            write_to_author};
    case stage::video_unavailable:
        return texts_for_unavailable_video(trail);
    case stage::being_decided:
        if (trail.provider && !trail.provider->ok)
            return no_connection;
        return {msg("All set. The video for “{lesson}” is about to unlock."),
            msg("Reload the page in a minute.")};
    }
    throw std::logic_error("courses: unhandled stage");
}

// "12": minutes from now, at least 1. No clock time: the reader's zone is not known here.
std::string minutes_until(base::time_point now, base::time_point deadline)
{
    const auto left = std::chrono::ceil<std::chrono::minutes>(deadline - now).count();
    return std::to_string(std::max<std::int64_t>(1, left));
}

// The values for the {placeholders} of the sentence and the action.
texts::values placeholder_values(const access_trail& trail, stage current_stage, const day_formatter& day)
{
    constexpr std::size_t usual_count = 6; // of placeholders
    texts::values out; // not from a list, which would copy the names again for each lesson of a page
    out.reserve(usual_count);
    out.emplace_back("lesson", trail.lesson.name());
    out.emplace_back("course", trail.course.name());
    if (trail.decision && trail.decision->message_to_student)
        out.emplace_back("reason", *trail.decision->message_to_student);
    if (current_stage == stage::retrying) {
        const auto failed = std::find_if(trail.grants.begin(), trail.grants.end(),
            [](const trail_grant& g) { return g.state == grant_state::failed && g.next_attempt_at; });
        out.emplace_back("minutes", minutes_until(trail.now, *failed->next_attempt_at));
    }
    if (const auto at = current_stage == stage::access_ended ? trail.course.access_until : unlock_date(trail))
        out.emplace_back("date", day ? day(*at) : base::to_iso8601(*at).substr(0, 10));
    if (current_stage == stage::waits_for_previous)
        out.emplace_back("previous", trail.previous->name());
    if (current_stage == stage::steps_missing && trail.progress) {
        out.emplace_back("passed", std::to_string(trail.progress->steps_passed));
        out.emplace_back("total", std::to_string(trail.progress->steps_total));
    }
    return out;
}

// Adds the date of a lesson that is not open on Stepik to the values for its sentence.
void add_stepik_date(const texts::localizer& tr, const access_trail& trail, stage current_stage,
    const day_formatter& day, texts::values& args)
{
    const auto at = (current_stage == stage::tasks_closed ? trail.lesson.closes_at : trail.lesson.begins_at)
                        .value_or(trail.now);
    args.emplace_back("day", day ? day(at) : tr.format_day(at));
    args.emplace_back("time", tr.format_clock(at));
}

// Requires task.has_caveat().
std::string caveat_text(const texts::localizer& tr, const next_task& task)
{
    return tr.text(
        task.exhausted_position
            ? msg("You have no attempts left for step {step}, so you will also need the author’s help.")
            : msg("Step {step} counts as solved only after its review."),
        {{"step", std::to_string(task.exhausted_position.value_or(*task.step.position))}});
}

std::string format_unlock_date(const texts::localizer& tr, const access_trail& trail)
{
    return tr.with_full_dates().format_event_time(trail.verdict.not_before.value_or(trail.now));
}

// The page that offers the lesson. The link names the lesson for the slice that reserves the course.
std::string purchase_link(const access_trail& trail)
{
    const auto& path = trail.course.reserved ? trail.course.reserved->path : trail.expired->offer_path;
    return path.empty() ? path
                        : path + (path.find('?') == path.npos ? "?" : "&") +
                              "lesson=" + std::to_string(trail.lesson.id);
}

std::string with_unlock_date(const std::string& sentence, const std::string& note, stage current_stage)
{
    // Where only the author can unlock the video, its date does not apply.
    if (note.empty() || current_stage == stage::no_attempts_left || current_stage == stage::tasks_closed)
        return sentence;
    // "Check back on that date" follows, and means the day on which the tasks open.
    return current_stage == stage::tasks_not_open ? note + " " + sentence : sentence + " " + note;
}

access_explanation explain_stage(const texts::localizer& tr, const access_trail& trail, stage current_stage,
    const day_formatter& day, std::string_view link_stepik)
{
    auto args = placeholder_values(trail, current_stage, day);
    if (current_stage == stage::scheduled)
        args.emplace_back("time", format_unlock_date(tr, trail));
    auto [sentence, action] = texts_for_stage(current_stage, trail);
    access_explanation out;
    if (action == write_to_author || action == ask_for_code) {
        const auto author = contact_of(trail.course);
        out.link = author.link;
        if (author.label.empty() && trail.lesson.id != 0) // our own form passes the lesson on to the author
            *out.link += "&lesson=" + std::to_string(trail.lesson.id);
        out.to_author = true;
        if (author.label.empty())
            action = action == ask_for_code ? msg("Ask the course author for a code.")
                                            : msg("Contact the course author.");
        args.emplace_back("contact", author.label);
    }
    if (current_stage == stage::waits_for_previous && !trail.is_previous_blocked)
        out.link = stepik_step_url(trail.previous->id, {});
    if (current_stage == stage::no_stepik_account) {
        if (link_stepik.empty())
            action = ask_admin;
        else
            out.link = link_stepik;
    }
    if (current_stage == stage::not_enrolled || current_stage == stage::left_course)
        out.link = stepik_course_link(trail.course.id);
    if (current_stage == stage::teaches && trail.may_open_own)
        out.link = "/admin/students/" + base::to_string(*trail.student.user_id) + "#course-" +
                   std::to_string(trail.course.id);
    if (current_stage == stage::not_connected)
        out.link = connect_stepik_path;
    if (current_stage == stage::purchase_required)
        out.link = purchase_link(trail);
    if (current_stage == stage::tasks_not_open || current_stage == stage::tasks_closed)
        add_stepik_date(tr, trail, current_stage, day, args);
    next_task task;
    if (current_stage == stage::steps_missing || current_stage == stage::waiting_for_review) {
        task = next_task_of(trail);
        out.link = stepik_step_url(trail.lesson.id, task.step.position);
        if (task.step.position)
            args.emplace_back("step", std::to_string(*task.step.position));
        else if (current_stage == stage::steps_missing)
            action = solve_tasks;
    }
    out.sentence = tr.text(sentence, args);
    if (current_stage == stage::steps_missing && task.has_caveat())
        out.sentence += " " + caveat_text(tr, task);
    if (current_stage == stage::open && trail.is_entitlement_only() && !trail.entitlement->cause.empty())
        out.sentence = tr.text(msg("The video for “{lesson}” is unlocked ({cause})."),
            {{"lesson", trail.lesson.name()}, {"cause", tr.text(trail.entitlement->cause)}});
    if (current_stage == stage::open && trail.decision && trail.decision->message_to_student)
        out.sentence += " " + *trail.decision->message_to_student;
    if (trail.closure && trail.closure->message_to_student)
        out.sentence += " " + *trail.closure->message_to_student;
    out.sentence = with_unlock_date(out.sentence, unlock_date_note(tr, trail), current_stage);
    if (!trail.closure && trail.verdict.has_lost_access)
        out.sentence = tr.text(msg("Your access has ended.")) + " " + out.sentence;
    out.action = tr.text(action, args);
    return out;
}

} // namespace

access_explanation explain_access(const texts::localizer& tr, const access_trail& trail, stage current_stage,
    const day_formatter& day, std::string_view link_stepik)
{
    if (!needs_renewal(trail, current_stage))
        return explain_stage(tr, trail, current_stage, day, link_stepik);
    auto out = explain_expired_access(tr, *trail.expired);
    out.link = purchase_link(trail);
    return out;
}

access_explanation explain_expired_access(const texts::localizer& tr, const expired_access& expired)
{
    auto sentence =
        tr.text(msg("Your access expired on {date}."), {{"date", tr.format_day(expired.expired_at)}});
    if (expired.offer_path.empty())
        return {std::move(sentence), ""};
    return {
        std::move(sentence), tr.text(expired.was_bought ? msg("Buy again") : msg("Buy")), expired.offer_path};
}

std::string unlock_date_note(const texts::localizer& tr, const access_trail& trail)
{
    const auto& verdict = trail.verdict;
    if (!verdict.not_before || verdict.reason == reason::scheduled || trail.course.archived_at)
        return {};
    return tr.text(
        msg("The video will not unlock before {time}."), {{"time", format_unlock_date(tr, trail)}});
}

access_explanation explain_no_courses(
    const texts::localizer& tr, const trail_student& student, std::string_view link_stepik)
{
    if (!student.unchecked_courses.empty() &&
        (link_stepik.empty() || !student.stepik_user_id || student.courses_to_connect.empty()))
        return {tr.text(msg("Checking your progress on Stepik…")), ""};
    if (!link_stepik.empty() && (!student.stepik_user_id || !student.courses_to_connect.empty()))
        return {tr.text(msg("Connect Stepik once so we can see which lessons you have passed.")),
            tr.text(msg("Connect Stepik")), std::string(link_stepik)};
    if (!student.stepik_user_id)
        return {tr.text(msg("Your Stepik account is not linked, so we cannot see your courses.")),
            tr.text(ask_admin)};
    const auto sentence = tr.text(msg("You are not enrolled in any of our courses on Stepik yet."));
    if (link_stepik.empty())
        return {sentence,
            tr.text(msg(
                "Enroll in your course on Stepik with your linked account. The course will appear here within minutes."))};
    return {sentence, tr.text(msg("I use a different Stepik account")), "/profile/identities#method-stepik"};
}

access_explanation explain_closure(
    const texts::localizer& tr, const course& course, const course_closure& closure)
{
    access_trail trail;
    trail.course = course;
    trail.closure = closure;
    return explain_access(tr, trail, stage::course_closed);
}

std::string access_expiry_text(const texts::localizer& tr, const course& course)
{
    constexpr std::chrono::days near{7}; // the same period as the notification about the end of access
    if (!course.access_until || *course.access_until - tr.now() > near)
        return {};
    return tr.text(course.has_ended(tr.now()) ? msg("Video access expired on {date}")
                                              : msg("Videos available until {date}"),
        {{"date", course.has_ended(tr.now()) ? tr.format_day(*course.access_until)
                                             : tr.format_last_day(*course.access_until)}});
}

} // namespace coursegate::courses
