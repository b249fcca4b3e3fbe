// Guests of an event: staff enter a name and an email address, and billing gives the ticket.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// A row of tickets.v_guest_ticket_types.
struct guest_ticket_type
{
    std::int64_t course_id = 0;
    std::string show_title;
    base::uuid ticket_type_id{};
    std::string title;
    std::optional<std::int64_t> seats_left{}; // nullopt: no limit

    bool is_sold_out() const { return seats_left && *seats_left <= 0; }
};

// At least one. Throws `request_error`: not_found if the show takes no guests now or `viewer` may not see it, and
// forbidden if `viewer` may only see it.
std::vector<guest_ticket_type> list_guest_ticket_types(
    db::transaction& tx, const visitor& viewer, const base::uuid& show_id);

struct event_guest
{
    base::uuid show_id{};
    base::uuid ticket_type_id{};
    base::uuid order_id{}; // comes with the form, so that a form that is sent twice gives one order
    std::string name;
    std::string email;
};

// An address whose owner the course's author does not see gets an unclaimed account (unclaimed_accounts.hpp), so the
// result does not tell who is registered. A crash before COMMIT leaves nothing; after COMMIT the outbox has the request
// for billing. Throws `request_error` as above, or naming "ticket_type_id" or "email".
void add_event_guest(db::transaction& tx, const base::keyring& keys, const visitor& viewer, actor by,
    const event_guest& guest);

} // namespace coursegate::web_gateway
