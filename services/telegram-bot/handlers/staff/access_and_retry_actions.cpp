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

using texts::msg;

constexpr std::size_t max_reason_length = 500; // the gateway's limit

// Makes one line, without the control characters that the gateway rejects.
std::string to_single_line(std::string_view text)
{
    std::string out;
    for (const char c : truncate_text(text, max_reason_length))
        out += static_cast<unsigned char>(c) < 0x20 || c == 0x7F ? ' ' : c;
    return std::string(base::trimmed(out));
}

staff_action pending_action(const nlohmann::json& prompt_data)
{
    return base::find_enum<staff_action>(prompt_data.at("do").get<std::string>()).value();
}

async::task<response> prompt_access_reason(
    bot_context& ctx, const update_context& update, const callback_args& args, bool is_unlock)
{
    const auto id = args.uuid_at(2);
    const auto course_id = args.number_at(3);
    const auto lesson_id = args.number_at(4);
    if (!id || !staff_permissions(update).can_edit(course_id))
        co_return response::edit_or_send(
            update, gateway_error_message(update.tr, id ? "forbidden" : "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto trail = co_await gateway.explain_access(*id, course_id, lesson_id, update.tr.language());
    if (!trail)
        co_return response::edit_or_send(update, gateway_error_message(update.tr, trail.error_code));
    nlohmann::json prompt_data;
    prompt_data["do"] = base::name_of(is_unlock ? staff_action::open : staff_action::close);
    prompt_data["user"] = base::to_string(*id);
    prompt_data["course"] = course_id;
    prompt_data["lesson"] = lesson_id;
    const texts::values names{{"lesson", escape_truncated(trail->lesson_title, 120)},
        {"who", escape_truncated(trail->student, 260)}};
    const auto question =
        is_unlock ? update.tr.text(
                        msg("“{lesson}” will be unlocked for {who}, regardless of the access rules."), names)
                  : update.tr.text(
                        msg("“{lesson}” will be locked for {who} until it is unlocked manually."), names);
    co_return prompt_for_reason(update, question, prompt_data);
}

// A sentence that says when a requested lesson will open: the request waits until nothing is missing. Empty
// if nothing is missing.
async::task<std::string> describe_unlock_condition(staff_api& gateway, const texts::localizer& localizer,
    base::uuid user, std::int64_t course_id, std::int64_t lesson_id)
{
    const auto trail = co_await gateway.explain_access(user, course_id, lesson_id, localizer.language());
    if (trail && trail->is_closed)
        co_return localizer.text(msg("The video will unlock once you reopen the course for this student."));
    if (trail && trail->has_ended)
        co_return localizer.text(msg("The video will unlock once you extend the student’s access."));
    if (trail && trail->is_paused)
        co_return localizer.text(msg("The video will unlock when the course is resumed."));
    if (trail && !trail->has_video)
        co_return localizer.text(msg("The video will unlock once it is added to the lesson."));
    if (trail && !trail->has_subscription)
        co_return localizer.text(msg("The video will unlock once it has a Boomstream subscription."));
    const auto student = co_await gateway.fetch_student(user);
    if (student && !student->has_code)
        co_return localizer.text(msg("The video will unlock once the student has a Boomstream code."));
    co_return std::string();
}

button check_status_button(const texts::localizer& localizer, const base::uuid& request)
{
    return callback_button(
        "🔎 " + localizer.text(msg("Check status")), "staff_order_" + encode_short_uuid(request));
}

// The reason is for colleagues; the text for the student is a separate prompt.
response prompt_student_message(const update_context& update, nlohmann::json prompt_data, std::string reason)
{
    prompt_data["reason"] = std::move(reason);
    message reply;
    reply.html = update.tr.text(msg("Enter a short message for the student, or use the default message."));
    reply.rows.push_back({callback_button(update.tr.text(msg("Use default message")), "staff_neutral")});
    reply.rows.push_back({callback_button(update.tr.text(msg("Cancel")), "staff_never")});
    response out(std::move(reply));
    await_input(out, update, "staff.reason", prompt_data.dump());
    return out;
}

async::task<message> request_access_change(staff_api& gateway, const update_context& update,
    const nlohmann::json& prompt_data, std::string message_to_student)
{
    const auto user = base::parse_uuid(prompt_data.at("user").get<std::string>());
    const auto is_unlock = pending_action(prompt_data) == staff_action::open;
    const auto course_id = prompt_data.at("course").get<std::int64_t>();
    const auto lesson_id = prompt_data.at("lesson").get<std::int64_t>();
    auto reason = prompt_data.at("reason").get<std::string>();
    const auto request_id = co_await gateway.request_lock_or_unlock(is_unlock, *user, course_id, lesson_id,
        std::move(reason), std::move(message_to_student), update.idempotency_key());
    if (!request_id)
        co_return gateway_error_message(update.tr, request_id.error_code);
    std::string unlock_condition;
    if (is_unlock)
        unlock_condition =
            co_await describe_unlock_condition(gateway, update.tr, *user, course_id, lesson_id);
    message reply;
    if (!is_unlock)
        reply.html = "👌 " + update.tr.text(msg("Request submitted. Locking the lesson."));
    else if (unlock_condition.empty())
        reply.html =
            "👌 " + update.tr.text(msg("Request submitted. The video will unlock in a few seconds."));
    else
        reply.html = "👌 " + update.tr.text(msg("Request submitted.")) + " " + unlock_condition;
    reply.rows.push_back({check_status_button(update.tr, *request_id),
        callback_button(update.tr.text(msg("Back")), "staff_lesson_" + encode_short_uuid(*user) + "_" +
                                                         std::to_string(course_id) + "_" +
                                                         std::to_string(lesson_id))});
    co_return reply;
}

async::task<message> retry_failed_grants(
    staff_api& gateway, const update_context& update, const nlohmann::json& prompt_data, std::string reason)
{
    failure_group group;
    group.course_id = prompt_data.at("course").get<std::int64_t>();
    group.reason = prompt_data.at("provider_reason").get<std::string>();
    group.needs_manual_action = prompt_data.at("needs_manual_action").get<bool>();
    const auto retried =
        co_await gateway.retry_failures(std::move(group), std::move(reason), update.idempotency_key());
    if (!retried)
        co_return gateway_error_message(update.tr, retried.error_code);
    message reply;
    reply.html =
        "👌 " + update.tr.plural(msg("Retrying {n} lesson."), msg("Retrying {n} lessons."), *retried);
    reply.rows.push_back({callback_button(update.tr.text(msg("Problems")), "staff_problems")});
    co_return reply;
}

async::task<message> redrive_queue(
    staff_api& gateway, const update_context& update, const nlohmann::json& prompt_data, std::string reason)
{
    const auto result = co_await gateway.redrive_dead_letters(
        prompt_data.at("queue").get<std::string>(), std::move(reason), update.idempotency_key());
    if (!result)
        co_return gateway_error_message(update.tr, result.error_code);
    message reply;
    reply.html =
        "👌 " + update.tr.text(msg("Messages requeued. Any that fail again will return to this list."));
    reply.rows.push_back({callback_button(update.tr.text(msg("Problems")), "staff_problems")});
    co_return reply;
}

} // namespace

async::task<response> prompt_unlock_reason(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    co_return co_await prompt_access_reason(ctx, update, args, /*is_unlock=*/true);
}

async::task<response> prompt_lock_reason(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    co_return co_await prompt_access_reason(ctx, update, args, /*is_unlock=*/false);
}

// A crash before the gateway was asked leaves the prompt open and the update unhandled: it is handled again. A crash
// after it repeats the call with the same key, which requests nothing a second time.
async::task<response> submit_staff_request(bot_context& ctx, const update_context& update)
{
    auto reason = to_single_line(update.update.text);
    if (reason.empty()) {
        message reply;
        reply.html = update.tr.text(msg("Please enter a one-line reason."));
        reply.rows.push_back({callback_button(update.tr.text(msg("Cancel")), "staff_never")});
        co_return response(std::move(reply));
    }
    const auto prompt_data = nlohmann::json::parse(update.prompt->data);
    staff_api gateway(ctx.gateway, update.account->user_id);
    message reply;
    switch (pending_action(prompt_data)) {
    case staff_action::open:
    case staff_action::close:
        if (!prompt_data.contains("reason"))
            co_return prompt_student_message(update, prompt_data, std::move(reason));
        reply = co_await request_access_change(gateway, update, prompt_data, std::move(reason));
        break;
    case staff_action::again:
        reply = co_await retry_failed_grants(gateway, update, prompt_data, std::move(reason));
        break;
    case staff_action::back:
        reply = co_await redrive_queue(gateway, update, prompt_data, std::move(reason));
        break;
    }
    response out(std::move(reply));
    clear_prompt(out, update);
    co_return out;
}

// Safe to repeat, like submit_staff_request(). If the prompt has ended, the button leads to the first screen.
async::task<response> use_default_student_text(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto prompt_data =
        update.prompt ? nlohmann::json::parse(update.prompt->data, nullptr, false) : nlohmann::json::object();
    if (!prompt_data.is_object() || !prompt_data.contains("reason"))
        co_return co_await show_today_summary(ctx, update, args);
    staff_api gateway(ctx.gateway, update.account->user_id);
    std::string no_message;
    auto m = co_await request_access_change(gateway, update, prompt_data, std::move(no_message));
    auto out = response::edit_or_send(update, std::move(m));
    clear_prompt(out, update);
    co_return out;
}

// "staff_order_<request>"
async::task<response> show_request_status(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto& tr = update.tr;
    const auto id = args.uuid_at(2);
    if (!id)
        co_return response::edit_or_send(update, gateway_error_message(tr, "not_found"));
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto request = co_await gateway.fetch_request(*id);
    if (!request)
        co_return response::edit_or_send(update, gateway_error_message(tr, request.error_code));
    const bool is_in_progress = !courses::is_finished(request->state);
    std::string unlock_condition;
    if (is_in_progress && request->kind == events::manual_request_kind::grant && request->user_id)
        unlock_condition = co_await describe_unlock_condition(
            gateway, tr, *request->user_id, request->course_id, request->lesson_id);
    message reply;
    switch (request->state) {
    case courses::request_state::pending:
    case courses::request_state::running:
        reply.html =
            "⏳ " + (unlock_condition.empty() ? tr.text(msg("Still in progress.")) : unlock_condition);
        break;
    case courses::request_state::done:
        reply.html = request->kind == events::manual_request_kind::revoke
                         ? "🔒 " + tr.text(msg("Done: the lesson is locked."))
                         : "✅ " + tr.text(msg("Done: the lesson is unlocked."));
        break;
    case courses::request_state::refused:
        reply.html =
            "⚠️ " +
            tr.text(msg("Request rejected: {why}"),
                {{"why", escape_truncated(
                             translate(tr, faults::describe_boomstream_error(request->detail)), 500)}});
        break;
    }
    std::vector<button> buttons;
    if (is_in_progress)
        buttons.push_back(check_status_button(tr, *id));
    if (request->user_id)
        buttons.push_back(callback_button(tr.text(msg("Back")),
            "staff_lesson_" + encode_short_uuid(*request->user_id) + "_" +
                std::to_string(request->course_id) + "_" + std::to_string(request->lesson_id)));
    else
        buttons.push_back(callback_button(tr.text(msg("Back")), std::string(back_to_admin)));
    reply.rows.push_back(std::move(buttons));
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace coursegate::telegram_bot
