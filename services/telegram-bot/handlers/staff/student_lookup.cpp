// Student search, a student's lessons, and why a lesson is locked or unlocked.
#include "clients/staff_api.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/courses/staff_explanation.hpp"
#include "coursegate/faults/boomstream_errors.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

constexpr int max_search_results = 10;
constexpr std::size_t max_grants = 5;

std::string_view state_icon(courses::display_state state)
{
    switch (state) {
    case courses::display_state::open:
        return "✅";
    case courses::display_state::unlocking:
        return "⏳";
    case courses::display_state::locked:
        break;
    }
    return "🔒";
}

std::string screen_callback_data(std::string_view screen, const base::uuid& id)
{
    return "staff_" + std::string(screen) + "_" + encode_short_uuid(id);
}

message student_card(const texts::localizer& localizer, const found_student& student,
    const std::vector<student_course>& courses)
{
    message reply;
    reply.html =
        "<b>" + escape_truncated(student.display_name(), 80) + "</b>\n" + escape_keeping_links(student.email);
    if (!student.telegram_username.empty())
        reply.html += "\n@" + escape_truncated(student.telegram_username, 40);
    reply.html +=
        "\n" +
        (student.stepik_user_id
                ? "Stepik: " + std::to_string(*student.stepik_user_id)
                : "⚠️ " + localizer.text(say("No Stepik account is linked, so progress is unavailable.")));
    if (!student.has_code)
        reply.html += "\n⚠️ " + localizer.text(say("No Boomstream code, so videos cannot be unlocked."));
    if (courses.empty())
        reply.html += "\n\n" + localizer.text(say("Not enrolled in any of your courses on Stepik."));
    for (const auto& course : courses) {
        const auto open = std::count_if(course.lessons.begin(), course.lessons.end(),
            [](const student_lesson& l) { return l.state == courses::display_state::open; });
        reply.html += "\n\n" + escape_truncated(course.title, 80) + ": " +
                      localizer.text(say("{open} of {all} lessons unlocked"),
                          {{"open", localizer.number(open)},
                              {"all", localizer.number(static_cast<std::int64_t>(course.lessons.size()))}});
        if (course.is_closed)
            reply.html += "\n🚫 " + localizer.text(say("The course is closed for this student."));
        if (reply.rows.size() < max_search_results)
            reply.rows.push_back({callback_button("📚 " + truncate_text(course.title, 40),
                screen_callback_data("lessons", student.id) + "_" + std::to_string(course.id))});
    }
    reply.rows.push_back({callback_button(localizer.text(say("Back")), std::string(back_to_admin)),
        callback_button("👤 " + localizer.text(say("Find a student")), "staff_find")});
    return reply;
}

async::task<message> load_student_card(bot_context& ctx, const update_context& update, base::uuid id)
{
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto found = co_await gateway.fetch_student(id);
    if (!found)
        co_return gateway_error_message(update.tr, found.error_code);
    const auto courses = co_await gateway.list_lessons(id, update.tr.language());
    co_return student_card(update.tr, *found, courses ? *courses : std::vector<student_course>());
}

std::string access_change_text(
    const texts::localizer& localizer, bool is_unlocked, const std::string& by, const std::string& why)
{
    return (is_unlocked ? "🔓 " : "🔒 ") +
           escape_truncated(courses::describe_access_change(localizer, is_unlocked, by, why), 300);
}

std::string grant_status_text(const texts::localizer& localizer, const lesson_grant& grant)
{
    const auto when = [&](const std::optional<base::time_point>& at) {
        return at ? localizer.format_time(*at) : std::string("?");
    };
    switch (grant.state) {
    case courses::grant_state::confirmed:
        return "✅ " +
               localizer.text(say("Unlocked in Boomstream {when}."), {{"when", when(grant.confirmed_at)}});
    case courses::grant_state::revoked:
        return access_change_text(localizer, false, grant.revoked_by, grant.revoke_reason);
    case courses::grant_state::failed:
        return "⚠️ " +
               escape_truncated(
                   translate(localizer, faults::describe_boomstream_error(grant.provider_reason))) +
               " " +
               (grant.next_attempt_at
                       ? localizer.text(say("Next retry: {when}."), {{"when", when(grant.next_attempt_at)}})
                       : localizer.text(say("This needs manual review.")));
    case courses::grant_state::pending:
    case courses::grant_state::requested:
        break;
    }
    return "⏳ " + localizer.text(say("Waiting for Boomstream."));
}

std::string access_details_text(const texts::localizer& localizer, const lesson_trail& why)
{
    auto out = (why.open ? "✅ <b>" : "🔒 <b>") + escape_truncated(why.lesson_title, 120) + "</b>\n" +
               escape_truncated(why.course_title, 120) + "\n" + escape_truncated(why.student, 260) + "\n\n" +
               escape_truncated(why.sentence, 500);
    if (why.steps_total > 0)
        out += "\n\n" + localizer.text(
                            say("Tasks: {passed} of {all}"), {{"passed", localizer.number(why.steps_passed)},
                                                                 {"all", localizer.number(why.steps_total)}});
    if (why.latest_passed_at)
        out += "\n" + localizer.text(say("Passed: {when} at the latest"),
                          {{"when", localizer.format_time(*why.latest_passed_at)}});
    if (why.last_read_at)
        out += "\n" + localizer.text(say("Synced from Stepik: {when}"),
                          {{"when", localizer.time_ago(*why.last_read_at)}});
    if (!why.decided_by.empty())
        out += "\n" + access_change_text(localizer, why.decided_open, why.decided_by, why.decided_because);
    for (std::size_t i = 0; i < std::min(why.grants.size(), max_grants); ++i)
        if (why.decided_by.empty() || why.grants[i].state != courses::grant_state::revoked)
            out += "\n" + grant_status_text(localizer, why.grants[i]);
    for (std::size_t i = 0; i < std::min(why.problems.size(), max_grants); ++i)
        out += "\n⚠️ " + escape_truncated(why.problems[i], 300);
    return out;
}

} // namespace

async::task<response> prompt_student_search(bot_context&, const update_context& update, const callback_args&)
{
    message reply;
    reply.html = update.tr.text(say("Enter a name, a Stepik ID, or all or part of an email address."));
    reply.rows.push_back({callback_button(update.tr.text(say("Cancel")), "staff_never")});
    auto out = response::edit_or_send(update, std::move(reply));
    await_input(out, update, "staff.find");
    co_return out;
}

// If no student is found, the prompt stays open, so that another search can follow at once.
async::task<response> show_found_students(bot_context& ctx, const update_context& update)
{
    const auto& tr = update.tr;
    staff_api gateway(ctx.gateway, update.account->user_id);
    // A Telegram name is stored without its @.
    const auto callback_suffix = update.update.text.substr(update.update.text.starts_with('@') ? 1 : 0);
    const auto found =
        co_await gateway.find_students(truncate_text(callback_suffix, 100), max_search_results);
    if (!found) {
        response out(gateway_error_message(tr, found.error_code));
        clear_prompt(out, update);
        co_return out;
    }
    message reply;
    if (found->size() == 1) {
        const auto id = found->front().id;
        reply = co_await load_student_card(ctx, update, id);
    }
    else if (found->empty()) {
        reply.html = tr.text(say("No students found. Try a different name, email address or Stepik ID."));
        reply.rows.push_back({callback_button(tr.text(say("Cancel")), "staff_never")});
        co_return response(std::move(reply));
    }
    else {
        reply.html =
            found->size() < max_search_results
                ? tr.text(say("Select a student."))
                : tr.text(say("Select a student, or refine your search. Some matches may not be shown."));
        for (const auto& student : *found) {
            const auto name = student.name.empty() ? student.email : student.name + " · " + student.email;
            reply.rows.push_back(
                {callback_button(truncate_text(name, 60), screen_callback_data("student", student.id))});
        }
    }
    response out(std::move(reply));
    clear_prompt(out, update);
    co_return out;
}

async::task<response> show_student(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    const auto id = pressed.uuid_at(2);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(update.tr, "not_found"));
    auto card = co_await load_student_card(ctx, update, *id);
    co_return response::edit_or_send(update, std::move(card));
}

// "staff_lessons_<student>_<course>_<page>"
async::task<response> show_lessons(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    const auto& tr = update.tr;
    const auto id = pressed.uuid_at(2);
    const auto course_id = pressed.number_at(3);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(tr, "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto courses = co_await gateway.list_lessons(*id, tr.language());
    if (!courses)
        co_return response::edit_or_send(update, gateway_error_message(tr, courses.error_code));
    const auto course = std::find_if(
        courses->begin(), courses->end(), [&](const student_course& c) { return c.id == course_id; });
    if (course == courses->end())
        co_return response::edit_or_send(update, gateway_error_message(tr, "not_found"));

    const auto here = paginate(course->lessons.size(), pressed.number_at(4) + 1);
    message reply;
    reply.html = "<b>" + escape_truncated(course->title, 120) + "</b>\n" +
                 tr.text(say("Select a lesson to see why it is locked or unlocked."));
    for (auto i = here.from; i < here.to; ++i) {
        const auto& lesson = course->lessons[i];
        reply.rows.push_back(
            {callback_button(std::string(state_icon(lesson.state)) + " " + truncate_text(lesson.title, 50),
                screen_callback_data("lesson", *id) + "_" + std::to_string(course_id) + "_" +
                    std::to_string(lesson.id))});
    }
    const auto pages = screen_callback_data("lessons", *id) + "_" + std::to_string(course_id) + "_";
    reply.rows.push_back(pagination_row(tr, here, pages, screen_callback_data("student", *id)));
    co_return response::edit_or_send(update, std::move(reply));
}

// "staff_lesson_<student>_<course>_<lesson>"
async::task<response> show_access_details(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    const auto& tr = update.tr;
    const auto id = pressed.uuid_at(2);
    const auto course_id = pressed.number_at(3);
    const auto lesson_id = pressed.number_at(4);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(tr, "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto why = co_await gateway.explain_access(*id, course_id, lesson_id, tr.language());
    if (!why)
        co_return response::edit_or_send(update, gateway_error_message(tr, why.error_code));

    const auto callback_suffix =
        "_" + encode_short_uuid(*id) + "_" + std::to_string(course_id) + "_" + std::to_string(lesson_id);
    message reply;
    reply.html = access_details_text(tr, *why);
    if (staff_permissions(update).can_edit(course_id))
        reply.rows.push_back(
            {why->open ? callback_button("🔒 " + tr.text(say("Lock")), "staff_close" + callback_suffix)
                       : callback_button("🔓 " + tr.text(say("Unlock")), "staff_open" + callback_suffix)});
    reply.rows.push_back({callback_button(tr.text(say("Back")),
                              screen_callback_data("lessons", *id) + "_" + std::to_string(course_id)),
        callback_button("🔄 " + tr.text(say("Refresh")), "staff_lesson" + callback_suffix)});
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace coursegate::telegram_bot
