// Sweeps: starting them, claiming their pages, ending them.
//
// The leader begins sweeps, and puts a page into the outbox as sweep_page_due when the polling policy gives
// it a turn. It holds a row lease and renews it in the same transaction, so a former leader writes nothing.
// Any instance may get a page: it claims the page's row, reads the page from Stepik, and saves rows, passes,
// events and the page's done mark in one transaction. A lost or duplicate page event is harmless: claims and
// done marks are per (sweep, page), and the leader reschedules pages that make no progress.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/events/sweep_page_due.hpp"
#include "storage/course_row.hpp"
#include "storage/gradebook_row_writer.hpp"
#include "storage/polling_demand.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::stepik_sync {

struct page_claim
{
    course_row course;
    base::uuid sweep_id;
    int page = 0;
    bool is_first_sweep = false;
    std::optional<int> learners_count{}; // as Stepik's course object last said
    bool was_unhealthy = false;          // the connection's health has an error to clear if this page works
    base::time_point claimed_at{};       // the database's clock at claimed_at_steady
    std::chrono::steady_clock::time_point claimed_at_steady{};

    // Converts this process's steady time to database time, which orders rows read by different instances.
    base::time_point database_time(std::chrono::steady_clock::time_point time) const
    {
        return claimed_at + std::chrono::duration_cast<base::duration>(time - claimed_at_steady);
    }
};

struct page_saved
{
    rows_saved rows;
    bool sweep_ended = false;
};

// For transaction::wake_after_commit: a sweep or one of its pages has become due.
inline constexpr const char* schedule_topic = "learning.schedule";

struct schedule_report
{
    bool is_leader = false;
    std::int64_t term = 0;
    int sweeps_begun = 0;
    int pages_retried = 0;
    int structures_due = 0;
    int requests_expired = 0;
    std::vector<planned_poll> student_polls{};       // the caller makes these polls
    std::vector<planned_lesson_poll> lesson_polls{}; // and these
    bool is_budget_used_up = false;
    double idle_seconds = 0; // until another tick is needed, unless a commit names schedule_topic
};

class sweep_store
{
public:
    struct settings
    {
        std::string instance; // holder of the lease
        std::chrono::milliseconds lease{10'000};
        std::optional<int> sweep_interval_seconds; // empty: the polling policy decides
        double requests_per_second = 2;
        int concurrency = 2;
    };

    sweep_store(db::pool& pool, settings configuration);

    // One tick of the schedule, one transaction: takes or renews the lease and, when this instance leads,
    // starts what is due and plans the next calls, leaving out the students in `calls_in_flight`. After a crash,
    // the next tick of any instance finds the same things due. Ticks of one instance must not overlap.
    async::task<schedule_report> run_schedule_tick(std::set<planned_call> calls_in_flight = {});

    async::task<void> choose_discovery(); // discovery_store.hpp
    // Deletes old sweeps, requests and cooldowns. Safe on any instance at any time.
    async::task<void> purge_old_records();
    async::task<void> release_leadership(); // clean stop: the next leader need not wait for the lease

    // nullopt: nothing to do (done, ended, claimed by another message, beyond the last page, of an older
    // term).
    async::task<std::optional<page_claim>> claim_sweep_page(
        const events::sweep_page_due& event, base::uuid message_id);

    // `is_last`: Stepik says that this is the last page.
    async::task<page_saved> save_page(
        const page_claim& claim, bool is_last, int rows_on_page, int malformed, const rows_to_save& rows);

    // Stepik has no such page. Returns true if the sweep is known to end before it. Otherwise the page is
    // read again: soon if the previous page is not read yet, or after a failure's backoff if the previous
    // page announced a successor.
    async::task<bool> handle_missing_page(const page_claim& claim);

    // Stepik could not be asked: reschedules the page for the end of the budget's pause, or soon. Does not
    // count as a failure.
    async::task<void> postpone_sweep_page(const page_claim& claim);

    // The page failed. With `is_permanent`, the other pages would fail too, so the sweep fails. Otherwise the
    // page is rescheduled after a backoff, until it has failed too often.
    async::task<void> fail_sweep_page(const page_claim& claim, bool is_permanent);

    // Stepik rejected the gradebook, and the sweep ends. Returns true if the course is read with students' tokens
    // (progress_source_store.hpp).
    async::task<bool> handle_gradebook_denied(
        const page_claim& claim, std::string needed_plan, bool is_admin);

    // The course was paused or taken out of the catalogue.
    async::task<void> abandon_sweep(const page_claim& claim);

private:
    db::pool& pool_;
    settings settings_;
    polling_rotation rotation_;
};

} // namespace coursegate::stepik_sync
