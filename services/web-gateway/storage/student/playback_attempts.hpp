// accounts.playback_attempts: students whose player has not reported playback. The view catalog.failing_playback says
// when they amount to a problem.
#pragma once

#include "storage/student/play_links.hpp"

#include <optional>

namespace coursegate::web_gateway {

// The link's frame was sent on to the player. Nothing is recorded where players are known to be silent.
void record_playback_attempt(db::transaction& tx, const play_link& link);

// The student has opened the video in a window of its own, from which no report can reach us. That neither begins an
// attempt nor ends one, because the window may be refused, too.
void record_leaving_for_window(db::transaction& tx, const play_link& link);

// Whether attempts in the course amount to a problem, and all their students have left for a window. That is only a warning.
bool have_all_left_for_window(db::transaction& tx, std::int64_t course_id);

// The author has seen a video play in a window. That ends the warning, but no alarm.
void record_working_window(db::transaction& tx, std::int64_t course_id);

// A student's player has begun to play this video, so earlier failures are no longer the last attempts.
void clear_playback_attempts(db::transaction& tx, std::int64_t course_id, const std::string& boom_media);

// Whether the author is told that this link's video does not start.
bool is_playback_failing(db::transaction& tx, const play_link& link);

// A lesson whose video does not start, or else the first one that has a video. Nullopt: the course has no videos.
std::optional<std::int64_t> find_lesson_to_preview(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
