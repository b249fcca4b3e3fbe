// The rows of the recorder's work. Only the instance that holds the lock of MEDIA_DIR calls these functions.
#pragma once

#include "domain/recording/pieces.hpp"

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

struct recorder_news
{
    bool is_paused = false;
    bool has_files_work = false; // for begin_joining() or untidy_recordings()
    bool has_notices = false;    // for tell_of_ready_recording() or expire_recordings()
    bool has_upload = false;
};
// One statement; the SQL function of this name has the rule.
recorder_news watch_recordings(db::transaction& tx, int hours_left, bool is_full, bool has_room);

// The times of the clock whose pieces the show's recording still needs.
std::vector<time_span> times_to_record(db::transaction& tx, const base::uuid& show_id);

struct recording_files
{
    base::uuid show_id{};
    std::optional<base::uuid> version{};
};
std::vector<recording_files> untidy_recordings(db::transaction& tx);
void note_tidy(db::transaction& tx, const recording_files& tidied);

struct joining_job
{
    base::uuid show_id{};
    std::optional<base::uuid> version{}; // the recording from before the stream was opened again
    base::uuid next_version{};
    int tries = 0; // this one included
    std::vector<time_span> times{};
};
// Also takes a joining that a crash has left.
std::optional<joining_job> begin_joining(db::transaction& tx);
// Both change nothing if the recording was deleted meanwhile, or the stream has ended once more.
void note_joined(
    db::transaction& tx, const joining_job& job, int seconds, std::int64_t bytes, int skipped, int encoded);
void note_not_joined(db::transaction& tx, const joining_job& job, const std::string& problem, int skipped);

// Tells the next few hundred people that a recording is ready. False: nobody is left to tell.
bool tell_of_ready_recording(db::transaction& tx);

// Warns the staff a week before a recording is deleted, and deletes it no sooner than a week after the warning.
void expire_recordings(db::transaction& tx, int keep_days);

struct upload_job
{
    base::uuid show_id{};
    std::optional<base::uuid> version{};
    std::string upload_url;
};
// Notes the end of the upload before, also of one that a crash has cut off, and takes one that was never begun.
std::optional<upload_job> begin_upload(db::transaction& tx);

// Old pauses and uploads.
void purge_recording_rows(db::transaction& tx);

} // namespace coursegate::stage
