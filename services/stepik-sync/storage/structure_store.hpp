// The course's stored structure, and the claim to read it again.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "domain/course_structure_diff.hpp"
#include "storage/course_row.hpp"

#include <optional>

namespace coursegate::stepik_sync {

struct structure_claim
{
    course_row course;
    base::time_point claimed_at{}; // the database's clock
    std::string cover{};           // the URL of the stored cover
};

struct structure_facts
{
    structure_snapshot snapshot;
    std::optional<int> learners_count;
    std::optional<std::int64_t> learners_group;
    bool is_public = false;  // anybody can find the course on Stepik
    std::string version_tag; // of the course object, see course_response
    struct course_cover
    {
        std::string url;
        std::string file; // as downloaded; empty: the course no longer has a cover
    };
    std::optional<course_cover> cover{}; // nullopt: unchanged
    struct course_rating
    {
        double average; // 1 to 5; 0: none
        int reviews;
    };
    std::optional<course_rating> rating{}; // nullopt: not read
};

class structure_store
{
public:
    structure_store(db::pool& pool, std::chrono::seconds sweep_every);

    // A course was connected, or its keys changed: read everything now, and publish the structure even if nothing
    // changed. Idempotent. The message that starts the sync commits with it.
    async::task<void> schedule_full_sync(std::int64_t course_id, events::cause cause);

    // Claims the sync of the structure. Returns nullopt if it is not due, or another message holds the claim. The same
    // message gets the claim again after a crash.
    async::task<std::optional<structure_claim>> claim_sync(std::int64_t course_id, base::uuid message_id);

    // Stores the snapshot and publishes course_structure_synced, in one transaction; a snapshot that began before one
    // already stored changes nothing.
    async::task<structure_change> save_structure(
        const structure_claim& claim, const structure_facts& facts, events::cause cause);

    async::task<void> record_sync_failure(const structure_claim& claim);

    // Stores the course object that a sweep read. If the course was edited, its structure becomes due.
    async::task<void> save_course_info(std::int64_t course_id, std::optional<int> learners_count,
        std::optional<std::int64_t> learners_group, std::string version_tag);

private:
    db::pool& pool_;
    std::chrono::seconds sweep_every_;
};

} // namespace coursegate::stepik_sync
