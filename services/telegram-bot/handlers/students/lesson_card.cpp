// A lesson's card: its state, what to do, and the links to its videos.
#include "domain/callback_data.hpp"
#include "domain/pagination.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "storage/public_courses.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using courses::display_state;
using texts::say;

// The videos of an unlocked lesson, one button each; and the lesson's own page.
class lesson_links
{
public:
    lesson_links(
        const bot_context& ctx, const update_context& update, const visible_courses& s, const lesson_card& c)
        : ctx_(ctx), t_(update), site_(s.is_own ? ctx.site : std::string()), v_(update.tr), c_(c),
          is_own_(s.is_own), is_group_(update.update.is_group), in_app_(ctx.has_mini_app && !is_group_),
          id_(std::to_string(c.lesson.id)),
          which_(s.is_in_several_courses(c.lesson.id) ? "?course=" + std::to_string(c.course_id) : "")
    {}

    void append_button_rows(std::vector<std::vector<button>>& rows) const
    {
        const bool is_open = c_.lesson.state == display_state::open;
        if (is_open && !site_.empty())
            for (const auto& part : c_.parts)
                rows.push_back({watch_button(part)});
        // Telegram's buttons can't open a mail program, so an email address is in the text, where it can be tapped.
        if (c_.to_author && !c_.link.starts_with("mailto:")) {
            const auto label = "✉️ " + v_.text(say("Contact the author"));
            // Only a student of the course may name one of its lessons.
            const auto ask = make_callback_data("ask", {c_.course_id, is_own_ ? c_.lesson.id : 0});
            rows.push_back(
                {c_.link.starts_with('/') ? callback_button(label, ask) : url_button(label, c_.link)});
        }
        if (c_.link == courses::connect_stepik_path && !site_.empty()) // this button returns to the lesson
            rows.push_back({connect_stepik_button(t_, c_.lesson.id)});
        else if (c_.leads_to_site() && !site_.empty())
            rows.push_back({site_page_button(
                ctx_, c_.link, (c_.needs_stepik_link() ? "🔗 " : "🛒 ") + c_.action, is_group_)});
        std::vector<button> row;
        const bool is_on_stepik = !c_.link.empty() && !c_.to_author && !c_.leads_to_site();
        row.push_back(url_button(v_.text(say("View lesson on Stepik")),
            is_on_stepik ? c_.link : courses::stepik_step_url(c_.lesson.id, {})));
        // Without the Mini App, "watch" leads there already.
        if (!site_.empty() && (in_app_ || !is_open))
            row.push_back(
                in_app_ ? button{v_.text(say("In the app")), button::kind::web_app, mini_app_lesson_url()}
                        : url_button(v_.text(say("On the site")), lesson_page_url()));
        rows.push_back(std::move(row));
    }

private:
    std::string lesson_page_url() const { return site_ + "/lessons/" + id_ + which_; }
    std::string mini_app_lesson_url() const { return site_ + "/app/lessons/" + id_ + which_; }

    // The player's URL names no course, so a lesson in several courses links to its own page, which has the
    // player.
    button watch_button(const courses::media_part& part) const
    {
        button out;
        out.text = "▶️ " + truncate_text(video_part_title(part), 55);
        out.action = in_app_ ? button::kind::web_app : button::kind::link;
        if (!in_app_)
            out.value = lesson_page_url() + (c_.parts.size() > 1 ? "#part-" + std::to_string(part.part) : "");
        else if (which_.empty())
            out.value = site_ + "/app/watch/" + id_ + "/" + std::to_string(part.part);
        else
            out.value = mini_app_lesson_url();
        return out;
    }

    std::string video_part_title(const courses::media_part& part) const
    {
        if (!part.title.empty())
            return part.title;
        return c_.parts.size() > 1 ? v_.text(say("Part {number}"), {{"number", std::to_string(part.part)}})
                                   : v_.text(say("Watch"));
    }

    const bot_context& ctx_;
    const update_context& t_;
    std::string site_; // empty: there is no site, or it has nothing for this person
    const texts::localizer& v_;
    const lesson_card& c_;
    bool is_own_;
    bool is_group_;
    bool in_app_;
    std::string id_;
    std::string which_; // the query that names the course, if needed
};

// For a person who is not a student of the course: explains why no state is shown, and what to do.
void add_no_progress_hint(message& to, const update_context& update, const courses::trail_student& student,
    std::int64_t course_id, std::int64_t lesson_id)
{
    if ((!student.stepik_user_id && !student.is_unchecked(course_id)) || student.must_connect_for(course_id))
    {
        to.html += translate_html(update.tr,
            update.account ? say("Connect Stepik once so we can see which lessons you have passed.")
                           : say("Link your account to see your unlocked lessons."));
        to.rows.push_back({connect_stepik_button(update, lesson_id)});
        return;
    }
    to.rows.push_back({callback_button("🔄 " + update.tr.text(say("Refresh progress")), "check")});
    if (student.is_unchecked(course_id)) {
        to.html += translate_html(update.tr, say("Checking your progress on Stepik…"));
        return;
    }
    to.html += translate_html(update.tr, say("You are not enrolled in this course on Stepik."));
    to.rows.push_back(
        {url_button(update.tr.text(say("View course on Stepik")), courses::stepik_course_link(course_id))});
}

message lesson_removed_message(const update_context& update, button next_button)
{
    message out;
    out.html = translate_html(
        update.tr, say("This lesson is no longer in the course. The author may have moved or removed it."));
    out.rows.push_back({std::move(next_button)});
    return out;
}

} // namespace

std::string next_action_text(const lesson_card& c)
{
    return c.to_author ? escape_keeping_links(c.action) : escape_html(c.action);
}

message lesson_card_message(
    const bot_context& ctx, const update_context& update, const visible_courses& s, const lesson_card& c)
{
    message out;
    const auto sign = s.is_own ? std::string(lesson_icon(c.lesson)) : "📖";
    out.html = sign + " " + bold_title_html(c.lesson.title) + "\n" + title_html(c.module_title) + " · " +
               title_html(c.course_title) + "\n\n";
    if (s.is_own) {
        out.html += escape_html(c.sentence);
        if (!c.action.empty() && !c.leads_to_site()) // a button says it
            out.html += "\n👉 " + next_action_text(c);
    }
    else
        add_no_progress_hint(out, update, s.student, c.course_id, c.lesson.id);
    lesson_links(ctx, update, s, c).append_button_rows(out.rows);
    if (s.is_own && c.lesson.state == display_state::unlocking)
        out.rows.push_back({callback_button("🔄 " + update.tr.text(say("Refresh")),
            make_callback_data("lesson", {c.course_id, c.lesson.id}))});
    if (s.can_refresh_progress() && c.lesson.state == display_state::locked)
        out.rows.push_back({callback_button("🔄 " + update.tr.text(say("Refresh progress")),
            make_callback_data("check", {c.course_id, c.lesson.id}))});
    out.rows.push_back({callback_button("← " + c.module_title,
        make_callback_data("sec", {c.course_id, c.module_id, page_containing(c.position)}))});
    return out;
}

async::task<response> show_lesson(bot_context& ctx, const update_context& update)
{
    const callback_args pressed(update.update.data);
    const auto course_id = pressed.number_at(1);
    const auto s = co_await find_visible_courses(ctx, update, course_id);
    const auto* c = s.find_course(update.bot, course_id);
    if (c == nullptr)
        co_return response::edit_or_send(update, course_removed_message(update));
    if (const auto card = build_lesson_card(update.tr, s.view, *c, pressed.number_at(2))) {
        auto out = lesson_card_message(ctx, update, s, *card);
        for (const auto add_buttons : ctx.hooks.on_lesson_card)
            co_await add_buttons(ctx, update, *card, out);
        co_return response::edit_or_send(update, std::move(out));
    }
    co_return response::edit_or_send(
        update, lesson_removed_message(update,
                    callback_button("← " + c->course.name(), make_callback_data("back", {course_id}))));
}

async::task<response> show_lesson_by_id(
    bot_context& ctx, const update_context& update, std::int64_t lesson_id)
{
    auto s = co_await find_visible_courses(ctx, update);
    const auto here = [&] {
        std::vector<lesson_card> out;
        for (const auto* c : s.courses_of(update.bot))
            if (auto card = build_lesson_card(update.tr, s.view, *c, lesson_id))
                out.push_back(std::move(*card));
        return out;
    };
    auto found = here();
    const bool was_in_course = std::ranges::any_of(s.courses_of(update.bot),
        [&](const auto* course) { return course->syllabus->index_by_lesson.contains(lesson_id); });
    if (found.empty() && s.is_own) { // not in the student's courses: try the public courses
        s.view = co_await load_public_courses(ctx.db);
        s.is_own = false;
        found = here();
    }
    if (found.empty() && !s.student.stepik_user_id && s.student.unchecked_courses.empty()) {
        message sign_in; // the course may be one that is not named to visitors
        add_no_progress_hint(sign_in, update, s.student, 0, lesson_id);
        co_return response(std::move(sign_in));
    }
    if (found.empty() && s.why_none)
        co_return response(main_menu(ctx, update, s));
    if (found.empty() && was_in_course)
        co_return response(lesson_removed_message(update, home_button(update)));
    message out;
    if (found.empty()) {
        out.html = translate_html(update.tr,
            say("This lesson is not in any of your courses. Enroll in its course on Stepik, and make sure that the same Stepik account is linked here."));
        out.rows.push_back({home_button(update)});
        co_return response(std::move(out));
    }
    if (found.size() == 1) {
        out = lesson_card_message(ctx, update, s, found.front());
        for (const auto add_buttons : ctx.hooks.on_lesson_card)
            co_await add_buttons(ctx, update, found.front(), out);
        co_return response(std::move(out));
    }
    out.html = bold_title_html(found.front().lesson.title) + "\n" +
               translate_html(
                   update.tr, say("This lesson is in several of your courses. Select a course to continue."));
    for (const auto& c : found)
        out.rows.push_back(
            {callback_button(c.course_title, make_callback_data("lesson", {c.course_id, lesson_id}))});
    co_return response(std::move(out));
}

} // namespace coursegate::telegram_bot
