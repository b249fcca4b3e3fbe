// Requests of the staff to play a video. boomstream-grant reads them, and keeps a temporary Boomstream buyer for each
// until the preview ends.
#pragma once

#include "domain/catalog/media_map.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

namespace coursegate::web_gateway {

struct video_preview
{
    base::time_point requested_at{};
    std::string error{}; // why Boomstream has rejected the buyer
    base::secret code{}; // empty until Boomstream has the buyer
};

// Starts a preview of each video of the lesson, and ends the previous one: a subscription may allow only one device for
// a code. A preview of the last minute stays, so that repeated clicks add no buyers. The preview of a
// video without a subscription waits until the course has one.
void request_video_previews(
    db::transaction& tx, const site::actor& by, std::int64_t course_id, std::int64_t lesson_id);

// The previews that have not ended, by video code.
std::map<std::string, video_preview> load_video_previews(
    db::transaction& tx, const base::keyring& keys, std::int64_t course_id);

int purge_video_previews(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
