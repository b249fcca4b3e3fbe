// fulfilment.workers: who works, how well, and who has fallen silent.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::fulfilment {

struct worker;

struct worker_score
{
    base::uuid worker_id{};
    std::string name;
    int has = 0;    // tasks at this moment
    int leased = 0; // in all, those that it has included
    int done = 0;
    int failed = 0;                                 // that it gave back, and that ran out
    std::optional<std::chrono::milliseconds> p95{}; // from lease to result; nothing: none is done
    base::time_point last_seen_at{};
    std::optional<base::time_point> silent_since{}; // a lease of it ran out, and it was not heard of for two
};
// Of work in the courses that they see, since then; the busiest first.
std::vector<worker_score> scoreboard(
    db::transaction& tx, const site::staff_rights& may, base::time_point since);

// The worker is there. This is written down at most once a second.
void note_worker(db::transaction& tx, const worker& seen);

// Marks workers that let a lease run out and were not heard of for two, and tells the authors of the courses that wait for them; how
// many are silent now.
int note_silent(db::transaction& tx);

} // namespace coursegate::fulfilment
