#include "handlers/broadcasts/audience_picker.hpp"

#include "domain/message_templates.hpp"
#include "domain/pagination.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "storage/broadcast_recipients.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/course_titles.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

struct audience_options
{
    std::string course_title;
    std::vector<std::pair<audience, int>> sizes;
    int without_account = 0;
};

async::task<response> show_audience_picker(
    bot_context& ctx, const update_context& update, std::int64_t course_id)
{
    if (!can_message_students(update, course_id))
        co_return permission_denied_reply(update);
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        audience_options out;
        out.course_title =
            site::find_course_title(site::course_titles(tx, std::vector{course_id}), course_id);
        std::vector<audience> audiences(1);
        for (const auto trigger : automation_triggers)
            audiences.push_back({trigger, 0});
        audiences.push_back({audience::kind::quiet, 7});
        for (const auto& a : audiences)
            out.sizes.emplace_back(a, site::count_audience(tx, audience_in_courses(a, {course_id})));
        out.without_account = count_students_without_account(tx, {course_id});
        return out;
    });
    const auto& tr = update.tr;
    const auto course = std::to_string(course_id);
    message reply;
    reply.html = "<b>" + escape_truncated(found.course_title, 120) + "</b>\n" +
                 tr.text(msg("Select the recipients. Each student gets the message here or by email."));
    for (const auto& [a, size] : found.sizes)
        reply.rows.push_back({callback_button(
            audience_title(tr, a) + ": " + tr.number(size), "cast_to_" + course + "_" + to_string(a))});
    reply.rows.push_back({callback_button(tr.text(msg("Passed a lesson…")), "cast_passed_" + course + "_0")});
    reply.rows.push_back(
        {callback_button(tr.text(msg("Have not passed a lesson…")), "cast_unpassed_" + course + "_0")});
    append_without_account(reply, ctx, tr, found.without_account, {course_id});
    reply.rows.push_back({callback_button(tr.text(msg("Cancel")), "staff_never")});
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace

bool can_message_students(const update_context& update, std::int64_t course_id)
{
    return staff_permissions(update).can_edit(course_id) && update.bot.serves_course(course_id);
}

response permission_denied_reply(const update_context& update)
{
    return response::edit_or_send(update, gateway_error_message(update.tr, "forbidden"));
}

std::string audience_title(
    const texts::localizer& localizer, const audience& audience, const std::string& lesson)
{
    if (audience.segment == audience::kind::one)
        return localizer.text(msg("One student"));
    auto course_audience = audience_in_courses(audience, {});
    if (!lesson.empty())
        course_audience.parts.front().title = truncate_text(lesson, 80);
    return site::describe_audience(localizer, course_audience);
}

std::string audience_title(const texts::localizer& localizer, const broadcast& broadcast)
{
    return broadcast.filter ? site::describe_audience(localizer, *broadcast.filter)
                            : audience_title(localizer, broadcast.target_audience);
}

async::task<response> show_course_picker(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    if (const auto selected_course_id = args.number_at(2); selected_course_id != 0)
        co_return co_await show_audience_picker(ctx, update, selected_course_id);
    const auto rights = staff_permissions(update);
    auto course_choices = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return site::course_titles(tx, rights.editable_courses()); });
    std::erase_if(course_choices,
        [&](const site::course_title& c) { return !can_message_students(update, c.course_id); });
    if (course_choices.size() == 1)
        co_return co_await show_audience_picker(ctx, update, course_choices.front().course_id);
    const auto& tr = update.tr;
    message reply;
    reply.html = course_choices.empty()
                     ? tr.text(msg("You do not have permission to message students in any course."))
                     : tr.text(msg("Select the course whose students you want to message."));
    // "cast_new_0_<page>"
    const auto current_page = paginate(course_choices.size(), args.number_at(3));
    for (auto i = current_page.from; i < current_page.to; ++i)
        reply.rows.push_back({callback_button(truncate_text(course_choices[i].title, 60),
            "cast_new_" + std::to_string(course_choices[i].course_id))});
    if (auto pages =
            page_buttons(current_page, [](std::int64_t n) { return "cast_new_0_" + std::to_string(n); });
        !pages.empty())
        reply.rows.push_back(std::move(pages));
    reply.rows.push_back({callback_button(tr.text(msg("Cancel")), "staff_never")});
    co_return response::edit_or_send(update, std::move(reply));
}

async::task<response> show_lesson_picker(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto action = args.string_at(1);
    const auto course_id = args.number_at(2);
    if (!can_message_students(update, course_id))
        co_return permission_denied_reply(update);
    auto lessons = co_await ctx.db.transact(
        [&](db::transaction& tx) { return courses::load_course_lessons(tx, course_id); });
    std::erase_if(lessons, [](const courses::lesson& l) { return l.is_removed || l.gradable_steps == 0; });

    const auto& tr = update.tr;
    const auto course = std::to_string(course_id);
    const auto current_page = paginate(lessons.size(), args.number_at(3) + 1);
    message reply;
    reply.html = tr.text(msg("Select a lesson to filter recipients."));
    for (auto i = current_page.from; i < current_page.to; ++i)
        reply.rows.push_back({callback_button(truncate_text(lessons[i].name(), 60),
            "cast_to_" + course + "_" + action + "_" + std::to_string(lessons[i].id))});
    reply.rows.push_back(
        pagination_row(tr, current_page, "cast_" + action + "_" + course + "_", "cast_new_" + course));
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace coursegate::telegram_bot
