#include "domain/tickets/ticket_notifications.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <utility>

#include <algorithm>

namespace coursegate::box_office {
namespace {

using texts::msg;

// The notification leads to /tickets. `heading` and `text` may have {title}, {number} and {when}.
events::notification_requested ticket_notification(events::sender from, const ticket& ticket,
    const base::uuid& recipient, std::string deduplication_key, std::string_view heading,
    std::string_view text)
{
    events::notification_requested notification(from, recipient, std::move(deduplication_key), heading, text,
        {{"title", ticket.show_title}, {"number", std::to_string(ticket.number)}});
    notification.topic = events::topics::purchases;
    notification.set_event_zone(ticket.time_zone, ticket.has_entrance);
    notification.times = {{"when", ticket.starts_at}};
    notification.course_id = ticket.course_id;
    notification.set_link("/tickets", msg("My tickets"));
    return notification;
}

std::string transfer_deduplication_key(const ticket& ticket)
{
    return "ticket/" + base::to_string(ticket.ticket_id) + "/issue/" + std::to_string(ticket.issue + 1);
}

// Only the buyer learns the price.
std::string delivery_details(const ticket_delivery& delivery, const show& show, const texts::localizer& tr)
{
    const auto& first = delivery.tickets.front();
    auto out = (first.has_entrance ? show.venue : tr.text(msg("Online"))) + "\n" + first.ticket_type_title +
               " × " + std::to_string(delivery.tickets.size());
    if (delivery.occasion == delivery_occasion::made && !delivery.is_gift)
        out += "\n" + tr.text(msg("Order {number}. Total: {total}"),
                          {{"number", std::to_string(delivery.order_number)},
                              {"total", base::format_money(delivery.total, tr.language())}});
    return out;
}

std::string_view delivery_text(const ticket_delivery& delivery)
{
    const auto& first_ticket = delivery.tickets.front();
    if (first_ticket.is_cancelled)
        return msg("The event “{title}” has been cancelled. You can request a refund from your ticket page.");
    if (std::ranges::none_of(
            delivery.tickets, [&](const ticket& item) { return delivery.admits_recipient(item); }))
        return msg("These tickets have since been transferred or returned.");
    return first_ticket.has_entrance ? msg("The event starts {when}. Show the QR code at the entrance.")
                                     : msg("The event starts {when}.");
}

} // namespace

events::notification_requested delivery_notification(
    const ticket_delivery& delivery, const show& show, const texts::localizer& tr)
{
    const auto& ticket = delivery.tickets.front();
    const bool is_unsolicited = delivery.is_gift && delivery.occasion != delivery_occasion::transferred;
    auto notification = ticket_notification(events::sender::course_if(is_unsolicited, ticket.course_id),
        ticket, delivery.recipient_id, delivery.deduplication_key,
        delivery.tickets.size() > 1 ? msg("Your tickets for “{title}”") : msg("Your ticket for “{title}”"),
        delivery_text(delivery));
    notification.details = delivery_details(delivery, show, tr);
    if (delivery.tickets.size() == 1 && ticket.may_watch && !ticket.has_entrance)
        notification.set_link(show.live_path(), msg("Go to live stream"));
    if (delivery.occasion == delivery_occasion::made)
        notification.order_id = ticket.order_id;
    notification.urgent = !is_unsolicited; // the recipient is waiting for the ticket
    return notification;
}

events::notification_requested transfer_completed_notification(const ticket& ticket)
{
    return ticket_notification(events::sender::reply(), ticket, ticket.holder_id.value(),
        transfer_deduplication_key(ticket), msg("Your ticket has been transferred"),
        msg("The recipient accepted ticket {number} for “{title}”. Your code for it is no longer valid."));
}

events::notification_requested refund_requested_notification(const ticket& ticket, const base::uuid& user_id)
{
    auto notification = ticket_notification(events::sender::school(), ticket, user_id,
        "tickets/" + base::to_string(ticket.order_id) + "/asked-back",
        msg("An attendee requested a ticket refund"), msg("“{title}”, ticket {number}"));
    notification.topic = events::topics::account;
    notification.set_link(
        "/admin/events/" + base::to_string(ticket.show_id) + "/refund-requests", msg("View request"));
    return notification;
}

events::notification_requested tickets_returned_notification(
    const std::vector<ticket>& returned, const base::uuid& return_id, bool has_opted_in)
{
    const auto& ticket = returned.front();
    auto notification = ticket_notification(events::sender::course_update(ticket.course_id, has_opted_in),
        ticket, ticket.holder_id.value(),
        "tickets/" + base::to_string(ticket.order_id) + "/returned/" + base::to_string(return_id),
        msg("Your ticket is no longer valid"),
        msg("The seller cancelled these tickets for “{title}”: {number}. Any refund goes to the person "
            "who paid."));
    for (std::size_t i = 1; i < returned.size(); ++i)
        notification.values["number"] += ", " + std::to_string(returned[i].number);
    return notification;
}

events::notification_requested refund_declined_notification(const ticket& ticket)
{
    return ticket_notification(events::sender::reply(), ticket, ticket.holder_id.value(),
        "ticket/" + base::to_string(ticket.ticket_id) + "/declined",
        msg("The seller declined the refund request"), msg("Ticket {number} for “{title}” is still valid."));
}

} // namespace coursegate::box_office
