#include "coursegate/courses/progress.hpp"

#include "coursegate/courses/video_view.hpp"

#include <algorithm>

namespace coursegate::courses {

using texts::say;

void progress_count::add(const visible_lesson& l)
{
    const auto& t = l.t;
    counts_videos = !t.enrollment;
    open += l.seen == display_state::open ? 1 : 0;
    const bool counts = counts_videos ? !t.media.empty() && !t.lesson.is_removed
                                      : counts_for_finishing(t.lesson.gradable_steps, t.lesson.is_removed);
    if (!counts)
        return;
    ++passable;
    if (counts_videos ? make_video_view(t, false).is_watched : t.progress && t.progress->passed)
        ++passed;
}

std::string progress_count::summary(const texts::localizer& tr) const
{
    auto unlocked = tr.plural(say("{n} video unlocked"), say("{n} videos unlocked"), open);
    if (passable == 0)
        return unlocked;
    const texts::values done{{"passed", tr.number(passed)}};
    const auto count = counts_videos ? tr.plural(say("Watched {passed} of {n} lesson"),
                                           say("Watched {passed} of {n} lessons"), passable, done)
                                     : tr.plural(say("Passed {passed} of {n} lesson"),
                                           say("Passed {passed} of {n} lessons"), passable, done);
    return count + " · " + unlocked;
}

std::string stepik_benefit_text(const texts::localizer& tr, const student_course& c)
{
    const auto has_tasks = [](const auto& l) {
        return counts_for_finishing(l.lesson.gradable_steps, l.lesson.is_removed);
    };
    if (c.enrollment || c.entitlements.empty() || std::ranges::none_of(c.syllabus->lessons, has_tasks))
        return {};
    return tr.text(
        c.certificate
            ? say("Your progress counts watched videos. With Stepik, you can also solve tasks and earn the certificate.")
            : say("Your progress counts watched videos. With Stepik, you can also solve tasks and have them checked."));
}

} // namespace coursegate::courses
