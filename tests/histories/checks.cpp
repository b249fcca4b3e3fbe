#include "checks.hpp"

#include "coursegate/events/event.hpp"
#include "coursegate/events/grant_issued.hpp"
#include "coursegate/events/grant_revoked.hpp"
#include "identifiers.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::histories {
namespace {

std::string describe(const model& school, account_id account, lesson_name lesson, const std::string& video)
{
    std::string owner = "an earlier account";
    for (const auto& [name, id] : school.named)
        if (id == account)
            owner = word_of(name);
    return fmt::format("{} in {}, for {}", video, word_of(lesson), owner);
}

std::string describe(const model& school, const shown_video& shown)
{
    return describe(school, shown.account, shown.lesson, shown.video);
}

// A closure or the end of a course must hide a video even while the daemon is down. Any other reason hides it once the
// daemon has run, even if Boomstream is down.
void check_is_earned(const model& school, const shown_video& shown)
{
    if (school.is_daemon_running ? school.expect(shown.account, shown.lesson) == expectation::locked
                                 : school.is_shut_out(shown.account, course_of(shown.lesson)))
        throw failure{symptom::unearned_video_shown, describe(school, shown)};
}

// Such a lesson keeps its group's code, which will play the lesson's next video, too.
bool has_unlocked_lesson_without_video(const model& school)
{
    for (account_id account = 0; account < school.accounts.size(); ++account)
        for (const auto& [lesson, facts] : school.lessons)
            if (facts.parts.empty() && std::ranges::count(school.unlocks, lesson, &unlock::lesson) > 0 &&
                school.expect(account, lesson) != expectation::locked)
                return true;
    return false;
}

bool has_had_course(const model& school, account_id account, course_name course)
{
    return std::ranges::any_of(school.unlocks, [&](const unlock& reason) {
        return reason.account == account && course_of(reason.lesson) == course;
    });
}

// A course with a dead key may lose a shared buyer to the other course, but only for a student who is in both.
bool may_yield_to_working_key(
    const model& school, std::optional<course_name> dead_before, account_id account, lesson_name lesson)
{
    const auto other = course_of(lesson) == course_name::A ? course_name::B : course_name::A;
    return (school.dead_course == course_of(lesson) || dead_before == course_of(lesson)) &&
           has_had_course(school, account, other);
}

// A replaced video that is attached again belongs to its new place alone.
bool stops_replaced_video(const step& last, const std::string& video)
{
    const bool attaches = last.kind == action::attach_video || last.kind == action::replace_video;
    return last.kind == action::stop_replaced_video || (attaches && code_of(last.video) == video);
}

} // namespace

void checker::check_pages(const model& school, const step& last, const std::vector<shown_video>& shown)
{
    std::map<place, shown_video> by_place;
    for (const auto& video : shown) {
        check_is_earned(school, video);
        if (school.is_settled() && !announced_.contains({video.user, video.lesson}))
            throw failure{symptom::wrong_event, "no grant_issued for " + describe(school, video)};
        by_place[{video.account, video.lesson, video.part}] = video;
    }

    const auto played_before = std::exchange(playing_, {});
    // A key that is entered while the daemon is down counts as dead until the daemon has checked it.
    const auto dead_before = unchecked_course_;
    unchecked_course_ = school.is_daemon_running ? std::nullopt : dead_course_;
    if (school.is_daemon_running)
        dead_course_ = school.dead_course;
    const auto check_part = [&](const place& location, const video_part& part) {
        const auto& [account, lesson, number] = location;
        const auto name = [&] {
            return describe(school, get<0>(location), get<1>(location), code_of(part.video));
        };
        const auto found = by_place.find(location);
        const bool is_shown = found != by_place.end();
        const auto subscription =
            part.subscription.value_or(school.courses.at(course_of(lesson)).subscription);
        if (school.is_settled(course_of(lesson)) &&
            !(is_shown && found->second.video == code_of(part.video) &&
                found->second.subscription == word_of(subscription)))
            throw failure{symptom::earned_video_missing, name()};
        // Neither a replacement nor a change of subscription or code takes anything away, however long it takes.
        const auto before = played_before.find(location);
        if (!is_shown && before != played_before.end() && !stops_replaced_video(last, before->second) &&
            !may_yield_to_working_key(school, dead_before, account, lesson))
            throw failure{symptom::video_interrupted, name()};
        if (is_shown && (school.is_daemon_running || played_before.contains(location)))
            playing_[location] = found->second.video;
    };
    for (account_id account = 0; account < school.accounts.size(); ++account)
        for (const auto& [lesson, facts] : school.lessons)
            if (school.expect(account, lesson) == expectation::plays)
                for (const auto& [number, part] : facts.parts)
                    check_part({account, lesson, number}, part);
}

void checker::check_dead_key(const model& school, const step& last, const std::vector<shown_video>& shown,
    simulated_boomstream& boomstream)
{
    const auto before = std::exchange(shown_before_, shown);
    if (!school.dead_course || !school.is_settled() ||
        (last.kind != action::lock && last.kind != action::close_course))
        return;
    const auto is_of_working_course = [&](const shown_video& video) {
        return course_of(video.lesson) != school.dead_course;
    };
    for (const auto& video : before)
        if (is_of_working_course(video) && boomstream.plays(video.video, video.code) &&
            !has_unlocked_lesson_without_video(school) &&
            std::ranges::none_of(shown, [&](const shown_video& still) {
                return is_of_working_course(still) && still.code == video.code;
            }))
            throw failure{symptom::stray_code_works, "a dead key keeps " + describe(school, video)};
}

void checker::check_events(const std::vector<events::envelope>& published)
{
    for (const auto& event : published) {
        if (event.type == events::grant_revoked::type)
            issued_.erase(events::unwrap<events::grant_revoked>(event).value().grant_id);
        if (event.type != events::grant_issued::type)
            continue;
        const auto issued = events::unwrap<events::grant_issued>(event).value();
        announced_.emplace(issued.user_id, lesson_with_id(issued.lesson_id));
        if (!issued_.insert(issued.grant_id).second)
            throw failure{symptom::wrong_event, "a second grant_issued for one confirmation: " + event.data};
    }
}

void check_boomstream(
    const model& school, const std::vector<shown_video>& shown, simulated_boomstream& boomstream)
{
    // A later end reaches Boomstream only through the daemon. If Boomstream replaces codes, it ends the old one
    // before its response tells us of the new one.
    const bool may_lag = !school.is_daemon_running ||
                         (school.boomstream_outage && school.same_email == same_email_rule::replaced);
    for (const auto& video : shown)
        if (!may_lag && school.dead_course != course_of(video.lesson) && !video.awaits_call &&
            !boomstream.plays(video.video, video.code))
            throw failure{symptom::shown_code_refused, describe(school, video)};
    if (!school.is_settled() || school.dead_course) // A dead key deletes nothing.
        return;
    // A group's code plays all of its videos, so there only our pages keep the others locked.
    for (const auto& working : boomstream.working_codes())
        if (!(working.video.empty() && has_unlocked_lesson_without_video(school)) &&
            std::ranges::none_of(shown, [&](const shown_video& video) {
                return video.code == working.code && video.subscription == working.subscription &&
                       (working.video.empty() || video.video == working.video);
            }))
            throw failure{symptom::stray_code_works,
                fmt::format("no page gives out the code for {} in {}",
                    working.video.empty() ? "the group" : working.video, working.subscription)};
}

void check_health(const model& school, const std::vector<shown_video>& shown, const health_report& health)
{
    for (const auto course : health.unexplained)
        throw failure{
            symptom::waiting_unreported, "no problem explains the wait in course " + word_of(course)};
    if (!school.is_daemon_running) // Then the counts become stale, and no course is ready.
        return;
    for (account_id account = 0; account < school.accounts.size(); ++account)
        for (const auto& [lesson, facts] : school.lessons) {
            const auto expected = school.expect(account, lesson);
            const auto name = describe(school, account, lesson, "a video");
            const auto course = course_of(lesson);
            const auto& parts = facts.parts;
            // A dead key cannot check a replacement, so the former video stays.
            const auto playing = std::ranges::count_if(shown, [&, lesson = lesson](const shown_video& video) {
                return video.account == account && video.lesson == lesson &&
                       (video.video == code_of(parts.at(video.part).video) || school.dead_course == course);
            });
            const bool has_all = !parts.empty() && playing == std::ssize(parts);
            // In a pause, the documents do not say who still waits for a video that has been taken away.
            const bool may_wait_in_silence = parts.empty() && school.courses.at(course).is_paused;
            if (!health.waiting.contains({account, lesson})) {
                if (expected == expectation::plays && !has_all && !may_wait_in_silence)
                    throw failure{symptom::waiting_unreported, name};
            }
            else if (expected == expectation::locked || (has_all && school.is_settled(course)))
                throw failure{symptom::false_alarm, name};
        }
}

} // namespace coursegate::histories
