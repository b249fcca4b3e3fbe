// Course configuration and structure, read from the views of catalog and learning.
//
// Settings are the same for all students of a course and seldom change, so a worker caches them. An entry is valid
// while the course's row is unchanged, and for a minute at most: if an event is lost, the next sweep still sees the
// change. The row's version is the sum of two counters. The catalog raises its own with each change of videos, rules or dates.
// access.course_versions is raised in the transaction that marks the affected students dirty.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/db/statement.hpp"
#include "domain/facts/course.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace pqxx {
class result;
}

namespace coursegate::boomstream_grant {

// A course's row in catalog.v_courses, with the health of its key.
struct course_row
{
    std::int64_t course_id = 0;
    bool connected = true;
    std::optional<std::string> default_subscription;
    base::time_point ends_at{};
    std::string api_key_ciphertext;                   // empty: the author gave no key
    bool key_works = true;                            // provider_health.ok
    std::optional<base::time_point> key_dead_since{}; // as in course_settings
    bool writes_paused = false;                       // an operator has paused all writes to Boomstream
    std::optional<courses::reservation> reserved;
    // Some rule of the course is `always`: it concerns accounts that are not enrolled too.
    bool opens_to_all = false;
    std::int64_t version = 0;
    bool unlock_on_review = false;

    bool operator==(const course_row&) const = default;
};

// Every course of the catalog; the result is small.
std::vector<course_row> read_courses(db::transaction& tx);

// The statement and parser behind read_courses(), for callers that batch several queries into one round trip.
extern const db::statement select_courses;
std::vector<course_row> parse_course_rows(const pqxx::result& rows);

// Thread safe. One per process.
class settings_cache
{
public:
    // The settings of each course in `course_ids`. Writes media_first_seen for videos seen for the first time, so what it
    // reads is cached only once the transaction has committed.
    course_map get(db::transaction& tx, const std::vector<course_row>& courses,
        const std::set<std::int64_t>& course_ids);

private:
    struct entry
    {
        course_row row; // for which the settings were read
        std::shared_ptr<const course_settings> settings;
        std::chrono::steady_clock::time_point read_at;
    };

    // Null if there is no entry, or it is stale.
    std::shared_ptr<const course_settings> find(const course_row& course);

    std::mutex mutex_;
    std::map<std::int64_t, entry> entries_; // by course
};

} // namespace coursegate::boomstream_grant
