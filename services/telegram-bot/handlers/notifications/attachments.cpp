#include "handlers/notifications/attachments.hpp"

#include "coursegate/events/attachment.hpp"
#include "coursegate/images/qr_code.hpp"

namespace coursegate::telegram_bot {

std::string attachments_error(const bot_context& ctx, const events::notification_requested& notification)
{
    if (notification.qr_codes.size() > 10)
        return "qr_codes: must have at most 10 items";
    for (const auto& [caption, encrypted] : notification.qr_codes)
        if (const auto path = events::decrypt_attachment(*ctx.keys, encrypted);
            !path || !path->starts_with('/') || path->size() > 500)
            return "qr_codes: each item must be an encrypted path of at most 500 bytes";
    std::size_t bytes = 0;
    for (const auto& [name, encrypted] : notification.attachments) {
        if (name.empty() || name.size() > 60 ||
            name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != name.npos)
            return "attachments: each name must be 1 to 60 lowercase letters, digits, hyphens or dots";
        const auto content = events::decrypt_attachment(*ctx.keys, encrypted);
        if (!content)
            return "attachments: each file must be encrypted";
        bytes += content->size();
    }
    if (notification.attachments.size() > events::max_attachments || bytes > events::max_attachment_bytes)
        return "attachments: must be at most 20 files of 1 MB in total";
    return {};
}

void attach_to_email(
    const bot_context& ctx, const events::notification_requested& notification, mail::email_message& email)
{
    for (const auto& [caption, encrypted] : notification.qr_codes)
        if (const auto path = events::decrypt_attachment(*ctx.keys, encrypted))
            email.images.push_back({prevent_autolinks(truncate_text(caption, 300)), ctx.site + *path,
                images::encode_png(images::make_qr_code(ctx.site + *path))});
    for (const auto& [name, encrypted] : notification.attachments)
        if (auto content = events::decrypt_attachment(*ctx.keys, encrypted))
            email.attachments.push_back({name, std::move(*content)});
}

std::vector<message> attach_to_message(const bot_context& ctx, const texts::localizer& tr,
    const events::notification_requested& notification, message& out)
{
    constexpr std::size_t max_photo_caption = 1024;
    std::vector<message> codes;
    for (const auto& [caption, encrypted] : notification.qr_codes)
        if (const auto path = events::decrypt_attachment(*ctx.keys, encrypted))
            codes.push_back({.html = escape_html(truncate_text(caption, 300)),
                .is_silent = true,
                .qr_code = ctx.site + *path});
    if (codes.empty() || notification.topic != events::topics::purchases)
        return codes;
    out.qr_code = codes.front().qr_code;
    if (codes.size() > 1)
        out.html +=
            "\n\n" + tr.text(texts::msg("This QR code is for {name}. Open the others with the button below."),
                         {{"name", codes.front().html}});
    out.html = truncate_html(out.html, max_photo_caption);
    return {};
}

} // namespace coursegate::telegram_bot
