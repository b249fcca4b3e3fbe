#include "coursegate/courses/progress.hpp"

#include "coursegate/courses/video_view.hpp"

#include <algorithm>

namespace coursegate::courses {

using texts::msg;

void progress_count::add(const visible_lesson& lesson)
{
    const auto& trail = lesson.trail;
    counts_videos = !trail.enrollment;
    lessons += trail.lesson.is_removed ? 0 : 1;
    open += lesson.state == display_state::open ? 1 : 0;
    const bool counts = counts_videos
                            ? !trail.media.empty() && !trail.lesson.is_removed
                            : counts_for_finishing(trail.lesson.gradable_steps, trail.lesson.is_removed);
    if (!counts)
        return;
    ++passable;
    if (counts_videos ? make_video_view(trail, /*is_open=*/false).is_watched
                      : trail.progress && trail.progress->passed)
        ++passed;
    if (trail.closure && trail.progress && trail.progress->passed &&
        trail.progress->earliest_passed_at > trail.closure->closed_at)
        has_passed_while_closed = true;
}

std::string progress_count::count_text(const texts::localizer& tr) const
{
    const auto count = [&](std::string_view singular, std::string_view many) {
        return tr.plural(singular, many, passable, {{"passed", tr.number(passed)}});
    };
    if (passable == lessons)
        return counts_videos
                   ? count(msg("Watched {passed} of {n} lesson"), msg("Watched {passed} of {n} lessons"))
                   : count(msg("Passed {passed} of {n} lesson"), msg("Passed {passed} of {n} lessons"));
    return counts_videos ? count(msg("Watched {passed} of {n} lesson with a video"),
                               msg("Watched {passed} of {n} lessons with videos"))
                         : count(msg("Passed {passed} of {n} lesson with tasks"),
                               msg("Passed {passed} of {n} lessons with tasks"));
}

std::string progress_count::short_count_text(const texts::localizer& tr) const
{
    const auto of_some =
        counts_videos ? msg("{passed} of {total} with videos") : msg("{passed} of {total} with tasks");
    return tr.text(passable == lessons ? msg("{passed} of {total}") : of_some,
        {{"passed", tr.number(passed)}, {"total", tr.number(passable)}});
}

std::string progress_count::summary(const texts::localizer& tr) const
{
    const auto unlocked = tr.plural(msg("{n} video unlocked"), msg("{n} videos unlocked"), open);
    return passable == 0 ? unlocked : count_text(tr) + " · " + unlocked;
}

std::string stepik_benefit_text(const texts::localizer& tr, const student_course& studied)
{
    const auto has_tasks = [](const auto& l) {
        return counts_for_finishing(l.lesson.gradable_steps, l.lesson.is_removed);
    };
    if (studied.enrollment || studied.entitlements.empty() ||
        std::ranges::none_of(studied.syllabus->lessons, has_tasks))
        return {};
    return tr.text(
        studied.certificate
            ? msg("Your progress counts watched videos. With Stepik, you can also solve tasks and earn the certificate.")
            : msg("Your progress counts watched videos. With Stepik, you can also solve tasks and have them checked."));
}

} // namespace coursegate::courses
