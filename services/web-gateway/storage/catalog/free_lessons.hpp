// Lessons that play for visitors. boomstream-grant creates the visitors' buyers and publishes its progress. Every write
// stores its audit row and its event in the caller's transaction.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "domain/site_namespace.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct free_video_problem
{
    std::int64_t lesson_id = 0;
    std::string boom_media;
    std::string problem; // as in access.v_free_video_problems
    std::string detail;  // Boomstream's message
};

struct free_lesson_status
{
    std::optional<std::string> subscription_code{};
    bool is_subscription_pending = false;       // we are creating it
    std::vector<std::int64_t> ticked{};         // lessons that are to play for visitors, ascending
    std::vector<std::int64_t> playing{};        // lessons that do
    std::vector<free_video_problem> problems{}; // in the course's order
};

// The course must exist.
free_lesson_status free_lesson_status_of(db::transaction& tx, std::int64_t course_id);

// Makes exactly these lessons play for visitors, and retries the videos that Boomstream has refused. Without a
// `subscription` the stored one stays, or one is requested. Throws `request_error`: lesson_not_found, naming `field`,
// or invalid_value, naming subscription_code.
void put_free_lessons(db::transaction& tx, const actor& by, std::int64_t course_id,
    std::vector<std::int64_t> lessons, const std::optional<std::string>& subscription,
    const std::string& field);

// A video of a free lesson, with today's code of visitors.
struct free_video
{
    std::string course_title, lesson_title, description, title;
    int part = 1;
    std::string boom_media, hash;
    std::optional<base::uuid> poster_id{};
    std::string offer; // the path of the page that sells a reserved course; else empty
};

// By part. Empty unless the lesson plays for anonymous visitors now.
std::vector<free_video> free_videos_of(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
