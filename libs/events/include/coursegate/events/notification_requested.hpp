// notification_requested: asks to notify a person once, through the right channel and at the right hour. Published by
// any daemon, in the transaction of the change that it reports; read by telegram-bot, which knows how to
// reach people, and web-gateway's feed.
//
//   events::notification_requested notification(events::sender::reply(), user_id, "ticket/" + id,
//       msg("Your ticket is here"), msg("It begins {when}."));
//   notification.times = {{"when", begins_at}};
//   notification.set_link("/tickets/" + id, msg("To the ticket"));
//   outbox::add(tx, "ticket-office", notification);
#pragma once

#include "coursegate/events/field_codec.hpp"

#include <map>
#include <utility>

namespace coursegate::events {

// The core's notification topics. A slice declares those that people can turn off in `notification_topics` of its
// slice.json.
namespace topics {
// Receipts, tickets, refunds; sent even if every channel is off.
inline constexpr const char* purchases = "purchases";
inline constexpr const char* account = "account"; // security, replies, changes to a booking, staff work
inline constexpr const char* lessons = "lessons";
inline constexpr const char* expiry = "expiry";
inline constexpr const char* news = "news"; // announcements, invitations and gifts
} // namespace topics

// Who is accountable for a notification. By default, one that names a course counts towards its authors' daily
// limit, is never urgent, and can be blocked. Only replies, and notifications to the course's staff, are exempt.
struct sender
{
    // An invitation or a gift. Somebody who is not a student gets only one for each course.
    static sender course(std::int64_t course_id) { return {.offering_course_id = course_id}; }

    // The recipient has asked for this very thing, by an order, a question or a submission. Receiving a gift is no
    // request.
    static sender reply() { return {.is_requested = true}; }

    // For staff, and about the recipient's own account.
    static sender school() { return {}; }

    // course() if the notification is unsolicited, and reply() otherwise.
    static sender course_if(bool is_unsolicited, std::optional<std::int64_t> course_id)
    {
        return is_unsolicited ? sender{.offering_course_id = course_id} : reply();
    }

    // News about something that the recipient has, such as a ticket. `has_asked` is as for reply().
    static sender course_update(std::int64_t course_id, bool has_asked)
    {
        return {.course_id = course_id, .is_requested = has_asked};
    }

    std::optional<std::int64_t> course_id{};
    std::optional<std::int64_t> offering_course_id{};
    std::optional<bool> is_requested{};
};

struct notification_requested
{
    static constexpr std::string_view type = "notification_requested";
    static constexpr int version = 1;

    base::uuid user_id{};          // the account at Coursegate
    std::string deduplication_key; // the deduplication key: a person is notified only once of each fact
    std::string heading;           // what has happened, in a few words; also the subject of an email
    std::string text;              // what it means, and what to do; both are translatable texts
    std::map<std::string, std::string> values{}; // for the {placeholders} of `heading` and `text`
    // The time called "ends" is an end: at the reader's midnight it is shown as the last day before it.
    std::map<std::string, base::time_point> times{}; // likewise; shown with the date and the zone
    std::optional<std::string> link{};               // a page of the site: "/admin/webhooks"
    std::optional<std::string> button{};             // the link's label: a translatable text
    // Stepik's id of the course whose bot sends it; left out: any bot.
    std::optional<std::int64_t> course_id{};
    bool urgent = false;                     // sent at any hour, even to people who turned every channel off
    std::optional<base::time_point> until{}; // the expiry: after this time the notification is not sent
    // Stepik's id of the course that sends an invitation or a gift. See `sender`.
    std::optional<std::int64_t> sender_course_id{};
    std::optional<bool> is_requested{}; // left out: false
    // Caption → a page of the site, from encrypt_attachment(). Each is shown as a QR code.
    std::map<std::string, std::string> qr_codes{};
    // File name → its content, from encrypt_attachment(). Only an email has them.
    std::map<std::string, std::string> attachments{};
    std::optional<std::string> details{}; // paragraphs below the text, already in the recipient's language
    // The order that this confirms. It is one message, which also leads to the order's videos and channels.
    std::optional<base::uuid> order_id{};
    // Another person whom the notification names or quotes. Erasing that account cancels it, if it is still unsent.
    std::optional<base::uuid> about_user_id{};
    std::optional<std::string> topic{}; // see effective_topic()
    // Where `times` are those of an event: its texts::event_zone.
    std::optional<std::string> time_zone{};
    std::optional<bool> is_in_person{};

    notification_requested() = default; // for decoding
    notification_requested(sender from, const base::uuid& recipient, std::string about,
        std::string_view in_short, std::string_view in_full, std::map<std::string, std::string> args = {})
        : user_id(recipient), deduplication_key(std::move(about)), heading(in_short), text(in_full),
          values(std::move(args)), course_id(from.course_id), sender_course_id(from.offering_course_id),
          is_requested(from.is_requested)
    {}
    void set_link(std::string path, std::string_view label)
    {
        link = std::move(path);
        button = label;
    }

    void set_event_zone(std::string zone, bool in_person)
    {
        time_zone = std::move(zone);
        is_in_person = in_person;
    }
    // A gift is no purchase of its recipient, so it is news.
    std::string effective_topic() const
    {
        if (sender_course_id && (!topic || topic == topics::purchases))
            return topics::news;
        return topic.value_or(topics::account);
    }

    // "user/<id>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("user_id", user_id);
        fields.text("deduplication_key", deduplication_key);
        fields.text("heading", heading);
        fields.text("text", text);
        fields.texts("values", values);
        fields.times("times", times);
        fields.path("link", link);
        fields.text("button", button);
        fields.id("course_id", course_id);
        fields.flag("urgent", urgent);
        fields.time("until", until);
        fields.id("sender_course_id", sender_course_id);
        fields.flag("is_requested", is_requested);
        fields.texts("qr_codes", qr_codes);
        fields.texts("attachments", attachments);
        fields.text("details", details);
        fields.uuid("order_id", order_id);
        fields.uuid("about_user_id", about_user_id);
        fields.text("topic", topic);
        fields.text("time_zone", time_zone);
        fields.flag("is_in_person", is_in_person);
    }
};

} // namespace coursegate::events
