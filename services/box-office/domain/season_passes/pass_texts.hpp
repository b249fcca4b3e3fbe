// Builds the texts that are stored with a pass, in its author's language.
#pragma once

#include "domain/season_passes/season_pass.hpp"
#include "domain/shows/show.hpp"

#include <string>

namespace coursegate::box_office {

// Describes what the season pass includes.
std::string describe_season_pass(
    const season_pass& season, const std::string& course_title, const std::string& language);

// Returns the title of the hidden free ticket type with which pass holders or students reserve a seat.
std::string pass_ticket_type_title(const show& show, const std::string& language);

} // namespace coursegate::box_office
