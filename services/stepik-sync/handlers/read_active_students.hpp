// Students who look at their pages share what the sweeps leave of the budget: they are read one by one, the one whose
// results are the oldest first. So a lesson that is passed while its page is open opens there within seconds, and the
// page says truthfully how old its results are.
//
// Nothing is promised to anybody: a crash, a refusal or a full budget leaves it to the next sweep.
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
    // Nobody is read more often. Below the ten seconds up to which a page says how fast a lesson opened.
    static constexpr std::chrono::seconds least_age{8};

    read_active_students(stepik_client& stepik, const budget::call_budget& budget,
        active_student_store& store, const base::keyring& keys);

    // Reads as long as calls are spare; at once where a round goes on already.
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
