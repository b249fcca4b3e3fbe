// The status summary of a show on staff pages.
#pragma once

#include "handlers/context.hpp"
#include "storage/shows/sales_and_setup_status.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::box_office {

// The data of event_status.part.html: the show's time, its totals, its link, and what is still missing.
nlohmann::json show_status_data(
    const context& ctx, const visitor& viewer, const show& show, const show_status& status);

} // namespace coursegate::box_office
