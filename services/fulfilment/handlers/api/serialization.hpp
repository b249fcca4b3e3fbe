// The API's JSON: writes the structs of storage/, and reads request bodies.
#pragma once

#include "storage/packages.hpp"
#include "storage/task_leases.hpp"
#include "storage/task_statistics.hpp"
#include "storage/worker_monitoring.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::fulfilment {

using site::json_of;
nlohmann::json json_of(const package& package);
nlohmann::json json_of(const task& task);
nlohmann::json json_of(const task_counts& counts);
nlohmann::json json_of(const worker_stats& stats);

// Reads all fields of a package except its id.
package parse_package_body(site::body_reader& body);

// The courses whose tasks the visitor may do; nothing: all courses. Throws `request_error` (forbidden) if the visitor
// may do no tasks.
std::optional<std::vector<std::int64_t>> reviewable_courses(const site::visitor& viewer);

// Starts the visitor's report on a task; the caller sets `token`, `kind` and `message`. Throws like
// reviewable_courses().
lease_report make_lease_report(
    const site::visitor& viewer, const http::request& request, const base::uuid& task_id);

// Throws `request_error` where the report was not accepted, as openapi.yaml says.
void require_report_accepted(const report_result& result);

} // namespace coursegate::fulfilment
