// Concatenates the segments of a stream with ffmpeg into one fragmented MP4 and an HLS playlist of its byte ranges.
// The MP4 is both what the player reads and what the author downloads.
//
// ffmpeg's `concat` fails on truncated parts and on differing stream order, so each part is remuxed to MPEG-TS first.
// Concatenation therefore needs twice the parts' size on disk.
#pragma once

#include "domain/recording/flv_summary.hpp"
#include "domain/recording/recording_problem.hpp"

#include "coursegate/async/task.hpp"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

struct concat_input
{
    std::filesystem::path file; // a segment (.flv), or an earlier recording (.mp4)
    time_span part;             // in seconds from the file's start; it begins at the next keyframe
    std::uintmax_t bytes = 0;
    flv_summary summary{}; // of a segment
};

struct concat_result
{
    std::optional<recording_problem> problem;
    std::string detail; // ffmpeg's error output, for the log
    int seconds = 0;
    int skipped_segment_count = 0;
    int reencoded_segment_count = 0;
};

// Writes `<stem>.mp4` and `<stem>.m3u8`, and work files beside them; changes no input. The largest input sets the frame
// size and audio format, and only inputs that differ from it are re-encoded. A segment that ffprobe can't read is
// skipped. A segment that ffmpeg fails on ends the concatenation, as the cause may be temporary, unless
// `skips_failures`.
//
// Success means that the inputs may be deleted: the result is as long as their video, and each of its keyframes decodes
// in one format that browsers play. If copying does not achieve that, all video is encoded.
async::task<concat_result> concat_segments(
    std::vector<concat_input> inputs, std::filesystem::path stem, bool skips_failures);

} // namespace coursegate::stage
