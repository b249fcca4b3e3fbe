// A pending notification that sends one person their tickets to one show (queued by storage/tickets/deliveries.hpp).
#pragma once

#include "domain/tickets/ticket.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/texts/localizer.hpp"

#include <string>
#include <vector>

namespace coursegate::box_office {

// Why the tickets are sent. `made`: they were just issued for an order. `restored`: their refunded or disputed order
// counts as paid again. `transferred`: the recipient accepted a transfer link.
// Column: tickets.deliveries.occasion.
BOOST_DEFINE_ENUM_CLASS(delivery_occasion, made, restored, transferred)

struct ticket_delivery
{
    std::string deduplication_key; // of the notification; also identifies the delivery
    delivery_occasion occasion = delivery_occasion::made;
    base::uuid recipient_id{};
    texts::user_locale locale{};
    bool has_email = false;
    std::vector<ticket> tickets{}; // at least one
    std::int64_t order_number = 0;
    base::money total{};  // of the order
    bool is_gift = false; // staff gave the tickets to a guest for free
    // An older account has the same email address. This happens when staff add a guest by address, which creates a
    // separate guest account.
    bool has_duplicate_email = false;

    // Such a guest signs in to the older account, which has no ticket and so cannot watch the stream. The notification
    // therefore carries a claim link: a transfer link that moves the ticket to the account that opens it.
    bool needs_claim_link() const
    {
        return is_gift && has_duplicate_email && occasion == delivery_occasion::made &&
               tickets.front().may_watch && admits_recipient(tickets.front());
    }

    // False if the ticket was transferred or returned, or its show cancelled, after the delivery was queued.
    bool admits_recipient(const ticket& ticket) const
    {
        return ticket.holder_id == recipient_id && ticket.state == ticket_state::valid &&
               !ticket.is_cancelled;
    }
};

} // namespace coursegate::box_office
