// Metrics of what a sync of grades found.
#pragma once

#include "storage/gradebook_row_writer.hpp"

#include <chrono>

namespace coursegate::stepik_sync {

// `source`: "sweep", "first_sweep", "check", "lookup" or "look". `since_last_byte`: from the response's last byte to
// the commit.
void record_row_metrics(const rows_saved& saved, int malformed, const char* source,
    std::chrono::duration<double> since_last_byte);
void record_page_metric(const char* outcome); // "ok", "beyond", "postponed", "refused", "failed"

} // namespace coursegate::stepik_sync
