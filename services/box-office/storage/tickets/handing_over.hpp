// A holder hands a ticket over by a link, or writes a companion's name on it.
//
// Each function is part of one transaction with its notices: a crash before COMMIT leaves nothing. Functions that
// take a `ticket` need the one from locked_ticket(), and throw `refused` (conflict) with the obstacle.
#pragma once

#include "storage/tickets/tickets.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::box_office {

// Why the ticket can't be handed over or named, as a text of the catalogue; empty: it can.
std::string_view obstacle_to_handing(const ticket& t);

// Returns the secret of a new link, which is stored only as a hash. An older link stops working.
std::string offer_ticket(db::transaction& tx, const ticket& t);
void withdraw_offer(db::transaction& tx, const ticket& t);

// nullopt: the link is unknown, withdrawn or used, or the ticket can no longer be handed over.
std::optional<ticket> find_offer(db::transaction& tx, std::string_view secret);

// Makes `user_id` the holder, raises the issue, ends the link and tells both people. Takes no place. Returns nullopt
// as find_offer() does; throws `refused` (conflict) for the holder's own link.
std::optional<ticket> accept_ticket(db::transaction& tx, const base::keyring& boxes, const site::actor& by,
    std::string_view secret, const base::uuid& user_id);

// An empty name removes the companion's. The code stays the same. Throws `refused` naming "name".
void name_ticket(db::transaction& tx, const ticket& t, std::string_view name);

} // namespace coursegate::box_office
