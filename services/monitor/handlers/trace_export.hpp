// Exports passes as traces to an OpenTelemetry collector: one trace for each video that a pass has unlocked, with a
// span for each stage. OTLP over HTTP in JSON.
//
// After a crash between sending traces and marking them as exported, they are sent again under the same ids.
#pragma once

#include "coursegate/base/secret.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/client.hpp"

#include <optional>
#include <string>

namespace coursegate::monitor {

struct collector
{
    std::string url;      // OTEL_EXPORTER_OTLP_ENDPOINT; empty: there is none
    base::secret headers; // OTEL_EXPORTER_OTLP_HEADERS: name=value, comma separated, percent-encoded
};

// Nullopt unless `list` has the form of collector::headers.
std::optional<http::headers> parse_collector_headers(std::string_view list);

// Exports up to a hundred finished traces. Traces older than an hour are skipped, so a longer outage of the
// collector loses some. True: there may be more.
async::task<bool> export_traces(db::pool& db, http::client& web, const collector& destination);

} // namespace coursegate::monitor
