// accounts.playback_attempts: students whose player has not reported playback. The view catalog.failing_playback says
// when they amount to a problem.
#pragma once

#include "storage/student/play_links.hpp"

#include <optional>

namespace coursegate::web_gateway {

// Records that the student was redirected to Boomstream's player. Does nothing in a course whose players are known to
// send no reports.
void record_playback_attempt(db::transaction& tx, const play_link& link);

// The student has opened the video in a window of its own, from which no report can reach us. The student's attempts
// are marked but kept, because the video may fail in the window, too.
void record_leaving_for_window(db::transaction& tx, const play_link& link);

// Whether playback is failing in the course, but every affected student has switched to a separate window. That is
// reported as a warning, not as an alarm.
bool have_all_left_for_window(db::transaction& tx, std::int64_t course_id);

// The author has seen a video play in a window. That clears the warning above. An alarm stays.
void record_working_window(db::transaction& tx, std::int64_t course_id);

// A player has reported that this video plays. Deletes the video's attempts, and stops the attempts at other videos
// from counting towards a failure of the whole course.
void clear_playback_attempts(db::transaction& tx, std::int64_t course_id, const std::string& boom_media);

// Whether this link's video is reported to the author as failing to start.
bool is_playback_failing(db::transaction& tx, const play_link& link);

// A lesson whose video does not start, or else the first one that has a video. Nullopt: the course has no videos.
std::optional<std::int64_t> find_lesson_to_preview(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
