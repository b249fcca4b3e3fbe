// Free tickets can give what others pay for: a seat or the recording of a paid show, or a private channel.
#pragma once

#include "domain/shows/show.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// The field whose change gives more of these away, if any. `ticket_types` is merge_ticket_types() of `kinds_before`.
std::optional<std::string> field_extending_free_admission(const show& before, const show& after,
    const std::vector<ticket_type>& kinds_before, const std::vector<ticket_type>& ticket_types,
    bool has_channel);

} // namespace coursegate::box_office
