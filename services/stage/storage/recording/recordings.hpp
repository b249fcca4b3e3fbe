// A recording's status, and the author's actions on it.
#pragma once

#include "domain/recording/recording_problem.hpp"
#include "domain/streams/stream.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

// `none` stands for a missing row: the stream is not over yet.
BOOST_DEFINE_ENUM_CLASS(recording_state, none, pending, joining, ready, failed, deleted)

constexpr std::string_view api_name(recording_state state)
{
    switch (state) {
    case recording_state::joining:
        return "processing";
    case recording_state::none:
    case recording_state::pending:
    case recording_state::ready:
    case recording_state::failed:
    case recording_state::deleted:
        break;
    }
    return base::name_of(state);
}

// How far "Add to a lesson" has come. The last four are states of web-gateway's catalog.v_uploads.
BOOST_DEFINE_ENUM_CLASS(upload_step, sending, processing, done, not_arrived, not_processed, not_attached)

constexpr upload_step fallback_of(upload_step)
{
    return upload_step::processing;
}

constexpr bool has_failed(upload_step step)
{
    switch (step) {
    case upload_step::sending:
    case upload_step::processing:
    case upload_step::done:
        return false;
    case upload_step::not_arrived:
    case upload_step::not_processed:
    case upload_step::not_attached:
        break;
    }
    return true;
}

struct recording
{
    recording_state state = recording_state::none;
    std::optional<recording_problem> problem{}; // of a failed recording
    std::optional<base::uuid> version{};        // names the files
    int seconds = 0;
    std::int64_t bytes = 0;
    int skipped_segment_count = 0;
    int reencoded_segment_count = 0;
    int paused_seconds = 0;
    std::optional<base::time_point> watched_until{}; // when the last access expires
    std::optional<base::time_point> delete_at{};
    std::optional<int> hours_left{}; // on the disk; nullopt: no instance has MEDIA_DIR
    bool is_paused = false;          // the disk is too full to record

    std::optional<upload_step> upload{};
    std::optional<std::int64_t> lesson_id{};
    std::optional<std::string> boom_media{};

    bool is_ready() const { return state == recording_state::ready; }
    bool is_processing() const
    {
        return state == recording_state::pending || state == recording_state::joining;
    }
};
BOOST_DESCRIBE_STRUCT(recording, (),
    (state, problem, version, seconds, bytes, skipped_segment_count, reencoded_segment_count, paused_seconds,
        watched_until, delete_at, hours_left, is_paused, upload, lesson_id, boom_media))

// `keep_days` is RECORDING_RETENTION_DAYS, and affects only `delete_at`.
recording load_recording(db::transaction& tx, const base::uuid& show_id, int keep_days);

// The people, other than staff, whose access to the recording has not expired.
int count_recording_audience(db::transaction& tx, const base::uuid& show_id);

struct lesson_option
{
    std::int64_t lesson_id = 0;
    std::string title;
};
BOOST_DESCRIBE_STRUCT(lesson_option, (), (lesson_id, title))
std::vector<lesson_option> list_lesson_options(db::transaction& tx, std::int64_t course_id);

inline constexpr int retention_extension_days = 90;

// Queues a failed recording again. This action and the next two are idempotent.
void retry_recording_assembly(db::transaction& tx, const site::actor& by, const stream& stream);
// Keeps the recording until at least retention_extension_days from now.
void extend_recording_retention(db::transaction& tx, const site::actor& by, const stream& stream);
// No more URLs are issued for the recording. The instance with MEDIA_DIR deletes the files within seconds.
void delete_recording(db::transaction& tx, const site::actor& by, const stream& stream);

// Writes the audit row `action` about the show's recording.
void audit_recording(db::transaction& tx, const site::actor& by, const stream& stream, const char* action);

} // namespace coursegate::stage
