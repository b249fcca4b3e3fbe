// Students who have their pages open share the budget that the sweeps leave. They are read one by one, oldest
// results first. So a lesson passed while its page is open appears there within seconds, and the page shows
// the true age of its results.
//
// Best effort: after a crash, a refusal or an exhausted budget, the next sweep reads the student.
#pragma once

#include "clients/stepik_client.hpp"
#include "coursegate/base/keyring.hpp"
#include "storage/active_students.hpp"

#include <chrono>
#include <deque>

namespace coursegate::stepik_sync {

class read_active_students
{
public:
    // The minimum time between two readings of a student. It is below ten seconds, the longest time for which
    // a page shows how fast a lesson opened.
    static constexpr std::chrono::seconds least_age{8};

    read_active_students(stepik_client& stepik, const budget::call_budget& budget,
        active_student_store& store, const base::keyring& keys);

    // Reads students while the budget has spare calls. Returns at once if a round is already running.
    async::task<void> operator()();

private:
    async::task<void> read_all();
    async::task<void> read(const active_student& who);

    stepik_client* stepik_;
    const budget::call_budget* budget_;
    active_student_store* store_;
    const base::keyring* keys_;
    std::deque<active_student> next_;
    std::chrono::steady_clock::time_point round_began_{};
    bool is_reading_ = false;
};

} // namespace coursegate::stepik_sync
