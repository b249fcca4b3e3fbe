// Sales analytics for a show: seats, revenue and traffic sources. The data comes from billing.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

struct ticket_type_sales
{
    base::uuid ticket_type_id{};
    std::string title;
    int sold = 0;              // seats that are paid for or given, less those that were returned
    int held = 0;              // by unpaid orders, including the offers of the waitlist
    std::optional<int> free{}; // within the ticket type's and the show's limit; nullopt: no limit
    int waiting = 0;           // people on the waitlist
};
BOOST_DESCRIBE_STRUCT(ticket_type_sales, (), (ticket_type_id, title, sold, held, free, waiting))

// The paid orders of one currency that have something in common. A refund counts where its order does.
struct revenue_row
{
    std::string key; // the day of payment in the show's zone ("2027-01-05"), the value of ?from=, or empty
    std::string currency;
    int seats = 0; // less those that were returned
    // In minor currency units. Products that hold more than the ticket are excluded.
    std::int64_t paid = 0;
    std::int64_t refunded = 0;
};
BOOST_DESCRIBE_STRUCT(revenue_row, (), (key, currency, seats, paid, refunded))

struct show_analytics
{
    int sold = 0; // the sums of `ticket_types`, here and below
    int held = 0;
    std::optional<int> free{};
    int waiting = 0;
    int season_pass_tickets = 0;   // valid tickets that came with a season pass
    int checked_in = 0;            // tickets that an entrance has admitted
    int orders_without_ticket = 0; // orders that are paid and lack a ticket
    std::vector<ticket_type_sales> ticket_types{};
    std::vector<revenue_row> totals{};
    std::vector<revenue_row> days{};    // the newest first
    std::vector<revenue_row> sources{}; // the 50 with the most seats
};
show_analytics load_show_analytics(db::transaction& tx, const show& show);

} // namespace coursegate::box_office
