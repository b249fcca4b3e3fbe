// Storage for the recorder's jobs. Only the instance that holds the lock of MEDIA_DIR calls these functions.
#pragma once

#include "domain/recording/recording_problem.hpp"
#include "domain/recording/segments.hpp"

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

struct recorder_status
{
    bool is_paused = false;
    bool has_files_work = false;    // for claim_concat_job() or recordings_to_clean_up()
    bool has_notifications = false; // for notify_recording_ready() or expire_recordings()
    bool has_upload = false;
};
// One statement; the SQL function of this name has the rule.
recorder_status poll_recorder_status(db::transaction& tx, int hours_left, bool is_full, bool has_space);

// The wall-clock times whose segments the show's recording still needs.
std::vector<aired_span> recording_time_spans(db::transaction& tx, const base::uuid& show_id);

struct recording_files
{
    base::uuid show_id{};
    std::optional<base::uuid> version{};
};
std::vector<recording_files> recordings_to_clean_up(db::transaction& tx);
void mark_recording_cleaned_up(db::transaction& tx, const recording_files& files);

struct concat_job
{
    base::uuid show_id{};
    std::optional<base::uuid> version{}; // the recording from before the stream was opened again
    base::uuid next_version{};
    int attempt_count = 0; // this one included
    std::vector<aired_span> times{};
};
// Also reclaims a job interrupted by a crash.
std::optional<concat_job> claim_concat_job(db::transaction& tx);
// Both change nothing if the recording was deleted meanwhile, or the stream has ended once more.
void mark_recording_ready(db::transaction& tx, const concat_job& job, int seconds, std::int64_t bytes,
    int skipped_segment_count, int reencoded_segment_count);
void mark_recording_failed(
    db::transaction& tx, const concat_job& job, recording_problem problem, int skipped_segment_count);

// Notifies the next 200 people that a recording is ready. False: nobody is left to notify.
bool notify_recording_ready(db::transaction& tx);

// Warns the staff a week before a recording is deleted, and deletes it no sooner than a week after the warning.
void expire_recordings(db::transaction& tx, int keep_days);

struct upload_job
{
    base::uuid show_id{};
    std::optional<base::uuid> version{};
    std::string upload_url;
};
// Marks the previous upload as ended, even after a crash, and claims one that has not started.
std::optional<upload_job> claim_upload_job(db::transaction& tx);

// Old pauses and uploads.
void purge_recording_rows(db::transaction& tx);

} // namespace coursegate::stage
