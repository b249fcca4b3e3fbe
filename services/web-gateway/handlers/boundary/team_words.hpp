// The rights of a team in the reader's words, for the team's page, the invitation and a forbidden page.
#pragma once

#include "domain/people/team.hpp"

#include "coursegate/site/page_words.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// "Students · Homework"
std::string rights_in_short(const page_words& words, const std::set<right>& rights);

// A list of {right_title, right_help}, for team_rights.part.html.
nlohmann::json rights_explained(const page_words& words, const std::set<right>& rights);

// The checkboxes of team_ticks.part.html. Without `has_seller` the rights of a seller are left out.
// So are rights that only a disabled module uses.
nlohmann::json ticks_of_rights(const page_words& words, const std::set<right>& ticked, bool has_seller);

} // namespace coursegate::web_gateway
