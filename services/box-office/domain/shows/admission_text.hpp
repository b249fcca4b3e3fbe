// Describes what a ticket to a live show includes.
#pragma once

#include "coursegate/texts/localizer.hpp"

#include <optional>
#include <string>

namespace coursegate::box_office {

// Returns a text such as "Live stream, recording available for 7 days". `recording_days` is nullopt for a ticket
// without the stream.
std::string describe_admission(
    const texts::localizer& tr, bool has_entrance, std::optional<int> recording_days);

} // namespace coursegate::box_office
