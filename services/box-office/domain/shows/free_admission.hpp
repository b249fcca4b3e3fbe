// Detects an edit that gives free tickets more of what others pay for: seats, the recording of a paid show, or a
// private channel. Such an edit requires the `free_access` permission.
#pragma once

#include "domain/shows/show.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// Returns the name of the field that does so, if any. `ticket_types` is merge_ticket_types() of `types_before`.
std::optional<std::string> field_extending_free_admission(const show& before, const show& after,
    const std::vector<ticket_type>& types_before, const std::vector<ticket_type>& ticket_types,
    bool has_channel);

} // namespace coursegate::box_office
