// This is what an author submits to create or change a show.
#pragma once

#include "domain/shows/show.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

// Cancelling a show is an action of its own.
inline const std::vector editable_show_states{show_state::draft, show_state::announced};

inline constexpr std::size_t max_ticket_types = 8; // on sale in one show
inline constexpr int max_recording_days = 3650;

struct show_input
{
    // `state` is one of editable_show_states. number, sequence, version, updated_at and poster_id are not read.
    show details;
    // The types to sell; the show's other types are taken off sale. A nil ticket_type_id means the show's type with the
    // same title, or else a new type.
    std::vector<ticket_type> ticket_types{};
    std::optional<std::string> poster{}; // a JPEG; empty: remove the poster; nullopt: keep it
    std::optional<int> version{};        // for optimistic locking; 0: a new show; nullopt: skip the check
};

} // namespace coursegate::box_office
