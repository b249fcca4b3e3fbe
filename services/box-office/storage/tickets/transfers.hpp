// Ticket transfers by link, and attendee names.
//
// Each function is part of one transaction with its notifications: a crash before COMMIT leaves nothing. Functions
// that take a `ticket` need the one from lock_own_ticket(), and throw request_error (conflict) with the reason.
//
// Asking for an email address would reveal who has an account, so a link goes to the first person who accepts it.
#pragma once

#include "storage/tickets/tickets.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::box_office {

// Returns the secret of a new link, which is stored only as a hash. An older link stops working.
std::string create_transfer_link(db::transaction& tx, const ticket& ticket);
void cancel_transfer(db::transaction& tx, const ticket& ticket);
// Stores a transfer link that is sent only to the guest's email address (see ticket_delivery::needs_claim_link).
void store_claim_link(db::transaction& tx, const base::uuid& ticket_id, std::string_view secret);

// nullopt: the link is unknown, revoked or used, or the ticket can no longer be transferred.
std::optional<ticket> find_pending_transfer(db::transaction& tx, std::string_view secret);

// Makes `user_id` the holder, increments the issue, invalidates the link and notifies both people. Takes no seat.
// Returns nullopt as find_pending_transfer() does; throws request_error (conflict) for the holder's own link.
std::optional<ticket> accept_transfer(
    db::transaction& tx, const site::actor& by, std::string_view secret, const base::uuid& user_id);

// An empty name removes the companion's. The code stays the same. Throws request_error naming "name".
void set_attendee_name(db::transaction& tx, const ticket& ticket, std::string_view name);

} // namespace coursegate::box_office
