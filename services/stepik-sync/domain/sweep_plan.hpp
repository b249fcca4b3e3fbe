// How a sweep of a course's gradebook is cut into pages, and what happens to pages that fail.
//
// An empty page ends the sweep, whatever its `has_next` says. A page that fails seven times is skipped and reported
// (`stepik_incomplete`), and its students are looked up one by one. If many pages fail, the sweep fails instead.
#pragma once

#include <chrono>
#include <optional>

namespace coursegate::stepik_sync {

// Estimates the next sweep's pages from the last successful sweep, or else from the number of students. At least 1. A
// low guess costs a little parallelism (the last page's handler schedules the next page), and a high guess costs a
// call per extra page, so the guess is rounded down.
int expected_pages(std::optional<int> last_good, std::optional<int> learners, int rows_per_page);

// Pages to schedule at the start. If the course's last sweep failed, only one page: fifty rejections tell no more than
// one.
int pages_at_start(int expected, bool last_sweep_was_good);

// The last page to schedule after `page` was read and has a successor. New pages are needed only if the
// result exceeds `scheduled`.
int pages_to_schedule(int page, int scheduled, int expected);

// A page's backoff after its n-th failure (n from 1); nullopt: the page is not tried again.
std::optional<std::chrono::seconds> page_backoff(int failures);

// If a running sweep makes no progress for this long, its unfinished pages are scheduled again: their
// messages were lost or are dead letters. A needless reschedule is harmless but makes a long queue longer, so
// the timeout grows with the outstanding pages.
std::chrono::seconds stall_timeout(int outstanding_pages, double requests_per_second);

// The structure is read again every so often even when nothing hints at a change.
std::chrono::seconds structure_interval(std::chrono::seconds sweep_interval);

// The backoff for reading the structure after the n-th failure in a row (n from 1).
std::chrono::seconds structure_backoff(int failures);

// Whether the sweep may skip a page that keeps failing, and go on. `skipped` includes that page. Beyond three pages and
// a tenth of those read, Stepik is probably down, and the sweep fails.
constexpr bool may_skip_page(int skipped, int read, int expected)
{
    return read == 0 ? skipped == 1 && expected > 1 : skipped <= 3 + read / 10;
}

} // namespace coursegate::stepik_sync
