#include "coursegate/courses/dashboard_view.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/task_state.hpp"

#include <algorithm>
#include <array>

namespace coursegate::courses {
namespace {

using texts::msg;

bool is_just_earned(const access_trail& trail)
{
    return recently_unlocked_at(trail) && trail.progress && trail.progress->passed &&
           !trail.is_entitlement_only();
}

int task_count_of(const access_trail& trail)
{
    return trail.progress ? trail.progress->steps_total : trail.lesson.gradable_steps;
}

std::string solved_tasks_text(const texts::localizer& tr, int solved, int total)
{
    if (total == 0)
        return {};
    return tr.plural(msg("Solved {passed} of {n} task"), msg("Solved {passed} of {n} tasks"), total,
        {{"passed", tr.number(solved)}});
}

class dashboard_builder
{
public:
    dashboard_builder(
        const texts::localizer& tr, const student_snapshot& snapshot, std::string_view link_stepik)
        : tr_(tr), snapshot_(snapshot), link_stepik_(link_stepik)
    {
        for (const auto l : {display_state::open, display_state::unlocking, display_state::locked})
            state_labels_[static_cast<std::size_t>(l)] = text(state_label_of(l));
        solve_ = text(msg("Solve on Stepik"));
    }

    dashboard_view build() const
    {
        dashboard_view out;
        for (const auto& c : snapshot_.courses)
            out.courses.push_back(build_course(c, out));
        std::ranges::stable_sort(out.courses, comes_before, &course_view::next);
        if (out.courses.empty()) {
            auto explanation = explain_no_courses(tr_, snapshot_.student, link_stepik_);
            out.sentence = std::move(explanation.sentence);
            out.action = std::move(explanation.action);
            out.link = explanation.link.value_or("");
            out.in_progress = !snapshot_.student.unchecked_courses.empty();
            out.can_find_courses = snapshot_.student.stepik_user_id && !can_connect();
        }
        else if (const auto& card = out.courses.front().card)
            out.next = card->lesson;
        out.may_miss_courses =
            !out.courses.empty() && can_connect() &&
            std::ranges::none_of(snapshot_.courses, [&](const student_course& c) { return must_connect(c); });
        return out;
    }

    course_view build(const student_course& studied) const
    {
        dashboard_view alone;
        return build_course(studied, alone);
    }

private:
    std::string card_label(next_action::kind type, const lesson_view& lesson) const
    {
        if (type == next_action::kind::catch_up)
            return text(msg("You have not watched this video yet"));
        if (type == next_action::kind::unlocking)
            return text(msg("Unlocking video…"));
        if (lesson.state == display_state::open)
            return lesson.action;
        if (lesson.short_sentence.empty())
            return lesson.sentence;
        if (type == next_action::kind::buy)
            return lesson.short_sentence;
        const auto solved = solved_tasks_text(tr_, lesson.solved, lesson.tasks);
        return lesson.date_note.empty() ? solved : solved + ". " + lesson.date_note;
    }

    // The outline opens at the first locked lesson, or else at the card's.
    void add_card(const next_action_chooser& chooser, course_view& out) const
    {
        out.next = chooser.result();
        const auto here =
            chooser.first_locked_lesson() != 0 ? chooser.first_locked_lesson() : out.next.lesson_id;
        for (auto& section : out.modules)
            for (auto& lesson : section.lessons) {
                if (lesson.lesson_id == out.next.lesson_id)
                    out.card = next_step_card{lesson, card_label(out.next.type, lesson)};
                section.expanded |= lesson.lesson_id == here;
                lesson.expanded = lesson.lesson_id == here && out.next.lesson_id != 0 &&
                                  here != out.next.lesson_id && lesson.task_count.empty();
            }
    }

    bool can_connect() const
    {
        return !link_stepik_.empty() && !snapshot_.student.courses_to_connect.empty();
    }
    bool must_connect(const student_course& studied) const
    {
        return snapshot_.student.must_connect_for(studied.course.id);
    }

    course_view build_course(const student_course& studied, dashboard_view& dashboard) const
    {
        course_view out;
        out.course_id = studied.course.id;
        out.title = studied.course.name();
        out.end = access_expiry_text(tr_, studied);
        out.cover = studied.syllabus->cover;
        out.certificate = make_certificate_view(tr_, studied.certificate);
        out.last_synced_text = last_sync_text(studied);
        out.last_read_at = studied.enrollment ? studied.enrollment->last_read_at : std::nullopt;
        const auto waits = snapshot_.estimates.find(studied.course.id);
        // Stepik keeps no results for a teacher, so there is nothing to refresh.
        const bool teaches = studied.enrollment && studied.enrollment->is_teacher;
        if (studied.course.state == course_state::connected) {
            out.can_refresh_progress = snapshot_.student.stepik_user_id.has_value() && !teaches &&
                                       !must_connect(studied) && waits == snapshot_.estimates.end();
            if (waits != snapshot_.estimates.end())
                out.check = sync_wait_text(waits->second);
            else if (!teaches && !must_connect(studied))
                out.check = sync_result_text(studied);
            dashboard.in_progress = dashboard.in_progress || waits != snapshot_.estimates.end();
        }

        next_action_chooser chooser(studied, snapshot_.now);
        for_each_lesson(snapshot_, studied, [&](const visible_lesson& lesson) {
            const auto& about = lesson.trail.lesson;
            if (out.modules.empty() || out.modules.back().module_id != about.module_id)
                out.modules.push_back(begin_module(studied, about));
            auto& section = out.modules.back();
            section.lessons.push_back(build_lesson_view(lesson));
            chooser.add(lesson);
            section.progress.add(lesson);
            out.progress.add(lesson);
            section.lessons.back().number = about.is_removed ? 0 : static_cast<int>(out.progress.lessons);
            dashboard.in_progress = dashboard.in_progress || lesson.state == display_state::unlocking;
        });
        add_card(chooser, out);
        for (auto& m : out.modules) {
            m.progress.label = m.progress.summary(tr_);
            m.progress.count = m.progress.short_count_text(tr_);
        }
        out.progress.count = out.progress.count_text(tr_);
        if (!out.modules.empty())
            out.progress.label = out.progress.summary(tr_);
        add_stepik_benefit(studied, out);
        out.lapse = make_expired_access_view(tr_, studied);
        return out;
    }

    void add_stepik_benefit(const student_course& studied, course_view& out) const
    {
        // The card of a locked lesson already says what to do.
        if (studied.enrollment || studied.course.archived_at ||
            snapshot_.student.is_unchecked(studied.course.id) ||
            (out.card && out.card->lesson.state == display_state::locked))
            return;
        const bool is_linked = snapshot_.student.stepik_user_id && !must_connect(studied);
        if (!is_linked && link_stepik_.empty())
            return;
        out.stepik_benefit = stepik_benefit_text(tr_, studied);
        out.stepik_action = text(is_linked ? msg("Enroll on Stepik") : msg("Connect Stepik"));
        out.stepik_link = is_linked ? stepik_course_link(studied.course.id)
                                    : std::string(must_connect(studied) ? connect_stepik_path : link_stepik_);
    }

    static module_view begin_module(const student_course& studied, const courses::lesson& first)
    {
        module_view out;
        const auto is_inside = [&](const auto& l) { return l.lesson.module_id == first.module_id; };
        out.lessons.reserve(
            static_cast<std::size_t>(std::ranges::count_if(studied.syllabus->lessons, is_inside)));
        out.module_id = first.module_id;
        out.title = first.module_title.empty() ? std::to_string(first.module_id) : first.module_title;
        return out;
    }

    lesson_view build_lesson_view(const visible_lesson& lesson) const
    {
        const auto& trail = lesson.trail;
        auto explanation = explain_access(
            tr_, trail, lesson.stage, [this](base::time_point day) { return tr_.format_day(day); },
            link_stepik_);
        lesson_view out;
        out.course_id = trail.course.id;
        out.lesson_id = trail.lesson.id;
        out.title = trail.lesson.name();
        out.path = lesson_path(trail);
        out.state = lesson.state;
        out.icon = icon_of(lesson.stage);
        out.state_label = lesson.stage == stage::no_video || lesson.stage == stage::video_unavailable
                              ? text(state_label_of(lesson.stage))
                              : state_labels_[static_cast<std::size_t>(lesson.state)];
        out.sentence = std::move(explanation.sentence);
        out.video = make_video_view(trail, lesson.state == display_state::open);
        out.solved = trail.progress ? trail.progress->steps_passed : 0;
        out.tasks = task_count_of(trail);
        out.is_done = trail.progress && trail.progress->passed;
        out.has_extra_message = lesson.state == display_state::open && has_extra_message(trail);
        if (lesson.state == display_state::open)
            out.action = is_just_earned(trail) ? text(msg("Just unlocked")) : "";
        else if (!lesson.unlocks_with_previous) {
            out.action = std::move(explanation.action);
            out.link = std::move(explanation.link).value_or("");
            out.to_author = explanation.to_author;
        }
        if (lesson.stage == stage::steps_missing) {
            if (!next_task_of(trail).has_caveat())
                out.short_sentence =
                    text(msg("Solve all tasks to unlock the video: {passed} of {total} so far."),
                        {{"passed", tr_.number(out.solved)}, {"total", tr_.number(out.tasks)}});
            out.button = solve_;
            out.task_count = plural(msg("{passed} of {n} task"), msg("{passed} of {n} tasks"), out.tasks,
                {{"passed", tr_.number(out.solved)}});
        }
        if (out.to_author && trail.course.contact.empty() && lesson.stage != stage::no_code)
            out.button = text(msg("Contact the author"));
        if (lesson.stage == stage::purchase_required && !needs_renewal(trail, lesson.stage))
            out.short_sentence = text(msg("Buy to unlock the video."));
        if (trail.verdict.not_before && !trail.course.archived_at)
            add_unlock_date(trail, out);
        return out;
    }

    void add_unlock_date(const access_trail& trail, lesson_view& out) const
    {
        out.not_before = trail.verdict.not_before;
        if (!trail.media.empty())
            out.unlock_day = text(msg("from {date}"), {{"date", tr_.format_day(*out.not_before)}});
        out.date_note = unlock_date_note(tr_, trail);
        if (!out.short_sentence.empty() && !out.date_note.empty())
            out.short_sentence += " " + out.date_note;
    }

    // If several of the student's courses contain the lesson, the path also names the course.
    std::string lesson_path(const access_trail& trail) const
    {
        const auto has_it = [&](const student_course& c) {
            return c.course.id != trail.course.id && c.syllabus->index_by_lesson.contains(trail.lesson.id);
        };
        auto out = "/lessons/" + std::to_string(trail.lesson.id);
        if (std::any_of(snapshot_.courses.begin(), snapshot_.courses.end(), has_it))
            out += "?course=" + std::to_string(trail.course.id);
        return out;
    }

    std::string last_sync_text(const student_course& studied) const
    {
        if (studied.course.archived_at)
            return text(msg("This course is archived, so your progress is no longer synced."));
        if (studied.course.state == course_state::paused)
            return text(msg("The author has paused this course. Your progress will sync when it resumes."));
        if (!snapshot_.student.stepik_user_id || (!studied.enrollment && must_connect(studied)))
            return {};
        if (studied.enrollment && studied.enrollment->is_teacher)
            return {};
        if (!studied.enrollment || studied.enrollment->left_at)
            return !studied.entitlements.empty() || snapshot_.student.is_unchecked(studied.course.id)
                       ? std::string()
                       : text(msg("You are not enrolled in this course on Stepik."));
        if (!studied.enrollment->last_read_at)
            return text(msg("Your progress has not synced from Stepik yet."));
        const auto time_ago = tr_.time_ago(*studied.enrollment->last_read_at);
        return studied.reading && studied.reading->ok
                   ? text(msg("Progress synced {when}."), {{"when", time_ago}})
                   : text(msg("Stepik is currently unavailable. Your progress was last synced {when}."),
                         {{"when", time_ago}});
    }

    std::string sync_wait_text(const sync_estimate& estimate) const
    {
        return estimate.seconds
                   ? plural(msg("Refreshing your progress. About {n} second left."),
                         msg("Refreshing your progress. About {n} seconds left."), *estimate.seconds)
                   : text(msg("Your progress will sync as soon as Stepik is available again."));
    }

    std::string sync_result_text(const student_course& studied) const
    {
        if (!studied.last_check || !studied.last_check->state.finished_at)
            return {};
        switch (studied.last_check->state.outcome.value_or(events::sync_outcome::failed)) {
        case events::sync_outcome::checked:
            return text(
                msg("Checked {when}."), {{"when", tr_.time_ago(*studied.last_check->state.finished_at)}});
        case events::sync_outcome::cooldown:
            return text(msg("Your progress was just refreshed. Try again in a moment."));
        case events::sync_outcome::not_enrolled:
            return text(msg("You are not enrolled in this course on Stepik."));
        case events::sync_outcome::failed:
            break;
        }
        if (studied.enrollment && studied.enrollment->last_read_at > studied.last_check->state.finished_at)
            return {}; // a later poll has succeeded
        return text(msg("Stepik did not respond. Try again in a minute."));
    }

    std::string text(std::string_view msgid, const texts::values& args = {}) const
    {
        return tr_.text(msgid, args);
    }
    std::string plural(std::string_view singular, std::string_view many, std::int64_t count,
        const texts::values& args = {}) const
    {
        return tr_.plural(singular, many, count, args);
    }

    const texts::localizer& tr_;
    const student_snapshot& snapshot_;
    std::string_view link_stepik_;
    std::array<std::string, 3> state_labels_; // indexed by display_state
    std::string solve_;
};

} // namespace

std::optional<expired_access_view> make_expired_access_view(
    const texts::localizer& tr, const student_course& studied)
{
    if (studied.closure) {
        auto explanation = explain_closure(tr, studied.course, *studied.closure);
        if (studied.course.contact.empty())
            explanation.action = tr.text(msg("Contact the author"));
        return expired_access_view{
            std::move(explanation.sentence), std::move(explanation.action), explanation.link.value_or("")};
    }
    const auto expired = find_expired_access(studied, tr.now());
    if (!expired)
        return std::nullopt;
    auto explanation = explain_expired_access(tr, *expired);
    return expired_access_view{
        std::move(explanation.sentence), std::move(explanation.action), explanation.link.value_or("")};
}

bool has_extra_message(const access_trail& trail)
{
    return (trail.decision && trail.decision->message_to_student) ||
           std::any_of(trail.grants.begin(), trail.grants.end(),
               [](const trail_grant& g) { return g.has_no_devices; });
}

std::string task_progress_text(const texts::localizer& tr, const access_trail& trail)
{
    return solved_tasks_text(tr, trail.progress ? trail.progress->steps_passed : 0, task_count_of(trail));
}

dashboard_view make_dashboard_view(
    const texts::localizer& tr, const student_snapshot& snapshot, std::string_view link_stepik)
{
    return dashboard_builder(tr, snapshot, link_stepik).build();
}

course_view make_course_view(
    const texts::localizer& tr, const student_snapshot& snapshot, const student_course& studied)
{
    return dashboard_builder(tr, snapshot, {}).build(studied);
}

} // namespace coursegate::courses
