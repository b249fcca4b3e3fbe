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
    // Those on sale; the show's other ticket types are no longer sold. A nil ticket_type_id means the show's ticket type with
    // the same title, else a new ticket type.
    std::vector<ticket_type> ticket_types{};
    std::optional<std::string> poster{}; // a JPEG; empty: remove the poster; nullopt: keep it
    std::optional<int> version{};        // that the author has seen, 0 for a new show; nullopt: any
};

} // namespace coursegate::box_office
