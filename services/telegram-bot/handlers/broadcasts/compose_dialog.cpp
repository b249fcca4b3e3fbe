// The dialog that composes a broadcast: course, audience, text. A preview with the number of recipients follows, and
// only "send" sends it. Buttons "cast_…", prompt "cast.text".
#include "handlers/broadcasts/audience_picker.hpp"
#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "handlers/broadcasts/screens.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr int recent_broadcast_count = 8;

std::string lesson_title(const std::vector<courses::lesson>& lessons, std::int64_t id)
{
    const auto found =
        std::find_if(lessons.begin(), lessons.end(), [&](const courses::lesson& l) { return l.id == id; });
    return found == lessons.end() ? std::to_string(id) : found->name();
}

response text_prompt(const update_context& update, std::int64_t course_id, const audience& target_audience)
{
    message reply;
    reply.html = update.tr.text(
        msg("Enter your message. You can use Markdown. You will see a preview before it is sent."));
    if (is_automation_trigger(target_audience.segment))
        reply.rows.push_back({callback_button("📝 " + update.tr.text(msg("Use message template")),
            "cast_ready_" + std::to_string(course_id) + "_" + to_string(target_audience))});
    reply.rows.push_back({callback_button(update.tr.text(msg("Cancel")), "staff_never")});
    auto out = response::edit_or_send(update, std::move(reply));
    nlohmann::json prompt_data;
    prompt_data["course"] = course_id;
    prompt_data["to"] = to_string(target_audience);
    await_input(out, update, "cast.text", prompt_data.dump());
    return out;
}

// "cast_to_<course>_<audience>"
async::task<response> prompt_for_text(bot_context&, const update_context& update, const callback_args& args)
{
    const auto course_id = args.number_at(2);
    const auto number = args.string_at(4);
    const auto target_audience = parse_audience(args.string_at(3) + (number.empty() ? "" : "_" + number));
    if (!target_audience || target_audience->segment == audience::kind::one ||
        !can_message_students(update, course_id))
        co_return permission_denied_reply(update);
    co_return text_prompt(update, course_id, *target_audience);
}

async::task<std::optional<broadcast>> load_selected_broadcast(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto id = args.uuid_at(2);
    if (!id)
        co_return std::nullopt;
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return staff_permissions(update).sees_all ||
                       has_rights_for_broadcast(tx, update.account->user_id, *id)
                   ? find_broadcast(tx, *id)
                   : std::nullopt;
    });
    if (found &&
        !std::ranges::all_of(found->courses, [&](auto c) { return staff_permissions(update).can_view(c); }))
        found.reset();
    co_return found;
}

// The broadcast was drafted by this person in this bot; it may have been sent since.
bool is_own_draft(const update_context& update, const std::optional<broadcast>& broadcast)
{
    return broadcast && broadcast->bot == update.bot.name &&
           broadcast->written_by == update.account->user_id &&
           can_message_students(update, broadcast->courses.front());
}

site::actor audit_actor(const update_context& update)
{
    site::actor out;
    out.principal = "user/" + base::to_string(update.account->user_id);
    out.via_daemon = "telegram-bot";
    return out;
}

broadcast new_draft(const update_context& update, std::int64_t course_id, const audience& target_audience,
    message_content content)
{
    broadcast out;
    out.id = base::new_uuid();
    out.courses = {course_id};
    out.target_audience = target_audience;
    out.subject = std::move(content.subject);
    out.text = std::move(content.text);
    out.written_by = update.account->user_id;
    out.bot = update.bot.name;
    out.chat_id = update.update.chat_id;
    return out;
}

// Stores the draft, and answers with two messages: the message as a recipient gets it, and the count with the buttons.
async::task<response> save_and_preview_draft(
    bot_context& ctx, const update_context& update, broadcast broadcast)
{
    std::string lesson;
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        if (broadcast.target_audience.segment == audience::kind::passed ||
            broadcast.target_audience.segment == audience::kind::unpassed)
            lesson = lesson_title(courses::load_course_lessons(tx, broadcast.courses.front()),
                broadcast.target_audience.number);
        return preview_broadcast(tx, broadcast, available_transports(ctx, broadcast.bot));
    });
    const auto& tr = update.tr;
    found.example.locale = tr.language();
    message confirmation;
    confirmation.html = tr.text(msg("This is a preview of your message.")) + "\n" +
                        escape_truncated(found.example.course_title, 120) + ". " +
                        escape_html(audience_title(tr, broadcast.target_audience, lesson)) + ".\n" +
                        format_recipient_counts(tr, broadcast.target_audience, found.reach);
    if (!ctx.has_mail && found.reach.unreachable > 0)
        confirmation.html +=
            "\n" +
            tr.text(msg(
                "No mail server is set up, so only people who use the Telegram bot get messages. Ask your site operator to set one up."));
    if (found.reach.by_email > 0 && !found.example.reply_to.empty())
        confirmation.html += "\n" + tr.text(msg("Email replies go to {reply_to}."),
                                        {{"reply_to", escape_html(found.example.reply_to)}});
    if (found.reach.reachable() > 0)
        confirmation.rows.push_back(
            {callback_button("📣 " + tr.text(msg("Send")), "cast_send_" + encode_short_uuid(broadcast.id))});
    confirmation.rows.push_back(
        {callback_button((broadcast.is_offer ? "☑️ " : "⬜ ") + tr.text(msg("This is a marketing message")),
            "cast_offer_" + encode_short_uuid(broadcast.id))});
    append_without_account(confirmation, ctx, tr, found.without_account, broadcast.courses);
    confirmation.rows.push_back({callback_button("✏️ " + tr.text(msg("Rewrite message")),
                                     "cast_edit_" + encode_short_uuid(broadcast.id)),
        callback_button(tr.text(msg("Cancel")), "staff_never")});
    response out(to_telegram_message(ctx, broadcast, found.example));
    out.replies.push_back({std::move(confirmation)});
    out.writes.push_back([broadcast](db::transaction& tx) { save_broadcast_draft(tx, broadcast); });
    clear_prompt(out, update);
    co_return out;
}

// "cast_ready_<course>_<audience>"
async::task<response> use_default_message(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto target_audience = parse_audience(args.string_at(3));
    if (!target_audience || !is_automation_trigger(target_audience->segment) ||
        !can_message_students(update, args.number_at(2)))
        co_return permission_denied_reply(update);
    auto b = new_draft(update, args.number_at(2), *target_audience,
        default_message(ctx.texts, target_audience->segment, update.tr.language()));
    co_return co_await save_and_preview_draft(ctx, update, std::move(b));
}

// "cast_offer_<broadcast>": the count changes in place.
async::task<response> toggle_marketing_flag(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    auto broadcast = co_await load_selected_broadcast(ctx, update, args);
    if (!is_own_draft(update, broadcast))
        co_return permission_denied_reply(update);
    if (broadcast->state != broadcast_state::draft)
        co_return response::edit_or_send(update, progress_message(update.tr, *broadcast));
    broadcast->is_offer = !broadcast->is_offer;
    auto out = co_await save_and_preview_draft(ctx, update, *broadcast);
    out.replies.erase(out.replies.begin());
    out.replies.front().edited_message_id = update.update.message_id;
    co_return out;
}

// "cast_edit_<broadcast>": the old draft is abandoned unchanged.
async::task<response> prompt_for_rewrite(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto broadcast = co_await load_selected_broadcast(ctx, update, args);
    if (!is_own_draft(update, broadcast))
        co_return permission_denied_reply(update);
    co_return text_prompt(update, broadcast->courses.front(), broadcast->target_audience);
}

// "cast_send_<broadcast>". A second press finds the broadcast in progress and shows its progress.
async::task<response> confirm_and_send(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    auto broadcast = co_await load_selected_broadcast(ctx, update, args);
    if (!is_own_draft(update, broadcast))
        co_return permission_denied_reply(update);
    if (broadcast->state != broadcast_state::draft)
        co_return response::edit_or_send(update, progress_message(update.tr, *broadcast));
    broadcast->state = broadcast_state::accepted;
    broadcast->message_id = update.update.message_id;
    auto out = response::edit_or_send(update, progress_message(update.tr, *broadcast));
    out.writes.push_back([broadcast = *broadcast, by = audit_actor(update)](
                             db::transaction& tx) { start_broadcast(tx, by, broadcast); });
    co_return out;
}

// "cast_stop_<broadcast>"
async::task<response> stop_sending(bot_context& ctx, const update_context& update, const callback_args& args)
{
    auto broadcast = co_await load_selected_broadcast(ctx, update, args);
    if (!broadcast ||
        !can_stop_broadcast(staff_permissions(update), *broadcast)) // allowed in any bot: stopping is urgent
        co_return permission_denied_reply(update);
    if (broadcast->is_in_progress())
        broadcast->state = broadcast_state::stopping;
    auto out = response::edit_or_send(update, progress_message(update.tr, *broadcast));
    out.writes.push_back([broadcast = *broadcast, by = audit_actor(update)](
                             db::transaction& tx) { stop_broadcast(tx, by, broadcast); });
    co_return out;
}

async::task<response> show_broadcast(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    const auto broadcast = co_await load_selected_broadcast(ctx, update, args);
    if (!broadcast)
        co_return response::edit_or_send(update, gateway_error_message(update.tr, "not_found"));
    auto out = progress_message(update.tr, *broadcast);
    if (broadcast->is_in_progress() && !can_stop_broadcast(staff_permissions(update), *broadcast))
        out.rows = {{callback_button(update.tr.text(msg("Back")), "cast_list")}}; // instead of "stop"
    co_return response::edit_or_send(update, std::move(out));
}

async::task<response> show_recent_broadcasts(
    bot_context& ctx, const update_context& update, const callback_args&)
{
    const auto rights = staff_permissions(update);
    const auto broadcasts = co_await ctx.db.read_once([&](db::transaction& tx) {
        return list_recent_broadcasts(
            tx, rights.viewable_courses(), update.account->user_id, recent_broadcast_count);
    });
    const auto& tr = update.tr;
    message reply;
    reply.html = "<b>" + tr.text(msg("Recent broadcasts")) + "</b>";
    if (broadcasts.empty())
        reply.html += "\n" + tr.text(msg("No messages have been sent to students yet."));
    for (const auto& broadcast : broadcasts) {
        reply.html +=
            "\n\n" + tr.format_time(broadcast.send_at.value_or(broadcast.created_at)) + ", " +
            escape_truncated(broadcast.author, 80) + "\n" + escape_truncated(broadcast.course_title, 80) +
            ", " + escape_truncated(audience_title(tr, broadcast), 120) + ": " +
            tr.text(msg("{sent} of {all}"),
                {{"sent", tr.number(broadcast.sent_count)}, {"all", tr.number(broadcast.recipient_count)}}) +
            "\n<i>" + escape_truncated(broadcast.text, 100) + "</i>";
        if (broadcast.is_in_progress())
            reply.rows.push_back({callback_button(
                "📤 " + truncate_text(broadcast.text, 40), "cast_show_" + encode_short_uuid(broadcast.id))});
    }
    reply.rows.push_back({callback_button(tr.text(msg("Back")), std::string(back_to_admin))});
    co_return response::edit_or_send(update, std::move(reply));
}

// Keyed by the word after "cast_".
constexpr std::array<std::pair<std::string_view, staff_screen>, 11> steps{{
    {"new", show_course_picker},
    {"passed", show_lesson_picker},
    {"unpassed", show_lesson_picker},
    {"to", prompt_for_text},
    {"ready", use_default_message},
    {"edit", prompt_for_rewrite},
    {"offer", toggle_marketing_flag},
    {"send", confirm_and_send},
    {"stop", stop_sending},
    {"show", show_broadcast},
    {"list", show_recent_broadcasts},
}};

} // namespace

async::task<response> handle_broadcast_button(bot_context& ctx, const update_context& update)
{
    if (auto rejection = check_staff_access(ctx, update, site::right::students))
        co_return response::edit_or_send(update, std::move(*rejection));
    const callback_args args(
        update.update.kind == update_kind::button_pressed ? update.update.data : "cast_new");
    const auto word = args.string_at(1);
    staff_screen step = show_today_summary;
    for (const auto& [name, step_handler] : steps)
        if (name == word)
            step = step_handler;
    co_return co_await step(ctx, update, args);
}

async::task<response> handle_broadcast_text(bot_context& ctx, const update_context& update)
{
    if (auto rejection = check_staff_access(ctx, update, site::right::students))
        co_return response(std::move(*rejection));
    const auto prompt_data = nlohmann::json::parse(update.prompt->data);
    const auto course_id = prompt_data.at("course").get<std::int64_t>();
    const auto target_audience = parse_audience(prompt_data.at("to").get<std::string>()).value_or(audience{});
    const auto& tr = update.tr;
    auto rejection = gateway_error_message(tr, "forbidden");
    std::optional<message_content> content;
    try {
        if (can_message_students(update, course_id))
            content = validate_content({"", update.update.text});
    }
    catch (const site::request_error& error) {
        rejection.html = tr.text(error.user_message().text);
        rejection.rows = {{callback_button("✏️ " + tr.text(msg("Rewrite message")),
                               "cast_to_" + std::to_string(course_id) + "_" + to_string(target_audience)),
            callback_button(tr.text(msg("Cancel")), "staff_never")}};
    }
    if (content)
        co_return co_await save_and_preview_draft(
            ctx, update, new_draft(update, course_id, target_audience, *content));
    response out(std::move(rejection));
    // Telegram splits a long text into several messages, and the next part must not be taken for the broadcast.
    clear_prompt(out, update);
    co_return out;
}

} // namespace coursegate::telegram_bot
