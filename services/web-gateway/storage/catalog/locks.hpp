// What an author wishes of subscriptions at Boomstream: a lock for each video, and lessons that play for
// strangers. boomstream-grant makes the subscriptions and publishes how far it is. Every write stores its audit
// row and its event in the caller's transaction.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "domain/names.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// One subscription that boomstream-grant has made, or is making.
struct video_lock
{
    std::int64_t lesson_id = 0;
    std::string boom_media;
    std::string purpose; // students, visitors
    bool is_ready = false;
    std::optional<std::string> problem{}; // as in access.locks
    std::string detail;                   // Boomstream's words
};

struct course_locks
{
    bool is_asked_for = false;
    int exposed = 0;       // the most videos of several lessons that a new student's code would open
    int former_buyers = 0; // students whose code still opens a whole subscription
    std::vector<std::int64_t> ticked{};  // lessons that are to play for strangers
    std::vector<std::int64_t> playing{}; // lessons that do
    std::vector<video_lock> all{};       // in the course's order

    // Of the students' locks.
    int wanted() const;
    int ready() const;
    bool has_problem() const;
};

// The course must exist.
course_locks locks_of(db::transaction& tx, std::int64_t course_id);

// Lasts: videos that are attached later get their locks, too. Asking again repeats what Boomstream has refused.
void ask_for_locks(db::transaction& tx, const actor& by, std::int64_t course_id);

// Makes exactly these lessons play for strangers, and repeats what Boomstream has refused. Throws `refused`
// (lesson_not_found, naming `field`).
void put_free_lessons(db::transaction& tx, const actor& by, std::int64_t course_id,
    std::vector<std::int64_t> lessons, const std::string& field);

// A video of a free lesson, with today's code of visitors.
struct free_video
{
    std::string course_title, lesson_title, title;
    int part = 1;
    std::string boom_media, hash;
    std::optional<base::uuid> poster_id{};
    std::string offer; // the path of the page that sells the course
};

// By part. Empty unless the lesson plays for strangers now.
std::vector<free_video> free_videos_of(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
