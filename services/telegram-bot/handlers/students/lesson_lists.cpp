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
using texts::say;

struct video_entry
{
    std::int64_t course_id = 0;
    outlined_lesson lesson;
};

// The newest first.
std::vector<video_entry> list_unlocked_videos(const update_context& update, const visible_courses& s)
{
    std::vector<video_entry> out;
    for (const auto* c : s.courses_of(update.bot))
        for (auto& m : build_outline(update.tr, s.view, *c).modules)
            for (auto& l : m.lessons)
                if (l.state == display_state::open)
                    out.push_back({c->course.id, std::move(l)});
    std::stable_sort(out.begin(), out.end(),
        [](const video_entry& a, const video_entry& b) { return a.lesson.opened_at > b.lesson.opened_at; });
    return out;
}

// Lessons that are locked for the same reason; the first represents them all.
struct lock_reason
{
    courses::stage at;
    std::string written; // the text for the student from a manual decision
    bool has_date = false;
    lesson_card first;
    std::int64_t others = 0;
};

std::vector<lock_reason> group_lock_reasons(
    const update_context& update, const visible_courses& s, const courses::student_course& c)
{
    std::vector<lock_reason> out;
    courses::for_each_lesson(s.view, c, [&](const courses::visible_lesson& lesson) {
        if (lesson.seen == display_state::open)
            return;
        const auto written =
            lesson.trail.decision ? lesson.trail.decision->message_to_student.value_or("") : std::string();
        const bool has_date = lesson.trail.current_verdict.not_before.has_value();
        const auto same = std::find_if(out.begin(), out.end(), [&](const lock_reason& r) {
            return r.at == lesson.at && r.written == written && r.has_date == has_date &&
                   r.first.lesson.state == lesson.seen;
        });
        if (same != out.end())
            ++same->others;
        else
            out.push_back({lesson.at, written, has_date, build_lesson_card(update.tr, lesson)});
    });
    // First the lessons that the student can act on, then those being unlocked.
    std::stable_sort(out.begin(), out.end(), [](const lock_reason& a, const lock_reason& b) {
        const auto rank = [](const lock_reason& r) {
            return !r.first.link.empty() && !r.first.to_author        ? 0
                   : r.first.lesson.state == display_state::unlocking ? 1
                                                                      : 2;
        };
        return rank(a) < rank(b);
    });
    return out;
}

std::string lock_reason_text(const update_context& update, const lock_reason& r)
{
    auto out = "\n\n" + std::string(lesson_icon(r.first.lesson)) + " " + escape_html(r.first.sentence);
    if (!r.first.action.empty())
        out += "\n👉 " + next_action_text(r.first);
    if (r.others > 0)
        out += "\n<i>" +
               escape_html(update.tr.plural(say("{n} more lesson is locked for the same reason."),
                   say("{n} more lessons are locked for the same reason."), r.others)) +
               "</i>";
    return out;
}

std::string no_unlocked_videos_text(const update_context& update, const visible_courses& s)
{
    std::string out;
    for (const auto* c : s.courses_of(update.bot))
        if (c->closure)
            out += (out.empty() ? "" : "\n") +
                   escape_html(courses::explain_closure(update.tr, c->course, *c->closure).sentence);
        else if (const auto since = courses::access_expired_at(*c, update.tr.now()))
            out += (out.empty() ? "" : "\n") +
                   translate_html(update.tr, say("Access to the videos in “{course}” expired on {date}."),
                       {{"course", c->course.name()}, {"date", update.tr.format_day(*since)}});
    return !out.empty()
               ? out
               : translate_html(update.tr,
                     say("No videos are unlocked yet. Pass a lesson on Stepik to unlock its video."));
}

// For a person without known progress: the menu explains why and shows the courses.
async::task<response> no_progress_reply(
    bot_context& ctx, const update_context& update, const visible_courses& s)
{
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    co_return response::edit_or_send(update, main_menu(ctx, update, s));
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
        translate_html(update.tr, say("I am a bot, but I can pass your message on to a person."))};
    unknown.rows.push_back({callback_button(update.tr.text(say("Help")), "help")});
    if (length > 100)
        co_return offer_to_send(update, response(std::move(unknown)));
    const auto s = co_await find_visible_courses(ctx, update);
    message out{"🔎 " + translate_html(update.tr, say("Lessons that match your message:"))};
    for (const auto* c : s.courses_of(update.bot))
        for (const auto& m : build_outline(update.tr, s.view, *c).modules)
            for (const auto& l : m.lessons)
                if (input::matches_search(l.title, update.update.text))
                    out.rows.push_back({callback_button(std::string(lesson_icon(l)) + " " + l.title,
                        make_callback_data("lesson", {c->course.id, l.id}))});
    if (out.rows.empty())
        co_return offer_to_send(update, response(std::move(unknown)));
    if (out.rows.size() > page_size) {
        out.rows.resize(page_size);
        out.html = "🔎 " + translate_html(update.tr,
                               say("These are the first matches. Add a word to narrow the search."));
    }
    out.rows.push_back({home_button(update)});
    co_return response(std::move(out));
}

async::task<response> show_my_videos(bot_context& ctx, const update_context& update)
{
    const auto s = co_await find_visible_courses(ctx, update);
    if (!s.is_own)
        co_return co_await no_progress_reply(ctx, update, s);
    const auto all = list_unlocked_videos(update, s);
    if (all.empty() && find_next_step(update.tr, s.view, s.courses_of(update.bot)).renewal)
        co_return response::edit_or_send(update, main_menu(ctx, update, s));
    message out;
    if (all.empty())
        out.html = no_unlocked_videos_text(update, s);
    else
        out.html = "🎬 <b>" +
                   escape_html(update.tr.plural(say("{n} video unlocked"), say("{n} videos unlocked"),
                       static_cast<std::int64_t>(all.size()))) +
                   "</b>\n" + translate_html(update.tr, say("Newest first."));
    const auto here = paginate(all.size(), callback_args(update.update.data).number_at(1));
    for (auto i = here.from; i < here.to; ++i)
        out.rows.push_back(
            {callback_button(std::string(lesson_icon(all[i].lesson)) + " " + all[i].lesson.title,
                make_callback_data("lesson", {all[i].course_id, all[i].lesson.id}))});
    if (auto pages = page_buttons(here, [](std::int64_t n) { return make_callback_data("my", {n}); });
        !pages.empty())
        out.rows.push_back(std::move(pages));
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

async::task<response> show_locked_lessons(bot_context& ctx, const update_context& update)
{
    const auto s = co_await find_visible_courses(ctx, update);
    if (!s.is_own)
        co_return co_await no_progress_reply(ctx, update, s);
    const auto all = s.courses_of(update.bot);
    message out;
    std::size_t left_out = 0;
    for (const auto* c : all) {
        auto heading = all.size() > 1 ? "\n\n📚 " + bold_title_html(c->course.name()) : std::string();
        for (const auto& r : group_lock_reasons(update, s, *c)) {
            const auto paragraph = heading + lock_reason_text(update, r);
            if (count_characters(out.html) + count_characters(paragraph) > max_message_length - 200) {
                ++left_out;
                continue;
            }
            out.html += paragraph;
            heading.clear();
            if (out.rows.size() < page_size)
                out.rows.push_back(
                    {callback_button(std::string(lesson_icon(r.first.lesson)) + " " + r.first.lesson.title,
                        make_callback_data("lesson", {r.first.course_id, r.first.lesson.id}))});
        }
    }
    out.html = out.html.empty()
                   ? "🎉 " + translate_html(update.tr, say("All videos are unlocked."))
                   : "<b>" + translate_html(update.tr, say("Lessons still locked")) + "</b>" + out.html;
    if (left_out > 0)
        out.html += "\n\n" + translate_html(update.tr, say("Open a lesson to see why it is locked."));
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

async::task<response> show_next_lesson(bot_context& ctx, const update_context& update)
{
    const auto s = co_await find_visible_courses(ctx, update);
    if (!s.is_own)
        co_return co_await no_progress_reply(ctx, update, s);
    const auto next = find_next_step(update.tr, s.view, s.courses_of(update.bot));
    if (next.lesson)
        co_return response::edit_or_send(update, lesson_card_message(ctx, update, s, *next.lesson));
    if (next.renewal)
        co_return response::edit_or_send(update, main_menu(ctx, update, s));
    const bool has_passed_all = std::ranges::all_of(s.courses_of(update.bot), [&](const auto* course) {
        const auto progress = build_outline(update.tr, s.view, *course).progress;
        return !progress.counts_videos && progress.passed == progress.passable;
    });
    message out;
    out.html =
        has_passed_all
            ? "🎉 " +
                  translate_html(update.tr,
                      say("You have passed all available lessons. See what is still locked and why: /why"))
            : translate_html(
                  update.tr, say("There is nothing to do right now. See what is locked and why: /why"));
    out.rows.push_back({home_button(update)});
    co_return response::edit_or_send(update, std::move(out));
}

} // namespace coursegate::telegram_bot
