#include "handlers/notifications/channel_membership.hpp"

#include "handlers/conversation/formatting.hpp"
#include "handlers/notifications/notification_text.hpp"
#include "storage/member_lists.hpp"
#include "storage/notification_requests.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/unsolicited_notification_limits.hpp"

#include "coursegate/mail/layout.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

constexpr int max_join_buttons = 3;

std::string_view removal_reason_text(std::optional<access_loss> loss)
{
    using texts::msg;
    if (!loss)
        return msg("Your access has been restored. Please join again.");
    switch (*loss) {
    case access_loss::ended:
        return msg("Your channel access has expired.");
    case access_loss::refunded:
        return msg("Your purchase was refunded.");
    case access_loss::ticket_gone:
        return msg("Access was included with your ticket, which was returned or transferred.");
    case access_loss::show_over:
        return msg("Access was included with an event that has ended.");
    case access_loss::show_cancelled:
        return msg("Access was included with an event that was cancelled.");
    case access_loss::course_closed:
        return msg("Access was included with a course that was refunded or is no longer available to you.");
    case access_loss::never_had:
        return msg("The author has limited the channel to people who purchased or were granted access.");
    case access_loss::unlinked:
        return msg("This Telegram account is no longer linked to your account on the site. Link it again, or "
                   "join with your currently linked account.");
    case access_loss::revoked:
    case access_loss::erased:
        break;
    }
    return msg("The author has revoked your access.");
}

events::notification_requested member_notification(
    const member_step& step, const member_details& details, const std::optional<student>& account)
{
    using texts::msg;
    events::notification_requested notification;
    notification.deduplication_key = std::string(removal_key_prefix) + base::to_string(base::new_uuid());
    notification.values = {{"channel", details.title}};
    if (step.step == member_step_kind::notify_removed) {
        notification.heading = msg("You were removed from “{channel}”");
        notification.text = removal_reason_text(details.access_loss_cause);
    }
    else {
        notification.heading = msg("Your request to join “{channel}” is pending");
        notification.text =
            account
                ? msg("Your account does not have access to this channel. I will approve your request as soon as "
                      "it does.")
                : msg("This Telegram account is not linked yet. If you already have access, link your account "
                      "and I will approve your request right away.");
    }
    const auto shop = slices::find_page_by_role(slices::page_role::shop).path;
    if (step.step == member_step_kind::notify_removed &&
        (!details.access_loss_cause || details.access_loss_cause == access_loss::unlinked))
        notification.set_link("/channels", msg("My channels"));
    else if (details.show_path)
        notification.set_link(*details.show_path, msg("View event"));
    else if (shop.empty())
        notification.set_link("/help", msg("Contact support"));
    else if (details.product_id)
        notification.set_link(shop + "/" + base::to_string(*details.product_id), msg("Buy access"));
    else
        notification.set_link(shop + "?course=" + std::to_string(details.course_id), msg("Browse products"));
    return notification;
}

} // namespace

void notify_member(db::transaction& tx, const bot_context& ctx, const member_step& step)
{
    const auto details = load_member_details(tx, step);
    if (step.step == member_step_kind::notify_removed &&
        details.access_loss_cause == access_loss::erased) // the user has requested erasure
        return;
    const auto account = find_student_by_telegram(tx, step.telegram_id);
    auto notification = member_notification(step, details, account);
    if (account && step.step == member_step_kind::notify_removed) {
        // A removal is stored as a notification request, so that it falls back to email. The sender's daily limit
        // does not apply, because members have asked to join. A block does, because an owner can also add people.
        if (has_blocked_course(tx, account->user_id, details.course_id))
            return;
        notification.is_requested = true;
        notification.user_id = account->user_id;
        if (details.course_id != 0)
            notification.course_id = details.course_id;
        notification.urgent = true;
        save_notification_request(tx, notification);
        return;
    }
    auto locale = account ? account->locale : texts::user_locale();
    if (!account)
        locale.language = texts::preferred_language(details.language_code).value_or(locale.language);
    const texts::localizer tr(ctx.texts, locale);
    new_message outgoing;
    outgoing.bot = step.bot;
    outgoing.chat_id = step.telegram_id;
    outgoing.key = notification.deduplication_key;
    outgoing.content = notification_as_message(ctx, tr, notification);
    // The button is a /start link and not a callback: unless the person starts the bot, Telegram lets it write only for
    // five minutes after the join request.
    const auto& sending_bot = *std::ranges::find(ctx.bots, step.bot, &bot::name);
    const auto link_account_button = url_button(
        tr.text(texts::msg("Link my account")), "https://t.me/" + sending_bot.username + "?start=link");
    if (!account)
        outgoing.content.rows.insert(outgoing.content.rows.begin(), std::vector<button>{link_account_button});
    telegram_bot::enqueue_messages(tx, {outgoing});
}

void add_join_buttons(db::transaction& tx, const texts::localizer& tr, const base::uuid& user_id,
    std::optional<std::int64_t> course_id, message& out)
{
    int button_count = 0;
    for (const auto& channel : list_own_channels(tx, user_id))
        if (channel.link && channel.status == own_channel_status::not_member &&
            course_id.value_or(channel.course_id) == channel.course_id && button_count++ < max_join_buttons)
        {
            const auto label =
                tr.text(texts::msg("Join “{channel}”"), {{"channel", truncate_text(channel.title, 40)}});
            out.rows.insert(out.rows.begin(), std::vector<button>{url_button(label, *channel.link)});
        }
}

void add_join_instructions(db::transaction& tx, const bot_context& ctx, const texts::localizer& tr,
    const events::notification_requested& notification, bool is_main_action, std::string& email)
{
    std::string text;
    for (const auto& channel : list_own_channels(tx, notification.user_id))
        if (channel.status == own_channel_status::not_member &&
            notification.course_id.value_or(channel.course_id) == channel.course_id)
            text += tr.text(texts::msg("Your Telegram channel: “{channel}”."),
                        {{"channel", prevent_autolinks(channel.title)}}) +
                    "\n";
    if (text.empty())
        return;
    text += tr.text(
        texts::msg("To join, open the link below and continue to Telegram. Our bot will let you in."));
    text += (is_main_action ? "\n" : "") +
            mail::link_paragraph(tr.text(texts::msg("Join channel")), ctx.site + "/channels");
    email.insert(std::min(email.rfind(mail::footer_separator), email.size()), "\n" + text);
}

} // namespace coursegate::telegram_bot
