// The attendee list of a show: ticket holders, viewers, the waitlist, and paid orders without a ticket.
#pragma once

#include "domain/reports/attendee_segment.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// A valid ticket and its holder.
struct attendee
{
    base::uuid ticket_id{};
    int number = 0;    // of the ticket
    std::string name;  // the companion's, else that of the holder's account; may be empty
    std::string email; // of the holder's account; empty: none, or the account was deleted
    std::string kind;  // the title of the ticket type
    bool is_free = false;
    std::optional<base::time_point> arrived_at{}; // to an entrance or to the stream
    // The course's past shows with an entrance or a stream for which the holder took a free seat. 0 if the holder came
    // to any show.
    int missed_free_event_count = 0;
};
BOOST_DESCRIBE_STRUCT(
    attendee, (), (ticket_id, number, name, email, kind, is_free, arrived_at, missed_free_event_count))

// A row of the page: a ticket, or a person without one, whose `number` is 0.
struct attendee_row : attendee
{
    std::optional<base::uuid> user_id{}; // nullopt: the account was deleted
    bool has_entrance = false;
    std::optional<base::time_point> checked_in_at{}; // the latest day's
    bool is_in_today = false;
    // Of the person, not of the ticket. nullopt: has not watched.
    std::optional<std::int64_t> live_seconds{};
    std::optional<std::int64_t> recording_seconds{};
    std::optional<int> stars{};
    std::string feedback{};
};

// Everybody who is registered or waits, sorted by id.
std::vector<participant> list_participants(
    db::transaction& tx, const base::uuid& show_id, bool with_purchases);

struct attendee_filter
{
    std::string text{};       // a ticket's number, or a part of a name or an email; empty: all
    bool only_absent = false; // tickets without `arrived_at`
    std::int64_t after = 0;   // the last ticket number of the previous page
    std::optional<int> limit{};
    int offset = 0;
    // These people, with or without a ticket; a nil id stands for deleted accounts. nullopt: all tickets.
    std::optional<std::vector<base::uuid>> people{};
};
// Tickets come first, by number. If the text matches nobody, a typo is tolerated.
std::vector<attendee_row> list_attendees(db::transaction& tx, const site::visitor& viewer,
    const base::uuid& show_id, const attendee_filter& filter);

// Counts of valid tickets.
struct attendance
{
    int tickets = 0;
    int absent = 0;
    int total_free_no_shows = 0;
};
BOOST_DESCRIBE_STRUCT(attendance, (), (tickets, absent, total_free_no_shows))
attendance load_attendance(db::transaction& tx, const base::uuid& show_id);

struct order_without_ticket
{
    base::uuid order_id{};
    std::string email;
    base::time_point paid_at{};
};
BOOST_DESCRIBE_STRUCT(order_without_ticket, (), (order_id, email, paid_at))
// The oldest first. Normally an order stays here for a second or two after its payment.
std::vector<order_without_ticket> list_orders_without_ticket(db::transaction& tx, const base::uuid& show_id);

} // namespace coursegate::box_office
