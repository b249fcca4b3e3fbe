// The data that all students of a course share: the lessons, each with its rule and its videos. Read again
// after a change, not for each page.
#pragma once

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/course.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace coursegate::courses {

struct syllabus
{
    struct entry
    {
        courses::lesson lesson;
        governing_rule rule;
        std::vector<media_part> media{};                          // by part
        std::optional<trail_progress::missing_step> first_task{}; // empty: no task, or steps not known
    };
    std::vector<entry> lessons;                                    // in course order, vanished ones included
    std::vector<unlock_conditions> terms;                          // parallel to `lessons`
    std::unordered_map<std::int64_t, std::size_t> index_by_lesson; // lesson id → index in `lessons`
    std::vector<video_move> moves;

    struct step
    {
        std::size_t lesson;                // index in `lessons`
        trail_progress::missing_step task; // as for a student who has not tried it
    };
    std::unordered_map<std::int64_t, step> steps; // those that students can see
    std::string cover{}; // our URL of Stepik's cover, or else of the first poster; empty: neither exists
};

// A syllabus version is a string that changes with every edit: triggers count changes to videos, rules and dates,
// stepik-sync records the sync time in the transaction that stores Stepik's data, and boomstream-grant counts updates
// of video details. Any statement that reads the version must build it as "student.select_version" (syllabus.cpp) does.

// A cache of each course's last syllabus, shared by a pool's transactions (db::transaction::shared_instance). A page
// reads the student's facts and the syllabus version in one statement, and so from one snapshot. An entry for that
// version therefore can't be stale, no matter which process changed the course. Thread safe.
class syllabus_cache
{
public:
    std::shared_ptr<const syllabus> find(std::int64_t course_id, const std::string& version) const;
    void put(std::int64_t course_id, const std::string& version, std::shared_ptr<const syllabus> contents);

private:
    struct cache_entry
    {
        std::string version;
        std::shared_ptr<const syllabus> cached_syllabus;
    };
    mutable std::mutex mutex_;
    std::map<std::int64_t, cache_entry> all_;
};

// Reads the syllabus with a few statements. Caches it if `version` is still current afterwards, because then
// nothing changed between the statements.
std::shared_ptr<const syllabus> read_syllabus(
    db::transaction& tx, const course& course, const std::string& version);

// The current syllabus, with one statement if it is cached.
std::shared_ptr<const syllabus> load_syllabus(db::transaction& tx, std::int64_t course_id);
// The same for a caller that has read the version.
std::shared_ptr<const syllabus> load_syllabus(
    db::transaction& tx, std::int64_t course_id, const std::string& version);

// The parts of a syllabus. load_course_lessons() returns all lessons in course order, vanished ones included; it is
// empty before the first structure sync.
std::vector<lesson> load_course_lessons(db::transaction& tx, std::int64_t course_id);
std::vector<media_part> load_course_media(db::transaction& tx, std::int64_t course_id); // by lesson and part
// Call it after load_course_media(), so that every move that the media reflect is also listed here.
std::vector<video_move> load_video_moves(db::transaction& tx, std::int64_t course_id);
std::vector<access_rule> load_access_rules(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::courses
