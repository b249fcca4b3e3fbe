#include "handlers/notifications/notification_text.hpp"

#include "domain/notification_opt_out.hpp"
#include "handlers/conversation/play_button.hpp"
#include "handlers/conversation/site_links.hpp"

#include "coursegate/mail/layout.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr std::size_t max_titles_in_chat = 3;
constexpr std::size_t max_titles_in_email = 15;

// Titles are user input: removes line breaks, limits the length, and breaks anything that looks like a link,
// because mail programs make links too.
std::string sanitize_title(std::string title, std::size_t limit)
{
    std::replace_if(
        title.begin(), title.end(), [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; },
        ' ');
    return prevent_autolinks(truncate_text(title, limit));
}

std::vector<std::string> unlock_headlines(const texts::localizer& tr, const unlock_summary& summary)
{
    std::vector<std::string> out;
    if (summary.videos.size() == 1)
        out.push_back(tr.text(msg("The video for “{lesson}” is unlocked"),
            {{"lesson", sanitize_title(summary.videos[0].title, 100)}}));
    else if (!summary.videos.empty())
        out.push_back(tr.plural(msg("{n} new video unlocked"), msg("{n} new videos unlocked"),
            static_cast<std::int64_t>(summary.videos.size())));
    for (const auto& course : summary.courses)
        out.push_back(tr.plural(msg("{n} video in “{course}” is unlocked for you"),
            msg("{n} videos in “{course}” are unlocked for you"), course.videos,
            {{"course", sanitize_title(course.title, 100)}}));
    return out;
}

std::string more_lessons_text(const texts::localizer& tr, std::size_t count)
{
    return tr.plural(
        msg("… and {n} more lesson"), msg("… and {n} more lessons"), static_cast<std::int64_t>(count));
}

// The announced video that the Watch button plays. `summary.videos` must not be empty.
const unlocked_video& featured_video(const unlock_summary& summary)
{
    const auto next = std::ranges::find_if(summary.videos,
        [&](const unlocked_video& video) { return summary.next && video.path == summary.next->path; });
    return next != summary.videos.end() ? *next : summary.videos.front();
}

// Empty unless the student should first watch a video that this notification does not announce.
std::string older_video_label(const texts::localizer& tr, const unlock_summary& summary)
{
    if (!summary.next || summary.next->path == featured_video(summary).path)
        return {};
    return tr.text(msg("Start with “{lesson}”"), {{"lesson", sanitize_title(summary.next->title, 40)}});
}

// The footer that explains how to get fewer emails.
std::string email_footer(const bot_context& ctx, const texts::localizer& tr)
{
    if (ctx.site.empty())
        return {};
    return mail::footer_separator + tr.text(msg("Notification settings")) + ":\n" + ctx.site +
           "/profile#notifications\n";
}

std::string expiry_headline(const texts::localizer& tr, const expiring_course& course)
{
    return tr.text(msg("Your access to the videos in “{course}” expires on {date}"),
        {{"course", sanitize_title(course.title, 100)}, {"date", tr.format_day(course.closes_at)}});
}

std::string translate_with_values(
    const texts::localizer& tr, const std::string& msgid, const events::notification_requested& notification)
{
    texts::values values;
    for (const auto& [placeholder, value] : notification.values)
        if (placeholder != "n")
            values.emplace_back(placeholder, sanitize_title(value, 200));
    const auto full_date_tr = tr.with_full_dates();
    const texts::event_zone zone{
        notification.time_zone.value_or("UTC"), notification.is_in_person.value_or(false)};
    for (const auto& [placeholder, time] : notification.times)
        values.emplace_back(placeholder, placeholder == "ends" ? full_date_tr.format_expiry(time, zone)
                                                               : full_date_tr.format_event_time(time, zone));
    const auto placeholders = texts::placeholders_in(msgid);
    if (std::find(placeholders.begin(), placeholders.end(), "n") == placeholders.end())
        return tr.text(msgid, values);
    return tr.plural(msgid, msgid, std::stoll(notification.values.at("n")), values);
}

std::string notification_body(const texts::localizer& tr, const events::notification_requested& notification)
{
    return translate_with_values(tr, notification.text, notification) +
           (notification.details ? "\n\n" + prevent_autolinks(truncate_text(*notification.details, 1000))
                                 : "");
}

constexpr std::string_view completion_key_prefix = "finished/";
constexpr auto watch_until_then = msg("Until then you can watch them as often as you like.");

} // namespace

message unlock_message(const bot_context& ctx, const texts::localizer& tr, const unlock_summary& summary)
{
    message out;
    for (const auto& line : unlock_headlines(tr, summary))
        out.html += (out.html.empty() ? "🎬 <b>" : "\n<b>") + escape_keeping_links(line) + "</b>";
    if (summary.videos.size() > 1) {
        out.html += "\n";
        for (std::size_t i = 0; i < std::min(summary.videos.size(), max_titles_in_chat); ++i)
            out.html += "\n• " + escape_keeping_links(sanitize_title(summary.videos[i].title, 100));
        if (summary.videos.size() > max_titles_in_chat)
            out.html += "\n" + escape_html(more_lessons_text(tr, summary.videos.size() - max_titles_in_chat));
    }

    const auto add_play_button = [&](const unlocked_video& video, const std::string& label) {
        const bool names_course = video.path.contains('?');
        out.rows.push_back({play_button(ctx, video.course_id, video.lesson_id, names_course, "▶️ " + label)});
    };
    if (const auto label = older_video_label(tr, summary); !label.empty())
        add_play_button(*summary.next, label);
    if (!summary.videos.empty()) {
        const auto& video = featured_video(summary);
        add_play_button(
            video, summary.videos.size() == 1 ? tr.text(msg("Watch")) : sanitize_title(video.title, 40));
    }
    if (summary.videos.size() > 1 || !summary.courses.empty())
        out.rows.push_back({all_videos_button(ctx, tr)});
    return out;
}

email_text unlock_email(const bot_context& ctx, const texts::localizer& tr, const unlock_summary& summary)
{
    email_text out;
    const auto lines = unlock_headlines(tr, summary);
    out.subject = lines.front();
    for (std::size_t i = 1; i < lines.size(); ++i)
        out.text += lines[i] + ".\n";
    for (std::int64_t previous_course_id = 0; const auto& video : summary.videos)
        if (std::exchange(previous_course_id, video.course_id) != video.course_id)
            out.text +=
                tr.text(msg("Course: {course}"), {{"course", sanitize_title(video.course_title, 100)}}) +
                "\n";
    if (summary.videos.size() > 1)
        for (std::size_t i = 0; i < std::min(summary.videos.size(), max_titles_in_email); ++i)
            out.text += mail::link_paragraph(
                sanitize_title(summary.videos[i].title, 100), ctx.site + summary.videos[i].path);
    if (summary.videos.size() > max_titles_in_email)
        out.text += more_lessons_text(tr, summary.videos.size() - max_titles_in_email) + "\n";
    out.text += mail::link_paragraph(tr.text(msg("Watch")),
        ctx.site + (summary.videos.empty() ? "/dashboard" : featured_video(summary).path));
    if (const auto label = older_video_label(tr, summary); !label.empty())
        out.text +=
            mail::link_paragraph(label, ctx.site + summary.next->path); // the last link becomes the button
    out.text += email_footer(ctx, tr);
    return out;
}

message expiry_message(const bot_context& ctx, const texts::localizer& tr, const expiring_course& course)
{
    message out;
    out.html = "⏳ <b>" + escape_keeping_links(expiry_headline(tr, course)) + "</b>\n\n" +
               escape_html(tr.text(watch_until_then));
    out.rows.push_back({all_videos_button(ctx, tr)});
    return out;
}

email_text expiry_email(const bot_context& ctx, const texts::localizer& tr, const expiring_course& course)
{
    email_text out;
    out.subject = expiry_headline(tr, course);
    out.text = tr.text(watch_until_then) + "\n";
    if (!ctx.site.empty())
        out.text += "\n" + tr.text(msg("All my videos")) + ":\n" + ctx.site + "/dashboard\n";
    out.text += email_footer(ctx, tr);
    return out;
}

events::notification_requested completion_notification(
    const base::uuid& user_id, std::int64_t course_id, const std::string& title)
{
    events::notification_requested out(events::sender::reply(), user_id,
        std::string(completion_key_prefix) + std::to_string(course_id), msg("You have completed “{course}”!"),
        msg("You solved every task. Congratulations!"), {{"course", title}});
    out.topic = events::topics::lessons;
    out.course_id = course_id;
    out.set_link("/finished/" + std::to_string(course_id), msg("View my results"));
    return out;
}

message notification_as_message(
    const bot_context& ctx, const texts::localizer& tr, const events::notification_requested& notification)
{
    message out;
    const bool is_completion = notification.deduplication_key.starts_with(completion_key_prefix);
    out.html = (is_completion ? "🎉 <b>" : "🔔 <b>") +
               escape_keeping_links(translate_with_values(tr, notification.heading, notification)) +
               "</b>\n\n" + escape_keeping_links(notification_body(tr, notification));
    if (notification.link && !ctx.site.empty()) {
        const auto label = translate_with_values(tr, *notification.button, notification);
        out.rows.push_back({is_completion ? mini_app_button(ctx, *notification.link, label)
                                          : site_page_button(ctx, *notification.link, label)});
    }
    return out;
}

email_text notification_as_email(
    const bot_context& ctx, const texts::localizer& tr, const events::notification_requested& notification)
{
    email_text out;
    out.subject = translate_with_values(tr, notification.heading, notification);
    out.text = notification_body(tr, notification) + "\n";
    if (notification.link && !ctx.site.empty())
        out.text += mail::link_paragraph(
            translate_with_values(tr, *notification.button, notification), ctx.site + *notification.link);
    if (!notification.urgent ||
        !is_fixed_topic(notification.effective_topic())) // otherwise no setting stops this email
        out.text += email_footer(ctx, tr);
    return out;
}

void add_block_sender_link(const bot_context& ctx, const texts::localizer& tr, const base::uuid& token,
    message& by_telegram, email_text& by_mail)
{
    if (ctx.site.empty())
        return;
    const auto label = tr.text(msg("Block this sender"));
    const auto url = block_sender_url(ctx, token);
    by_telegram.rows.push_back({{label, button::kind::link, url}});
    by_mail.text += mail::link_paragraph(label, url);
}

} // namespace coursegate::telegram_bot
