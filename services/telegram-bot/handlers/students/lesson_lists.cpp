// /my, /why, /next and the search: the menu's facts, arranged by the student's question.
#include "domain/callback_data.hpp"
#include "domain/pagination.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/input/search.hpp"
#include "handlers/students/next_step.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using courses::display_state;
using texts::msg;

struct video_entry
{
    std::int64_t course_id = 0;
    outlined_lesson lesson;
};

// The newest first.
std::vector<video_entry> list_unlocked_videos(const update_context& update, const visible_courses& visible)
{
    std::vector<video_entry> out;
    for (const auto* course : visible.courses_of(update.bot))
        for (auto& m : build_outline(update.tr, visible.view, *course).modules)
            for (auto& l : m.lessons)
                if (l.state == display_state::open)
                    out.push_back({course->course.id, std::move(l)});
    std::stable_sort(out.begin(), out.end(),
        [](const video_entry& a, const video_entry& b) { return a.lesson.opened_at > b.lesson.opened_at; });
    return out;
}

// Lessons that are locked for the same reason; the first represents them all.
struct lock_reason
{
    courses::stage stage;
    std::string message_to_student; // the text for the student from a manual decision
    bool has_date = false;
    lesson_card first;
    std::int64_t other_lesson_count = 0;
};

std::vector<lock_reason> group_lock_reasons(
    const update_context& update, const visible_courses& visible, const courses::student_course& course)
{
    std::vector<lock_reason> out;
    courses::for_each_lesson(visible.view, course, [&](const courses::visible_lesson& lesson) {
        if (lesson.state == display_state::open)
            return;
        const auto message_to_student =
            lesson.trail.decision ? lesson.trail.decision->message_to_student.value_or("") : std::string();
        const bool has_date = lesson.trail.verdict.not_before.has_value();
        const auto same_reason = std::find_if(out.begin(), out.end(), [&](const lock_reason& reason) {
            return reason.stage == lesson.stage && reason.message_to_student == message_to_student &&
                   reason.has_date == has_date && reason.first.lesson.state == lesson.state;
        });
        if (same_reason != out.end())
            ++same_reason->other_lesson_count;
        else
            out.push_back({lesson.stage, message_to_student, has_date, build_lesson_card(update.tr, lesson)});
    });
    // First the lessons that the student can act on, then those being unlocked.
    std::stable_sort(out.begin(), out.end(), [](const lock_reason& left, const lock_reason& right) {
        const auto rank = [](const lock_reason& reason) {
            return !reason.first.link.empty() && !reason.first.to_author   ? 0
                   : reason.first.lesson.state == display_state::unlocking ? 1
                                                                           : 2;
        };
        return rank(left) < rank(right);
    });
    return out;
}

std::string lock_reason_text(const update_context& update, const lock_reason& reason)
{
    auto out =
        "\n\n" + std::string(lesson_icon(reason.first.lesson)) + " " + escape_html(reason.first.sentence);
    if (!reason.first.action.empty())
        out += "\n👉 " + next_action_text(reason.first);
    if (reason.other_lesson_count > 0)
        out += "\n<i>" +
               escape_html(update.tr.plural(msg("{n} more lesson is locked for the same reason."),
                   msg("{n} more lessons are locked for the same reason."), reason.other_lesson_count)) +
               "</i>";
    return out;
}

std::string no_unlocked_videos_text(const update_context& update, const visible_courses& visible)
{
    std::string out;
    for (const auto* course : visible.courses_of(update.bot))
        if (course->closure)
            out +=
                (out.empty() ? "" : "\n") +
                escape_html(courses::explain_closure(update.tr, course->course, *course->closure).sentence);
        else if (const auto since = courses::access_expired_at(*course, update.tr.now()))
            out += (out.empty() ? "" : "\n") +
                   translate_html(update.tr, msg("Access to the videos in “{course}” expired on {date}."),
                       {{"course", course->course.name()}, {"date", update.tr.format_day(*since)}});
    return !out.empty()
               ? out
               : translate_html(update.tr,
                     msg("No videos are unlocked yet. Pass a lesson on Stepik to unlock its video."));
}

// For a person without known progress: the menu explains why and shows the courses.
async::task<response> no_progress_reply(
    bot_context& ctx, const update_context& update, const visible_courses& visible)
{
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    co_return response::edit_or_send(update, main_menu(ctx, update, visible));
}

} // namespace

async::task<response> search_lessons(bot_context& ctx, const update_context& update)
{
    const auto length = count_characters(update.update.text);
    if (length < 3) // "ok" is a part of many titles
        co_return co_await show_help(ctx, update);
    if (!update.account)
        co_return offer_to_send(update, co_await show_link_options(ctx, update));
    message unknown{
        translate_html(update.tr, msg("I am a bot, but I can pass your message on to a person."))};
    unknown.rows.push_back({callback_button(update.tr.text(msg("Help")), "help")});
    if (length > 100)
        co_return offer_to_send(update, response(std::move(unknown)));
    const auto visible = co_await find_visible_courses(ctx, update);
    message out{"🔎 " + translate_html(update.tr, msg("Lessons that match your message:"))};
    for (const auto* course : visible.courses_of(update.bot))
        for (const auto& m : build_outline(update.tr, visible.view, *course).modules)
            for (const auto& lesson : m.lessons)
                if (input::matches_search(lesson.title, update.update.text))
                    out.rows.push_back({callback_button(std::string(lesson_icon(lesson)) + " " + lesson.title,
                        make_callback_data("lesson", {course->course.id, lesson.id}))});
    if (out.rows.empty())
        co_return offer_to_send(update, response(std::move(unknown)));
    if (out.rows.size() > page_size) {
        out.rows.resize(page_size);
        out.html = "🔎 " + translate_html(update.tr,
                               msg("These are the first matches. Add a word to narrow the search."));
    }
    out.rows.push_back({home_button(update)});
    co_return response(std::move(out));
}

async::task<response> show_my_videos(bot_context& ctx, const update_context& update)
{
    const auto visible = co_await find_visible_courses(ctx, update);
    if (!visible.is_own)
        co_return co_await no_progress_reply(ctx, update, visible);
    const auto videos = list_unlocked_videos(update, visible);
    if (videos.empty() && find_next_step(update.tr, visible.view, visible.courses_of(update.bot)).renewal)
        co_return response::edit_or_send(update, main_menu(ctx, update, visible));
    message out;
    if (videos.empty())
        out.html = no_unlocked_videos_text(update, visible);
    else
        out.html = "🎬 <b>" +
                   escape_html(update.tr.plural(msg("{n} video unlocked"), msg("{n} videos unlocked"),
                       static_cast<std::int64_t>(videos.size()))) +
                   "</b>\n" + translate_html(update.tr, msg("Newest first."));
    const auto current_page = paginate(videos.size(), callback_args(update.update.data).number_at(1));
    for (auto i = current_page.from; i < current_page.to; ++i)
        out.rows.push_back(
            {callback_button(std::string(lesson_icon(videos[i].lesson)) + " " + videos[i].lesson.title,
                make_callback_data("lesson", {videos[i].course_id, videos[i].lesson.id}))});
    if (auto pages = page_buttons(current_page, [](std::int64_t n) { return make_callback_data("my", {n}); });
        !pages.empty())
        out.rows.push_back(std::move(pages));
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

async::task<response> show_locked_lessons(bot_context& ctx, const update_context& update)
{
    const auto visible = co_await find_visible_courses(ctx, update);
    if (!visible.is_own)
        co_return co_await no_progress_reply(ctx, update, visible);
    const auto bot_courses = visible.courses_of(update.bot);
    message out;
    std::size_t omitted_count = 0;
    for (const auto* c : bot_courses) {
        auto heading = bot_courses.size() > 1 ? "\n\n📚 " + bold_title_html(c->course.name()) : std::string();
        for (const auto& reason : group_lock_reasons(update, visible, *c)) {
            const auto paragraph = heading + lock_reason_text(update, reason);
            if (count_characters(out.html) + count_characters(paragraph) > max_message_length - 200) {
                ++omitted_count;
                continue;
            }
            out.html += paragraph;
            heading.clear();
            if (out.rows.size() < page_size)
                out.rows.push_back({callback_button(
                    std::string(lesson_icon(reason.first.lesson)) + " " + reason.first.lesson.title,
                    make_callback_data("lesson", {reason.first.course_id, reason.first.lesson.id}))});
        }
    }
    out.html = out.html.empty()
                   ? "🎉 " + translate_html(update.tr, msg("All videos are unlocked."))
                   : "<b>" + translate_html(update.tr, msg("Lessons still locked")) + "</b>" + out.html;
    if (omitted_count > 0)
        out.html += "\n\n" + translate_html(update.tr, msg("Open a lesson to see why it is locked."));
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

async::task<response> show_next_lesson(bot_context& ctx, const update_context& update)
{
    const auto visible = co_await find_visible_courses(ctx, update);
    if (!visible.is_own)
        co_return co_await no_progress_reply(ctx, update, visible);
    const auto next = find_next_step(update.tr, visible.view, visible.courses_of(update.bot));
    if (next.lesson)
        co_return response::edit_or_send(update, lesson_card_message(ctx, update, visible, *next.lesson));
    if (next.renewal)
        co_return response::edit_or_send(update, main_menu(ctx, update, visible));
    const bool has_passed_all = std::ranges::all_of(visible.courses_of(update.bot), [&](const auto* course) {
        const auto progress = build_outline(update.tr, visible.view, *course).progress;
        return !progress.counts_videos && progress.passed == progress.passable;
    });
    message out;
    out.html =
        has_passed_all
            ? "🎉 " +
                  translate_html(update.tr,
                      msg("You have passed all available lessons. See what is still locked and why: /why"))
            : translate_html(
                  update.tr, msg("There is nothing to do right now. See what is locked and why: /why"));
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

} // namespace coursegate::telegram_bot
