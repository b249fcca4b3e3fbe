#include "domain/tickets/ticket_notifications.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <utility>

#include <algorithm>

namespace coursegate::box_office {
namespace {

using texts::say;

// The notification leads to /tickets. `heading` and `text` may have {title}, {number} and {when}.
events::notification_requested ticket_notification(events::sender from, const ticket& t,
    const base::uuid& recipient, std::string deduplication_key, std::string_view heading,
    std::string_view text)
{
    events::notification_requested notification(from, recipient, std::move(deduplication_key), heading, text,
        {{"title", t.show_title}, {"number", std::to_string(t.number)}});
    notification.topic = events::topics::purchases;
    notification.set_event_zone(t.time_zone, t.has_entrance);
    notification.times = {{"when", t.starts_at}};
    notification.course_id = t.course_id;
    notification.set_link("/tickets", say("My tickets"));
    return notification;
}

std::string transfer_deduplication_key(const ticket& t)
{
    return "ticket/" + base::to_string(t.ticket_id) + "/issue/" + std::to_string(t.issue + 1);
}

// Only the buyer learns the price.
std::string delivery_details(const ticket_delivery& d, const show& s, const texts::localizer& tr)
{
    const auto& t = d.tickets.front();
    auto out = (t.has_entrance ? s.venue : tr.text(say("Online"))) + "\n" + t.ticket_type_title + " × " +
               std::to_string(d.tickets.size());
    if (d.occasion == "made" && !d.is_gift)
        out += "\n" + tr.text(say("Order {number}. Total: {total}"),
                          {{"number", std::to_string(d.order_number)},
                              {"total", base::format_money(d.total, tr.language())}});
    return out;
}

std::string_view delivery_text(const ticket_delivery& d)
{
    const auto& t = d.tickets.front();
    if (t.is_cancelled)
        return say("The event “{title}” has been cancelled. You can request a refund from your ticket page.");
    if (std::ranges::none_of(d.tickets, [&](const ticket& one) { return d.admits_recipient(one); }))
        return say("These tickets have since been transferred or returned.");
    return t.has_entrance ? say("The event starts {when}. Show the QR code at the entrance.")
                          : say("The event starts {when}.");
}

} // namespace

events::notification_requested delivery_notification(
    const ticket_delivery& d, const show& s, const texts::localizer& tr)
{
    const auto& t = d.tickets.front();
    const bool is_unasked = d.is_gift && d.occasion != "transferred";
    auto n = ticket_notification(events::sender::course_if(is_unasked, t.course_id), t, d.recipient_id,
        d.deduplication_key,
        d.tickets.size() > 1 ? say("Your tickets for “{title}”") : say("Your ticket for “{title}”"),
        delivery_text(d));
    n.details = delivery_details(d, s, tr);
    if (d.tickets.size() == 1 && t.may_watch && !t.has_entrance)
        n.set_link(s.live_path(), say("Go to live stream"));
    if (d.occasion == "made")
        n.order_id = t.order_id;
    n.urgent = !is_unasked; // the recipient is waiting for the ticket
    return n;
}

events::notification_requested transfer_completed_notification(const ticket& t)
{
    return ticket_notification(events::sender::reply(), t, t.holder_id.value(), transfer_deduplication_key(t),
        say("Your ticket has been transferred"),
        say("The recipient accepted ticket {number} for “{title}”. Your code for it is no longer valid."));
}

events::notification_requested refund_requested_notification(const ticket& t, const base::uuid& user_id)
{
    auto n = ticket_notification(events::sender::school(), t, user_id,
        "tickets/" + base::to_string(t.order_id) + "/asked-back",
        say("An attendee requested a ticket refund"), say("“{title}”, ticket {number}"));
    n.topic = events::topics::account;
    n.set_link("/admin/events/" + base::to_string(t.show_id) + "/refund-requests", say("View request"));
    return n;
}

events::notification_requested tickets_returned_notification(
    const std::vector<ticket>& returned, const base::uuid& return_id, bool has_asked)
{
    const auto& t = returned.front();
    auto n =
        ticket_notification(events::sender::course_update(t.course_id, has_asked), t, t.holder_id.value(),
            "tickets/" + base::to_string(t.order_id) + "/returned/" + base::to_string(return_id),
            say("Your ticket is no longer valid"),
            say("The seller cancelled these tickets for “{title}”: {number}. Any refund goes to the person "
                "who paid."));
    for (std::size_t i = 1; i < returned.size(); ++i)
        n.values["number"] += ", " + std::to_string(returned[i].number);
    return n;
}

events::notification_requested refund_declined_notification(const ticket& t)
{
    return ticket_notification(events::sender::reply(), t, t.holder_id.value(),
        "ticket/" + base::to_string(t.ticket_id) + "/declined", say("The seller declined the refund request"),
        say("Ticket {number} for “{title}” is still valid."));
}

} // namespace coursegate::box_office
