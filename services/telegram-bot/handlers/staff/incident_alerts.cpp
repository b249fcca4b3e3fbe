#include "handlers/staff/incident_alerts.hpp"

#include "handlers/staff/screens.hpp"
#include "storage/incidents.hpp"
#include "storage/notification_requests.hpp"
#include "storage/outgoing_messages.hpp"

#include "coursegate/db/lease.hpp"
#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/site/course_titles.hpp"

#include <algorithm>
#include <set>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr std::chrono::seconds incident_lease{40}; // another instance takes over after two missed runs
constexpr std::size_t max_lines = 8;
constexpr const char* installation = "Coursegate"; // the title of a problem without a course

std::string incident_message_key(const incident& incident, const staff_chat& chat)
{
    return "incident/" + std::to_string(incident.incident_id) + "/" + std::to_string(chat.chat_id);
}

std::string title_of(const faults::fault& problem)
{
    return problem.course_id ? problem.course_title : installation;
}

// `problems` must have been read in this transaction, and the incident must still be open. Then its problem is there.
const faults::fault& find_incident_problem(
    const incident& incident, const std::vector<faults::fault>& problems)
{
    return *std::find_if(problems.begin(), problems.end(), [&](const auto& f) {
        return f.course_id.value_or(0) == incident.course_id && f.kind->name == incident.kind;
    });
}

bool can_author_help(const faults::fault& problem)
{
    const bool is_retried = problem.kind->name == "videos_waiting" || problem.kind->name == "free_lessons";
    return !problem.kind->is_notice && !(is_retried && faults::is_outage(problem.detail));
}

// The course whose authors are told. 0: none; nullopt: all courses.
std::optional<std::int64_t> course_to_notify(const faults::fault& problem)
{
    if (!can_author_help(problem))
        return 0;
    if (faults::is_visible_to(*problem.kind, "all_authors"))
        return std::nullopt;
    return faults::is_visible_to(*problem.kind, "author") ? problem.course_id.value_or(0) : 0;
}

// Sends an email to the staff without Telegram. It says what the alert on the site says.
void notify_by_email(
    db::transaction& tx, const bot_context& ctx, const incident& incident, const faults::fault& problem)
{
    const bool is_for_operators = faults::is_visible_to(*problem.kind, "operator");
    for (const auto& recipient : staff_without_chat(tx, course_to_notify(problem), is_for_operators)) {
        const texts::localizer tr(ctx.texts, {recipient.language, recipient.time_zone});
        auto facts = problem.explanation();
        if (!problem.impact().text.empty())
            facts.insert(facts.begin(), problem.impact());
        auto headline = translate(tr, problem.headline());
        if (headline.ends_with('.')) // the headline is the subject of the email
            headline.pop_back();
        events::notification_requested notification(events::sender::school(), recipient.user_id,
            "incident/" + std::to_string(incident.incident_id), msg("“{course}”: {problem}"),
            problem.kind->advice, {{"course", title_of(problem)}, {"problem", headline}});
        if (!facts.empty())
            notification.details = translate(tr, facts);
        notification.set_link(problem.help_page_path(), problem.kind->link);
        notification.course_id = problem.course_id;
        save_notification_request(tx, notification);
    }
}

message incident_message(bot_context& ctx, const texts::localizer& localizer, const incident& incident,
    const faults::fault& problem)
{
    message out;
    out.html = "🚨 <b>" + escape_truncated(title_of(problem), 120) + "</b>\n" +
               translate(localizer, problem.sentence()) + "\n" +
               localizer.text(msg("Since {when}."),
                   {{"when", localizer.with_full_dates().format_event_time(incident.started_at)}});
    if (const auto extent = translate(localizer, problem.impact()); !extent.empty())
        out.html += " " + extent;
    if (const auto explanation = translate(localizer, problem.explanation()); !explanation.empty())
        out.html += "\n\n<i>" + escape_truncated(explanation, 600) + "</i>";
    out.html += "\n\n" + localizer.text(problem.kind->advice);
    out.rows.push_back({callback_button("⚠️ " + localizer.text(msg("Problems")), "staff_incident")});
    if (!ctx.site.empty())
        out.rows.back().push_back(
            url_button(localizer.text(msg("Admin area")), ctx.site + problem.help_page_path()));
    return out;
}

message resolved_message(
    const texts::localizer& localizer, const incident& incident, const std::string& title)
{
    const std::chrono::duration<double> duration = incident.recovered_at - incident.started_at;
    message out;
    out.html = "✅ <b>" + escape_truncated(title, 120) + "</b>\n" +
               localizer.text(msg("Resolved after {time}."),
                   {{"time", format_short_duration(localizer, duration.count())}});
    return out;
}

new_message message_for_chat(const staff_chat& chat, std::string key, message content)
{
    new_message out;
    out.bot = chat.bot;
    out.chat_id = chat.chat_id;
    out.key = std::move(key);
    out.priority = message_priority::notification;
    out.content = std::move(content);
    return out;
}

// Picks one bot for each chat: the first bot that serves the course, or else any bot that reaches the chat.
std::vector<staff_chat> deduplicate_chats(
    const std::vector<bot>& bots, std::int64_t course_id, const std::vector<staff_chat>& candidates)
{
    std::vector<staff_chat> out;
    std::set<std::int64_t> chats;
    for (const bool must_serve_course : {true, false})
        for (const auto& b : bots)
            for (const auto& chat : candidates)
                if (b.serves_course(course_id) == must_serve_course && chat.bot == b.name &&
                    chats.insert(chat.chat_id).second)
                    out.push_back(chat);
    return out;
}

// Several courses may share one broken provider key; each person is alerted to it only once. Announcing an incident
// again reaches only those who have not been alerted yet.
void announce_incident(db::transaction& tx, bot_context& ctx, const incident& announced,
    const std::vector<faults::fault>& problems, std::vector<new_message>& out)
{
    const auto& problem = find_incident_problem(announced, problems);
    std::vector<incident> same_cause; // with `announced`
    for (const auto& other : list_reported_incidents(tx, announced.kind))
        if (other.incident_id == announced.incident_id ||
            problem.has_same_key(find_incident_problem(other, problems)))
            same_cause.push_back(other);
    notify_by_email(tx, ctx, same_cause.front(), problem);
    std::set<std::int64_t> notified_chats;
    for (const auto& other : same_cause)
        for (const auto& chat : chats_of_incident(tx, other.incident_id))
            notified_chats.insert(chat.chat_id);
    if (!can_author_help(problem) && !faults::is_visible_to(*problem.kind, "operator"))
        return;
    const auto staff = list_staff_chats(tx, course_to_notify(problem));
    for (const auto& chat : deduplicate_chats(ctx.bots, announced.course_id, staff)) {
        if (notified_chats.contains(chat.chat_id))
            continue;
        const texts::localizer tr(ctx.texts, chat.locale);
        out.push_back(message_for_chat(
            chat, incident_message_key(announced, chat), incident_message(ctx, tr, announced, problem)));
        add_incident_chat(tx, announced.incident_id, chat);
    }
}

void sync_and_announce_incidents(db::transaction& tx, bot_context& ctx)
{
    const auto problems = faults::read_by_course(tx, faults::everybody);
    sync_incidents(tx, problems);
    std::vector<new_message> messages;
    for (const auto& current : claim_new_incidents(tx))
        announce_incident(tx, ctx, current, problems, messages);
    for (const auto& current : claim_changed_incidents(tx)) {
        for (const auto& chat : chats_of_incident(tx, current.incident_id)) {
            const texts::localizer localizer(ctx.texts, chat.locale);
            auto change = message_for_chat(chat,
                incident_message_key(current, chat) + "/" + std::to_string(current.report_count),
                incident_message(ctx, localizer, current, find_incident_problem(current, problems)));
            change.edited_message_key = incident_message_key(current, chat);
            messages.push_back(std::move(change));
        }
        announce_incident(tx, ctx, current, problems, messages); // the author may now be able to fix it
    }
    std::vector<std::pair<staff_chat, incident>> resolved_chats;
    const auto resolved = claim_resolved_incidents(tx);
    for (const auto& current : resolved)
        for (const auto& chat : chats_of_incident(tx, current.incident_id)) {
            const texts::localizer localizer(ctx.texts, chat.locale);
            const auto title =
                current.course_id == 0
                    ? installation
                    : site::find_course_title(
                          site::course_titles(tx, std::vector{current.course_id}), current.course_id);
            messages.push_back(message_for_chat(chat, incident_message_key(current, chat) + "/end",
                resolved_message(localizer, current, title)));
            resolved_chats.emplace_back(chat, current);
        }
    // When one course has replaced a broken key, the courses that still use it may have had no alert of their own.
    for (const auto& current : resolved)
        if (faults::is_key_problem(current.kind))
            for (const auto& remaining : list_reported_incidents(tx, current.kind))
                announce_incident(tx, ctx, remaining, problems, messages);
    if (!messages.empty())
        enqueue_messages(tx, messages);
    for (const auto& [c, current] : resolved_chats)
        set_reply_target(
            tx, c.bot, incident_message_key(current, c) + "/end", incident_message_key(current, c));
}

} // namespace

std::string format_problem_list(const texts::localizer& localizer, std::vector<faults::fault> problems)
{
    problems = faults::merge_by_key(std::move(problems));
    std::erase_if(problems, [](const auto& f) { return f.kind->name == "refused"; });
    const bool has_more = problems.size() > max_lines;
    problems.resize(std::min(problems.size(), max_lines));
    std::string out;
    for (const auto& problem : problems)
        out += "🚨 <b>" + escape_truncated(title_of(problem), 80) +
               "</b>: " + translate(localizer, problem.sentence()) +
               (problem.since ? " " + localizer.text(msg("Since {when}."),
                                          {{"when", localizer.format_time(*problem.since)}})
                              : "") +
               "\n";
    return has_more ? out + localizer.text(msg("See the site for the full list.")) + "\n" : out;
}

async::task<void> watch_incidents(bot_context& ctx)
{
    static const std::string holder = base::to_string(base::new_uuid());
    co_await ctx.db.transact([&](db::transaction& tx) {
        if (db::acquire_lease(tx, "incidents", holder, incident_lease))
            sync_and_announce_incidents(tx, ctx);
    });
}

} // namespace coursegate::telegram_bot
