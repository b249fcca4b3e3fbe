// Builds grant events from changed rows. Shared by all code that changes a grant's state.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/event.hpp"
#include "storage/planning/confirmation_metrics.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

inline constexpr std::string_view service_name = "boomstream-grant";

// These add the grant's event, except for canary grants (access.v_trials). `grant` has the columns of access.grants;
// for add_grant_revoked_event also `message_to_student`, of the last request to revoke it.
using event_list = std::vector<events::envelope>;
void add_grant_issued_event(event_list& to, const pqxx::row& grant);
void add_grant_failed_event(event_list& to, const pqxx::row& grant);
void add_grant_revoked_event(event_list& to, const pqxx::row& grant);

confirmation read_confirmation_row(const pqxx::row& grant);

} // namespace coursegate::boomstream_grant
