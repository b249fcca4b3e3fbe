// Tickets to one show on their way to one person.
#pragma once

#include "domain/tickets/ticket.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/texts/localizer.hpp"

#include <string>
#include <vector>

namespace coursegate::box_office {

// Tickets are `restored` when their refunded or disputed order counts as paid again.
// Column: tickets.deliveries.occasion.
BOOST_DEFINE_ENUM_CLASS(delivery_occasion, made, restored, transferred)

struct ticket_delivery
{
    std::string deduplication_key; // the notification's deduplication key
    delivery_occasion occasion = delivery_occasion::made;
    base::uuid recipient_id{};
    texts::user_locale locale{};
    bool has_email = false;
    std::vector<ticket> tickets{}; // at least one
    std::int64_t order_number = 0;
    base::money total{};
    bool is_gift = false;
    // Staff created the recipient for an address that another account had first.
    bool has_other_account = false;

    // The guest will sign in to that other account, and needs the ticket there to watch.
    bool needs_claim_link() const
    {
        return is_gift && has_other_account && occasion == delivery_occasion::made &&
               tickets.front().may_watch && admits_recipient(tickets.front());
    }

    // A ticket may have been transferred or returned since it was queued.
    bool admits_recipient(const ticket& ticket) const
    {
        return ticket.holder_id == recipient_id && ticket.state == ticket_state::valid &&
               !ticket.is_cancelled;
    }
};

} // namespace coursegate::box_office
