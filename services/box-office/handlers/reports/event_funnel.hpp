// The funnel on a show's overview.
#pragma once

#include "storage/reports/analytics.hpp"
#include "storage/reports/funnel.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::box_office {

// For templates/event_funnel.part.html. null for a draft.
nlohmann::json event_funnel_data(const site::page_translator& tr, const site::visitor& viewer,
    const show& show, const event_funnel& funnel, const show_analytics& sales);

// For the API.
nlohmann::json event_funnel_json(const event_funnel& funnel);

} // namespace coursegate::box_office
