#include "handlers/notifications/email_hooks.hpp"

#include "handlers/conversation/site_links.hpp"
#include "handlers/notifications/attachments.hpp"
#include "handlers/notifications/metrics.hpp"
#include "storage/broadcast_recipients.hpp"
#include "storage/notification_requests.hpp"
#include "storage/notifications.hpp"
#include "storage/unsolicited_notification_limits.hpp"

namespace coursegate::telegram_bot {

mail::queue_hooks email_queue_hooks(const bot_context& ctx)
{
    mail::queue_hooks out;
    out.render = [&ctx](db::transaction& tx,
                     const mail::queued_email& queued) -> std::optional<mail::email_message> {
        auto email = mail::to_email_message(queued);
        if (queued.kind != broadcast_kind) {
            email.to = find_recipient_email(tx, queued.id).value_or("");
            if (const auto token = find_block_token(tx, queued.id); token && !ctx.site.empty())
                email.unsubscribe_url = block_sender_url(ctx, *token);
        }
        else if (const auto headers = load_email_headers(tx, queued.user_id.value(), queued.id)) {
            email.to = headers->email;
            email.reply_to = headers->reply_to;
            email.unsubscribe_url = ctx.site.empty() ? "" : block_sender_url(ctx, headers->token);
        }
        if (email.to.empty())
            return std::nullopt;
        if (const auto request = find_request_of(tx, queued.id))
            attach_to_email(ctx, *request, email);
        return email;
    };
    out.on_finished = [](db::transaction& tx, const mail::queued_email& email, mail::final_status status) {
        return [delivered = record_email_outcome(tx, email.id, status)] { record_metrics(delivered); };
    };
    return out;
}

} // namespace coursegate::telegram_bot
