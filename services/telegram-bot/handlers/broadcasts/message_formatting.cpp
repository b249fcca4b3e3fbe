#include "handlers/broadcasts/message_formatting.hpp"

#include "handlers/conversation/site_links.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/courses/author_contact.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {

using texts::msg;

namespace {

void append_nonzero_count(
    std::string& out, const texts::localizer& localizer, std::string_view msgid, int count)
{
    if (count > 0)
        out += (out.empty() ? "" : ", ") + localizer.text(msgid, {{"count", localizer.number(count)}});
}

std::string format_counts(const texts::localizer& localizer, const recipient_counts& counts)
{
    std::string out;
    append_nonzero_count(out, localizer, msg("{count} via Telegram"), counts.by_telegram);
    append_nonzero_count(out, localizer, msg("{count} by email"), counts.by_email);
    append_nonzero_count(out, localizer, msg("{count} unreachable"), counts.unreachable);
    append_nonzero_count(out, localizer, msg("{count} over the daily limit"), counts.limited);
    return out;
}

std::string without_account_text(const texts::localizer& tr, int people)
{
    return tr.plural(msg("{n} student on Stepik has no account here yet, and is left out."),
        msg("{n} students on Stepik have no account here yet, and are left out."), people);
}

std::string without_account_path(const std::vector<std::int64_t>& courses)
{
    return "/admin/students?show=no-account" +
           (courses.size() == 1 ? "&course=" + std::to_string(courses.front()) : "");
}

struct progress_label
{
    const char* icon;
    std::string_view text;
};

progress_label progress_label_of(broadcast_state state)
{
    switch (state) {
    case broadcast_state::accepted:
    case broadcast_state::sending:
        return {"📤 ", msg("Sending")};
    case broadcast_state::done:
        return {"✅ ", msg("Sent")};
    case broadcast_state::draft:
    case broadcast_state::scheduled:
    case broadcast_state::stopping:
    case broadcast_state::stopped:
        break;
    }
    return {"🛑 ", msg("Stopped")};
}

} // namespace

personalized_message personalize_broadcast(
    const bot_context& ctx, const broadcast& broadcast, const recipient& recipient)
{
    const auto content =
        translate_default_text(ctx.texts, {broadcast.subject, broadcast.text}, recipient.locale);
    personalized_message out;
    const placeholder_values values{recipient.first_name,
        recipient.lesson_id ? recipient.lesson_title : recipient.course_title, recipient.course_title};
    out.heading = recipient.course_title + (content.subject.empty() ? "" : ": ") +
                  render_broadcast_subject(content.subject, values);
    out.body = render_broadcast_text(content.text, values);
    if (recipient.lesson_id && !ctx.site.empty()) {
        out.button = ctx.texts.text(recipient.locale, msg("Go to lesson"));
        out.lesson_path = "/lessons/" + std::to_string(*recipient.lesson_id) +
                          "?course=" + std::to_string(recipient.course_id);
    }
    courses::course written_in;
    written_in.contact = recipient.contact;
    if (const auto contact = courses::contact_of(written_in); !contact.label.empty())
        out.reply_hint = ctx.texts.text(recipient.locale, msg("Reply to: {contact}"),
            {{"contact", contact.link.starts_with("mailto:") ? contact.label : contact.link}});
    return out;
}

message to_telegram_message(const bot_context& ctx, const broadcast& broadcast, const recipient& recipient)
{
    const auto personalized = personalize_broadcast(ctx, broadcast, recipient);
    message out;
    out.html = "<b>" + escape_html(personalized.heading) + "</b>\n\n" + personalized.body.html;
    if (!personalized.reply_hint.empty())
        out.html += "\n\n" + escape_keeping_links(personalized.reply_hint);
    if (!personalized.button.empty())
        out.rows.push_back({mini_app_button(ctx, personalized.lesson_path, personalized.button)});
    if (recipient.token && !ctx.site.empty())
        out.rows.push_back({{ctx.texts.text(recipient.locale, msg("Unsubscribe from these messages")),
            button::kind::link, block_sender_url(ctx, *recipient.token)}});
    return out;
}

message_content to_email(const bot_context& ctx, const broadcast& broadcast, const recipient& recipient)
{
    const auto personalized = personalize_broadcast(ctx, broadcast, recipient);
    message_content out{personalized.heading, personalized.body.plain + "\n"};
    if (!personalized.button.empty())
        out.text += "\n" + personalized.button + ":\n" + ctx.site + personalized.lesson_path + "\n";
    if (!personalized.reply_hint.empty())
        out.text += "\n" + personalized.reply_hint + "\n";
    if (recipient.token && !ctx.site.empty())
        out.text += "\n-- \n" + ctx.texts.text(recipient.locale, msg("Unsubscribe from these messages")) +
                    ":\n" + block_sender_url(ctx, *recipient.token) + "\n";
    return out;
}

std::string format_recipient_counts(
    const texts::localizer& localizer, const audience& target_audience, const recipient_counts& counts)
{
    if (counts.total() == 0)
        return localizer.text(msg("There are no recipients right now."));
    const auto total = target_audience.segment == audience::kind::filtered
                           ? localizer.plural(msg("{n} recipient"), msg("{n} recipients"), counts.total())
                           : localizer.plural(msg("{n} student"), msg("{n} students"), counts.total());
    return total + ": " + format_counts(localizer, counts);
}

nlohmann::json without_account_json(
    const texts::localizer& tr, int people, const std::vector<std::int64_t>& courses)
{
    if (people == 0)
        return nullptr;
    return {{"sentence", without_account_text(tr, people)}, {"path", without_account_path(courses)}};
}

void append_without_account(message& out, const bot_context& ctx, const texts::localizer& tr, int people,
    const std::vector<std::int64_t>& courses)
{
    if (people == 0)
        return;
    out.html += "\n" + without_account_text(tr, people);
    if (!ctx.site.empty())
        out.rows.push_back(
            {url_button(tr.text(msg("Invite students")), ctx.site + without_account_path(courses))});
}

recipient_counts delivery_counts(const broadcast& broadcast)
{
    return {.by_telegram = broadcast.sent_count - broadcast.sent_by_email_count,
        .by_email = broadcast.sent_by_email_count,
        .unreachable = broadcast.bot_blocked_count + broadcast.opted_out_count,
        .limited = broadcast.over_daily_limit_count};
}

std::string format_delivery_summary(const texts::localizer& localizer, const broadcast& broadcast)
{
    if (broadcast.state == broadcast_state::scheduled)
        return localizer.text(msg("Scheduled for {time}. Recipients are chosen at that time."),
            {{"time", localizer.format_event_time(*broadcast.send_at)}});
    if (broadcast.has_lost_permissions && broadcast.recipient_count == 0)
        return localizer.text(msg("Not sent: its author no longer has permission to message these people."));
    if (broadcast.state == broadcast_state::stopped && broadcast.send_at && broadcast.recipient_count == 0)
        return localizer.text(msg("Cancelled before sending."));
    if (broadcast.state == broadcast_state::accepted)
        return localizer.text(msg("Your broadcast is being sent. You can track its progress here."));
    auto counts = format_counts(localizer, delivery_counts(broadcast));
    append_nonzero_count(counts, localizer, msg("{count} failed or unconfirmed"), broadcast.failed_count);
    if (broadcast.state == broadcast_state::sending)
        append_nonzero_count(counts, localizer, msg("{count} pending"),
            broadcast.recipient_count - broadcast.processed_count());
    return localizer.text(progress_label_of(broadcast.state).text) + (counts.empty() ? "" : ": ") + counts +
           "." +
           (broadcast.has_lost_permissions
                   ? " " + localizer.text(msg("Its author no longer has permission to message these people."))
                   : "");
}

message progress_message(const texts::localizer& localizer, const broadcast& broadcast)
{
    const bool is_running =
        broadcast.state == broadcast_state::accepted || broadcast.state == broadcast_state::sending;
    message out;
    out.html = progress_label_of(broadcast.state).icon + format_delivery_summary(localizer, broadcast) +
               "\n" + escape_truncated(broadcast.course_title, 80) + ": " +
               escape_truncated(broadcast.text, 100);
    if (is_running)
        out.rows.push_back({callback_button(
            "🛑 " + localizer.text(msg("Stop")), "cast_stop_" + encode_short_uuid(broadcast.id))});
    else if (!broadcast.is_in_progress())
        out.rows.push_back({callback_button(localizer.text(msg("Back")), std::string(back_to_admin))});
    return out;
}

} // namespace coursegate::telegram_bot
