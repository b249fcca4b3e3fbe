// Fetches the status, length and poster of attached videos: two calls for up to twenty videos, and one for each new
// poster or absent video. All calls have the backfill priority, so calls that unlock a video go first.
#pragma once

#include "coursegate/async/thread_pool.hpp"
#include "handlers/workers/worker_context.hpp"
#include "storage/videos/video_metadata.hpp"

namespace coursegate::boomstream_grant {

class video_metadata_sync
{
public:
    explicit video_metadata_sync(worker_context& context)
        : context_(context),
          image_workers_({.name = "pictures", .threads = 1, .queue = 4, .low_priority = true})
    {}

    async::task<void> start() { return image_workers_.start(); }
    // Call it when the context's tasks have ended.
    async::task<void> stop() { return image_workers_.stop(); }

    // Starts to fetch the next videos that are due, unless a batch is being fetched.
    async::task<void> start_next_batch();

private:
    async::task<void> fetch_video_metadata(videos_due due);
    async::task<void> check_videos(videos_due& due, const std::vector<video_info>& video_details);
    async::task<void> update_posters(const videos_due& due, const std::vector<video_info>& video_details);
    async::task<std::optional<std::string>> load_poster(
        std::int64_t course_id, const std::string& media, std::string url);

    worker_context& context_;
    async::thread_pool image_workers_; // decodes posters
    bool is_fetching_ = false;
};

} // namespace coursegate::boomstream_grant
