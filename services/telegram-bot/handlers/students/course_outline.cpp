#include "handlers/students/course_outline.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/lesson_successor.hpp"
#include "coursegate/courses/video_view.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using courses::display_state;
using texts::msg;

outlined_lesson to_outlined_lesson(const courses::visible_lesson& lesson)
{
    outlined_lesson out;
    out.id = lesson.trail.lesson.id;
    out.title = lesson.trail.lesson.name();
    out.state = lesson.state;
    out.lacks_video = lesson.stage == courses::stage::no_video;
    out.is_passed = lesson.trail.progress && lesson.trail.progress->passed;
    if (lesson.state == display_state::open)
        for (const auto& g : lesson.trail.grants)
            out.opened_at = std::max(out.opened_at, g.confirmed_at);
    return out;
}

std::string module_title(const courses::lesson& lesson)
{
    return lesson.module_title.empty() ? std::to_string(lesson.module_id) : lesson.module_title;
}

} // namespace

std::string_view lesson_icon(const outlined_lesson& lesson)
{
    switch (lesson.state) {
    case display_state::open:
        return lesson.is_passed ? "✅" : "🔓";
    case display_state::unlocking:
        return "⏳";
    case display_state::locked:
        break;
    }
    return lesson.lacks_video ? "▫️" : "🔒";
}

const outlined_module* outline::find_module(std::int64_t id) const
{
    const auto found = std::find_if(modules.begin(), modules.end(),
        [&](const outlined_module& course_module) { return course_module.id == id; });
    return found == modules.end() ? nullptr : &*found;
}

lesson_card build_lesson_card(const texts::localizer& localizer, const courses::visible_lesson& lesson)
{
    lesson_card out;
    out.course_id = lesson.trail.course.id;
    out.course_title = lesson.trail.course.name();
    out.module_id = lesson.trail.lesson.module_id;
    out.module_title = module_title(lesson.trail.lesson);
    out.lesson = to_outlined_lesson(lesson);
    out.parts = lesson.trail.media;
    auto explanation = courses::explain_access(
        localizer, lesson.trail, lesson.stage,
        [&](base::time_point day) { return localizer.format_day(day); }, courses::connect_stepik_path);
    out.sentence = std::move(explanation.sentence);
    out.date_note = courses::unlock_date_note(localizer, lesson.trail);
    // Only a locked lesson has an action: an unlocked lesson has buttons, and a lesson being unlocked needs nothing.
    if (lesson.state == display_state::locked) {
        out.action = std::move(explanation.action);
        // Staff get no link here: they open lessons for themselves on a page of the site, reached from the
        // lesson's page.
        if (lesson.stage != courses::stage::teaches)
            out.link = std::move(explanation.link).value_or("");
        out.to_author = explanation.to_author;
    }
    return out;
}

outline build_outline(const texts::localizer& localizer, const courses::student_snapshot& snapshot,
    const courses::student_course& course)
{
    outline out;
    out.course_id = course.course.id;
    out.title = course.course.name();
    out.expiry_text = courses::access_expiry_text(localizer, course);
    out.stepik_benefit = courses::stepik_benefit_text(localizer, course);
    out.certificate = courses::make_certificate_view(localizer, course.certificate);
    courses::for_each_lesson(snapshot, course, [&](const courses::visible_lesson& lesson) {
        const auto& lesson_info = lesson.trail.lesson;
        if (out.modules.empty() || out.modules.back().id != lesson_info.module_id) {
            auto& m = out.modules.emplace_back();
            m.id = lesson_info.module_id;
            m.title = module_title(lesson_info);
        }
        auto& m = out.modules.back();
        m.lessons.push_back(to_outlined_lesson(lesson));
        m.progress.add(lesson);
        out.progress.add(lesson);
    });
    return out;
}

std::optional<lesson_card> build_lesson_card(const texts::localizer& localizer,
    const courses::student_snapshot& snapshot, const courses::student_course& course, std::int64_t lesson_id)
{
    std::optional<lesson_card> out;
    if (!course.syllabus->index_by_lesson.contains(lesson_id))
        return out;
    const auto shown_id = courses::lesson_or_successor(*course.syllabus, lesson_id);
    std::int64_t module_id = 0;
    std::size_t position = 0;
    courses::for_each_lesson(snapshot, course, [&](const courses::visible_lesson& lesson) {
        position = lesson.trail.lesson.module_id == module_id ? position + 1 : 0;
        module_id = lesson.trail.lesson.module_id;
        if (lesson.trail.lesson.id != shown_id)
            return;
        out = build_lesson_card(localizer, lesson);
        out->position = position;
    });
    return out;
}

} // namespace coursegate::telegram_bot
