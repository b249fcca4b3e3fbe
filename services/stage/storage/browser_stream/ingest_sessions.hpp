// Ingest sessions and their video chunks, passed from the instance that a browser reaches to the one that runs ffmpeg.
//
// Any instance may receive a chunk, so chunks pass through an unlogged table. The output of the browser's MediaRecorder
// cannot be read from the middle, so after five seconds of retries the page starts a new session, and the recording
// lacks those seconds. A slow uplink halves the bitrate, from 2 down to 0.25 Mbit/s.
//
// Two senders would displace each other endlessly, so a page takes the stream from another sender only when the author
// clicks "Start streaming".
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::stage {

// The topic of db::pool::on_commit for a session that waits for ffmpeg.
inline constexpr const char* session_pending_topic = "take_waits";

struct video_chunk
{
    base::uuid browser_stream_id{}; // new for each click on "Start streaming"
    std::int64_t take = 0;          // the session's number in that browser stream, from 0
    std::int64_t number = 0;        // the chunk's number in the session, from 0
    std::string container;          // "matroska" or "mp4"
    bool is_h264 = false;
    std::string_view bytes; // empty: the session ends here
};

// The SQL function `accept_chunk` explains all of these except `ended`, which means that the stream accepts no more
// video.
BOOST_DEFINE_ENUM_CLASS(chunk_outcome, begun, taken, aired, lost, busy, replaced, ended)

chunk_outcome accept_chunk(db::transaction& tx, const base::uuid& show_id, const video_chunk& chunk);

struct claimed_session
{
    base::uuid ingest_session_id{};
    base::uuid show_id{};
    std::string container;
    bool is_h264 = false;
};

// A session is claimed once, because a second ffmpeg cannot start mid-stream. Sessions of `relayed_shows` wait: the
// previous session's ffmpeg may still connect to the origin and be mistaken for the new one.
// The instance's last free ffmpeg slot goes only to a course that has none yet, so that one course cannot take them
// all.
std::optional<claimed_session> claim_ingest_session(
    db::transaction& tx, const std::vector<base::uuid>& relayed_shows, bool is_last_slot);

struct fetched_chunks
{
    std::string bytes;
    bool is_last = false; // the page has stopped, has been silent for 10 s, or has begun another session
};

// Removes the waiting chunks and returns their bytes in order. One statement.
fetched_chunks pop_pending_chunks(db::transaction& tx, const base::uuid& ingest_session_id);

// The page learns at its next chunk that it has to begin a new session.
void mark_ingest_session_lost(db::transaction& tx, const base::uuid& ingest_session_id);
void purge_ingest_sessions(db::transaction& tx);

// True while a session waits to be claimed. It wakes the relay worker.
extern const db::due_condition ingest_session_is_waiting;

} // namespace coursegate::stage
