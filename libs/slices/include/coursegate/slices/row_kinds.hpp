// The kinds of rows that slices add to an extension point which staff read: `row_kinds` of slice.json.
#pragma once

#include "coursegate/slices/team_rights.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::slices {

struct row_kind
{
    std::string point;          // "accounts.v_search_results"
    std::string name;           // the value of the column `kind`; unique within the point
    std::string title;          // a translatable text
    right needs = right::owner; // what a member of a team needs in the row's course
};

// The kinds of this point: those of the core, then those of the enabled modules, each in the order of its file.
std::vector<row_kind> row_kinds(std::string_view point);

} // namespace coursegate::slices
