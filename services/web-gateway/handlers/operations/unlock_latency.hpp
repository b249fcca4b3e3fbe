// The time from a passed lesson to its unlocked video, in percentiles. For operators' pages and the API.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "storage/operations/live_grants.hpp"

#include "coursegate/site/report_period.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace coursegate::web_gateway {

// For templates/unlock_latency.part.html. `previous` may be empty.
nlohmann::json unlock_latency_json(const pages& renderer, const site::page_translator& tr,
    const site::report_period& period, const std::vector<latency_percentiles>& all,
    const std::vector<latency_percentiles>& previous);
// The same for the bounds of hours_of_today(), without a comparison.
nlohmann::json todays_unlock_latency_json(
    const pages& renderer, const site::page_translator& tr, const std::vector<latency_percentiles>& all);

// GET /v1/grants/latency
async::task<http::response> unlock_latency_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
