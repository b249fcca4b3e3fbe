// One attempt to give a free video the buyers that it should have (storage/videos/free_videos.hpp). It may be interrupted
// anywhere: a code is stored before it is sent, sent only if the list lacks it, given to pages only when the list has
// it, and taken from pages before it is deleted.
//
// The code is public. In a group it would unlock every video, so each attempt checks the subscription first, and
// deletes the video's buyers if the subscription is no longer suitable.
#pragma once

#include "handlers/workers/worker_context.hpp"

namespace coursegate::boomstream_grant {

// Makes one attempt, if a video is due. Returns how long to wait before the next.
async::task<std::chrono::microseconds> sync_next_free_video(worker_context& context);

} // namespace coursegate::boomstream_grant
