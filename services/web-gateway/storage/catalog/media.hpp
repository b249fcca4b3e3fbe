// Which video belongs to which lesson, and in which subscription. Every write stores its audit row and its
// events in the caller's transaction.
#pragma once

#include "domain/catalog/media_map.hpp"
#include "domain/course.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// Emits lesson_media_changed, unless `lessons` is empty.
void publish_media_changed(
    db::transaction& tx, const actor& by, std::int64_t course_id, const std::vector<std::int64_t>& lessons);

// Stores new subscriptions without a type. sync_subscription_types() then asks Boomstream for it.
void register_subscriptions(db::transaction& tx, std::int64_t course_id, const std::set<std::string>& codes);

// The course with its media, its structure and its subscriptions, as plan_media_changes wants them.
media_catalog load_media_catalog(db::transaction& tx, const courses::course& course);

// Throws `request_error` (structure_unknown, naming `field`) when Stepik's structure of the course was never read.
void require_structure(
    db::transaction& tx, const media_catalog& media, const courses::course& course, const std::string& field);

// Plans a change of the media map and carries it out, unless a row is rejected or it is a dry run. Locks the course's
// row, so a course has one writer at a time. Emits lesson_media_changed with the lessons that changed. Requests a
// subscription if a video gets none.
media_plan put_media(db::transaction& tx, const actor& by, const course& course,
    const std::vector<media_part>& rows, std::optional<std::int64_t> whole_lesson, bool dry_run,
    bool whole_course = false, const std::set<std::string>& missing_videos = {});

// Stores the type, and emits lesson_media_changed for its lessons if that is a change. Returns true when the
// subscription is new.
bool put_subscription(db::transaction& tx, const actor& by, const course& course, const std::string& code,
    subscription_type kind);

// Stops the lesson's replaced videos at once, even for students who do not have the new ones yet.
void remove_previous_videos(
    db::transaction& tx, const actor& by, std::int64_t course_id, std::int64_t lesson_id);

// Moves a lesson's videos to a lesson that has none. Students who have them keep them. Throws `request_error` naming
// "lesson" or "to_lesson".
void move_videos(
    db::transaction& tx, const actor& by, const course& course, std::int64_t from, std::int64_t to);

// Writes the audit row, and emits lesson_media_changed, so that boomstream-grant checks the video again.
void record_added_to_subscription(
    db::transaction& tx, const actor& by, std::int64_t course_id, const media_part& video);

// Lessons that were added on Stepik, and about whose video the author has not decided.
std::vector<std::int64_t> list_lessons_awaiting_video(db::transaction& tx, std::int64_t course_id);
// Ignores lessons that list_lessons_awaiting_video() does not return.
void mark_as_needing_no_video(db::transaction& tx, const actor& by, std::int64_t course_id,
    const std::vector<std::int64_t>& lesson_ids);

} // namespace coursegate::web_gateway
