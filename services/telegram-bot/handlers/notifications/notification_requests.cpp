#include "handlers/notifications/notification_requests.hpp"

#include "domain/callback_data.hpp"
#include "domain/notification_opt_out.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/play_button.hpp"
#include "handlers/conversation/support_messages.hpp"
#include "handlers/notifications/attachments.hpp"
#include "handlers/notifications/channel_membership.hpp"
#include "handlers/notifications/delivery_channels.hpp"
#include "storage/faq_and_support_messages.hpp"
#include "storage/notification_requests.hpp"
#include "storage/unsolicited_notification_limits.hpp"

#include "coursegate/slices/notification_topics.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

std::string validation_error_of(const texts::catalogue& texts, const events::notification_requested& event,
    const std::string& member, const std::string& msgid)
{
    if (!texts.has(msgid))
        return member + ": unknown translation key: " + msgid;
    for (const auto placeholder : texts::placeholders_in(msgid))
        if (const std::string name(placeholder);
            !event.values.contains(name) && (name == "n" || !event.times.contains(name)))
            return "values." + name + ": is required by a placeholder in the " + member;
    return {};
}

// {n} selects a text's plural form, so it must be a whole number.
bool is_whole_number(const std::string& text)
{
    return text.size() <= 18 && text.find_first_not_of("0123456789") == text.npos;
}

std::string validation_error_of(const bot_context& ctx, const events::notification_requested& event)
{
    if (const auto n = event.values.find("n"); n != event.values.end() && !is_whole_number(n->second))
        return "values.n: must be an integer";
    if (const auto topic = event.effective_topic();
        topic != events::topics::purchases && topic != events::topics::account &&
        std::ranges::count(slices::notification_topics(), topic, &slices::notification_topic::name) == 0)
        return "topic: no enabled service declares " + topic;
    if (event.link.has_value() != event.button.has_value())
        return event.link ? "button: is required when link is set" : "link: is required when button is set";
    auto error = attachments_error(ctx, event);
    if (error.empty())
        error = validation_error_of(ctx.texts, event, "heading", event.heading);
    if (error.empty())
        error = validation_error_of(ctx.texts, event, "text", event.text);
    if (error.empty() && event.button)
        error = validation_error_of(ctx.texts, event, "button", *event.button);
    return error;
}

// Urgent notifications and receipts are sent even if the person has turned all channels off.
bool overrides_channel_settings(const events::notification_requested& event)
{
    return event.urgent ||
           (event.effective_topic() == events::topics::purchases && event.is_requested.value_or(false));
}

// A support reply goes to the chat in which the question was asked. Otherwise Telegram comes first, as for all
// notifications. If no enabled channel reaches the person, an urgent notification or a receipt also uses the channels
// that they have switched off.
std::optional<delivery_channel> choose_channel(db::transaction& tx, const bot_context& ctx,
    subscriber recipient, bool has_mail, const notification_request& request)
{
    if (const auto question = find_question_message(tx, request.event.deduplication_key);
        question && question->is_answer && !request.has_telegram_failed && recipient.telegram_id != 0 &&
        std::ranges::count(ctx.bots, question->bot, &bot::name) > 0)
        return delivery_channel{question->bot};
    auto channel = channel_selector(tx, ctx, recipient, has_mail)
                       .channel_for(request.event.course_id, request.has_telegram_failed);
    if (channel || !overrides_channel_settings(request.event))
        return channel;
    recipient.by_telegram = true;
    recipient.by_email = recipient.has_email;
    return channel_selector(tx, ctx, recipient, has_mail)
        .channel_for(request.event.course_id, request.has_telegram_failed);
}

// Adds the buttons for an order's video and channels. A buyer gets a single message, because the videos that a purchase
// unlocks have no notification of their own (is_unlocked_by_purchase).
void add_order_actions(db::transaction& tx, const bot_context& ctx, const texts::localizer& tr,
    const events::notification_requested& notification, message& by_telegram, email_text& by_mail)
{
    const auto play =
        first_play_button(tx, ctx, tr, notification.user_id, base::to_string(*notification.order_id));
    add_join_buttons(tx, tr, notification.user_id, notification.course_id, by_telegram);
    const bool is_main_action = !play && notification.attachments.empty();
    add_join_instructions(tx, ctx, tr, notification, is_main_action, by_mail.text);
    if (play)
        by_telegram.rows.insert(by_telegram.rows.begin(), std::vector<button>{*play});
}

// Puts the text of a support question or reply below the notification's heading, with a button to write back in the
// chat.
void append_support_message(
    const texts::localizer& tr, const question_message& question, message& by_telegram, email_text& by_mail)
{
    const auto question_excerpt = truncate_text(question.first_text, 200);
    auto text = question.is_answer ? "<i>" + escape_html(question_excerpt) + "</i>\n\n" : std::string();
    text += (question.writer.empty() ? "" : bold_title_html(question.writer) + "\n") +
            (question.is_answer ? support_reply_html(question.text) : escape_html(question.text));
    const auto heading_end = by_telegram.html.find("\n\n");
    if (question.is_answer) // in the chat, only the button continues the conversation
        by_telegram.html.replace(heading_end, std::string::npos,
            "\n\n" +
                translate_html(tr, texts::msg("If anything is still unclear, tap “Send another message”.")));
    by_telegram.html.insert(heading_end, "\n\n" + text);
    const auto reply = question.is_answer ? callback_button(tr.text(texts::msg("Send another message")),
                                                "ask_more_" + encode_short_uuid(question.question_id))
                                          : callback_button(tr.text(texts::msg("Reply here")),
                                                "reply_" + encode_short_uuid(question.question_id));
    by_telegram.rows.insert(by_telegram.rows.begin(), std::vector<button>{reply});
    const auto signed_text = (question.writer.empty() ? "" : prevent_autolinks(question.writer) + ":\n") +
                             (question.is_answer ? question.text : prevent_autolinks(question.text));
    by_mail.text = (question.is_answer ? "> " + prevent_autolinks(question_excerpt) + "\n\n" : "") +
                   signed_text + "\n\n" + by_mail.text;
}

void queue_requested_notification(db::transaction& tx, const bot_context& ctx, const subscriber& recipient,
    const notification_request& request, const std::optional<unsolicited_notification>& unsolicited,
    const delivery_channel& channel, bool is_quiet)
{
    const auto admitted = unsolicited ? check_sender_limits(tx, *unsolicited) : admission{};
    if (!admitted.drop_reason.empty()) {
        drop_notification_request(tx, request.event, admitted.drop_reason);
        return;
    }
    const texts::localizer tr(ctx.texts, recipient.locale, recipient.now);
    auto by_telegram = notification_as_message(ctx, tr, request.event);
    auto by_mail = notification_as_email(ctx, tr, request.event);
    if (const auto question = find_question_message(tx, request.event.deduplication_key)) {
        append_support_message(tr, *question, by_telegram, by_mail);
        by_telegram.is_silent = is_quiet;
    }
    for (const auto add_buttons : ctx.hooks.on_notification)
        add_buttons(tr, request.event.deduplication_key, by_telegram);
    const auto opt_out_offered =
        choose_opt_out(request.event.effective_topic(), admitted.token.has_value(), admitted.is_student);
    if (opt_out_offered == opt_out::settings) // an email has the link in its footer
        by_telegram.html += "\n\n" + translate_html(tr, texts::msg("Notification settings: /notify"));
    else if (opt_out_offered == opt_out::block_sender)
        add_block_sender_link(ctx, tr, *admitted.token, by_telegram, by_mail);
    new_notification notification;
    notification.id = base::new_uuid();
    notification.bot = channel.bot;
    notification.overrides_preferences = overrides_channel_settings(request.event);
    notification.until = request.event.until;
    if (request.event.order_id)
        add_order_actions(tx, ctx, tr, request.event, by_telegram, by_mail);
    // Access often ends at midnight, so a removal from a channel arrives without sound in quiet hours.
    if (request.event.deduplication_key.starts_with(removal_key_prefix))
        by_telegram.is_silent = is_quiet;
    auto qr_images = attach_to_message(ctx, tr, request.event, by_telegram);
    enqueue_notification(tx, recipient, notification, std::move(by_telegram), std::move(by_mail),
        std::move(qr_images), ctx.keys);
    link_request_to_notification(tx, request.event, notification.id);
}

} // namespace

async::task<events::verdict> on_notification_requested::operator()(
    const events::notification_requested& event, events::message_context&) const
{
    if (auto error = validation_error_of(ctx, event); !error.empty())
        co_return events::verdict::dead_letter(std::move(error));
    co_await ctx.db.transact([&](db::transaction& tx) { save_notification_request(tx, event); });
    co_return events::verdict::ack();
}

bool send_requested_notifications(
    db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail, bool is_quiet)
{
    bool has_deferred = false;
    for (auto& request : list_pending_requests(tx, recipient.user_id)) {
        const auto unsolicited = as_unsolicited(tx, request.event);
        if (unsolicited) // an author cannot override the recipient's quiet hours and opt-outs
            request.event.urgent = false;
        if (!recipient.has_account)
            drop_notification_request(tx, request.event, "account not found");
        else if (recipient.has_muted(request.event.effective_topic()))
            drop_notification_request(tx, request.event, "topic is turned off");
        else if (request.event.until && *request.event.until <= recipient.now)
            drop_notification_request(tx, request.event, "notification expired");
        else if (is_quiet && !request.event.urgent)
            has_deferred = true;
        else if (const auto channel = choose_channel(tx, ctx, recipient, has_mail, request))
            queue_requested_notification(tx, ctx, recipient, request, unsolicited, *channel, is_quiet);
        else
            drop_notification_request(tx, request.event, "recipient is unreachable");
    }
    return has_deferred;
}

} // namespace coursegate::telegram_bot
