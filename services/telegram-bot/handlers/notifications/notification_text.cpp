#include "handlers/notifications/notification_text.hpp"

#include "domain/notification_opt_out.hpp"
#include "handlers/conversation/play_button.hpp"
#include "handlers/conversation/site_links.hpp"

#include "coursegate/mail/layout.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

constexpr std::size_t max_titles_in_chat = 3;
constexpr std::size_t max_titles = 15; // in an email

// Titles are user input: removes line breaks, limits the length, and breaks anything that looks like a link,
// because mail programs make links too.
std::string sanitize_title(std::string title, std::size_t limit)
{
    std::replace_if(
        title.begin(), title.end(), [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; },
        ' ');
    return prevent_autolinks(truncate_text(title, limit));
}

std::vector<std::string> unlock_headlines(const texts::localizer& tr, const unlock_summary& what)
{
    std::vector<std::string> out;
    if (what.videos.size() == 1)
        out.push_back(tr.text(say("The video for “{lesson}” is unlocked"),
            {{"lesson", sanitize_title(what.videos[0].title, 100)}}));
    else if (!what.videos.empty())
        out.push_back(tr.plural(say("{n} new video unlocked"), say("{n} new videos unlocked"),
            static_cast<std::int64_t>(what.videos.size())));
    for (const auto& course : what.courses)
        out.push_back(tr.plural(say("{n} video in “{course}” is unlocked for you"),
            say("{n} videos in “{course}” are unlocked for you"), course.videos,
            {{"course", sanitize_title(course.title, 100)}}));
    return out;
}

std::string more_lessons_text(const texts::localizer& tr, std::size_t count)
{
    return tr.plural(
        say("… and {n} more lesson"), say("… and {n} more lessons"), static_cast<std::int64_t>(count));
}

// The announced video that the notification plays. There must be one.
const unlocked_video& featured_video(const unlock_summary& what)
{
    const auto next = std::ranges::find_if(
        what.videos, [&](const unlocked_video& video) { return what.next && video.path == what.next->path; });
    return next != what.videos.end() ? *next : what.videos.front();
}

// Empty unless the student should first watch a video that this notification does not announce.
std::string older_video_label(const texts::localizer& tr, const unlock_summary& what)
{
    if (!what.next || what.next->path == featured_video(what).path)
        return {};
    return tr.text(say("Start with “{lesson}”"), {{"lesson", sanitize_title(what.next->title, 40)}});
}

// The footer that explains how to get fewer emails.
std::string email_footer(const bot_context& ctx, const texts::localizer& tr)
{
    if (ctx.site.empty())
        return {};
    return mail::footer_separator + tr.text(say("Notification settings")) + ":\n" + ctx.site +
           "/profile#notifications\n";
}

std::string expiry_headline(const texts::localizer& tr, const expiring_course& what)
{
    return tr.text(say("Your access to the videos in “{course}” expires on {date}"),
        {{"course", sanitize_title(what.title, 100)}, {"date", tr.format_day(what.closes_at)}});
}

std::string translate_with_values(
    const texts::localizer& tr, const std::string& msgid, const events::notification_requested& what)
{
    texts::values values;
    for (const auto& [placeholder, value] : what.values)
        if (placeholder != "n")
            values.emplace_back(placeholder, sanitize_title(value, 200));
    const auto dated = tr.with_full_dates();
    const texts::event_zone where{what.time_zone.value_or("UTC"), what.is_in_person.value_or(false)};
    for (const auto& [placeholder, time] : what.times)
        values.emplace_back(placeholder,
            placeholder == "ends" ? dated.format_expiry(time, where) : dated.format_event_time(time, where));
    const auto placeholders = texts::placeholders_in(msgid);
    if (std::find(placeholders.begin(), placeholders.end(), "n") == placeholders.end())
        return tr.text(msgid, values);
    return tr.plural(msgid, msgid, std::stoll(what.values.at("n")), values);
}

std::string notification_body(const texts::localizer& tr, const events::notification_requested& what)
{
    return translate_with_values(tr, what.text, what) +
           (what.details ? "\n\n" + prevent_autolinks(truncate_text(*what.details, 1000)) : "");
}

constexpr std::string_view completion_key_prefix = "finished/";
constexpr auto watch_until_then = say("Until then you can watch them as often as you like.");

} // namespace

message unlock_message(const bot_context& ctx, const texts::localizer& tr, const unlock_summary& what)
{
    message out;
    for (const auto& line : unlock_headlines(tr, what))
        out.html += (out.html.empty() ? "🎬 <b>" : "\n<b>") + escape_keeping_links(line) + "</b>";
    if (what.videos.size() > 1) {
        out.html += "\n";
        for (std::size_t i = 0; i < std::min(what.videos.size(), max_titles_in_chat); ++i)
            out.html += "\n• " + escape_keeping_links(sanitize_title(what.videos[i].title, 100));
        if (what.videos.size() > max_titles_in_chat)
            out.html += "\n" + escape_html(more_lessons_text(tr, what.videos.size() - max_titles_in_chat));
    }

    const auto add_play_button = [&](const unlocked_video& video, const std::string& label) {
        const bool names_course = video.path.find('?') != std::string::npos;
        out.rows.push_back({play_button(ctx, video.course_id, video.lesson_id, names_course, "▶️ " + label)});
    };
    if (const auto label = older_video_label(tr, what); !label.empty())
        add_play_button(*what.next, label);
    if (!what.videos.empty()) {
        const auto& video = featured_video(what);
        add_play_button(
            video, what.videos.size() == 1 ? tr.text(say("Watch")) : sanitize_title(video.title, 40));
    }
    if (what.videos.size() > 1 || !what.courses.empty())
        out.rows.push_back({all_videos_button(ctx, tr)});
    return out;
}

email_text unlock_email(const bot_context& ctx, const texts::localizer& tr, const unlock_summary& what)
{
    email_text out;
    const auto lines = unlock_headlines(tr, what);
    out.subject = lines.front();
    for (std::size_t i = 1; i < lines.size(); ++i)
        out.text += lines[i] + ".\n";
    for (std::int64_t named = 0; const auto& video : what.videos)
        if (std::exchange(named, video.course_id) != video.course_id)
            out.text +=
                tr.text(say("Course: {course}"), {{"course", sanitize_title(video.course_title, 100)}}) +
                "\n";
    if (what.videos.size() > 1)
        for (std::size_t i = 0; i < std::min(what.videos.size(), max_titles); ++i)
            out.text += mail::link_paragraph(
                sanitize_title(what.videos[i].title, 100), ctx.site + what.videos[i].path);
    if (what.videos.size() > max_titles)
        out.text += more_lessons_text(tr, what.videos.size() - max_titles) + "\n";
    out.text += mail::link_paragraph(
        tr.text(say("Watch")), ctx.site + (what.videos.empty() ? "/dashboard" : featured_video(what).path));
    if (const auto label = older_video_label(tr, what); !label.empty())
        out.text +=
            mail::link_paragraph(label, ctx.site + what.next->path); // the last link becomes the button
    out.text += email_footer(ctx, tr);
    return out;
}

message expiry_message(const bot_context& ctx, const texts::localizer& tr, const expiring_course& what)
{
    message out;
    out.html = "⏳ <b>" + escape_keeping_links(expiry_headline(tr, what)) + "</b>\n\n" +
               escape_html(tr.text(watch_until_then));
    out.rows.push_back({all_videos_button(ctx, tr)});
    return out;
}

email_text expiry_email(const bot_context& ctx, const texts::localizer& tr, const expiring_course& what)
{
    email_text out;
    out.subject = expiry_headline(tr, what);
    out.text = tr.text(watch_until_then) + "\n";
    if (!ctx.site.empty())
        out.text += "\n" + tr.text(say("All my videos")) + ":\n" + ctx.site + "/dashboard\n";
    out.text += email_footer(ctx, tr);
    return out;
}

events::notification_requested completion_notification(
    const base::uuid& user_id, std::int64_t course_id, const std::string& title)
{
    events::notification_requested out(events::sender::reply(), user_id,
        std::string(completion_key_prefix) + std::to_string(course_id), say("You have completed “{course}”!"),
        say("You solved every task. Congratulations!"), {{"course", title}});
    out.topic = events::topics::lessons;
    out.course_id = course_id;
    out.set_link("/finished/" + std::to_string(course_id), say("View my results"));
    return out;
}

message notification_as_message(
    const bot_context& ctx, const texts::localizer& tr, const events::notification_requested& what)
{
    message out;
    const bool is_finish = what.deduplication_key.starts_with(completion_key_prefix);
    out.html = (is_finish ? "🎉 <b>" : "🔔 <b>") +
               escape_keeping_links(translate_with_values(tr, what.heading, what)) + "</b>\n\n" +
               escape_keeping_links(notification_body(tr, what));
    if (what.link && !ctx.site.empty()) {
        const auto label = translate_with_values(tr, *what.button, what);
        out.rows.push_back(
            {is_finish ? mini_app_button(ctx, *what.link, label) : site_page_button(ctx, *what.link, label)});
    }
    return out;
}

email_text notification_as_email(
    const bot_context& ctx, const texts::localizer& tr, const events::notification_requested& what)
{
    email_text out;
    out.subject = translate_with_values(tr, what.heading, what);
    out.text = notification_body(tr, what) + "\n";
    if (what.link && !ctx.site.empty())
        out.text +=
            mail::link_paragraph(translate_with_values(tr, *what.button, what), ctx.site + *what.link);
    if (!what.urgent || !is_fixed_topic(what.effective_topic())) // otherwise no setting stops this email
        out.text += email_footer(ctx, tr);
    return out;
}

void add_block_sender_link(const bot_context& ctx, const texts::localizer& tr, const base::uuid& token,
    message& by_telegram, email_text& by_mail)
{
    if (ctx.site.empty())
        return;
    const auto label = tr.text(say("Block this sender"));
    const auto url = block_sender_url(ctx, token);
    by_telegram.rows.push_back({{label, button::kind::link, url}});
    by_mail.text += mail::link_paragraph(label, url);
}

} // namespace coursegate::telegram_bot
