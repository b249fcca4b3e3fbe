// Whether each course's Boomstream key works: stored once and shared by all instances.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/courses/course_settings.hpp"

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// Boomstream has accepted the keys of `healthy_courses` and rejected those of `rejected_courses`, whose values are its
// messages. An unhealthy course gets no calls except probes: after 1, 2, 4, … s, and then every 30 s.
void record_api_key_health(db::transaction& tx, const std::set<std::int64_t>& healthy_courses,
    const std::map<std::int64_t, std::string>& rejected_courses);

// Marks courses as unhealthy, with a message for the author, if their key is missing or cannot be decrypted. Creates a
// row for every course.
void flag_unreadable_api_keys(
    db::transaction& tx, const base::keyring& keys, const std::vector<course_row>& courses);

// Probes at once, because the author may have fixed the key.
void schedule_key_probe_now(db::transaction& tx, std::int64_t course_id);

struct key_probe
{
    std::int64_t course_id = 0;
    base::secret api_key;
    std::string subscription; // empty: the course has none, so it counts as healthy without a call
    bool was_unhealthy = false;
};

// Claims the probes that are due, so that only one instance sends each.
std::vector<key_probe> claim_key_probes(
    db::transaction& tx, const base::keyring& keys, const std::vector<course_row>& courses);

// Whether an operator has paused all writes to Boomstream. Every transaction that claims such calls checks
// this itself (course_row::writes_paused), so each instance obeys from its next transaction on.
bool are_writes_paused(db::transaction& tx);

struct grant_backlog
{
    int fresh = 0, backfill = 0; // grants not confirmed yet
    int unhealthy_courses = 0;
    // How long the oldest fresh grant has waited, not counting those held up by a rejected key or by an operator's
    // pause.
    std::chrono::seconds oldest{0};
};
grant_backlog count_pending_grants(db::transaction& tx);

} // namespace coursegate::boomstream_grant
