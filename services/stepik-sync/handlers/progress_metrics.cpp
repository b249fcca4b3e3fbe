#include "handlers/progress_metrics.hpp"

#include "coursegate/metrics/metrics.hpp"

namespace coursegate::stepik_sync {

namespace {

void increment_row_counter(const char* kind, int n)
{
    if (n > 0)
        metrics::get_counter(
            "coursegate_stepik_rows_total", "Gradebook rows processed, by outcome", {{"kind", kind}})
            .increment(n);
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
    static auto& saving = metrics::get_histogram(
        "coursegate_stepik_commit_seconds", "Time from receiving a gradebook response to committing it");
    saving.observe(since_last_byte);
}

void record_page_metric(const char* outcome)
{
    metrics::get_counter("coursegate_stepik_pages_total", "Gradebook pages", {{"outcome", outcome}})
        .increment();
}

void record_sweep_metric(const char* outcome, std::chrono::duration<double> took)
{
    static auto& seconds = metrics::get_histogram("coursegate_stepik_sweep_seconds",
        "Full sweeps of a course", {}, {0.1, 0.3, 1, 3, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600});
    metrics::get_counter("coursegate_stepik_sweeps_total", "Sweeps, by outcome", {{"outcome", outcome}})
        .increment();
    seconds.observe(took);
}

} // namespace coursegate::stepik_sync
