// access.duplicate_email_probes. In a single subscription a student has many buyers, and it is not known whether Boomstream
// lets one address hold their codes. So two test buyers try it before the first student is added
// (handlers/probes/duplicate_email_probe.hpp). Unless the probe succeeds, each buyer gets a generated address.
//
// A row's due_at is also its claim, which is renewed before each call. After a crash, nobody repeats the probe until
// its last call can no longer take effect.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

inline constexpr const char* email_probes_topic = "access.duplicate_email_probes"; // for pool::on_commit

struct email_probe
{
    std::int64_t course_id = 0;
    std::string subscription_code;
    std::vector<std::string> videos; // at least one
    bool has_result = false;         // only the test buyers remain to be deleted
    int claim_count = 0;
    int failures = 0;
    base::secret api_key;
};

// Adds the probes that the catalog calls for, and claims one that is due. Claims nothing while writes are paused or
// the course's key does not work.
std::optional<email_probe> claim_email_probe(
    db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim_duration);

// Whether a probe is due within 15 s.
bool is_email_probe_due_soon(db::transaction& tx);

// False: another instance has the probe now, or writes were paused.
bool renew_email_probe_claim(
    db::transaction& tx, const email_probe& probe, std::chrono::milliseconds claim_duration);

// These two change nothing if the claim was lost. Without `retry_in` the probe is over.
void save_email_probe_result(db::transaction& tx, const email_probe& probe, bool allows_duplicate_email);
void release_email_probe(
    db::transaction& tx, const email_probe& probe, std::optional<std::chrono::milliseconds> retry_in);

// Wakes this process's probe loop after the commit.
void wake_email_probes(db::transaction& tx);

} // namespace coursegate::boomstream_grant
