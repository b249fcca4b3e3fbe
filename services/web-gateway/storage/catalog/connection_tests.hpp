// catalog.probes: requests for the connection test, and its last result for each course.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/probe/assumptions.hpp"
#include "coursegate/site/actor.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct probe_status
{
    bool is_running = false; // or waiting to start
    bool has_report = false;
    bool awaits_videos = false;                    // it runs again once the course has two videos
    std::optional<base::time_point> finished_at{}; // nullopt: there is no result yet
    probe::summary summary{};
};

// A course without a test of its own has that of another course with the same keys.
probe_status probe_status_of(db::transaction& tx, std::int64_t course_id);
std::optional<std::string> probe_report_of(db::transaction& tx, std::int64_t course_id);

// Changes nothing while a run is pending. Runs of one course start at least half a minute apart.
void request_probe(
    db::transaction& tx, const site::actor& by, std::int64_t course_id, const std::string& learner_email);

struct claimed_probe
{
    std::int64_t course_id = 0;
    base::time_point lease_end{}; // also identifies the claim
    std::string learner_email;    // may be empty
};
std::optional<claimed_probe> claim_probe(db::transaction& tx, std::chrono::seconds lease);

// Both change nothing if another instance has claimed the run since.
void release_probe(db::transaction& tx, const claimed_probe& claim);
void finish_probe(db::transaction& tx, const claimed_probe& claim, const probe::summary& summary,
    const std::string& report, bool awaits_videos);

extern const db::due_condition probe_is_due;

} // namespace coursegate::web_gateway
