// The title and the tabs of a show's staff pages.
#pragma once

#include "domain/shows/show.hpp"
#include "handlers/context.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::box_office {

// The value of `header` for event_header.part.html, which names the tabs.
nlohmann::json event_header_data(
    const context& ctx, const visitor& viewer, const show& show, const char* tab);

} // namespace coursegate::box_office
