#include "handlers/students/next_step.hpp"

#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/play_button.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/menu.hpp"

#include "coursegate/courses/access_explanation.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {

using texts::msg;

next_step find_next_step(const texts::localizer& tr, const courses::student_snapshot& view,
    const std::vector<const courses::student_course*>& candidate_courses)
{
    if (!view.student.user_id)
        return {};
    next_step out{courses::choose_next_action(view, candidate_courses)};
    for (const auto& course : view.courses) {
        if (course.course.id != out.action.course_id)
            out.is_in_several_courses |= course.syllabus->index_by_lesson.contains(out.action.lesson_id);
        else if (out.action.type == courses::next_action::kind::renew)
            out.renewal = courses::make_expired_access_view(tr, course);
        else
            out.lesson = build_lesson_card(tr, view, course, out.action.lesson_id);
    }
    return out;
}

void add_next_step(
    message& out, const bot_context& ctx, const texts::localizer& tr, const next_step& next, bool is_group)
{
    if (next.renewal) {
        out.html += "\n\n" + escape_html(next.renewal->sentence);
        if (!ctx.site.empty())
            out.rows.push_back(
                {site_page_button(ctx, next.renewal->link, "🛒 " + next.renewal->action, is_group)});
    }
    if (!next.lesson)
        return;
    const auto& card = *next.lesson;
    if (next.action.type == courses::next_action::kind::closed) {
        if (!is_group) // the author's message is for the student alone
            out.html += "\n\n" + escape_html(card.sentence) + "\n👉 " + next_action_text(card);
        return;
    }
    out.html += "\n\n👉 " + translate_html(tr, msg("Next:")) + " " + bold_title_html(card.lesson.title);
    if (next.action.has_video() && !is_group) {
        out.rows.push_back({play_button(
            ctx, card.course_id, card.lesson.id, next.is_in_several_courses, "▶️ " + tr.text(msg("Watch")))});
        return;
    }
    constexpr std::string_view before_step = "/step/";
    const auto position = card.link.rfind(before_step);
    const bool is_waiting = next.action.type == courses::next_action::kind::wait ||
                            next.action.type == courses::next_action::kind::scheduled;
    const bool shows_sentence =
        is_waiting || (position == std::string::npos && (card.leads_to_site() || card.action.empty()));
    if (!is_waiting && position != std::string::npos)
        out.html += ", " + translate_html(tr, msg("step {step} on Stepik"),
                               {{"step", card.link.substr(position + before_step.size())}});
    else
        out.html += "\n" + escape_html(shows_sentence ? card.sentence : card.action);
    if (!shows_sentence && !card.date_note.empty())
        out.html += "\n" + escape_html(card.date_note);
    out.rows.push_back({callback_button(
        "👉 " + card.lesson.title, make_callback_data("lesson", {card.course_id, card.lesson.id}))});
}

void add_first_step(db::transaction& tx, const bot_context& ctx, const bot& app, const texts::localizer& tr,
    const base::uuid& user_id, message& out)
{
    visible_courses visible;
    visible.view = courses::read_student_snapshot(tx, user_id, /*with_home_items=*/true);
    message step;
    add_next_step(step, ctx, tr, find_next_step(tr, visible.view, visible.courses_of(app)));
    if (visible.view.courses.empty() && visible.view.home_items.empty() && !ctx.site.empty()) {
        const auto explanation =
            courses::explain_no_courses(tr, visible.view.student, courses::connect_stepik_path);
        step.html = "\n\n" + escape_html(explanation.sentence);
        // Unlike a message, the page updates itself when Stepik answers.
        step.rows.push_back({explanation.link ? site_page_button(ctx, *explanation.link, explanation.action)
                                              : all_videos_button(ctx, tr)});
    }
    out.html += step.html;
    out.rows.insert(out.rows.begin(), step.rows.begin(), step.rows.end());
}

} // namespace coursegate::telegram_bot
