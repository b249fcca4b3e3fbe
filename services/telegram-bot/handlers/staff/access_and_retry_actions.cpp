// Changes that staff make from the bot: unlock or lock a lesson, retry failures, redrive dead letters. Each asks for a
// reason first; the prompt stores the pending action.
#include "clients/staff_api.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/faults/boomstream_errors.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

constexpr std::size_t max_reason_length = 500; // the gateway's limit

// Makes one line, without the control characters that the gateway rejects.
std::string to_single_line(std::string_view text)
{
    std::string out;
    for (const char c : truncate_text(text, max_reason_length))
        out += static_cast<unsigned char>(c) < 0x20 || c == 0x7F ? ' ' : c;
    return std::string(base::trimmed(out));
}

async::task<response> prompt_access_reason(
    bot_context& ctx, const update_context& update, const callback_args& pressed, bool open)
{
    const auto id = pressed.uuid_at(2);
    const auto course_id = pressed.number_at(3);
    const auto lesson_id = pressed.number_at(4);
    if (!id || !staff_permissions(update).can_edit(course_id))
        co_return response::edit_or_send(
            update, gateway_error_message(update.tr, id ? "forbidden" : "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto why = co_await gateway.explain_access(*id, course_id, lesson_id, update.tr.language());
    if (!why)
        co_return response::edit_or_send(update, gateway_error_message(update.tr, why.error_code));
    nlohmann::json known;
    known["do"] = open ? "open" : "close";
    known["user"] = base::to_string(*id);
    known["course"] = course_id;
    known["lesson"] = lesson_id;
    const texts::values names{
        {"lesson", escape_truncated(why->lesson_title, 120)}, {"who", escape_truncated(why->student, 260)}};
    const auto what =
        open ? update.tr.text(
                   say("“{lesson}” will be unlocked for {who}, regardless of the access rules."), names)
             : update.tr.text(
                   say("“{lesson}” will be locked for {who} until it is unlocked manually."), names);
    co_return prompt_for_reason(update, what, known);
}

// A sentence that says when a requested lesson will open: the request waits until nothing is missing. Empty
// if nothing is missing.
async::task<std::string> describe_unlock_condition(staff_api& gateway, const texts::localizer& localizer,
    base::uuid user, std::int64_t course_id, std::int64_t lesson_id)
{
    const auto why = co_await gateway.explain_access(user, course_id, lesson_id, localizer.language());
    if (why && why->is_closed)
        co_return localizer.text(say("The video will unlock once you reopen the course for this student."));
    if (why && why->has_ended)
        co_return localizer.text(say("The video will unlock once you extend the student’s access."));
    if (why && why->is_paused)
        co_return localizer.text(say("The video will unlock when the course is resumed."));
    if (why && !why->has_video)
        co_return localizer.text(say("The video will unlock once it is added to the lesson."));
    if (why && !why->has_subscription)
        co_return localizer.text(say("The video will unlock once it has a Boomstream subscription."));
    const auto student = co_await gateway.fetch_student(user);
    if (student && !student->has_code)
        co_return localizer.text(say("The video will unlock once the student has a Boomstream code."));
    co_return std::string();
}

button check_status_button(const texts::localizer& localizer, const base::uuid& request)
{
    return callback_button(
        "🔎 " + localizer.text(say("Check status")), "staff_order_" + encode_short_uuid(request));
}

// The reason is for colleagues; the text for the student is a separate prompt.
response prompt_student_message(const update_context& update, nlohmann::json known, std::string reason)
{
    known["reason"] = std::move(reason);
    message reply;
    reply.html = update.tr.text(say("Enter a short message for the student, or use the default message."));
    reply.rows.push_back({callback_button(update.tr.text(say("Use default message")), "staff_neutral")});
    reply.rows.push_back({callback_button(update.tr.text(say("Cancel")), "staff_never")});
    response out(std::move(reply));
    await_input(out, update, "staff.reason", known.dump());
    return out;
}

async::task<message> request_access_change(staff_api& gateway, const update_context& update,
    const nlohmann::json& known, std::string message_to_student)
{
    const auto user = base::parse_uuid(known.at("user").get<std::string>());
    const auto open = known.at("do") == "open";
    const auto course_id = known.at("course").get<std::int64_t>();
    const auto lesson_id = known.at("lesson").get<std::int64_t>();
    auto reason = known.at("reason").get<std::string>();
    const auto request_id = co_await gateway.request_lock_or_unlock(open, *user, course_id, lesson_id,
        std::move(reason), std::move(message_to_student), update.idempotency_key());
    if (!request_id)
        co_return gateway_error_message(update.tr, request_id.error_code);
    std::string when;
    if (open)
        when = co_await describe_unlock_condition(gateway, update.tr, *user, course_id, lesson_id);
    message reply;
    if (!open)
        reply.html = "👌 " + update.tr.text(say("Request submitted. Locking the lesson."));
    else if (when.empty())
        reply.html =
            "👌 " + update.tr.text(say("Request submitted. The video will unlock in a few seconds."));
    else
        reply.html = "👌 " + update.tr.text(say("Request submitted.")) + " " + when;
    reply.rows.push_back({check_status_button(update.tr, *request_id),
        callback_button(update.tr.text(say("Back")), "staff_lesson_" + encode_short_uuid(*user) + "_" +
                                                         std::to_string(course_id) + "_" +
                                                         std::to_string(lesson_id))});
    co_return reply;
}

async::task<message> retry_failed_grants(
    staff_api& gateway, const update_context& update, const nlohmann::json& known, std::string reason)
{
    failure_group what;
    what.course_id = known.at("course").get<std::int64_t>();
    what.reason = known.at("provider_reason").get<std::string>();
    what.needs_manual_action = known.at("needs_manual_action").get<bool>();
    const auto retried =
        co_await gateway.retry_failures(std::move(what), std::move(reason), update.idempotency_key());
    if (!retried)
        co_return gateway_error_message(update.tr, retried.error_code);
    message reply;
    reply.html =
        "👌 " + update.tr.plural(say("Retrying {n} lesson."), say("Retrying {n} lessons."), *retried);
    reply.rows.push_back({callback_button(update.tr.text(say("Problems")), "staff_problems")});
    co_return reply;
}

async::task<message> redrive_queue(
    staff_api& gateway, const update_context& update, const nlohmann::json& known, std::string reason)
{
    const auto done = co_await gateway.redrive_dead_letters(
        known.at("queue").get<std::string>(), std::move(reason), update.idempotency_key());
    if (!done)
        co_return gateway_error_message(update.tr, done.error_code);
    message reply;
    reply.html =
        "👌 " + update.tr.text(say("Messages requeued. Any that fail again will return to this list."));
    reply.rows.push_back({callback_button(update.tr.text(say("Problems")), "staff_problems")});
    co_return reply;
}

} // namespace

async::task<response> prompt_unlock_reason(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    co_return co_await prompt_access_reason(ctx, update, pressed, true);
}

async::task<response> prompt_lock_reason(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    co_return co_await prompt_access_reason(ctx, update, pressed, false);
}

// A crash before the gateway was asked leaves the prompt open and the update unhandled: it is handled again. A crash
// after it repeats the call with the same key, which requests nothing a second time.
async::task<response> submit_staff_request(bot_context& ctx, const update_context& update)
{
    auto reason = to_single_line(update.update.text);
    if (reason.empty()) {
        message reply;
        reply.html = update.tr.text(say("Please enter a one-line reason."));
        reply.rows.push_back({callback_button(update.tr.text(say("Cancel")), "staff_never")});
        co_return response(std::move(reply));
    }
    const auto known = nlohmann::json::parse(update.prompt->data);
    const auto what = known.at("do").get<std::string>();
    if ((what == "open" || what == "close") && !known.contains("reason"))
        co_return prompt_student_message(update, known, std::move(reason));
    staff_api gateway(ctx.gateway, update.account->user_id);
    message reply;
    if (what == "again")
        reply = co_await retry_failed_grants(gateway, update, known, std::move(reason));
    else if (what == "back")
        reply = co_await redrive_queue(gateway, update, known, std::move(reason));
    else
        reply = co_await request_access_change(gateway, update, known, std::move(reason));
    response out(std::move(reply));
    clear_prompt(out, update);
    co_return out;
}

// Crashes as above. The button of a prompt that has ended leads to the first screen.
async::task<response> use_default_student_text(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    const auto known =
        update.prompt ? nlohmann::json::parse(update.prompt->data, nullptr, false) : nlohmann::json::object();
    if (!known.is_object() || !known.contains("reason"))
        co_return co_await show_today_summary(ctx, update, pressed);
    staff_api gateway(ctx.gateway, update.account->user_id);
    std::string no_message;
    auto m = co_await request_access_change(gateway, update, known, std::move(no_message));
    auto out = response::edit_or_send(update, std::move(m));
    clear_prompt(out, update);
    co_return out;
}

// "staff_order_<request>"
async::task<response> show_request_status(
    bot_context& ctx, const update_context& update, const callback_args& pressed)
{
    const auto& tr = update.tr;
    const auto id = pressed.uuid_at(2);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(tr, "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto found = co_await gateway.fetch_request(*id);
    if (!found)
        co_return response::edit_or_send(update, gateway_error_message(tr, found.error_code));
    const bool is_in_progress = !courses::is_finished(found->state);
    std::string when;
    if (is_in_progress && found->kind == "grant" && found->user_id)
        when = co_await describe_unlock_condition(
            gateway, tr, *found->user_id, found->course_id, found->lesson_id);
    message reply;
    switch (found->state) {
    case courses::request_state::pending:
    case courses::request_state::running:
        reply.html = "⏳ " + (when.empty() ? tr.text(say("Still in progress.")) : when);
        break;
    case courses::request_state::done:
        reply.html = found->kind == "revoke" ? "🔒 " + tr.text(say("Done: the lesson is locked."))
                                             : "✅ " + tr.text(say("Done: the lesson is unlocked."));
        break;
    case courses::request_state::refused:
        reply.html =
            "⚠️ " + tr.text(say("Request rejected: {why}"),
                       {{"why", escape_truncated(
                                    translate(tr, faults::describe_boomstream_error(found->detail)), 500)}});
        break;
    }
    std::vector<button> buttons;
    if (is_in_progress)
        buttons.push_back(check_status_button(tr, *id));
    if (found->user_id)
        buttons.push_back(callback_button(tr.text(say("Back")),
            "staff_lesson_" + encode_short_uuid(*found->user_id) + "_" + std::to_string(found->course_id) +
                "_" + std::to_string(found->lesson_id)));
    else
        buttons.push_back(callback_button(tr.text(say("Back")), std::string(back_to_admin)));
    reply.rows.push_back(std::move(buttons));
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace coursegate::telegram_bot
