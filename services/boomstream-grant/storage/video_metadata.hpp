// access.media: metadata of attached videos, for pages. It is fetched soon after a video is attached, and then once a
// week, because posters and videos can be replaced.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct videos_due
{
    std::int64_t course_id = 0;
    base::secret api_key;
    std::vector<std::string> media;
    std::vector<std::string> poster_urls; // one per video: the URL of its stored poster
};

// Syncs access.media with the attached videos, and claims the due videos of one course for ten minutes. After
// a crash or a failed poster download, the videos are due again when the claim expires.
std::optional<videos_due> claim_due_videos(db::transaction& tx, const base::keyring& keys);

// A video that Boomstream does not know is absent from `known`, and is requested again in an hour.
void save_video_metadata(db::transaction& tx, const videos_due& asked, const std::vector<video_info>& known);

struct stored_poster
{
    std::string media;
    std::string url;
    std::string image; // JPEG; empty: the video no longer has a poster
};
void save_posters(db::transaction& tx, std::int64_t course_id, const std::vector<stored_poster>& posters);

extern const db::due_condition video_metadata_is_due;

} // namespace coursegate::boomstream_grant
