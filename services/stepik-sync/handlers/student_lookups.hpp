// Looks up single people at Stepik, one at a time, in the gaps between sweeps: students that a sweep's pages did not
// list, people who may be staff, and the emails of unlinked accounts.
//
// Only the leader makes lookups. They get a small share of the call budget while the schedule uses all of it, and
// otherwise whatever is left. The due lookups are stored in the database: a crash at any point costs one call, which is
// repeated when its claim expires.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/base/keyring.hpp"
#include "handlers/connection_monitor.hpp"
#include "handlers/student_reader.hpp"
#include "storage/email_lookup_store.hpp"
#include "storage/structure_store.hpp"
#include "storage/student_lookup_store.hpp"

#include <chrono>
#include <map>

namespace coursegate::stepik_sync {

class lookups
{
public:
    lookups(stepik_client& stepik, student_reader& reader, lookup_store& students, email_store& emails,
        structure_store& structure, connection_monitor& monitor, const base::keyring& keys);

    // Call on each timer tick. Starts a round in the background, because a timer must not wait for Stepik,
    // unless the last round is still running. After a round that found nothing, only every tenth tick starts
    // a round. While the budget is used up, a round is one lookup of each kind, and only every third tick starts one.
    void start(async::task_group& background, bool is_budget_used_up);

    // Does due lookups for about `max_wait`. False: nothing was due.
    async::task<bool> run_due_lookups(std::chrono::milliseconds max_wait);

private:
    async::task<void> run_round();
    // These three return false if nothing is due, or if Stepik is unavailable for all courses.
    async::task<bool> look_up_next_student();
    async::task<bool> handle_failure(const lookup_claim& claim, base::error error);
    async::task<bool> look_up_next_email();
    // Returns false if the error concerns the whole course.
    bool is_per_student_error(std::int64_t course_id, const base::error& error);
    async::task<absence> resolve_absence(const lookup_claim& claim, const progress_snapshot& snapshot);

    stepik_client& stepik_;
    student_reader& reader_;
    lookup_store& students_;
    email_store& emails_;
    structure_store& structure_;
    connection_monitor& monitor_;
    const base::keyring& keys_;
    bool is_busy_ = false;
    bool is_budget_used_up_ = false;
    std::int64_t claimed_ = 0; // lookups claimed so far
    int ticks_ = 0;            // since the last round
    int next_tick_ = 1;
    std::map<std::int64_t, int> implausible_absences_; // by course: absences in a row that were implausible
    std::map<std::int64_t, int> refusals_;             // by course: lookups in a row that Stepik rejected
};

} // namespace coursegate::stepik_sync
