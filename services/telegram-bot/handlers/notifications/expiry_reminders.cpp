#include "handlers/notifications/expiry_reminders.hpp"

#include "handlers/notifications/delivery_channels.hpp"
#include "storage/expiry_reminders.hpp"
#include "storage/unsolicited_notification_limits.hpp"

namespace coursegate::telegram_bot {
namespace {

void send_expiry_reminder(
    db::transaction& tx, const bot_context& ctx, bool has_mail, const expiry_reminder& reminder)
{
    const auto recipient = load_subscriber(tx, reminder.user_id);
    const auto quiet = quiet_hours_of(recipient);
    if (!recipient.has_account || (quiet && quiet_until(*quiet, recipient.now)))
        return;
    const auto channel = channel_selector(tx, ctx, recipient, has_mail)
                             .channel_for(reminder.course_id, reminder.has_telegram_failed);
    if (!channel || recipient.has_muted(events::topics::expiry))
        return record_unreachable(tx, reminder);
    // The sender limits apply, because an author could cause any number of reminders by moving the expiry date.
    const auto deduplication_key =
        "closing/" + std::to_string(reminder.course_id) + "/" + base::to_iso8601(reminder.closes_at);
    const auto admitted = check_sender_limits(
        tx, {reminder.user_id, deduplication_key, reminder.course_id, unsolicited_kind::video});
    if (!admitted.drop_reason.empty())
        return record_unreachable(tx, reminder);
    const texts::localizer tr(ctx.texts, recipient.locale, recipient.now);
    const expiring_course course{reminder.title, reminder.closes_at};
    new_notification notification;
    notification.id = reminder.notification_id;
    notification.bot = channel->bot;
    auto by_telegram = expiry_message(ctx, tr, course);
    auto by_mail = expiry_email(ctx, tr, course);
    if (admitted.token)
        add_block_sender_link(ctx, tr, *admitted.token, by_telegram, by_mail);
    enqueue_notification(tx, recipient, notification, std::move(by_telegram), std::move(by_mail));
}

} // namespace

std::optional<base::uuid> send_expiry_reminders(
    db::transaction& tx, const bot_context& ctx, bool has_mail, const std::optional<base::uuid>& after)
{
    const auto page = find_due_expiry_reminders(tx, after);
    for (const auto& reminder : page.reminders)
        send_expiry_reminder(tx, ctx, has_mail, reminder);
    return page.last;
}

} // namespace coursegate::telegram_bot
