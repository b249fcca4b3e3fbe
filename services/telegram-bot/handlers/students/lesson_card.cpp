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
using texts::msg;

// The videos of an unlocked lesson, one button each; and the lesson's own page.
class lesson_links
{
public:
    lesson_links(const bot_context& ctx, const update_context& update, const visible_courses& visible,
        const lesson_card& card)
        : ctx_(ctx), update_(update), site_(visible.is_own ? ctx.site : std::string()), tr_(update.tr),
          card_(card), is_own_(visible.is_own), is_group_(update.update.is_group),
          in_app_(ctx.has_mini_app && !is_group_), id_(std::to_string(card.lesson.id)),
          course_query_(visible.is_in_several_courses(card.lesson.id)
                            ? "?course=" + std::to_string(card.course_id)
                            : "")
    {}

    void append_button_rows(std::vector<std::vector<button>>& rows) const
    {
        const bool is_open = card_.lesson.state == display_state::open;
        if (is_open && !site_.empty())
            for (const auto& part : card_.parts)
                rows.push_back({watch_button(part)});
        // Telegram's buttons can't open a mail program, so an email address is in the text, where it can be tapped.
        if (card_.to_author && !card_.link.starts_with("mailto:")) {
            const auto label = "✉️ " + tr_.text(msg("Contact the author"));
            // Only a student of the course may name one of its lessons.
            const auto ask = make_callback_data("ask", {card_.course_id, is_own_ ? card_.lesson.id : 0});
            rows.push_back(
                {card_.link.starts_with('/') ? callback_button(label, ask) : url_button(label, card_.link)});
        }
        if (card_.link == courses::connect_stepik_path && !site_.empty()) // this button returns to the lesson
            rows.push_back({connect_stepik_button(update_, card_.lesson.id)});
        else if (card_.leads_to_site() && !site_.empty())
            rows.push_back({site_page_button(
                ctx_, card_.link, (card_.needs_stepik_link() ? "🔗 " : "🛒 ") + card_.action, is_group_)});
        std::vector<button> row;
        const bool is_on_stepik = !card_.link.empty() && !card_.to_author && !card_.leads_to_site();
        row.push_back(url_button(tr_.text(msg("View lesson on Stepik")),
            is_on_stepik ? card_.link : courses::stepik_step_url(card_.lesson.id, {})));
        // Without the Mini App, "watch" leads there already.
        if (!site_.empty() && (in_app_ || !is_open))
            row.push_back(
                in_app_ ? button{tr_.text(msg("In the app")), button::kind::web_app, mini_app_lesson_url()}
                        : url_button(tr_.text(msg("On the site")), lesson_page_url()));
        rows.push_back(std::move(row));
    }

private:
    std::string lesson_page_url() const { return site_ + "/lessons/" + id_ + course_query_; }
    std::string mini_app_lesson_url() const { return site_ + "/app/lessons/" + id_ + course_query_; }

    // The player's URL names no course, so a lesson in several courses links to its own page, which has the
    // player.
    button watch_button(const courses::media_part& part) const
    {
        button out;
        out.text = "▶️ " + truncate_text(video_part_title(part), 55);
        out.action = in_app_ ? button::kind::web_app : button::kind::link;
        if (!in_app_)
            out.value =
                lesson_page_url() + (card_.parts.size() > 1 ? "#part-" + std::to_string(part.part) : "");
        else if (course_query_.empty())
            out.value = site_ + "/app/watch/" + id_ + "/" + std::to_string(part.part);
        else
            out.value = mini_app_lesson_url();
        return out;
    }

    std::string video_part_title(const courses::media_part& part) const
    {
        if (!part.title.empty())
            return part.title;
        return card_.parts.size() > 1
                   ? tr_.text(msg("Part {number}"), {{"number", std::to_string(part.part)}})
                   : tr_.text(msg("Watch"));
    }

    const bot_context& ctx_;
    const update_context& update_;
    std::string site_; // empty: there is no site, or it has nothing for this person
    const texts::localizer& tr_;
    const lesson_card& card_;
    bool is_own_;
    bool is_group_;
    bool in_app_;
    std::string id_;
    std::string course_query_; // the query that names the course, if needed
};

// For a person who is not a student of the course: explains why no state is shown, and what to do.
void add_no_progress_hint(message& out, const update_context& update, const courses::trail_student& student,
    std::int64_t course_id, std::int64_t lesson_id)
{
    if ((!student.stepik_user_id && !student.is_unchecked(course_id)) || student.must_connect_for(course_id))
    {
        out.html += translate_html(update.tr,
            update.account ? msg("Connect Stepik once so we can see which lessons you have passed.")
                           : msg("Link your account to see your unlocked lessons."));
        out.rows.push_back({connect_stepik_button(update, lesson_id)});
        return;
    }
    out.rows.push_back({callback_button("🔄 " + update.tr.text(msg("Refresh progress")), "check")});
    if (student.is_unchecked(course_id)) {
        out.html += translate_html(update.tr, msg("Checking your progress on Stepik…"));
        return;
    }
    out.html += translate_html(update.tr, msg("You are not enrolled in this course on Stepik."));
    out.rows.push_back(
        {url_button(update.tr.text(msg("View course on Stepik")), courses::stepik_course_link(course_id))});
}

message lesson_removed_message(const update_context& update, button next_button)
{
    message out;
    out.html = translate_html(
        update.tr, msg("This lesson is no longer in the course. The author may have moved or removed it."));
    out.rows.push_back({std::move(next_button)});
    return out;
}

} // namespace

std::string next_action_text(const lesson_card& card)
{
    return card.to_author ? escape_keeping_links(card.action) : escape_html(card.action);
}

message lesson_card_message(const bot_context& ctx, const update_context& update,
    const visible_courses& visible, const lesson_card& card)
{
    message out;
    const auto sign = visible.is_own ? std::string(lesson_icon(card.lesson)) : "📖";
    out.html = sign + " " + bold_title_html(card.lesson.title) + "\n" + title_html(card.module_title) +
               " · " + title_html(card.course_title) + "\n\n";
    if (visible.is_own) {
        out.html += escape_html(card.sentence);
        if (!card.action.empty() && !card.leads_to_site()) // a button says it
            out.html += "\n👉 " + next_action_text(card);
    }
    else
        add_no_progress_hint(out, update, visible.student, card.course_id, card.lesson.id);
    lesson_links(ctx, update, visible, card).append_button_rows(out.rows);
    if (visible.is_own && card.lesson.state == display_state::unlocking)
        out.rows.push_back({callback_button("🔄 " + update.tr.text(msg("Refresh")),
            make_callback_data("lesson", {card.course_id, card.lesson.id}))});
    if (visible.can_refresh_progress() && card.lesson.state == display_state::locked)
        out.rows.push_back({callback_button("🔄 " + update.tr.text(msg("Refresh progress")),
            make_callback_data("check", {card.course_id, card.lesson.id}))});
    out.rows.push_back({callback_button("← " + card.module_title,
        make_callback_data("sec", {card.course_id, card.module_id, page_containing(card.position)}))});
    return out;
}

async::task<response> show_lesson(bot_context& ctx, const update_context& update)
{
    const callback_args args(update.update.data);
    const auto course_id = args.number_at(1);
    const auto visible = co_await find_visible_courses(ctx, update, course_id);
    const auto* course = visible.find_course(update.bot, course_id);
    if (course == nullptr)
        co_return response::edit_or_send(update, course_removed_message(update));
    if (const auto card = build_lesson_card(update.tr, visible.view, *course, args.number_at(2))) {
        auto out = lesson_card_message(ctx, update, visible, *card);
        for (const auto add_buttons : ctx.hooks.on_lesson_card)
            co_await add_buttons(ctx, update, *card, out);
        co_return response::edit_or_send(update, std::move(out));
    }
    co_return response::edit_or_send(
        update, lesson_removed_message(update,
                    callback_button("← " + course->course.name(), make_callback_data("back", {course_id}))));
}

async::task<response> show_lesson_by_id(
    bot_context& ctx, const update_context& update, std::int64_t lesson_id)
{
    auto visible = co_await find_visible_courses(ctx, update);
    const auto find_cards = [&] {
        std::vector<lesson_card> out;
        for (const auto* c : visible.courses_of(update.bot))
            if (auto card = build_lesson_card(update.tr, visible.view, *c, lesson_id))
                out.push_back(std::move(*card));
        return out;
    };
    auto cards = find_cards();
    const bool was_in_course = std::ranges::any_of(visible.courses_of(update.bot),
        [&](const auto* course) { return course->syllabus->index_by_lesson.contains(lesson_id); });
    if (cards.empty() && visible.is_own) { // not in the student's courses: try the public courses
        visible.view = co_await load_public_courses(ctx.db);
        visible.is_own = false;
        cards = find_cards();
    }
    if (cards.empty() && !visible.student.stepik_user_id && visible.student.unchecked_courses.empty()) {
        message sign_in; // the course may not be listed publicly
        add_no_progress_hint(sign_in, update, visible.student, 0, lesson_id);
        co_return response(std::move(sign_in));
    }
    if (cards.empty() && visible.no_courses_explanation)
        co_return response(main_menu(ctx, update, visible));
    if (cards.empty() && was_in_course)
        co_return response(lesson_removed_message(update, home_button(update)));
    message out;
    if (cards.empty()) {
        out.html = translate_html(update.tr,
            msg("This lesson is not in any of your courses. Enroll in its course on Stepik, and make sure that the same Stepik account is linked here."));
        out.rows.push_back({home_button(update)});
        co_return response(std::move(out));
    }
    if (cards.size() == 1) {
        out = lesson_card_message(ctx, update, visible, cards.front());
        for (const auto add_buttons : ctx.hooks.on_lesson_card)
            co_await add_buttons(ctx, update, cards.front(), out);
        co_return response(std::move(out));
    }
    out.html = bold_title_html(cards.front().lesson.title) + "\n" +
               translate_html(
                   update.tr, msg("This lesson is in several of your courses. Select a course to continue."));
    for (const auto& c : cards)
        out.rows.push_back(
            {callback_button(c.course_title, make_callback_data("lesson", {c.course_id, lesson_id}))});
    co_return response(std::move(out));
}

} // namespace coursegate::telegram_bot
