// These rules govern a show's ticket types. Each function throws request_error for the first rule that is broken.
//
// An order may be in progress, so a ticket type of a published show is never deleted. Once it is sold or held, its
// stream and recording rights can only grow, and it neither gains nor loses a seat.
#pragma once

#include "domain/shows/show_input.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// Counts the sold and reserved seats of one ticket type, or of the whole show for nullopt.
using seat_counter = std::function<std::int64_t(const std::optional<base::uuid>& ticket_type_id)>;

// Validates the ticket types, cleans their titles, and clears the fields that the event format does not use.
void normalize_ticket_types(show_input& desired);

// Rejects a new capacity that is lower than the number of seats already taken.
void validate_capacity(const seat_counter& taken_seats, const std::optional<base::uuid>& ticket_type_id,
    std::optional<int> before, std::optional<int> capacity, const std::string& field);

// Applies the input to all stored ticket types of the show, and returns them ordered by number.
std::vector<ticket_type> merge_ticket_types(
    const seat_counter& taken_seats, const show_input& desired, std::vector<ticket_type> all);

// Tickets that are sold or held keep their venue admission, their stream and their days of recording. `ticket_types` is
// merge_ticket_types() of `types_before`.
void reject_sold_ticket_downgrade(const seat_counter& taken_seats, const show& before,
    const show_input& desired, const std::vector<ticket_type>& types_before,
    const std::vector<ticket_type>& ticket_types);

// Rejects a new, almost free price for a paid show. It applies to team members without the `free_access` permission.
// `after` is merge_ticket_types() of `before`.
void reject_giveaway_prices(
    const show_input& desired, const std::vector<ticket_type>& before, const std::vector<ticket_type>& after);

} // namespace coursegate::box_office
