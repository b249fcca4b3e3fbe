// accounts.play_links: recent requests to watch a video. The database stores the SHA-256 of a link's secret,
// never the link.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct play_link
{
    base::uuid link_id{};
    base::uuid session_id{};
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    int part = 1;
    std::string boom_media{};
    bool opens_window = false; // it works in a window of its own instead of a frame
    bool is_used = false;      // the browser has been sent on to the player
};

// Also writes the audit row, and deletes this session's unused links for the same lesson.
void add_play_link(db::transaction& tx, const actor& by, const play_link& link, const std::string& id_hash);

// This session's unused and unexpired link for a frame of the lesson.
std::optional<play_link> find_unused_play_link(
    db::transaction& tx, const base::uuid& session_id, std::int64_t course_id, std::int64_t lesson_id);

// Consumes the link. Nothing if it is used, expired, unknown, another session's, or not made for where it is
// opened. Nullopt for `in_window`: the browser does not say where. Of several concurrent calls only one gets it.
std::optional<play_link> consume_play_link(db::transaction& tx, const base::uuid& session_id,
    const std::string& id_hash, std::optional<bool> in_window);

// Also finds used and expired links.
std::optional<play_link> find_play_link(
    db::transaction& tx, const base::uuid& session_id, const std::string& id_hash);

// Changes the link's video, which was replaced after the link was created.
void set_video_of_link(db::transaction& tx, play_link& link, const std::string& boom_media);

// Records that the student has pressed "Try again" in this link's player; `request_id` is the repair.
void record_lookup_request(db::transaction& tx, const base::uuid& link_id, const base::uuid& request_id);

// Records that the link's video is played, for the course's statistics. The record outlives the link.
void record_video_view(db::transaction& tx, const play_link& link);

// Deletes up to `limit` links that expired an hour ago, or a day ago if they were used, because a used link still
// authenticates its player's progress reports. Returns how many.
int purge_play_links(db::transaction& tx, int limit);

// Whether the student has asked for help with another player of this lesson, in this session and within ten minutes.
bool has_stalled_before(db::transaction& tx, const play_link& link);

} // namespace coursegate::web_gateway
