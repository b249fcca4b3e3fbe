#include "coursegate/courses/words.hpp"

#include "coursegate/courses/contact.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace coursegate::courses {
namespace {

using texts::say;

constexpr auto solve_tasks = say("Solve the tasks of this lesson on Stepik.");
constexpr auto write_to_author = say("Write to the author of the course: {contact}");
constexpr auto ask_for_code = say("Ask the author of the course for a code: {contact}");
constexpr auto ask_admin = say("Ask an admin of the site to link your Stepik account.");

struct patterns
{
    std::string_view sentence, action;
};

constexpr patterns no_devices{
    say("The video of “{lesson}” is open, but it plays only on devices where you have watched it before: no further "
        "ones are left."),
    say("Watch on one of those, or ask the author of the course for new devices.")};

// NOLINTNEXTLINE(readability-function-size): this is a table.
patterns patterns_of(stage s, const trail& t)
{
    switch (s) {
    case stage::open:
        if (std::any_of(
                t.grants.begin(), t.grants.end(), [](const trail_grant& g) { return g.has_no_devices; }))
            return {no_devices.sentence, write_to_author};
        return {say("The video of “{lesson}” is open."), say("Open the lesson and watch.")};
    case stage::revoked:
        return {t.decision && t.decision->for_student
                    ? say("Access to the video of “{lesson}” was closed: {reason}")
                    : say("The video of “{lesson}” is closed."),
            write_to_author};
    case stage::access_ended:
        return {say("The videos of “{course}” have been closed since {date}."), write_to_author};
    case stage::no_video:
        return {say("“{lesson}” has no video yet."),
            say("Go on with the course: the video opens by itself as soon as the author adds it.")};
    case stage::no_subscription:
        return {say("The author has not finished setting up the video of “{lesson}”."),
            say("Wait: there is nothing you need to do, the author can see this.")};
    case stage::no_account:
        return {say("You are on Stepik but have no account with us yet, so there is nobody to open the "
                    "video for."),
            say("Sign up: everything you have already passed opens by itself.")};
    case stage::no_stepik_account:
        return {say("We do not know who you are on Stepik, so we can't see which lessons you passed."),
            say("Link Stepik in your profile.")};
    case stage::no_code:
        return {say("You have no Boomstream code yet, and the video can't open without one."), ask_for_code};
    case stage::course_paused:
        return {say("The author has paused “{course}”."),
            say("Wait: when the course goes on, what you passed opens by itself.")};
    case stage::not_enrolled:
        return {say("Stepik does not list you among the students of “{course}”."),
            say("Enrol in the course on Stepik with the account that is linked here.")};
    case stage::not_connected:
        return {
            t.enrolment
                ? say("We can't read your new results until you connect Stepik. Your open videos stay open.")
                : say("Connect Stepik once, so that we can see which lessons you have passed."),
            say("Connect Stepik")};
    case stage::left_course:
        return {say("You have left “{course}” on Stepik: what is open stays open, nothing new opens."),
            say("Enrol in the course again, and it goes on.")};
    case stage::teaches:
        return {say("You teach this course on Stepik, so it keeps no progress of yours."),
            t.may_open_own ? say("Open lessons for yourself.")
                           : say("Ask the author of the course to open lessons for you.")};
    case stage::stepik_unreadable:
        return {say("Your results on Stepik can't be read at the moment; the author can see this."),
            say("Wait: nothing you passed is lost, and it opens by itself.")};
    case stage::to_be_bought:
        return {say("Buy to open the video of “{lesson}”."), say("Buy")};
    case stage::steps_missing:
        if (!t.progress)
            return {say("The video opens when all tasks of “{lesson}” are solved."), solve_tasks};
        return {say("The video opens when all tasks of “{lesson}” are solved: {passed} of {total} so far."),
            say("Solve step {step} of this lesson on Stepik.")};
    case stage::waits_for_days:
        return {say("The video of “{lesson}” opens on {date}."), say("Wait until that day.")};
    case stage::waits_for_previous:
        return {say("The video of “{lesson}” opens together with “{previous}”."),
            say("Pass “{previous}” on Stepik.")};
    case stage::waits_for_author:
        return {say("The author opens the video of “{lesson}” in person."), write_to_author};
    case stage::cannot_be_passed:
        return {say("“{lesson}” has no tasks, so with its present rule the video does not open by itself."),
            write_to_author};
    case stage::not_in_course:
        return {say("“{lesson}” is no longer part of “{course}” on Stepik."),
            say("Go on with the next lesson of the course.")};
    case stage::wanted:
        if (t.is_given())
            return {say("The video of “{lesson}” is waiting in line to be opened."),
                say("Your videos open one after another, in the course's order. The lesson whose page you open goes first.")};
        if (t.provider && t.provider->is_paused)
            return {
                say("“{lesson}” counts as done. New videos are opened a little later today, because of work at "
                    "Boomstream."),
                say("Wait: yours opens by itself.")};
        if (t.provider && !t.provider->ok)
            return {say("“{lesson}” counts as done, but Boomstream does not answer at the moment; the "
                        "author can see this."),
                say("Wait: the video opens by itself when the connection is back.")};
        return {say("“{lesson}” counts as done, and its video is waiting in line to be opened."),
            say("Look again in a few minutes.")};
    case stage::asked:
        return {
            say("The video of “{lesson}” is being opened right now."), say("Reload the page in a minute.")};
    case stage::retrying:
        return {say("The video of “{lesson}” did not open at the first try; the next one is in {minutes} "
                    "min."),
            say("Wait: it is tried again by itself.")};
    case stage::needs_author:
        return {say("The video of “{lesson}” could not be opened, and the author has to put it right."),
            write_to_author};
    case stage::being_decided:
        return {say("Everything is there: the video of “{lesson}” is about to open."),
            say("Reload the page in a minute.")};
    }
    throw std::logic_error("courses: a stage without words");
}

// "12": minutes from now, at least 1. No clock time: the reader's zone is not known here.
std::string minutes_until(base::time_point now, base::time_point then)
{
    const auto left = std::chrono::ceil<std::chrono::minutes>(then - now).count();
    return std::to_string(std::max<std::int64_t>(1, left));
}

// The values for the {placeholders} of the sentence and the action.
texts::values values_of(const trail& t, stage s, const day_words& day)
{
    constexpr std::size_t usual_count = 6;
    texts::values out; // not from a list, which would copy the names again for each lesson of a page
    out.reserve(usual_count);
    out.emplace_back("lesson", t.lesson.name());
    out.emplace_back("course", t.course.name());
    if (t.decision && t.decision->for_student)
        out.emplace_back("reason", *t.decision->for_student);
    if (s == stage::retrying) {
        const auto failed = std::find_if(t.grants.begin(), t.grants.end(),
            [](const trail_grant& g) { return g.state == "failed" && g.next_try_at; });
        out.emplace_back("minutes", minutes_until(t.now, *failed->next_try_at));
    }
    if (const auto at = s == stage::access_ended ? t.course.access_until : opens_on(t))
        out.emplace_back("date", day ? day(*at) : base::to_iso8601(*at).substr(0, 10));
    if (s == stage::waits_for_previous)
        out.emplace_back("previous", t.previous->name());
    if (s == stage::steps_missing && t.progress) {
        out.emplace_back("passed", std::to_string(t.progress->steps_passed));
        out.emplace_back("total", std::to_string(t.progress->steps_total));
    }
    return out;
}

// The page that offers the lesson. The link names the lesson for the slice that reserves the course.
std::string way_in(const trail& t)
{
    const auto& path = t.course.reserved->path;
    return path.empty()
               ? path
               : path + (path.find('?') == path.npos ? "?" : "&") + "lesson=" + std::to_string(t.lesson.id);
}

// The wording fits bought, given and won access alike. The entitling slice may add a short cause.
std::string opened_for_you(const texts::voice& say_it, const entitlement& e)
{
    return e.cause.empty() ? say_it.text(say("Opened for you."))
                           : say_it.text(say("Opened for you: {cause}."), {{"cause", say_it.text(e.cause)}});
}

} // namespace

student_answer tell_student(
    const texts::voice& say_it, const trail& t, stage s, const day_words& day, std::string_view link_stepik)
{
    auto with = values_of(t, s, day);
    auto [sentence, action] = patterns_of(s, t);
    student_answer out;
    if (action == write_to_author || action == ask_for_code) {
        const auto author = contact_of(t.course);
        out.link = author.link;
        out.to_author = true;
        if (author.shown.empty())
            action = action == ask_for_code ? say("Ask the author of the course for a code.")
                                            : say("Write to the author of the course.");
        with.emplace_back("contact", author.shown);
    }
    if (s == stage::waits_for_previous)
        out.link = stepik_link(t.previous->id, {});
    if (s == stage::no_stepik_account) {
        if (link_stepik.empty())
            action = ask_admin;
        else
            out.link = link_stepik;
    }
    if (s == stage::not_enrolled || s == stage::left_course)
        out.link = stepik_course_link(t.course.id);
    if (s == stage::teaches && t.may_open_own)
        out.link = "/admin/students/" + base::to_string(*t.student.user_id) + "#course-" +
                   std::to_string(t.course.id);
    if (s == stage::not_connected)
        out.link = connect_stepik_path;
    if (s == stage::to_be_bought)
        out.link = way_in(t);
    if (s == stage::steps_missing) {
        std::optional<int> step;
        if (t.progress && !t.progress->missing.empty())
            step = t.progress->missing.front().position;
        if (step)
            with.emplace_back("step", std::to_string(*step));
        else
            action = solve_tasks;
        out.link = stepik_link(t.lesson.id, step);
    }
    out.sentence = say_it.text(sentence, with);
    if (s == stage::open && t.decision && t.decision->for_student)
        out.sentence += " " + *t.decision->for_student;
    if (s == stage::open && t.is_given())
        out.sentence += " " + opened_for_you(say_it, *t.entitlement);
    if (t.says.has_lapsed)
        out.sentence =
            say_it.text(say("The access that had been opened for you has ended.")) + " " + out.sentence;
    out.action = say_it.text(action, with);
    return out;
}

student_answer tell_no_devices(const texts::voice& say_it, std::string_view lesson)
{
    student_answer out;
    out.sentence = say_it.text(no_devices.sentence, {{"lesson", std::string(lesson)}});
    out.action = say_it.text(no_devices.action);
    return out;
}

std::string tell_end(const texts::voice& say_it, const course& c)
{
    constexpr std::chrono::days near{7}; // the same period as the notice about the end of access
    if (!c.access_until || *c.access_until - say_it.now() > near)
        return {};
    return say_it.text(
        c.has_ended(say_it.now()) ? say("Videos closed since {date}") : say("Videos open until {date}"),
        {{"date",
            c.has_ended(say_it.now()) ? say_it.day(*c.access_until) : say_it.last_day(*c.access_until)}});
}

} // namespace coursegate::courses
