#include "handlers/progress_metrics.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::stepik_sync {

namespace {

void increment_row_counter(const char* kind, int count)
{
    if (count > 0)
        metrics::get_counter(
            "coursegate_stepik_rows_total", "Gradebook rows processed, by outcome", {{"kind", kind}})
            .increment(count);
}

} // namespace

void record_row_metrics(
    const rows_saved& saved, int malformed, const char* source, std::chrono::duration<double> since_last_byte)
{
    increment_row_counter("read", saved.read);
    increment_row_counter("appeared", saved.appeared);
    increment_row_counter("changed", saved.changed);
    increment_row_counter("teacher", saved.teachers);
    increment_row_counter("skipped", saved.skipped + malformed);
    if (!saved.passes.empty())
        metrics::get_counter(
            "coursegate_stepik_passes_total", "Passed lessons detected", {{"source", source}})
            .increment(static_cast<double>(saved.passes.size()));
    static auto& save_duration = metrics::get_histogram(
        "coursegate_stepik_commit_seconds", "Time from receiving a gradebook response to committing it");
    save_duration.observe(since_last_byte);
}

void record_page_metric(const char* outcome)
{
    metrics::get_counter("coursegate_stepik_pages_total", "Gradebook pages", {{"outcome", outcome}})
        .increment();
}

} // namespace coursegate::stepik_sync
