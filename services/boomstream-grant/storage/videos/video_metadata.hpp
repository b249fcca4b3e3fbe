// access.media: the status and metadata of attached videos. A video is checked soon after it is attached, twice a day
// while it is ready, every two minutes while it is not, and whenever a call or a player fails.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/courses/video_status.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct due_video
{
    std::string boom_media;
    std::string subscription_code; // empty: it has none yet
    std::string poster_url;        // of the stored poster
    bool is_rejected = false;
    std::optional<courses::video_status> status{}; // what the check has found; empty: nothing conclusive
};

struct videos_due
{
    std::int64_t course_id = 0;
    base::secret api_key;
    std::vector<due_video> videos;
    std::string key_digest{};
    std::map<std::string, bool>
        is_subscription_known{}; // whether Boomstream knows it; no entry: not found out
};

// Syncs access.media with the attached videos, and claims the due videos of one course for two minutes. After a crash
// or an inconclusive answer, they are due again when the claim expires.
std::optional<videos_due> claim_due_videos(db::transaction& tx, const base::keyring& keys);

// When a video has become ready, the calls that failed meanwhile become due.
void save_video_metadata(
    db::transaction& tx, const videos_due& checked, const std::vector<video_info>& video_details);

// Makes videos due, but no sooner than ten seconds after their last check. Without a lesson: all of the course.
void request_video_checks(
    db::transaction& tx, std::int64_t course_id, std::optional<std::int64_t> lesson_id = {});
// The same for one video, after Boomstream has rejected a buyer's call with "not found".
void record_rejected_video(db::transaction& tx, std::int64_t course_id, const std::string& boom_media);

// Counts the students of the videos whose count is oldest. Pages read these counts, so that their cost does not grow
// with the number of students.
void count_video_students(db::transaction& tx);
extern const db::due_condition video_count_is_due;

struct stored_poster
{
    std::string media;
    std::string url;
    std::string image; // JPEG; empty: the video no longer has a poster
};
void save_posters(db::transaction& tx, std::int64_t course_id, const std::vector<stored_poster>& posters);

extern const db::due_condition video_metadata_is_due;

} // namespace coursegate::boomstream_grant
