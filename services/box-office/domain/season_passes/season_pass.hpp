// Defines a season pass and its rules. A broken rule throws request_error.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// Column: tickets.ticket_types.season.
BOOST_DEFINE_ENUM_CLASS(season_term, month, year)

// Whose shows a pass admits to: those of its course, or of all courses of that course's seller.
// Column: tickets.ticket_types.season_scope.
BOOST_DEFINE_ENUM_CLASS(season_scope, course, seller)

struct season_pass
{
    base::uuid season_id{}; // also billing's item and product
    std::int64_t course_id = 0;
    std::string title;
    season_term term = season_term::month;
    season_scope covers = season_scope::course;
    std::string currency;
    std::int64_t amount = 0; // in minor currency units
    bool is_enabled = true;  // false: no longer sold; its holders keep it
    // Read only.
    std::int64_t holder_count = 0;
    std::string missing{}; // why nobody can pay: see billing.v_listed_products
};

// Validates the fields and cleans the title.
void normalize_season(season_pass& season);

// A pass for all of a seller's `courses` requires permission in each of them.
void require_seller_permission(const site::staff_rights& rights, const std::vector<std::int64_t>& courses);

// Rejects a change of the term or the coverage, because holders have paid for them.
void validate_season_update(const season_pass& before, const season_pass& desired);

// Rejects a new, almost free price. It applies to team members without the `free_access` permission.
void reject_giveaway_season_price(const std::optional<season_pass>& before, const season_pass& desired);

// Returns the error for a course that has too many season passes.
site::request_error season_limit_error();

} // namespace coursegate::box_office
