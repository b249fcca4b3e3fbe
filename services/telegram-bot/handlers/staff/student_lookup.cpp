// Student search, a student's lessons, and why a lesson is locked or unlocked.
#include "clients/staff_api.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/courses/staff_explanation.hpp"
#include "coursegate/faults/boomstream_errors.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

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
                : "⚠️ " + localizer.text(msg("No Stepik account is linked, so progress is unavailable.")));
    if (!student.has_code)
        reply.html += "\n⚠️ " + localizer.text(msg("No Boomstream code, so videos cannot be unlocked."));
    if (courses.empty())
        reply.html += "\n\n" + localizer.text(msg("Not enrolled in any of your courses on Stepik."));
    for (const auto& course : courses) {
        const auto unlocked_count = std::count_if(course.lessons.begin(), course.lessons.end(),
            [](const student_lesson& l) { return l.state == courses::display_state::open; });
        reply.html += "\n\n" + escape_truncated(course.title, 80) + ": " +
                      localizer.text(msg("{open} of {all} lessons unlocked"),
                          {{"open", localizer.number(unlocked_count)},
                              {"all", localizer.number(static_cast<std::int64_t>(course.lessons.size()))}});
        if (course.is_closed)
            reply.html += "\n🚫 " + localizer.text(msg("The course is closed for this student."));
        if (reply.rows.size() < max_search_results)
            reply.rows.push_back({callback_button("📚 " + truncate_text(course.title, 40),
                screen_callback_data("lessons", student.id) + "_" + std::to_string(course.id))});
    }
    reply.rows.push_back({callback_button(localizer.text(msg("Back")), std::string(back_to_admin)),
        callback_button("👤 " + localizer.text(msg("Find a student")), "staff_find")});
    return reply;
}

async::task<message> load_student_card(bot_context& ctx, const update_context& update, base::uuid id)
{
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto student = co_await gateway.fetch_student(id);
    if (!student)
        co_return gateway_error_message(update.tr, student.error_code);
    const auto courses = co_await gateway.list_lessons(id, update.tr.language());
    co_return student_card(update.tr, *student, courses ? *courses : std::vector<student_course>());
}

std::string access_change_text(
    const texts::localizer& localizer, bool is_unlocked, const std::string& by, const std::string& reason)
{
    return (is_unlocked ? "🔓 " : "🔒 ") +
           escape_truncated(courses::describe_access_change(localizer, is_unlocked, by, reason), 300);
}

std::string grant_status_text(const texts::localizer& localizer, const lesson_grant& grant)
{
    const auto format_optional_time = [&](const std::optional<base::time_point>& at) {
        return at ? localizer.format_time(*at) : std::string("?");
    };
    switch (grant.state) {
    case courses::grant_state::confirmed:
        return "✅ " + localizer.text(msg("Unlocked in Boomstream {when}."),
                           {{"when", format_optional_time(grant.confirmed_at)}});
    case courses::grant_state::revoked:
        return access_change_text(localizer, /*is_unlocked=*/false, grant.revoked_by, grant.revoke_reason);
    case courses::grant_state::failed:
        return "⚠️ " +
               escape_truncated(
                   translate(localizer, faults::describe_boomstream_error(grant.provider_reason))) +
               " " +
               (grant.next_attempt_at ? localizer.text(msg("Next retry: {when}."),
                                            {{"when", format_optional_time(grant.next_attempt_at)}})
                                      : localizer.text(msg("This needs manual review.")));
    case courses::grant_state::pending:
    case courses::grant_state::requested:
        break;
    }
    return "⏳ " + localizer.text(msg("Waiting for Boomstream."));
}

std::string access_details_text(const texts::localizer& localizer, const lesson_trail& trail)
{
    auto out = (trail.open ? "✅ <b>" : "🔒 <b>") + escape_truncated(trail.lesson_title, 120) + "</b>\n" +
               escape_truncated(trail.course_title, 120) + "\n" + escape_truncated(trail.student, 260) +
               "\n\n" + escape_truncated(trail.sentence, 500);
    if (trail.steps_total > 0)
        out += "\n\n" + localizer.text(msg("Tasks: {passed} of {all}"),
                            {{"passed", localizer.number(trail.steps_passed)},
                                {"all", localizer.number(trail.steps_total)}});
    if (trail.latest_passed_at)
        out += "\n" + localizer.text(msg("Passed: {when} at the latest"),
                          {{"when", localizer.format_time(*trail.latest_passed_at)}});
    if (trail.last_read_at)
        out += "\n" + localizer.text(msg("Synced from Stepik: {when}"),
                          {{"when", localizer.time_ago(*trail.last_read_at)}});
    if (!trail.decided_by.empty())
        out += "\n" + access_change_text(
                          localizer, trail.was_unlocked_manually, trail.decided_by, trail.decision_reason);
    for (std::size_t i = 0; i < std::min(trail.grants.size(), max_grants); ++i)
        if (trail.decided_by.empty() || trail.grants[i].state != courses::grant_state::revoked)
            out += "\n" + grant_status_text(localizer, trail.grants[i]);
    for (std::size_t i = 0; i < std::min(trail.problems.size(), max_grants); ++i)
        out += "\n⚠️ " + escape_truncated(trail.problems[i], 300);
    return out;
}

} // namespace

async::task<response> prompt_student_search(bot_context&, const update_context& update, const callback_args&)
{
    message reply;
    reply.html = update.tr.text(msg("Enter a name, a Stepik ID, or all or part of an email address."));
    reply.rows.push_back({callback_button(update.tr.text(msg("Cancel")), "staff_never")});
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
    const auto search_text = update.update.text.substr(update.update.text.starts_with('@') ? 1 : 0);
    const auto matches = co_await gateway.find_students(truncate_text(search_text, 100), max_search_results);
    if (!matches) {
        response out(gateway_error_message(tr, matches.error_code));
        clear_prompt(out, update);
        co_return out;
    }
    message reply;
    if (matches->size() == 1) {
        const auto id = matches->front().id;
        reply = co_await load_student_card(ctx, update, id);
    }
    else if (matches->empty()) {
        reply.html = tr.text(msg("No students found. Try a different name, email address or Stepik ID."));
        reply.rows.push_back({callback_button(tr.text(msg("Cancel")), "staff_never")});
        co_return response(std::move(reply));
    }
    else {
        reply.html =
            matches->size() < max_search_results
                ? tr.text(msg("Select a student."))
                : tr.text(msg("Select a student, or refine your search. Some matches may not be shown."));
        for (const auto& student : *matches) {
            const auto name = student.name.empty() ? student.email : student.name + " · " + student.email;
            reply.rows.push_back(
                {callback_button(truncate_text(name, 60), screen_callback_data("student", student.id))});
        }
    }
    response out(std::move(reply));
    clear_prompt(out, update);
    co_return out;
}

async::task<response> show_student(bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto id = args.uuid_at(2);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(update.tr, "not_found"));
    auto card = co_await load_student_card(ctx, update, *id);
    co_return response::edit_or_send(update, std::move(card));
}

// "staff_lessons_<student>_<course>_<page>"
async::task<response> show_lessons(bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto& tr = update.tr;
    const auto id = args.uuid_at(2);
    const auto course_id = args.number_at(3);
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

    const auto current_page = paginate(course->lessons.size(), args.number_at(4) + 1);
    message reply;
    reply.html = "<b>" + escape_truncated(course->title, 120) + "</b>\n" +
                 tr.text(msg("Select a lesson to see why it is locked or unlocked."));
    for (auto i = current_page.from; i < current_page.to; ++i) {
        const auto& lesson = course->lessons[i];
        reply.rows.push_back(
            {callback_button(std::string(state_icon(lesson.state)) + " " + truncate_text(lesson.title, 50),
                screen_callback_data("lesson", *id) + "_" + std::to_string(course_id) + "_" +
                    std::to_string(lesson.id))});
    }
    const auto pages = screen_callback_data("lessons", *id) + "_" + std::to_string(course_id) + "_";
    reply.rows.push_back(pagination_row(tr, current_page, pages, screen_callback_data("student", *id)));
    co_return response::edit_or_send(update, std::move(reply));
}

// "staff_lesson_<student>_<course>_<lesson>"
async::task<response> show_access_details(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto& tr = update.tr;
    const auto id = args.uuid_at(2);
    const auto course_id = args.number_at(3);
    const auto lesson_id = args.number_at(4);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(tr, "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto trail = co_await gateway.explain_access(*id, course_id, lesson_id, tr.language());
    if (!trail)
        co_return response::edit_or_send(update, gateway_error_message(tr, trail.error_code));

    const auto callback_suffix =
        "_" + encode_short_uuid(*id) + "_" + std::to_string(course_id) + "_" + std::to_string(lesson_id);
    message reply;
    reply.html = access_details_text(tr, *trail);
    if (staff_permissions(update).can_edit(course_id))
        reply.rows.push_back(
            {trail->open ? callback_button("🔒 " + tr.text(msg("Lock")), "staff_close" + callback_suffix)
                         : callback_button("🔓 " + tr.text(msg("Unlock")), "staff_open" + callback_suffix)});
    reply.rows.push_back({callback_button(tr.text(msg("Back")),
                              screen_callback_data("lessons", *id) + "_" + std::to_string(course_id)),
        callback_button("🔄 " + tr.text(msg("Refresh")), "staff_lesson" + callback_suffix)});
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace coursegate::telegram_bot
