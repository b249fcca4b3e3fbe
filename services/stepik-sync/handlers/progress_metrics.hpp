// Metrics of what a sync of grades found.
#pragma once

#include "storage/gradebook_row_writer.hpp"

#include <chrono>

namespace coursegate::stepik_sync {

// The values of the label `source`: which kind of read found a pass.
namespace read_source {
inline constexpr const char* sweep = "sweep";
inline constexpr const char* first_sweep = "first_sweep";
inline constexpr const char* scheduled_poll = "look";
inline constexpr const char* refresh_request = "check";
inline constexpr const char* missing_student_lookup = "lookup";
} // namespace read_source

// `source` is a read_source. `since_last_byte`: from the response's last byte to the commit.
void record_row_metrics(const rows_saved& saved, int malformed, const char* source,
    std::chrono::duration<double> since_last_byte);
void record_page_metric(const char* outcome); // "ok", "beyond", "postponed", "refused", "failed"

} // namespace coursegate::stepik_sync
