// notice_wanted: asks to notify a person once, through the right channel and at the right hour. Published by
// any daemon, in the transaction of the change that it reports; read by telegram-bot, which knows how to
// reach people, and web-gateway's feed.
//
//   events::notice_wanted n(user_id, "ticket/" + id, say("Your ticket is here"), say("It begins {when}."));
//   n.times = {{"when", begins_at}};
//   n.leads_to("/tickets/" + id, say("To the ticket"));
//   outbox::add(tx, "ticket-office", n);
#pragma once

#include "coursegate/events/members.hpp"

#include <map>
#include <utility>

namespace coursegate::events {

struct notice_wanted
{
    static constexpr std::string_view type = "notice_wanted";
    static constexpr int version = 1;

    base::uuid user_id{}; // the account at Coursegate
    std::string fact;     // the deduplication key: a person is notified only once of each fact
    std::string heading;  // what has happened, in a few words; also the subject of an e-mail
    std::string text;     // what it means, and what to do; both are texts of the catalogue
    std::map<std::string, std::string> values{}; // for the {placeholders} of `heading` and `text`
    // The time called "ends" is an end: at the reader's midnight it is shown as the last day before it.
    std::map<std::string, base::time_point>
        times{};                         // likewise; shown as "today at 14:03", "5 January at 14:03"
    std::optional<std::string> link{};   // a page of the site: "/admin/webhooks"
    std::optional<std::string> button{}; // the link's label: a text of the catalogue
    std::optional<std::int64_t>
        course_id{};     // Stepik's id of the course whose bot sends it; left out: any bot
    bool urgent = false; // sent at any hour, even to people who turned notices off
    std::optional<base::time_point> until{}; // the expiry: after this time the notice is not sent
    // Set this where an act of a course's staff causes the notice and the person has not asked for it (an
    // invitation, a gift): Stepik's id of that course. Such notices have limits, and people can refuse them.
    std::optional<std::int64_t> sender_course_id{};
    // Caption → a page of the site. Telegram gets each as a QR picture below the notice; a letter has none.
    std::map<std::string, std::string> qr_codes{};

    notice_wanted() = default;
    notice_wanted(const base::uuid& whom, std::string about, std::string_view in_short,
        std::string_view in_full, std::map<std::string, std::string> with = {})
        : user_id(whom), fact(std::move(about)), heading(in_short), text(in_full), values(std::move(with))
    {}
    void leads_to(std::string path, std::string_view words)
    {
        link = std::move(path);
        button = words;
    }

    // "user/<id>"
    std::string subject() const { return subject_of_user(user_id); }
    void list(auto& m)
    {
        m.uuid("user_id", user_id);
        m.text("fact", fact);
        m.text("heading", heading);
        m.text("text", text);
        m.texts("values", values);
        m.times("times", times);
        m.path("link", link);
        m.text("button", button);
        m.id("course_id", course_id);
        m.flag("urgent", urgent);
        m.time("until", until);
        m.id("sender_course_id", sender_course_id);
        m.texts("qr_codes", qr_codes);
    }
};

} // namespace coursegate::events
