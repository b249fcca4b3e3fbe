// access.free_videos: the videos that visitors may watch. Each has two buyers that all visitors share, today's and
// yesterday's, in a subscription of type single that the author has set aside for free lessons. The rows follow the
// catalog.
//
// A claim is renewed before each call. After a crash or a lost response, nobody touches the video until that call
// can no longer take effect. The next attempt reads what Boomstream has (handlers/videos/visitor_buyers.hpp).
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

inline constexpr const char* free_videos_topic = "access.free_videos"; // for pool::on_commit

// Syncs the rows with the catalog's free lessons, and schedules the work that this needs.
void sync_free_videos(db::transaction& tx);

// Column: access.free_videos.problem.
BOOST_DEFINE_ENUM_CLASS(free_video_problem, refused, not_listed, not_single, device_ban, video_missing,
    buyer_missing, devices_limited)

struct visitor_buyer
{
    std::string day; // "2027-01-05", UTC
    std::string hash;
    base::time_point ends_at{}; // the end of the next day
    bool is_over = false;       // to be deleted
};

// A claimed row.
struct free_video
{
    base::uuid free_video_id{};
    int claim_count = 0;
    std::int64_t course_id = 0;
    std::string boom_media;
    std::string subscription_code;
    bool is_wanted = false;
    int failures = 0;
    std::vector<visitor_buyer> visitors{}; // newest first
    base::secret api_key;
};

// Claims the next video that is due, in the course's order, and stores today's code for it. Claims nothing while
// writes are paused or the course's key does not work.
std::optional<free_video> claim_next_free_video(
    db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim_duration);

// Whether a video is due within 15 s.
bool is_free_video_due_soon(db::transaction& tx);

// False: another instance has the video now, or writes were paused.
bool renew_free_video_claim(
    db::transaction& tx, const free_video& video, std::chrono::milliseconds claim_duration);

// Pages give out a code only while it is live.
void set_visitor_live(db::transaction& tx, const free_video& video, const std::string& hash, bool is_live);
void delete_visitor_buyer(db::transaction& tx, const free_video& video, const std::string& hash);

// These two end the claim, and change nothing if it was lost. `problem` is empty if it is too early to notify the
// author.
void record_free_video_done(db::transaction& tx, const free_video& video);
void record_free_video_failed(db::transaction& tx, const free_video& video,
    std::optional<free_video_problem> problem, const std::string& detail, std::chrono::milliseconds retry_in);

// Wakes this process's loop for free videos after the commit.
void wake_free_videos(db::transaction& tx);

} // namespace coursegate::boomstream_grant
